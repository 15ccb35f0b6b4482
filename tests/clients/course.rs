//! `pillars new`, and the check of notebooks that nbconvert has executed. tests/release runs the course's script.

use crate::common::{jupyter, pillars, scratch, shown};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

const KERNEL: &str = concat!("pillars_kernel-", env!("CARGO_PKG_VERSION"), "-py3-none-any.whl");

/// A folder with the subfolder `wheels`, whose files are empty.
fn place(name: &str) -> PathBuf {
    let folder = scratch(name);
    fs::create_dir(folder.join("wheels")).unwrap();
    for wheel in [KERNEL, "pillars_std-1.0-py3-none-any.whl", "other-1.0-py3-none-any.whl"] {
        fs::write(folder.join("wheels").join(wheel), "").unwrap();
    }
    folder
}

fn run(folder: &Path, arguments: &str) -> Output {
    let mut program = pillars();
    // The folder is inside the checkout, whose settings a course must not change.
    program.env("GIT_CEILING_DIRECTORIES", folder).current_dir(folder);
    program.args(arguments.split(' ')).output().unwrap()
}

fn passes(folder: &Path, arguments: &str) -> String {
    let ran = run(folder, arguments);
    assert!(ran.status.success(), "{}", shown(&ran));
    shown(&ran)
}

fn fails(folder: &Path, arguments: &str, with: &str) {
    let ran = run(folder, arguments);
    assert!(ran.status.code() == Some(1) && shown(&ran).contains(with), "{}", shown(&ran));
}

fn git(folder: &Path, arguments: &str) -> String {
    let mut git = Command::new("git");
    git.args(["-c", "user.name=Ada", "-c", "user.email=ada@example.org"]).current_dir(folder);
    let ran = git.args(arguments.split(' ')).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
    String::from_utf8(ran.stdout).unwrap()
}

#[test]
fn a_new_course_has_its_chapters_with_their_data_and_pins_its_wheels() {
    let folder = place("course-new");
    passes(&folder, "new course 12 quorums --wheels wheels");
    let course = folder.join("course");
    git(&course, "add .");
    let files = git(&course, "ls-files");
    for file in ["publish.yml", "00-first.md", "05-quorums.ipynb", "data/proxy/README.md"] {
        assert!(files.contains(file), "{file} is not among {files}");
    }
    assert!(files.contains("slides/05-quorums.md") && !files.contains(".pillars/"), "{files}");
    assert!(files.contains(".pillars-origin.json"), "{files}");
    assert!(!files.contains("etcd") && !files.contains("wheels"), "{files}");
    assert!(git(&course, "diff --cached notebooks/00-first.ipynb").contains("+> Chart: The wait"));

    let pinned = fs::read_to_string(course.join("pillars-requirements.txt")).unwrap();
    let lines = pinned.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let wheels: Vec<_> = lines.filter(|line| !line.contains("==")).collect();
    assert_eq!(
        wheels,
        [&format!("./wheels/{KERNEL}"), "./wheels/pillars_std-1.0-py3-none-any.whl"]
    );
    assert!(course.join(wheels[0]).is_file() && pinned.contains("jupyterlab-widgets=="));
}

#[test]
fn no_file_is_overwritten_and_a_second_run_adds_chapters() {
    let folder = place("course-kept");
    let course = folder.join("course");
    fs::create_dir_all(course.join("notebooks")).unwrap();
    let own = ["README.md", ".gitignore", "notebooks/01-queueing.ipynb", "wheels"];
    own.iter().for_each(|file| fs::write(course.join(file), "/site").unwrap());
    pillars_unix::link(&folder.join("elsewhere"), &course.join(".gitattributes")).unwrap();
    let said = passes(&folder, "new course 1 --wheels wheels");
    assert!(
        said.contains("kept your README.md") && said.contains("`/.pillars`, `/wheels`"),
        "{said}"
    );

    fs::remove_file(course.join("notebooks/00-first.ipynb")).unwrap();
    passes(&folder, "new course 1,2");
    fails(&folder, "new course --wheels wheels", "already pins a version");
    assert!(own.iter().all(|file| fs::read(course.join(file)).unwrap() == b"/site"));
    assert!(course.join("notebooks/02-load-balancing.ipynb").is_file());
    assert!(
        !course.join("notebooks/00-first.ipynb").exists() && !folder.join("elsewhere").exists()
    );
}

#[test]
fn a_course_from_git_pins_the_commit_of_a_tag_or_of_the_default_branch() {
    let folder = place("course-git");
    let source = folder.join("wheels");
    git(&source, "init --quiet");
    git(&source, "commit --quiet --allow-empty --message=one");
    git(&source, "tag --annotate v1 --message=tagged");
    git(&source, "commit --quiet --allow-empty --message=two");
    for (course, address, revision) in [("a", "wheels@v1", "HEAD~"), ("b", "wheels", "HEAD")] {
        passes(&folder, &format!("new {course} --git {address}"));
        let pinned = fs::read_to_string(folder.join(course).join("pillars-requirements.txt"));
        let commit = git(&source, &format!("rev-parse {revision}"));
        assert!(pinned.unwrap().contains(&format!("/course-git/wheels@{commit}")));
    }
    fails(&folder, "new c --git wheels@v2", "has no v2");
}

#[test]
fn bad_input_gets_one_sentence_and_starts_no_course() {
    let folder = place("course-refused");
    fails(&folder, "new course 99 --wheels wheels", "there is no chapter \"99\"");
    fails(&folder, "new course --wheels .", "has no wheel of pillars-kernel");
    fails(&folder, "new course --git absent", "cannot read the repository");
    fails(&folder, "new course --title= --wheels wheels", "the title is empty");
    fails(&folder, &format!("new wheels/{KERNEL} --wheels wheels"), "is a file");
    fs::write(folder.join("wheels/pillars_std-0.9-py3-none-any.whl"), "").unwrap();
    fails(&folder, "new course --wheels wheels", "has both pillars_std-0.9");
    fs::write(folder.join("wheels/pillars_homework-1.0-py3-none-any.whl"), "").unwrap();
    fails(&folder, "new course --wheels wheels", "whose solvers the course would publish");
    assert!(!folder.join("course").exists());
}

#[tier::run]
fn what_nbconvert_has_executed_passes_only_with_true_claims_and_the_saved_outputs() {
    const CHECK: &str = "check course/notebooks --executed run";
    let folder = place("course-executed");
    passes(&folder, "new course --wheels wheels");
    let (first, copy) = (folder.join("course/notebooks/00-first.ipynb"), "run/00-first.ipynb");
    fs::remove_file(first.with_extension("md")).unwrap();
    passes(&folder, "accept --keep notebook course/notebooks");
    let saved = fs::read_to_string(&first).unwrap();
    let edit = |old: &str, new: &str| fs::write(&first, saved.replace(old, new)).unwrap();
    let execute = || {
        let mut nbconvert = jupyter("jupyter");
        nbconvert.args(["nbconvert", "--execute", "--allow-errors", "--to=notebook"]);
        let ran = nbconvert.arg("--output-dir=run").arg(&first).current_dir(&folder).output();
        assert!(ran.as_ref().unwrap().status.success(), "{}", shown(&ran.unwrap()));
    };
    execute();
    assert!(passes(&folder, CHECK).contains("00-first.ipynb: unchanged"));
    edit("Chart: The wait", "Chart: A wait");
    fails(&folder, CHECK, "the output has changed");
    edit(env!("CARGO_PKG_VERSION"), "0.0.1");
    fails(&folder, CHECK, "the library has changed from 0.0.1");
    edit("9.0, 0.5", "5.0, 0.5");
    fails(&folder, CHECK, "has other cells");
    execute();
    fails(&folder, CHECK, "claim failed");

    // Neither of these has been executed.
    fs::copy(&first, folder.join(copy)).unwrap();
    fails(&folder, CHECK, "has no record of a run");
    fails(&folder, "check run --executed run", "is the notebook itself");
}
