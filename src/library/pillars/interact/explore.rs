//! Figures that follow controls without a kernel.

use super::controls::{Controls, Part};
use super::panel::titled;
use crate::chart::figure::on_screen;
use crate::display::{self, Bundle, Shows, player};
use crate::progress::labelled;

/// The largest number of figures; with more, the notebook would become too large.
const MOST: usize = 1000;

/// Shows controls and a figure below them that follows them. `draw` computes the figure for every
/// position in advance, so the controls also work in a saved web page and while another cell runs.
///
/// `draw` gets the value of the control, or a tuple of values for several controls, and returns
/// what is shown. Choose `interact` instead if there are many positions, or if a figure takes long.
///
/// ```
/// # use pillars::prelude::*;
/// let loads = [0.5, 0.7, 0.9];
/// explore(slider("service time (ms)", 1..=5, 1), |service| {
///     let waits = loads.map(|load| f64::from(service) * load / (1.0 - load));
///     Chart::new("Waiting").x("load").y("wait (ms)").line("wait", &loads, &waits).y_limits(0.0, 50.0)
/// });
/// ```
///
/// # Panics
/// If the controls have more than 1,000 positions together.
#[track_caller]
pub fn explore<C: Controls, R: Shows<By>, By>(controls: C, mut draw: impl FnMut(C::Values) -> R) {
    let parts = controls.parts();
    show(&parts, count(&parts), &mut |at| draw(controls.values(at)).forms());
}

#[track_caller]
fn count(parts: &[Part]) -> usize {
    let count = parts.iter().map(|part| part.texts.len() as u128).fold(1, u128::saturating_mul);
    assert!(
        count <= MOST as u128,
        "explore: there can be at most {MOST} figures, one for each position, but the controls have {count} positions \
         together; choose larger steps, or use `interact`, which draws a figure when a control moves"
    );
    count as usize
}

fn show(parts: &[Part], count: usize, draw: &mut dyn FnMut(&[usize]) -> Bundle) {
    let first: Vec<usize> = parts.iter().map(|part| part.at).collect();
    let still = titled(parts, &first, draw(&first));
    let figures = on_screen(|| {
        let figure = |number| player::page(&draw(&positions(parts, number)));
        labelled("slider positions computed", 0..count).map(figure).collect::<Vec<_>>()
    });
    let controls: Vec<_> = parts.iter().map(Part::for_player).collect();
    display::display(player::played(&controls, &figures, still));
}

/// The position of each control in combination `number`; the last control changes fastest.
fn positions(parts: &[Part], mut number: usize) -> Vec<usize> {
    let mut at = vec![0; parts.len()];
    for (place, part) in at.iter_mut().zip(parts).rev() {
        *place = number % part.texts.len();
        number /= part.texts.len();
    }
    at
}

#[cfg(test)]
mod tests {
    use super::super::{choice, slider};
    use super::*;

    #[test]
    #[should_panic(expected = "the controls have 18446744073709551616 positions")]
    fn more_positions_than_a_word_counts_are_refused_too() {
        let many = || choice("a", 0..65536);
        explore((many(), many(), many(), many()), |(first, ..)| first);
    }

    #[test]
    fn every_combination_has_its_place() {
        let parts = (slider("a", 0..=2, 1), choice("b", ["x", "y"])).parts();
        let all: Vec<_> = (0..6).map(|number| positions(&parts, number)).collect();
        assert_eq!(all, [[0, 0], [0, 1], [1, 0], [1, 1], [2, 0], [2, 1]]);
    }
}
