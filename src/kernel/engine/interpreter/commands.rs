//! Commands such as `:vars`. One table drives their execution, `:help`, completion and suggestions for typos.

use super::shell::{self, failed};
use super::{Rust, Started, evcxr_settings, testing};
use crate::compiler::Import;
use crate::compiler::{FAST, QUICK};
use crate::diagnostics::without_crates;
use crate::language::{language, quoted};
use crate::mir_types::without_paths;
use crate::parse::failures::EFMT;
use crate::parse::{Split, split};
use crate::polars;
use crate::prepare::prepare;
use crate::recovery::log::Log;
use crate::session::{Ended, SessionState};
use crate::settle::Plan;
use crate::variable::{Variable, Variables};
use pillars_deps::Patience;
use pillars_jupyter::{Cell, CellError, CellIo, Completion, Media};
use std::process::{Command as Process, Stdio};

/// Why a variable is removed when cargo recompiles the crate of its type, for example with more features.
const OTHER_CRATE: &str =
    "of a type from a crate that `:dep` has compiled again; run the cell that defined it again";

/// The variable to which `:type` assigns an expression. The name must not occur in the expression.
const ASKED: &str = "asked_for";

/// The command that adds a crate.
pub const DEP: &str = ":dep";

/// Crates that need no `:dep`.
const ALWAYS_THERE: [&str; 7] = ["alloc", "core", "pillars", "proc_macro", "self", "std", "test"];

/// The function that runs a command. It gets the text after the command's name.
type Run = fn(&mut Rust, &str, &dyn CellIo) -> Result<(), CellError>;

/// A command: name, argument, summary, function.
pub type Command = (&'static str, &'static str, &'static str, Run);

/// All commands, in the order of the list that `:help` shows.
pub const COMMANDS: &[Command] = &[
    (":help", "", "lists the commands", |_, _, io| {
        io.stdout(&help());
        Ok(())
    }),
    (":vars", "", "lists the variables with their types, and marks stale ones", |engine, _, io| {
        let session = &engine.session;
        if session.variables.is_empty() {
            io.stdout("no variables yet; define one with `let name = 1;`\n");
        }
        let listing = variables(&session.variables);
        let stale = session.stale_variables();
        let line = |(name, line): (&String, &str)| match session.old_code_of(name) {
            _ if stale.contains(name) => format!("{line}  // stale: {}\n", session.refresh([name])),
            Some(old) => format!("{line}  // stale: it runs the old version of {old}\n"),
            None => format!("{line}\n"),
        };
        io.stdout(&session.variables.keys().zip(listing.lines()).map(line).collect::<String>());
        Ok(())
    }),
    (":type", "EXPRESSION", "shows the type of an expression without evaluating it", Rust::type_of),
    (":t", "EXPRESSION", "the same as `:type`", Rust::type_of),
    (":doc", "NAME", "describes a name below the cell", |engine, name, io| {
        io.display(engine.assistant.page(name), None);
        Ok(())
    }),
    (
        ":explain",
        "[CODE]",
        "explains the latest compiler error, or the one with this code",
        Rust::explain,
    ),
    (DEP, "NAME = \"VERSION\"", "adds a crate", Rust::add_crates),
    (
        ":local_dep",
        "[NAME]",
        "adds the package around the notebook, or another one of its workspace",
        Rust::add_local_crate,
    ),
    (":show_deps", "", "lists the crates that were added", |engine, _, io| {
        match engine.session.definitions.deps.manifest() {
            none if none.is_empty() => io.stdout("no crates yet; add one with `:dep rand`\n"),
            lines => io.stdout(&lines),
        }
        Ok(())
    }),
    (
        crate::loading::LOAD,
        "FILE [or FILE]",
        "adds the functions and types of another notebook or a `.rs` file: the first that exists",
        // `with_loaded` removes each `:load` that succeeds, so only failures get here.
        Rust::refuse_to_load,
    ),
    (
        testing::TEST,
        "[NAME]",
        "runs the `#[test]` functions, or those with NAME in their names",
        // The interpreter runs the tests after the cell's code, which may define some.
        |_, _, _| Ok(()),
    ),
    (":clear", "", "removes all variables and definitions", Rust::clear),
    (":restart", "", "the same as `:clear`", Rust::clear),
    (
        ":once",
        "",
        "marks this cell: it is not run again after a crash",
        // The interpreter checks for this command when it runs the cell.
        |_, _, _| Ok(()),
    ),
    (
        ":repeat",
        "",
        "marks this cell: it runs again after a crash, even if it writes files or uses sockets",
        |_, _, _| Ok(()),
    ),
    (
        ":opt",
        "[0-3]",
        "sets the optimisation level of statements; functions are optimised without it",
        Rust::opt,
    ),
    (":timing", "", "shows how long each cell takes, or stops showing it", |engine, _, _| {
        engine.timing = !engine.timing;
        Ok(())
    }),
    (
        ":env",
        "NAME=VALUE",
        "sets an environment variable for cells and shell commands",
        Rust::set_env,
    ),
    (
        ":fmt",
        "[FORMAT]",
        "sets the format of results, such as `{:#?}`, or restores the usual format",
        Rust::set_format,
    ),
    (
        EFMT,
        "[FORMAT]",
        "sets the format of errors from `?`, such as `{:?}`",
        Rust::set_error_format,
    ),
    (":types", "", "shows the type of each result, or stops showing it", Rust::toggle_types),
    (":version", "", "shows the versions of the kernel and the compiler", |engine, _, io| {
        io.stdout(&format!("{}\n", language(engine.toolchain.as_ref()).banner));
        Ok(())
    }),
    ("?", "NAME", "describes a name in the pager", |engine, name, io| {
        io.page(engine.assistant.page(name));
        Ok(())
    }),
    ("!", "COMMAND", "runs a shell command", |engine, line, io| {
        let (stopper, surroundings) = (engine.stopper.clone(), engine.surroundings());
        shell::run(line, engine.toolchain.as_ref(), &surroundings, io, |leader| {
            stopper.shell_leads(leader)
        })
    }),
];

/// Runs a command.
///
/// # Errors
/// There is no such command, or it failed.
pub fn run(engine: &mut Rust, command: &str, io: &dyn CellIo) -> Result<(), CellError> {
    let (name, rest) = parts(command);
    match COMMANDS.iter().find(|(own, ..)| *own == name) {
        Some((.., run)) => run(engine, rest, io),
        None => evcxr_settings::take(name, io).unwrap_or_else(|| Err(failed(unknown(command)))),
    }
}

/// Splits a command into its name and its argument. The characters `?` and `!` are names too.
pub(super) fn parts(command: &str) -> (&str, &str) {
    let end = match command.starts_with([':', '%']) {
        true => command.find(char::is_whitespace).unwrap_or(command.len()),
        false => 1.min(command.len()),
    };
    let (name, rest) = command.split_at(end);
    (name, rest.trim())
}

impl Rust {
    fn type_of(&mut self, expression: &str, io: &dyn CellIo) -> Result<(), CellError> {
        if expression.is_empty() {
            return Err(failed("`:type` needs an expression, as in `:type vec![1]`"));
        }
        if let Some(variable) = self.session.variables.get(expression) {
            io.stdout(&format!("{expression}: {}\n", without_crates(&variable.type_name)));
            return Ok(());
        }
        self.start(Some(io))?;
        let Some(Started { compiler, .. }) = &self.started else { return Ok(()) };
        let cell = Cell { code: format!("let {ASKED} = {expression};"), number: self.cell_number };
        let session = SessionState { run: self.runs + 1, ..self.session.clone() };
        let Plan { program, is_preliminary, waiting, .. } =
            prepare(&split(&cell.code), &cell, &session, compiler)
                .map_err(|it| it.refusal.error)?
                .plan;
        if is_preliminary || waiting.is_some() {
            return Err(failed(format!(
                "the type of `{expression}` is not settled yet; write the types that it needs"
            )));
        }
        let bound = program.and_then(|program| program.effect.bound.get(ASKED).cloned());
        let type_name = bound.map_or_else(|| "!".to_owned(), |variable| variable.type_name);
        // A type that cannot be written needs no paths.
        let type_name = if type_name.contains('{') { without_paths(&type_name) } else { type_name };
        io.stdout(&format!("{expression}: {}\n", without_crates(&type_name)));
        Ok(())
    }

    fn explain(&mut self, code: &str, io: &dyn CellIo) -> Result<(), CellError> {
        let code = match (code, &self.latest_error) {
            ("", Some(code)) => code.clone(),
            // This is not an error, because the command may stay in a notebook whose cells all compile.
            ("", None) => {
                io.stdout("no compiler error yet; write `:explain E0382` to explain that error\n");
                return Ok(());
            }
            (code, _) => code.to_owned(),
        };
        self.start(Some(io))?;
        let Some(Started { compiler, .. }) = &self.started else { return Ok(()) };
        let rustc = &compiler.library().toolchain().rustc;
        let said = Process::new(rustc).args(["--explain", &code]).stdin(Stdio::null()).output();
        let said =
            said.map_err(|error| failed(format!("the compiler cannot be started: {error}")))?;
        if !said.status.success() {
            return Err(failed(format!(
                "the compiler has no error `{code}`; write a code such as `E0382`"
            )));
        }
        let text = String::from_utf8_lossy_owned(said.stdout);
        let media = Media::plain(text.clone());
        io.display(media.with("text/markdown", text), None);
        Ok(())
    }

    fn clear(&mut self, _: &str, io: &dyn CellIo) -> Result<(), CellError> {
        io.lost();
        self.drop_variables();
        self.session =
            SessionState { notebook: self.session.notebook.cleared(), ..SessionState::default() };
        self.log = Log::default();
        self.tests = testing::Tests::default();
        self.start(None)
    }

    /// Adds the crates that `extern crate` names, as `:dep` does.
    pub(super) fn add_named(&mut self, parts: &Split, io: &dyn CellIo) -> Result<(), CellError> {
        let named = parts.extern_crates.iter();
        let deps = self.session.definitions.deps.imports().to_vec();
        let is_there = |name: &str| {
            ALWAYS_THERE.contains(&name) || deps.iter().any(|import| import.name == name)
        };
        let missing: Vec<String> =
            named.filter(|name| !is_there(name)).map(|name| format!("{DEP} {name}")).collect();
        if missing.is_empty() { Ok(()) } else { self.add_crates(&missing.join("\n"), io) }
    }

    fn add_local_crate(&mut self, name: &str, io: &dyn CellIo) -> Result<(), CellError> {
        self.start(Some(io))?;
        let Some(Started { compiler, .. }) = &self.started else { return Ok(()) };
        let (folder, toolchain) = (&self.session.settings.folder, compiler.library().toolchain());
        let line = pillars_deps::local_dependency(name, folder, toolchain).map_err(failed)?;
        self.add_crates(&line, io)
    }

    /// Adds the crates of successive `:dep` lines.
    fn add_crates(&mut self, lines: &str, io: &dyn CellIo) -> Result<(), CellError> {
        self.start(Some(io))?;
        self.leave_base(true, io)?;
        let lines = lines.lines().map(|line| line.trim_prefix(DEP).trim());
        let mut others = vec![];
        for line in lines {
            match polars::is_built_ahead(line) {
                Some(told) => {
                    self.find_polars(io)?;
                    io.display(Media::plain(told), None);
                }
                None => others.push(line),
            }
        }
        let Some(Started { compiler, .. }) = self.started.as_ref().filter(|_| !others.is_empty())
        else {
            return Ok(());
        };
        let deps = &self.session.definitions.deps;
        let patience = Patience {
            begins: &|number| self.stopper.spare(number),
            is_over: &|| self.stopper.is_interrupted(),
        };
        let folder = &self.session.settings.folder;
        let deps = deps.with(&others, folder, compiler.library(), &patience, io).map_err(failed)?;
        let before = std::mem::replace(&mut self.session.definitions.deps, deps);
        self.drop_variables_of_rebuilt_crates(before.imports(), io);
        Ok(())
    }

    /// Removes the variables whose types are from crates that were compiled again.
    fn drop_variables_of_rebuilt_crates(&mut self, before: &[Import], io: &dyn CellIo) {
        // Cargo's file names contain a hash, so a recompiled crate has another file name.
        let now = self.session.definitions.deps.imports();
        let is_there = |old: &&Import| {
            now.iter().any(|it| it.name == old.name && it.file.file_name() == old.file.file_name())
        };
        let anew: Vec<&str> =
            before.iter().filter(|old| !is_there(old)).map(|old| old.name.as_str()).collect();
        let is_old = |variable: &Variable| {
            let is_apart = |c: char| !c.is_alphanumeric() && !"_:".contains(c);
            let mut paths = variable.type_name.split(is_apart);
            paths.any(|path| path.split("::").next().is_some_and(|first| anew.contains(&first)))
                || self.session.definitions.is_made_of(&variable.type_name, &anew)
        };
        let old = self.session.variables.iter().filter(|(_, it)| is_old(it));
        let old: Vec<String> = old.map(|(name, _)| name.clone()).collect();
        if !old.is_empty() {
            io.stdout(&format!("no longer available: {}, {OTHER_CRATE}\n", quoted(&old)));
        }
        // Any statement of the history may reach such a crate through a definition.
        if !anew.is_empty() {
            self.session
                .end_groups_with(&[vec![]], &|_| "`:dep` has compiled a crate again".to_owned());
        }
        for name in &old {
            self.session.end(name, Ended::Local(self.cell_number, OTHER_CRATE));
        }
        self.session.collect();
    }

    fn opt(&mut self, level: &str, io: &dyn CellIo) -> Result<(), CellError> {
        self.session.level = match level {
            "" if self.session.level == QUICK => FAST,
            "" => QUICK,
            "0" | "1" | "2" | "3" => level.as_bytes()[0] - b'0',
            _ => {
                let reason = format!(
                    "`{level}` is not an optimisation level: write `:opt 0`, `:opt 1`, `:opt 2` or `:opt 3`"
                );
                return Err(failed(reason));
            }
        };
        io.stdout(&format!(
            "statements are compiled with optimisation level {}\n",
            self.session.level
        ));
        Ok(())
    }
}

/// The error for an unknown command.
fn unknown(command: &str) -> String {
    let (name, _) = parts(command);
    let likeness = |(own, ..): &&Command| {
        // A prefix of a command's name is the best match.
        let is_begun = own.starts_with(name) && name.len() > 1;
        if is_begun { 1000 } else { (1000.0 * strsim::jaro_winkler(own, name)) as u32 }
    };
    let nearest = COMMANDS.iter().max_by_key(likeness).filter(|row| likeness(row) > 750);
    match nearest {
        Some((own, ..)) => {
            format!(
                "there is no command `{name}`; did you mean `{own}`? `:help` lists all commands"
            )
        }
        None => format!("there is no command `{name}`; `:help` lists all commands"),
    }
}

/// The variables, one per line.
pub fn variables(variables: &Variables) -> String {
    let line = |(name, variable): (&String, &Variable)| {
        let mutable = if variable.mutable { "mut " } else { "" };
        format!("{mutable}{name}: {}\n", without_crates(&variable.type_name))
    };
    variables.iter().map(line).collect()
}

/// The commands, for completion.
pub fn completions() -> Vec<Completion> {
    let completion = |(name, argument, summary, _): &Command| Completion {
        text: (*name).to_owned(),
        kind: "command",
        signature: format!("{argument} {summary}").trim().to_owned(),
    };
    COMMANDS.iter().map(completion).collect()
}

/// The list of commands.
pub fn help() -> String {
    let line = |(name, argument, summary, _): &Command| {
        let space = if argument.is_empty() || !name.starts_with(':') { "" } else { " " };
        format!("{:24} {summary}\n", format!("{name}{space}{argument}"))
    };
    COMMANDS.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistyped_command_is_answered_with_the_nearest() {
        let cases = [
            (":hlep", Some(":help")),
            (":var", Some(":vars")),
            (":dependency rand", Some(":dep")),
            (":typeof x", Some(":type")),
            (":clean", Some(":clear")),
            (":xyzzy", None),
        ];
        for (command, nearest) in cases {
            let told = unknown(command);
            match nearest {
                Some(name) => assert!(told.contains(&format!("did you mean `{name}`?")), "{told}"),
                None => assert!(!told.contains("did you mean"), "{told}"),
            }
        }
    }

    #[test]
    fn names_end_at_blanks_and_signs_are_names() {
        let cases = [
            (":dep a = 1", (":dep", "a = 1")),
            ("?vec", ("?", "vec")),
            ("! ls", ("!", "ls")),
            (":vars", (":vars", "")),
        ];
        for (command, expected) in cases {
            assert_eq!(parts(command), expected);
        }
    }

    #[test]
    fn help_lists_each_command_once() {
        assert_eq!(help().lines().count(), COMMANDS.len());
    }
}
