//! Tells the process that runs a cell what its claims cannot rely on. `learn` in `src/library/core/doubt/provenance.rs`
//! describes the lines.

use super::Rust;
use crate::kinds::Content;
use crate::parse::{has_word, words};
use crate::sharing;
use crate::statements::Program;
use crate::step::written;

impl Rust {
    /// The facts for a program that is about to run.
    pub(super) fn facts(&self, program: &Program) -> String {
        let (session, effect) = (&self.session, &program.effect);
        let sharers = session.definitions.sharers();
        let imports = session.definitions.deps.imports();
        let crates = Vec::from_iter(imports.iter().map(|it| it.name.as_str()));
        let code = written(effect.steps.iter().flat_map(|it| &it.chunks));
        let mut reaches = sharing::reaches(&sharers, &crates, &code);

        // An operator or a format string runs the code of a type without naming it.
        let variables = || session.variables.values().chain(effect.bound.values());
        for variable in variables() {
            let of_type = words(&variable.type_name).into_iter();
            let of_type = of_type.filter(|it| it.starts_with(char::is_uppercase));
            let reach =
                Vec::from_iter(of_type.filter_map(|it| reaches.get(&it)).flatten().copied());
            for word in reach {
                reaches.entry(variable.id.name.clone()).or_default().insert(word);
            }
        }
        let names = variables().map(|it| it.id.name.clone()).collect();
        let mut facts = sharing::facts(&sharers, &reaches, &names);

        // Only the type of a name's last binding is known.
        for (name, variable) in &effect.bound {
            let bindings = effect.steps.iter().flat_map(|it| it.names()).filter(|it| *it == name);
            let is_plain = session.content(variable) == Content::Data
                && !has_word(&variable.type_name, "mut")
                && !variable.type_name.contains('*');
            if is_plain && bindings.count() == 1 {
                facts += &format!("{name} #plain\n");
            }
        }

        if let Some(stale) = &self.stale {
            facts += &format!("!stale {stale}\n");
            for name in program.access.used.iter().map(|id| &id.name) {
                facts.extend(session.old_code_of(name).map(|old| {
                    format!("!old {name} stale: `{name}` has run the old version of {old}; make `{name}` and its results again\n")
                }));
            }
        }
        facts
    }

    /// The further facts for any process, since one that has replaced a crashed one does not know what that has written.
    pub(super) fn facts_about_files(&self) -> String {
        let line = |sentence: &String| format!("!written {}\n", sentence.replace('\n', " "));
        self.session.written_warnings.iter().map(line).collect()
    }
}
