//! Tests of panels and heat maps.

use super::figure::{PHONE, Picture};
use super::heat::Grid;
use super::layout_tests::{legible, texts};
use super::tests::refusal;
use super::*;

fn rising(title: &str, to: f64) -> Chart {
    Chart::new(title).x("load").y("wait (ms)").line(title, &[0.0, 1.0], &[0.0, to])
}

fn quorums() -> HeatMap {
    let square =
        |w: i32, r: i32| (f64::from(w * r) / 8.0, if r + w > 5 { "safe" } else { "may be stale" });
    HeatMap::new("Reads", 1..=5, 1..=5, square).x("W").y("R").unit("%")
}

/// The heights at which a text stands.
fn heights(picture: &impl Picture, wanted: &str) -> Vec<i32> {
    let all = texts(&figure::svg(picture)).into_iter();
    all.filter(|(text, _)| text == wanted).map(|(_, area)| area.top).collect()
}

#[test]
fn panels_share_the_axes_of_one_quantity() {
    let sheet = |second: Chart| Panels::new("Two", [rising("slow", 100.0), second]).sheet();
    let shared = heights(&sheet(rising("fast", 10.0)), "100");
    assert!(shared.len() == 2 && shared[0] == shared[1], "{shared:?}");
    for other in [rising("fast", 10.0).own_axes(), rising("fast", 10.0).y("errors")] {
        assert_eq!(heights(&sheet(other), "100").len(), 1);
    }
    let [mut a, mut b] = [0.5, 30.0].map(|to| Chart::new("").histogram("a", &[0.0, to / 2.0, to]));
    assert_ne!(a.edges(), b.edges());
    sharing::share(&mut [&mut a, &mut b]);
    assert_eq!(a.edges(), b.edges());
}

#[test]
fn a_series_looks_the_same_in_all_panels_and_is_named_once() {
    let ends = [0.0, 1.0];
    let chart = |names: [&str; 2]| {
        names.iter().fold(Chart::new(""), |it, name| it.line(name, &ends, &ends))
    };
    let sheet = Panels::new("", [chart(["a", "b"]), chart(["c", "a"])]).sheet();
    assert_eq!(["a", "b", "c"].map(|name| heights(&sheet, name).len()), [1; 3]);
    // The solid blue line of `a`: in the legend, and in each panel.
    assert_eq!(figure::svg(&sheet).matches("stroke=\"#0072B2\"").count(), 3);
}

#[test]
fn panels_and_maps_can_be_read_on_a_page_and_on_a_phone() {
    fn check(picture: &impl Picture) {
        let narrow = picture.for_phones().unwrap();
        assert!(narrow.size().0 <= PHONE as u32);
        assert!(legible(picture).len() > 3 && legible(&narrow).len() > 3);
        assert!(figure::page(picture).contains("<source media=\"(max-width:520px)\""));
    }
    let long = "a title that is far too long for the narrow panel below it";
    for count in [1, 2, 3, 4, 7] {
        let charts =
            (1..=count).map(|nth| rising(long, 10_f64.powi(nth)).line("b", &[0.5], &[1.0]));
        check(&Panels::new(long, charts).sheet());
    }
    check(&Grid::new(&quorums()));
    let models = ["linearizable", "sequential", "causal", "read your own writes"];
    check(&Grid::new(
        &HeatMap::new(long, models, models, |_, _| "yes").x("model").y("the other model"),
    ));
    // A phone shrinks a map whose squares would be too narrow, and a page grows for it.
    let large = HeatMap::new("", 0..30, 0..2, |x, _| f64::from(x) * 1000.5);
    assert!(Grid::new(&large).for_phones().is_none() && legible(&Grid::new(&large)).len() == 92);
}

#[test]
fn a_map_tells_its_squares() {
    let square = |w: u8, name: &str| (name == "a").then_some((f64::from(w) / 2.0, "stale"));
    let map = HeatMap::new("Reads", [1, 2], ["a", "b"], square).x("W").unit("%");
    let told = "Heat map: Reads. Across: W. Row a: 0.5 %, stale for W = 1; 1 %, stale for W = 2. \
        Row b: nothing for W = 1; nothing for W = 2.";
    assert_eq!(map.bundle().text("text/plain"), Some(told));
    let large = HeatMap::new("", 1..=20, 1..=20, |x, y| f64::from(x - y)).x("x").y("y");
    let told = "Smallest: -19 for x = 1 and y = 20. Largest: 19 for x = 20 and y = 1.";
    assert!(Grid::new(&large).words().ends_with(told));
}

#[test]
fn texts_have_hues_and_numbers_have_strengths() {
    let fills = |map: HeatMap| -> Vec<String> {
        let svg = figure::svg(&Grid::new(&map));
        let fill = |tag: &str| tag.split("fill=\"#").nth(1).unwrap()[..6].to_owned();
        svg.split("<rect").skip(2).map(fill).collect()
    };
    let words = || HeatMap::new("", ["no", "yes", "no"], [0], |word, _| word);
    let (plain, ordered) = (fills(words()), fills(words().colour_order(&["yes"])));
    assert!(plain[0] == plain[2] && plain[0] != plain[1] && plain[0] == ordered[1]);
    let numbers = || HeatMap::new("", [1.0, 2.0, 3.0, f64::INFINITY], [0], |number, _| number);
    let (plain, limited) = (fills(numbers()), fills(numbers().colour_limits(1.0, 2.0)));
    assert!(
        plain[0] > plain[1]
            && plain[1] > plain[2]
            && plain[2] == plain[3]
            && limited[1] == plain[2]
    );
}

#[test]
fn impossible_panels_and_maps_are_refused_in_a_sentence() {
    for (said, expected) in [
        (refusal(|| Panels::new("", [])), "there are no charts"),
        (refusal(|| Panels::new("", std::iter::repeat(rising("", 1.0)))), "at most 12 charts"),
        (
            refusal(|| Panels::new("", [rising("", 1.0)]).columns(0)),
            "1 to 3 columns, but there are 0",
        ),
        (refusal(|| HeatMap::new("", 0.., 0..2, |_, _| 1.0)), "at most 30 columns"),
        (refusal(|| HeatMap::new("", 0..2, 0..0, |_, _| 1.0)), "there are no rows"),
        (
            refusal(|| HeatMap::new("", [3], ["a"], |_, _| f64::NAN)),
            "column `3` and row `a` has NaN",
        ),
        (refusal(|| HeatMap::new("", [3], ["a"], |_, _| "x".repeat(31))), "more than 30 letters"),
    ] {
        assert!(said.contains(expected), "{said}");
    }
}
