//! Draws a chart, in the same way for SVG and PNG: its title, its legend and its plot.

use super::Chart;
use super::figure::{Canvas, Failure};
use super::label::Label;
use super::legend::{Legend, is_named_elsewhere};
use super::placing::Area;
use super::plot::{Margins, Plot, UNDER};
use super::tips::Tip;
use plotters::coord::Shift;
use plotters::prelude::{DrawingArea, WHITE};
use plotters::style::text_anchor::HPos;

pub use super::pen::{
    COLOURS, GRID, INK, Lettering, MARGIN, OUTLINE, TEXT, TITLE, fitting, prepare_font, style,
};

/// The default size in pixels, which is twice the size on the page.
pub const SIZE: (u32, u32) = (1280, 800);

/// The height that a legend leaves to the plot.
const LEAST_PLOT: i32 = 200;

/// Draws the chart on an area of its size.
pub fn draw<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    chart: &Chart,
) -> Result<Vec<Tip>, Failure<DB>> {
    area.fill(&WHITE)?;
    let (width, height) = (chart.size.0 as i32, chart.size.1 as i32);
    let title = Label::title(&chart.title, width);
    title.write(area, HPos::Center, (width / 2, MARGIN + 16))?;
    let mut top = MARGIN + 58 + title.further();
    let named = (!is_named_elsewhere(chart)).then_some(chart);
    let room = height - top - UNDER - LEAST_PLOT;
    let legend = Legend::new(named, std::slice::from_ref(chart), width, room);
    legend.draw(area, top)?;
    top += legend.height();
    let plots = [Plot::new(chart)];
    let margins = Margins::of(&plots, (width, height - top));
    plots[0].draw(area, Area { left: 0, top, right: width, bottom: height }, margins)
}
