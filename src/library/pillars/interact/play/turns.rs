//! A game in turns: the picture writes a move, and is told the news.

use super::game::{Game, Move};
use super::news::news;
use pillars_models::tools::actor::Replay;
use serde_json::Value;

pub struct Turns {
    pub game: Game,
    pub news: Value,
    /// The number of moves, and of those that were more than a look at another step.
    pub turn: usize,
    version: usize,
}

impl Turns {
    /// A game whose first turn has this number.
    pub fn new(start: &Replay, turn: usize) -> Self {
        Self::of(Game::new(start), turn)
    }

    pub fn of(game: Game, turn: usize) -> Self {
        Self { news: news(&game, turn, turn), game, turn, version: turn }
    }

    /// Takes a turn. If the move is refused, or if the reader's code panics, only the number of the turn changes.
    pub fn make(&mut self, wanted: &Move) -> Result<(), String> {
        self.turn += 1;
        self.version += usize::from(!matches!(wanted, Move::GoTo(_)));
        self.news["turn"] = self.turn.into();
        self.game.make(wanted)?;
        self.news = news(&self.game, self.turn, self.version);
        Ok(())
    }
}

/// The move that the picture has written. A step that was chosen in an earlier turn is void: the reader has not seen
/// the game as it is now.
pub fn wanted(change: &Value, turn: usize) -> Option<Move> {
    let written: Value = serde_json::from_str(change["value"].as_str()?).ok()?;
    let number = |name: &str| usize::try_from(written[name].as_u64()?).ok();
    let take = number("take").filter(|_| number("turn") == Some(turn)).map(Move::Take);
    take.or((number("deliver") == Some(turn)).then_some(Move::Deliver))
        .or((number("resume") == Some(turn)).then_some(Move::Resume))
        .or(number("step").map(Move::GoTo))
        .or(number("branch").map(Move::Switch))
        .or(number("node").map(Move::Show))
}
