//! Each topic and each item of the outline has a section with running code. The index of docs/topics.md
//! says where, and `UPDATE_INDEX=1 cargo test --test notebooks topics::` writes it anew.

use crate::common::notebooks::{chapters, read_notebook};
use crate::outline::{Item, OUTLINE, TOPICS};
use crate::{has_tag, root, source};

/// The cells of a chapter from one heading to the next.
#[derive(Default)]
struct Section {
    /// The chapter's file name without its extension, the heading, and the id of the heading's cell.
    chapter: String,
    heading: String,
    id: String,
    topics: Vec<usize>,
    /// The text, in lower case.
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

    fn link(&self) -> String {
        let Self { chapter, heading, id, .. } = self;
        let number = chapter.split('-').next().unwrap();
        let number = number.strip_prefix('0').unwrap_or(number);
        format!("{number}: [{heading}](../notebooks/{chapter}.ipynb#cell-id={id})")
    }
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
                None => section.prose += &text.to_lowercase(),
            }
        }
    }
    sections
}

/// A table with a row for each name, with links to its sections.
fn table(header: &str, rows: Vec<(&str, Vec<&Section>)>) -> String {
    let mut lines = vec![format!("| {header} | chapter and section |"), "|---|---|".to_owned()];
    for (name, sections) in rows {
        let links: Vec<String> = sections.iter().map(|section| section.link()).collect();
        lines.push(format!("| {name} | {} |", links.join("<br>")));
    }
    lines.join("\n")
}

/// The topics in alphabetical order.
fn index(sections: &[Section]) -> String {
    let on = |topic: usize| sections.iter().filter(|section| section.is_on(topic)).collect();
    let mut rows: Vec<_> = TOPICS.iter().zip(1..).map(|(name, topic)| (*name, on(topic))).collect();
    rows.sort_by_key(|(name, _)| name.to_lowercase());
    table("topic", rows)
}

fn outline(sections: &[Section]) -> String {
    let row = |item: &Item| (item.0, sections.iter().filter(|it| it.names(item)).collect());
    OUTLINE.map(|(kind, items)| table(kind, items.iter().map(row).collect())).join("\n\n")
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
    let items = OUTLINE.iter().flat_map(|(_, items)| *items);
    let items = items.filter(|item| !sections.iter().any(|section| section.names(item)));
    let missing: Vec<_> = topics.map(|(name, _)| *name).chain(items.map(|item| item.0)).collect();
    assert!(missing.is_empty(), "no section with running code is on {missing:?}");
}

#[test]
fn the_index_says_where() {
    let update = std::env::var_os("UPDATE_INDEX").is_some();
    let page = root().join("docs/topics.md");
    let text = std::fs::read_to_string(&page).unwrap();
    let sections = sections();
    let wanted = with(&text, "index", &index(&sections));
    let wanted = with(&wanted, "outline", &outline(&sections));
    if update {
        std::fs::write(&page, wanted).unwrap();
    } else {
        assert!(text == wanted, "docs/topics.md is out of date: UPDATE_INDEX=1 writes it anew");
    }
}
