use super::game::{Game, Move};
use super::news::news;
use super::test_cell::{literal, test_cell};
use super::turns::wanted;
use crate::runs::tests::{TWO_LEADERS, election, is_up};
use serde_json::{Value, json};

fn take(game: &mut Game, line: &str) {
    let step = game.now.possible.iter().position(|it| it.line == line).unwrap();
    game.make(&Move::Take(step)).unwrap();
}

fn times_out(game: &mut Game, node: usize) {
    take(game, &format!("node {node} times out: Timeout"));
}

/// The branch, the step, and the length of each branch.
fn place(game: &Game) -> (usize, usize, Vec<usize>) {
    (game.branch, game.at(), game.branches.iter().map(|it| it.steps().len()).collect())
}

fn offers(game: &Game) -> Vec<Value> {
    news(game, 0, 0)["offers"].as_array().unwrap().clone()
}

#[test]
fn another_step_after_an_undo_keeps_the_old_branch() {
    let mut game = Game::new(&election(3).replay(""));
    [0, 1, 2].into_iter().for_each(|node| times_out(&mut game, node));
    game.make(&Move::GoTo(1)).unwrap();
    times_out(&mut game, 2);
    assert_eq!((place(&game), game.fork(1)), ((1, 2, vec![3, 2]), Some((0, 1))));

    // A step that another branch has taken leads into that branch.
    game.make(&Move::GoTo(1)).unwrap();
    times_out(&mut game, 1);
    assert_eq!(place(&game), (0, 2, vec![3, 2]));
    game.make(&Move::GoTo(3)).unwrap();
    assert_eq!(game.now.run.steps()[2], "node 2 times out: Timeout");

    game.make(&Move::Switch(1)).unwrap();
    times_out(&mut game, 0);
    assert_eq!(place(&game), (1, 3, vec![3, 3]));
}

#[test]
fn moves_beyond_the_ends_stay_within_the_game() {
    let mut game = Game::new(&election(3).replay(TWO_LEADERS));
    let moves = [(Move::GoTo(9), 8), (Move::Switch(5), 8), (Move::GoTo(0), 0), (Move::Deliver, 0)];
    for (wanted, at) in moves.into_iter().chain([(Move::GoTo(usize::MAX), 8)]) {
        game.make(&wanted).unwrap();
        assert_eq!((place(&game), game.now.run.holds()), ((0, at, vec![8]), at < 8));
    }
    assert!(game.make(&Move::Take(0)).unwrap_err().contains("is not possible here"));
}

#[test]
fn a_click_from_an_earlier_turn_is_void() {
    let written = |text: &str| wanted(&json!({ "value": text }), 4);
    assert_eq!(written(r#"{"take": 2, "turn": 4}"#), Some(Move::Take(2)));
    for void in [r#"{"take": 2, "turn": 3}"#, r#"{"deliver": 3}"#, r#"{"step": -1}"#, "{"] {
        assert_eq!(written(void), None, "{void}");
    }
}

#[test]
fn delivering_all_continues_the_branch_that_has_delivered_some() {
    let mut game = Game::new(
        &election(3).replay("node 0 times out: Timeout\nnode 1 receives from node 0: Ask"),
    );
    game.make(&Move::GoTo(1)).unwrap();
    game.make(&Move::Deliver).unwrap();
    assert_eq!((place(&game), game.can_deliver()), ((0, 5, vec![5]), false));
}

#[test]
fn each_offer_belongs_to_its_node_and_to_its_message() {
    let mut game = Game::new(&election(3).replay(&"node 0 times out: Timeout\n".repeat(20)));
    (1..=8).for_each(|term| take(&mut game, &format!("node 1 receives from node 0: Ask({term})")));
    take(&mut game, "node 2 crashes");
    let flights = news(&game, 0, 0)["film"]["flights"].clone();
    assert!(offers(&game).iter().any(|it| it["text"] == "Cut off"));
    for (offer, step) in offers(&game).iter().zip(&game.now.possible) {
        assert_eq!((&offer["lane"], &offer["line"]), (&json!(step.node), &json!(step.line)));
        let named = offer["flights"].as_array().unwrap();
        assert_eq!(named.len(), usize::from(offer["group"] == "In flight"), "{offer}");
        for flight in named.iter().map(|it| &flights[it.as_u64().unwrap() as usize]) {
            assert!(
                flight["to"] == step.node && step.line.ends_with(flight["text"].as_str().unwrap())
            );
        }
    }
}

#[test]
fn any_node_of_a_large_system_can_be_brought_into_the_picture() {
    let mut game = Game::new(&election(14).replay(""));
    let is_shown = |game: &Game| offers(game).iter().any(|it| it["line"] == "node 13 crashes");
    assert!(!is_shown(&game) && news(&game, 0, 0)["others"][1] == json!([13, "node 13"]));
    game.make(&Move::Show(13)).unwrap();
    assert!(is_shown(&game));
}

#[test]
fn the_test_cell_quotes_any_schedule() {
    let cell = test_cell(&election(3).replay(TWO_LEADERS));
    assert!(cell.contains("\nlet run = system.replay(r#\"\n    node 0 times out: Timeout\n"));
    assert!(
        cell.ends_with("keeps the promise “one leader in a term”.\", run.broken().is_none());"),
        "{cell}"
    );
    assert_eq!(literal(""), "r#\"\n\"#");
    assert_eq!(literal("a \"## \\ é\nb"), "r###\"\n    a \"## \\ é\n    b\n\"###");
    assert_eq!(literal("\"a\rb\u{202e}\\"), "\"\n    \\\"a\\rb\\u{202e}\\\\\n\"");
    assert!(literal(&format!("\"{}", "#".repeat(255))).starts_with('"'));
}

#[test]
fn a_board_says_when_its_goal_is_reached() {
    let system = election(3).goal("node 1 is down", |nodes, _| !is_up(nodes, 1));
    let mut game = Game::new(&system.replay(""));
    let said = |game: &Game| crate::runs::verdict(&game.now.run);
    assert!(said(&game).contains("? The goal “node 1 is down” is not reached yet."));
    take(&mut game, "node 1 crashes");
    assert!(said(&game).contains("⚑ The goal “node 1 is down” is reached."));
    assert!(test_cell(&game.now.run).ends_with("run.reaches_goal());"));
    game.make(&Move::GoTo(0)).unwrap();
    assert!(said(&game).contains("not reached yet"));
}
