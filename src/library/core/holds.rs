//! The conditions of claims and exercises.

/// A condition that `claim` and `exercise` can check. All but a plain `bool` also report what
/// was found:
///
/// - a `Check` made by `about` or `between`, or an array of checks that must all pass;
/// - a pair of a `bool` and a text, such as `(stale == 0, format!("{stale} reads are stale"))`;
/// - the result of the fuzzer or the model checker, or a replayed schedule;
/// - the verdict on a history, which fails also if no operation was answered.
pub trait Holds {
    /// Returns whether the condition holds, and a text with the value found, which is empty for a
    /// `bool`.
    fn verdict(&self) -> (bool, String);

    /// The limits within which the condition was checked, if it has any. A claim that holds shows them.
    fn scope(&self) -> String {
        String::new()
    }
}

impl Holds for bool {
    fn verdict(&self) -> (bool, String) {
        (*self, String::new())
    }
}

impl<Text: AsRef<str>> Holds for (bool, Text) {
    fn verdict(&self) -> (bool, String) {
        (self.0, self.1.as_ref().to_owned())
    }
}

impl<T: Holds> Holds for &T {
    fn verdict(&self) -> (bool, String) {
        T::verdict(self)
    }

    fn scope(&self) -> String {
        T::scope(self)
    }
}

/// All conditions must hold.
impl<T: Holds, const N: usize> Holds for [T; N] {
    fn verdict(&self) -> (bool, String) {
        let failed = self.iter().map(Holds::verdict).filter(|(holds, _)| !holds);
        let told: Vec<String> = failed.map(|(_, told)| told).collect();
        (told.is_empty(), told.join("; "))
    }

    fn scope(&self) -> String {
        let mut scopes = Vec::from_iter(self.iter().map(T::scope).filter(|it| !it.is_empty()));
        scopes.dedup();
        scopes.join("; ")
    }
}

/// A sentence as a part of another one.
#[doc(hidden)]
pub fn clause(sentence: &str) -> String {
    let mut letters = sentence.trim_end_matches('.').chars();
    letters.next().into_iter().flat_map(char::to_lowercase).chain(letters).collect()
}
