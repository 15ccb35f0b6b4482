//! Input from the user.

use crate::{display, fault, requests};
use pillars_core::interrupt;
use pillars_ipc::{Answer, Fault, Message};

/// Asks the user for a line of text, and returns it without the line feed:
/// `let name = input("Your name: ");`.
///
/// Where nobody can answer, as in nbconvert or `pillars run`, the cell ends with an error. If a
/// crash makes the kernel run the cell again, it gets the same answer.
pub fn input(prompt: &str) -> String {
    answer(prompt, false)
}

/// Asks the user for a line of text, as [`input`] does, and hides it while it is typed.
pub fn password(prompt: &str) -> String {
    answer(prompt, true)
}

/// Sends the question and waits for the answer.
pub(crate) fn ask(prompt: &str, password: bool) -> Answer {
    display::send(&Message::Ask { prompt: prompt.to_owned(), password });
    let answer = requests::answer();
    if let (Answer::Line(line), false) = (&answer, password) {
        crate::inputs::note_answer(prompt, line);
    }
    answer
}

fn answer(prompt: &str, password: bool) -> String {
    if !display::in_a_cell() {
        return ask_terminal(prompt);
    }
    interrupt::tick();
    match ask(prompt, password) {
        Answer::Line(line) => line,
        Answer::Interrupted => fault::end_interrupted(),
        Answer::Refused(reason) => fault::end_with(Fault::NO_INPUT, reason),
    }
}

/// Asks in the terminal, for tests and examples outside a notebook.
fn ask_terminal(prompt: &str) -> String {
    eprint!("{prompt}");
    let mut line = String::new();
    let _ = std::io::stdin().read_line(&mut line);
    line.trim_end_matches(['\r', '\n']).to_owned()
}
