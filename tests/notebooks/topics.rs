//! Each topic and each item of the outline has a section with running code. The index in docs/chapters.md
//! says where, and `UPDATE_INDEX=1 cargo test topics::` writes it anew.

use super::outline::{FURTHER_ENTRIES, Item, NAMED_SYSTEMS, OUTLINE, SYSTEMS, TOPICS};
use super::{has_tag, root, source};
use crate::common::notebooks::{chapters, read_notebook};
use std::collections::BTreeSet;

/// The cells of a chapter from one heading to the next.
#[derive(Default)]
struct Section {
    /// The chapter's file name without its extension, the heading, and the id of the heading's cell.
    chapter: String,
    heading: String,
    id: String,
    topics: Vec<usize>,
    /// The text, in lower case and without formulas.
    prose: String,
    /// Whether a cell that is no exercise shows a result.
    runs: bool,
}

impl Section {
    fn is_on(&self, topic: usize) -> bool {
        self.runs && self.topics.contains(&topic)
    }

    fn names(&self, (_, word, topic): &Item) -> bool {
        self.is_on(*topic) && self.prose.contains(&word.to_lowercase())
    }

    fn mentions(&self, name: &str) -> bool {
        self.heading != "Sources" && self.prose.contains(&name.to_lowercase())
    }

    fn is_entered_under(&self, term: &str) -> bool {
        FURTHER_ENTRIES.contains(&(term, &self.chapter, &self.id))
    }

    fn link(&self) -> String {
        let Self { chapter, heading, id, .. } = self;
        let number = chapter.split('-').next().unwrap();
        let number = number.trim_prefix('0');
        format!("{number}: [{heading}](../notebooks/{chapter}.ipynb#cell-id={id})")
    }
}

/// The `\lambda` of a formula does not name the system Lambda.
fn without_formulas(text: &str) -> String {
    text.replace("$$", "$").split('$').step_by(2).collect()
}

/// All sections, in the order of the course.
fn sections() -> Vec<Section> {
    let mut sections: Vec<Section> = vec![];
    for path in chapters() {
        let chapter = path.file_stem().unwrap().to_str().unwrap();
        for cell in read_notebook(&path)["cells"].as_array().unwrap() {
            let (id, text) = (cell["id"].as_str().unwrap(), source(cell));
            if let Some(heading) = text.lines().next().and_then(|it| it.strip_prefix("## ")) {
                let [chapter, heading, id] = [chapter, heading, id].map(str::to_owned);
                sections.push(Section { chapter, heading, id, ..Section::default() });
            }
            let topics = cell["metadata"]["course"].as_array().into_iter().flatten();
            let topics: Vec<usize> = topics.map(|it| it.as_u64().unwrap_or(0) as usize).collect();
            let Some(section) = sections.last_mut().filter(|it| it.chapter == chapter) else {
                assert!(topics.is_empty(), "{chapter}, cell {id}: a topic above the first section");
                continue;
            };
            let is_known = |topic: &usize| (1..=TOPICS.len()).contains(topic);
            assert!(topics.iter().all(is_known), "{chapter}, cell {id}: an unknown topic");
            section.topics.extend(topics);
            match cell["outputs"].as_array() {
                Some(outputs) => {
                    section.runs |= !outputs.is_empty() && !has_tag(cell, &["exercise"])
                }
                None => section.prose += &without_formulas(&text).to_lowercase(),
            }
        }
    }
    sections
}

/// The topics and the systems in alphabetical order, each with links to its sections.
fn index(sections: &[Section]) -> String {
    let row = |name: String, is_wanted: &dyn Fn(&Section) -> bool| {
        let links: Vec<String> =
            sections.iter().filter(|it| is_wanted(it)).map(Section::link).collect();
        format!("| {name} | {} |", links.join("<br>"))
    };

    let mut rows = vec![];
    for (name, topic) in TOPICS.iter().zip(1..) {
        rows.push(row(name.to_string(), &|section| section.is_on(topic)));
    }
    for system in SYSTEMS.iter().filter(|it| !TOPICS.iter().any(|topic| topic.starts_with(it.0))) {
        let is_wanted = |it: &Section| it.names(system) || it.is_entered_under(system.0);
        rows.push(row(system.0.to_owned(), &is_wanted));
    }
    let terms = BTreeSet::from_iter(FURTHER_ENTRIES.iter().map(|entry| entry.0));
    for term in terms.into_iter().filter(|term| !SYSTEMS.iter().any(|it| it.0 == *term)) {
        rows.push(row(term.to_owned(), &|section| section.is_entered_under(term)));
    }
    for name in NAMED_SYSTEMS {
        rows.push(row(format!("{name} (no experiment)"), &|section| section.mentions(name)));
    }

    rows.sort_by_key(|row| row.to_lowercase());
    format!("| topic | chapter and section |\n|---|---|\n{}", rows.join("\n"))
}

/// A text with another content between the marks of this name.
fn with(text: &str, name: &str, content: &str) -> String {
    let (begin, end) = (format!("<!-- {name} -->"), format!("<!-- end of the {name} -->"));
    let (before, rest) = text.split_once(&begin).expect(&begin);
    let (_, after) = rest.split_once(&end).expect(&end);
    format!("{before}{begin}\n{content}\n{end}{after}")
}

#[test]
fn every_topic_and_every_item_of_the_outline_has_a_section_with_running_code() {
    let sections = sections();
    let topics = TOPICS.iter().zip(1..).filter(|(_, n)| !sections.iter().any(|it| it.is_on(*n)));
    let items = OUTLINE.into_iter().flatten();
    let items = items.filter(|item| !sections.iter().any(|section| section.names(item)));
    let missing: Vec<_> = topics.map(|(name, _)| *name).chain(items.map(|item| item.0)).collect();
    assert!(missing.is_empty(), "no section with running code is on {missing:?}");
}

#[test]
fn the_text_names_the_other_systems_of_the_outline() {
    let sections = sections();
    for name in NAMED_SYSTEMS {
        assert!(sections.iter().any(|section| section.mentions(name)), "no section names {name}");
    }
}

#[test]
fn each_further_entry_leads_to_a_section_that_names_it() {
    let sections = sections();
    for (term, chapter, id) in FURTHER_ENTRIES {
        let section = sections.iter().find(|it| it.chapter == *chapter && it.id == *id);
        assert!(section.is_some_and(|it| it.mentions(term)), "{chapter}, cell {id}: no {term}");
    }
}

#[test]
fn a_formula_names_no_system() {
    let text = r"At the rate $\lambda$, $$L = \lambda W$$ holds for AWS Lambda too.";
    assert_eq!(without_formulas(text), "At the rate ,  holds for AWS Lambda too.");
}

#[test]
fn the_index_says_where() {
    let update = std::env::var_os("UPDATE_INDEX").is_some();
    let page = root().join("docs/chapters.md");
    let text = std::fs::read_to_string(&page).unwrap();
    let sections = sections();
    let wanted = with(&text, "index", &index(&sections));
    if update {
        std::fs::write(&page, wanted).unwrap();
    } else {
        assert!(text == wanted, "docs/chapters.md is out of date: UPDATE_INDEX=1 writes it anew");
    }
}
