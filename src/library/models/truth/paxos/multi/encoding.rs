//! The encoding of a replica, which the checkers and real processes need.

use super::{Leadership, MultiPaxos, Proposal, Role, WaitingCall};
use pillars_tools::encoded;

encoded! {
    struct MultiPaxos {
        flaw, quorums, heartbeat, timeout, promised, accepted, chosen, store, round, asked,
        waiting, proposal_times, forwarding_times, decided, missing, role, leader
    }
}
encoded! { struct WaitingCall { request, call, forwarded } }
encoded! { enum Role { Follower, Candidate { ballot, promises, found }, Leader(Leadership) } }
encoded! { struct Proposal { command, votes, unanswered } }
encoded! { struct Leadership { ballot, next, open, known } }
