//! A board in a notebook: a game with its widgets and its output.

use super::board::Board;
use super::game::{Game, Move};
use super::kept::Place;
use super::open::{Close, keep};
use super::turns::{Turns, wanted};
use crate::cell;
use crate::chart::figure::on_screen;
use crate::display::{self, Handle};
use crate::runs::record;
use pillars_models::tools::actor::Replay;
use serde_json::Value;
use std::cell::RefCell;
use std::rc::Rc;

struct Session {
    turns: Turns,
    board: Board,
    output: Handle,
    place: Option<Place>,
}

pub fn open(start: &Replay) {
    // Run the reader's code before opening any widget, so that a panic ends the cell like any other panic.
    let place = Place::next(start);
    let resumed = place.as_ref().and_then(|it| cell::attempt(|| it.resumed(start)).ok()?);
    let first = record(resumed.as_ref().map_or(start, |game| &game.now.run));
    let turns = Turns::of(resumed.unwrap_or_else(|| Game::new(start)), 0);
    let board = Board::open(&turns.game, &turns.news);
    display::display(board.whole.view("(run this cell to play the adversary)"));
    let (moves, output) = (board.moves.clone(), display::display(first));
    let session = Rc::new(RefCell::new(Session { turns, board, output, place }));
    let own = session.clone();
    let close: Close = Rc::new(move || own.borrow().board.close());
    keep(&close);
    moves.on_change(move |change, is_elsewhere| {
        session.borrow_mut().hears(change, is_elsewhere);
        keep(&close);
    });
}

impl Session {
    fn hears(&mut self, change: &Value, is_elsewhere: bool) {
        let Some(wanted) = wanted(change, self.turns.turn) else { return };
        let made = cell::attempt(|| self.turns.make(&wanted)).and_then(|made| made);
        let Turns { game, news, .. } = &self.turns;
        if let Some(place) = &self.place
            && made.is_ok()
            && !matches!(wanted, Move::GoTo(_) | Move::Show(_))
        {
            place.keep(game);
        }
        self.board.show(game, news, made.as_ref().err().map(String::as_str), is_elsewhere);
        // The reader waits for the board, and not for this.
        if let Ok(record) =
            made.and_then(|()| cell::attempt(|| on_screen(|| record(&game.now.run))))
        {
            self.output.update(record);
        }
    }
}
