//! What the stores have in common that spread their data by gossip.

use pillars_protocol::tools::actor::{Actor, Context};

/// The default time between two rounds of gossip, in milliseconds.
pub const GOSSIP: f64 = 50.0;

/// A random node other than this one, if there is any.
pub fn any_other(cx: &mut Context<impl Actor>) -> Option<usize> {
    let (node, nodes) = (cx.node(), cx.nodes());
    (nodes > 1).then(|| (node + 1 + cx.choose(nodes - 1)) % nodes)
}
