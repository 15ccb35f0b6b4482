//! What the picture of a board is told after each move: the film of the branch, and the steps that are possible.
//! `chart/stepper/screen/board.js` describes the form.

use super::game::Game;
use crate::chart::stepper::{Film, Recorded as _};
use crate::text::{counted, cut, printable};
use pillars_models::tools::actor::{NextStep, NodeView, StepKind};
use serde_json::{Value, json};

/// The most characters on a button, and in its tooltip.
const BUTTON: usize = 90;
const TOOLTIP: usize = 1000;

/// `turn` counts the moves, and `version` those after which the picture goes to the game's place.
pub fn news(game: &Game, turn: usize, version: usize) -> Value {
    let branch = &game.branches[game.branch];
    let film = branch.stepper().at_end().with_node(game.chosen).film();
    let at = film.steps.iter().rposition(|it| it.time <= game.at() as f64).unwrap_or(0);
    let nodes = game.now.run.nodes();
    let offers: Vec<Value> =
        game.now.possible.iter().map(|it| offer(game, it, &nodes, &film, at)).collect();
    let others = nodes.iter().enumerate().filter(|(node, _)| film.lanes.node(*node).is_none());
    json!({
        "turn": turn,
        "version": version,
        "film": film.json(),
        "at": at,
        "offers": offers,
        "canDeliver": game.can_deliver(),
        "left": game.left.len(),
        "canResume": game.next_left().is_some(),
        "branches": (0..game.branches.len()).map(|it| branch_name(game, it)).collect::<Vec<_>>(),
        "branch": game.branch,
        "others": others.map(|(node, it)| json!([node, it.name])).collect::<Vec<_>>(),
    })
}

fn branch_name(game: &Game, branch: usize) -> String {
    let run = &game.branches[branch];
    let mut name = format!("branch {}: {}", branch + 1, counted(run.steps().len(), "step"));
    if let Some(broken) = run.broken() {
        name += &format!(", breaks “{}”", cut(broken.property, 40));
    }
    if let Some((other, common)) = game.fork(branch) {
        name += &format!(" (forks from {} at step {})", other + 1, common + 1);
    }
    name
}

fn offer(game: &Game, step: &NextStep, nodes: &[NodeView], film: &Film, at: usize) -> Value {
    let Some(lane) = film.lanes.node(step.node) else {
        return json!({ "lane": -1, "flights": [] });
    };
    let node = &nodes[step.node];
    let (line, choices) = without_choices(&step.line);
    let rest = line.strip_prefix(&node.name).map_or(line, str::trim_start);
    let after = |verb: &str| rest.strip_prefix(verb).unwrap_or(rest);
    let (group, text, message) = match step.kind {
        StepKind::Receive => ("In flight", "Deliver".to_owned(), after("receives ")),
        StepKind::Lose => ("In flight", "Lose".to_owned(), after("misses ")),
        StepKind::Repeat => ("Repeat a message", "Deliver again".to_owned(), after("receives ")),
        StepKind::Request => {
            ("Calls", rest.split_once(" from ").map_or(rest, |it| it.1).to_owned(), "")
        }
        StepKind::Timer => ("", format!("Time out: {}", after("times out: ")), ""),
        StepKind::Sync => ("", "Complete the sync".to_owned(), ""),
        StepKind::Crash => ("", crash(after("crashes"), !node.unsynced.is_empty()), ""),
        StepKind::Restart => ("", "Restart".to_owned(), ""),
        StepKind::Cut if game.now.run.cut_off().contains(&step.node) => {
            ("", "Reconnect".to_owned(), "")
        }
        StepKind::Cut => ("", "Cut off".to_owned(), ""),
        _ => ("", line.to_owned(), ""),
    };
    // The messages of the picture that the step names: those in flight, or the one that has just arrived.
    let is_seen = |sent: usize, end: Option<usize>| match step.kind {
        StepKind::Repeat => end == Some(at),
        _ => sent <= at && end.is_none_or(|end| end > at),
    };
    let flights = film.flights.iter().enumerate().filter(|(_, it)| {
        let sender = || format!("from {}: ", nodes[film.lanes.nodes[it.from]].name);
        it.kind.is_some()
            && it.to == lane
            && is_seen(it.sent, it.end)
            && message.strip_prefix(&sender()).is_some_and(|text| it.has_text(without_number(text)))
    });
    json!({
        "lane": lane,
        "group": group,
        "text": cut(&printable(&(text + &choices)), BUTTON),
        "line": cut(&printable(&step.line), TOOLTIP),
        "subject": cut(&printable(message), BUTTON),
        "flights": flights.map(|it| it.0).collect::<Vec<_>>(),
    })
}

/// A line without the choices of its handler, and those as the end of a button's text.
fn without_choices(line: &str) -> (&str, String) {
    let are_numbers = |it: &str| it.chars().all(|it| it == ' ' || it.is_ascii_digit());
    let split = line.rsplit_once(" @ choices ").filter(|(_, it)| are_numbers(it));
    split.map_or((line, String::new()), |(line, choices)| (line, format!(", choosing {choices}")))
}

/// The text of a message without the "#2" that tells it from another with the same text.
fn without_number(text: &str) -> &str {
    text.rsplit_once(" #").filter(|it| it.1.parse::<usize>().is_ok()).map_or(text, |it| it.0)
}

fn crash(rest: &str, has_unsynced: bool) -> String {
    match rest.strip_prefix(" and loses ") {
        Some(writes) => format!("Crash, lose {}", writes.replace("unsynced ", "")),
        None if has_unsynced => "Crash, lose no write".to_owned(),
        None => "Crash".to_owned(),
    }
}
