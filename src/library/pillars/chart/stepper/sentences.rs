//! A step in words: a sentence, and a few words for its row in the space-time diagram.

use super::lanes::Lanes;
use super::names::{Kinds, label};
use super::states::State;
use super::steps::is_idle;
use crate::chart::diagram::listed;
use crate::text::{counted, cut, printable};
use pillars_models::tools::cluster::{Cause, Moment, Recording};
use std::collections::{BTreeMap, BTreeSet};

/// The most sentences about nodes in one step, and the most characters of all.
const SENTENCES: usize = 3;
const LENGTH: usize = 420;

const MISSES: [&str; 2] = ["misses", "miss"];

#[derive(Clone, Debug, Default)]
pub struct Told {
    pub sentence: String,
    /// What happens, such as the label of the message that arrives, and the kind of that message.
    pub event: String,
    pub kind: Option<usize>,
    /// What comes of it, such as a node's new label.
    pub result: String,
    /// The lanes in which something happens.
    pub lanes: BTreeSet<usize>,
    /// Whether it is a crash, a restart, a loss, a repetition or a partition.
    pub is_fault: bool,
    /// Whether it completes what an earlier step of its node has begun, as a sync does.
    pub is_sequel: bool,
    pub is_alarm: bool,
    /// The clients that call, and those that get a response.
    pub callers: Vec<usize>,
    pub answered: Vec<usize>,
}

/// The state of a node before and after a step.
pub struct Change<'a>(pub &'a State, pub &'a State);

/// What a node does: a verb in the singular and in the plural, and the rest.
#[derive(Clone, PartialEq)]
struct Deed(&'static str, &'static str, String);

/// A verb in its two forms, the word before the other node, and the label of a message.
type Passage = ([&'static str; 2], &'static str, String);

/// What a node does in a step, in the order in which it is told.
#[derive(Default)]
struct Part {
    causes: Vec<Deed>,
    /// The messages that end at it and that it sends, each with the other nodes.
    incoming: Vec<(Passage, Vec<usize>)>,
    outgoing: Vec<(Passage, Vec<usize>)>,
    answers: Vec<Deed>,
}

impl Part {
    fn only_misses(&self) -> bool {
        let misses = self.incoming.iter().filter(|it| it.0.0 == MISSES).count();
        misses > 0
            && misses
                == self.causes.len()
                    + self.incoming.len()
                    + self.outgoing.len()
                    + self.answers.len()
    }
}

struct Teller<'a> {
    recording: &'a Recording,
    kinds: &'a Kinds<'a>,
    parts: BTreeMap<usize, Part>,
    /// Sentences about the whole run.
    general: Vec<String>,
    /// The words for the row, each with the kind of its message. Those of sending count only if there are no others.
    events: Vec<(String, Option<usize>)>,
    sendings: Vec<(String, Option<usize>)>,
    told: Told,
}

/// Tells the moments of a step. `repeats` has the messages that arrive once more.
pub fn tell(
    recording: &Recording,
    kinds: &Kinds,
    lanes: &Lanes,
    moments: &[Moment],
    changes: &BTreeMap<usize, Change>,
    repeats: &[usize],
) -> Told {
    let (parts, told) = Default::default();
    let mut teller =
        Teller { recording, kinds, parts, general: vec![], events: vec![], sendings: vec![], told };
    for moment in moments.iter().filter(|it| !is_idle(recording, it, it.after.as_ref())) {
        teller.cause(moment, repeats);
        teller.effects(moment);
    }
    for moment in
        moments.iter().filter(|it| changes.get(&it.node).is_some_and(|it| !it.deeds().is_empty()))
    {
        // A timer may change a state and do nothing else.
        if !teller.parts.contains_key(&moment.node) {
            teller.cause(moment, repeats);
            teller.parts.entry(moment.node).or_default();
        }
    }
    let alarms: Vec<&String> = moments.iter().flat_map(|it| &it.alarms).collect();
    let mut sentences = [teller.general.clone(), teller.sentences(changes)].concat();
    sentences.extend(alarms.iter().map(|it| format!("{it}.")));
    let mut results: Vec<String> = changes.values().filter_map(Change::result).collect();
    results.dedup();
    let answers = moments.iter().flat_map(|it| &it.answers);
    results.extend(answers.take(SENTENCES).map(|(_, answer)| format!("answers {answer}")));
    let caller =
        |it: &Moment| if let Cause::Call(client, _) = it.cause { Some(client) } else { None };
    if let Some(alarm) = alarms.first() {
        // The sign stands before the first result, or else with its own words.
        match results.first_mut().zip(alarm.split_once(' ')) {
            Some((result, (sign, _))) => *result = format!("{sign} {result}"),
            None => results.push((*alarm).clone()),
        }
    }
    let acts = |(_, part): &(&usize, &Part)| !part.only_misses();
    let events = if teller.events.is_empty() { &teller.sendings } else { &teller.events };
    let alarmed = moments.iter().filter(|it| !it.alarms.is_empty()).map(|it| &it.node);
    Told {
        sentence: cut(&printable(&sentences.join(" ")), LENGTH),
        event: cut(&printable(&tallied(events)), 80),
        kind: events.first().and_then(|it| it.1),
        result: cut(&results.join("; "), 80),
        lanes: teller
            .parts
            .iter()
            .filter(acts)
            .map(|it| it.0)
            .chain(alarmed)
            .filter_map(|it| lanes.node(*it))
            .collect(),
        is_alarm: !alarms.is_empty(),
        callers: moments.iter().filter_map(caller).collect(),
        answered: moments.iter().flat_map(|it| &it.answers).map(|it| it.0).collect(),
        ..teller.told
    }
}

impl Teller<'_> {
    fn cause(&mut self, moment: &Moment, repeats: &[usize]) {
        let deed = |one, many, rest: &str| Some(Deed(one, many, rest.to_owned()));
        let (event, deed) = match &moment.cause {
            Cause::Arrival(message) => {
                let is_repeat = repeats.contains(message);
                self.told.is_fault |= is_repeat;
                let verb = if is_repeat {
                    ["again receives", "again receive"]
                } else {
                    ["receives", "receive"]
                };
                return self.ends(*message, verb, if is_repeat { " again" } else { "" });
            }
            Cause::Restart => ("restart".to_owned(), deed("restarts", "restart", "")),
            Cause::Crash => {
                let lost = moment.details.iter().filter_map(|it| it.strip_prefix("lost: write "));
                let lost = Vec::from_iter(lost.map(label)).join(", ");
                let loss = (!lost.is_empty())
                    .then(|| format!("before “{}” is on the disk", cut(&lost, 60)));
                ("crash".to_owned(), deed("crashes", "crash", &loss.unwrap_or_default()))
            }
            Cause::Sync => ("sync".to_owned(), deed("completes", "complete", "a sync")),
            Cause::Timer(text) if text.is_empty() || text == "()" => {
                ("timeout".to_owned(), deed("times", "time", "out"))
            }
            Cause::Timer(text) => {
                (label(text), deed("times", "time", &format!("out ({})", label(text))))
            }
            Cause::Call(_, call) if self.recording.nodes_are_clients => {
                (call.clone(), deed("calls", "call", &format!("“{call}”")))
            }
            Cause::Call(client, call) => (
                call.clone(),
                deed("gets", "get", &format!("the call “{call}” from client {client}")),
            ),
            Cause::Condition(it) if it.is_empty() => {
                ("goes on".to_owned(), deed("goes", "go", "on"))
            }
            Cause::Condition(it) => (it.clone(), deed("is", "are", it)),
            Cause::GivingUp(client) => {
                return self.remarks(&format!("client {client} stops waiting"));
            }
            Cause::Cut(links) => {
                self.told.is_fault = true;
                return self.remarks(&partition(&self.recording.nodes, links));
            }
            Cause::Remark(text) => return self.remarks(text),
            _ => return,
        };
        self.told.is_fault |=
            matches!(moment.cause, Cause::Crash | Cause::Restart | Cause::Condition(_));
        self.told.is_sequel |= moment.cause == Cause::Sync;
        self.events.push((event, None));
        self.parts.entry(moment.node).or_default().causes.extend(deed);
    }

    fn remarks(&mut self, text: &str) {
        self.general.push(format!("{}.", capital(text)));
        self.events.push((text.to_owned(), None));
    }

    /// Notes that a message arrives or is lost.
    fn ends(&mut self, message: usize, verb: [&'static str; 2], remark: &str) {
        let message = &self.recording.messages[message];
        if message.from != message.to {
            let label = self.kinds.label(message);
            self.events.push((format!("{label}{remark}"), Some(self.kinds.kind(message))));
            add(
                &mut self.parts.entry(message.to).or_default().incoming,
                (verb, "from", label),
                message.from,
            );
        }
    }

    fn effects(&mut self, moment: &Moment) {
        let sent = moment.sent.iter().map(|it| &self.recording.messages[*it]);
        for message in sent.filter(|it| it.from != it.to) {
            let label = self.kinds.label(message);
            self.sendings.push((format!("sends {label}"), Some(self.kinds.kind(message))));
            let passage = (["sends", "send"], "to", label);
            add(&mut self.parts.entry(moment.node).or_default().outgoing, passage, message.to);
        }
        for message in &moment.lost {
            self.told.is_fault = true;
            self.ends(*message, MISSES, " is lost");
        }
        for (client, answer) in &moment.answers {
            let deed = match self.recording.nodes_are_clients {
                true => Deed("returns", "return", format!("“{answer}”")),
                false => Deed("answers", "answer", format!("“{answer}” to client {client}")),
            };
            self.parts.entry(moment.node).or_default().answers.push(deed);
        }
    }

    /// A sentence for each group of nodes that do the same. Nodes that only miss a message come last.
    fn sentences(&self, changes: &BTreeMap<usize, Change>) -> Vec<String> {
        let mut groups: Vec<(Vec<Deed>, Vec<usize>)> = vec![];
        for (node, part) in &self.parts {
            let passages = |all: &[(Passage, Vec<usize>)]| -> Vec<Deed> {
                let deed = |(([one, many], side, label), nodes): &(Passage, Vec<usize>)| {
                    // If many nodes act, they can be told in one sentence only without their partners.
                    let partners = format!(" {side} {}", named(&self.recording.nodes, nodes));
                    Deed(
                        one,
                        many,
                        format!("“{label}”{}", if self.parts.len() > 2 { "" } else { &partners }),
                    )
                };
                all.iter().map(deed).collect()
            };
            let changed = changes.get(node).map(Change::deeds).unwrap_or_default();
            let (incoming, outgoing) = (passages(&part.incoming), passages(&part.outgoing));
            add(
                &mut groups,
                [&part.causes[..], &incoming, &changed, &outgoing, &part.answers].concat(),
                *node,
            );
        }
        groups.retain(|(deeds, _)| !deeds.is_empty());
        groups.sort_by_key(|(deeds, _)| deeds.iter().all(|it| it.0 == MISSES[0]));
        let others: usize = groups.iter().skip(SENTENCES).map(|it| it.1.len()).sum();
        let sentence = |(deeds, nodes): &(Vec<Deed>, Vec<usize>)| {
            let told = |Deed(one, many, rest): &Deed| {
                format!("{} {rest}", if nodes.len() == 1 { one } else { many })
                    .trim_end()
                    .to_owned()
            };
            let deeds: Vec<String> = deeds.iter().map(told).collect();
            capital(&format!("{} {}.", named(&self.recording.nodes, nodes), listed(&deeds)))
        };
        let rest = (others > 0)
            .then(|| format!("Something also happens at {}.", counted(others, "other node")));
        groups.iter().take(SENTENCES).map(sentence).chain(rest).collect()
    }
}

impl Change<'_> {
    fn deeds(&self) -> Vec<Deed> {
        let (Self(before, after), mut deeds) = (self, vec![]);
        let new = self.new_words();
        if !new.is_empty() {
            deeds.push(Deed("changes", "change", format!("to “{new}”")));
        }
        let term = |state: &State, index: usize| {
            Some(state.entries.get(index.checked_sub(state.skipped)?)?.term)
        };
        let [old, length] = [before, after].map(|it| it.skipped + it.entries.len());
        let first = before.skipped.max(after.skipped);
        match (first..old).find(|index| term(before, *index) != term(after, *index)) {
            Some(index) if index == length => {
                deeds.push(Deed(
                    "loses",
                    "lose",
                    format!("the entries from index {} on", index + 1),
                ));
            }
            Some(index) => {
                deeds.push(Deed(
                    "replaces",
                    "replace",
                    format!("the entries from index {} on", index + 1),
                ));
            }
            None if length == old + 1 => {
                deeds.push(Deed("stores", "store", format!("entry {length}")))
            }
            None if length > old => {
                deeds.push(Deed("stores", "store", format!("entries {} to {length}", old + 1)));
            }
            None => {}
        }
        let committed =
            |it: &State| it.skipped + it.entries.iter().take_while(|it| it.is_committed).count();
        if committed(after) > committed(before) && after.entries.iter().any(|it| it.is_committed) {
            deeds.push(Deed("commits", "commit", format!("up to index {}", committed(after))));
        }
        deeds
    }

    /// The new label, or the new facts of a node without one.
    fn new_words(&self) -> String {
        let Self(before, after) = self;
        let new = after.news.iter().filter(|it| !before.news.contains(it));
        new.map(String::as_str).collect::<Vec<_>>().join(", ")
    }

    fn result(&self) -> Option<String> {
        let new = self.new_words();
        if new.is_empty() {
            self.deeds().pop().map(|it| format!("{} {}", it.0, it.2))
        } else {
            Some(new)
        }
    }
}

/// Adds a node to the group with this key.
fn add<Key: PartialEq>(groups: &mut Vec<(Key, Vec<usize>)>, key: Key, node: usize) {
    // A flood of different messages would take long to group, and could not be told anyway.
    let has_room = groups.len() < 50;
    match groups.iter_mut().find(|it| it.0 == key) {
        Some((_, nodes)) if !nodes.contains(&node) => nodes.push(node),
        None if has_room => groups.push((key, vec![node])),
        _ => {}
    }
}

/// "node 1 and node 2", or "4 nodes".
fn named(names: &[String], nodes: &[usize]) -> String {
    match nodes.len() {
        0..=2 => listed(&nodes.iter().map(|it| names[*it].clone()).collect::<Vec<_>>()),
        count => counted(count, "node"),
    }
}

/// The first distinct events, each with its number if it happens several times.
fn tallied(events: &[(String, Option<usize>)]) -> String {
    let mut groups = vec![];
    events.iter().enumerate().take(1_000).for_each(|(at, event)| add(&mut groups, &event.0, at));
    let told = |(event, times): &(&String, Vec<usize>)| match times.len() {
        1 => (*event).clone(),
        times => format!("{times} × {event}"),
    };
    groups.iter().map(told).collect::<Vec<_>>().join("; ")
}

/// The words for a network in which these links are cut.
fn partition(names: &[String], links: &[(usize, usize)]) -> String {
    let Some(&(first, _)) = links.first() else { return "the network heals".to_owned() };
    let links: BTreeSet<_> = links.iter().copied().collect();
    let (far, near): (Vec<usize>, Vec<usize>) =
        (0..names.len()).partition(|it| links.contains(&(first, *it)));
    let is_parted = |one: &usize| {
        far.iter().all(|it| links.contains(&(*one, *it)) && links.contains(&(*it, *one)))
    };
    if links.len() == 2 * far.len() * near.len() && near.iter().all(is_parted) {
        let smaller = if far.len() < near.len() { far } else { near };
        return format!("the network cuts off {}", named(names, &smaller));
    }
    let told = |(from, to): &(usize, usize)| match links.contains(&(*to, *from)) {
        true => (from < to).then(|| format!("between {} and {}", names[*from], names[*to])),
        false => Some(format!("from {} to {}", names[*from], names[*to])),
    };
    match &links.iter().filter_map(told).collect::<Vec<_>>()[..] {
        few @ ([_] | [_, _]) => format!("the network is cut {}", listed(few)),
        many => format!("{} are cut", counted(many.len(), "link")),
    }
}

fn capital(text: &str) -> String {
    let mut rest = text.chars();
    rest.next().into_iter().flat_map(char::to_uppercase).chain(rest).collect()
}
