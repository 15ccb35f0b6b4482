//! Turns an element of plotters' SVG back into the call that drew it.

use super::elements::Element;
use crate::chart::figure::{Canvas, Failure};
use base64::{Engine, engine::general_purpose::STANDARD};
use pillars_charts::strokes::solid_line;
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

/// The elements that plotters writes, each with the attributes that it always has, in their order.
const FORMS: [(&str, &str); 8] = [
    ("circle", "cx cy r opacity fill stroke stroke-width"),
    ("image", "x y width height href"),
    ("line", "opacity stroke stroke-width x1 y1 x2 y2"),
    ("polygon", "opacity fill points"),
    ("polyline", "fill opacity stroke stroke-width points"),
    ("rect", "x y width height opacity fill stroke"),
    ("rect", "x y width height stroke opacity fill"),
    ("text", "x y dy text-anchor font-family font-size opacity fill"),
];

/// Plotters divides the size of a font by this number for SVG.
const FONT_FACTOR: f64 = 1.24;

/// No coordinate or length is taken to be larger, because the time to draw a shape grows with its size.
const FARTHEST: f64 = 10_000.0;

/// Whether an element has a form that plotters writes.
pub fn is_known(element: &Element) -> bool {
    let has_keys = |keys: &str| keys.split(' ').eq(element.keys().take(keys.split(' ').count()));
    FORMS.iter().any(|(name, keys)| *name == element.name && has_keys(keys))
}

/// Draws an element, enlarged by `scale`.
pub fn draw<DB: Canvas>(
    element: &Element,
    scale: f64,
    area: &DrawingArea<DB, Shift>,
) -> Result<(), Failure<DB>> {
    let pixels = |number: f64| (number * scale).clamp(-FARTHEST, FARTHEST).round() as i32;
    let length = |key| pixels(element.number(key).unwrap_or(1.0));
    let point = |x, y| (length(x), length(y));
    let points = || {
        let read = |pair: &str| {
            let (x, y) = pair.split_once(',')?;
            Some((pixels(x.parse().ok()?), pixels(y.parse().ok()?)))
        };
        element.get("points").split(' ').filter_map(read).collect::<Vec<_>>()
    };

    // A shape is either filled or outlined.
    let fill = colour(element, "fill");
    let outline =
        colour(element, "stroke").map(|it| it.stroke_width(length("stroke-width").unsigned_abs()));
    let style = fill.map(|it| it.filled()).or(outline);
    let line =
        |points, style: ShapeStyle| solid_line(area, points, style.color, style.stroke_width);

    match (element.name, style) {
        ("image", _) => image(element, point("x", "y"), point("width", "height"), area),
        ("text", Some(style)) => {
            let size = element.number("font-size").unwrap_or_default() * FONT_FACTOR * scale;
            area.draw_text(&element.text, &lettering(element, size, &style.color), point("x", "y"))
        }
        ("circle", Some(style)) => area.draw(&Circle::new(point("cx", "cy"), length("r"), style)),
        ("line", Some(style)) => line(vec![point("x1", "y1"), point("x2", "y2")], style),
        ("polyline", Some(style)) => line(points(), style),
        ("polygon", Some(style)) => area.draw(&Polygon::new(points(), style)),
        ("rect", Some(style)) => {
            let ((x, y), (width, height)) = (point("x", "y"), point("width", "height"));
            match width > 0 && height > 0 {
                true => area.draw(&Rectangle::new([(x, y), (x + width, y + height)], style)),
                false => Ok(()),
            }
        }
        _ => Ok(()),
    }
}

/// The colour in an attribute, with the element's opacity, unless it is `none`.
fn colour(element: &Element, key: &str) -> Option<RGBAColor> {
    let [_, red, green, blue] =
        u32::from_str_radix(element.get(key).strip_prefix('#')?, 16).ok()?.to_be_bytes();
    Some(RGBAColor(red, green, blue, element.number("opacity").unwrap_or(1.0)))
}

/// The style of a text. Only the built-in fonts are at hand, so one of them stands in for the font that the text names.
fn lettering(element: &Element, size: f64, colour: &RGBAColor) -> TextStyle<'static> {
    let named = element.get("font-family").to_lowercase();
    let has = |words: [&str; 2]| words.iter().any(|word| named.contains(word));
    let family =
        match (has(["mono", "courier"]), has(["serif", "times"]) && !named.contains("sans")) {
            (true, _) => FontFamily::Monospace,
            (_, true) => FontFamily::Serif,
            _ => FontFamily::SansSerif,
        };

    let across = match element.get("text-anchor") {
        "middle" => HPos::Center,
        "end" => HPos::Right,
        _ => HPos::Left,
    };
    let down = match element.get("dy") {
        "0.5ex" => VPos::Center,
        "-0.5ex" => VPos::Bottom,
        _ => VPos::Top,
    };
    let turn = match element.get("transform").split(',').next() {
        Some("rotate(90") => FontTransform::Rotate90,
        Some("rotate(180") => FontTransform::Rotate180,
        Some("rotate(270") => FontTransform::Rotate270,
        _ => FontTransform::None,
    };

    let font = FontDesc::new(family, size.clamp(1.0, FARTHEST), FontStyle::Normal);
    font.transform(turn).color(colour).pos(Pos::new(across, down))
}

/// Draws an embedded bitmap. A copy of plotters from `:dep` writes one for `evcxr_bitmap_figure`.
fn image<DB: Canvas>(
    element: &Element,
    (left, top): (i32, i32),
    (width, height): (i32, i32),
    area: &DrawingArea<DB, Shift>,
) -> Result<(), Failure<DB>> {
    let Some((pixels, columns, rows)) = decoded(element.get("href")) else { return Ok(()) };
    for (x, y) in (0..height).flat_map(|y| (0..width).map(move |x| (x, y))) {
        let (column, row) =
            (x as usize * columns / width as usize, y as usize * rows / height as usize);
        let at = 3 * (row * columns + column);
        area.draw_pixel(
            (left + x, top + y),
            &RGBColor(pixels[at], pixels[at + 1], pixels[at + 2]),
        )?;
    }
    Ok(())
}

/// The pixels, the width and the height of a PNG image in a data URL, if it has three bytes for each pixel.
fn decoded(url: &str) -> Option<(Vec<u8>, usize, usize)> {
    let bytes = STANDARD.decode(url.split_once("base64,")?.1).ok()?;
    let mut reader = png::Decoder::new(std::io::Cursor::new(bytes)).read_info().ok()?;
    let mut pixels = vec![0; reader.output_buffer_size()?];
    let frame = reader.next_frame(&mut pixels).ok()?;
    let is_rgb = (frame.color_type, frame.bit_depth) == (png::ColorType::Rgb, png::BitDepth::Eight);
    is_rgb.then_some((pixels, frame.width as usize, frame.height as usize))
}
