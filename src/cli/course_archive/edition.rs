//! Which course an archive has, and which edition of it.
//!
//! A workflow can keep no counter, and its clone may have only one commit. So both facts come from what is committed: the id
//! from a file that `pillars new` writes, and the edition from the latest commit.

use std::fs;
use std::process::Command;

use anyhow::{Result, ensure};
use pillars_lecture::course::{NOTEBOOKS, PublicCourse, Readme};
use pillars_parse::utf8;
use serde_json::{Value, json};

/// The file with the id by which students' copies tell this course from others.
pub const ID: &str = ".pillars-course-id";

/// A copy compares this many commits with those that it has seen, in case two have the same time or a wrong one.
const REMEMBERED: usize = 100;

const NEWEST: &str = "download the newest archive from the site of your course";

/// Any part may be missing: a course need not be in git, and an older one has no id.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Edition {
    course: Option<String>,
    title: Option<String>,
    /// The time of the latest commit, and the hashes of the latest commits, beginning with that one.
    time: Option<i64>,
    commits: Vec<String>,
}

impl Edition {
    pub fn of(course: &PublicCourse) -> Result<Self> {
        let (root, notebooks) = (course.root(), course.root().join(NOTEBOOKS));
        let id = fs::read_to_string(root.join(ID)).unwrap_or_default();
        let with_readme = match root.join("README.md").is_file() {
            true => Some(root),
            false => course.files.contains_key(&notebooks.join("README.md")).then_some(&*notebooks),
        };

        let mut git = Command::new("git");
        git.args([
            "rev-list",
            "--timestamp",
            "--topo-order",
            &format!("--max-count={REMEMBERED}"),
            "HEAD",
            "--",
        ]);
        let listed = git
            .current_dir(root)
            .output()
            .map(|it| String::from_utf8_lossy_owned(it.stdout))
            .unwrap_or_default();
        let commits = Vec::from_iter(listed.lines().filter_map(|line| line.split_once(' ')));

        Ok(Self::from_json(&json!({
            "course": Some(utf8::without_mark(&id).trim()).filter(|id| !id.is_empty()),
            "title": with_readme.map(Readme::read).transpose()?.map(|readme| readme.title),
            "time": commits.first().and_then(|(time, _)| time.parse::<i64>().ok()),
            "commits": Vec::from_iter(commits.iter().filter_map(|(_, hash)| hash.get(..12))),
        })))
    }

    pub fn from_json(fields: &Value) -> Self {
        let text =
            |value: &Value| value.as_str().map(|text| text.chars().take(200).collect::<String>());
        Self {
            course: text(&fields["course"]),
            title: text(&fields["title"]),
            time: fields["time"].as_i64(),
            commits: fields["commits"].as_array().into_iter().flatten().filter_map(text).collect(),
        }
    }

    pub fn to_json(&self) -> Value {
        json!({ "course": self.course, "title": self.title, "time": self.time, "commits": self.commits })
    }

    /// Fails unless a copy of this edition may be updated to the offered one. Without ids, two titles mean two courses,
    /// unless the offered notebooks continue those of the copy.
    pub fn admit(&self, offered: &Self, is_continued: impl FnOnce() -> bool) -> Result<()> {
        let titles =
            self.title.as_ref().zip(offered.title.as_ref()).filter(|(own, other)| own != other);
        let is_same_course = match self.course.as_ref().zip(offered.course.as_ref()) {
            Some((own, other)) => own == other,
            None => titles.is_none() || is_continued(),
        };
        let names = titles.map(|(own, other)| format!(" ({other:?} instead of {own:?})"));
        ensure!(
            is_same_course,
            "it has another course than your copy{}; {NEWEST}, or name a new folder for this one",
            names.unwrap_or_default()
        );

        let is_dated = |it: &Self| it.course.is_some() || it.time.is_some();
        let is_older = self.is_after(offered) || is_dated(self) && *offered == Self::default();
        ensure!(!is_older, "it has an older edition of the course than your copy; {NEWEST}");
        Ok(())
    }

    /// The order of the commits decides where it is known, because clocks can be wrong. A shallow clone has only one commit.
    fn is_after(&self, other: &Self) -> bool {
        let has_latest_of = |one: &Self, other: &Self| {
            other.commits.first().is_some_and(|it| one.commits.contains(it))
        };
        let is_later = self.time.zip(other.time).is_some_and(|(own, other)| own > other);
        !has_latest_of(other, self) && (has_latest_of(self, other) || is_later)
    }

    /// What a copy knows after an update to the offered edition.
    pub fn followed_by(&self, offered: &Self) -> Self {
        let earlier = self.commits.iter().filter(|commit| !offered.commits.contains(commit));
        Self {
            course: offered.course.clone().or_else(|| self.course.clone()),
            title: offered.title.clone().or_else(|| self.title.clone()),
            time: offered.time.or(self.time),
            commits: offered.commits.iter().chain(earlier).take(REMEMBERED).cloned().collect(),
        }
    }
}
