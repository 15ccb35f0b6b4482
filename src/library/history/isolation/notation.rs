//! Histories as text, in the notation of Adya (1999, section 3.1): `r1(x0) w1(x1) c1 [x1<<x2]`.

use super::history::{Transactions, Version, before_version};
use std::collections::BTreeSet;
use std::error::Error;
use std::fmt;

/// The error of [`Transactions::parse`]: a part of the text that is not valid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotationError {
    /// The part of the text that is not valid, such as `w1(x`.
    pub part: String,
    /// The reason, in words.
    pub what: String,
}

impl fmt::Display for NotationError {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{:?}: {}", self.part, self.what)
    }
}

impl Error for NotationError {}

const FORM: &str = "a history has parts like r1(x0), w1(x1), c1, a2 and [x1<<x2], with spaces \
                    between them";

impl Transactions {
    /// Reads a history from text in Adya's notation. Parts are separated by spaces:
    ///
    /// - `w1(x1)`: transaction 1 writes x, which creates version 1 of x.
    /// - `r2(x1)`: transaction 2 reads the version that transaction 1 wrote; `r2(x0)` reads the
    ///   initial version.
    /// - `c1`, `a2`: transaction 1 commits, transaction 2 aborts.
    /// - `c1?`: transaction 1 asks to commit, and [gets no response](Transactions::times_out).
    /// - `w1(x1.2)`: transaction 1 writes x a second time; `r2(x1.2)` reads that version.
    /// - `[x2<<x1]`: the version of transaction 2 comes before that of transaction 1. Without it,
    ///   the order [is inferred](Transactions::order) from the reads and the commits.
    /// - `r2(k7@1)`: if the name of an object has a digit, `@` separates it from the version.
    ///
    /// # Errors
    /// If a part is not in this notation, refers to a version that has not been written, or belongs
    /// to a transaction that has already ended.
    ///
    /// ```
    /// # use pillars_history::isolation::*;
    /// // Transaction 2 reads a write that is never committed.
    /// let history = Transactions::parse("w1(x1) r2(x1) c2 a1").unwrap();
    /// assert!(history.check().has(Anomaly::G1a));
    /// ```
    pub fn parse(text: &str) -> Result<Self, NotationError> {
        let mut history = Self::new();
        // Removes spaces within an order, because spaces separate the parts.
        let text = text.replace(" << ", "<<").replace("<< ", "<<").replace(" <<", "<<");
        for part in text.split_whitespace() {
            let fails = |what: String| NotationError { part: part.to_owned(), what };
            match part.strip_prefix('[').and_then(|part| part.strip_suffix(']')) {
                Some(order) => history.parse_order(order).map_err(fails)?,
                None => history.parse_event(part).map_err(fails)?,
            }
        }
        Ok(history)
    }

    fn parse_event(&mut self, part: &str) -> Result<(), String> {
        let kind = part.chars().next().unwrap_or_default();
        if !matches!(kind, 'r' | 'w' | 'c' | 'a') {
            return Err(FORM.to_owned());
        }
        let unanswered = part.strip_suffix('?').filter(|_| kind == 'c');
        let rest = &unanswered.unwrap_or(part)[1..];
        let (number, object) = match rest.split_once('(') {
            None => (rest, None),
            Some((number, object)) => {
                let object =
                    object.strip_suffix(')').ok_or("the closing parenthesis is missing")?;
                (number, Some(versioned(object)?))
            }
        };
        let transaction: usize = number.parse().map_err(|_| FORM.to_owned())?;
        if transaction == 0 {
            return Err(
                "transaction 0 stands for the initial state; number transactions from 1".to_owned()
            );
        }
        if self.has_ended(transaction) {
            return Err(format!("transaction {transaction} has already committed or aborted"));
        }
        match (kind, object) {
            ('c', None) if unanswered.is_some() => drop(self.times_out(transaction)),
            ('c', None) => drop(self.commit(transaction)),
            ('a', None) => drop(self.abort(transaction)),
            ('r', Some((object, version))) => {
                if !(1..=self.writes_of(version.writer, &object)).contains(&version.number) {
                    return Err(format!(
                        "transaction {} has not written this version of {object} yet",
                        version.writer
                    ));
                }
                self.read_version(transaction, &object, version);
            }
            ('w', Some((object, version))) => {
                let number = self.writes_of(transaction, &object) + 1;
                let is = Version { writer: transaction, number };
                if version != is {
                    let object = before_version(&object);
                    return Err(format!(
                        "this write creates version {object}{is}; write it as \
                         w{transaction}({object}{is})"
                    ));
                }
                self.write(transaction, &object);
            }
            _ => return Err(FORM.to_owned()),
        }
        Ok(())
    }

    fn parse_order(&mut self, part: &str) -> Result<(), String> {
        let (mut objects, mut writers) = (vec![], vec![]);
        for version in part.split("<<") {
            let (object, version) = versioned(version)?;
            objects.push(object);
            writers.push(version.writer);
        }
        if objects.iter().any(|object| *object != objects[0]) {
            return Err("an order must list versions of a single object".to_owned());
        }
        if writers.iter().collect::<BTreeSet<_>>().len() < writers.len() {
            return Err("an order may name each transaction only once".to_owned());
        }
        self.order(&objects[0], &writers);
        Ok(())
    }
}

/// Reads "x1", "x1.2" or "k7@1": the object, and the version.
fn versioned(text: &str) -> Result<(String, Version), String> {
    let digit = text.find(|c: char| c.is_ascii_digit()).unwrap_or(text.len());
    let (object, version) = text.rsplit_once('@').unwrap_or(text.split_at(digit));
    let (writer, number) = version.split_once('.').unwrap_or((version, "1"));
    match (object.is_empty(), writer.parse(), number.parse()) {
        (false, Ok(writer), Ok(number)) => Ok((object.to_owned(), Version { writer, number })),
        _ => Err(FORM.to_owned()),
    }
}
