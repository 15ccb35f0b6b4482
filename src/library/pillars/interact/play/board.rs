//! The widgets of a board. A picture cannot reach the kernel by itself, and front ends know only the standard
//! widgets. So the picture stands in one of them, reads the news from a second, and writes moves into a third.

use super::super::model::Model;
use super::game::{Game, outline};
use super::test_cell::test_cell;
use crate::chart::stepper::PROJECTOR;
use crate::display::motion::Projector;
use crate::interact::kept::MOST;
use crate::runs::verdict;
use crate::runs::words::{banner, note};
use crate::text::{content, cut, escape};
use serde_json::{Value, json};

const STYLE: &str = include_str!("board.css");

const COPY: &str =
    "A click selects the code. It expects the system in the variable <code>system</code>.";

pub const ANEW: &str = "The page was reloaded, so the picture that is saved with the notebook no longer \
                        follows your moves. It will do so again after you run the cell.";

/// The most characters with which a note quotes a saved move.
pub const QUOTED: usize = 120;

pub struct Board {
    pub whole: Model,
    pub moves: Model,
    pub afresh: Model,
    status: Model,
    news: Model,
    cell: Model,
    others: [Model; 2],
}

impl Board {
    /// `remark` is HTML that stands below the verdict until the first move.
    pub fn open(game: &Game, news: &Value, remark: &str, has_moves: bool) -> Self {
        let status = html("status", status(game) + remark);
        let afresh = afresh_button(has_moves);
        let [picture, news, moves] = channel(&PROJECTOR, news);
        let cell = html("cell", code(game));
        let titles = ["This run as a test, to copy into a cell"];
        let test =
            widget("Accordion", "test", json!({ "titles": titles, "children": [cell.name()] }));
        let children = [&status, &picture, &news, &moves, &afresh, &test].map(Model::name);
        let whole = widget("Box", "board", json!({ "children": children }));
        Self { whole, moves, afresh, status, news, cell, others: [picture, test] }
    }

    /// Shows the game after a move. `trouble` says why the move has failed.
    pub fn show(&self, game: &Game, news: &Value, trouble: Option<&str>, is_elsewhere: bool) {
        let trouble = trouble.map(|it| banner(false.into(), it)).unwrap_or_default();
        let anew = if is_elsewhere { note(ANEW) } else { String::new() };
        self.news.set("value", json!(hidden(news)));
        self.status.adjust(&json!({ "value": trouble + &status(game) + &anew }));
        self.cell.adjust(&json!({ "value": code(game) }));
    }

    pub fn close(&self) {
        let all = [&self.whole, &self.moves, &self.afresh, &self.status, &self.news, &self.cell]
            .into_iter();
        all.chain(&self.others).cloned().for_each(Model::close);
    }
}

fn status(game: &Game) -> String {
    let obstacle = game.left.front().filter(|_| game.next_left().is_none()).map(|line| {
note(&format!("Your next move from before the change, “{}”, is not possible here. Once it is, you can go on with your moves.", cut(outline(line), QUOTED)))
});
    let is_long = game.branches[game.branch].steps().len() > MOST;
    let limit = is_long.then(|| note(&format!("Only the first {MOST} moves are saved.")));
    verdict(&game.now.run) + &obstacle.unwrap_or_default() + &limit.unwrap_or_default()
}

/// The button that forgets the reader's moves. The style sheet hides it while it is disabled.
pub fn afresh_button(has_moves: bool) -> Model {
    let state = json!({
        "description": "Start afresh",
        "tooltip": "Forget my moves, and go back to what the cell shows at first",
        "disabled": !has_moves,
    });
    widget("Button", "afresh", state)
}

pub fn widget(name: &str, class: &str, mut state: Value) -> Model {
    state["_dom_classes"] = json!([format!("pillars-play-{class}")]);
    Model::open(name, true, state)
}

pub fn html(class: &str, html: String) -> Model {
    widget("HTML", class, json!({ "value": html }))
}

/// The widgets for the picture, its news and its moves.
pub fn channel(projector: &Projector, news: &Value) -> [Model; 3] {
    [
        html("picture", format!("<style>{STYLE}</style>{}", projector.element(&Value::Null, ""))),
        html("news", hidden(news)),
        widget("Text", "move", json!({ "value": "" })),
    ]
}

pub fn hidden(news: &Value) -> String {
    format!("<span data-news=\"{}\"></span>", escape(&news.to_string()))
}

fn code(game: &Game) -> String {
    format!("<pre>{}</pre>{COPY}", content(&test_cell(&game.now.run)))
}
