// Plays a board at random, and compares its goal with a second statement of it after each move. These statements read only
// what the player sees: the words of the calls and of the cards.

/// The moves in which a call began and ended, and its words.
#[derive(Clone)]
struct SeenCall {
    began: usize,
    ended: usize,
    words: String,
}

type SecondGoal = fn(&[SeenCall], &Replay) -> bool;

/// The number of games that were won.
fn won_at_random(start: Replay, games: u64, second: SecondGoal) -> usize {
    let is_won = |game: &u64| {
        let (mut run, mut calls) = (start.clone(), Vec::<SeenCall>::new());
        let mut random = Rng::new(5, *game, "moves");
        // In each game, some kinds of message are slow on some links.
        let is_slow = |line: &str| Rng::new(5, *game, line.split('(').next().unwrap()).below(3) == 0;
        for turn in 0..70 {
            let weight = |line: &str| match line {
                _ if run.steps().iter().any(|it| it == line) && line.contains("receives") => 1,
                _ if line.contains("misses") => 1,
                _ if line.contains("crashes") => 4,
                _ if line.contains("times out") || line.contains("gets request") => 15,
                _ if line.contains("receives") && is_slow(line) => 1,
                _ => 300,
            };
            let moves = run.possible().into_iter().flat_map(|it| vec![it.line.clone(); weight(&it.line)]);
            let moves: Vec<String> = moves.collect();
            if moves.is_empty() {
                break;
            }
            run = run.then(&moves[random.below(moves.len())]);

            for (at, words) in run.operations().into_iter().enumerate() {
                if at == calls.len() {
                    calls.push(SeenCall { began: turn, ended: turn, words });
                } else if calls[at].words != words {
                    calls[at] = SeenCall { ended: turn, words, ..calls[at] };
                }
            }
            assert_eq!(run.reaches_goal(), second(&calls, &run), "{run}");
            if run.reaches_goal() {
                return true;
            }
        }
        false
    };
    (0..games).filter(is_won).count()
}

fn one_after(calls: &[SeenCall], first: &str, second: &str) -> bool {
    let with = |end| calls.iter().filter(move |it| it.words.ends_with(end));
    with(first).any(|one| with(second).any(|other| one.ended < other.began))
}

fn two_answers(calls: &[SeenCall], _: &Replay) -> bool {
    let answers = calls.iter().filter_map(|it| it.words.rsplit(' ').next()?.parse::<i64>().ok());
    BTreeSet::from_iter(answers).len() > 1
}

/// A leader lacks an acknowledged write, and at most one node would ignore it.
fn leads_without(calls: &[SeenCall], run: &Replay) -> bool {
    let nodes = Vec::from_iter(run.nodes().into_iter().filter(|it| it.is_up));
    let term = |label: &str| label.rsplit(' ').next().unwrap().parse::<u64>().unwrap();
    let values = calls.iter().filter_map(|it| it.words.strip_suffix(" → ok")?.rsplit(' ').next());
    nodes.iter().any(|node| {
        node.label.starts_with("Leader")
            && values.clone().any(|value| !node.fields.contains(&format!("Write({value})")))
            && nodes.iter().filter(|it| term(&it.label) > term(&node.label)).count() < 2
    })
}
