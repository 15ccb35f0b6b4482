//! Several charts in one figure, with shared axes and one legend.

use super::figure::{self, Canvas, Failure, PHONE, Picture};
use super::label::Label;
use super::legend::{Legend, is_named_elsewhere, is_named_in_words};
use super::pen::{MARGIN, TEXT};
use super::placing::Area;
use super::plot::{Margins, Plot};
use super::tips::Tip;
use super::{Chart, Series, caption, checks, sharing, words};
use crate::Bundle;
use plotters::coord::Shift;
use plotters::prelude::{DrawingArea, WHITE};
use plotters::style::text_anchor::HPos;

/// Several charts in one figure, to be compared. Axes with the same label cover the same values,
/// unless a chart has limits or `own_axes`. Series with the same name look the same, and there is
/// one legend. On a phone, the charts stand below one another.
///
/// ```
/// # use pillars::prelude::*;
/// let loads = [0.5, 0.7, 0.9];
/// let chart = |title, share: f64| {
///     let waits = loads.map(|load| share * load / (1.0 - load));
///     Chart::new(title).x("load").y("mean wait").line("wait", &loads, &waits)
/// };
/// display(Panels::new("Constant service halves the wait", [chart("M/M/1", 1.0), chart("M/D/1", 0.5)]));
/// ```
///
/// A pair, a triple, an array or a vector of charts is shown as panels without a title.
///
/// A figure holds up to 12 charts. By default they stand side by side if their vertical labels are
/// equal, but in a window of up to 520 pixels they always stand below one another.
#[derive(Clone, Debug)]
pub struct Panels {
    title: String,
    charts: Vec<Chart>,
    columns: usize,
}

/// The largest number of panels.
pub const MOST_PANELS: usize = 12;

/// The size of a panel in one, two and three columns, without its title.
const SIZES: [(i32, i32); 3] = [(1280, 420), (700, 560), (520, 500)];
const ON_A_PHONE: (i32, i32) = (PHONE, 460);
/// The height of a panel's title in one line, with the space around it.
const HEADING: i32 = 68;

impl Panels {
    /// Puts charts into one figure. They stand side by side if their vertical axes have the same
    /// label, and otherwise below one another. The title of each chart stands above its panel.
    ///
    /// # Panics
    /// If there are not 1 to 12 charts.
    #[track_caller]
    pub fn new(title: &str, charts: impl IntoIterator<Item = Chart>) -> Self {
        Self::of(title, charts.into_iter().take(MOST_PANELS + 1).collect())
    }

    #[track_caller]
    fn of(title: &str, charts: Vec<Chart>) -> Self {
        assert!(!charts.is_empty(), "Panels::new: there are no charts; give at least one");
        assert!(
            charts.len() <= MOST_PANELS,
            "Panels::new: there is room for at most {MOST_PANELS} charts; divide them among several figures"
        );
        let is_one_quantity = charts.iter().all(|chart| chart.y.label == charts[0].y.label);
        let columns = match charts.len() {
            _ if !is_one_quantity => 1,
            4 => 2,
            count => count.min(SIZES.len()),
        };
        Self { title: title.to_owned(), charts, columns }
    }

    /// Sets how many charts stand side by side.
    ///
    /// # Panics
    /// If the number is not 1, 2 or 3.
    #[track_caller]
    pub fn columns(self, columns: usize) -> Self {
        assert!(
            (1..=SIZES.len()).contains(&columns),
            "Panels::columns: there must be 1 to {} columns, but there are {columns}",
            SIZES.len()
        );
        Self { columns: columns.min(self.charts.len()), ..self }
    }

    /// The figure as it is drawn on a page.
    #[doc(hidden)]
    pub fn sheet(&self) -> Sheet {
        Sheet::new(&self.title, self.charts.clone(), self.columns, SIZES[self.columns - 1])
    }
}

impl Panels {
    /// # Panics
    /// If one of the charts cannot be shown.
    #[doc(hidden)]
    pub fn bundle(&self) -> Bundle {
        let charts = self.charts.iter().map(|chart| sharing::reported(chart).into_owned());
        let panels = Self { title: self.title.clone(), charts: charts.collect(), ..*self };
        figure::bundle(&panels.sheet())
    }
}

/// Panels that are arranged in columns of a certain size.
pub struct Sheet {
    title: String,
    /// The charts, with shared axes.
    charts: Vec<Chart>,
    columns: usize,
    panel: (i32, i32),
    /// A chart without points that has each series of the panels once.
    all: Chart,
}

impl Sheet {
    fn new(title: &str, mut charts: Vec<Chart>, columns: usize, panel: (i32, i32)) -> Self {
        charts.iter().for_each(checks::check);
        sharing::share(&mut charts.iter_mut().collect::<Vec<_>>());
        let mut all = Chart::new("");
        for chart in &mut charts {
            chart.size = (panel.0 as u32, panel.1 as u32);
            all.joins_dots |= chart.joins_dots;
            let mut unmatched = all.series.clone();
            for series in &chart.series {
                if taken_out(&mut unmatched, series).is_none() {
                    all.series.push(Series {
                        points: vec![],
                        unreliable: vec![],
                        sample: None,
                        ..series.clone()
                    });
                }
            }
        }
        Self { title: title.to_owned(), charts, columns, panel, all }
    }

    fn width(&self) -> i32 {
        self.columns as i32 * self.panel.0
    }

    /// The figure's title, its legend, and the height at which the legend begins.
    fn head(&self) -> (Label, Legend, i32) {
        let title = Label::title(&self.title, self.width());
        let top = if self.title.is_empty() { MARGIN / 2 } else { MARGIN + 54 + title.further() };
        // An axis names a single series of bars, but cannot tell several apart.
        let is_named =
            if self.all.series.len() == 1 { is_named_elsewhere } else { is_named_in_words };
        let named = (!self.charts.iter().all(is_named)).then_some(&self.all);
        let legend = Legend::new(named, &self.charts, self.width(), self.panel.1);
        (title, legend, top)
    }

    /// The titles of the panels, and the height that they need.
    fn headings(&self) -> (Vec<Label>, i32) {
        let heading =
            |chart: &Chart| Label::wrapped(&chart.title, TEXT * 1.1, self.panel.0 - 170, 3);
        let headings: Vec<Label> = self.charts.iter().map(heading).collect();
        let further = headings.iter().map(Label::further).max().unwrap_or(0);
        let has_any = self.charts.iter().any(|chart| !chart.title.is_empty());
        (headings, if has_any { HEADING + further } else { MARGIN })
    }

    /// A chart as its panel draws it. It has the series of all panels, those of the others without points, so that a
    /// series gets the same colour and pattern in each.
    fn in_panel(&self, at: usize) -> Chart {
        let mut chart = self.charts[at].clone();
        let mut own = std::mem::take(&mut chart.series);
        let series = |each: &Series| taken_out(&mut own, each).unwrap_or_else(|| each.clone());
        chart.series = self.all.series.iter().map(series).collect();
        if !at.is_multiple_of(self.columns) && chart.y.label == self.charts[at - 1].y.label {
            chart.y.label.clear();
        }
        chart
    }
}

/// Removes the first series that has the same name and kind as this one.
fn taken_out(all: &mut Vec<Series>, like: &Series) -> Option<Series> {
    let at = all.iter().position(|series| series.kind == like.kind && series.name == like.name)?;
    Some(all.remove(at))
}

impl Picture for Sheet {
    fn size(&self) -> (u32, u32) {
        let ((_, legend, top), (_, heading)) = (self.head(), self.headings());
        let rows = self.charts.len().div_ceil(self.columns) as i32;
        (self.width() as u32, (top + legend.height() + rows * (heading + self.panel.1)) as u32)
    }

    fn words(&self) -> String {
        let count = self.charts.len();
        let titled =
            |title: &str| if title.is_empty() { String::new() } else { format!(": {title}") };
        let title = titled(&self.title);
        let each = (1..).zip(&self.charts).map(|(nth, chart)| {
            format!(" Panel {nth}{}.{}", titled(&chart.title), words::content(chart))
        });
        let head = format!("Figure of {count} panel{}{title}.", if count == 1 { "" } else { "s" });
        (head + &each.collect::<String>()).replace('\n', " ")
    }

    fn caption(&self) -> Option<String> {
        caption::of(&self.charts)
    }

    fn for_phones(&self) -> Option<Self> {
        Some(Self::new(&self.title, self.charts.clone(), 1, ON_A_PHONE))
    }

    fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<Vec<Tip>, Failure<DB>> {
        area.fill(&WHITE)?;
        let ((title, legend, top), (headings, heading)) = (self.head(), self.headings());
        title.write(area, HPos::Center, (self.width() / 2, MARGIN + 16))?;
        legend.draw(area, top)?;
        let charts: Vec<Chart> = (0..self.charts.len()).map(|at| self.in_panel(at)).collect();
        let plots: Vec<Plot> = charts.iter().map(Plot::new).collect();
        let (margins, (wide, high)) = (Margins::of(&plots, self.panel), self.panel);
        let mut tips = vec![];
        for (at, (plot, name)) in plots.iter().zip(headings).enumerate() {
            let (row, column) = ((at / self.columns) as i32, (at % self.columns) as i32);
            let (left, top) =
                (column * wide, top + legend.height() + row * (heading + high) + heading);
            let middle = left + margins.middle(wide).min(wide - name.width() / 2 - 8);
            name.write(area, HPos::Center, (middle, top - 24 - name.further()))?;
            let place = Area { left, top, right: left + wide, bottom: top + high };
            tips.extend(plot.draw(area, place, margins)?);
        }
        Ok(tips)
    }
}
