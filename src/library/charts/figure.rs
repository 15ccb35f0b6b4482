//! The formats of a figure: HTML, PNG for print, and a line of text.

use super::tips::{self, Tip};
use super::{compact, dash_array};
use crate::Bundle;
use crate::text::{content, escape, printable, with_collapsed_hint};
use base64::{Engine, engine::general_purpose::STANDARD};
use plotters::coord::Shift;
use plotters::prelude::{
    BitMapBackend, DrawingArea, DrawingAreaErrorKind, DrawingBackend, IntoDrawingArea, SVGBackend,
};
use std::cell::Cell;
use std::fmt::Display;

pub type Failure<DB> = DrawingAreaErrorKind<<DB as DrawingBackend>::ErrorType>;

/// A drawing backend.
pub trait Canvas: DrawingBackend {
    /// Whether the backend rasterises lines itself (PNG), instead of leaving that to the front end (SVG).
    const PIXELS: bool;
}

impl Canvas for SVGBackend<'_> {
    const PIXELS: bool = false;
}

impl Canvas for BitMapBackend<'_> {
    const PIXELS: bool = true;
}

/// A figure that can be drawn and described in words.
pub trait Picture {
    /// The size in pixels, which is twice the size on the page.
    fn size(&self) -> (u32, u32);
    /// A description in one line, for screen readers and text output.
    fn words(&self) -> String;
    /// The text below the figure.
    fn caption(&self) -> Option<String>;
    /// Panics, with advice, if the figure cannot be drawn. It is called before the figure is shown or saved.
    fn check(&self) {}
    /// The same figure, arranged for the width [`PHONE`], if it can be.
    fn for_phones(&self) -> Option<Self>
    where
        Self: Sized,
    {
        None
    }
    /// Whether it is the still of an animation, whose files are made small. Its colours must be few and flat.
    fn is_still(&self) -> bool {
        false
    }
    /// Its SVG, if that exists already and need not be drawn.
    fn own_svg(&self) -> Option<String> {
        None
    }
    /// Draws the figure on an area of its size, and returns the tooltips of its values.
    fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<Vec<Tip>, Failure<DB>>;
}

thread_local! {
    /// Whether figures are drawn only for a screen.
    static ON_SCREEN: Cell<bool> = const { Cell::new(false) };
}

/// Draws figures without the PNG image for print, which takes most of the time.
pub fn on_screen<T>(draw: impl FnOnce() -> T) -> T {
    with_print(false, draw)
}

/// Draws figures with or without the PNG image for print.
pub fn with_print<T>(is_wanted: bool, draw: impl FnOnce() -> T) -> T {
    struct Back(bool);
    impl Drop for Back {
        fn drop(&mut self) {
            ON_SCREEN.set(self.0);
        }
    }
    let _back = Back(ON_SCREEN.replace(!is_wanted));
    draw()
}

pub fn bundle(picture: &impl Picture) -> Bundle {
    picture.check();
    let words = printable(&picture.words()).into_owned();
    let (width, height) = picture.size();
    let html = with_collapsed_hint(&html(picture, &words));
    let bundle = Bundle::plain(&words).with("text/html", html);
    if ON_SCREEN.get() {
        return bundle;
    }
    bundle.with_png(&png(picture), width / 2, height / 2)
}

/// The figure as HTML.
pub fn page(picture: &impl Picture) -> String {
    html(picture, &picture.words())
}

/// On a dark page, the lightness of figures is inverted, while colours keep their hue. Front ends
/// remove this style from notebooks that are not trusted, whose figures then stay light.
const DARK: &str = "<style>[data-jp-theme-light=false] .pillars-figure img,.vscode-dark .pillars-figure \
                    img{filter:invert(.9) hue-rotate(180deg)}</style>";

/// The width from which a figure must shrink to fit on a phone. A tap then shows it at full size, to scroll sideways.
const WIDE: u32 = 480;

/// The width in pixels of a figure that a phone shows without shrinking it.
pub const PHONE: i32 = 680;

/// Tooltips belong to the places in the wide figure, so the figure for phones has none.
const REARRANGES: &str =
    "<style>@media(max-width:520px){.pillars-figure picture img{pointer-events:none}}</style>";

/// The beginning of an embedded SVG image.
const EMBEDDED: &str = "data:image/svg+xml;base64,";

const ENLARGES: &str = "<style>@media(max-width:520px) and (hover:none){.pillars-wide::before{content:\"tap to enlarge\";\
                        display:block;font-size:80%;opacity:.7}.pillars-wide:hover img{max-width:none!important}}</style>";

/// The figure as an image with embedded data. Front ends would remove an inline SVG from notebooks
/// that are not trusted.
fn html(picture: &impl Picture, words: &str) -> String {
    let caption = picture.caption().map_or_else(String::new, |caption| {
        format!(
            "<figcaption style=\"margin-top:.3em;font-size:90%\">{}</figcaption>",
            content(&caption).replace("\n? ", "<br><b>?</b> ")
        )
    });
    let (svg, tips) = drawn(picture);
    let (map, name) = tips::map(&tips)
        .map_or_else(Default::default, |(name, map)| (map, format!(" usemap=\"#{name}\"")));
    let width = picture.size().0 / 2;
    let image = format!(
        "<img alt=\"{}\" width=\"{width}\"{name} style=\"max-width:100%;height:auto\" src=\"{EMBEDDED}{}\">",
        escape(words),
        STANDARD.encode(svg)
    );
    let (style, class, image) = match picture.for_phones() {
        Some(narrow) => (REARRANGES, "", with_source(&image, &narrow)),
        None if width >= WIDE => (ENLARGES, " pillars-wide", image),
        None => ("", "", image),
    };
    format!(
        "{DARK}{style}<figure class=\"pillars-figure{class}\" style=\"margin:.5em 0;overflow-x:auto\">{image}{map}{caption}</figure>"
    )
}

/// An image in whose place a narrow window shows another picture.
fn with_source(image: &str, narrow: &impl Picture) -> String {
    format!(
        "<picture><source media=\"(max-width:520px)\" width=\"{}\" srcset=\"{EMBEDDED}{}\">{image}</picture>",
        narrow.size().0 / 2,
        STANDARD.encode(svg(narrow))
    )
}

/// The SVG of the first figure in some HTML, in base64.
pub fn encoded_svg(html: &str) -> Option<&str> {
    html.split_once(&format!(" src=\"{EMBEDDED}"))?.1.split('"').next()
}

/// The figure as SVG; the same bytes every time.
pub fn svg(picture: &impl Picture) -> String {
    drawn(picture).0
}

fn drawn(picture: &impl Picture) -> (String, Vec<Tip>) {
    if let Some(svg) = picture.own_svg() {
        return (svg, vec![]);
    }
    let mut svg = String::new();
    let backend = SVGBackend::with_string(&mut svg, picture.size());
    let area = backend.into_drawing_area();
    let tips = done(picture.draw(&area));
    done(area.present());
    drop(area);
    let svg = dash_array::written(&svg);
    (if picture.is_still() { compact::svg(&svg) } else { svg }, tips)
}

/// The figure as PNG; the same bytes every time.
pub fn png(picture: &impl Picture) -> Vec<u8> {
    let (width, height) = picture.size();
    let mut pixels = vec![0; width as usize * height as usize * 3];
    let area = BitMapBackend::with_buffer(&mut pixels, (width, height)).into_drawing_area();
    done(picture.draw(&area));
    done(area.present());
    drop(area);
    let mut bytes = Vec::new();
    let mut encoder = png::Encoder::new(&mut bytes, width, height);
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_depth(png::BitDepth::Eight);
    encoder.set_compression(png::Compression::Balanced);
    let indexed = if picture.is_still() {
        encoder.set_compression(png::Compression::High);
        Some(compact::indexed(&pixels))
    } else {
        super::palette::indexed(&pixels)
    };
    if let Some((palette, indexes)) = indexed {
        pixels = indexes;
        encoder.set_color(png::ColorType::Indexed);
        encoder.set_palette(palette);
        encoder.set_filter(png::Filter::NoFilter);
    }
    let written = encoder.write_header().and_then(|mut writer| {
        writer.write_image_data(&pixels)?;
        writer.finish()
    });
    done(written);
    bytes
}

/// Unwraps the result of drawing to memory, which cannot fail in a way that the user could correct.
fn done<T, E: Display>(result: Result<T, E>) -> T {
    result.unwrap_or_else(|error| panic!("the picture could not be drawn: {error}"))
}
