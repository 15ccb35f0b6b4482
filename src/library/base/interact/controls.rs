//! The controls: each has a number of positions and a value at each of them.

use serde_json::{Map, Value, json};
use std::fmt::Display;
use std::ops::RangeInclusive;

/// A control without the type of its values, for the code that shows it.
#[derive(Clone, Debug)]
pub struct Part {
    pub label: String,
    /// The initial position.
    pub at: usize,
    /// The value at each position, as text.
    pub texts: Vec<String>,
    /// The name of the ipywidgets widget, and the state that only this kind has.
    pub widget: &'static str,
    pub state: Map<String, Value>,
    /// The value at the first position and the distance between two positions, for a slider.
    pub scale: Option<(f64, f64)>,
    /// The time between two positions in milliseconds, if there is a button that plays them all.
    pub play: Option<u32>,
}

impl Part {
    /// The description of the control for the player of a saved page.
    pub(crate) fn for_player(&self) -> Value {
        let Self { label, texts, at, play, scale, .. } = self;
        json!({ "label": label, "texts": texts, "at": at, "slides": scale.is_some(), "play": play })
    }

    /// The state of the widget at this position.
    pub fn place(&self, at: usize) -> (&'static str, Value) {
        match self.scale {
            None => ("index", json!(at)),
            Some((least, step)) if self.widget == "IntSlider" => {
                ("value", json!((least + at as f64 * step) as i64))
            }
            // Parse the displayed text, so that the value is 0.15 and not 0.15000000000000002.
            Some(_) => ("value", json!(self.texts[at].parse().unwrap_or(0.0))),
        }
    }

    /// The position of a widget, if this state contains one.
    pub fn placed(&self, state: &Value) -> Option<usize> {
        let last = self.texts.len() - 1;
        let at = match self.scale {
            None => state["index"].as_f64()?,
            Some((least, step)) => (state["value"].as_f64()? - least) / step,
        };
        Some((at.round().max(0.0) as usize).min(last))
    }
}

/// A single control: a [`slider`] or a [`choice`].
pub trait Control: 'static {
    /// The type of its values.
    type Value;
    #[doc(hidden)]
    fn part(&self) -> Part;
    #[doc(hidden)]
    fn value(&self, at: usize) -> Self::Value;
}

/// What `interact` and `explore` take: one control, or a tuple of two to four.
pub trait Controls: 'static {
    /// The value of the control, or a tuple of the values of all controls.
    type Values;
    #[doc(hidden)]
    fn parts(&self) -> Vec<Part>;
    #[doc(hidden)]
    fn values(&self, at: &[usize]) -> Self::Values;
}

macro_rules! one {
    ($($control:ident: $bound:ident),*) => {
        $(impl<T: $bound> Controls for $control<T> {
            type Values = T;
            fn parts(&self) -> Vec<Part> {
                vec![self.part()]
            }
            fn values(&self, at: &[usize]) -> T {
                self.value(at[0])
            }
        })*
    };
}

one!(Slider: Steps, Choice: Chosen);

macro_rules! several {
    ($($control:ident $at:tt),*) => {
        impl<$($control: Control),*> Controls for ($($control,)*) {
            type Values = ($($control::Value,)*);
            fn parts(&self) -> Vec<Part> {
                vec![$(self.$at.part()),*]
            }
            fn values(&self, at: &[usize]) -> Self::Values {
                ($(self.$at.value(at[$at]),)*)
            }
        }
    };
}

several!(A 0, B 1);
several!(A 0, B 1, C 2);
several!(A 0, B 1, C 2, D 3);

/// The types of number that a [`slider`] supports: `f64`, `i32`, `i64`, `u32`, `u64` and `usize`.
pub trait Steps: Copy + Display + 'static {
    #[doc(hidden)]
    const WHOLE: bool;
    #[doc(hidden)]
    fn number(self) -> f64;
    #[doc(hidden)]
    fn of(number: f64) -> Self;
}

macro_rules! steps {
    ($whole:literal: $($number:ty),*) => {
        $(impl Steps for $number {
            const WHOLE: bool = $whole;
            fn number(self) -> f64 {
                self as f64
            }
            fn of(number: f64) -> Self {
                number as $number
            }
        })*
    };
}

steps!(true: i32, i64, u32, u64, usize);
// `f64` is the only floating-point type, so `|rho| rho.sqrt()` needs no type annotation.
steps!(false: f64);

/// A slider, made by [`slider`].
#[derive(Clone, Debug)]
pub struct Slider<T> {
    label: String,
    least: f64,
    step: f64,
    decimals: usize,
    count: usize,
    at: usize,
    play: Option<u32>,
    of: std::marker::PhantomData<T>,
}

/// Creates a slider with the values of `range` in steps of `step`. Write the unit in the label, as
/// in `"timeout (ms)"`. The slider starts at the lowest value unless [`Slider::at`] sets another.
///
/// ```
/// # use pillars::prelude::*;
/// explore(slider("utilization ρ", 0.1..=0.9, 0.1).at(0.5), |rho| {
///     Queue::mm1(rho, 1.0).theory().unwrap().wait
/// });
/// ```
///
/// # Panics
/// If the range is empty, the step is not positive, or there are more than 10,000 steps.
#[track_caller]
pub fn slider<T: Steps>(label: &str, range: RangeInclusive<T>, step: T) -> Slider<T> {
    let (least, most, step) = (range.start().number(), range.end().number(), step.number());
    let steps = (most - least) / step;
    assert!(
        step > 0.0 && (0.0..1e4).contains(&steps),
        "slider `{label}`: there cannot be a slider from {least} to {most} in steps of {step}; give the \
         lower end first, and a step above 0 that makes fewer than 10,000 steps"
    );
    let decimals = decimals(least).max(decimals(step));
    let count = (steps + 1e-9).floor() as usize + 1;
    let label = label.to_owned();
    Slider { label, least, step, decimals, count, at: 0, play: None, of: Default::default() }
}

/// The number of decimal places.
fn decimals(number: f64) -> usize {
    number.to_string().split_once('.').map_or(0, |(_, behind)| behind.len())
}

impl<T: Steps> Slider<T> {
    /// Sets the initial value. It is rounded to the nearest step.
    ///
    /// # Panics
    /// If the value is outside the range.
    #[track_caller]
    pub fn at(mut self, value: T) -> Self {
        let at = ((value.number() - self.least) / self.step).round();
        assert!(
            (0.0..self.count as f64).contains(&at),
            "slider `{}`: {value} is outside the range; give a value from {} to {}",
            self.label,
            self.text(0),
            self.text(self.count - 1)
        );
        self.at = at as usize;
        self
    }

    /// Adds a button that plays all values, with `seconds` between two of them.
    ///
    /// # Panics
    /// If `seconds` is not from 0.01 to 60.
    #[track_caller]
    pub fn play(mut self, seconds: f64) -> Self {
        assert!(
            (0.01..=60.0).contains(&seconds),
            "slider `{}`: the time for a step must be from 0.01 to 60 s, but it is {seconds} s",
            self.label
        );
        self.play = Some((1e3 * seconds) as u32);
        self
    }

    fn text(&self, at: usize) -> String {
        let text = format!("{:.*}", self.decimals, self.least + at as f64 * self.step);
        // Avoid "-0.0": three steps of 0.3 from -0.9 end slightly below 0.
        match text.parse::<f64>() == Ok(0.0) {
            true => text.trim_start_matches('-').to_owned(),
            false => text,
        }
    }

    fn number(&self, at: usize) -> f64 {
        self.text(at).parse().unwrap_or(self.least)
    }
}

impl<T: Steps> Control for Slider<T> {
    type Value = T;

    fn part(&self) -> Part {
        let (widget, format) = match T::WHOLE {
            true => ("IntSlider", "d".to_owned()),
            false => ("FloatSlider", format!(".{}f", self.decimals)),
        };
        let most = self.number(self.count - 1);
        let number = |number: f64| match T::WHOLE {
            true => json!(number as i64),
            false => json!(number),
        };
        let state = [
            ("min", number(self.least)),
            ("max", number(most)),
            ("step", number(self.step)),
            ("readout_format", json!(format)),
        ];
        Part {
            label: self.label.clone(),
            at: self.at,
            texts: (0..self.count).map(|at| self.text(at)).collect(),
            widget,
            state: state.map(|(name, value)| (name.to_owned(), value)).into_iter().collect(),
            scale: Some((self.least, self.step)),
            play: self.play,
        }
    }

    fn value(&self, at: usize) -> T {
        T::of(self.number(at))
    }
}

/// The types of value that a [`choice`] supports: all that can be cloned and displayed.
pub trait Chosen: Clone + Display + 'static {}

impl<T: Clone + Display + 'static> Chosen for T {}

/// A drop-down list, made by [`choice`].
#[derive(Clone, Debug)]
pub struct Choice<T> {
    label: String,
    values: Vec<T>,
    at: usize,
}

/// Creates a drop-down list of values. The first is selected unless [`Choice::at`] sets another.
///
/// ```
/// # use pillars::prelude::*;
/// explore(choice("servers", [1, 2, 4]), |servers| {
///     Queue::mmc(0.5 * f64::from(servers), 1.0, servers as usize).theory().unwrap().wait
/// });
/// ```
///
/// # Panics
/// If there are no values.
#[track_caller]
pub fn choice<T: Chosen>(label: &str, values: impl IntoIterator<Item = T>) -> Choice<T> {
    let values: Vec<T> = values.into_iter().collect();
    assert!(!values.is_empty(), "choice `{label}`: there are no values; give at least one");
    Choice { label: label.to_owned(), values, at: 0 }
}

impl<T: Chosen + PartialEq> Choice<T> {
    /// Sets the value that is selected at first.
    ///
    /// # Panics
    /// If it is not one of the values.
    #[track_caller]
    pub fn at(mut self, value: T) -> Self {
        let at = self.values.iter().position(|one| *one == value);
        let label = &self.label;
        self.at = at.unwrap_or_else(|| {
            panic!("choice `{label}`: {value} is not one of the values; give one of them")
        });
        self
    }
}

impl<T: Chosen> Control for Choice<T> {
    type Value = T;

    fn part(&self) -> Part {
        let texts: Vec<String> = self.values.iter().map(T::to_string).collect();
        Part {
            label: self.label.clone(),
            at: self.at,
            state: [("_options_labels".to_owned(), json!(texts))].into_iter().collect(),
            texts,
            widget: "Dropdown",
            scale: None,
            play: None,
        }
    }

    fn value(&self, at: usize) -> T {
        self.values[at].clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_position_is_the_value_that_a_reader_sees() {
        let load = slider("ρ", 0.1..=0.95, 0.05).at(0.8);
        let part = load.part();
        assert_eq!((part.texts.len(), part.texts[1].as_str(), load.value(1)), (18, "0.15", 0.15));
        assert_eq!((load.value(part.at), load.value(17)), (0.8, 0.95));
        let change = slider("change", -0.9..=0.9, 0.3);
        assert_eq!(change.part().texts[2..5], ["-0.3", "0.0", "0.3"]);
        let servers = slider("c", 1..=9u32, 2);
        assert_eq!((0..5).map(|at| servers.value(at)).collect::<Vec<_>>(), [1, 3, 5, 7, 9]);
        for (part, count) in [(part, 18), (servers.part(), 5), (choice("a", [1, 2]).part(), 2)] {
            for at in 0..count {
                let (name, value) = part.place(at);
                assert_eq!(part.placed(&json!({ name: value })), Some(at));
            }
            assert_eq!(part.placed(&json!({ "playing": true })), None);
        }
    }

    #[test]
    fn several_controls_give_their_values_in_brackets() {
        let controls =
            (slider("a", 0..=3, 1), choice("b", ["x", "y"]), slider("c", 0.0..=1.0, 0.5));
        assert_eq!((controls.parts().len(), controls.values(&[2, 1, 1])), (3, (2, "y", 0.5)));
    }

    #[test]
    fn what_cannot_be_moved_is_refused_in_a_sentence() {
        let cases: [(fn(), &str); 5] = [
            (|| drop(slider("a", 1.0..=0.0, 0.1)), "lower end first"),
            (|| drop(slider("a", 0..=9, 0)), "a step above 0"),
            (
                || drop(slider("a", 0..=9, 1).at(12)),
                "12 is outside the range; give a value from 0 to 9",
            ),
            (|| drop(choice::<i32>("a", [])), "there are no values"),
            (|| drop(choice("a", [1, 2]).at(3)), "3 is not one of the values"),
        ];
        for (wrong, says) in cases {
            let payload = std::panic::catch_unwind(wrong).unwrap_err();
            let said = payload.downcast_ref::<String>().unwrap();
            assert!(said.contains(says), "{said}");
        }
    }
}
