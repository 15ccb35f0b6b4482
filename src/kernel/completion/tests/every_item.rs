//! Every public item of the real library has its help. The items are found twice: by the resolution of modules, and by
//! a scan of lines that relies on the sources' formatting and shares no code with the resolution.

use super::*;
use crate::library::{Role, rust_files};
use pillars_parse::{has_word, words};
use std::fs;
use std::path::{Path, PathBuf};

/// The public modules that are meant only for the engine or for the library's other crates.
const INTERNAL: &str = "allocator builds cell checks deadline fault instances numbering roots print_macros rich runner scope sorting style warm watchdog";

/// A declaration that the scan has found.
struct Scanned {
    /// The path of the module whose file has it.
    module: String,
    /// The type or trait, if it is a member.
    owner: Option<String>,
    name: String,
    /// The first line of its documentation.
    docs: String,
}

/// The name that a line declares with `pub`.
fn declared(line: &str) -> Option<String> {
    let keywords = ["fn", "const", "static", "struct", "enum", "trait", "type", "unsafe", "async"];
    let name = words(line.strip_prefix("pub ")?).into_iter().find(|it| !keywords.contains(&&**it));
    name.filter(|name| name != "use" && name != "mod")
}

/// The type of an `impl` block without a trait.
fn implemented(line: &str) -> Option<String> {
    let mut depth = 0;
    let is_outside = |c: &char| {
        depth += i32::from(*c == '<') - i32::from(*c == '>');
        depth == 0
    };
    let outside = words(&line.replace("->", "").chars().filter(is_outside).collect::<String>());
    (outside.first()? == "impl" && !has_word(line, "for")).then(|| outside.get(1).cloned())?
}

fn scan_file(text: &str, module: &str) -> Vec<Scanned> {
    let (mut found, mut above) = (vec![], Vec::<&str>::new());
    let mut private = vec![];
    // The type or trait whose block is open, and whether its members need no `pub`.
    let mut open: Option<(String, bool)> = None;
    for line in text.lines().filter(|line| !line.is_empty()) {
        if line.trim().starts_with("//") || line.trim().starts_with("#[") {
            above.push(line.trim());
            continue;
        }
        let is_hidden = above.iter().any(|it| ["#[doc(hidden)]", "#[cfg(test)]"].contains(it));
        let docs = above.iter().find_map(|it| it.strip_prefix("/// ")).unwrap_or_default();
        above.clear();
        let mut add = |owner: Option<String>, name: Option<String>| {
            let (module, docs) = (module.to_owned(), docs.to_owned());
            found.extend(name.filter(|_| !is_hidden).map(|name| Scanned {
                module,
                owner,
                name,
                docs,
            }));
        };
        match (line.strip_prefix("    "), &open) {
            (Some(member), Some((owner, is_open))) if member.starts_with(char::is_alphabetic) => {
                let member = if *is_open { format!("pub {member}") } else { member.to_owned() };
                let is_bound = *is_open && docs.is_empty() && !member.ends_with([';', '{', '(']);
                add(Some(owner.clone()), declared(&member).filter(|_| !is_bound));
            }
            (None, _) if line != "where" && line != "{" => {
                add(None, declared(line));
                // The members of a type that is not public may have `pub` too.
                let restricted = line.strip_prefix("pub(").and_then(|it| it.split_once(") "));
                let unexported = format!("pub {}", restricted.map_or(line, |(_, rest)| rest));
                let is_type =
                    unexported.starts_with("pub struct") || unexported.starts_with("pub enum");
                private.extend(declared(&unexported).filter(|_| is_type));
                let is_open = line.starts_with("pub enum") || line.starts_with("pub trait");
                let has_members = is_open || line.starts_with("pub struct");
                let owner = if has_members { declared(line) } else { implemented(line) };
                open = owner.filter(|_| !is_hidden).map(|owner| (owner, is_open));
            }
            _ => {}
        }
    }
    found.retain(|it| !it.owner.as_ref().is_some_and(|owner| private.contains(owner)));
    found
}

/// Whether a cell can name an item: each module on its path must be public, or its parent must export the name.
fn is_exported(folder: &Path, module: &str, name: &str) -> bool {
    let read = |file: std::path::PathBuf| fs::read_to_string(file).unwrap_or_default();
    let exports = |text: &str, inner: &str| {
        // An inline module may pass on what its neighbours define.
        let (text, start) =
            (text.replace("pub use super::", "pub use "), format!("pub use {inner}::"));
        let uses = text.split(&start).skip(1);
        uses.filter_map(|rest| rest.split(';').next()).any(|names| has_word(names, name))
    };
    // Most of the crate for charts is public only so that the library can draw with it.
    if module.starts_with("pillars_charts") {
        return exports(&read(folder.join("../base/chart/mod.rs")), "pillars_charts");
    }
    let modules: Vec<&str> = module.split("::").skip(1).collect();
    let is_passed_on = (0..modules.len()).all(|depth| {
        let parent = modules[..depth].iter().fold(folder.to_owned(), |path, it| path.join(it));
        let files = [parent.join("lib.rs"), parent.join("mod.rs"), parent.with_extension("rs")];
        // The crate for protocols has its public paths in this file.
        let tools = read(parent.join("tools.rs")).replace("    ", "").replace("crate::", "");
        let text = (files.map(read).concat() + &tools).replace("#[doc(hidden)]\npub ", "");
        text.contains(&format!("pub mod {};", modules[depth]))
            || exports(&text, modules[depth])
            || modules.get(depth + 1).is_some_and(|inner| {
                text.contains(&format!("pub use {}::{inner};", modules[depth]))
            })
    });
    is_passed_on
        || exports(&read(folder.join("prelude.rs")), &format!("crate::{}", modules.join("::")))
}

/// The public items of the library, and their members.
fn scan() -> Vec<Scanned> {
    let root = pillars_prebuild::source_root().unwrap().join("src/library");
    let mut public = vec![];
    let models = pillars_prebuild::MODELS.map(|(name, folder)| (folder, name.replace('-', "_")));
    let models = models.iter().map(|(folder, name)| (*folder, name.as_str()));
    let others = [
        ("base", "pillars_base"),
        ("charts", "pillars_charts"),
        ("pillars", "pillars"),
        ("models", "pillars_models"),
        ("polars", "pillars_polars"),
    ];
    for (folder, name) in models.chain(others) {
        let (folder, mut found) = (root.join(folder), vec![]);
        let is_own = |file: &PathBuf| {
            file.ancestors().find(|it| it.join("Cargo.toml").exists()) == Some(&folder)
        };
        for file in rust_files(&folder).into_iter().filter(is_own) {
            let inner = file.strip_prefix(&folder).unwrap().with_extension("");
            let inner = inner
                .iter()
                .skip_while(|it| *it == "runtime")
                .map(|it| it.to_str().unwrap())
                .filter(|it| !["lib", "mod"].contains(it));
            let path: Vec<&str> = [name].into_iter().chain(inner).collect();
            if !path.get(1).is_some_and(|it| INTERNAL.split(' ').any(|name| name == *it)) {
                found.extend(scan_file(&fs::read_to_string(&file).unwrap(), &path.join("::")));
            }
        }
        let items = found.iter().filter(|it| it.owner.is_none());
        let items = items.map(|it| {
            (it.name.clone(), it.module.clone(), is_exported(&folder, &it.module, &it.name))
        });
        let items: Vec<_> = items.collect();
        // An `impl` block in another file is for the type of that name in the nearest module.
        let shared =
            |a: &str, b: &str| a.split("::").zip(b.split("::")).take_while(|(a, b)| a == b).count();
        public.extend(found.into_iter().filter_map(|it| {
            let named =
                items.iter().filter(|(name, ..)| name == it.owner.as_ref().unwrap_or(&it.name));
            let nearest = named
                .max_by_key(|(_, module, _)| (*module == it.module, shared(module, &it.module)));
            let (_, module, is_public) = nearest?;
            is_public.then(|| Scanned { module: module.clone(), ..it })
        }));
    }
    public
}

/// A text without what links and line breaks add to it.
fn plain(text: &str) -> String {
    words(&crate::examples::without_links(text)).join(" ")
}

#[test]
fn every_item_in_the_sources_has_help_with_its_own_documentation() {
    let (library, scanned) = (real().library(), scan());
    let (mut wrong, mut seen) = (vec![], BTreeSet::new());
    for Scanned { module, owner, name, docs } in &scanned {
        let defined: Vec<&str> =
            module.split("::").chain(owner.as_deref()).chain([&**name]).collect();
        let items = library.at(&defined);
        seen.extend(items.iter().copied());
        let answers = |id: &usize| {
            let item = library.item(*id);
            let is_described = |name: &String| plain(&help(real(), name)).contains(&plain(docs));
            item.is_listed
                && !docs.is_empty()
                && [&item.path, &item.title].into_iter().all(is_described)
        };
        if !items.iter().any(answers) {
            wrong.push(defined.join("::"));
        }
    }
    assert!(wrong.is_empty(), "without help or without documentation: {wrong:#?}");
    // The scan does not see these, nor what the library takes from the workspace's other crates.
    let is_unseen = |item: &library::Item| {
        matches!(item.role, Role::Module | Role::Macro | Role::Foreign)
            || item.owner.is_some_and(|owner| library.item(owner).role == Role::Variant)
    };
    let extra = library.listed().filter(|(id, item)| !seen.contains(id) && !is_unseen(item));
    let (readers, extra): (Vec<_>, Vec<_>) = extra.map(|(_, item)| item).partition(|item| {
        ["CsvFile", "LogFile"].iter().any(|it| item.path.split("::").any(|part| part == *it))
    });
    for item in readers {
        let docs = item.entry.docs.lines().next().unwrap_or_default();
        let is_described = plain(&help(real(), &item.path)).contains(&plain(docs));
        assert!(!docs.is_empty() && is_described, "without help: {}", item.path);
    }
    let extra: Vec<_> = extra.iter().map(|item| &item.path).collect();
    assert!(
        scanned.len() > 3000 && extra.len() < scanned.len() / 100,
        "{}: {extra:#?}",
        scanned.len()
    );
}

#[test]
fn every_listed_item_is_documented_and_found_by_its_path() {
    let library = real().library();
    let mut bare = vec![];
    for (id, item) in library.listed() {
        assert!(real().in_library(&item.path, "").contains(&id), "{}", item.path);
        if item.role == Role::Foreign {
            continue;
        }
        let text = help(real(), &item.path);
        assert!(text.contains(&item.entry.signature), "{}", item.path);
        assert!(item.import.is_empty() || text.contains(&format!("use {};", item.import)));
        let variant = item.owner.map(|id| library.item(id)).filter(|it| it.role == Role::Variant);
        bare.extend(variant.unwrap_or(item).entry.docs.is_empty().then_some(&item.path));
    }
    assert!(bare.is_empty(), "without documentation: {bare:#?}");
}

#[test]
fn every_public_name_finds_its_item_without_a_path() {
    let library = real().library();
    let items = library.listed().filter(|(_, it)| it.owner.is_none() && it.role != Role::Foreign);
    for (_, item) in items {
        let text = help(real(), &item.entry.name);
        let is_shown = text.contains(&item.entry.signature) || text.contains(&item.path);
        assert!(is_shown, "{}: {text}", item.path);
    }
}

#[test]
fn whatever_is_offered_has_the_name_of_its_definition() {
    let library = real().library();
    for (id, item) in library.listed() {
        for name in library.inside(&[id]) {
            let inner = library.item(name.item);
            assert!(
                inner.is_listed && inner.entry.name == name.name,
                "{}::{}",
                item.path,
                name.name
            );
        }
    }
}

#[test]
fn every_example_imports_by_paths_that_a_cell_has() {
    let (library, mut wrong) = (real().library(), vec![]);
    for (_, item) in library.listed() {
        let docs = crate::examples::for_cells(&item.entry.docs, library);
        let paths = crate::imports::of_code(&docs).into_iter().map(|it| it.path);
        let is_wrong = |path: &Vec<String>| path[0] == "pillars" && library.at(path).is_empty();
        // The index does not look into the crates that the library re-exports.
        let is_foreign = |path: &Vec<String>| {
            let mut items = (1..path.len()).flat_map(|end| library.at(&path[..end]));
            items.any(|id| library.item(id).role == Role::Foreign)
        };
        let paths = paths.filter(|it| is_wrong(it) && !is_foreign(it)).map(|it| it.join("::"));
        let is_inner = |word: &String| word != "pillars" && library.has_crate(word);
        let found = paths.chain(words(&docs).into_iter().filter(is_inner));
        wrong.extend(found.map(|path| format!("{}: {path}", item.path)));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
