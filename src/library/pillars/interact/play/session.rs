//! A board in a notebook: a game with its widgets and its output.

use super::super::record::{below_widget, played};
use super::board::Board;
use super::game::{Game, Move};
use super::open::{Close, keep};
use super::turns::{Turns, wanted};
use crate::cell;
use crate::chart::figure::on_screen;
use crate::display::{self, Bundle, Handle};
use crate::interact::kept::{MOST, Moves, Place, UNREADABLE, reported};
use crate::runs::record;
use crate::runs::words::note;
use pillars_models::tools::actor::Replay;
use serde_json::{Value, json};
use std::cell::RefCell;
use std::rc::Rc;

struct Session {
    start: Replay,
    /// The output for the run with which the cell opens the board.
    unplayed: Bundle,
    turns: Turns,
    board: Board,
    output: Handle,
    place: Option<Place>,
}

pub fn open(start: &Replay) {
    // Run the reader's code before opening any widget, so that a panic ends the cell like any other panic.
    let unplayed = below_widget(record(start));
    let place = Place::next("board", start.goal());
    let kept = place.as_ref().and_then(Place::moves);
    let (turns, first) = match place.as_ref().zip(kept.as_ref()) {
        None => (Turns::new(start, 0), unplayed.clone()),
        Some((place, kept)) => {
            let shown = |game: Game| (record(&game.now.run), Turns::of(game, 0));
            // If the code panics on the kept moves, the board still opens, and offers them one by one.
            let (record, turns) = cell::attempt(|| shown(resumed(start, kept)))
                .unwrap_or_else(|_| shown(waiting(start, kept)));
            (turns, reported(Some(place), played(record, &unplayed)))
        }
    };

    let is_unreadable = place.as_ref().is_some_and(Place::is_unreadable);
    let remark = if is_unreadable { note(UNREADABLE) } else { String::new() };
    let board = Board::open(&turns.game, &turns.news, &remark, kept.is_some() || is_unreadable);
    display::display(board.whole.view("(run this cell to play the adversary)"));
    let (moves, afresh) = (board.moves.clone(), board.afresh.clone());
    let (start, output) = (start.clone(), display::display(first));
    let session = Rc::new(RefCell::new(Session { start, unplayed, turns, board, output, place }));

    let own = session.clone();
    let close: Close = Rc::new(move || own.borrow().board.close());
    keep(&close);
    let own = session.clone();
    afresh.on_change(move |change, is_elsewhere| {
        if change.is_null() {
            own.borrow_mut().start_afresh(is_elsewhere);
        }
    });
    moves.on_change(move |change, is_elsewhere| {
        session.borrow_mut().hears(change, is_elsewhere);
        keep(&close);
    });
}

/// The game after as many of the kept moves as are possible.
fn resumed(start: &Replay, kept: &Moves) -> Game {
    // If the cell now opens with other steps, such as another counterexample, the reader wants to see those first.
    if !start.steps().iter().take(MOST).eq(&kept.opening) {
        return waiting(start, kept);
    }
    let mut game = Game { left: kept.lines.clone().into(), ..Game::new(&start.prefix(0)) };
    // A move that is refused stays in `left`, with all that follow it.
    let _ = game.make(&Move::Resume);
    game
}

/// The game as the cell opens it, with the reader's own moves on offer.
fn waiting(start: &Replay, Moves { opening, lines }: &Moves) -> Game {
    let common = |steps: &[String]| lines.iter().zip(steps).take_while(|(a, b)| a == b).count();
    let own = &lines[common(opening).max(common(start.steps()))..];
    Game { left: own.to_vec().into(), ..Game::new(start) }
}

impl Session {
    fn hears(&mut self, change: &Value, is_elsewhere: bool) {
        let Some(wanted) = wanted(change, self.turns.turn) else { return };
        let made = cell::attempt(|| self.turns.make(&wanted)).and_then(|made| made);
        if made.is_ok() && !matches!(wanted, Move::GoTo(_) | Move::Show(_)) {
            let game = &self.turns.game;
            let lines = game.branches[game.branch].steps().iter().chain(&game.left);
            if let Some(place) = &self.place {
                let opening = self.start.steps().to_vec();
                place.keep(Moves { opening, lines: lines.cloned().collect() });
            }
            self.board.afresh.adjust(&json!({ "disabled": false }));
        }
        self.show(made, is_elsewhere);
    }

    fn start_afresh(&mut self, is_elsewhere: bool) {
        self.turns = Turns::new(&self.start, self.turns.turn + 1);
        self.place.iter().for_each(Place::forget);
        self.board.afresh.adjust(&json!({ "disabled": true }));
        self.show(Ok(()), is_elsewhere);
    }

    fn show(&self, made: Result<(), String>, is_elsewhere: bool) {
        let Turns { game, news, .. } = &self.turns;
        self.board.show(game, news, made.as_ref().err().map(String::as_str), is_elsewhere);

        // The reader waits for the board, and not for this.
        if let Ok(record) =
            made.and_then(|()| cell::attempt(|| on_screen(|| record(&game.now.run))))
        {
            self.output.update(reported(self.place.as_ref(), played(record, &self.unplayed)));
        }
    }
}
