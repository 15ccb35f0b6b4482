//! What to write in place of Python's modules, as in `math.exp(x)` or `plt.plot(waits)`.

use super::{in_word, parts};
use crate::compiler::diagnostic::Diagnostic;

const MATH: &str = "Python's `math` functions belong to the type `f64` in Rust: write `f64::exp(x)` \
or `x.exp()`, and likewise `sqrt`, `powf`, `floor` and `ceil`; `math.log(x)` is `x.ln()`";
const CONSTANTS: &str = "in Rust, Python's constants are `std::f64::consts::PI`, \
`std::f64::consts::E`, `f64::INFINITY` and `f64::NAN`";
const PLOT: &str = "Rust has no matplotlib: draw with `Chart`, as in \
`Chart::new(\"Waits\").line(\"wait\", &xs, &ys)`; for help, write `?Chart`";
const RANDOM: &str = "for random numbers, write `let mut rng = Rng::new(1, 0, \"mine\");`, and then \
`rng.uniform()` for a number from 0 to 1, or `rng.below(6)` for an integer from 0 to 5";
const LISTS: &str = "Rust has no numpy or statistics module: keep numbers in a list such as \
`vec![1.0, 2.0]`, and write `list.iter().sum::<f64>()` for their sum, or `Estimate::of(&list).mean` for their mean";
const FRAMES: &str =
    "Rust has no pandas: use a `Table`, or a `DataFrame` of polars; for help, write `?Table`";
const CLOCK: &str = "to measure time, write `let start = std::time::Instant::now();` and later \
`start.elapsed()`; to wait, write `std::thread::sleep(std::time::Duration::from_secs(1))`";

/// The advice for an unknown name that is used like one of Python's modules.
pub fn advice(diagnostic: &Diagnostic) -> Option<&'static str> {
    if !["E0423", "E0425", "E0433"].contains(&diagnostic.code()) {
        return None;
    }
    parts(diagnostic).find_map(|(_, module, after)| {
        let rest = after.strip_prefix('.').or_else(|| after.strip_prefix("::"))?;
        replacement(module, rest.split(|c| !in_word(c)).next()?)
    })
}

/// `random`, `time` and `statistics` are also good names for a variable of a cell that has not run yet, so only the
/// members that Python has count.
fn replacement(module: &str, member: &str) -> Option<&'static str> {
    Some(match (module, member) {
        ("math" | "np" | "numpy", "pi" | "e" | "inf" | "nan") => CONSTANTS,
        ("math", _) | ("np" | "numpy", "exp" | "log" | "sqrt" | "floor" | "ceil") => MATH,
        ("plt" | "pyplot" | "matplotlib" | "sns", _) => PLOT,
        ("random" | "np" | "numpy", "random")
        | ("random", "randint" | "randrange" | "choice" | "seed" | "expovariate" | "gauss") => {
            RANDOM
        }
        ("np" | "numpy", _) | ("statistics", "mean" | "median" | "stdev") => LISTS,
        ("pd" | "pandas", _) => FRAMES,
        ("time", "time" | "sleep" | "perf_counter") => CLOCK,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compiler::diagnostic::diagnostic;

    #[test]
    fn a_module_gets_its_advice_and_a_variable_gets_none() {
        for (line, expected) in [
            ("math.exp(-2.0)", Some(MATH)),
            ("math::sqrt(x)", Some(MATH)),
            ("np.log(x)", Some(MATH)),
            ("math.pi * 2.0", Some(CONSTANTS)),
            ("plt.hist(waits)", Some(PLOT)),
            ("np.random.rand()", Some(RANDOM)),
            ("random.randint(1, 6)", Some(RANDOM)),
            ("np.mean(waits)", Some(LISTS)),
            ("pd.read_csv(path)", Some(FRAMES)),
            ("time.sleep(1)", Some(CLOCK)),
            ("random.below(6)", None),
            ("time.max(1.0)", None),
            ("math + 1", None),
        ] {
            let end = line.find(|c| !in_word(c)).unwrap() + 1;
            let error = diagnostic!({ "code": { "code": "E0425" }, "spans": [{
                "text": [{ "text": line, "highlight_start": 1, "highlight_end": end }] }] });
            assert_eq!(advice(&error), expected, "{line}");
        }
    }
}
