//! The steps of a Dynamo replica, message by message.

use pillars_core::sim::Rng;
use pillars_state::protocols::{Dynamo, DynamoMessage};
use pillars_tools::cluster::{Outbox, Replica, Request};
use pillars_tools::consistency::{KeyValueCall, RegisterReply};

#[test]
fn a_read_returns_the_newest_version_and_repairs_the_nodes_that_lack_it() {
    let (old, new) = ((1.0, 0, 7), (2.0, 1, 8));
    for (mut replica, repaired) in
        [(Dynamo::new(3, 2, 2), vec![0, 2]), (Dynamo::new(3, 2, 2).without_repair(), vec![])]
    {
        let mut out = Outbox::outside(0, 3, Rng::new(1, 0, "test"));
        replica.call(Request::numbered(1), KeyValueCall::read(0), &mut out);
        assert_eq!(out.take().sends.len(), 3);
        // Node 2 answers after the read has its quorum.
        for (from, version) in [(0, Some(old)), (1, Some(new)), (2, None)] {
            replica.message(from, DynamoMessage::Tell { operation: 0, version }, &mut out);
        }
        let step = out.take();
        assert_eq!(step.replies, [(Request::numbered(1), RegisterReply::Value(Some(8)))]);
        let repair = |node| (node, DynamoMessage::Hand { versions: vec![(0, new)] });
        assert_eq!(step.sends, repaired.into_iter().map(repair).collect::<Vec<_>>());
    }
}
