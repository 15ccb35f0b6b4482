//! A number whose type is only the default has a *recipe*: pure statements that can compute it again with another type.

use super::SessionState;
use crate::definitions::Definitions;
use crate::mir_types::can_be_written;
use crate::parse::{Form, Statement, has_word, words};
use crate::step::{Chunk, Step, written};
use crate::variable::{Id, Variable};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The most statements in a recipe.
const LONGEST: usize = 64;

/// The pure statements that gave some variables their values.
#[derive(Clone, Debug, Default)]
pub struct Recipe {
    names: BTreeSet<String>,
    steps: Vec<Step>,
}

impl Recipe {
    /// Whether it uses a method, a destructor or a static of the user's definitions, which have this `source`.
    fn may_have_effects(&self, source: &str) -> bool {
        let text = written(self.steps.iter().flat_map(|step| &step.chunks));
        words(&text).iter().any(|word| {
            text.contains(&format!(".{word}(")) && has_word(source, &format!("fn {word}"))
                || ["static", "static mut", "static ref", "Drop for"]
                    .iter()
                    .any(|it| has_word(source, &format!("{it} {word}")))
        })
    }
}

/// The types that a number has unless something demands another.
const DEFAULTS: [&str; 2] = ["i32", "f64"];

/// How many of the numbers in a type may have their types only by default.
pub fn defaults(type_name: &str) -> usize {
    words(type_name).iter().filter(|word| DEFAULTS.contains(&word.as_str())).count()
}

/// Removes the recipes of those of these variables whose types may be defaults, and returns their steps.
pub fn take_recipes(session: &mut SessionState, names: &BTreeSet<String>) -> Option<Vec<Step>> {
    let SessionState { variables, recipes, definitions, .. } = session;
    let is_default =
        |name: &String| variables.get(name).is_some_and(|it| defaults(&it.type_name) > 0);
    let fits = |recipe: &mut Arc<Recipe>| {
        recipe.names.intersection(names).any(is_default)
            && !recipe.may_have_effects(&definitions.source())
    };
    let steps: Vec<Step> =
        recipes.extract_if(.., fits).flat_map(|recipe| recipe.steps.clone()).collect();
    (!steps.is_empty()).then_some(steps)
}

/// Updates the recipes after these steps have run.
pub fn note_recipes(session: &mut SessionState, steps: &[Step], is_complete: bool) {
    note_steps(session, steps, is_complete);
    if steps.last().is_none_or(|step| !step.is_hint) {
        return;
    }
    // The hint has settled some types. They must stay when a later cell settles the others.
    let names: BTreeSet<&String> = steps.iter().flat_map(Step::names).collect();
    for name in names {
        let Some(variable) = session.variables.get(name) else { continue };
        match pin(variable) {
            Some(step) => note_steps(session, &[step], is_complete),
            None => session.recipes.retain(|recipe| !recipe.names.contains(name)),
        }
    }
}

/// A hint that demands a variable's type, except for the numbers with default types. There is none for a type that cannot
/// be written, or that a later definition may replace.
fn pin(variable: &Variable) -> Option<Step> {
    let Variable { type_name, id: Id { name, .. }, .. } = variable;
    if !Definitions::crates_of(type_name).is_empty() || !can_be_written(type_name, &String::new) {
        return None;
    }
    let is_end = |c: char| !c.is_alphanumeric() && c != '_';
    let open = |part: &str| match part.trim_end_matches(is_end) {
        word if DEFAULTS.contains(&word) => part.replace(word, "_"),
        _ => part.to_owned(),
    };
    let open: String = variable.type_name.split_inclusive(is_end).map(open).collect();
    let line = format!("if false {{ loop {{}}; let _: *const ({open}) = &raw const {name}; }}");
    let statement = Statement { uses: [name.clone()].into(), is_pure: true, ..Default::default() };
    Some(Step { statement, chunks: vec![Chunk::Generated(line)], is_hint: true })
}

/// Adds the pure steps to the recipes of their variables, and removes the recipes that other steps outdate.
fn note_steps(session: &mut SessionState, steps: &[Step], is_complete: bool) {
    for (at, step) in steps.iter().enumerate() {
        if step.statement.form == Form::Report || step.is_hint && !step.statement.is_pure {
            continue;
        }
        let is_bound =
            |name: &String, steps: &[Step]| steps.iter().flat_map(Step::names).any(|it| it == name);
        let has_recipe = |name: &String| session.recipes.iter().any(|it| it.names.contains(name));
        let mut uses = step.statement.uses.clone();
        uses.retain(|it| {
            session.variables.contains_key(it)
                || session.ended.contains_key(it)
                || is_bound(it, steps)
        });
        let is_pure = is_complete && step.statement.is_pure && uses.iter().all(has_recipe);
        // The session no longer knows a variable that has been moved or shadowed.
        let may_change = |name: &&String| {
            step.is_hint
                || session.is_changeable(name)
                || !session.variables.contains_key(*name)
                || is_bound(name, &steps[at..])
        };
        let mut touched: BTreeSet<&String> =
            uses.iter().filter(may_change).chain(step.names()).collect();
        let joins = is_pure && !touched.is_empty();
        touched.extend(uses.iter().filter(|_| joins));
        let mut all = Recipe::default();
        for recipe in
            session.recipes.extract_if(.., |it| touched.iter().any(|name| it.names.contains(*name)))
        {
            // A recipe that the step does not use is outdated by it.
            if !recipe.names.is_disjoint(&uses) {
                all.names.extend(recipe.names.iter().cloned());
                all.steps.extend(recipe.steps.iter().cloned());
            }
        }
        if joins && all.steps.len() < LONGEST {
            all.names.extend(step.names().cloned());
            all.steps.push(step.clone());
            session.recipes.push(Arc::new(all));
        }
    }
}
