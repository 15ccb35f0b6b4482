//! What the fifth release offered still works.

use crate::earlier::{self, FIFTH};
use crate::pins;

#[test]
#[ignore = "older: needs git's history"]
fn chapters_give_their_saved_outputs() {
    pins::check_chapters(FIFTH);
}

#[test]
#[ignore = "older: needs git's history"]
fn labs_and_project_run() {
    earlier::labs_and_project_run(FIFTH);
}

#[test]
#[ignore = "older: needs git's history"]
fn saved_edits_are_still_right() {
    earlier::saved_edits_are_still_right(FIFTH);
}
