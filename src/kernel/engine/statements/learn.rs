//! Learns facts from the compiler's errors at generated lines.

use super::codegen::{GUARD, Role, Text, WATCH, plain};
use super::facts::{Facts, Gone};
use super::layout::Layout;
use crate::compiler::diagnostic::{Diagnostic, Level, Span};
use crate::kinds::may_borrow;
use crate::session::SessionState;
use crate::step::Step;
use crate::variable::Variable;

/// An access that conflicts with a borrow.
pub const CONFLICTS: [&str; 7] = ["E0499", "E0501", "E0502", "E0503", "E0505", "E0506", "E0713"];

/// A borrow that must last longer than its owner. "Lifetime may not live long enough" has no code.
const ESCAPES: [&str; 6] = ["E0310", "E0373", "E0521", "E0597", "E0716", ""];

/// A change of an immutable variable.
const IMMUTABLE: [&str; 3] = ["E0384", "E0594", "E0596"];

/// A use after a move.
pub const MOVED: &str = "E0382";

/// A use before the first assignment.
pub const UNSET: &str = "E0381";

/// One of the compiler's errors, and the lines of the program that it points at.
pub struct Report<'a> {
    error: &'a Diagnostic,
    pub code: &'a str,
    /// The role and the label of each span. The primary span comes last.
    spans: Vec<(Option<&'a Role>, &'a str)>,
    /// Whether the primary span is in the check.
    pub is_in_check: bool,
}

impl<'a> Report<'a> {
    pub fn new(error: &'a Diagnostic, text: &'a Text, file: &str) -> Self {
        let line = |span: &Span| {
            Some(span.call_site()).filter(|it| it.file_name.ends_with(file)).map(|it| it.line_start)
        };
        let is_in_check = error.primary().and_then(line).is_some_and(|it| it <= text.checked);
        let others = error.spans.iter().filter(|span| !span.is_primary);
        let notes = error.children.iter().filter(|note| note.level == Level::Note);
        let spans = others.chain(notes.flat_map(|note| &note.spans)).chain(error.primary());
        let spans = spans.map(|span| {
            let role = line(span).and_then(|line| text.roles.get(&line));
            (role, span.label.as_deref().unwrap_or_default())
        });
        Self { error, code: error.code(), spans: spans.collect(), is_in_check }
    }

    pub fn roles(&self) -> impl DoubleEndedIterator<Item = &'a Role> {
        self.spans.iter().filter_map(|(role, _)| *role)
    }

    /// Whether the primary span has this role.
    pub fn is_at(&self, role: &Role) -> bool {
        self.spans.last().is_some_and(|(it, _)| *it == Some(role))
    }

    fn has_label(&self, words: &str) -> bool {
        self.spans.iter().any(|(_, label)| label.contains(words))
    }

    fn steps(&self) -> impl DoubleEndedIterator<Item = usize> {
        self.roles().filter_map(|role| if let Role::Step(at) = role { Some(*at) } else { None })
    }

    /// The step that the error is about.
    pub fn step(&self) -> Option<usize> {
        self.steps().next_back()
    }

    /// The group of the history that the error is about.
    fn group(&self) -> Option<usize> {
        self.roles().find_map(|role| match role {
            Role::History(at) if *at != usize::MAX => Some(*at),
            _ => None,
        })
    }

    /// The first name that the message quotes.
    fn owner(&self) -> String {
        self.error.subject().unwrap_or_default().trim_start_matches('*').to_owned()
    }

    /// The field of this variable that is moved.
    fn hole(&self, name: &str) -> Option<String> {
        let notes = self.error.children.iter().map(|note| &note.message);
        let mut paths = notes.filter_map(|it| it.strip_prefix("partial move occurs because `"));
        let path = paths.next()?.split('`').next()?;
        let is_field = |field: &str| field.chars().all(|c| c.is_alphanumeric() || c == '_');
        path.strip_prefix(name)?
            .strip_prefix('.')?
            .split('.')
            .all(is_field)
            .then(|| path.to_owned())
    }

    /// The group that must end before the program can compile, and whether its values can be dropped: a destructor would use
    /// a borrow that the steps invalidate, or the history no longer compiles.
    pub fn obstacle(&self) -> Option<(usize, bool)> {
        let is_by_destructor = self.has_label("is dropped and runs") && !self.has_label(WATCH);
        let is_in_history = self.roles().all(|role| matches!(role, Role::History(_)));
        (is_by_destructor || is_in_history).then_some((self.group()?, !is_in_history))
    }
}

/// The program that the compiler has rejected.
pub struct Rejected<'a> {
    pub steps: &'a [Step],
    pub layout: &'a Layout<'a>,
    pub session: &'a SessionState,
}

impl Facts {
    /// Learns from the compiler's errors. Returns whether a fact is new, so that a retry may succeed.
    pub fn learn(&mut self, reports: &[Report], program: &Rejected) -> bool {
        let before = self.clone();
        self.asks = false;
        for report in reports {
            // A probe that a borrow is blamed on comes before one that only meets the borrow.
            let probe =
                report.roles().find(|role| !matches!(role, Role::History(_) | Role::Step(_)));
            // A watch that meets a mutable borrow is no fault of the borrower.
            let probe = match report.spans.last() {
                Some((Some(watch @ Role::Watches(_)), _)) if !report.has_label("'static") => {
                    Some(*watch)
                }
                _ => probe,
            };
            let probe = report.roles().find(|role| matches!(role, Role::Guards(_))).or(probe);
            let meets_borrow =
                probe.is_some_and(|it| report.is_at(it)) && CONFLICTS.contains(&report.code);
            match probe {
                Some(Role::Asks(name)) => {
                    let is_own_use = |(role, label): &(Option<&Role>, &str)| {
                        *role == probe && label.contains("later used")
                    };
                    if meets_borrow && report.spans.iter().any(is_own_use) {
                        self.broken.insert(name.clone(), report.owner());
                    }
                }
                Some(Role::Guards(name)) => {
                    self.changed.insert(name.clone());
                }
                // The probe of another variable has prolonged the borrow.
                Some(_) if meets_borrow && report.has_label("'static") => {}
                Some(Role::Keeps(name) | Role::Probes(name)) if meets_borrow => {
                    // Keeping a variable on the heap is a move, and the other conflicts are with probes.
                    self.is_borrowed = true;
                    if report.code != "E0505" {
                        self.borrowed_mutably.insert(name.clone());
                        self.tied.insert(name.clone());
                    }
                }
                Some(Role::Keeps(name)) => self.learn_of_own(name, report, &before),
                Some(Role::Leaves(name)) => self.learn_of_stand_in(name, report, program),
                Some(Role::Watches(name)) if report.code != MOVED => {
                    let is_assigned =
                        program.steps.iter().any(|it| it.statement.assigns.contains(name));
                    let is_unfit = meets_borrow || report.code == UNSET;
                    if meets_borrow && !before.lent_out.contains(name) {
                        self.lent_out.insert(name.clone());
                    } else if is_unfit || is_assigned || ESCAPES.contains(&report.code) {
                        self.fragile.insert(name.clone());
                    } else {
                        self.broken.insert(name.clone(), report.owner());
                        self.learn_of_owner(report, program);
                    }
                }
                Some(Role::Watches(name) | Role::Probes(name)) => {
                    self.broken.insert(name.clone(), report.owner());
                }
                // The parser does not see an `.await` inside a macro such as `join!`.
                _ => self.awaits |= report.code == "E0728",
            }
        }
        let is_check_passed = reports.iter().all(|report| !report.is_in_check);
        for report in reports {
            if *self == before {
                self.guess(report, program, is_check_passed);
            }
        }
        *self != before
    }

    /// Notes an access that ends every borrow of an earlier variable.
    fn learn_of_owner(&mut self, report: &Report, program: &Rejected) {
        let name = report.owner();
        let Some(owner) = program.layout.used.iter().find(|it| it.id.name == name) else { return };
        let message = &report.error.message;
        let is_deep = match report.code {
            "E0499" | "E0505" => true,
            "E0502" => message.contains("as mutable because"),
            // An assignment to a reference leaves what was borrowed through it.
            "E0506" => !may_borrow(&owner.type_name),
            _ => false,
        };
        let is_shadowed = program.steps.iter().flat_map(Step::names).any(|it| *it == name);
        if is_deep && !is_shadowed && !self.asks && !self.overwritten.contains(&name) {
            self.overwritten.push(name);
            self.asks = true;
        }
    }

    fn learn_of_own(&mut self, name: &String, report: &Report, before: &Self) {
        let gone = match (report.code, report.hole(name)) {
            (MOVED, Some(hole)) if !before.holes.get(name).is_some_and(|it| it.contains(&hole)) => {
                let holes = self.holes.entry(name.clone()).or_default();
                holes.retain(|other| *other != hole);
                return holes.push(hole);
            }
            (MOVED, _) => Gone::Moved,
            (UNSET, _) => Gone::Unset,
            ("E0423" | "E0425", _) => Gone::Unbound,
            (code, _) if CONFLICTS.contains(&code) && report.has_label("later") => {
                Gone::Broken(report.owner())
            }
            (code, _) if !CONFLICTS.contains(&code) && !ESCAPES.contains(&code) => return,
            _ if before.tied.contains(name) && report.has_label("later") => {
                Gone::Broken(report.owner())
            }
            _ => {
                self.tied.insert(name.clone());
                return;
            }
        };
        self.gone.insert(name.clone(), gone);
    }

    fn learn_of_stand_in(&mut self, name: &String, report: &Report, program: &Rejected) {
        let Rejected { steps, layout, session } = program;
        if report.code == MOVED {
            let step = report.step().filter(|step| self.taken.get(name).is_none_or(|it| step < it));
            self.taken.insert(name.clone(), step.unwrap_or(0));
            // The rest saves the retries that would find the same.
            self.tied.extend(session.variables[name].is_tied().then(|| name.clone()));
            let is_whole = !layout.is_checked && !report.error.says("partial");
            let is_bound = layout.own.contains_key(name) || steps.iter().any(|step| step.is_hint);
            if is_whole && !is_bound && !session.variables[name].mutable {
                self.gone.insert(name.clone(), Gone::Moved);
            }
        } else if !layout.is_checked {
            self.lends |= layout.used.iter().any(|it| it.may_be_lent());
        }
    }

    /// Learns from an error that points at no generated line.
    fn guess(&mut self, report: &Report, program: &Rejected, is_check_passed: bool) {
        let Rejected { steps, layout, session } = program;
        let escapes = ESCAPES.contains(&report.code) && report.error.says("live");
        let escapes = escapes || report.code == "E0521" || report.code == "E0716";
        // The stand-in of a partly moved variable is immutable, because an assignment would drop the moved field again.
        if let Some(step) =
            report.step().filter(|_| is_check_passed && IMMUTABLE.contains(&report.code))
        {
            let is_it = |it: &&&Variable| {
                !it.holes.is_empty() && steps[step].statement.uses.contains(&it.id.name)
            };
            self.taken
                .extend(layout.borrowed.iter().filter(is_it).map(|it| (it.id.name.clone(), step)));
        }
        if !escapes && !CONFLICTS.contains(&report.code) {
            return;
        }
        let names =
            |all: Vec<&Variable>| all.into_iter().map(|it| it.id.name.clone()).collect::<Vec<_>>();
        if report.has_label(GUARD) {
            self.changed.extend(names(layout.guarded.clone()));
        } else if layout.is_checked && is_check_passed {
            // The step stores a reference to a new variable in an earlier one, which therefore cannot stay outside the closure.
            let Some(step) = report.steps().min() else { return };
            let mut tied = layout.borrowed.clone();
            tied.retain(|it| {
                layout.is_tied(it) && self.taken.get(&it.id.name).is_none_or(|from| step < *from)
            });
            let is_used = |it: &&Variable| steps[step].statement.uses.contains(&it.id.name);
            let likely: Vec<&Variable> =
                tied.iter().copied().filter(|it| is_used(it) && !it.is_sealed_in("")).collect();
            let tied = if likely.is_empty() { tied } else { likely };
            self.taken.extend(names(tied).into_iter().map(|name| (name, step)));
        } else if report.code == "E0373" || report.error.says("'static") {
            self.lends |= layout.used.iter().any(|it| it.may_be_lent());
            self.tied.extend(names(layout.kept(self)));
        } else if !layout.is_checked {
            self.lends |= escapes && layout.used.iter().any(|it| it.may_be_lent());
        } else if report.has_label(WATCH)
            || !report.has_label("later") && !report.has_label("is dropped and")
        {
            // The conflict is on a path on which the cell fails. There the compiler rarely names the borrower.
            let mut watched = layout.exposed(session);
            watched.retain(|it| !self.fragile.contains(&it.id.name));
            let is_blamed = |it: &&Variable| match report.group() {
                _ if report.has_label(WATCH) => {
                    report.has_label(&format!("`{WATCH}{}`", plain(&it.id.name)))
                }
                Some(group) => layout.groups[group].tied.contains(&it.id),
                None => !it.is_sealed_in(""),
            };
            let blamed: Vec<&Variable> = watched.iter().copied().filter(is_blamed).collect();
            self.fragile.extend(names(if blamed.is_empty() { watched } else { blamed }));
        }
    }
}
