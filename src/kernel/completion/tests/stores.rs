//! `??` shows a store as a cell. tests/clients/kernel/test_completion.py runs these cells.

use super::*;
use crate::imports;

const FILES: [(&str, &str); 8] = [
    ("Cargo.toml", "[lib]\nname = \"pillars\"\n[dependencies]\nstores.workspace = true"),
    ("../../../Cargo.toml", "workspace.dependencies.stores.path = \"src/library/stores\""),
    (
        "lib.rs",
        "pub use pillars_stores as stores;
         pub mod prelude { pub use crate::stores::echo::{Echo, Flaw}; }
         pub struct Other; impl Actor for Other {}",
    ),
    ("../stores/Cargo.toml", "[package]\nname = \"pillars-stores\""),
    ("../stores/lib.rs", "pub mod echo; pub const GOSSIP: f64 = 50.0;"),
    (
        "../stores/echo/mod.rs",
        "//! Echoes.\n\nmod flaw;\nmod node;\n#[cfg(test)]\nmod tests;\n\npub use flaw::{Flaw, Rare};\npub use node::Echo;\n",
    ),
    ("../stores/echo/flaw.rs", "pub struct Flaw;\npub struct Rare;\n"),
    (
        "../stores/echo/node.rs",
        r#"use crate::GOSSIP;
use pillars_protocol::tools::actor::Actor;

/// ```
/// # use pillars_core::sim::Trials;
/// Echo;
/// ```
/// # Panics
pub struct Echo;

impl Actor for Echo {
    const TEXT: &str = "a \
        b
c";

    #[cfg(test)]
    fn of_tests() {}
}

#[cfg(test)]
mod tests {}
"#,
    ),
];

const CELL: &str = r#"// Paste all of this into a cell, and your copy replaces the library's `Echo`. The actor is in `echo::node`.
// If you add a field or a variant to a type, add it to the type's `encoded!` too.
use echo::{Echo, Flaw};

mod echo {
    //! Echoes.

    mod flaw {
        pub struct Flaw;
        pub struct Rare;
    }

    mod node {
        use pillars::stores::GOSSIP;
        use pillars::tools::actor::Actor;

        /// ```
        /// Echo;
        /// ```
        /// # Panics
        pub struct Echo;

        impl Actor for Echo {
            const TEXT: &str = "a \
                b
c";
        }
    }

    pub use flaw::{Flaw, Rare};
    pub use node::Echo;
}"#;

#[test]
fn only_the_source_of_a_store_is_its_whole_module() {
    let library = library_of(&FILES).into();
    let small = RustAssistant { library, ..with(Session::default(), vec![]) };
    for name in ["?Echo", "?pillars::stores::echo::Echo"] {
        assert_eq!(help(&small, name), CELL);
    }
    let session = Session { source: CELL.to_owned(), ..Session::default() };
    let pasted = RustAssistant { library: library_of(&FILES).into(), ..with(session, vec![]) };
    assert_eq!(help(&pasted, "?Echo"), CELL);
    for name in ["Echo", "?Flaw", "?Other"] {
        assert!(!help(&small, name).contains("mod "), "{name}");
    }
}

#[test]
fn every_store_imports_only_what_a_cell_can_reach() {
    let library = real().library();
    let stores = library.listed().filter(|(_, item)| !item.cell.is_empty());
    let names: BTreeSet<&str> = stores.map(|(_, item)| item.entry.name.as_str()).collect();
    let expected =
        "Abd Dynamo LastWriterWins MultiPaxos MultiValueRegister OrSet Paxos Pbft PnCounter Raft";
    assert_eq!(names, expected.split(' ').collect());

    for name in names {
        let cell = help(real(), &format!("?{name}"));
        assert!(
            cell.contains(&format!("impl Actor for {name} ")) && cell.ends_with("\n}"),
            "{name}"
        );
        assert!(!cell.contains("pillars_") && !cell.contains("#[test]"), "{name}");
        assert!(real().is_complete(&cell) == Completeness::Complete, "{name}");

        let imports = imports::of_code(&cell);
        // The first import is from the copy. A path to the library's module of that name would ignore a reader's changes.
        let original = ["pillars", "stores", &imports[0].path[0]].map(str::to_owned);
        for path in imports.iter().map(|it| &it.path).filter(|path| path[0] == "pillars") {
            assert!(
                !library.at(path).is_empty() && !path.starts_with(&original),
                "{name}: {path:?}"
            );
        }
    }
}
