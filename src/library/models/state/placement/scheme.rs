//! Placement schemes, which decide the node that stores each key.

use super::hash::{Key, both, scramble};
use super::ring::Ring;
use super::table::{is_prime, maglev, order};
use pillars_core::checks::{not_negative, positive};
use pillars_core::number::short;
use std::fmt;
use std::sync::Arc;

/// A placement scheme, which decides the node that stores each key. The constructors number the
/// nodes from 0 and give them equal weights. [`Placement::join`] and [`Placement::leave`] return
/// the placement with one node more or less. The hash function is fixed, unless you choose another
/// one with [`Placement::seed`].
///
/// ```
/// # use pillars_state::placement::*;
/// // When an 11th node joins, consistent hashing moves 1/11 of the keys, and a modulo 10/11.
/// let moved = |of: fn(usize) -> Placement| of(10).moved(&of(11), 100_000);
/// assert!((moved(Placement::jump) - 1.0 / 11.0).abs() < 0.005);
/// assert!((moved(Placement::modulo) - 10.0 / 11.0).abs() < 0.005);
/// ```
#[derive(Clone)]
pub struct Placement {
    pub(super) scheme: Scheme,
    pub(super) nodes: Vec<usize>,
    pub(super) weights: Vec<f64>,
    pub(super) zones: Option<Vec<usize>>,
    pub(super) seed: u64,
    pub(super) table: Table,
}

/// The node of a key, given the key's hash and the nodes.
type Custom = Arc<dyn Fn(u64, &[usize]) -> usize + Send + Sync>;

#[derive(Clone)]
pub(super) enum Scheme {
    Ring { virtual_nodes: usize },
    Bounded { virtual_nodes: usize, slack: f64 },
    Jump,
    Rendezvous,
    Maglev { slots: usize },
    Modulo,
    Custom { name: String, choose: Custom },
}

/// The lookup table, which is computed whenever the nodes change.
#[derive(Clone)]
pub(super) enum Table {
    Nothing,
    Ring(Ring),
    /// The member of each slot of Maglev's table. A member is a position in the list of nodes.
    Slots(Vec<u32>),
    /// The hash of each member, and whether all members have the same weight.
    Hashes(Vec<u64>, bool),
}

impl Placement {
    /// Consistent hashing on a ring, with this number of points (virtual nodes) for each node
    /// (Karger and others, 1997). A key belongs to the node of the next point clockwise.
    ///
    /// # Panics
    /// If there are no nodes, or no virtual nodes.
    #[track_caller]
    pub fn ring(nodes: usize, virtual_nodes: usize) -> Self {
        some_points("Placement::ring", virtual_nodes);
        Self::of("Placement::ring", Scheme::Ring { virtual_nodes }, nodes)
    }

    /// A ring with bounded loads (Mirrokni, Thorup and Zadimoghaddam, 2018): no node gets more than
    /// its fair share times 1 + `slack`, rounded up. If a key's node is full, the key goes to the
    /// next node on the ring that is not. So the position of a key depends on the other keys, which
    /// are placed in their order.
    ///
    /// # Panics
    /// If there are no nodes or no virtual nodes, or if the slack is negative or not finite.
    #[track_caller]
    pub fn bounded(nodes: usize, virtual_nodes: usize, slack: f64) -> Self {
        some_points("Placement::bounded", virtual_nodes);
        let slack = not_negative("Placement::bounded", "slack", slack);
        Self::of("Placement::bounded", Scheme::Bounded { virtual_nodes, slack }, nodes)
    }

    /// Jump consistent hash (Lamping and Veach, 2014): it needs no table and spreads keys very
    /// evenly. It knows only the number of nodes, so only the last node can leave cheaply; if
    /// another one leaves, all nodes after it move up.
    ///
    /// # Panics
    /// If there are no nodes.
    #[track_caller]
    pub fn jump(nodes: usize) -> Self {
        Self::of("Placement::jump", Scheme::Jump, nodes)
    }

    /// Rendezvous hashing (Thaler and Ravishankar, 1998): each node gets a pseudorandom number for
    /// the key, and the highest number wins. With weights the number is -w / ln u, where u is
    /// uniform.
    ///
    /// # Panics
    /// If there are no nodes.
    #[track_caller]
    pub fn rendezvous(nodes: usize) -> Self {
        Self::of("Placement::rendezvous", Scheme::Rendezvous, nodes)
    }

    /// Maglev hashing (Eisenbud and others, 2016): the nodes take turns to fill a table of this
    /// many slots. The paper uses 65,537 slots, and at least 100 for each node.
    ///
    /// # Panics
    /// If there are no nodes, or if the number of slots is not a prime number or is less than the
    /// number of nodes.
    #[track_caller]
    pub fn maglev(nodes: usize, slots: usize) -> Self {
        const PLACE: &str = "Placement::maglev";
        assert!(
            is_prime(slots),
            "{PLACE}: the number of slots must be a prime number, but it is {slots}; use 65_537, for \
             example"
        );
        Self::of(PLACE, Scheme::Maglev { slots }, nodes)
    }

    /// The hash modulo the number of nodes. It spreads keys evenly, but almost every key moves when
    /// the number of nodes changes, so it serves as a control for the other schemes.
    ///
    /// # Panics
    /// If there are no nodes.
    #[track_caller]
    pub fn modulo(nodes: usize) -> Self {
        Self::of("Placement::modulo", Scheme::Modulo, nodes)
    }

    /// A scheme of your own: `choose` returns the node of a key from the key's hash and the list of
    /// nodes. `name` appears in tables and charts.
    ///
    /// # Panics
    /// If there are no nodes.
    #[track_caller]
    pub fn custom(
        name: &str,
        nodes: usize,
        choose: impl Fn(u64, &[usize]) -> usize + Send + Sync + 'static,
    ) -> Self {
        let scheme = Scheme::Custom { name: name.to_owned(), choose: Arc::new(choose) };
        Self::of("Placement::custom", scheme, nodes)
    }

    /// Gives the nodes different weights, one for each node (default: 1). On a ring, the weight
    /// multiplies a node's virtual nodes (rounded, at least 1); with rendezvous hashing it
    /// multiplies a node's share of the keys.
    ///
    /// # Panics
    /// If the scheme is neither of these two, if the number of weights is not the number of nodes,
    /// or if a weight is not a positive number.
    #[track_caller]
    pub fn weights(mut self, weights: &[f64]) -> Self {
        const PLACE: &str = "Placement::weights";
        assert!(
            matches!(self.scheme, Scheme::Ring { .. } | Scheme::Rendezvous),
            "{PLACE}: only a ring and rendezvous hashing take weights, but this is {self}"
        );
        one_each(PLACE, "weight", weights.len(), self.nodes.len());
        for weight in weights {
            positive(PLACE, "weight of each node", *weight);
        }
        self.weights = weights.to_vec();
        self.built("Placement::weights")
    }

    /// Puts the nodes into zones, with one zone number for each node. [`Placement::replicas`] then
    /// uses different zones for the copies of a key as long as there are any.
    ///
    /// # Panics
    /// If the number of zones given is not the number of nodes.
    #[track_caller]
    pub fn zones(mut self, zones: &[usize]) -> Self {
        one_each("Placement::zones", "zone", zones.len(), self.nodes.len());
        self.zones = Some(zones.to_vec());
        self
    }

    /// Chooses another hash function for keys and nodes (default: 0).
    pub fn seed(mut self, seed: u64) -> Self {
        self.seed = seed;
        self.built("Placement::seed")
    }

    /// The placement after one more node has joined. The new node has the next higher number,
    /// weight 1, and the zone with the fewest nodes.
    #[track_caller]
    pub fn join(&self) -> Self {
        let mut more = self.clone();
        more.nodes.push(self.nodes.iter().max().map_or(0, |node| node + 1));
        more.weights.push(1.0);
        if let Some(zones) = &mut more.zones {
            let of = |zone: &usize| zones.iter().filter(|each| *each == zone).count();
            let fewest = zones.iter().copied().min_by_key(|zone| (of(zone), *zone));
            zones.push(fewest.unwrap_or(0));
        }
        more.built("Placement::join")
    }

    /// The placement after this node has left.
    ///
    /// # Panics
    /// If there is no such node, or if it is the only one.
    #[track_caller]
    pub fn leave(&self, node: usize) -> Self {
        let mut less = self.clone();
        let at = self.member("Placement::leave", node);
        less.nodes.remove(at);
        less.weights.remove(at);
        if let Some(zones) = &mut less.zones {
            zones.remove(at);
        }
        less.built("Placement::leave")
    }

    /// The name of the scheme, such as "ring".
    pub fn name(&self) -> &str {
        match &self.scheme {
            Scheme::Ring { .. } => "ring",
            Scheme::Bounded { .. } => "bounded ring",
            Scheme::Jump => "jump",
            Scheme::Rendezvous => "rendezvous",
            Scheme::Maglev { .. } => "Maglev",
            Scheme::Modulo => "modulo",
            Scheme::Custom { name, .. } => name,
        }
    }

    /// The numbers of the nodes, in ascending order.
    pub fn nodes(&self) -> &[usize] {
        &self.nodes
    }

    #[track_caller]
    pub(super) fn member(&self, place: &str, node: usize) -> usize {
        assert!(
            self.nodes.len() > 1,
            "{place}: node {node} cannot leave, because it is the only one; add another node first"
        );
        let at = self.nodes.iter().position(|each| *each == node);
        at.unwrap_or_else(|| {
            panic!("{place}: there is no node {node}; the nodes are {:?}", self.nodes)
        })
    }

    #[track_caller]
    fn of(place: &str, scheme: Scheme, nodes: usize) -> Self {
        assert!(
            nodes >= 1,
            "{place}: there must be at least 1 node, but there are 0; give some, as in \
             Placement::ring(10, 100)"
        );
        let (nodes, weights) = ((0..nodes).collect(), vec![1.0; nodes]);
        Self { scheme, nodes, weights, zones: None, seed: 0, table: Table::Nothing }.built(place)
    }

    #[track_caller]
    fn built(mut self, place: &str) -> Self {
        // Nodes use another seed than keys, so that node k and key k do not get the same hash.
        let hashes = self.nodes.iter().map(|node| both(!self.seed, node.hashed()));
        self.table = match self.scheme {
            Scheme::Ring { virtual_nodes } | Scheme::Bounded { virtual_nodes, .. } => {
                let points =
                    |weight: f64| ((virtual_nodes as f64 * weight).round() as usize).max(1);
                let members =
                    hashes.zip(&self.weights).map(|(hash, weight)| (hash, points(*weight)));
                Table::Ring(Ring::new(&members.collect::<Vec<_>>()))
            }
            Scheme::Maglev { slots } => {
                assert!(
                    slots >= self.nodes.len() && slots > 2,
                    "{place}: the table must have at least 3 slots, and one for each of the {} nodes, \
                     but it has {slots}; use more, such as 65_537",
                    self.nodes.len()
                );
                let orders: Vec<_> = hashes.map(|hash| order(hash, slots)).collect();
                Table::Slots(maglev(&orders, slots))
            }
            Scheme::Rendezvous => {
                let even = self.weights.iter().all(|weight| *weight == self.weights[0]);
                Table::Hashes(hashes.map(scramble).collect(), even)
            }
            Scheme::Jump | Scheme::Modulo | Scheme::Custom { .. } => Table::Nothing,
        };
        self
    }
}

#[track_caller]
fn some_points(place: &str, virtual_nodes: usize) {
    assert!(
        virtual_nodes >= 1,
        "{place}: each node needs at least 1 virtual node, its point on the ring, but has 0; give \
         some, as in Placement::ring(10, 100)"
    );
}

#[track_caller]
fn one_each(place: &str, what: &str, given: usize, nodes: usize) {
    assert!(
        given == nodes,
        "{place}: each of the {nodes} nodes needs a {what}, but {given} are given"
    );
}

/// Written as "ring, 10 nodes, 100 virtual nodes each".
impl fmt::Display for Placement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counted = |count: usize, what: &str| {
            format!("{count} {what}{}", if count == 1 { "" } else { "s" })
        };
        write!(f, "{}, {}", self.name(), counted(self.nodes.len(), "node"))?;
        match &self.scheme {
            Scheme::Ring { virtual_nodes } => {
                write!(f, ", {} each", counted(*virtual_nodes, "virtual node"))
            }
            Scheme::Bounded { virtual_nodes, slack } => {
                let slack = short(*slack, 4);
                write!(f, ", {} each, slack {slack}", counted(*virtual_nodes, "virtual node"))
            }
            Scheme::Maglev { slots } => write!(f, ", {slots} slots"),
            _ => Ok(()),
        }
    }
}

impl fmt::Debug for Placement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_order_of_nodes_is_nothing_to_rings_and_rendezvous() {
        let weights = [1.0, 2.0, 0.5, 3.0];
        for placement in [
            Placement::ring(4, 30),
            Placement::rendezvous(4),
            Placement::ring(4, 30).weights(&weights),
            Placement::rendezvous(4).weights(&weights),
        ] {
            let mut other = placement.clone();
            other.nodes.reverse();
            other.weights.reverse();
            let other = other.built("a test");
            assert_eq!(placement.assign(3000), other.assign(3000), "{placement}");
            let copies =
                |of: &Placement| (0..300).map(|key| of.replicas(key, 3)).collect::<Vec<_>>();
            assert_eq!(copies(&placement), copies(&other), "{placement}");
        }
    }
}
