//! Timelines: a lane for each client, server or machine, with spans from a start to an end, and
//! shaded periods across all lanes.

mod parts;

use super::draw::{COLOURS, GRID, Lettering, MARGIN, TEXT, TITLE, fitting, prepare_font, style};
use super::figure::{self, Canvas, Failure, Picture};
use super::tips::Tip;
use crate::Bundle;
pub use parts::axis;
use parts::{Taken, draw_moments, draw_span, label_span};
use pillars_core::number::{apart, grouped};
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use std::collections::BTreeMap;
use std::ops::Range;

/// A timeline: a lane for each client, server or machine, with labelled spans for what it does and
/// when. A notebook shows it as a figure.
///
/// ```
/// # use pillars::prelude::*;
/// let figure = Timeline::new("The answer is lost", "ms")
///     .lane("client").span(0.0..50.0, "write 7", Mark::Pending)
///     .lane("server").span(12.0..15.0, "store 7", Mark::Plain)
///     .band(14.0..40.0, "partition");
/// display(figure);
/// ```
#[derive(Clone, Debug)]
pub struct Timeline {
    title: String,
    unit: String,
    lanes: Vec<Lane>,
    bands: Vec<(Range<f64>, String)>,
    /// Events that concern all lanes, in the order of time.
    moments: Vec<(f64, String)>,
    caption: String,
}

#[derive(Clone, Debug)]
struct Lane {
    name: String,
    spans: Vec<Span>,
}

#[derive(Clone, Debug)]
struct Span {
    during: Range<f64>,
    label: String,
    mark: Mark,
}

/// How a [`Timeline`] draws a span.
///
/// ```
/// # use pillars::prelude::*;
/// let reads = Timeline::new("The second read is stale", "ms").lane("client")
///     .span(0.0..2.0, "read 2", Mark::Plain).span(3.0..5.0, "read 1", Mark::Offending);
/// display(reads);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// An ordinary span, in blue. Choose it unless another mark applies.
    Plain,
    /// The span that the figure is about, such as an operation that violates consistency. It has a
    /// thick orange frame and always keeps its label.
    Offending,
    /// A span whose end is unknown, such as a request without a response. It is hollow, with a dashed frame.
    Pending,
    /// A span that is not important here, in grey.
    Faint,
}

impl Mark {
    fn colour(self) -> RGBColor {
        match self {
            Self::Plain | Self::Pending => COLOURS[0],
            Self::Offending => COLOURS[1],
            Self::Faint => RGBColor(150, 150, 150),
        }
    }
}

const WIDTH: u32 = 1560;
/// The height of a lane, with room for labels above and below its spans.
const LANE: i32 = 104;
/// The height of each of the two rows of labels that moments have above the lanes.
const MOMENT_ROW: i32 = 34;
/// The largest numbers of lanes, and of spans and bands.
const MOST_LANES: usize = 200;
const MOST_SPANS: usize = 20_000;
/// The largest number of spans that the description lists.
const TOLD: usize = 60;

impl Lane {
    /// Lists the first `most` spans, in the order of time.
    fn words(&self, most: usize, time: &dyn Fn(f64) -> String) -> String {
        let mut spans: Vec<&Span> = self.spans.iter().collect();
        spans.sort_by(|a, b| a.during.start.total_cmp(&b.during.start));
        let told = |Span { during, label, mark }: &Span| {
            let label = match (label.is_empty(), mark) {
                (false, _) => label.as_str(),
                (true, Mark::Faint) => "a grey span",
                (true, _) => "a span",
            };
            match mark {
                Mark::Pending => format!("{label} from {}, with no known end", time(during.start)),
                _ => format!("{label} from {} to {}", time(during.start), time(during.end)),
            }
        };
        let mut told: Vec<String> = spans.into_iter().take(most).map(told).collect();
        match self.spans.len() {
            0 => told.push("nothing".to_owned()),
            count if count > most => told.push(format!("and {} more", grouped(count - most))),
            _ => {}
        }
        format!(" {}: {}.", self.name, told.join("; "))
    }
}

impl Timeline {
    /// Creates a timeline without lanes. `unit` is the unit of all times, such as `"ms"`, which the
    /// axis shows.
    pub fn new(title: &str, unit: &str) -> Self {
        let (title, unit) = (title.to_owned(), unit.to_owned());
        Self { title, unit, lanes: vec![], bands: vec![], moments: vec![], caption: String::new() }
    }

    /// A timeline of steps that happen one after another, each given as its lane and its label. The
    /// lanes are in alphabetical order.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// display(Timeline::of_steps("A stale read", [("A", "writes 1"), ("B", "reads 0")]));
    /// ```
    pub fn of_steps(
        title: &str,
        steps: impl IntoIterator<Item = (impl ToString, impl ToString)>,
    ) -> Self {
        let mut lanes: BTreeMap<String, Vec<Span>> = BTreeMap::new();
        for (begin, (lane, label)) in (0..).map(f64::from).zip(steps) {
            let span =
                Span { during: begin..begin + 0.9, label: label.to_string(), mark: Mark::Plain };
            lanes.entry(lane.to_string()).or_default().push(span);
        }
        let lanes = lanes.into_iter().map(|(name, spans)| Lane { name, spans }).collect();
        Self { lanes, ..Self::new(title, "steps") }
    }

    /// A timeline with a lane for each request, in the order of arrival. A request is given as its
    /// time of arrival, its wait, which is drawn in grey, and its service time.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// display(Timeline::of_requests("One server", "s", &[[0.0, 0.0, 3.0], [1.0, 2.0, 1.0]]));
    /// ```
    ///
    /// # Panics
    /// If a time is not finite, or a duration is negative.
    #[track_caller]
    pub fn of_requests(title: &str, unit: &str, requests: &[[f64; 3]]) -> Self {
        let mut requests = requests.to_vec();
        requests.sort_by(|a, b| a[0].total_cmp(&b[0]));
        let mut timeline = Self::new(title, unit);
        for (number, [arrival, wait, service]) in (1..).zip(requests) {
            let begin = arrival + wait;
            timeline = timeline.lane(&format!("request {number}"));
            if wait != 0.0 {
                timeline = timeline.span(arrival..begin, "", Mark::Faint);
            }
            timeline = timeline.span(begin..begin + service, "", Mark::Plain);
        }
        timeline
    }

    /// Adds a lane below the others. The spans that follow belong to it.
    pub fn lane(mut self, name: &str) -> Self {
        self.lanes.push(Lane { name: name.to_owned(), spans: vec![] });
        self
    }

    /// Adds a span to the last lane: it starts at `during.start`, ends at `during.end`, and has a
    /// label and a [`Mark`].
    ///
    /// # Panics
    /// If there is no lane yet, or the times are not finite and in ascending order.
    #[track_caller]
    pub fn span(mut self, during: Range<f64>, label: &str, mark: Mark) -> Self {
        assert!(
            during.start <= during.end && (during.end - during.start).is_finite(),
            "Timeline::span: the times must be finite and in order, but they are {during:?}"
        );
        let Some(lane) = self.lanes.last_mut() else {
            panic!("Timeline::span: there is no lane yet; add one first, as in .lane(\"client\")")
        };
        lane.spans.push(Span { during, label: label.to_owned(), mark });
        self
    }

    /// Shades a period in all lanes, such as the time of a partition.
    ///
    /// # Panics
    /// If the times are not finite and in ascending order.
    #[track_caller]
    pub fn band(mut self, during: Range<f64>, label: &str) -> Self {
        assert!(
            during.start <= during.end && (during.end - during.start).is_finite(),
            "Timeline::band: the times must be finite and in order, but they are {during:?}"
        );
        self.bands.push((during, label.to_owned()));
        self
    }

    /// Marks events that concern all lanes, such as a partition and its end, with a line each.
    #[doc(hidden)]
    pub fn moments(self, mut moments: Vec<(f64, String)>) -> Self {
        moments.sort_by(|a, b| a.0.total_cmp(&b.0));
        Self { moments, ..self }
    }

    /// The moments on the axis. The last one before it may still be in force, so it stands at the start.
    fn shown_moments(&self) -> Vec<(f64, String)> {
        let during = self.during();
        let earlier = self.moments.iter().rfind(|(at, _)| *at < during.start);
        let earlier = earlier.map(|(_, label)| (during.start, format!("earlier: {label}")));
        let within = self.moments.iter().filter(|(at, _)| (during.start..=during.end).contains(at));
        earlier.into_iter().chain(within.cloned()).collect()
    }

    fn room_for_moments(&self) -> i32 {
        if self.shown_moments().is_empty() { 0 } else { 2 * MOMENT_ROW }
    }

    /// Sets the explanation below the figure.
    pub fn caption(self, text: &str) -> Self {
        Self { caption: text.to_owned(), ..self }
    }

    /// Whether there is a span with this mark.
    #[doc(hidden)]
    pub fn has(&self, mark: Mark) -> bool {
        self.lanes.iter().flat_map(|lane| &lane.spans).any(|span| span.mark == mark)
    }

    /// The time from the first to the last span, with some room if both are the same moment.
    fn during(&self) -> Range<f64> {
        let spans = || self.lanes.iter().flat_map(|lane| &lane.spans);
        let from = spans().map(|span| span.during.start).fold(f64::INFINITY, f64::min);
        let to = spans().map(|span| span.during.end).fold(f64::NEG_INFINITY, f64::max);
        if from < to {
            // Extend the axis to 0 if it starts close to 0.
            let is_near = (0.0..0.1 * (to - from)).contains(&from);
            if is_near { 0.0..to } else { from..to }
        } else if from == to {
            from - 0.5..to + 0.5
        } else {
            0.0..1.0
        }
    }
}

impl Timeline {
    /// # Panics
    /// If there are more than 200 lanes or 20,000 spans.
    #[doc(hidden)]
    pub fn bundle(&self) -> Bundle {
        figure::bundle(self)
    }
}

impl Picture for Timeline {
    fn size(&self) -> (u32, u32) {
        let lanes = LANE * self.lanes.len().max(1) as i32;
        (WIDTH, (MARGIN + 110 + self.room_for_moments() + lanes + 110) as u32)
    }

    fn words(&self) -> String {
        let during = self.during();
        let time = |time: f64| apart(time, during.end - during.start, 4);
        let mut words = format!(
            "Timeline: {}. {} lane{} from {} to {}.",
            self.title,
            self.lanes.len(),
            if self.lanes.len() == 1 { "" } else { "s" },
            time(during.start),
            format!("{} {}", time(during.end), self.unit).trim_end()
        );
        for (during, label) in &self.bands {
            words += &format!(" {label} from {} to {}.", time(during.start), time(during.end));
        }
        for (at, label) in self.shown_moments().iter().take(TOLD) {
            words += &format!(" At {}, {label}.", time(*at));
        }
        for lane in &self.lanes {
            for span in lane.spans.iter().filter(|span| span.mark == Mark::Offending) {
                words += &format!(
                    " Marked in {}: {} from {} to {}.",
                    lane.name,
                    span.label,
                    time(span.during.start),
                    time(span.during.end)
                );
            }
        }
        let spans: usize = self.lanes.iter().map(|lane| lane.spans.len()).sum();
        let most = if spans <= TOLD { TOLD } else { (TOLD / self.lanes.len()).max(1) };
        words.extend(self.lanes.iter().map(|lane| lane.words(most, &time)));
        words.replace('\n', " ")
    }

    fn check(&self) {
        let spans =
            self.bands.len() + self.lanes.iter().map(|lane| lane.spans.len()).sum::<usize>();
        for (what, count, most) in
            [("lanes", self.lanes.len(), MOST_LANES), ("spans", spans, MOST_SPANS)]
        {
            assert!(
                count <= most,
                "Timeline: at most {} {what} can be shown, but there are {}; show a part of them",
                grouped(most),
                grouped(count)
            );
        }
    }

    fn caption(&self) -> Option<String> {
        (!self.caption.is_empty()).then(|| self.caption.clone())
    }

    fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<Vec<Tip>, Failure<DB>> {
        prepare_font();
        area.fill(&WHITE)?;
        let (width, height) = self.size();
        let (width, height) = (width as i32, height as i32);
        let centre = Pos::new(HPos::Center, VPos::Center);
        let size = fitting(area, &self.title, TITLE, width - 2 * MARGIN)?;
        area.write(&self.title, &style(size).pos(centre), (width / 2, MARGIN + 16))?;
        let mut left = 0;
        for lane in &self.lanes {
            left = left.max(area.text_width(&lane.name, TEXT)? as i32);
        }
        let (left, right) = (left + 2 * MARGIN, width - 2 * MARGIN);
        let (top, bottom) = (MARGIN + 100 + self.room_for_moments(), height - 100);
        let during = self.during();
        let across = |time: f64| {
            let part = (time - during.start) / (during.end - during.start);
            left + (part.clamp(0.0, 1.0) * f64::from(right - left)) as i32
        };
        let is_seen = |band: &Range<f64>| band.start < during.end && during.start < band.end;
        for (band, label) in self.bands.iter().filter(|(band, _)| is_seen(band)) {
            let (from, to) = (across(band.start), across(band.end));
            area.draw(&Rectangle::new([(from, top - 34), (to, bottom)], BAND.filled()))?;
            let at = Pos::new(HPos::Left, VPos::Center);
            let size = fitting(area, label, TEXT * 0.85, (to - from - 8).max(60))?;
            area.write(label, &style(size).pos(at), (from + 6, top - 16))?;
        }
        let moments = self.shown_moments().into_iter().map(|(at, label)| (across(at), label));
        draw_moments(area, moments, top - 34, bottom, right)?;
        for (row, lane) in self.lanes.iter().enumerate() {
            let middle = top + LANE * row as i32 + LANE / 2;
            let name = Pos::new(HPos::Right, VPos::Center);
            area.write(&lane.name, &style(TEXT).pos(name), (left - 16, middle))?;
            let line = vec![(left, middle), (right, middle)];
            area.draw(&PathElement::new(line, GRID.stroke_width(3)))?;
            let ends = |span: &Span| {
                let (from, to) = (across(span.during.start), across(span.during.end));
                (from, to.max(from + 4))
            };
            for span in &lane.spans {
                draw_span(area, span, ends(span), middle)?;
            }
            // Place the labels of offending spans first, because the figure is about them.
            let mut taken = Taken::default();
            let (first, others): (Vec<_>, Vec<_>) =
                lane.spans.iter().partition(|span| span.mark == Mark::Offending);
            for span in first.into_iter().chain(others) {
                label_span(area, span, ends(span), middle, right, &mut taken)?;
            }
        }
        axis(area, &during, &self.unit, &across, bottom, (left + right) / 2)?;
        Ok(vec![])
    }
}

const BAND: RGBColor = RGBColor(236, 236, 236);
