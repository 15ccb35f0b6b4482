//! Figures that follow controls without a kernel.

use super::controls::Part;
use super::panel::titled;
use crate::chart::figure::on_screen;
use crate::chart::{Chart, sharing};
use crate::display::{self, Bundle, player};
use crate::progress::labelled;

/// The largest number of figures; with more, the notebook would become too large.
const MOST: usize = 1000;

/// A value that `draw` has returned, as the function that makes its output.
type Value<'a> = Box<dyn Fn() -> Bundle + 'a>;

/// The figure for one position.
enum Figure<'a> {
    Done(Bundle),
    /// A figure with charts. It is drawn again when the values of all positions are known.
    Waiting(Value<'a>, Vec<Chart>),
}

impl<'a> Figure<'a> {
    fn of(value: Value<'a>) -> Self {
        match sharing::watched(vec![], &value) {
            (drawn, charts) if charts.is_empty() => Self::Done(drawn),
            (_, charts) => Self::Waiting(value, charts),
        }
    }

    fn charts(&mut self) -> &mut [Chart] {
        match self {
            Self::Done(_) => &mut [],
            Self::Waiting(_, charts) => charts,
        }
    }

    fn drawn(self) -> Bundle {
        match self {
            Self::Done(drawn) => drawn,
            Self::Waiting(value, charts) => sharing::watched(charts, value).0,
        }
    }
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

/// Draws the figure for every position of the controls, and shows the result.
#[doc(hidden)]
#[track_caller]
pub fn explored<'a>(parts: &[Part], draw: &mut dyn FnMut(&[usize]) -> Value<'a>) {
    let (still, figures) = figures(parts, count(parts), draw);
    let controls: Vec<_> = parts.iter().map(Part::for_player).collect();
    display::display(player::played(&controls, &figures, still));
}

/// The figure for the initial positions, and the HTML for each combination of positions.
fn figures<'a>(
    parts: &[Part],
    count: usize,
    draw: &mut dyn FnMut(&[usize]) -> Value<'a>,
) -> (Bundle, Vec<String>) {
    let first: Vec<usize> = parts.iter().map(|part| part.at).collect();
    let mut still = Figure::of(draw(&first));
    let mut figures: Vec<Figure> = on_screen(|| {
        let figure = |number| Figure::of(draw(&positions(parts, number)));
        labelled("slider positions computed", 0..count).map(figure).collect()
    });
    let all = figures.iter_mut().chain([&mut still]);
    sharing::share(&mut all.flat_map(Figure::charts).collect::<Vec<_>>());
    let page = |figure: Figure| player::page(&figure.drawn());
    let pages = on_screen(|| labelled("slider positions drawn", figures).map(page).collect());
    (titled(parts, &first, still.drawn()), pages)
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
    use super::super::{Controls, choice, explore, slider};
    use super::*;
    use crate::chart::figure::encoded_svg;
    use crate::display::Rich;
    use base64::{Engine, engine::general_purpose::STANDARD};

    #[test]
    #[should_panic(expected = "the controls have 18446744073709551616 positions")]
    fn more_positions_than_a_word_counts_are_refused_too() {
        let many = || choice("a", 0..65536);
        explore((many(), many(), many(), many()), |(first, ..)| first);
    }

    /// The SVG of the still figure and of each position of a slider from 1 to 3, and how often `draw` was called.
    fn explored<R: Rich>(draw: impl Fn(f64) -> R) -> (Vec<String>, usize) {
        let (parts, mut calls) = (slider("a", 1..=3, 1).parts(), 0);
        let (still, runs) = figures(&parts, 3, &mut |at| {
            calls += 1;
            let value = draw(at[0] as f64 + 1.0);
            Box::new(move || value.bundle())
        });
        assert!(still.has("image/png"));
        let svg = |html: String| STANDARD.decode(encoded_svg(&html).unwrap()).unwrap();
        let pages = [player::page(&still)].into_iter().chain(runs);
        (pages.map(|html| String::from_utf8(svg(html)).unwrap()).collect(), calls)
    }

    fn rising(to: f64) -> Chart {
        Chart::new("").x("load").y("wait").line("a", &[0.0, to], &[0.0, 100.0 * to]).size(400, 300)
    }

    /// Which of the pictures have a tick with this text.
    fn with_tick(pictures: &[String], text: &str) -> Vec<bool> {
        pictures.iter().map(|svg| svg.contains(&format!("\n{text}\n"))).collect()
    }

    #[test]
    fn charts_keep_their_axes_at_all_positions() {
        struct Report(Chart);
        impl Rich for Report {
            fn bundle(&self) -> Bundle {
                self.0.bundle()
            }
        }
        let (plain, calls) = explored(rising);
        assert_eq!((calls, &plain[0]), (4, &plain[1]));
        let paired = explored(|to| (rising(to), rising(to / 2.0))).0;
        for pictures in [plain, explored(|to| Report(rising(to))).0, paired] {
            assert_eq!([with_tick(&pictures, "300"), with_tick(&pictures, "3")], [[true; 4]; 2]);
        }
    }

    #[test]
    fn own_axes_other_labels_and_limits_are_not_shared() {
        for (pictures, _) in [
            explored(|to| rising(to).own_axes()),
            explored(|to| rising(to).y(&format!("quantity {to}"))),
            explored(|to| rising(to).y_limits(0.0, 100.0 * to)),
        ] {
            assert_eq!(with_tick(&pictures, "300"), [false, false, false, true]);
        }
    }

    #[test]
    fn every_combination_has_its_place() {
        let parts = (slider("a", 0..=2, 1), choice("b", ["x", "y"])).parts();
        let all: Vec<_> = (0..6).map(|number| positions(&parts, number)).collect();
        assert_eq!(all, [[0, 0], [0, 1], [1, 0], [1, 1], [2, 0], [2, 1]]);
    }
}
