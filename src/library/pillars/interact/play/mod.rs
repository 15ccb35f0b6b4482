//! Playing the adversary: a board on which the reader chooses each step of a run in its animation. Below it is
//! an ordinary output with the run so far, which a saved notebook keeps.

#[cfg(unix)]
mod board;
mod game;
#[cfg(unix)]
mod live_session;
mod news;
#[cfg(unix)]
mod open;
pub mod page;
#[cfg(unix)]
mod session;
mod test_cell;
mod turns;

use super::live::LiveView;
use crate::display::{self, Bundle};
use page::Caught;
use pillars_models::tools::actor::{Fuzzed, ModelCheck, Replay, Service, System};

/// Lets you play the adversary against a `System`, from its start, from a `Replay`, or from the
/// counterexample of `fuzz` or `model_check`. It also opens a [`LiveView`].
pub trait Play {
    /// Shows the animation of the run, in which you choose what happens next. Click a message to
    /// deliver or lose it. Click a node to fire its timer, complete its sync, send it a request, crash
    /// or restart it, or cut it off. Each step is checked against the guarantees. Another step after
    /// going back begins a new branch, and a box has the schedule as a test, to copy into a cell. If
    /// the system has a `goal`, the line above the picture says when you have reached it.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// data! { struct Member { leads: bool } }
    /// impl Actor for Member {
    ///     type Object = NoClients;
    ///     type Message = ();
    ///     fn on_start(&mut self, cx: &mut Context<Self>) { cx.set_timer((), 100.0..200.0) }
    ///     fn on_message(&mut self, from: usize, _: (), cx: &mut Context<Self>) {
    ///         self.leads = from == cx.node(); // whoever times out leads, and tells the others
    ///         if self.leads { cx.broadcast(()) } else { cx.cancel_timer(()) }
    ///     }
    /// }
    /// let system = System::of(3, |_| Member { leads: false })
    ///     .invariant("one leader", |nodes| nodes.of::<Member>().filter(|it| it.leads).count() <= 1);
    /// system.play(); // from the start
    /// system.model_check().play(); // from the counterexample
    /// ```
    ///
    /// If you change the code and run the cell again, a board or a live view repeats your moves, as far
    /// as they are still possible. JupyterLab's extension saves the moves in the notebook, so they also
    /// return after a restart. The button *Start afresh* forgets them.
    ///
    /// The moves need a running kernel. A saved notebook contains the run as it stood. After a crash
    /// of the cell's process, run the cell again. Only the 12 boards that were opened or used last
    /// take moves.
    fn play(&self);
}

impl<O: Service> Play for System<O> {
    fn play(&self) {
        self.replay("").play();
    }
}

impl Play for Replay {
    fn play(&self) {
        if !page::catches(|| Caught::Board(Box::new(self.clone()))) {
            #[cfg(unix)]
            session::open(self);
        }
    }
}

impl Play for LiveView {
    fn play(&self) {
        if !page::catches(|| Caught::View(self.clone())) {
            #[cfg(unix)]
            live_session::open(self);
        }
    }
}

impl Play for Fuzzed {
    fn play(&self) {
        play_found(self.counterexample(), "the fuzzer has found no mistake");
    }
}

impl Play for ModelCheck {
    fn play(&self) {
        play_found(self.counterexample().or_else(|| self.example()), "the search has found none");
    }
}

fn play_found(found: Option<Replay>, why_not: &str) {
    let Some(run) = found else {
        let advice = "To play from the start, call `play` on the system.";
        display::display(Bundle::plain(format!(
            "There is no counterexample to play: {why_not}. {advice}"
        )));
        return;
    };
    run.play();
}

#[cfg(test)]
mod tests;
