//! Answers the assistant's questions about a session, even while a cell runs: which names exist, and which type an
//! expression has. To find a type, it compiles a call that must fail, and reads the type from the error.

use crate::assistant::{Engine, Session};
use crate::compiler::{Compiler, HEADER, Source};
use crate::diagnostics::without_crates;
use crate::history::words_of;
use crate::parse::{Mentions, Statement, parse, words};
use crate::polars;
use crate::session::{Context, SessionState};
use crate::statements::codegen::{END, SHOWING, Text, Writer};
use crate::statements::{facts::Facts, layout::Layout};
use crate::step::Step;
use crate::variable::Variable;
use parking_lot::Mutex;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The start of the error message that names the type. `src/library/base/runtime/cell/told.rs` defines that message.
const TOLD: &str = "pillars type: ";

/// A snapshot of the session after the latest cell, and the compiler.
#[derive(Clone, Default)]
pub struct Latest {
    session: SessionState,
    compiler: Option<Arc<Compiler>>,
    /// The number of cells so far, which shows whether the snapshot has changed during a query.
    cells: u64,
    /// The latest query and its answer. Completion repeats the same query while the user types.
    answer: Option<(String, Option<String>)>,
}

/// The snapshot, shared between the interpreter and the assistant.
#[derive(Default)]
pub struct Types(Mutex<Latest>);

impl Types {
    /// Takes a new snapshot after a cell has run.
    pub fn update(&self, session: &SessionState, compiler: Option<&Arc<Compiler>>) {
        let (session, compiler) = (session.clone(), compiler.cloned());
        let mut latest = self.0.lock();
        *latest = Latest { session, compiler, cells: latest.cells + 1, answer: None };
    }
}

impl Engine for Types {
    fn session(&self) -> Session {
        let SessionState { definitions, variables, .. } = self.0.lock().session.clone();
        let clean =
            |(name, variable): (String, Variable)| (name, without_crates(&variable.type_name));
        Session {
            variables: variables.into_iter().map(clean).collect(),
            items: definitions.texts(),
            source: definitions.source(),
            crates: definitions.deps.versions(),
        }
    }

    fn type_of(&self, code: &str) -> Option<String> {
        let latest = self.0.lock().clone();
        if let Some((_, answer)) = latest.answer.as_ref().filter(|(asked, _)| asked == code) {
            return answer.clone();
        }
        let answer = latest.ask(code);
        let mut now = self.0.lock();
        if now.cells == latest.cells {
            now.answer = Some((code.to_owned(), answer.clone()));
        }
        answer
    }
}

impl Latest {
    fn ask(&self, code: &str) -> Option<String> {
        let (compiler, session) = (self.compiler.as_ref()?, &self.session);
        let named: BTreeSet<String> = words(code).into_iter().collect();
        let definitions = &session.definitions;
        let mentions = Mentions::of(&[parse(code).1.syntax_node()]);
        let of_polars = definitions.left_to_polars(polars::names_in(&mentions));
        let statement = Statement { uses: named.clone(), ..Statement::default() };
        let (steps, facts) = (&[Step { statement, ..Step::default() }], &Facts::default());
        let layout = &Layout::new(steps, session, facts);
        let named = named.into_iter().chain(words_of(&layout.groups)).collect();
        let Context { scope, crates, with_polars } = session.context(
            &named,
            (&layout.known(session), &layout.groups),
            &of_polars,
            u32::MAX.into(),
        );
        let needs = definitions.needs(&crates, with_polars, &**compiler).ok()?;
        let mut writer =
            Writer { steps, session, layout, facts, as_written: true, out: Text::default() };
        writer.history();
        let text = format!(
            "{HEADER}use ::pillars::cell::told::Tell as _;\n{}async fn cell() -> ::std::result::Result<(), ::pillars::cell::Failure> {{\n{SHOWING}\n{}{{\n{code}\n}};\n{END}\n}}\n",
            scope.text, writer.out.text,
        );
        let source = Source {
            name: "asked".to_owned(),
            text,
            is_definitions: true,
            wants_types: false,
            level: 0,
            imports: needs.imports,
            needs: needs.needed,
        };
        let errors = compiler.errors(&source).ok()?;
        let type_name = errors.iter().find_map(|error| error.message.strip_prefix(TOLD))?;
        Some(without_crates(type_name))
    }
}
