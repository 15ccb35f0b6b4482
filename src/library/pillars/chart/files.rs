//! Saves figures as SVG or PNG files, and moving pictures also as pages.

use super::figure::{self, Picture};
use super::heat::Grid;
use super::{Chart, Diagram, HeatMap, Panels, SpaceTimeDiagram, Timeline};
use crate::display::{Rich, motion, player};
use base64::{Engine, engine::general_purpose::STANDARD};
use std::path::Path;

/// Gives types the method `save`. Each line names a type, and says how a value of it is saved to a path.
///
/// The method is generic, so a cell that calls it compiles it. It therefore only passes the path to a function that is
/// not generic; otherwise the cell would compile all the code for drawing too.
macro_rules! saved {
    ($($(#[$more:meta])* $type:ty: |$value:ident, $path:ident| $save:expr;)*) => {
        $(impl $type {
            /// Saves the figure to a file, as SVG or PNG depending on the extension.
            $(#[$more])*
            ///
            /// # Errors
            /// If the extension is neither `.svg` nor `.png`, or the file cannot be written.
            ///
            /// # Panics
            /// If showing the figure would.
            pub fn save(&self, path: impl AsRef<Path>) -> Result<(), String> {
                self.save_to(path.as_ref())
            }

            #[inline(never)]
            fn save_to(&self, $path: &Path) -> Result<(), String> {
                let $value = self;
                $save
            }
        })*
    };
}

saved! {
    Chart: |chart, path| save(chart, path);
    Diagram: |diagram, path| save(diagram, path);
    HeatMap: |map, path| save(&Grid::new(map), path);
    Panels: |panels, path| save(&panels.sheet(), path);
    SpaceTimeDiagram: |diagram, path| save_as_printed(diagram, path);
    Timeline: |timeline, path| save(timeline, path);
}

/// Saves a picture in the format that the extension names.
pub(crate) fn save(picture: &impl Picture, path: &Path) -> Result<(), String> {
    let format = Format::of(path)?;
    picture.check();
    match format {
        Format::Svg => write(path, figure::svg(picture).as_bytes()),
        Format::Png => write(path, &figure::png(picture)),
    }
}

/// Saves a moving picture as a page that plays, or its still as SVG or PNG.
pub(crate) fn save_moving(picture: &dyn Rich, title: &str, path: &Path) -> Result<(), String> {
    if path.extension().is_some_and(|it| it.eq_ignore_ascii_case("html")) {
        let html = player::page(&figure::on_screen(|| picture.bundle()));
        return write(
            path,
            motion::page(if title.is_empty() { "A moving picture" } else { title }, &html)
                .as_bytes(),
        );
    }
    Format::of(path).map_err(|_| {
        format!(
            "{}: a moving picture can be saved as .html, .svg or .png; change the extension",
            path.display()
        )
    })?;
    save_as_printed(picture, path)
}

/// Saves the picture of an output, for a value that chooses and checks its picture when it is shown.
fn save_as_printed(value: &dyn Rich, path: &Path) -> Result<(), String> {
    let format = Format::of(path)?;
    let bundle = figure::with_print(format == Format::Png, || value.bundle());
    let encoded = match format {
        Format::Svg => bundle.text("text/html").and_then(figure::encoded_svg),
        Format::Png => bundle.text("image/png"),
    };
    let bytes = encoded.and_then(|encoded| STANDARD.decode(encoded).ok());
    write(path, &bytes.ok_or_else(|| format!("{}: there is no picture to save", path.display()))?)
}

#[derive(Clone, Copy, PartialEq)]
enum Format {
    Svg,
    Png,
}

impl Format {
    fn of(path: &Path) -> Result<Self, String> {
        match path.extension().map(|it| it.to_string_lossy().to_lowercase()).as_deref() {
            Some("svg") => Ok(Self::Svg),
            Some("png") => Ok(Self::Png),
            _ => Err(format!(
                "{}: a figure can be saved as .svg or .png; change the extension",
                path.display()
            )),
        }
    }
}

fn write(path: &Path, bytes: &[u8]) -> Result<(), String> {
    std::fs::write(path, bytes).map_err(|error| format!("cannot write {}: {error}", path.display()))
}
