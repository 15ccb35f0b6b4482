//! Saves animations as pages, or as they are printed.

use super::figure;
use crate::display::{Bundle, motion, player};
use base64::{Engine, engine::general_purpose::STANDARD};
use pillars_charts::files::{Format, write};
use std::path::Path;

/// Saves a moving picture as a page that plays, or its still as SVG or PNG.
pub fn save_moving(picture: &dyn Fn() -> Bundle, title: &str, path: &Path) -> Result<(), String> {
    if path.extension().is_some_and(|it| it.eq_ignore_ascii_case("html")) {
        let html = player::page(&figure::on_screen(picture));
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
pub fn save_as_printed(output: &dyn Fn() -> Bundle, path: &Path) -> Result<(), String> {
    let format = Format::of(path)?;
    let bundle = figure::with_print(format == Format::Png, output);
    let encoded = match format {
        Format::Svg => bundle.text("text/html").and_then(figure::encoded_svg),
        Format::Png => bundle.text("image/png"),
    };
    let bytes = encoded.and_then(|encoded| STANDARD.decode(encoded).ok());
    write(path, &bytes.ok_or_else(|| format!("{}: there is no picture to save", path.display()))?)
}
