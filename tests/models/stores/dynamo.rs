//! The steps of a Dynamo replica, message by message.

use pillars_protocol::tools::actor::System;
use pillars_protocol::tools::actor::runtime::{Event, Output, Surroundings, Value};
use pillars_protocol::tools::cluster::Request;
use pillars_protocol::tools::consistency::{KeyValueCall, RegisterReply};
use pillars_stores::{Dynamo, DynamoMessage};

#[test]
fn a_read_returns_the_newest_version_and_repairs_the_nodes_that_lack_it() {
    let (old, new) = ((1.0, 0, 7), (2.0, 1, 8));
    for (replica, repaired) in
        [(Dynamo::new(3, 2, 2), vec![0, 2]), (Dynamo::new(3, 2, 2).without_repair(), vec![])]
    {
        // Node 3 coordinates a read of a key whose homes are the other three.
        let (_, mut node) = System::of(4, move |_| replica.clone()).unstarted().remove(3);
        let mut handle = |event| {
            let mut outputs = vec![];
            node.handle(event, &mut Surroundings::default(), &mut outputs);
            outputs
        };
        handle(Event::Start);
        let read = Event::Request(Request::numbered(1), Value::new(KeyValueCall::read(0)));
        assert_eq!(handle(read).len(), 3);

        // Node 2 answers after the read has its quorum.
        let (mut replies, mut sends) = (vec![], vec![]);
        for (from, version) in [(0, Some(old)), (1, Some(new)), (2, None)] {
            let tell = Value::new(DynamoMessage::Tell { operation: 0, version });
            for output in handle(Event::Message(from, tell)) {
                match output {
                    Output::Reply(request, reply) => replies.push((request, reply.get().unwrap())),
                    Output::Send(to, message) => sends.push((to, message.get().unwrap())),
                    other => panic!("{other:?}"),
                }
            }
        }
        assert_eq!(replies, [(Request::numbered(1), RegisterReply::Value(Some(8)))]);
        let repair = |node| (node, DynamoMessage::Hand { versions: vec![(0, new)] });
        assert_eq!(sends, repaired.into_iter().map(repair).collect::<Vec<_>>());
    }
}
