//! The axes of a chart with their labels, and the series between them.

use super::figure::{Canvas, Failure};
use super::label::Label;
use super::names::{Names, Side};
use super::pen::{GRID, INK, Lettering, MARGIN, TEXT, style, width};
use super::placing::Area;
use super::scale::Scale;
use super::tips::Tip;
use super::{Chart, Ticks, series};
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

/// The usual space below the plot, for numbers and the label of the axis.
pub const UNDER: i32 = 104;
/// The space between the labels of the axes and the edge.
const EDGE: i32 = MARGIN / 2;
/// The length of a tick.
const TICK: i32 = 8;

/// The space for numbers and labels on three sides of a plot.
#[derive(Clone, Copy, Debug)]
pub struct Margins {
    left: i32,
    right: i32,
    bottom: i32,
}

impl Margins {
    /// The margins that suit all these plots in places of this size, so that their axes line up.
    pub fn of(plots: &[Plot], size: (i32, i32)) -> Self {
        let mut margins = Self { left: 0, right: MARGIN + 16, bottom: UNDER };
        // A wider margin can wrap a label of the other axis, which then needs a wider margin too.
        for plot in plots.iter().cycle().take(3 * plots.len()) {
            let Self { left, right, bottom } = plot.lettered(size, margins).needs;
            margins.left = margins.left.max(left);
            margins.right = margins.right.max(right);
            margins.bottom = margins.bottom.max(bottom);
        }
        margins
    }

    /// The middle of the plot in a place of this width.
    pub fn middle(self, width: i32) -> i32 {
        (self.left + width - self.right) / 2
    }
}

/// A chart with its scales.
pub struct Plot<'a> {
    chart: &'a Chart,
    x: Scale,
    y: Scale,
}

/// The texts around a plot of a certain size.
struct Lettered {
    x: Scale,
    y: Scale,
    across: Label,
    up: Label,
    names: Option<Names>,
    needs: Margins,
}

impl<'a> Plot<'a> {
    pub fn new(chart: &'a Chart) -> Self {
        Self { chart, x: Scale::of_x(chart), y: Scale::of_y(chart) }
    }

    fn lettered(&self, (wide, high): (i32, i32), margins: Margins) -> Lettered {
        let (length, height) = (wide - margins.left - margins.right, high - margins.bottom);
        let x = self.x.spaced(length, &|label| width(label, TEXT) + 20);
        let y = self.y.spaced(height, &|_| TEXT as i32);
        let widest = y.labels().iter().map(|label| width(label, TEXT)).max().unwrap_or(0);
        let mut up = Label::fitted(&self.chart.y.drawn_label(), TEXT, height, 2);
        let mut across = Label::fitted(&self.chart.x.drawn_label(), TEXT, length, 2);
        let size = up.size.min(across.size);
        (up.size, across.size) = (size, size);
        let names = match &self.chart.x.ticks {
            Ticks::Names(names) => {
                let column = f64::from(length) * (x.fraction(1.0) - x.fraction(0.0));
                Some(Names::new(names, column, (high * 2 / 5).max(60)))
            }
            _ => None,
        };
        let beyond = |(tick, label): (f64, String)| {
            width(&label, TEXT) / 2 - (f64::from(length) * (1.0 - x.fraction(tick))) as i32
        };
        let needs = Margins {
            left: EDGE + up.further() + 78 + widest,
            right: x.last_tick().map_or(0, beyond),
            bottom: UNDER + across.further() + names.as_ref().map_or(0, Names::further),
        };
        // Plotters can write only plain names.
        match names.as_ref().and_then(Names::plain) {
            Some(plain) => Lettered { x: x.named(plain), y, across, up, names: None, needs },
            None => Lettered { x, y, across, up, names, needs },
        }
    }

    /// Draws the plot and its margins in a part of the area.
    pub fn draw<DB: Canvas>(
        &self,
        area: &DrawingArea<DB, Shift>,
        place: Area,
        margins: Margins,
    ) -> Result<Vec<Tip>, Failure<DB>> {
        let size = (place.right - place.left, place.bottom - place.top);
        let Lettered { x, y, across, up, names, .. } = self.lettered(size, margins);
        let (wide, high) = area.dim_in_pixel();
        let mut context = ChartBuilder::on(area)
            .margin_top(place.top)
            .margin_right(wide as i32 - place.right + margins.right)
            .margin_bottom(high as i32 - place.bottom + EDGE)
            .margin_left(place.left + EDGE)
            .x_label_area_size(margins.bottom - EDGE)
            .y_label_area_size(margins.left - EDGE)
            .build_cartesian_2d(x, y)?;
        // Plotters writes one line of each label, at the edge. The other lines stand between it and the plot.
        let (inner_across, outer_across) = across.lines.split_at(across.lines.len() - 1);
        let (outer_up, inner_up) = up.lines.split_at(1);
        let mut mesh = context.configure_mesh();
        if matches!(self.chart.x.ticks, Ticks::Names(_)) {
            // Vertical grid lines would only run through the middle of the bars.
            mesh.disable_x_mesh();
        }
        mesh.axis_style(INK.stroke_width(2))
            .bold_line_style(GRID.stroke_width(2))
            .light_line_style(TRANSPARENT)
            .set_all_tick_mark_size(TICK)
            .label_style(style(TEXT))
            .axis_desc_style(style(up.size))
            .x_desc(outer_across.concat())
            .y_desc(outer_up.concat())
            .draw()?;
        let plot = context.plotting_area();
        let (xs, ys) = plot.get_pixel_range();
        for line in inner_across {
            let look = style(across.size).pos(Pos::new(HPos::Center, VPos::Bottom));
            let at = ((xs.start + xs.end) / 2, place.bottom - EDGE - across.spacing());
            area.write(line, &look, at)?;
        }
        for line in inner_up {
            let look = style(up.size).transform(FontTransform::Rotate270);
            let at = (place.left + EDGE + up.spacing(), (ys.start + ys.end) / 2);
            area.write(line, &look.pos(Pos::new(HPos::Center, VPos::Top)), at)?;
        }
        if let Some(names) = names {
            let middle = |at: usize| plot.map_coordinate(&(at as f64, 0.0)).0;
            for x in names.shown().map(middle) {
                area.draw(&PathElement::new(
                    [(x, ys.end), (x, ys.end + TICK)],
                    INK.stroke_width(2),
                ))?;
            }
            names.write(area, &middle, Side::Below, ys.end + 2 * TICK)?;
        }

        // An empty plot would look like a mistake in a saved figure, which has no caption.
        let is_infinite = self.chart.series.iter().any(|series| !series.infinite.is_empty());
        let why = self.chart.why_infinite.filter(|_| is_infinite).or(self.chart.why_gaps);
        if let Some(why) = why.filter(|_| !self.chart.has_points()) {
            let why = Label::wrapped(why, 0.85 * TEXT, xs.end - xs.start - 2 * MARGIN, 6);
            let middle = ((xs.start + xs.end) / 2, (ys.start + ys.end - why.further()) / 2);
            why.write(area, HPos::Center, middle)?;
        }
        series::draw(area, self.chart, plot)
    }
}
