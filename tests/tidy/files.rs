//! What is committed, and what the documentation names.

use super::sources::root;

#[test]
fn nothing_committed_names_a_machine() {
    // In an unpacked archive all files are committed, but for what was compiled since.
    let (program, arguments): (_, &[_]) = match root().join(".git").exists() {
        true => ("git", &["-c", "safe.directory=*", "ls-files", "-z"]),
        false => ("find", &[".", "-name", "target", "-prune", "-o", "-type", "f", "-print0"]),
    };
    let listed =
        std::process::Command::new(program).args(arguments).current_dir(root()).output().unwrap();
    assert!(listed.status.success(), "{}", String::from_utf8_lossy(&listed.stderr));
    let files = String::from_utf8(listed.stdout).unwrap();
    let home = std::env::var("HOME").unwrap_or_default();
    let mut banned = vec![format!("{}/", env!("CARGO_MANIFEST_DIR"))];
    banned.extend((home.len() > 1).then(|| format!("{home}/")));
    for file in files.split('\0').filter(|file| !file.is_empty()) {
        let Ok(text) = std::fs::read_to_string(root().join(file)) else { continue };
        for name in &banned {
            // In `src/work/` there is no `/work/`.
            let is_whole = |(at, _): (usize, &str)| {
                let before = text[..at].chars().next_back();
                before.is_none_or(|c| !c.is_alphanumeric() && !"._-/".contains(c))
            };
            assert!(!text.match_indices(name.as_str()).any(is_whole), "{file} has {name}");
        }
    }
}

/// `NAME` and `NUMBER` stand for what a reader adds.
#[test]
fn pages_name_files_that_are_there() {
    const FOLDERS: [&str; 5] = ["src/", "tests/", "benches/", "notebooks/", "docs/"];
    let docs = std::fs::read_dir(root().join("docs")).unwrap().map(|entry| entry.unwrap().path());
    let pages = docs.filter(|path| path.extension().is_some_and(|extension| extension == "md"));
    let others = [
        "README.md",
        "ARCHITECTURE.md",
        "src/kernel/README.md",
        "src/library/README.md",
        "tests/README.md",
    ];
    for page in pages.chain(others.map(|name| root().join(name))) {
        let text = std::fs::read_to_string(&page).unwrap();
        let in_name = |c: char| c.is_alphanumeric() || "/._-".contains(c);
        let words = text.split(|c| !in_name(c)).map(|word| word.trim_end_matches('.'));
        let files = words.filter(|word| FOLDERS.iter().any(|folder| word.starts_with(folder)));
        for file in files.filter(|file| !file.contains("NAME") && !file.contains("NUMBER")) {
            assert!(root().join(file).exists(), "{} names {file}", page.display());
        }
        let links = text.split("](").skip(1).filter_map(|rest| rest.split([')', '#']).next());
        for link in links.filter(|link| !link.is_empty() && !link.contains("://")) {
            let target = page.parent().unwrap().join(link);
            assert!(target.exists(), "{} leads to {link}", page.display());
        }
    }
}

#[test]
fn src_shows_the_design() {
    let entries = std::fs::read_dir(root().join("src")).unwrap();
    let mut names: Vec<_> = entries.map(|entry| entry.unwrap().file_name()).collect();
    names.retain(|name| !name.to_string_lossy().starts_with('.'));
    names.sort();
    // Without the file `pillars`, a lecturer's older copy of the course would show the solutions to graded code.
    assert_eq!(
        names,
        ["cli", "kernel", "labextension", "lecture", "library", "pillars", "python", "shared"]
    );
}
