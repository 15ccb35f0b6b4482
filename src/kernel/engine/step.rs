//! The steps of a program: a cell's statements, and statements of earlier cells that run with them.

use crate::definitions::Definitions;
use crate::parse::{Binding, Form, Piece, Split, Statement};
use crate::variable::Variables;
use pillars_jupyter::CellNumber;
use std::collections::BTreeSet;

/// Some lines of a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Chunk {
    /// One generated line.
    Generated(String),
    /// A statement of a cell.
    Own(CellNumber, Piece),
    /// The last expression of a cell, which is shown.
    Shown(CellNumber, Piece),
}

/// A statement with its lines.
#[derive(Clone, Debug, Default)]
pub struct Step {
    pub statement: Statement,
    pub chunks: Vec<Chunk>,
    /// Whether it never runs, and is there only for the compiler to infer types from.
    pub is_hint: bool,
}

impl Step {
    /// The steps of a cell.
    pub fn all(
        parts: &Split,
        cell: CellNumber,
        defined: &Definitions,
        known: &Variables,
    ) -> Vec<Self> {
        let step = |(at, statement): (usize, &Statement)| {
            let is_loop = ["for ", "while "]
                .iter()
                .any(|it| statement.piece.text.trim_start().starts_with(it));
            let is_tail = parts.tail.is_some() && at + 1 == parts.each.len() && !is_loop;
            let chunk = if is_tail { Chunk::Shown } else { Chunk::Own };
            let chunks = vec![chunk(cell, statement.piece.clone())];
            let mut statement = statement.clone();
            if !is_tail {
                statement.binds.extend(bound_by_macro(&statement.form, defined, known));
            }
            Self { statement, chunks, is_hint: false }
        };
        parts.each.iter().enumerate().map(step).collect()
    }

    /// The generated declaration of a mutable variable.
    pub fn declaration(name: &str, text: &str) -> Self {
        let binds = vec![Binding { name: name.to_owned(), mutable: true }];
        let statement = Statement { binds, form: Form::Declaration, ..Statement::default() };
        Self { statement, chunks: vec![Chunk::Generated(text.to_owned())], is_hint: false }
    }

    /// These steps as a hint.
    pub fn hint(steps: &[Self]) -> Self {
        let line = |text: &str| Chunk::Generated(text.to_owned());
        let mut chunks = vec![line("if false { loop {};")];
        for chunk in steps.iter().flat_map(|step| step.chunks.clone()) {
            match chunk {
                Chunk::Shown(cell, piece) => {
                    chunks.extend([line("let _ = &("), Chunk::Own(cell, piece), line(");")]);
                }
                other => chunks.push(other),
            }
        }
        chunks.push(line("}"));
        let statement = Statement { uses: free_names(steps), ..Statement::default() };
        Self { statement, chunks, is_hint: true }
    }

    /// The names that it binds.
    pub fn names(&self) -> impl Iterator<Item = &String> {
        self.statement.binds.iter().map(|binding| &binding.name)
    }

    /// Writes `_` for a name that it binds, unless its pattern is one in which that would not do.
    pub fn unbind(&mut self, name: &str) {
        let is_bound = self.is_let() && self.names().any(|it| it == name);
        if let [Chunk::Own(_, piece)] = &mut self.chunks[..]
            && is_bound
            && let Some((text, ready)) =
                ignoring(name, &piece.text).zip(ignoring(name, &piece.ready))
        {
            (piece.text, piece.ready) = (text, ready);
            self.statement.binds.retain(|binding| binding.name != name);
        }
    }

    /// Whether it is a `let`.
    pub fn is_let(&self) -> bool {
        matches!(self.statement.form, Form::Let | Form::Declaration)
    }

    /// Whether it is a cell's last expression.
    pub fn is_shown(&self) -> bool {
        matches!(self.chunks[..], [Chunk::Shown(..)])
    }
}

/// A `let` with `_` in the place of a name, unless its pattern has fields. All else keeps its column.
fn ignoring(name: &str, statement: &str) -> Option<String> {
    let (start, end) = (statement.find("let ")? + "let ".len(), statement.find(['=', ':'])?);
    let pattern = statement.get(start..end).filter(|_| statement[..start].trim() == "let")?;
    if pattern.contains(['{', '@', '/']) {
        return None;
    }
    let parts = pattern.split_inclusive(['(', ')', '[', ']', ',']).map(|part| {
        let binding = part.trim_end_matches([')', ']', ',']).trim();
        match binding.split_whitespace().next_back() == Some(name) {
            true => part.replacen(binding, &format!("{:1$}", "_", binding.chars().count()), 1),
            false => part.to_owned(),
        }
    });
    let changed: String = parts.collect();
    (changed != pattern).then(|| [&statement[..start], &changed, &statement[end..]].concat())
}

/// The text that the user wrote in these chunks.
pub fn written<'a>(chunks: impl IntoIterator<Item = &'a Chunk>) -> String {
    let own = chunks.into_iter().filter_map(|chunk| match chunk {
        Chunk::Own(_, piece) | Chunk::Shown(_, piece) => Some(piece.text.as_str()),
        Chunk::Generated(_) => None,
    });
    own.collect::<Vec<_>>().join("\n")
}

/// The names that these steps use before they bind them.
pub fn free_names(steps: &[Step]) -> BTreeSet<String> {
    steps.iter().rev().fold(BTreeSet::new(), |mut free, step| {
        free.retain(|name| step.names().all(|bound| bound != name));
        free.extend(step.statement.uses.iter().cloned());
        free
    })
}

/// The names that the call of a macro may bind. The compiler tells which of them exist afterwards.
fn bound_by_macro(form: &Form, defined: &Definitions, known: &Variables) -> Vec<Binding> {
    let Form::Macro(name, arguments) = form else { return vec![] };
    let text = match name.as_str() {
        "pin" | "pin_mut" => "let mut $".to_owned(),
        _ if defined.macro_writes_items(name).is_none() => return vec![],
        _ => defined.texts().remove(name).unwrap_or_default().replace('(', ""),
    };
    let mutable = text.contains("let mut $");
    let names = arguments.iter().filter(|_| mutable || text.contains("let $")).enumerate();
    let names = names.filter(|(at, name)| *at == 0 || !known.contains_key(*name));
    names.map(|(_, name)| Binding { name: name.clone(), mutable }).collect()
}
