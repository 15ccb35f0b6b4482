use crate::*;
use pillars_state::placement::{MerkleTree, Placement};
use pillars_state::quorum::{Node, QuorumSystem, majority};
use std::collections::BTreeMap;

fn words(diagram: &Diagram) -> String {
    diagram.bundle().text("text/plain").unwrap().to_owned()
}

#[test]
fn a_ring_tells_who_owns_what() {
    let ring = Placement::ring(3, 2);
    let drawn = Diagram::ring("Three nodes", &ring, &["ann", "bob"]);
    let told = words(&drawn);
    assert!(told.starts_with("Three nodes. A ring with 6 points; node 0 owns "), "{told}");
    for key in ["ann", "bob"] {
        assert!(told.contains(&format!("{key} on node {}", ring.node_of(key))), "{told}");
    }
}

#[test]
fn a_merkle_tree_names_the_keys_that_differ() {
    let a: BTreeMap<u64, u64> = (0..40).map(|key| (key, 1)).collect();
    let mut b = a.clone();
    b.insert(7, 2);
    let told = words(&Diagram::merkle("Two replicas", &MerkleTree::new(2, 3), &a, &b));
    assert!(told.contains("Of 15 hashes 7 are compared. Differences: key 7."), "{told}");
}

#[test]
fn quorums_show_where_they_meet() {
    let system = QuorumSystem::symmetric(majority(Node::numbered(3))).unwrap();
    let told = words(&Diagram::quorums("Majorities", &system));
    assert!(told.contains("In common: ") && !told.contains("In common: none"), "{told}");
    let sets = [("read", &[0][..]), ("write", &[1, 2])];
    let told = words(&Diagram::sets("They miss each other", &["a", "b", "c"], &sets));
    assert!(told.contains("read: a; write: b and c. In common: none."), "{told}");
}

#[test]
#[should_panic(
    expected = "Diagram::sets: the 2 nodes are numbered from 0, but the set `read` contains a larger number"
)]
fn a_set_names_nodes_that_there_are() {
    Diagram::sets("", &["a", "b"], &[("read", &[2])]);
}

#[test]
fn only_a_committed_entry_has_a_thick_border() {
    let thick_borders = |is_committed| {
        let log = vec![pillars_core::log_entry::LogEntry { term: 1, is_committed }];
        let svg = crate::figure::svg(&Diagram::logs("One entry", &[log]));
        svg.matches("stroke-width=\"4\"").count()
    };
    assert_eq!([true, false].map(thick_borders), [1, 0]);
}

#[test]
fn a_loop_begins_again() {
    let told = words(&Diagram::cycle("A storm", &["late", "again", "more"]));
    assert_eq!(told, "A storm. A loop: late, then again, then more, and again from the beginning.");
}
#[test]
fn a_relation_tells_what_belongs_to_each_item_on_the_right() {
    let told = words(&Diagram::relation("Needs", &[("b", "x"), ("a", "y"), ("a", "x")]));
    assert_eq!(told, "Needs. x: b and a. y: a.");
}

#[test]
fn a_grid_tells_its_rows_and_what_two_sets_share() {
    let sets: [(&str, &[&str]); 2] = [("read", &["a", "b"]), ("write", &["b", "d"])];
    let told = words(&Diagram::grid("A grid", &[["a", "b"], ["c", "d"]], sets));
    assert_eq!(told, "A grid. Rows: a b; c d. read: a and b; write: b and d. In common: b.");
}

#[test]
#[should_panic(expected = "the set `write` names `z`, which is in no row")]
fn a_grid_refuses_a_stranger() {
    Diagram::grid("", &[["a"]], [("read", &["a"]), ("write", &["z"])]);
}

#[test]
fn a_lookup_tells_its_path() {
    let told = words(&Diagram::lookup("Hops", 16, &[1, 5, 9], &[1, 9], 14));
    assert!(told.ends_with("nodes at 1, 5 and 9. The lookup of 14 visits 1 and 9."), "{told}");
}

#[test]
#[should_panic(expected = "the ring has 0 positions from 0, so 3 is not on it")]
fn a_lookup_refuses_a_key_beyond_the_ring() {
    Diagram::lookup("", 0, &[], &[], 3);
}
