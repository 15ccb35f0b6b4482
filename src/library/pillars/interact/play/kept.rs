//! The moves of each board, which it takes again when its cell runs with other code or parameters.

use super::game::{Game, Move};
use pillars_models::tools::actor::Replay;
use std::cell::RefCell;
use std::collections::BTreeMap;

/// The most moves that are kept. Each is tried on the whole run before it.
const MOST: usize = 300;

thread_local! {
    /// The id of the running cell, if the client tells it, and how many boards the cell has opened.
    static CELL: RefCell<(Option<String>, usize)> = RefCell::default();
    static MOVES: RefCell<BTreeMap<Place, Vec<String>>> = RefCell::default();
}

pub fn begin_cell(id: Option<String>) {
    CELL.set((id, 0));
}

/// What a board is known by: its cell or else its goal, its number in the cell, and the steps with which it opens.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place(String, usize, String);

impl Place {
    /// That of the cell's next board.
    pub fn next(start: &Replay) -> Option<Self> {
        CELL.with_borrow_mut(|(id, boards)| {
            *boards += 1;
            Some(Self(id.as_deref().or(start.goal())?.to_owned(), *boards, start.schedule()))
        })
    }

    pub fn keep(&self, game: &Game) {
        let moves = game.branches[game.branch].steps().iter().chain(&game.left);
        MOVES.with_borrow_mut(|all| all.insert(self.clone(), moves.take(MOST).cloned().collect()));
    }

    /// The game after as many of the kept moves as are possible, if there are any.
    pub fn resumed(&self, start: &Replay) -> Option<Game> {
        let moves = MOVES.with_borrow(|all| all.get(self).cloned())?;
        let mut game = Game { left: moves.into(), ..Game::new(&start.prefix(0)) };
        game.make(&Move::Resume).ok()?;
        Some(game)
    }
}
