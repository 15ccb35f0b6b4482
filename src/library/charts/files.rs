//! Saves figures as SVG or PNG files.

use super::figure::{self, Picture};
use super::heat::Grid;
use super::{Chart, Diagram, HeatMap, Panels, Timeline};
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
    Timeline: |timeline, path| save(timeline, path);
}

/// Saves a picture in the format that the extension names.
pub fn save(picture: &impl Picture, path: &Path) -> Result<(), String> {
    let format = Format::of(path)?;
    picture.check();
    match format {
        Format::Svg => write(path, figure::svg(picture).as_bytes()),
        Format::Png => write(path, &figure::png(picture)),
    }
}

#[derive(Clone, Copy, PartialEq)]
pub enum Format {
    Svg,
    Png,
}

impl Format {
    pub fn of(path: &Path) -> Result<Self, String> {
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

pub fn write(path: &Path, bytes: &[u8]) -> Result<(), String> {
    std::fs::write(path, bytes).map_err(|error| format!("cannot write {}: {error}", path.display()))
}
