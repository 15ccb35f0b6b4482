//! What a library call says when it is given what makes no sense.

use std::panic::{AssertUnwindSafe, catch_unwind};

/// The message of a call that must panic.
pub fn said(run: impl FnOnce()) -> String {
    let said = catch_unwind(AssertUnwindSafe(run)).expect_err("it has not panicked");
    let text = said.downcast_ref::<String>().map(String::as_str);
    text.or(said.downcast_ref::<&str>().copied()).unwrap_or_default().to_owned()
}

/// Calls each and looks for what it is to say.
pub fn each_says(cases: impl IntoIterator<Item = (Box<dyn Fn()>, &'static str)>) {
    let mut wrong = vec![];
    for (run, told) in cases {
        let text = said(run);
        if !text.contains(told) {
            wrong.push(format!("{text:?} lacks {told:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
