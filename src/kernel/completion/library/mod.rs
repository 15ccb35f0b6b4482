//! The items of the library, and the paths that lead to them.
//!
//! The library is a graph. Each item has a number, which is its identity, and holds the names that can follow its path:
//! a module its exports, a type its members. Several names may lead to one item.
//!
//! | module | job |
//! |---|---|
//! | `workspace` | finds the crates |
//! | `tree`, `definitions`, `macros` | read the modules of the crates, and what they declare |
//! | `resolve` | finds what a path means in a module |
//! | `link` | gives modules their exports, and types their methods |
//! | `publish` | chooses the path under which help shows each item |
//! | `stores` | writes the source of each store as a cell |
//! | `item` | an item, and its form as text |

mod definitions;
mod item;
mod link;
mod macros;
mod publish;
mod resolve;
mod stores;
mod tree;
mod workspace;

use item::{FIELD, RECORD};
pub use item::{Id, Item, Name, Role};
use std::ops::Range;
use std::path::Path;
use std::sync::{LazyLock, OnceLock};
pub use workspace::{rust_files, sources};

/// The name under which cells see the library.
const CRATE: &str = "pillars";
/// The crate that takes the library's place in a cell that uses polars.
const WITH_POLARS: &str = "pillars_polars";
const PRELUDE: &str = "prelude";

/// The item whose names are the crates.
const CRATES: Id = 0;

/// The library's items. They are held as text, and each is decoded when it is first needed.
#[derive(Default)]
pub struct Library {
    text: String,
    records: Vec<(Range<usize>, OnceLock<Item>)>,
}

impl Library {
    /// Reads the sources of the workspace at `root`.
    pub fn read(root: &Path) -> Self {
        let tree = tree::read(&workspace::crates(root));
        let stores = stores::read(&tree);
        let mut items = link::link(tree);
        publish::publish(&mut items);
        stores::give_cells(&mut items, stores);
        Self::from_text(item::encode(&items)).unwrap_or_default()
    }

    /// The inverse of [`Library::text`]. Returns `None` if the text is incomplete.
    pub fn from_text(text: String) -> Option<Self> {
        let (mut start, mut records) = (0, vec![]);
        for end in memchr::memchr_iter(RECORD as u8, text.as_bytes()) {
            records.push((start..end, OnceLock::new()));
            start = end + 1;
        }
        (text[start..].parse() == Ok(records.len())).then_some(Self { text, records })
    }

    /// The library as text.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The item with this number. A damaged record gives an item without a name.
    pub fn item(&self, id: Id) -> &Item {
        static NONE: LazyLock<Item> = LazyLock::new(Item::default);
        let Some((range, item)) = self.records.get(id) else { return &NONE };
        item.get_or_init(|| Item::decode(&self.text[range.clone()]).unwrap_or_default())
    }

    /// All items that help may list.
    pub fn listed(&self) -> impl Iterator<Item = (Id, &Item)> {
        (0..self.records.len()).map(|id| (id, self.item(id))).filter(|(_, item)| item.is_listed)
    }

    /// The listed items and members that are defined with this name, in any module.
    pub fn named(&self, name: &str) -> Vec<Id> {
        let start = format!("{name}{FIELD}");
        let is_it = |id: &Id| self.text[self.records[*id].0.clone()].starts_with(&start);
        (0..self.records.len()).filter(is_it).filter(|id| self.item(*id).is_listed).collect()
    }

    /// The module whose names every cell has in scope.
    pub fn prelude(&self) -> Vec<Id> {
        self.follow(&[CRATES], &[CRATE, PRELUDE])
    }

    /// Whether one of the library's crates has this name.
    pub fn has_crate(&self, name: &str) -> bool {
        !self.follow(&[CRATES], &[name]).is_empty()
    }

    /// The items at a path that starts with a crate. It may pass through private modules, as the compiler's paths do.
    pub fn at(&self, path: &[impl AsRef<str>]) -> Vec<Id> {
        let found = self.follow(&[CRATES], path);
        match path {
            [first, rest @ ..] if found.is_empty() && first.as_ref() == CRATE => {
                self.follow(&self.follow(&[CRATES], &[WITH_POLARS]), rest)
            }
            _ => found,
        }
    }

    /// The items at a path that starts inside the items `from`. There can be several, because a module and a function
    /// may share a name, and so may a field and a method. Hidden names count only if no other name matches.
    pub fn follow(&self, from: &[Id], path: &[impl AsRef<str>]) -> Vec<Id> {
        let Some((first, rest)) = path.split_first() else { return from.to_vec() };
        let through = |is_hidden: bool| {
            let names = from.iter().flat_map(|id| &self.item(*id).names);
            let names = names.filter(|it| it.is_hidden == is_hidden && it.name == first.as_ref());
            self.follow(&names.map(|name| name.item).collect::<Vec<_>>(), rest)
        };
        let shown = through(false);
        if shown.is_empty() { through(true) } else { shown }
    }

    /// The names inside these items that are not hidden.
    pub fn inside(&self, items: &[Id]) -> Vec<&Name> {
        items.iter().flat_map(|id| &self.item(*id).names).filter(|name| !name.is_hidden).collect()
    }
}
