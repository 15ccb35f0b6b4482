//! What the third release offered still works.

use crate::earlier::{self, THIRD};
use crate::pins;

#[test]
#[ignore = "older: needs git's history"]
fn chapters_give_their_saved_outputs() {
    pins::check_chapters(THIRD);
}

#[test]
#[ignore = "older: needs git's history"]
fn labs_and_project_run() {
    earlier::labs_and_project_run(THIRD);
}
