//! Searches the library's names and documentation, as for `?jackson`, `?srpt` or `?model check`.

use crate::help::{self, MOST, Page, summary};
use crate::library::{Item, Library};
use pillars_jupyter::{Detail, Media};

/// The rank of an item whose name is the query.
const EXACT: usize = 0;

/// Lists the items whose name or documentation contains all words of `query`, the best match first. If a single word
/// is the name of only one item, that item is described.
pub fn search(library: &Library, query: &str, detail: Detail) -> Option<Media> {
    // A reader's copy shadows a store, but the original must still be easy to look up.
    let store = library.named(query).into_iter().find(|id| !library.item(*id).cell.is_empty());
    if let Some(store) = store {
        return help::of_items(library, &[store], &[], detail);
    }

    let query = query.to_lowercase();
    let words = query.split(|c: char| c.is_whitespace() || c == ':').filter(|it| !it.is_empty());
    let words: Vec<&str> = words.collect();
    if words.is_empty() {
        return None;
    }
    let found = library.listed().filter_map(|(id, item)| Some((rank(item, &words)?, id, item)));
    let mut found: Vec<_> = found.collect();
    found.sort_by_key(|(rank, _, item)| (*rank, item.owner.is_some(), !item.import.is_empty()));
    let mut page = Page::default();
    match &found[..] {
        [] => return None,
        [(EXACT, only, _)] | [(EXACT, only, _), (1.., ..), ..] if words.len() == 1 => {
            help::describe(&mut page, library, *only, detail);
        }
        _ => {
            let rows = found.iter().take(MOST).map(|(.., item)| (&*item.title, summary(item)));
            page.list("Best matches", rows);
        }
    }
    Some(page.media())
}

/// How well an item matches, where less is better. Names are compared without case and underscores.
fn rank(item: &Item, words: &[&str]) -> Option<usize> {
    let has_all = |text: &str| words.iter().all(|word| text.contains(word));
    let name = item.entry.name.to_lowercase();
    let all = format!("{name} {}", item.entry.docs.to_lowercase());
    match () {
        () if name.replace('_', "") == words.concat().replace('_', "") => Some(EXACT),
        () if has_all(&name) => Some(1),
        () if !has_all(&all) => None,
        () if has_all(&format!("{name} {}", summary(item).to_lowercase())) => Some(2),
        () if all.replace('\n', " ").contains(&words.join(" ")) => Some(3),
        () => Some(4),
    }
}
