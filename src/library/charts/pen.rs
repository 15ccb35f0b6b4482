//! What all figures are drawn with: the colours, the font and its sizes.

use super::figure::Failure;
use crate::text::printable;
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::{FontDesc, FontFamily, FontStyle};

/// The font of all figures. DejaVu Sans is embedded, and used for measuring and for PNG images; an
/// SVG image names it first and then alternatives for machines without it.
const FONT: &str = "DejaVu Sans, Bitstream Vera Sans, Verdana, Arial, Helvetica, sans-serif";
pub const TITLE: f64 = 34.0;
pub const TEXT: f64 = 28.0;
pub const INK: RGBColor = RGBColor(38, 38, 38);
pub const GRID: RGBColor = RGBColor(225, 225, 225);
/// The outline of an empty shape, which would be hard to see in the colour of the grid.
pub const OUTLINE: RGBColor = RGBColor(160, 160, 160);
pub const MARGIN: i32 = 24;

/// Colours that people with colour blindness can distinguish too (Okabe and Ito, 2008), without the
/// pale yellow.
pub const COLOURS: [RGBColor; 7] = [
    RGBColor(0, 114, 178),
    RGBColor(213, 94, 0),
    RGBColor(0, 158, 115),
    RGBColor(204, 121, 167),
    RGBColor(230, 159, 0),
    RGBColor(86, 180, 233),
    RGBColor(0, 0, 0),
];

/// The width of a [wide letter](is_wide), as a share of the font's size.
const WIDE: f64 = 0.85;

/// Text in a figure. It is made printable, because plotters would copy control characters into the SVG.
pub trait Lettering<DB: DrawingBackend> {
    fn write(&self, text: &str, style: &TextStyle, at: (i32, i32)) -> Result<(), Failure<DB>>;
    fn text_width(&self, text: &str, size: f64) -> Result<u32, Failure<DB>>;
}

impl<DB: DrawingBackend> Lettering<DB> for DrawingArea<DB, Shift> {
    fn write(&self, text: &str, style: &TextStyle, at: (i32, i32)) -> Result<(), Failure<DB>> {
        self.draw_text(&printable(text), style, at)
    }

    fn text_width(&self, text: &str, size: f64) -> Result<u32, Failure<DB>> {
        Ok(width(text, size).unsigned_abs())
    }
}

pub fn style(size: f64) -> TextStyle<'static> {
    FontDesc::new(FontFamily::Name(FONT), size, FontStyle::Normal).color(&INK)
}

/// The width of a text in pixels.
pub fn width(text: &str, size: f64) -> i32 {
    prepare_font();
    let (wide, narrow): (String, String) = printable(text).chars().partition(|it| is_wide(*it));
    let measured = style(size).font.box_size(&narrow).map_or(0, |(width, _)| width);
    (f64::from(measured) + wide.chars().count() as f64 * WIDE * size) as i32
}

/// Whether a letter fills a square, as in Chinese, Japanese and Korean, and as an emoji does. The
/// embedded font cannot measure these letters, and a browser takes them from another font.
pub fn is_wide(letter: char) -> bool {
    matches!(
        u32::from(letter),
        0x1100..=0x115f
            | 0x2e80..=0xa4cf
            | 0xac00..=0xd7a3
            | 0xf900..=0xfaff
            | 0xfe30..=0xfe4f
            | 0xff00..=0xff60
            | 0x1f300..=0x1faff
            | 0x20000..=0x3ffff
    )
}

/// The largest font size, up to `size`, at which `text` is not wider than `room`.
pub fn fitting<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    text: &str,
    size: f64,
    room: i32,
) -> Result<f64, Failure<DB>> {
    let width = f64::from(area.text_width(text, size)?);
    Ok(size * (f64::from(room) / width.max(1.0)).min(1.0))
}

#[cfg(not(unix))]
pub fn prepare_font() {
    panic!("a board of the book cannot draw figures; move them to a cell of their own");
}

/// Registers the embedded fonts with plotters, also under the names that a user's own drawing is
/// likely to use. Figures therefore look the same on every machine.
#[cfg(unix)]
pub fn prepare_font() {
    static ONCE: std::sync::Once = std::sync::Once::new();
    ONCE.call_once(|| {
        let sans = [FONT, "sans-serif", "sans", "Arial", "Helvetica", "Verdana", "DejaVu Sans"];
        let fonts: [(&[&str], _); 3] = [
            (&sans, dejavu::sans::regular()),
            (&["serif", "Times", "Times New Roman"], dejavu::serif::regular()),
            (&["monospace", "Courier", "Courier New"], dejavu::sans_mono::regular()),
        ];
        for (names, bytes) in fonts {
            for name in names {
                // Registration fails only if the bytes are not a font. Figures would then have no text, which the
                // tests catch.
                let registered = plotters::style::register_font(name, FontStyle::Normal, bytes);
                debug_assert!(registered.is_ok(), "{name} is not a font");
            }
        }
    });
}
