//! Gives a drawing that a cell has made directly with plotters the same outputs as a chart.
//!
//! The function that draws can be called only once, and only for SVG. So this module reads the SVG that plotters has written,
//! and draws its elements a second time for the PNG.

mod elements;
mod redraw;

use super::figure::{self, Canvas, Failure, Picture};
use super::pen::prepare_font;
use super::tips::Tip;
use crate::display::{Bundle, Rich};
use crate::text::{cut, escape, printable, with_collapsed_hint};
use elements::{Element, elements};
use plotters::coord::Shift;
use plotters::evcxr::SVGWrapper;
use plotters::prelude::{DrawingArea, WHITE};

/// The longest side of the PNG, in pixels. A larger drawing is scaled down.
const LONGEST: f64 = 4096.0;

/// Plotters leaves the background transparent, so its black axes would vanish on a dark page.
const BACKGROUND: &str = "<rect width=\"100%\" height=\"100%\" fill=\"#FFFFFF\"/>";

/// The most characters of a drawing's texts that its description quotes.
const QUOTED: usize = 200;

/// An SVG image that plotters has written.
struct Drawing<'a> {
    svg: &'a str,
    /// The width and the height on the page.
    size: (f64, f64),
    elements: Vec<Element<'a>>,
}

impl<'a> Drawing<'a> {
    /// Returns `None` for SVG from any other source.
    fn read(svg: &'a str) -> Option<Self> {
        let mut elements = elements(svg)?;
        let root = elements.remove(0);
        let size = (root.number("width")?, root.number("height")?);
        let is_drawable = size.0 >= 1.0 && size.1 >= 1.0 && elements.iter().all(redraw::is_known);
        is_drawable.then_some(Self { svg, size, elements })
    }

    /// The pixels of the PNG for each pixel on the page.
    fn scale(&self) -> f64 {
        (LONGEST / self.size.0.max(self.size.1)).min(2.0)
    }
}

impl Picture for Drawing<'_> {
    fn size(&self) -> (u32, u32) {
        let pixels = |length: f64| (length * self.scale()).ceil() as u32;
        (pixels(self.size.0), pixels(self.size.1))
    }

    /// The texts with letters are the title, the names of the axes and the legend.
    fn words(&self) -> String {
        let texts = self.elements.iter().map(|element| element.text.as_str());
        let texts: Vec<&str> = texts.filter(|text| text.contains(char::is_alphabetic)).collect();
        match texts.join("; ").replace(['\n', '\r'], " ") {
            all if all.is_empty() => "A drawing.".to_owned(),
            all => format!("A drawing: {}.", cut(&all, QUOTED)),
        }
    }

    fn caption(&self) -> Option<String> {
        None
    }

    fn own_svg(&self) -> Option<String> {
        Some(printable(self.svg).replacen('>', &format!(">{BACKGROUND}"), 1))
    }

    fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<Vec<Tip>, Failure<DB>> {
        prepare_font();
        area.fill(&WHITE)?;
        for element in &self.elements {
            redraw::draw(element, self.scale(), area)?;
        }
        Ok(vec![])
    }
}

/// The outputs for an SVG image, if plotters has written it.
pub(crate) fn of_svg(svg: &str) -> Option<Bundle> {
    Some(figure::bundle(&Drawing::read(svg.trim())?))
}

/// The outputs for the HTML of plotters' `evcxr_figure`, which is an SVG image in a `div` with the user's style.
pub(crate) fn of_html(html: &str) -> Option<Bundle> {
    let inside = html.trim().strip_prefix("<div style=\"").and_then(|it| it.strip_suffix("</div>"));
    let (style, svg) = inside.and_then(|it| it.split_once("\">")).unwrap_or(("", html));
    let drawing = Drawing::read(svg.trim())?;

    let bundle = figure::bundle(&drawing);
    if style.is_empty() {
        return Some(bundle);
    }
    let styled = format!("<div style=\"{}\">{}</div>", escape(style), figure::page(&drawing));
    Some(bundle.with("text/html", with_collapsed_hint(&styled)))
}

/// A figure of plotters can be passed to `display`, or be the result of a slider's function.
impl Rich for SVGWrapper {
    fn bundle(&self) -> Bundle {
        // The figure gives its HTML away only between the two lines of evcxr's markers.
        let printed = format!("{self:?}");
        let html = printed.split_once('\n').and_then(|(_, rest)| rest.rsplit_once('\n'));
        let html = html.map_or(printed.as_str(), |(html, _)| html);
        of_html(html).unwrap_or_else(|| Bundle::plain("<HTML>").with("text/html", html))
    }
}

#[cfg(test)]
mod tests;
