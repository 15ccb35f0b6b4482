//! Counts the jobs that arrive at each node and the time that they take, by their kinds.

use super::Machine;
use super::inbox::Job;
use crate::cluster::nodes::Nodes;
use pillars_core::numbering::{Numbering, hash_of};
use pillars_core::traffic::{JobKind, Work};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The numbers of the clients' two kinds of job. Those of the messages follow.
const FIRST_ATTEMPT: usize = 0;
const RETRY: usize = 1;

/// The most kinds. A message that is a bare text may begin with any word.
const KINDS: usize = 200;

pub(crate) struct Profiler {
    until: f64,
    kinds: Vec<JobKind>,
    /// The number of the kind for each beginning of a message.
    heads: BTreeMap<String, usize>,
    /// The kind of each message that has arrived, by the message's number.
    messages: Vec<usize>,
    pub retries: BTreeSet<usize>,
    /// The hashes of the messages that have arrived, each with its link.
    seen: Numbering,
    /// By node and kind.
    work: BTreeMap<(usize, usize), Work>,
    /// The kind of job that each node serves.
    serving: Vec<Option<usize>>,
}

impl Profiler {
    pub fn new(nodes: usize, until: f64) -> Self {
        Self {
            until,
            kinds: vec![JobKind::FirstAttempt, JobKind::Retry],
            heads: BTreeMap::new(),
            messages: vec![],
            retries: BTreeSet::new(),
            seen: Numbering::default(),
            work: BTreeMap::new(),
            serving: vec![None; nodes],
        }
    }

    /// From now on a node serves this job, or none.
    pub fn serves(&mut self, node: usize, job: Option<Job>, now: f64) {
        let kind = job.map(|job| self.kind_of(job));
        let before = std::mem::replace(&mut self.serving[node], kind);
        for (kind, is_busy) in [(before, false), (kind, true)] {
            if let Some(kind) = kind {
                self.work(node, kind).set_busy(now, is_busy);
            }
        }
    }

    pub fn finish(self) -> Vec<Work> {
        self.work.into_values().collect()
    }

    fn kind_of(&self, job: Job) -> usize {
        match job {
            Job::Request(request) if self.retries.contains(&request) => RETRY,
            Job::Request(_) => FIRST_ATTEMPT,
            Job::Message { message, .. } => self.messages[message as usize],
        }
    }

    fn work(&mut self, node: usize, kind: usize) -> &mut Work {
        let new = || Work::until(self.until, node, self.kinds[kind].clone());
        self.work.entry((node, kind)).or_insert_with(new)
    }

    /// Notes the kind of a message that has arrived. Returns whether an equal one has arrived on this link before.
    fn classify(&mut self, link: (usize, usize), message: u32, code: &dyn Nodes) -> bool {
        let (mut head, mut parts) = (Head::default(), Parts::default());
        let is_enum = code.has_variants();
        let fingerprint = code.identify(message, if is_enum { &mut head } else { &mut parts });
        let name = if is_enum { head.0 } else { parts.name() };
        let kind = *self.heads.entry(name).or_insert_with_key(|name| {
            let sample = if is_enum { code.message(message) } else { name.clone() };
            match self.kinds.len() {
                ..KINDS => self.kinds.push(JobKind::Message(sample)),
                KINDS => self.kinds.push(JobKind::Message("others".to_owned())),
                _ => {}
            }
            self.kinds.len() - 1
        });

        let at = message as usize;
        self.messages.resize(self.messages.len().max(at + 1), 0);
        self.messages[at] = kind;
        !self.seen.number(hash_of(&(link, fingerprint)), |_| true).1
    }
}

/// The names with which the text of a message begins: `Ping`, `Raft(Append` if one variant wraps another, or the first two
/// words of a phrase. It refuses the rest of the text, which may be a whole log.
#[derive(Default)]
struct Head(String);

impl fmt::Write for Head {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        for letter in text.chars() {
            let is_name = letter.is_alphanumeric() || letter == '_';
            let belongs = match self.0.chars().next_back() {
                None => letter.is_alphabetic(),
                Some('(') => letter.is_uppercase(),
                Some(' ') => letter.is_lowercase(),
                Some(_) => is_name || "( ".contains(letter) && !self.0.contains(['(', ' ']),
            };
            if !belongs {
                return Err(fmt::Error);
            }
            self.0.push(letter);
        }
        Ok(())
    }
}

/// The beginning of the text of a message that is no enum, such as a pair, a struct or a string.
#[derive(Default)]
struct Parts(String);

impl fmt::Write for Parts {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.push_str(text);
        if self.0.len() < 2_000 { Ok(()) } else { Err(fmt::Error) }
    }
}

impl Parts {
    /// The names of the message and of its direct parts, as in `Packet-Ping` for `Packet { id: 7, body: Ping(1) }`. A string
    /// stands for its first word.
    fn name(&self) -> String {
        let (mut names, mut open) = (vec![], vec![]);
        let (mut is_quoted, mut wants_word) = (false, false);
        for piece in self.0.split_inclusive(|it: char| !it.is_alphanumeric() && it != '_') {
            let word = piece.trim_end_matches(|it: char| !it.is_alphanumeric() && it != '_');
            let is_wrapper = ["Some", "None", "Request"].contains(&word);
            let is_name = match is_quoted {
                true => word.starts_with(char::is_alphabetic) && std::mem::take(&mut wants_word),
                false => word.starts_with(char::is_uppercase) && !is_wrapper,
            };
            if is_name && open.iter().filter(|it| **it).count() <= 1 && !names.contains(&word) {
                names.push(word);
            }

            match &piece[word.len()..] {
                "\"" => (is_quoted, wants_word) = (!is_quoted, true),
                "(" | "[" | "{" if !is_quoted => open.push(!is_wrapper),
                ")" | "]" | "}" if !is_quoted => _ = open.pop(),
                _ => {}
            }
        }
        names.join("-")
    }
}

impl Machine<'_> {
    /// Counts a job that has just arrived at a node, if the scenario is profiled.
    #[inline(always)]
    pub(super) fn profiles(&mut self, node: usize, job: Job, code: &dyn Nodes) {
        if self.profiler.is_some() {
            self.counts(node, job, code);
        }
    }

    #[inline(never)]
    fn counts(&mut self, node: usize, job: Job, code: &dyn Nodes) {
        let service = self.scenario.supply.service(node, matches!(job, Job::Request(_)));
        let (now, usual) = (self.now(), service.map_or(0.0, |it| it.mean()) * self.slowness(node));
        let Some(profiler) = &mut self.profiler else { return };

        let (cost, is_repeat) = match job {
            Job::Request(_) => (usual, false),
            Job::Message { from, .. } if from == node => return,
            Job::Message { from, message, factor } => {
                (usual * factor, profiler.classify((from, node), message, code))
            }
        };
        profiler.work(node, profiler.kind_of(job)).arrives(now, cost, is_repeat);
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_message_that_is_no_enum_is_named_after_its_parts() {
        for (text, name) in [
            ("(7, Hello)", "Hello"),
            ("(Request(7), Append { last: Entry(1) })", "Append"),
            ("Packet { id: 7, body: Some(Ping(Token(1))) }", "Packet-Ping"),
            ("[Add(1), Add(2), Remove(1)]", "Add-Remove"),
            ("\"ping Alice (7\"", "ping"),
            ("7", ""),
        ] {
            assert_eq!(super::Parts(text.to_owned()).name(), name, "{text}");
        }
    }
}
