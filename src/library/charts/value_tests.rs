//! Labels tell values apart, and what is not drawn is named.

use super::figure::{Picture as _, svg};
use super::{Chart, HeatMap, Panels, heat::Grid};

#[test]
fn nines_keep_their_digits() {
    for values in [
        [99.95, 99.99, 99.999],
        [0.9995, 0.9999, 0.99999],
        [50.0, 99.91, 99.94],
        [10.01, 10.02, 10.03],
    ] {
        let bars = Chart::new("").bars("up", &["a", "b", "c"], &values).show_values();
        let map = HeatMap::new("", 0..3, ["row"], |at: usize, _| values[at]);
        for picture in [svg(&bars), svg(&Grid::new(&map))] {
            assert!(
                values.iter().all(|value| picture.lines().any(|line| line == value.to_string())),
                "{values:?}"
            );
        }
    }
}

#[test]
fn a_heat_map_takes_computed_names_and_whole_numbers() {
    assert!(
        Grid::new(&HeatMap::new("", [0.1 + 0.2], [4], |_, row| row + 1))
            .words()
            .contains("5 for 0.3.")
    );
}

#[test]
fn values_outside_the_limits_are_named() {
    let chart = || Chart::new("").line("wait", &[1.0, 2.0], &[5000.0, 400.0]);
    assert_eq!(chart().y_limits(400.0, 5000.0).caption(), None);
    assert!(
        chart()
            .y_limits(0.0, 100.0)
            .caption()
            .unwrap()
            .ends_with("all of “wait” lies above, up to 5,000.")
    );
    assert!(chart().x_limits(0.0, 1.5).words().ends_with("part of “wait” lies to the right."));
}

#[test]
fn a_line_does_not_cross_its_gap() {
    let chart = |y| Chart::new("").line("f", &[1.0, 2.0, 3.0, 4.0, 5.0], &[1.0, 2.0, y, 4.0, 5.0]);
    let lines = |y| svg(&chart(y)).matches("<polyline").count();
    assert_eq!(lines(f64::INFINITY), lines(3.0) + 1);
}

#[test]
fn panels_name_their_different_bars() {
    let charts =
        ["Europe", "Asia"].map(|name| Chart::new("").y("requests").bars(name, &["get"], &[1.0]));
    assert!(svg(&Panels::new("", charts).sheet()).contains("Asia"));
}
