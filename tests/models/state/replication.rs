//! Copies of data: finding where they differ, against theory.

use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_state::placement::MerkleTree;

/// What is called, and what it is to say.
type Case = (Box<dyn Fn()>, &'static str);

#[test]
fn trees_exchange_what_theory_says() {
    for (fan_out, depth, keys, differing) in [
        (2, 10, 5000, 5),
        (16, 3, 20_000, 20),
        (16, 2, 5000, 300),
        (4, 0, 100, 1),
        (64, 2, 3000, 0),
    ] {
        let tree = MerkleTree::new(fan_out, depth);
        let (run, mean) = (tree.simulate(keys, differing, 40, 23), tree.expected(keys, differing));
        for (what, simulated, expected) in [
            ("hashes", run.hashes, mean.hashes),
            ("items", run.items, mean.items),
            ("bytes", run.bytes, mean.bytes),
        ] {
            let gap = simulated.error_within(0.1, expected);
            let same = (simulated.mean - expected).abs() < 1e-6;
            assert!(gap < 2.5 || same, "{fan_out}^{depth}, {what}: {simulated} and {expected}");
        }
        assert_eq!(run.everything, mean.everything);
    }
    let tree = MerkleTree::new(16, 4);
    let saved = tree.expected(1_000_000, 10);
    assert!(saved.bytes < saved.everything / 10_000.0, "{saved:?}");
    // If all differ, a tree costs more than it saves.
    let all = tree.expected(1_000_000, 1_000_000);
    assert!(all.bytes > all.everything);
}

#[test]
fn any_number_of_threads_gives_the_same_bytes() {
    let all = || format!("{:?}", MerkleTree::new(4, 3).simulate(500, 9, 6, 1));
    let with = |threads| {
        rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap().install(all)
    };
    assert_eq!(with(1), with(3));
}

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    let cases: Vec<Case> = vec![
        (Box::new(|| _ = MerkleTree::new(1, 3)), "the fan-out must be at least 2"),
        (Box::new(|| _ = MerkleTree::new(16, 30)), "at most 2^24"),
        (Box::new(|| _ = MerkleTree::new(2, 3).expected(5, 6)), "of 5 keys 6 are to"),
    ];
    each_says(cases);
}
