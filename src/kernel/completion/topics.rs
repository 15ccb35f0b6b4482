//! Help for subjects of the course, which no single item of the library answers.

use crate::help::Page;
use pillars_jupyter::Media;

const TOPICS: [&str; 8] = [
    "cap",
    "cap theorem",
    "pacelc",
    "partition",
    "network partition",
    "asymmetric partition",
    "split brain",
    "experiment",
];

const GUIDE: &str = "The guide “Experiments of your own” (docs/experiments.md, and in the book) shows how to put a store \
                     under load and partition it. In this one both sides go on answering, which is a split brain. \
                     `Abd::new` makes the other choice of the CAP theorem. See also `?Scenario`, `?OverTime` and \
                     `?LiveView`.";

const EXAMPLE: &str = "\
let busy = Scenario::nodes(3).arrivals(Arrivals::poisson(0.3));
let cut = busy.partition(&[&[0], &[1, 2]], 300.0..700.0);
cut.survey(LastWriterWins::new, 10).over_time(50.0)";

/// Puts the way to the guide before what else was found, if the query is one of its topics.
pub fn with_guide(query: &str, found: Option<Media>) -> Option<Media> {
    let query = query.to_lowercase().replace(['-', '_'], " ");
    if !TOPICS.contains(&query.trim_end_matches('s')) {
        return found;
    }
    let mut page = Page::default();
    page.text(GUIDE);
    page.code(EXAMPLE);
    found.inspect(|media| page.append(media));
    Some(page.media())
}
