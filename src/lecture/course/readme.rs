//! A lecturer's course from `pillars new`. Its README gives the title, the lecturer's name and the first page.

use std::path::{Path, PathBuf};

use super::place::course_root;
use super::{NOTEBOOKS, REQUIREMENTS};
use crate::Result;
use crate::files::{absolute, name_of, real, text_in};
use crate::markdown::portable::{ENTITY, with_prices};
use crate::private::{notes, parts, slips};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Readme {
    pub folder: PathBuf,
    pub title: String,
    pub lecturer: String,
    /// Its Markdown without its title, its comments and its private notes.
    pub text: String,
    /// A sentence if a private note takes later sections with it.
    pub warning: Option<String>,
}

impl Readme {
    /// That of the course which has this file below its folder `notebooks`.
    pub fn of(notebook: &Path) -> Result<Option<Self>> {
        let notebook = absolute(notebook);
        let root = course_root(&notebook).filter(|root| {
            root.join(REQUIREMENTS).is_file() && notebook.starts_with(root.join(NOTEBOOKS))
        });
        root.map(|root| Self::read(&real(root))).transpose()
    }

    pub fn read(folder: &Path) -> Result<Self> {
        let file = folder.join("README.md");
        let whole = if file.is_file() { text_in(&file)? } else { String::new() };
        let (name, line_at) = (file.display(), |at: usize| whole[..at].matches('\n').count() + 1);
        let note = notes::in_prose(&whole);
        let is_public = |(at, _): &(usize, String)| {
            note.is_none_or(|note| *at < whole[..note].rfind("<!--").unwrap_or(note))
        };
        if let Some((at, slip)) = slips::in_prose(&whole, false).into_iter().find(is_public) {
            refuse!("{name}: line {}: {slip}", line_at(at));
        }
        let warning = note
            .filter(|start| regex!(r"\n##? ").is_match(whole[*start..].trim_start()))
            .map(|start| {
                let cure = "if later sections are public, move the note to the end";
                format!(
                    "{name}: WARNING: it is left out from line {} on, as a private note; {cure}",
                    line_at(start)
                )
            });

        let mut text = parts::public_text(&whole);
        let heading = notes::prose_lines(&text).into_iter().find_map(|(start, line)| {
            Some((
                start..start + line.len(),
                regex!(r"^# +(.+?)(?: +#+)?\s*$").captures(line)?[1].to_owned(),
            ))
        });
        let (place, title) = heading.unwrap_or((0..0, name_of(folder).to_owned()));
        text.replace_range(place, "");

        // As in "Lecturer: Ada Lovelace", also in bold, in a list or as a heading. The name may be a link to her home page.
        let named = regex!(
            r"(?i)^[-*_#>\s]*(?:lecturers?|instructors?)[*_\s]*:[*_\s]*(.+?)[*_\\\s]*(?:<br\s*/?>\s*)?$"
        );
        let lecturer = notes::prose_lines(&text)
            .into_iter()
            .find_map(|(_, line)| Some(named.captures(line)?[1].to_owned()));
        let lecturer = regex!(r"\[([^\]]*)\]\([^)]*\)")
            .replace_all(&lecturer.unwrap_or_default(), "$1")
            .into_owned();
        Ok(Self {
            folder: folder.to_owned(),
            title,
            lecturer,
            text: with_prices(&text, ENTITY),
            warning,
        })
    }
}
