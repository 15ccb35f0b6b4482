//! Writes the help for items of the library.

use crate::examples::{for_cells, without_links};
use crate::library::{Id, Item, Library, Name, Role};
use pillars_jupyter::{Detail, Media};

/// The most items that a list of candidates or search results shows.
pub const MOST: usize = 12;

/// A text in the two forms that front ends show.
#[derive(Default)]
pub struct Page {
    plain: String,
    markdown: String,
}

impl Page {
    /// Appends a block of code.
    pub fn code(&mut self, code: &str) {
        self.plain += &format!("{code}\n\n");
        self.markdown += &format!("```rust\n{code}\n```\n\n");
    }

    /// Appends paragraphs of Markdown, if there are any.
    pub fn text(&mut self, text: &str) {
        if !text.is_empty() {
            self.plain += &format!("{text}\n\n");
            self.markdown += &format!("{text}\n\n");
        }
    }

    /// Appends a list below a heading, if it has rows. A row has code and a remark.
    pub fn list<'a>(&mut self, heading: &str, rows: impl IntoIterator<Item = (&'a str, String)>) {
        let mut rows = rows.into_iter().peekable();
        if rows.peek().is_none() {
            return;
        }
        self.plain += &format!("{heading}:\n");
        self.markdown += &format!("**{heading}**\n\n");
        for (code, remark) in rows {
            let remark = if remark.is_empty() { remark } else { format!(" – {remark}") };
            self.plain += &format!("  {code}{remark}\n");
            self.markdown += &format!("- `{code}`{remark}\n");
        }
        self.plain.push('\n');
        self.markdown.push('\n');
    }

    /// Appends a finished page.
    pub fn append(&mut self, page: &Media) {
        let form = |mime| page.data.get(mime).and_then(|it| it.as_str());
        let plain = form("text/plain").unwrap_or_default();
        self.plain += plain;
        self.markdown += form("text/markdown").unwrap_or(plain);
    }

    pub fn media(&self) -> Media {
        Media::plain(self.plain.trim_end()).with("text/markdown", self.markdown.trim_end())
    }
}

/// The help for what a name means: the items themselves if they share one path, and otherwise a list of the candidates.
/// `others` are further items with that name.
pub fn of_items(library: &Library, ids: &[Id], others: &[Id], detail: Detail) -> Option<Media> {
    let item = |id: &Id| library.item(*id);
    let first = item(ids.first()?);
    let is_field = |item: &Item| item.role == Role::Field;
    // A type may have a field, and get a method of the same name from a trait.
    let is_pair = matches!(ids, [_, second] if is_field(first) && !is_field(item(second)));
    let mut page = Page::default();
    if is_pair || ids.iter().all(|id| item(id).path == first.path) {
        ids.iter().for_each(|id| describe(&mut page, library, *id, detail));
    } else {
        page.list("Several items have this name", ids.iter().take(MOST).map(|id| row(item(id))));
        if ids.len() > MOST {
            page.text(&format!("There are {} more.", ids.len() - MOST));
        }
    }
    let others = others.iter().filter(|id| !ids.contains(id) && !shows_cell(first, detail));
    page.list("Other items with this name", others.map(|id| row(item(id))));
    Some(page.media())
}

/// Whether the help is a cell to be pasted. Such a page has nothing else on it, so that a reader can copy all of it.
fn shows_cell(item: &Item, detail: Detail) -> bool {
    detail == Detail::Source && !item.cell.is_empty()
}

fn row(item: &Item) -> (&str, String) {
    (if item.owner.is_some() { &item.title } else { &item.path }, summary(item))
}

/// The first sentence of an item's documentation.
pub fn summary(item: &Item) -> String {
    let paragraph = item.entry.docs.split("\n\n").next().unwrap_or_default().replace('\n', " ");
    without_links(paragraph.split_inclusive(". ").next().unwrap_or_default().trim())
}

/// Appends the import that a cell needs, the definition, its documentation, and what is inside it.
pub fn describe(page: &mut Page, library: &Library, id: Id, detail: Detail) {
    let item = library.item(id);
    if shows_cell(item, detail) {
        return page.code(&item.cell);
    }
    let mut code = String::new();
    if !item.import.is_empty() {
        code += &format!("use {};\n\n", item.import);
    }
    if let Some(owner) = item.owner {
        code += &format!("// {}::{}\n", library.item(owner).entry.name, item.entry.name);
    }
    code += if detail == Detail::Source { &item.entry.text } else { &item.entry.signature };
    page.code(&code);
    // The documentation of a variant often covers its fields.
    let variant = item.owner.map(|owner| library.item(owner)).filter(|it| it.role == Role::Variant);
    let documented = variant.filter(|_| item.entry.docs.is_empty()).unwrap_or(item);
    page.text(&for_cells(&documented.entry.docs, library));
    let is_from_trait = |name: &&Name| {
        let owner = library.item(name.item).owner;
        owner.is_some_and(|owner| owner != id && library.item(owner).role == Role::Trait)
    };
    let (given, own): (Vec<_>, Vec<_>) = library.inside(&[id]).into_iter().partition(is_from_trait);
    for (role, heading, _) in Role::ALL {
        let rows = own.iter().map(|name| (name, library.item(name.item)));
        let rows = rows.filter(|(_, inner)| inner.role == role).map(|(name, inner)| {
            let signature = inner.entry.signature.trim_start_matches("pub ");
            // The value of a constant may be long.
            let without_value = signature.split_once(" = ").filter(|_| role == Role::Constant);
            let signature = without_value.map_or(signature, |(declared, _)| declared);
            (if item.role == Role::Module { &name.name } else { signature }, summary(inner))
        });
        page.list(heading, rows);
    }
    page.list("From traits", by_trait(library, &given));
}

/// One row for each trait, with the names of its members.
fn by_trait<'a>(library: &'a Library, names: &[&Name]) -> Vec<(&'a str, String)> {
    let owner = |name: &Name| library.item(name.item).owner;
    let rows = names.chunk_by(|a, b| owner(a) == owner(b)).filter_map(|names| {
        let members: Vec<_> = names.iter().map(|name| format!("`{}`", name.name)).collect();
        Some((&*library.item(owner(names.first()?)?).title, members.join(", ")))
    });
    rows.collect()
}
