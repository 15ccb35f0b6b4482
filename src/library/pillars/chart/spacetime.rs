//! Space-time diagrams (Lamport, 1978): a lane for each process, with time from left to right and
//! messages as arrows.

use super::draw::{Lettering, MARGIN, TEXT, TITLE, fitting, prepare_font, style};
use super::figure::{self, Canvas, Failure, Picture};
use super::lanes::{
    Frame, WIDTH, draw_arrow, draw_cut, draw_event, draw_lane, draw_while, label_event,
    label_message, label_while,
};
use super::placing::{Area, Places};
use super::timeline::axis;
use super::tips::Tip;
use crate::display::{Bundle, Rich};
use pillars_models::tools::cluster::{Arrow, LocalEvent, SpaceTime};
use pillars_models::tools::number::apart;
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use std::ops::Range;

/// A space-time diagram: a lane for each process, with time from left to right and messages as
/// arrows between the lanes. A notebook shows it as a figure with at most 12 processes, 80 messages
/// and 300 events.
///
/// Events are dots, and marked events diamonds. A lost message ends in a cross; a message that is still in flight at
/// the end continues to the edge and has no arrowhead. Periods such as "down" are bands. Messages from a process to
/// itself are not drawn. Labels that would overlap are left out; use [`SpaceTimeDiagram::during`] to see a part in more
/// detail.
///
/// ```
/// # use pillars::prelude::*;
/// let calm = Scenario::nodes(3).clients(1).latency(Distribution::deterministic(2.0));
/// let (_, run) = System::of(3, Abd::new).trace(&calm.until(10.0).settling(1.0), 0);
/// display(SpaceTimeDiagram::new("Reads and writes with ABD", "ms", &run));
/// ```
#[derive(Clone, Debug)]
pub struct SpaceTimeDiagram {
    title: String,
    unit: String,
    drawn: SpaceTime,
    during: Option<Range<f64>>,
    cut: Option<Vec<f64>>,
    labels_messages: Option<bool>,
}

/// The limits above which a diagram is not readable.
const MOST_LANES: usize = 12;
const MOST_MESSAGES: usize = 80;
const MOST_EVENTS: usize = 300;
/// Up to this number of messages, all are labelled by default.
const FEW_MESSAGES: usize = 15;

fn is_lost(message: &Arrow) -> bool {
    message.arrived.is_none() && message.lost.is_some()
}

fn is_under_way(message: &Arrow) -> bool {
    message.arrived.is_none() && message.lost.is_none()
}

/// The time at which a message arrived or was lost. For a message still in flight, it is the time of sending.
fn ends(message: &Arrow) -> f64 {
    message.arrived.or(message.lost).unwrap_or(message.sent)
}

impl SpaceTimeDiagram {
    /// Draws a whole run, as `System::trace` returns it. `unit` is the unit of the times in it,
    /// such as `"ms"`.
    ///
    /// # Panics
    /// If an event, a message or a period belongs to a process that does not exist, or its time is
    /// not finite.
    #[track_caller]
    pub fn new(title: &str, unit: &str, drawn: &SpaceTime) -> Self {
        let lanes = drawn.processes.len();
        let check = |process: usize, time: f64| {
            assert!(
                process < lanes && time.is_finite(),
                "SpaceTimeDiagram::new: what happens must be in one of the {lanes} lanes, numbered \
                 from 0, at a finite time, but something is in lane {process} at {time}"
            );
        };
        drawn.events.iter().for_each(|it| check(it.process, it.time));
        drawn.whiles.iter().for_each(|it| check(it.process, it.from + it.to));
        for it in &drawn.messages {
            check(it.from, it.sent);
            check(it.to, ends(it));
        }
        let mut drawn = drawn.clone();
        drawn.messages.retain(|message| message.from != message.to);
        let (title, unit) = (title.to_owned(), unit.to_owned());
        Self { title, unit, drawn, during: None, cut: None, labels_messages: None }
    }

    /// Draws only what happens in this period.
    ///
    /// # Panics
    /// If the times are not finite and in ascending order.
    #[track_caller]
    pub fn during(mut self, during: Range<f64>) -> Self {
        assert!(
            during.start < during.end && (during.end - during.start).is_finite(),
            "SpaceTimeDiagram::during: the times must be finite and in order, but they are \
             {during:?}"
        );
        self.drawn = self.drawn.during(during.start, during.end);
        self.during = Some(during);
        self
    }

    /// Draws a cut: a line through all lanes, with everything before it shaded. `times` holds the
    /// time of the cut for each process.
    ///
    /// # Panics
    /// If there is not exactly one finite time for each process.
    #[track_caller]
    pub fn cut(mut self, times: &[f64]) -> Self {
        assert!(
            times.len() == self.drawn.processes.len() && times.iter().all(|it| it.is_finite()),
            "SpaceTimeDiagram::cut: a cut has a finite time for each of the {} processes, but it is \
             {times:?}",
            self.drawn.processes.len()
        );
        self.cut = Some(times.to_vec());
        self
    }

    /// Changes the order of the lanes: `order` lists the processes, counted from 0, from top to
    /// bottom. Put the process with the most messages in the middle, so that fewer arrows cross
    /// other lanes.
    ///
    /// # Panics
    /// If `order` does not contain each process exactly once.
    #[track_caller]
    pub fn lanes(mut self, order: &[usize]) -> Self {
        let count = self.drawn.processes.len();
        let lane = |process: usize| order.iter().position(|it| *it == process);
        let lanes: Vec<usize> = (0..count).filter_map(lane).collect();
        assert!(
            lanes.len() == count && order.len() == count,
            "SpaceTimeDiagram::lanes: each of the {count} processes has one lane, but the order is \
             {order:?}"
        );
        let SpaceTime { processes, events, messages, whiles } = &mut self.drawn;
        *processes = order.iter().map(|process| processes[*process].clone()).collect();
        events.iter_mut().for_each(|it| it.process = lanes[it.process]);
        whiles.iter_mut().for_each(|it| it.process = lanes[it.process]);
        messages.iter_mut().for_each(|it| (it.from, it.to) = (lanes[it.from], lanes[it.to]));
        if let Some(cut) = &mut self.cut {
            *cut = order.iter().map(|process| cut[*process]).collect();
        }
        self
    }

    /// Sets whether messages have labels. By default they do if there are at most 15 messages.
    pub fn messages_labelled(mut self, are_labelled: bool) -> Self {
        self.labels_messages = Some(are_labelled);
        self
    }

    fn labels_messages(&self) -> bool {
        self.labels_messages.unwrap_or(self.drawn.messages.len() <= FEW_MESSAGES)
    }

    /// The period that is drawn: the one given, or the whole run.
    fn range(&self) -> Range<f64> {
        if let Some(during) = &self.during {
            return during.clone();
        }
        let SpaceTime { events, messages, whiles, .. } = &self.drawn;
        let times = events.iter().map(|event| event.time);
        let times = times.chain(messages.iter().flat_map(|it| [it.sent, ends(it)]));
        let times = times.chain(whiles.iter().flat_map(|it| [it.from, it.to]));
        let times = times.chain(self.cut.iter().flatten().copied());
        let (from, to) = times.fold((f64::INFINITY, f64::NEG_INFINITY), |(from, to), time| {
            (from.min(time), to.max(time))
        });
        if from > to {
            return 0.0..1.0;
        }
        // Add a margin for the marks at both ends.
        let margin = if from < to { 0.02 * (to - from) } else { 0.5 };
        from - margin..to + margin
    }

    /// The median delay of the messages that arrived. Messages that did not arrive are drawn with this delay.
    fn usual_time(&self) -> f64 {
        let took = |message: &Arrow| message.arrived.map(|arrived| arrived - message.sent);
        let mut times: Vec<f64> = self.drawn.messages.iter().filter_map(took).collect();
        times.sort_by(f64::total_cmp);
        let range = self.range();
        times.get(times.len() / 2).copied().unwrap_or(0.1 * (range.end - range.start))
    }

    /// The index of a period's label among all labels: 0 for "down".
    fn kind_of(&self, label: &str) -> usize {
        let mut kinds = vec!["down"];
        for it in &self.drawn.whiles {
            if !kinds.contains(&it.label.as_str()) {
                kinds.push(&it.label);
            }
        }
        kinds.iter().position(|kind| *kind == label).unwrap_or(0)
    }

    /// # Panics
    /// If there are too many processes, messages or events.
    fn check_size(&self) {
        let SpaceTime { processes, messages, events, .. } = &self.drawn;
        assert!(
            processes.len() <= MOST_LANES,
            "SpaceTimeDiagram: at most {MOST_LANES} processes can be told apart, but there are {}; \
             run a scenario with fewer",
            processes.len()
        );
        let sent = messages.iter().map(|message| message.sent).collect();
        self.check_count("messages", sent, MOST_MESSAGES);
        let times = events.iter().map(|event| event.time).collect();
        self.check_count("events", times, MOST_EVENTS);
    }

    fn check_count(&self, what: &str, mut times: Vec<f64>, most: usize) {
        let count = times.len();
        if count <= most {
            return;
        }
        times.sort_by(f64::total_cmp);
        // Suggest the period that leads up to the first marked event, or the start of the run if no event is marked.
        let marked = self.drawn.events.iter().find(|event| event.is_marked);
        let to = marked.map_or(times[most / 2], |event| event.time);
        let end = times.partition_point(|time| *time <= to);
        let from = times[end.saturating_sub(most / 2).min(count - 1)].min(to);
        // Extend the period slightly, so that rounding does not cut off its end.
        let more = 0.01 * (to - from);
        let rounded = |time: f64| apart(time, more, 4).parse().unwrap_or(time);
        let part = rounded(from)..rounded(to + more);
        panic!(
            "SpaceTimeDiagram: at most {most} {what} can be told apart, but there are {count}; draw \
             a part, as in .during({part:?})"
        );
    }
}

impl SpaceTimeDiagram {
    /// Saves the figure to a file, as SVG or PNG depending on the extension.
    ///
    /// # Errors
    /// If the extension is neither `.svg` nor `.png`, or the file cannot be written.
    ///
    /// # Panics
    /// If showing the figure would.
    pub fn save(&self, path: impl AsRef<std::path::Path>) -> Result<(), String> {
        super::files::save_as_printed(&|| self.bundle(), path.as_ref())
    }
}

impl Rich for SpaceTimeDiagram {
    /// # Panics
    /// If there are more than 12 processes, 80 messages or 300 events.
    fn bundle(&self) -> Bundle {
        self.check_size();
        figure::bundle(self)
    }
}

impl Picture for SpaceTimeDiagram {
    fn size(&self) -> (u32, u32) {
        let frame = Frame::of(self.drawn.processes.len(), self.range(), 0);
        (WIDTH as u32, (frame.bottom + 104) as u32)
    }

    fn words(&self) -> String {
        let SpaceTime { processes, events, messages, whiles } = &self.drawn;
        let during = self.during.clone().unwrap_or_else(|| self.range());
        let long = during.end - during.start;
        let time = |time: f64| format!("{} {}", apart(time, long, 4), self.unit);
        let count = |count: usize, what: &str| {
            format!("{count} {what}{}", if count == 1 { "" } else { "s" })
        };
        let lost = messages.iter().filter(|message| is_lost(message)).count();
        let under_way = messages.iter().filter(|message| is_under_way(message)).count();
        let mut words = format!(
            "Space-time diagram: {}. {} from {} to {}: {}, {}",
            self.title,
            count(processes.len(), "lane"),
            time(during.start),
            time(during.end),
            count(events.len(), "event"),
            count(messages.len(), "message")
        );
        words += &match (lost, under_way) {
            (0, 0) => ".".to_owned(),
            (lost, 0) => format!(", {lost} of which did not arrive."),
            (0, under_way) => format!(", {under_way} of which are under way at the end."),
            (lost, under_way) => format!(
                ", {lost} of which did not arrive, and {under_way} are under way at the end."
            ),
        };
        for it in whiles {
            let name = &processes[it.process];
            words += &format!(" {name}: {} from {} to {}.", it.label, time(it.from), time(it.to));
        }
        if let Some(cut) = &self.cut {
            let at = cut.iter().zip(processes);
            let at: Vec<String> = at.map(|(at, name)| format!("{name} at {}", time(*at))).collect();
            words += &format!(" A cut through {}.", at.join(", "));
        }
        for event in events.iter().filter(|event| event.is_marked) {
            let name = &processes[event.process];
            words += &format!(" Marked at {name} at {}: {}.", time(event.time), event.label);
        }
        words.replace('\n', " ")
    }

    fn caption(&self) -> Option<String> {
        let SpaceTime { events, messages, .. } = &self.drawn;
        let mut parts = vec!["Time goes to the right; arrows are messages."];
        if messages.iter().any(is_lost) {
            parts.push("A cross marks a lost message.");
        }
        if messages.iter().any(is_under_way) {
            parts.push("A line without an arrowhead is a message still in flight.");
        }
        if events.iter().any(|event| event.is_marked) {
            parts.push("A diamond marks the event to look at.");
        }
        if self.cut.is_some() {
            parts.push("The shaded events are in the cut.");
        }
        Some(parts.join(" "))
    }

    fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<Vec<Tip>, Failure<DB>> {
        prepare_font();
        area.fill(&WHITE)?;
        let centre = Pos::new(HPos::Center, VPos::Center);
        let size = fitting(area, &self.title, TITLE, WIDTH - 2 * MARGIN)?;
        area.write(&self.title, &style(size).pos(centre), (WIDTH / 2, MARGIN + 16))?;
        let mut names = 0;
        for name in &self.drawn.processes {
            names = names.max(area.text_width(name, TEXT)? as i32);
        }
        let frame = Frame::of(self.drawn.processes.len(), self.range(), names);
        let bounds = frame.whole();
        let mut places = Places { bounds, labels: vec![], dots: vec![], lines: vec![] };
        let cut = match &self.cut {
            Some(times) => draw_cut(area, &frame, times)?,
            None => vec![],
        };
        let mut lanes = vec![];
        for (lane, name) in self.drawn.processes.iter().enumerate() {
            draw_lane(area, &frame, lane, name)?;
            let middle = frame.middle(lane);
            lanes.push(((frame.left, middle), (frame.right, middle)));
        }
        let mut bands = vec![];
        for it in &self.drawn.whiles {
            bands.push(draw_while(area, &frame, it, self.kind_of(&it.label))?);
        }
        let usual = self.usual_time();
        for message in &self.drawn.messages {
            // A message outside the frame gets an empty line, so that the indices of lines and messages still match.
            let line = draw_arrow(area, &frame, message, usual)?.unwrap_or(((0, 0), (0, 0)));
            places.lines.push(line);
            if is_lost(message) {
                places.dots.push(Area::around(line.1, (24, 24)));
            }
        }
        places.lines.extend(cut);
        // Marked events are drawn on top, and their labels are placed first.
        let (marked, plain): (Vec<&LocalEvent>, Vec<&LocalEvent>) =
            self.drawn.events.iter().partition(|event| event.is_marked);
        let at = |event: &LocalEvent| (frame.across(event.time), frame.middle(event.process));
        for event in plain.iter().chain(&marked) {
            places.dots.push(Area::around(at(event), (20, 20)));
            draw_event(area, event, at(event))?;
        }
        for (it, band) in self.drawn.whiles.iter().zip(&bands) {
            label_while(area, it, *band, &mut places)?;
        }
        // The remaining labels also avoid the lanes and the bands.
        places.lines.extend(lanes);
        places.dots.extend(bands);
        for event in marked.iter().chain(&plain) {
            label_event(area, event, at(event), &mut places)?;
        }
        if self.labels_messages() {
            // A label just above or below a dot would seem to belong to that event.
            places.dots.extend(self.drawn.events.iter().map(|it| Area::around(at(it), (48, 72))));
            for (number, message) in self.drawn.messages.iter().enumerate() {
                label_message(area, message, number, &mut places)?;
            }
        }
        let middle = (frame.left + frame.right) / 2;
        axis(area, &frame.during, &self.unit, &|time| frame.across(time), frame.bottom, middle)?;
        Ok(vec![])
    }
}

#[cfg(test)]
#[path = "spacetime_tests.rs"]
mod tests;
