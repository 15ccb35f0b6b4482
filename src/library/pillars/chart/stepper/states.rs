//! What the card of a node or a client says.

use super::names::brief;
use crate::chart::meaning::Meaning;
use crate::fields::{items, labelled, leaves, split, state};
use crate::text::{counted, cut, printable};
use pillars_models::tools::cluster::{Cause, Countdown, LogEntry, Moment, NodeView, Recording};
use std::collections::{BTreeMap, BTreeSet};

/// The most lines below a card's heading, and the most characters of one.
const FACTS: usize = 3;
const FACT: usize = 60;
/// The most entries at the end of a log that are kept.
const ENTRIES: usize = 30;
/// The most lines of a node's full state, the most items of a list in it, and the most characters of a line.
const FIELDS: usize = 60;
const ITEMS: usize = 12;
const LINE: usize = 400;

/// The most values that have colours of their own.
const VALUES: usize = 6;

/// An outcome, whose colour is the same in all pictures.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Tone {
    Success,
    Failure,
    Unanswered,
    /// The label itself says that the node has the new value, or an old one.
    New,
    Old,
}

impl Tone {
    fn of_label(label: &str) -> Option<Self> {
        match label.chars().next()? {
            '✓' => Some(Self::Success),
            '✗' => Some(Self::Failure),
            _ => match (first_word(label), heading(label)) {
                ("new", _) | (_, "up to date") => Some(Self::New),
                ("old" | "stale" | "behind", _) => Some(Self::Old),
                _ => None,
            },
        }
    }

    pub const fn meaning(self) -> Meaning {
        match self {
            Self::Success => Meaning::Right,
            Self::Failure => Meaning::Wrong,
            Self::Unanswered => Meaning::Down,
            Self::New => Meaning::Write,
            Self::Old => Meaning::Stale,
        }
    }
}

/// A node or a client after a step.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct State {
    /// The first part of a node's label, or a client's call.
    pub heading: String,
    pub facts: Vec<String>,
    /// What a sentence tells if it changes: the parts of the label between semicolons, or else each field that is not a collection.
    pub news: Vec<String>,
    /// The number of the heading's colour.
    pub role: Option<usize>,
    pub tone: Option<Tone>,
    /// Such as "down" or "paused". It is empty for a node that runs.
    pub condition: String,
    /// The number of entries before those in `entries`, and how many of them exist only in a snapshot.
    pub skipped: usize,
    pub compacted: usize,
    pub entries: Vec<LogEntry>,
    /// The timer that fires next: its text, and when it was set and is due.
    pub timer: Option<(String, f64, Option<f64>)>,
    pub fields: Vec<String>,
}

impl State {
    /// The heading and the facts in one line.
    pub fn words(&self) -> String {
        let parts = [&self.heading].into_iter().chain(&self.facts).filter(|it| !it.is_empty());
        parts.map(String::as_str).collect::<Vec<_>>().join(", ")
    }
}

/// What all cards of a film have in common.
pub struct Cards<'a> {
    /// The part of a label that decides its colour, and the parts that have one.
    role_of: fn(&str) -> &str,
    roles: Vec<&'a str>,
    /// For each node, the paths of the fields that it shows while it has no label.
    shown: BTreeMap<usize, Vec<String>>,
    /// The time at which a timer fires to some effect, by its node, its text and the time at which it was set.
    firings: BTreeMap<(usize, &'a str, u64), f64>,
}

impl<'a> Cards<'a> {
    /// `shown` has the moments of the film, after those that give the nodes their first state.
    pub fn of(recording: &'a Recording, shown: &[&'a Moment]) -> Self {
        // Labels that begin alike, as "holds nil" and "holds 1" do, are told apart by their values, if those are few.
        let are_values =
            roles(recording, first_word).is_empty() && roles(recording, heading).len() <= VALUES;
        let role_of = if are_values { heading } else { first_word };
        Self {
            role_of,
            roles: roles(recording, role_of),
            shown: shown_fields(shown),
            firings: firings(recording),
        }
    }

    /// The state of a node after a moment.
    pub fn state(&self, moment: &Moment, view: &NodeView, condition: &str) -> State {
        let label = printable(&view.label);
        let parts = split(&label, ',').unwrap_or_else(|| vec![&label]);
        let mut parts = parts.into_iter().flat_map(|it| it.split("; ")).map(str::to_owned);
        let heading = cut(&parts.next().unwrap_or_default(), FACT);
        let mut facts: Vec<String> = parts.collect();
        let mut news = Vec::from_iter(label.split_terminator("; ").map(|it| cut(it, 2 * FACT)));
        if let Some(paths) = self.shown.get(&moment.node).filter(|_| label.is_empty()) {
            let shown = values(view).into_iter().filter(|it| paths.contains(&it.path));
            for value in shown {
                facts.push(value.fact());
                news.extend((!value.is_collection).then(|| value.fact()));
            }
        }
        if facts.len() > FACTS {
            let rest = facts.split_off(FACTS - 1).join(", ");
            facts.push(rest);
        }
        let mut fields = if view.fields.is_empty() { vec![] } else { state(view, ITEMS) };
        if fields.len() > FIELDS {
            let more = counted(fields.split_off(FIELDS).len(), "more line");
            fields.push(format!("… and {more}"));
        }
        let hidden = view.entries.len().saturating_sub(ENTRIES);
        State {
            role: self.roles.iter().position(|it| *it == (self.role_of)(&view.label)),
            tone: Tone::of_label(&view.label),
            heading,
            news,
            facts: facts.iter().map(|it| cut(it, FACT)).collect(),
            condition: if view.is_up { condition } else { "down" }.to_owned(),
            skipped: view.compacted + hidden,
            compacted: view.compacted,
            entries: view.entries[hidden..].to_vec(),
            timer: self.timer(moment),
            fields: fields.iter().map(|it| cut(&printable(it), LINE)).collect(),
        }
    }

    /// In a run without time, a timer is due in the step in which it fires.
    fn timer(&self, moment: &Moment) -> Option<(String, f64, Option<f64>)> {
        let timers = moment.timers.iter().map(|it| {
            let fires = self.firings.get(&(moment.node, &it.text, it.set.to_bits())).copied();
            (it, it.due.or(fires))
        });
        let time = |due: Option<f64>| due.unwrap_or(f64::INFINITY);
        let (timer, due) = timers.min_by(|a, b| time(a.1).total_cmp(&time(b.1)))?;
        Some((super::names::label(&timer.text), timer.set, due))
    }
}

fn first_word(label: &str) -> &str {
    label.split([' ', ',', ';']).next().unwrap_or_default()
}

fn heading(label: &str) -> &str {
    label.split([',', ';']).next().unwrap_or_default()
}

/// These parts of the labels in the order in which they occur, without the one that most nodes begin with.
fn roles(recording: &Recording, role_of: fn(&str) -> &str) -> Vec<&str> {
    let words = recording
        .moments
        .iter()
        .filter_map(|it| Some((it.node, role_of(&it.after.as_ref()?.label))));
    let (mut first, mut roles, mut seen) = (BTreeMap::new(), vec![], BTreeSet::from([""]));
    for (node, word) in words {
        first.entry(node).or_insert(word);
        roles.extend(seen.insert(word).then_some(word));
    }
    roles.retain(|role| {
        2 * first.values().filter(|it| *it == role).count() <= recording.nodes.len()
    });
    roles
}

/// A field of a node, with its value in a few characters.
#[derive(PartialEq)]
struct Short {
    path: String,
    value: String,
    is_collection: bool,
}

impl Short {
    fn fact(&self) -> String {
        let last = self.path.rsplit('.').next().filter(|_| self.path.len() > 14);
        labelled(last.unwrap_or(&self.path), &self.value)
    }
}

/// The fields of a node that can be told in a few characters.
fn values(view: &NodeView) -> Vec<Short> {
    let text = view.fields.replace('\n', " ");
    let short = |(path, value): (String, &str)| {
        let items = items(value, ['[', ']']).or_else(|| items(value, ['{', '}']));
        let value = match &items {
            Some(items) if value.len() > 8 => counted(items.len(), "item"),
            _ => brief(value).or_else(|| value.starts_with("Some(").then(|| "some".to_owned()))?,
        };
        Some(Short { path, value: printable(&value).into_owned(), is_collection: items.is_some() })
    };
    leaves("", &text).into_iter().filter_map(short).collect()
}

/// The fields that each node shows while it has no label. Those that change in some node of its type are preferred.
fn shown_fields(moments: &[&Moment]) -> BTreeMap<usize, Vec<String>> {
    let mut changing = BTreeSet::new();
    let mut latest = BTreeMap::<usize, (&str, Vec<Short>)>::new();
    let has_only_fields = |view: &&NodeView| view.label.is_empty() && !view.fields.is_empty();
    for moment in moments {
        let Some(view) = moment.after.as_ref().filter(has_only_fields) else { continue };
        let (of_type, now) = (first_word(&view.fields), values(view));
        if let Some((_, before)) = latest.get(&moment.node) {
            let new = now.iter().filter(|it| !before.contains(it));
            changing.extend(new.map(|it| (of_type, it.path.clone())));
        }
        latest.insert(moment.node, (of_type, now));
    }
    let views = moments.iter().filter_map(|it| it.after.as_ref());
    let labelled_types = BTreeSet::from_iter(
        views.filter(|it| !it.label.is_empty()).map(|it| first_word(&it.fields)),
    );

    let chosen = |(node, (of_type, mut values)): (usize, (&str, Vec<Short>))| {
        let changes = |it: &Short| changing.contains(&(of_type, it.path.clone()));
        // The name of a struct, which stands before its fields, says nothing.
        let paths: Vec<String> = values.iter().map(|it| it.path.clone()).collect();
        let has_fields =
            |it: &Short| paths.iter().any(|path| path.starts_with(&format!("{}.", it.path)));
        values.retain(|it| !it.path.is_empty() && !has_fields(it) || changes(it));
        // A node that will get a label has nothing to say yet, and its settings are no news.
        values.retain(|it| !labelled_types.contains(of_type) || changes(it));
        // Two places go to plain values, even if they have not changed yet, and the rest to what changes.
        values.sort_by_key(|it| (it.is_collection, !changes(it)));
        if let Some(rest) = values.get_mut(FACTS - 1..) {
            rest.sort_by_key(|it| !changes(it));
        }
        (node, values.into_iter().take(FACTS).map(|it| it.path).collect())
    };
    latest.into_iter().map(chosen).collect()
}

fn firings(recording: &Recording) -> BTreeMap<(usize, &str, u64), f64> {
    let (mut firings, mut latest) = (BTreeMap::new(), BTreeMap::<usize, &Moment>::new());
    for moment in recording.moments.iter().filter(|it| it.after.is_some()) {
        if let (Cause::Timer(text), Some(before)) = (&moment.cause, latest.get(&moment.node))
            && !super::steps::is_idle(recording, moment, before.after.as_ref())
        {
            let lateness = |it: &Countdown| it.due.map_or(0.0, |due| (due - moment.time).abs());
            let named = before.timers.iter().filter(|it| it.text == *text);
            if let Some(timer) = named.min_by(|a, b| lateness(a).total_cmp(&lateness(b))) {
                firings.insert((moment.node, text.as_str(), timer.set.to_bits()), moment.time);
            }
        }
        latest.insert(moment.node, moment);
    }
    firings
}
