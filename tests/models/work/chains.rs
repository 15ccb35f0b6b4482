//! Markov chains against closed forms, Gaussian elimination, and sums over spanning trees.

use crate::said::each_says;
use pillars_core::sim::{Rng, linear};
use pillars_work::{ChainError, MarkovChain, erlang_b};

#[track_caller]
fn assert_near(found: f64, exact: f64, relative: f64) {
    assert!((found - exact).abs() <= relative * exact, "{found:e} instead of {exact:e}");
}

/// Births at a constant rate up to `room`, and deaths at the rate for each state.
fn birth_and_death(room: u32, births: f64, deaths: impl Fn(u32) -> f64) -> MarkovChain<u32> {
    MarkovChain::continuous(0, |n| {
        let up = (n < room).then(|| (n + 1, births));
        up.into_iter().chain((n > 0).then(|| (n - 1, deaths(n)))).collect()
    })
}

fn of_matrix(rates: &[Vec<f64>]) -> MarkovChain<usize> {
    MarkovChain::continuous(0, |from| rates[from].iter().copied().enumerate().collect())
}

/// The rates of an irreducible chain: a cycle, and other transitions with this probability. They span `orders` powers
/// of ten.
fn random_rates(random: &mut Rng, size: usize, density: f64, orders: f64) -> Vec<Vec<f64>> {
    let mut rate = |from: usize, to: usize| {
        let exists = to == (from + 1) % size || random.uniform() < density;
        if exists && from != to { 10f64.powf(-orders * random.uniform()) } else { 0.0 }
    };
    (0..size).map(|from| (0..size).map(|to| rate(from, to)).collect()).collect()
}

/// The sum, over all ways to give each state outside `roots` one transition without a cycle, of the product of their
/// rates. With `path`, only those count that lead from its first state to its second.
fn forests(rates: &[Vec<f64>], roots: &[usize], path: Option<(usize, usize)>) -> f64 {
    let size = rates.len();
    let free: Vec<usize> = (0..size).filter(|state| !roots.contains(state)).collect();
    let weight = |mut choice: usize| {
        let mut next: Vec<usize> = (0..size).collect();
        for state in &free {
            (next[*state], choice) = (choice % size, choice / size);
        }
        let end = |state: usize| (0..size).fold(state, |at, _| next[at]);
        let counts = free.iter().all(|state| roots.contains(&end(*state)))
            && path.is_none_or(|(from, to)| end(from) == to);
        if counts { free.iter().map(|state| rates[*state][next[*state]]).product() } else { 0.0 }
    };
    (0..size.pow(free.len() as u32)).map(weight).sum()
}

#[test]
fn rates_twelve_orders_apart_give_the_digits_of_the_tree_theorem() {
    let mut random = Rng::new(1, 0, "stiff chains");
    for case in 0..60 {
        let size = 3 + case % 4;
        let rates = random_rates(&mut random, size, 0.5, 12.0);
        let chain = of_matrix(&rates);

        let trees: Vec<f64> = (0..size).map(|root| forests(&rates, &[root], None)).collect();
        for (found, weight) in chain.stationary().unwrap().probabilities().iter().zip(&trees) {
            assert_near(*found, weight / trees.iter().sum::<f64>(), 1e-12);
        }

        let last = size - 1;
        let spent = |state: usize| forests(&rates, &[state, last], Some((0, state)));
        let time = (0..last).map(spent).sum::<f64>() / trees[last];
        assert_near(chain.time_until(|state| state == last).unwrap(), time, 1e-12);

        let mut absorbing = rates.clone();
        absorbing[1].fill(0.0);
        let first =
            forests(&rates, &[1, last], Some((0, last))) / forests(&rates, &[1, last], None);
        let found = of_matrix(&absorbing).probability_of_reaching(|state| state == last);
        assert_near(found.unwrap(), first, 1e-12);
    }
}

#[test]
fn sparse_and_dense_chains_agree_with_gaussian_elimination() {
    let mut random = Rng::new(2, 0, "large chains");
    for (case, density) in [0.002, 0.01, 0.05, 1.0].into_iter().cycle().take(16).enumerate() {
        let size = 20 + 12 * case;
        let mut rates = random_rates(&mut random, size, density, 1.0);
        // Two states that are linked with all others.
        for state in (2..size).filter(|_| case % 3 == 0) {
            (rates[state][0], rates[1][state]) = (0.1, 0.2);
        }
        let balance = |to: usize| {
            let mut row: Vec<f64> = rates.iter().map(|from| from[to]).chain([0.0]).collect();
            row[to] = -rates[to].iter().sum::<f64>();
            row
        };
        let exact = linear::solve((1..size).map(balance).chain([vec![1.0; size + 1]]).collect());
        let found = of_matrix(&rates).stationary().unwrap();
        for (found, exact) in found.probabilities().iter().zip(exact.unwrap()) {
            assert_near(*found, exact, 1e-8);
        }
    }
}

#[test]
fn probabilities_may_span_more_than_the_range_of_f64() {
    for (load, usual) in [(0.1, 0), (10.0, 5000)] {
        let queue = birth_and_death(5000, load, |_| 1.0).stationary().unwrap();
        assert_near(queue.probability(usual), 0.9, 1e-12);
        assert_near(queue.probability(usual.abs_diff(250)), 0.9e-250, 1e-11);
    }
    let lines = birth_and_death(3000, 2900.0, f64::from).stationary().unwrap();
    assert_near(lines.probability(3000), erlang_b(3000, 2900.0).unwrap(), 1e-10);
    // Two wells, between which the chain passes once in 1e1000 steps.
    let wells = MarkovChain::continuous(0, |n: i32| {
        let rate = |to: i32| if to.abs() > n.abs() { 10.0 } else { 1.0 };
        [n - 1, n + 1].into_iter().filter(|to| to.abs() <= 1000).map(|to| (to, rate(to))).collect()
    });
    assert_near(wells.stationary().unwrap().probability(-1000), 0.45, 1e-11);
    assert_near(wells.probability_of_reaching(|n| n == 1000).unwrap(), 1.0, 1e-15);
    assert_eq!(wells.time_until(|n| n == 1000), Err(ChainError::Overflow));
}

#[test]
fn two_queues_in_tandem_have_the_product_form() {
    let tandem = MarkovChain::continuous((0, 0), |(first, second): (u32, u32)| {
        let arrival = (first < 99).then(|| ((first + 1, second), 1.0));
        let passing = (first > 0 && second < 99).then(|| ((first - 1, second + 1), 2.0));
        let leaving = (second > 0).then(|| ((first, second - 1), 4.0));
        [arrival, passing, leaving].into_iter().flatten().collect()
    });
    assert_eq!(tandem.states().len(), 10_000);
    let stationary = tandem.stationary().unwrap();
    assert_near(stationary.probability((3, 2)), 0.5f64.powi(4) * 0.75 / 16.0, 1e-12);
    assert_near(stationary.mean(|(first, second)| f64::from(first + second)), 4.0 / 3.0, 1e-12);
}

#[test]
fn three_replicas_lose_their_quorum_after_the_time_of_the_closed_form() {
    for failures in [1.0, 1e-3, 1e-9] {
        let store = MarkovChain::continuous(3, |up: u32| match up {
            3 => vec![(2, 3.0 * failures)],
            2 => vec![(1, failures), (3, 1.0), (1, failures), (0, 0.0)],
            _ => vec![],
        });
        assert_eq!(store.states(), [1, 2, 3]);
        let exact = (5.0 * failures + 1.0) / (6.0 * failures * failures);
        assert_near(store.time_to_absorption().unwrap(), exact, 1e-13);
        assert_eq!(store.stationary().unwrap().probabilities(), [1.0, 0.0, 0.0]);
        assert_eq!(store.time_until(|up| up == 3), Ok(0.0));
    }
}

#[test]
fn a_chain_in_discrete_time_counts_the_steps_in_which_it_stays() {
    // The length of the current run of heads: three in a row take 14 tosses.
    let coin = MarkovChain::discrete(0, |heads: u32| match heads {
        3 => vec![(3, 1.0)],
        _ => vec![(0, 0.5), (heads + 1, 0.5)],
    });
    assert_near(coin.time_to_absorption().unwrap(), 14.0, 1e-14);
    assert_near(coin.after(4).unwrap().probability(3), 3.0 / 16.0, 1e-14);

    let periodic = MarkovChain::discrete(false, |on: bool| vec![(!on, 1.0)]);
    assert_eq!(periodic.stationary().unwrap().probabilities(), [0.5, 0.5]);
    assert_eq!(periodic.after(1001).unwrap().probabilities(), [0.0, 1.0]);
}

#[test]
fn the_distribution_at_a_time_is_that_of_the_closed_form() {
    // M/M/∞ from empty: Poisson with a mean that rises towards the load.
    let servers = birth_and_death(80, 5.0, f64::from);
    for time in [0.0f64, 0.01, 1.0, 100.0] {
        let mean = 5.0 * (1.0 - (-time).exp());
        let now = servers.after(time).unwrap();
        assert_near(now.probability(2), mean * mean / 2.0 * (-mean).exp(), 1e-9);
    }
    assert_eq!(servers.after(1e12), Err(ChainError::TooLong));
}

#[test]
fn a_question_without_an_answer_gets_the_reason() {
    let fork = MarkovChain::discrete("start", |state| match state {
        "start" => vec![("ping", 0.25), ("stop", 0.75)],
        "ping" => vec![("pong", 1.0)],
        "pong" => vec![("ping", 1.0)],
        _ => vec![],
    });
    let said = fork.stationary().unwrap_err().to_string();
    assert!(said.contains("neither of the states \"ping\" and \"stop\" leads to"), "{said}");
    assert_eq!(fork.time_to_absorption(), Err(ChainError::NeverArrives("\"ping\"".to_owned())));
    assert_eq!(fork.time_until(|state| state == "end"), Err(ChainError::NoSuchState));
    assert_eq!(fork.probability_of_reaching(|state| state == "end"), Ok(0.0));
    assert_eq!(fork.probability_of_reaching(|state| state == "pong"), Ok(0.25));
    let endless = birth_and_death(3, 1.0, |_| 1.0);
    assert_eq!(endless.time_to_absorption(), Err(ChainError::NoAbsorbingState));

    // One machine changes so rarely that a wrong share of its two states would leave every state almost in balance.
    let rates = |machine| if machine == 0 { (1e-13, 3e-13) } else { (0.5, 1.0) };
    assert_eq!(machines(15, rates).stationary(), Err(ChainError::TooLarge));
}

/// Independent machines, each with its rates of failure and of repair. A state has a bit for each machine that is down.
fn machines(count: u32, rates: impl Fn(u32) -> (f64, f64)) -> MarkovChain<u32> {
    let rate = |down: u32, at| if down >> at & 1 == 1 { rates(at).1 } else { rates(at).0 };
    MarkovChain::continuous(0, |down| {
        (0..count).map(|at| (down ^ 1 << at, rate(down, at))).collect()
    })
}

#[test]
fn iteration_gives_even_the_rarest_states_of_many_machines_their_digits() {
    let all: [fn(u32) -> (f64, f64); 3] = [
        |machine| (0.01 * f64::from(machine + 1), 1.0),
        |machine| (1e-20, 1.0 + f64::from(machine)),
        |machine| (10f64.powi(machine as i32 % 4), 0.3),
    ];
    for rates in all {
        let found = machines(14, rates).stationary().unwrap();
        for down in 0..1 << 14 {
            let share = |at| {
                let (failure, repair) = rates(at);
                (if down >> at & 1 == 1 { failure } else { repair }) / (failure + repair)
            };
            assert_near(found.probability(down), (0..14).map(share).product(), 1e-8);
        }
    }
}

#[test]
fn iteration_agrees_with_the_product_form_of_a_closed_network() {
    for services in [[1.0, 1.1, 1.2, 1.3], [50.0, 1.0, 3.0, 0.2]] {
        let ring = MarkovChain::continuous([60_u8, 0, 0, 0], |queues| {
            let serve = |at: usize| {
                let mut next = queues;
                next[at] -= 1;
                next[(at + 1) % 4] += 1;
                (next, services[at])
            };
            (0..4).filter(|at| queues[*at] > 0).map(serve).collect()
        });
        let weight = |queues: &[u8; 4]| -> f64 {
            queues
                .iter()
                .zip(services)
                .map(|(jobs, rate)| f64::powi(rate, -i32::from(*jobs)))
                .product()
        };
        let total: f64 = ring.states().iter().map(weight).sum();
        let found = ring.stationary().unwrap();
        for queues in ring.states().iter() {
            assert_near(found.probability(*queues), weight(queues) / total, 1e-8);
        }
    }
}

#[test]
fn iteration_finds_the_time_until_a_rare_event() {
    let by_count = birth_and_death_of_machines(15);
    for down in [3, 9, 15] {
        let found = machines(15, |_| (0.02, 1.0)).time_until(|it| it.count_ones() == down);
        assert_near(found.unwrap(), by_count.time_until(|it| it == down).unwrap(), 1e-7);
    }
}

/// The same machines, of which only the number that are down is known.
fn birth_and_death_of_machines(count: u32) -> MarkovChain<u32> {
    MarkovChain::continuous(0, |down| {
        let failure = (down < count).then(|| (down + 1, 0.02 * f64::from(count - down)));
        failure.into_iter().chain((down > 0).then(|| (down - 1, f64::from(down)))).collect()
    })
}

#[test]
fn bad_transitions_are_refused_with_their_states() {
    let rate = |rate: f64| -> Box<dyn Fn()> {
        Box::new(move || drop(MarkovChain::continuous(0, |n: u8| vec![(1 - n, rate)])))
    };
    let flips = |p: f64| MarkovChain::discrete(0, move |n: u8| vec![(1 - n, p)]);
    each_says([
        (rate(-0.5), "the rate from the state 0 to 1 is -0.5"),
        (rate(f64::NAN), "is NaN"),
        (rate(f64::INFINITY), "is inf"),
        (Box::new(move || drop(flips(0.9))), "from the state 0 add up to 0.9"),
        (Box::new(move || _ = flips(1.0).stationary().unwrap().probability(2)), "the state 2"),
        (Box::new(move || drop(flips(1.0).after(1.5))), "whole steps"),
        (Box::new(move || drop(flips(1.0).after(-1))), "MarkovChain::after"),
        (Box::new(|| drop(birth_and_death(u32::MAX, 1.0, |_| 2.0))), "more than 200,000 states"),
    ]);
}

#[tier::full(library)]
fn an_endless_chain_whose_states_grow_is_refused_in_a_short_sentence() {
    let endless = || {
        MarkovChain::continuous(Vec::<u32>::new(), |queue| vec![([&queue[..], &[1]].concat(), 1.0)])
    };
    let said = *std::panic::catch_unwind(endless).unwrap_err().downcast::<String>().unwrap();
    assert!(
        said.contains("250,000,000 bytes in its states") && said.contains("truncate it"),
        "{said:.300}"
    );
    assert!(said.len() < 300, "{said:.300}");
}
