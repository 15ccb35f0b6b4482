//! Old messages that the adversary keeps, to deliver them long after they were sent.

use crate::cluster::script::Origin;
use pillars_core::sim::Rng;

/// A message that has been sent.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Envelope {
    pub from: usize,
    pub to: usize,
    pub message: u32,
    /// The variant of the message's enum.
    pub kind: u64,
    pub origin: Origin,
}

/// The chances that a new message takes each of the places on a shelf. So the messages on a shelf have very different ages.
const CHANCES: [f64; 4] = [0.25, 0.08, 0.025, 0.008];

/// Some of the messages of one kind on one link, each with the number of times that it may still be delivered.
#[derive(Debug)]
struct Shelf {
    from: usize,
    kind: u64,
    places: [Option<(Envelope, u32)>; CHANCES.len()],
}

/// A sample of the messages to each node. Each kind of message has the same room, so a rare kind such as a vote is not
/// crowded out by heartbeats.
#[derive(Debug)]
pub(crate) struct Archive(Vec<Vec<Shelf>>);

impl Archive {
    pub fn new(nodes: usize) -> Self {
        Self((0..nodes).map(|_| vec![]).collect())
    }

    /// Offers a message that may be delivered `copies` times, and returns whether it is kept. News is always kept.
    pub fn offers(
        &mut self,
        envelope: Envelope,
        copies: u32,
        is_news: bool,
        random: &mut Rng,
    ) -> bool {
        let (shelves, Envelope { from, kind, .. }) = (&mut self.0[envelope.to], envelope);
        let at = shelves.iter().position(|it| (it.from, it.kind) == (from, kind));
        let at = at.unwrap_or_else(|| {
            shelves.push(Shelf { from, kind, places: [None; CHANCES.len()] });
            shelves.len() - 1
        });
        let (places, mut luck) = (&mut shelves[at].places, random.uniform());
        let is_hit = |chance: &f64| {
            luck -= chance;
            luck < 0.0
        };
        let place = places.iter().rposition(Option::is_none).or(CHANCES.iter().position(is_hit));
        let place = place.or(is_news.then_some(0));
        place.inspect(|place| places[*place] = Some((envelope, copies))).is_some()
    }

    /// Takes one or two of the messages of each kind on each link.
    pub fn empties(&mut self, random: &mut Rng, mut deliver: impl FnMut(Envelope)) {
        for shelf in self.0.iter_mut().flatten() {
            for at in [0, random.below(CHANCES.len())] {
                if let Some((envelope, _)) = shelf.places[at].take() {
                    deliver(envelope);
                }
            }
        }
    }

    /// Takes old messages to a node: some of the same kind from each sender, or a mixture of kinds.
    pub fn takes(&mut self, to: usize, random: &mut Rng, mut deliver: impl FnMut(Envelope)) {
        let shelves = &mut self.0[to];
        if shelves.is_empty() {
            return;
        }
        let kind = (random.below(3) > 0).then(|| shelves[random.below(shelves.len())].kind);
        let most = if random.below(3) == 0 { CHANCES.len() } else { 1 };
        for shelf in shelves {
            if kind.map_or_else(|| random.below(2) == 0, |kind| kind != shelf.kind) {
                continue;
            }
            let (early, late) = shelf.places.split_at_mut(random.below(CHANCES.len()));
            for place in late.iter_mut().chain(early).filter(|it| it.is_some()).take(most) {
                if let Some((envelope, copies)) = place.take() {
                    *place = (copies > 1).then_some((envelope, copies - 1));
                    deliver(envelope);
                }
            }
        }
    }
}
