//! The chapters that a lecturer has named, with their slides, the data that they read and the code that they load.

use std::fs;
use std::path::Path;

use anyhow::{Result, bail};

use super::File;
use crate::setup::chapters::originals;
use crate::update::lecturer::{NOTEBOOKS, companions};
use crate::update::offer::{Form, Offered, deck_of};

/// The files for the folder `notebooks` of a course. A name may also be a list with commas.
pub fn files(names: &[String], course: &Path) -> Result<Vec<File>> {
    let names = names.iter().flat_map(|list| list.split(',')).map(str::trim);
    let names: Vec<&str> = names.filter(|name| !name.is_empty()).collect();
    if names.is_empty() {
        return Ok(vec![]);
    }
    let folder = originals()?;
    let entries = fs::read_dir(&folder)?.flatten();
    let mut all: Vec<String> = entries.filter_map(|it| it.file_name().into_string().ok()).collect();
    all.sort();
    let stems: Vec<&str> = all.iter().filter_map(|name| name.strip_suffix(".ipynb")).collect();

    let mut wanted = vec![];
    for name in names {
        let chapter = Offered::read(&folder, &format!("{}.ipynb", chapter(name, &stems)?))?;
        wanted.extend(companions(&folder, &chapter.bytes)?);
        // The slides would not fit another version of the chapter.
        let kept = fs::read(course.join(NOTEBOOKS).join(&chapter.name)).ok();
        let fresh = chapter.fresh(Form::Original)?;
        if kept.is_none_or(|kept| kept == fresh.bytes || kept == chapter.bytes) {
            wanted.extend(deck_of(&folder, &chapter.name));
        }
        wanted.push(chapter.name);
    }
    wanted.sort();
    wanted.dedup();

    let licence = fs::read(folder.with_file_name("LICENSE"))?;
    let mut files = vec![File::new("notebooks/LICENSE-pillars.txt", licence)];
    for name in wanted {
        let content = Offered::read(&folder, &name)?.bytes;
        files.push(File::copy_of(&name, &format!("{NOTEBOOKS}{name}"), content));
    }
    Ok(files)
}

/// The one of `stems` that is meant: `07a-replicated-log` may be called `7a`, `replicated-log`, or by its file.
fn chapter<'a>(name: &str, stems: &[&'a str]) -> Result<&'a str> {
    let file = name.rsplit('/').next().unwrap_or(name).to_lowercase();
    let wanted = file.trim_suffix(".ipynb");
    let is_meant = |stem: &&str| {
        let (number, words) = stem.split_once('-').unwrap_or((stem, stem));
        [*stem, number, words, short(stem), short(number)].contains(&wanted)
    };
    match stems.iter().copied().find(is_meant) {
        Some(stem) => Ok(stem),
        None => {
            let all: Vec<_> = stems.iter().map(|stem| short(stem)).collect();
            bail!("there is no chapter {name:?}: give the number of one of {}", all.join(", "))
        }
    }
}

/// Without the zero that makes a number sort.
fn short(name: &str) -> &str {
    name.trim_prefix('0')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_chapter_brings_the_shared_files_that_it_loads() {
        let files = files(&["6e".to_owned()], Path::new("course")).unwrap();
        let has = |name: &str| files.iter().any(|file| file.name.ends_with(name));
        assert!(has("shared/ring.rs") && !has("shared/register.rs"));
    }

    #[test]
    fn a_chapter_is_known_by_its_number_its_name_or_its_file() {
        let stems = ["00-pillars", "01-queueing", "01b-variability", "10-operations"];
        for name in ["1", "01", "Queueing", "1-queueing", "notebooks/01-queueing.ipynb"] {
            assert_eq!(chapter(name, &stems).unwrap(), "01-queueing", "{name}");
        }
        for (name, stem) in [("0", "00-pillars"), ("1B", "01b-variability"), ("10", stems[3])] {
            assert_eq!(chapter(name, &stems).unwrap(), stem);
        }
        let refused = chapter("100", &stems).unwrap_err().to_string();
        assert!(refused.ends_with("1-queueing, 1b-variability, 10-operations"), "{refused}");
    }
}
