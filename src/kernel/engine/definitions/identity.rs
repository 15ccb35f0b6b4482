//! Decides when a changed crate keeps its name. The compiler derives each `TypeId` from the crate's name, so types keep
//! their identity as long as their crate keeps its name.
//!
//! A crate makes *promises*: which definitions it has, and all that the layouts of its types depend on, including the types
//! of closures. A new version takes the name of the old one only if it makes all the old promises. So it may have more
//! definitions and other bodies of plain functions, and code that compiled with the old version compiles with the new one.
//!
//! ```text
//! [1] struct Job { size: u32 }
//!     let kept: Box<dyn std::any::Any> = Box::new(Job { size: 1 });
//! [2] impl Job { fn cost(&self) -> u32 { 2 * self.size } }
//! [3] struct Job { size: u32, owner: String }
//! ```
//!
//! The `impl` of cell 2 must stand beside `Job`, so the crate's text changes. If its name changed
//! too, `kept.is::<Job>()` would become false, although it is true in one program. After cell 3 it
//! must be false, or a downcast would read a `String` that is not there. So the crate keeps its
//! name in cell 2, and gets a new one in cell 3.
//!
//! A static gets a linker symbol made from its text and its layout (`src/kernel/parse/symbols.rs`),
//! and the dynamic loader binds every build to the first copy (`src/kernel/process/statics.rs`).

use super::definition::{Definition, Fresh};
use super::scopes::{Scopes, Uses};
use crate::parse::outline::Inside;
use crate::parse::{Kind, words};
use std::collections::{BTreeMap, BTreeSet};

/// Standard traits whose implementation changes neither an inferred type nor how a receiver is passed.
const NEUTRAL: [&str; 4] = ["Debug", "Default", "Display", "Error"];

/// The promises of a crate with the definitions in `group`. `homes` has the crates of all that they need.
pub fn promises(
    scopes: &Scopes,
    group: &[usize],
    needs: &[Uses],
    homes: &BTreeMap<usize, String>,
) -> BTreeSet<String> {
    let all = || group.iter().map(|at| scopes.definition(*at));
    // The implementations of these traits change what a closure captures.
    let decides =
        |it: &&Definition| ["impl Drop ", "impl Copy "].iter().any(|of| it.head.starts_with(of));
    let heads: BTreeSet<&String> = all().filter(decides).map(|it| &it.head).collect();
    // The symbol of a static that a macro hides changes only with the name of its crate.
    let afresh: Vec<_> =
        all().filter(|it| it.fresh == Some(Fresh::Crate)).map(|it| it.cell).collect();
    let mut promises = BTreeSet::from([format!("{heads:?} {afresh:?}")]);
    let mut open = vec![];
    for (nth, (at, definition)) in group.iter().zip(all()).enumerate() {
        let set = scopes.places[*at].set;
        // The compiler numbers the `impl`s of a crate: first the written ones, then those from macros.
        let written = all().take(nth).filter(|it| !it.head.is_empty()).count();
        let expanded = all().take(nth).filter(|it| it.is_expanded()).count();
        for (text, inside) in &definition.outline.parts {
            let number = match definition.item.kind {
                Kind::Implementation(_) if *inside > Inside::Nothing => (written, 0),
                Kind::MacroCall => (written_impls(scopes, group).1, expanded),
                _ => (0, 0),
            };
            promises.insert(format!("has {text} {number:?}"));
            let named = words(text).into_iter().filter(|it| definition.words.contains(it));
            open.extend(named.filter(|_| definition.item.kind != Kind::Macro).map(|it| (set, it)));
        }
        let imports = needs[*at].imports.iter().map(|at| scopes.definition(*at));
        let imports = imports.filter(|import| scopes.container(set, import).is_some());
        open.extend(imports.flat_map(|it| &it.words).map(|word| (set, word.clone())));
    }
    // Each name in these texts must keep its meaning.
    let mut seen = BTreeSet::new();
    while let Some((set, word)) = open.pop() {
        if !seen.insert((set, word.clone())) {
            continue;
        }
        let meant = scopes.meant(set, &word);
        let is_guess = |at: &usize| scopes.definition(*at).item.kind == Kind::MacroCall;
        if word.starts_with(char::is_uppercase) && meant.iter().all(is_guess) {
            promises.insert(format!("{word} is standard"));
        }
        for at in meant {
            let Definition { outline, item, words: named, .. } = scopes.definition(at);
            if outline.has_identity && item.kind != Kind::Static {
                let home = homes.get(&at).filter(|_| !group.contains(&at));
                promises.insert(format!("{word} is in {home:?}"));
            } else {
                promises.insert(format!("{word} is {}", outline.signature));
                let more = words(&outline.signature).into_iter().filter(|it| named.contains(it));
                open.extend(more.map(|it| (set, it)));
            }
        }
    }
    promises
}

/// For each function in `group` that may have closures, the `impl`s among `visible` that may decide what they capture: by a
/// method that hides another one, or by changing an inferred type.
pub fn captures(scopes: &Scopes, group: &[usize], visible: &[usize]) -> BTreeSet<String> {
    let all = || visible.iter().map(|at| scopes.definition(*at));
    let macros = all().filter(|it| it.item.kind == Kind::Macro);
    let in_macros: Vec<String> = macros.flat_map(|it| words(&it.item.piece.text)).collect();
    let parts = group.iter().flat_map(|at| &scopes.definition(*at).outline.parts);
    let promise = |(text, _): &(String, Inside)| {
        let named: BTreeSet<String> = words(text).into_iter().chain(in_macros.clone()).collect();
        let mut deciding = BTreeSet::new();
        for it in all() {
            let mut members = it.members();
            members.retain(|member| named.contains(member));
            let is_neutral =
                NEUTRAL.iter().any(|name| it.head.starts_with(&format!("impl {name} ")));
            if !members.is_empty() || it.is_of_trait() && !is_neutral {
                deciding.insert((&it.head, members));
            }
        }
        format!("{text} may call {deciding:?}")
    };
    parts.filter(|(_, inside)| *inside > Inside::Nothing).map(promise).collect()
}

/// The number of written `impl`s in a group, and the number to which empty ones fill them up. Beside a macro call there is
/// room for more, so that a later `impl` does not change the numbers of the macro's own.
pub fn written_impls(scopes: &Scopes, group: &[usize]) -> (usize, usize) {
    let all = || group.iter().map(|at| scopes.definition(*at));
    let count = all().filter(|it| !it.head.is_empty()).count();
    match all().any(|it| it.item.kind == Kind::MacroCall) {
        true => (count, (count + 1).next_multiple_of(32)),
        false => (count, count),
    }
}
