//! The errors of `theory()` and of other closed forms.

use std::fmt;

/// The reason why a model has no closed form. Any model may return [`TheoryError::Unknown`]; the
/// other reasons arise where a model contains a queue.
#[derive(Clone, Copy, PartialEq)]
pub enum TheoryError {
    /// The servers are overloaded: the offered load, in erlangs, is at least the number of servers.
    Unstable { servers: usize, offered: f64 },
    /// The servers fail too often: the offered load, in erlangs, is at least the share of time that
    /// the server works.
    Breaks { offered: f64, up: f64 },
    /// The offered load is not a positive, finite number.
    Load { offered: f64 },
    /// There are no servers.
    NoServers,
    /// The mean wait is infinite although the servers keep up, because the named moment of the
    /// service time is infinite.
    Infinite { what: &'static str },
    /// No closed form is known for the named case. Simulate the model instead.
    Unknown(&'static str),
    /// Only an approximation is known for the named case; see `Queue::allen_cunneen`.
    Approximate(&'static str),
    /// All customers balk, so that none is served.
    Nobody,
}

impl fmt::Display for TheoryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unstable { servers, offered } => {
                let plural = if *servers == 1 { "" } else { "s" };
                write!(
                    f,
                    "the queue has no steady state: {servers} server{plural} cannot keep up with \
                     an offered load of {offered} (arrival rate / service rate), which must stay \
                     below {servers}; add servers or lower the arrival rate"
                )
            }
            Self::Breaks { offered, up } => write!(
                f,
                "the queue has no steady state: a server that works {:.1} % of the time cannot \
                 keep up with an offered load of {offered} (arrival rate / service rate), which \
                 must stay below {up}; shorten the repairs or lower the arrival rate",
                100.0 * up
            ),
            Self::Load { offered } => write!(
                f,
                "the offered load (arrival rate / service rate) must be a positive number, but it \
                 is {offered}; give a load above 0, as in 3.2"
            ),
            Self::NoServers => {
                write!(f, "there must be at least 1 server, but there are 0; give a number above 0")
            }
            Self::Infinite { what } => write!(
                f,
                "the mean wait is infinite, because the {what} is; give a distribution with a \
                 lighter tail, such as a Pareto with a shape above 2"
            ),
            Self::Unknown(what) => {
                write!(f, "this library has no closed form for {what}; simulate it")
            }
            Self::Approximate(what) => write!(
                f,
                "this library has no closed form for {what}; simulate it, or use \
                 Queue::allen_cunneen for an approximation"
            ),
            Self::Nobody => write!(
                f,
                "no customer is served, because all of them balk; give a balking probability below \
                 1 for an empty queue"
            ),
        }
    }
}

/// The message too, because `unwrap` shows it.
impl fmt::Debug for TheoryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

impl std::error::Error for TheoryError {}

/// No closed form is known for this quantity, so it must be simulated. `?` converts it to
/// [`TheoryError::Unknown`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct NoFormula {
    /// The quantity, in words.
    pub what: &'static str,
}

impl fmt::Display for NoFormula {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "there is no closed form for {}; simulate it", self.what)
    }
}

impl fmt::Debug for NoFormula {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

impl std::error::Error for NoFormula {}

impl From<NoFormula> for TheoryError {
    fn from(error: NoFormula) -> Self {
        Self::Unknown(error.what)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_formula_is_an_unknown_case() {
        let error = TheoryError::from(NoFormula { what: "W-TinyLFU" });
        assert_eq!(error.to_string(), "this library has no closed form for W-TinyLFU; simulate it");
    }
}
