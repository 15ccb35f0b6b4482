//! What the first release offered still works.

use crate::earlier::{FIRST, notebooks_and_assignments_run};

#[test]
#[ignore = "older: needs git's history"]
fn notebooks_run() {
    notebooks_and_assignments_run(FIRST);
}
