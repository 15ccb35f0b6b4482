//! The functions that show a figure with controls.

use super::Shows;
use pillars_base::display::doubts::doubted;
use pillars_base::interact::{Controls, explored, panel};
use pillars_core::doubt::gathered;

/// Shows controls and a figure below them that follows them. `draw` computes the figure for every
/// position in advance, so the controls also work in a saved web page and while another cell runs.
///
/// `draw` gets the value of the control, or a tuple of values for several controls, and returns
/// what is shown. Choose `interact` instead if there are many positions, or if a figure takes long.
///
/// The charts that `draw` returns keep their axes: axes with the same label cover the values of all
/// positions. `Chart::own_axes` fits them to each position instead.
///
/// ```
/// # use pillars::prelude::*;
/// let loads = [0.5, 0.7, 0.9];
/// explore(slider("service time (ms)", 1..=5, 1), |service| {
///     let waits = loads.map(|load| f64::from(service) * load / (1.0 - load));
///     Chart::new("Waiting").x("load").y("wait (ms)").line("wait", &loads, &waits)
/// });
/// ```
///
/// # Panics
/// If the controls have more than 1,000 positions together.
#[track_caller]
pub fn explore<C: Controls, R: Shows<By>, By>(controls: C, mut draw: impl FnMut(C::Values) -> R) {
    let parts = controls.parts();
    explored(&parts, &mut |at| {
        let (value, doubts) = gathered(|| draw(controls.values(at)));
        Box::new(move || doubted(gathered(|| value.forms()).0, &doubts))
    });
}

/// Shows controls and a figure below them that `draw` computes again whenever a control moves. The
/// kernel must be running; for figures that also work in saved pages, choose [`explore`].
///
/// `draw` gets the value of the control, or a tuple of values for several controls, and returns
/// what is shown. What it prints is shown only the first time. Write `move` before the closure if
/// it uses variables, because it is also called after the cell has ended.
///
/// ```
/// # use pillars::prelude::*;
/// interact((slider("servers", 1..=9, 1), choice("load", [0.5, 0.9])), |(servers, load)| {
///     Queue::mmc(load * f64::from(servers), 1.0, servers as usize).theory().unwrap().wait
/// });
/// ```
///
/// If `draw` panics, the error is shown in place of the figure, and the controls still work. Saved
/// notebooks, and those run without a front end, contain the figure without the controls. After a crash of the
/// cell's process, run the cell again.
///
/// The controls can have any number of positions. The axes are fitted to each figure, unless they have
/// limits. The controls need the package `jupyterlab_widgets`, which is installed with the Python
/// package of Pillars and by `pillars lab`.
pub fn interact<C: Controls, R: Shows<By>, By>(
    controls: C,
    mut draw: impl FnMut(C::Values) -> R + 'static,
) {
    let parts = controls.parts();
    let draw = move |at: &[usize]| draw(controls.values(at)).forms();
    panel::show(parts, Box::new(draw));
}
