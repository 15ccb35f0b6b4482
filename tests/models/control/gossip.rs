//! Gossip against exact chains and recursions.

use crate::columns::Named as _;
use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_control::Gossip;

fn near(a: f64, b: f64, relative: f64) -> bool {
    (a - b).abs() <= relative * b.abs()
}

#[test]
fn gossip_takes_as_many_rounds_as_its_chain() {
    for gossip in [
        Gossip::push(2),
        Gossip::push(10),
        Gossip::push(150),
        Gossip::pull(60),
        Gossip::push_pull(100),
        Gossip::push(40).fan_out(2),
        Gossip::push_pull(40).loss(0.3),
        Gossip::pull(30).fan_out(3).loss(0.5),
        Gossip::push(60).down(20),
        Gossip::push_pull(60).down(30).informed(10),
        Gossip::pull(60).informed(59),
    ] {
        let exact = gossip.exact_rounds().unwrap();
        let found = gossip.spread(600, 21).rounds;
        assert!(found.precise_error(exact) < 2.2, "{found} and {exact}");
    }
    // By hand: of three, push, the second round is the first in two to reach the last by one of two.
    // One knows: 1 round. Two know: each reaches the third with 1/2, together 3/4.
    assert!(near(Gossip::push(3).exact_rounds().unwrap(), 1.0 + 4.0 / 3.0, 1e-12));
    // Pittel: log2 n + ln n + O(1), and the constant does not grow.
    for nodes in [100, 400] {
        let gossip = Gossip::push(nodes);
        let over = gossip.exact_rounds().unwrap() - gossip.pittel();
        assert!((-0.5..1.5).contains(&over), "{nodes}: {over}");
    }
    let large = Gossip::push(4000);
    let over = large.spread(40, 22).rounds.mean - large.pittel();
    assert!((-0.5..1.5).contains(&over), "{over}");
    // Push-pull is fastest, and near log3 n.
    let fast = Gossip::push_pull(4000);
    let rounds = fast.spread(40, 23).rounds.mean;
    assert!(rounds > fast.karp() && rounds < fast.karp() + 6.0, "{rounds}, {}", fast.karp());
    let spread = Gossip::push(100).spread(50, 24);
    assert!(spread.known.is_sorted() && spread.known[0] == 0.01);
    assert_eq!(*spread.known.last().unwrap(), 1.0);
    assert_eq!(spread.columns().column("known"), spread.known);
}

#[test]
fn who_still_has_to_hear_grows_fewer_as_the_recursion_says() {
    for gossip in [Gossip::push(4000), Gossip::pull(4000), Gossip::push_pull(4000)] {
        for gossip in [gossip.clone(), gossip.down(1000).loss(0.1).fan_out(2)] {
            let gossip = gossip.informed(1500);
            let (known, theory) = (gossip.spread(20, 25).known, gossip.recursion(4));
            for (round, (known, theory)) in known.iter().zip(&theory).enumerate() {
                assert!((known - theory).abs() < 0.003, "{round}: {known} and {theory}");
            }
        }
    }
    // Demers and others: near the end a push leaves 1 of e, a pull the square.
    let left = |gossip: Gossip| 1.0 - gossip.informed(990).recursion(1)[1];
    assert!(near(left(Gossip::push(1000)), 0.01 / std::f64::consts::E, 0.02));
    assert!(near(left(Gossip::pull(1000)), 1e-4, 1e-9));
}

#[test]
fn any_number_of_threads_gives_the_same_bytes() {
    let all = || -> Vec<String> { vec![format!("{:?}", Gossip::push_pull(30).spread(6, 1))] };
    let with = |threads| {
        rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap().install(all)
    };
    assert_eq!(with(1), with(2));
}

/// What is called, and what it is to say.
type Case = (Box<dyn Fn()>, &'static str);

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    let cases: Vec<Case> = vec![
        (Box::new(|| _ = Gossip::push(1)), "must be at least 2, but it is 1"),
        (Box::new(|| _ = Gossip::push(5).peers(|_, _, _| 9).spread(2, 1)), "but it is 9"),
        (
            Box::new(|| _ = Gossip::push(5).peers(|_, me, _| me).spread(2, 1)),
            "had not heard the news",
        ),
        (Box::new(|| _ = Gossip::push(5).down(4)), "at least 2 must be up, but 4 are down"),
        (Box::new(|| _ = Gossip::push(5).down(2).informed(4)), "from 1 to 3 nodes can know the"),
    ];
    each_says(cases);
}
