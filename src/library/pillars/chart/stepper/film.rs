//! The film of a run: for each step what changes, and for each message the steps between which it travels.

use super::Stepper;
use super::badges::{Badge, Badges};
use super::highlights::{Highlight, Highlights};
use super::lanes::{Lanes, MOST_NODES};
use super::names::{Kinds, LABEL};
use super::sentences::{Change, Told, tell};
use super::states::{Cards, State, Tone};
use super::steps::steps;
use crate::text::{counted, cut, printable};
use pillars_models::tools::cluster::{Cause, Moment, Recording};
use pillars_models::tools::number::{grouped, places};
use std::collections::BTreeMap;
use std::ops::Range;

/// The most messages of a film, and the most of them that travel to its end.
const MESSAGES: usize = 6_000;
const UNDELIVERED: usize = 200;
/// The most characters of a message or of a line of details, and the most such lines in a step.
const TEXT: usize = 1_000;
const DETAILS: usize = 30;

#[derive(Clone, Debug)]
pub struct Film {
    pub title: String,
    /// The unit of time. It is empty if the times are the numbers of steps.
    pub unit: String,
    pub lanes: Lanes,
    /// The first is the start, and has a state for each lane.
    pub steps: Vec<Step>,
    pub flights: Vec<Flight>,
    pub kinds: Vec<String>,
    /// What is left out, in sentences.
    pub notes: Vec<String>,
    pub opens_at_end: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Step {
    pub time: f64,
    /// The time as text.
    pub clock: String,
    /// The lanes whose state changes, each with its new state.
    pub states: BTreeMap<usize, State>,
    /// The links that are cut from this step on, if they change.
    pub cut: Option<Vec<(usize, usize)>>,
    /// The sets that are seen from this step on, if they change.
    pub highlights: Vec<Highlight>,
    /// The badges of all nodes from this step on, if one changes.
    pub badges: Vec<Badge>,
    pub told: Told,
    pub details: Vec<String>,
    /// Whether the run's failure depends on it, and whether it also belongs in a summary of those steps.
    pub is_cause: bool,
    pub is_turning_point: bool,
}

/// A message, or a client's call or its response.
#[derive(Clone, Debug)]
pub struct Flight {
    /// The lanes of the sender and the receiver.
    pub from: usize,
    pub to: usize,
    /// The step in which it is sent, which is 0 for a message from before the film.
    pub sent: usize,
    /// The step in which it arrives or is lost.
    pub end: Option<usize>,
    pub is_lost: bool,
    /// Whether it is a further copy of a message that has ended.
    pub is_repeat: bool,
    /// An index into [`Film::kinds`]. Calls and answers have none.
    pub kind: Option<usize>,
    pub label: String,
    pub text: String,
}

impl Flight {
    /// Whether it is a message with this `Debug` text.
    pub fn has_text(&self, text: &str) -> bool {
        self.text == cut(&printable(text), TEXT)
    }
}

impl Film {
    pub fn of(stepper: &Stepper, recording: &Recording) -> Self {
        let (shown, earlier, later) = window(stepper, recording);
        let moments = &recording.moments[shown[0].end..shown[shown.len() - 1].end];
        let lanes = Lanes::of(recording, moments, stepper.chosen);
        let mut camera = Camera::new(recording, &lanes, &shown);
        let mut steps: Vec<Step> =
            (0..).zip(&shown).map(|(number, it)| camera.step(number, it)).collect();
        let start = stepper.during.as_ref().map(|it| it.start).filter(|_| earlier == 0);
        let counts_steps = matches!(stepper.unit.as_str(), "step" | "steps");
        if let Some(start) = start.filter(|it| it.is_finite() && !counts_steps) {
            steps[0].time = start;
        }
        set_clocks(&mut steps, counts_steps);
        let kinds = camera.kinds.names();
        let (flights, hidden) = camera.flights();
        let mut film = Self {
            title: printable(&stepper.title).into_owned(),
            unit: if counts_steps { String::new() } else { printable(&stepper.unit).into_owned() },
            lanes,
            steps,
            flights,
            kinds,
            notes: vec![],
            opens_at_end: stepper.is_about_end,
        };
        film.leaves_out(earlier, "earlier step", &format!("{} steps", grouped(stepper.most)));
        film.leaves_out_later(later, stepper.most);
        let nodes = recording.nodes.len().saturating_sub(MOST_NODES);
        film.leaves_out(nodes, "node", &format!("the {MOST_NODES} that have acted last"));
        film.leaves_out(hidden, "message", "6,000, of which 200 are undelivered");
        let is_missed = |cut: &f64| stepper.during.as_ref().is_none_or(|times| times.end > *cut);
        if let Some(time) = recording.cut_short.filter(|cut| later == 0 && is_missed(cut)) {
            film.notes.push(format!("The run is so large that its record ends at {time:.0} ms."));
        }
        film
    }

    fn leaves_out(&mut self, count: usize, what: &str, limit: &str) {
        if count > 0 {
            self.notes.push(format!(
                "Left out: {}. A picture has at most {limit}.",
                counted(count, what)
            ));
        }
    }

    pub(super) fn leaves_out_later(&mut self, steps: usize, most: usize) {
        self.leaves_out(
            steps,
            "later step",
            &format!("{} steps; .during(..) chooses them", grouped(most)),
        );
    }

    /// The badge of a node after a step.
    pub fn badge(&self, lane: usize, step: usize) -> Badge {
        let latest = self.steps[..=step].iter().rev().find_map(|it| it.badges.get(lane));
        latest.copied().unwrap_or_default()
    }

    /// The state of a lane after a step.
    pub fn state(&self, lane: usize, step: usize) -> &State {
        let latest = self.steps[..=step].iter().rev().find_map(|it| it.states.get(&lane));
        latest.unwrap_or(&self.steps[0].states[&lane])
    }
}

/// The moments of the start and of each step that is shown, and how many earlier and later steps are too many.
fn window(stepper: &Stepper, recording: &Recording) -> (Vec<Range<usize>>, usize, usize) {
    let all = steps(recording);
    let up_to =
        |time: f64| 1 + all[1..].partition_point(|it| recording.moments[it.start].time < time);
    let wanted = stepper.during.as_ref().map_or(1..all.len(), |it| up_to(it.start)..up_to(it.end));
    let excess = wanted.len().saturating_sub(stepper.most);
    let (earlier, later) = if stepper.is_about_end { (excess, 0) } else { (0, excess) };
    let (first, end) = (wanted.start + earlier, wanted.end - later);
    let start = 0..all[first - 1].end;
    ([start].into_iter().chain(all[first..end].iter().cloned()).collect(), earlier, later)
}

/// Writes all times with the same decimal places, enough to distinguish most neighbours.
fn set_clocks(steps: &mut [Step], counts_steps: bool) {
    let gaps =
        steps.array_windows().map(|[one, next]| next.time - one.time).filter(|gap| *gap > 1e-9);
    let is_whole = steps.iter().all(|it| it.time.fract() == 0.0);
    let places = if is_whole { 0 } else { places(gaps.fold(1.0, f64::min), 1).clamp(1, 2) };
    for step in steps {
        step.clock = format!("{:.places$}", step.time);
        if counts_steps && step.time.fract() == 0.0 {
            step.clock = format!("{:.0}", step.time);
        }
    }
}

/// Goes through the moments of a record, and knows the state after the latest.
struct Camera<'a> {
    recording: &'a Recording,
    lanes: &'a Lanes,
    kinds: Kinds<'a>,
    cards: Cards<'a>,
    highlights: Highlights<'a>,
    badges: Badges<'a>,
    shown_badges: Vec<Badge>,
    /// For each node's lane, the latest moment with its state, and its condition.
    latest: Vec<(Option<&'a Moment>, &'a str)>,
    states: Vec<State>,
    /// The latest call of each client.
    calls: BTreeMap<usize, &'a str>,
    /// For each message that has been sent, that step, and whether the message has ended.
    sent: BTreeMap<usize, (usize, bool)>,
    ended: Vec<Flight>,
}

impl<'a> Camera<'a> {
    fn new(recording: &'a Recording, lanes: &'a Lanes, shown: &[Range<usize>]) -> Self {
        let (before, rest) = recording.moments[..shown[shown.len() - 1].end].split_at(shown[0].end);
        let first = |node: &usize| before.iter().rfind(|it| it.node == *node && it.after.is_some());
        let moments: Vec<&Moment> = lanes.nodes.iter().filter_map(first).chain(rest).collect();
        Self {
            recording,
            lanes,
            kinds: Kinds::of(&recording.messages),
            cards: Cards::of(recording, &moments),
            latest: vec![(None, ""); lanes.nodes.len()],
            states: vec![State::default(); lanes.names.len()],
            highlights: Highlights::default(),
            badges: Badges::default(),
            shown_badges: vec![Badge::default(); lanes.nodes.len()],
            calls: BTreeMap::new(),
            sent: BTreeMap::new(),
            ended: vec![],
        }
    }

    fn step(&mut self, number: usize, moments: &Range<usize>) -> Step {
        let moments = &self.recording.moments[moments.clone()];
        let (before, mut step) = (self.states.clone(), Step::default());
        let mut repeats = vec![];
        for moment in moments {
            self.follows_nodes(moment, &mut step);
            self.follows_clients(moment, number);
            self.follows_messages(moment, number, &mut repeats);
            self.highlights.follow(moment);
            self.badges.follow(moment);
        }
        let badges = Vec::from_iter(self.lanes.nodes.iter().map(|node| self.badges.of(*node)));
        if badges != self.shown_badges {
            step.badges.clone_from(&badges);
            self.shown_badges = badges;
        }
        if moments.iter().any(|it| !it.highlights.is_empty()) {
            step.highlights = self.highlights.shown(self.recording, self.lanes);
        }
        for (lane, (moment, condition)) in self.latest.iter().enumerate() {
            let has_acted = moments.iter().any(|it| it.node == self.lanes.nodes[lane]);
            match moment.and_then(|it| Some((it, it.after.as_ref()?))) {
                Some((moment, view)) if has_acted => {
                    self.states[lane] = self.cards.state(moment, view, condition);
                }
                Some(_) => {}
                None => self.states[lane].condition = (*condition).to_owned(),
            }
        }
        let is_new = |(lane, state): &(usize, &State)| number == 0 || **state != before[*lane];
        step.states =
            self.states.iter().enumerate().filter(is_new).map(|it| (it.0, it.1.clone())).collect();
        step.time =
            if number == 0 { moments.last() } else { moments.first() }.map_or(0.0, |it| it.time);
        if number > 0 {
            let change =
                |(lane, node): (usize, &usize)| (*node, Change(&before[lane], &self.states[lane]));
            let changes = self.lanes.nodes.iter().enumerate().map(change).collect();
            step.told = tell(self.recording, &self.kinds, self.lanes, moments, &changes, &repeats);
            let details = moments.iter().flat_map(|it| &it.details).take(DETAILS);
            step.details = details.map(|it| cut(&printable(it), TEXT)).collect();
        }
        step
    }

    fn follows_nodes(&mut self, moment: &'a Moment, step: &mut Step) {
        if let Cause::Cut(links) = &moment.cause {
            let shown =
                |(from, to): &(usize, usize)| self.lanes.node(*from).zip(self.lanes.node(*to));
            step.cut = Some(links.iter().filter_map(shown).collect());
        }
        let Some(lane) = self.lanes.node(moment.node) else { return };
        if moment.after.is_some() {
            self.latest[lane].0 = Some(moment);
        }
        if let Cause::Condition(condition) = &moment.cause {
            self.latest[lane].1 = condition;
        }
    }

    fn follows_clients(&mut self, moment: &'a Moment, number: usize) {
        match &moment.cause {
            Cause::Call(client, call) => {
                self.calls.insert(*client, call);
                self.client_has(*client, "waits", None);
                self.hop(
                    self.lanes.client(*client).zip(self.lanes.node(moment.node)),
                    call,
                    number,
                );
            }
            Cause::GivingUp(client) => {
                self.client_has(*client, "no answer", Some(Tone::Unanswered))
            }
            _ => {}
        }
        for (client, answer) in &moment.answers {
            let refusal = (answer == "refused").then_some(Tone::Unanswered);
            let tone = refusal.or(moment.is_anomaly.then_some(Tone::Failure));
            self.client_has(*client, &format!("→ {answer}"), tone);
            self.hop(self.lanes.node(moment.node).zip(self.lanes.client(*client)), answer, number);
        }
    }

    fn client_has(&mut self, client: usize, fate: &str, tone: Option<Tone>) {
        let Some(lane) = self.lanes.client(client) else { return };
        let [heading, fate] =
            [self.calls.get(&client).unwrap_or(&""), fate].map(|it| cut(&printable(it), 60));
        self.states[lane] = State { heading, facts: vec![fate], tone, ..State::default() };
    }

    /// Adds a call or an answer, which arrives in the step in which it is sent.
    fn hop(&mut self, link: Option<(usize, usize)>, text: &str, step: usize) {
        let Some((from, to)) = link.filter(|_| step > 0) else { return };
        let [label, text] = [LABEL, TEXT].map(|most| cut(&printable(text), most));
        let (sent, end, kind) = (step, Some(step), None);
        self.ended.push(Flight {
            from,
            to,
            sent,
            end,
            is_lost: false,
            is_repeat: false,
            kind,
            label,
            text,
        });
    }

    fn follows_messages(&mut self, moment: &Moment, number: usize, repeats: &mut Vec<usize>) {
        self.sent.extend(moment.sent.iter().map(|message| (*message, (number, false))));
        let arrival = if let Cause::Arrival(message) = moment.cause { Some(message) } else { None };
        let ends = moment.lost.iter().map(|it| (*it, true)).chain(arrival.map(|it| (it, false)));
        for (message, is_lost) in ends {
            let (sent, is_repeat) = self.sent.get(&message).copied().unwrap_or((number, false));
            self.sent.insert(message, (sent, true));
            repeats.extend((is_repeat && !is_lost).then_some(message));
            if number > 0 {
                let flight = self.flight(message, sent);
                self.ended.extend(flight.map(|it| Flight {
                    end: Some(number),
                    is_lost,
                    is_repeat,
                    ..it
                }));
            }
        }
    }

    /// A message in flight, unless it is from a node to itself or concerns a node that is not shown.
    fn flight(&self, message: usize, sent: usize) -> Option<Flight> {
        let message = &self.recording.messages[message];
        let (from, to) = (self.lanes.node(message.from)?, self.lanes.node(message.to)?);
        (from != to).then(|| Flight {
            from,
            to,
            sent,
            end: None,
            is_lost: false,
            is_repeat: false,
            kind: Some(self.kinds.kind(message)),
            label: self.kinds.label(message),
            text: cut(&printable(&message.text), TEXT),
        })
    }

    /// All flights in the order of their sending, and the number of those that are too many.
    fn flights(&self) -> (Vec<Flight>, usize) {
        let flying: Vec<_> = self.sent.iter().filter(|(_, (_, has_ended))| !has_ended).collect();
        let old = flying.len().saturating_sub(UNDELIVERED);
        let early = self.ended.len().saturating_sub(MESSAGES - UNDELIVERED);
        let flying =
            flying[old..].iter().filter_map(|(message, (sent, _))| self.flight(**message, *sent));
        let mut flights: Vec<Flight> = self.ended[early..].iter().cloned().chain(flying).collect();
        flights.sort_by_key(|it| it.sent);
        (flights, old + early)
    }
}
