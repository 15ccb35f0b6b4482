//! Finds the units that some code may use, directly or through other units.

use super::Definitions;
use super::definition::Definition;
use super::unit::{Digest, Unit, digest};
use crate::parse::{Kind, has_word};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Words of code that turns a value into text.
const FORMATS: [&str; 13] = [
    "dbg",
    "display",
    "eprint",
    "eprintln",
    "fmt",
    "format",
    "format_args",
    "panic",
    "print",
    "println",
    "to_string",
    "write",
    "writeln",
];

/// What some code mentions.
#[derive(Clone, Debug, Default, Hash)]
pub struct Mentioned {
    pub words: BTreeSet<String>,
    pub calls: BTreeSet<String>,
    /// Whether it may turn values into text without saying so, as a cell's last expression or a trait object does.
    pub formats: bool,
}

impl Mentioned {
    /// Adds what a unit mentions.
    pub fn add(&mut self, unit: &Unit) {
        self.words.extend(unit.words.iter().cloned());
        self.calls.extend(unit.calls.iter().cloned());
    }
}

/// The units that some code may use.
#[derive(Debug, Default)]
pub struct Reach {
    pub units: BTreeMap<Digest, Arc<Unit>>,
    /// A digest of their texts, and one of the signatures of those that the code names itself.
    pub texts: Digest,
    pub signatures: Digest,
    /// The names of the types and traits among them.
    pub types: BTreeSet<String>,
    /// The names of those that may have statics, each with whether only the code itself names them.
    pub statics: BTreeMap<String, bool>,
}

/// What the code and the units that it has reached so far mention.
struct Search<'a> {
    words: BTreeSet<&'a str>,
    calls: BTreeSet<&'a str>,
    formats: bool,
}

impl Definitions {
    /// The units whose text may matter to code that mentions this, and that does not see the `withheld` ones.
    pub fn reach(&self, mentioned: &Mentioned, withheld: &BTreeSet<Digest>) -> Reach {
        let all = self.all().flat_map(|of| of.units().iter().map(move |it| (&**of, it)));
        let visible: Vec<_> = all.filter(|(_, unit)| !withheld.contains(&unit.digest)).collect();
        let own = LazyCell::new(|| {
            let defined = visible.iter().filter(|(_, unit)| !unit.is_import);
            BTreeSet::from_iter(defined.flat_map(|(of, _)| of.names()))
        });
        let mut search = Search {
            words: mentioned.words.iter().map(String::as_str).collect(),
            calls: mentioned.calls.iter().map(String::as_str).collect(),
            formats: mentioned.formats,
        };

        // A definition mostly uses earlier ones, so a pass from the last to the first finds a whole chain.
        let (mut open, mut reached) = (Vec::from_iter(visible.iter().rev().copied()), vec![]);
        loop {
            let count = reached.len();
            reached.extend(open.extract_if(.., |(of, unit)| {
                let matters = self.matters(of, unit, &search, &|name| own.contains(name));
                if matters {
                    let names = of.item.names.iter().map(|(_, name)| name);
                    search.words.extend(names.chain(&unit.words).map(String::as_str));
                    search.calls.extend(unit.calls.iter().map(String::as_str));
                }
                matters
            }));
            if reached.len() == count {
                return Reach {
                    signatures: signatures(&reached, mentioned),
                    ..Reach::of(&reached)
                };
            }
        }
    }

    /// Whether a unit of the definition `of` may matter. `is_own` knows the names that the user has defined.
    fn matters(
        &self,
        of: &Definition,
        unit: &Unit,
        search: &Search,
        is_own: &dyn Fn(&String) -> bool,
    ) -> bool {
        let is_named = |name: &String| search.words.contains(name.as_str());
        let is_called = |name: &String| search.calls.contains(name.as_str());
        let is_reached = |name: &String| is_named(name) && is_own(name);
        let Kind::Implementation([_, header]) = &of.item.kind else {
            // A variant or a function of a module may have been imported by a glob.
            return of.item.names.iter().any(|(_, name)| is_named(name))
                || of.inner.iter().any(is_named)
                || of.methods.iter().any(is_called)
                || of.is_glob() && unit.words.iter().any(is_reached)
                || of.item.kind == Kind::MacroCall
                    && self.implemented_by(of).iter().any(is_reached);
        };

        // The user's types in the header, and the trait if it is the user's.
        let is_met = header.iter().filter(|it| is_own(it)).all(is_named);
        if of.is_inherent() {
            return is_met && is_called(&unit.name);
        }
        let only_formats = ["Debug", "Display"].iter().any(|it| has_word(&of.head, it));
        let formats = |word| search.words.contains(word) || search.calls.contains(word);
        is_met && (!only_formats || search.formats || FORMATS.iter().any(formats))
    }
}

/// A digest of the signatures among the `reached` units that can demand a type of the code. A function that only the body of
/// another calls cannot.
fn signatures(reached: &[(&Definition, &Arc<Unit>)], mentioned: &Mentioned) -> Digest {
    let can_demand = |(of, unit): &&(&Definition, &Arc<Unit>)| {
        let is_function = of.item.kind == Kind::Function || of.is_inherent();
        !is_function || mentioned.words.contains(&unit.name) || mentioned.calls.contains(&unit.name)
    };
    digest(BTreeSet::from_iter(reached.iter().filter(can_demand).map(|(_, unit)| unit.signature)))
}

impl Reach {
    /// A digest of the units' keys.
    pub fn keys(&self) -> Digest {
        digest(BTreeSet::from_iter(self.units.values().map(|unit| &unit.key)))
    }

    fn of(reached: &[(&Definition, &Arc<Unit>)]) -> Self {
        let units = reached.iter().map(|(_, unit)| (unit.digest, Arc::clone(unit))).collect();
        let mut reach = Self { units, ..Self::default() };
        reach.texts = digest(Vec::from_iter(reach.units.keys().copied()));

        for (of, unit) in reached {
            let (kind, name) = (&of.item.kind, &unit.name);
            if of.has_static() || matches!(kind, Kind::MacroCall) {
                let is_used =
                    reached.iter().any(|(_, it)| it.name != *name && it.words.contains(name));
                reach.statics.insert(name.clone(), *kind == Kind::Static && !is_used);
            }
            if matches!(kind, Kind::Type | Kind::Trait | Kind::Module | Kind::MacroCall) {
                reach.types.extend(of.names().into_iter().cloned());
            }
        }
        reach
    }
}
