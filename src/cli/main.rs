//! The program `pillars`. Each subcommand has a file in `commands`.

/// Prints a line on standard error. It does not panic if standard error is closed.
macro_rules! told {
    ($($any:tt)*) => {{
        use std::io::Write as _;
        let _ = writeln!(std::io::stderr(), $($any)*);
    }};
}

mod commands;
mod course_archive;
mod files;
mod notebook;
mod setup;
mod shell;
mod update;

use std::process::ExitCode;

use clap::{Parser, Subcommand};
// The manifest names these only for their features.
use {hashbrown as _, num_traits as _, once_cell as _, rand as _};

use commands::{
    accept, background, book, chapters, check, course, doctor, export, format, homework, install,
    judge, kernel, lab, lectures, lint, rendition, run, text, uninstall,
};

/// Learn distributed systems by running them: a Rust kernel for Jupyter and its chapters.
///
/// Start with `pillars lab`, which sets up what is missing and opens the chapters. `pillars COMMAND --help`
/// describes a command in full.
#[derive(Parser)]
#[command(name = "pillars", version, arg_required_else_help = true)]
struct Program {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    Lab(lab::Lab),
    Chapters(chapters::Chapters),
    Update(commands::update::Update),
    New(course::New),
    Run(run::Run),
    Check(check::Check),
    Accept(accept::Accept),
    Lint(lint::Lint),
    Fmt(format::Format),
    Export(export::Export),
    Slides(lectures::Slides),
    Handout(lectures::Handout),
    Book(book::Book),
    Homework(homework::Homework),
    Judge(judge::Judge),
    Text(text::Text),
    Install(install::Install),
    Uninstall(uninstall::Uninstall),
    Doctor(doctor::Doctor),
    Kernel(kernel::Kernel),
    #[command(hide = true)]
    Background(background::Background),
    #[command(hide = true)]
    Pinned(course::Pinned),
    #[command(hide = true)]
    Rendition(rendition::Rendition),
}

fn main() -> ExitCode {
    // This must come first: evcxr starts this program again to run cells, and then this call does not return.
    #[cfg(feature = "evcxr")]
    pillars_evcxr::runtime_hook();
    let result = match Program::parse().command {
        Command::Lab(lab) => lab.run(),
        Command::Chapters(chapters) => chapters.run(),
        Command::Update(update) => update.run(),
        Command::New(course) => course.run(),
        Command::Run(run) => run.run(),
        Command::Check(check) => check.run(),
        Command::Accept(accept) => accept.run(),
        Command::Lint(lint) => lint.run(),
        Command::Fmt(format) => format.run(),
        Command::Export(export) => export.run(),
        Command::Slides(slides) => slides.run(),
        Command::Handout(handout) => handout.run(),
        Command::Book(book) => book.run(),
        Command::Homework(homework) => homework.run(),
        Command::Judge(judge) => judge.run(),
        Command::Text(text) => text.run(),
        Command::Install(install) => install.run(),
        Command::Uninstall(uninstall) => uninstall.run(),
        Command::Doctor(doctor) => doctor.run(),
        Command::Kernel(kernel) => kernel.run(),
        Command::Background(parts) => parts.run(),
        Command::Pinned(pinned) => pinned.run(),
        Command::Rendition(rendition) => rendition.run(),
    };
    result.unwrap_or_else(|error| {
        eprintln!("pillars: {}", sentence(&error));
        ExitCode::FAILURE
    })
}

/// The error and its causes on one line. A cause that the text already contains is not repeated.
fn sentence(error: &anyhow::Error) -> String {
    let mut text = String::new();
    for cause in error.chain().map(ToString::to_string) {
        if text.is_empty() {
            text = cause;
        } else if !text.contains(&cause) {
            text = format!("{text}: {cause}");
        }
    }
    text
}
