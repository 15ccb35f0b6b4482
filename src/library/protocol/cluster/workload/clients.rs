//! The contents of the clients' requests and replies, and their history. The simulator knows a request only by its
//! number.

use super::Workload;
use super::kinds::{Menu, final_reads, is_read, kind_of, varied};
use crate::cluster::packed_reads::Packer;
use crate::cluster::scenario::Scenario;
use pillars_core::popularity::Popularity;
use pillars_core::sim::Rng;
use pillars_history::consistency::{Hint, History, RegisterHint};
use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

/// The most final changes, and the number of calls among which their kinds are looked for.
pub(crate) const CHANGES: usize = 3;
const DRAWS: usize = 6;

/// The number of requests in whose menus the final reads are looked for.
const LISTED: usize = 16;

/// The shares of reads and of conditional requests, and the keys.
#[derive(Clone, Copy)]
pub(crate) struct Mix<'a> {
    reads: f64,
    conditional: f64,
    keys: u64,
    popularity: Option<&'a Popularity>,
    is_varied: bool,
}

impl<'a> Mix<'a> {
    /// The mix of a scenario, or of its reads or its other requests alone.
    pub(crate) fn of(scenario: &'a Scenario, only_reads: Option<bool>) -> Self {
        let Scenario { reads, conditional, keys, is_varied, .. } = *scenario;
        let all = Self { reads, conditional, keys, popularity: scenario.popularity(), is_varied };
        match only_reads {
            None => all,
            Some(true) => Self { reads: 1.0, conditional: 0.0, ..all },
            Some(false) => Self { reads: 0.0, ..all },
        }
    }
}

/// What the simulator does with the clients' operations, whatever their types.
pub(crate) trait Clients {
    /// Whether the object has clients at all.
    fn exist(&self) -> bool;

    /// Whether concurrent requests may abort each other.
    fn may_abort(&self) -> bool;

    /// Prepares the requests that read the whole object, and returns their number.
    fn final_reads(&mut self, keys: u64) -> usize;

    /// Prepares the requests that read only what clients have written, and returns their number.
    fn reads_of_written(&mut self, keys: u64) -> usize;

    /// If there is a menu, adds reads of the further keys that its calls have written. Returns the number of all
    /// final reads.
    fn reads_of_listed(&mut self, keys: u64) -> usize;

    /// Adds a change of each kind to the final requests, and returns their number. Clients have made `made` requests.
    fn final_changes(&mut self, made: usize, keys: u64, has_conditional: bool) -> usize;

    /// A client invokes the request of the workload that has this number. Returns whether there is one.
    fn invoke(
        &mut self,
        client: usize,
        number: usize,
        mix: Mix,
        random: &mut Rng,
        now: f64,
    ) -> bool;

    /// A client invokes the call of an earlier request again.
    fn repeat(&mut self, client: usize, request: usize, now: f64);

    /// A client invokes the final request with this index.
    fn invoke_final(&mut self, client: usize, index: usize, now: f64);

    /// Packs the oldest reply, which a node has given to this request, if it has the elements of a set.
    fn packs(&mut self, request: usize, node: usize);

    /// Gives the oldest reply to its client, or drops it if no client waits for it.
    fn returns(&mut self, client: Option<usize>, now: f64);

    fn fails(&mut self, client: usize, now: f64);

    fn times_out(&mut self, client: usize, now: f64);
}

/// The occasion of a call.
#[derive(Clone, Copy)]
pub(crate) struct Asking {
    pub client: usize,
    /// The number of earlier calls of this client, and of all clients.
    pub own: usize,
    pub number: usize,
    /// The share of reads that is wanted.
    pub reads: f64,
}

pub(crate) type NextCall<Call> = Arc<dyn Fn(Asking, &mut Rng) -> Call + Send + Sync>;

/// Calls that replace those of an object's workload.
#[derive(Clone)]
pub(crate) struct Load<Call> {
    pub next: NextCall<Call>,
    pub finals: Vec<Call>,
}

/// The operations on an object of the type `O`.
pub(crate) struct Calls<O: Workload> {
    /// The index of an operation is the number of its request.
    pub history: History<O::Call, O::Reply>,
    /// The replies of the current step.
    pub replies: VecDeque<O::Reply>,
    /// The requests that read the whole object, and then the final changes.
    finals: Vec<O::Call>,
    load: Option<Load<O::Call>>,
    /// The only calls that clients may make, if a system lists them.
    menu: Option<Menu<O::Call>>,
    /// The calls that count as reads in that menu, besides those that the object knows to change nothing.
    reads: Vec<O::Call>,
    pub(crate) packer: Packer,
}

impl<O: Workload> Calls<O> {
    pub fn new() -> Self {
        Self::of(None)
    }

    pub fn of(load: Option<Load<O::Call>>) -> Self {
        let (history, replies, packer) = (History::new(), VecDeque::new(), Packer::default());
        Self { history, replies, finals: vec![], load, menu: None, reads: vec![], packer }
    }

    /// Restricts the clients to the calls of a menu, if there is one.
    pub fn listed(self, menu: Option<Menu<O::Call>>) -> Self {
        let reads = if menu.is_some() { final_reads::<O>().collect() } else { vec![] };
        Self { menu, reads, ..self }
    }

    pub fn call(&self, request: usize) -> O::Call {
        self.history.operations()[request].call.clone()
    }

    /// Whether a call of the menu is a read.
    fn only_reads(&self, call: &O::Call) -> bool {
        let hint = O::default().hint(call, None);
        matches!(hint, Hint::OnlyReads | Hint::Register(RegisterHint { leaves: None, .. }))
            || self.reads.contains(call)
    }

    /// One of these calls, which is a read in the share `reads` of all cases if they allow it.
    fn chosen(&self, calls: Vec<O::Call>, reads: f64, random: &mut Rng) -> Option<O::Call> {
        let wants_read = random.uniform() < reads;
        let (wanted, others): (Vec<_>, Vec<_>) =
            calls.into_iter().partition(|it| self.only_reads(it) == wants_read);
        let mut calls = if wanted.is_empty() { others } else { wanted };
        let at = if calls.len() > 1 { random.below(calls.len()) } else { 0 };
        (!calls.is_empty()).then(|| calls.swap_remove(at))
    }
}

impl<O: Workload> Clients for Calls<O> {
    fn exist(&self) -> bool {
        O::HAS_CLIENTS
    }

    fn may_abort(&self) -> bool {
        O::MAY_ABORT && self.load.is_none()
    }

    fn final_reads(&mut self, keys: u64) -> usize {
        self.finals = self.load.as_ref().map_or_else(|| O::read_all(keys), |it| it.finals.clone());
        if let Some(menu) = &self.menu {
            self.finals.clear();
            for call in (0..LISTED).flat_map(|number| menu(number)) {
                if !self.finals.contains(&call) && is_read::<O>(&call) {
                    self.finals.push(call);
                }
            }
        }
        self.finals.len()
    }

    fn reads_of_written(&mut self, keys: u64) -> usize {
        if self.load.is_some() || self.menu.is_some() {
            return self.final_reads(keys);
        }
        self.finals = O::read_written(&self.history, keys);
        self.finals.len()
    }

    fn reads_of_listed(&mut self, keys: u64) -> usize {
        if self.menu.is_some() {
            // The protocol may offer no other kinds of read than those that are listed.
            let kind = |call: &O::Call| kind_of(&call.to_string());
            let kinds: BTreeSet<String> = self.finals.iter().map(kind).collect();
            let mut further = O::read_written(&self.history, keys);
            further.retain(|it| kinds.contains(&kind(it)) && !self.finals.contains(it));
            self.finals.append(&mut further);
        }
        self.finals.len()
    }

    fn final_changes(&mut self, made: usize, keys: u64, has_conditional: bool) -> usize {
        let (random, mut kinds) = (&mut Rng::new(0, made as u64, "changes"), vec![]);
        for draw in 0..DRAWS {
            let number = made + kinds.len();
            let call = match &self.menu {
                Some(menu) => self.chosen(menu(number), 0.0, random).filter(|it| !is_read::<O>(it)),
                None if has_conditional && draw == 0 => O::conditional(number, keys, random),
                None => Some(O::next(number, 0.0, keys, random)),
            };
            let Some(call) = call.filter(|_| kinds.len() < CHANGES) else { continue };
            let kind = kind_of(&call.to_string());
            if !kinds.contains(&kind) {
                kinds.push(kind);
                self.finals.push(call);
            }
        }
        kinds.len()
    }

    fn invoke(
        &mut self,
        client: usize,
        number: usize,
        mix: Mix,
        random: &mut Rng,
        now: f64,
    ) -> bool {
        let call = if let Some(load) = &self.load {
            let own = self.history.operations().iter().filter(|it| it.process == client).count();
            Some((load.next)(Asking { client, own, number, reads: mix.reads }, random))
        } else if let Some(menu) = &self.menu {
            self.chosen(menu(number), mix.reads, random)
        } else if mix.is_varied {
            Some(varied::<O>(number, mix.reads, mix.keys, random))
        } else {
            let is_conditional = mix.conditional > 0.0 && random.uniform() < mix.conditional;
            let call = if is_conditional { O::conditional(number, mix.keys, random) } else { None };
            let call = call.or_else(|| O::next_skewed(number, mix.reads, mix.popularity?, random));
            Some(call.unwrap_or_else(|| O::next(number, mix.reads, mix.keys, random)))
        };
        call.map(|call| self.history.invoke(client, call, now)).is_some()
    }

    fn repeat(&mut self, client: usize, request: usize, now: f64) {
        self.history.invoke(client, self.call(request), now);
    }

    fn invoke_final(&mut self, client: usize, index: usize, now: f64) {
        self.history.invoke(client, self.finals[index].clone(), now);
    }

    fn packs(&mut self, request: usize, node: usize) {
        if let Some(elements) = self.replies.front_mut().and_then(O::elements_of) {
            self.packer.pack(request, node, elements);
        }
    }

    fn returns(&mut self, client: Option<usize>, now: f64) {
        if let (Some(reply), Some(client)) = (self.replies.pop_front(), client) {
            self.history.returns(client, reply, now);
        }
    }

    fn fails(&mut self, client: usize, now: f64) {
        self.history.fails(client, now);
    }

    fn times_out(&mut self, client: usize, now: f64) {
        self.history.times_out(client, now);
    }
}
