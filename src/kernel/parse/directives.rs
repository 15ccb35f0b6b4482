//! Commands at the top of a cell, such as `:vars`, `:dep rand` and `!ls`.

use std::borrow::Cow;

/// The commands at the top of a cell, and the cell's text with spaces in their place.
pub fn take_commands(code: &str) -> (Vec<String>, String) {
    let mut commands = Vec::new();
    let mut rest: Vec<Cow<str>> = Vec::new();
    let mut leading = true;
    for line in code.split('\n') {
        let trimmed = line.trim();
        let command = trimmed.trim_prefix("//# ");
        let is_command = command.starts_with(['?', '%'])
            || command.starts_with(':') && !command.starts_with("::")
            || command.strip_prefix('!').is_some_and(is_for_shell);
        if leading && is_command {
            commands.push(command.to_owned());
            // The line keeps its length, so that offsets in the text do not change.
            rest.push(" ".repeat(line.len()).into());
        } else {
            leading &= trimmed.is_empty() || trimmed.starts_with("//");
            rest.push(line.into());
        }
    }
    (commands, rest.join("\n"))
}

/// Inserts a space after the `!` of a line such as `!done` if `done` is a variable, so that the line is not a shell command.
pub fn with_negations(code: &str, is_variable: impl Fn(&str) -> bool) -> String {
    let commands = take_commands(code).0;
    let is_known =
        |word: &str| is_variable(word) || word.starts_with(|first: char| first.is_ascii_digit());
    let is_negation = |line: &str| {
        let Some(negated) = line.trim().strip_prefix('!') else { return false };
        let mut words = negated.split(|c: char| !c.is_alphanumeric() && c != '_');
        // `!done && ready` is an expression, and `!done --all` runs a program.
        words.next().is_some_and(&is_variable)
            && (!negated.contains(' ') || words.all(|word| word.is_empty() || is_known(word)))
            && commands.iter().any(|command| command == line.trim())
    };
    let line = |line: &str| match is_negation(line) {
        true => line.replacen('!', "! ", 1),
        false => line.to_owned(),
    };
    code.split('\n').map(line).collect::<Vec<_>>().join("\n")
}

/// Whether the text after a `!` is a shell command, such as `ls -l`, and not an expression, such as `v.is_empty()`.
fn is_for_shell(line: &str) -> bool {
    let first = line.split_whitespace().next().unwrap_or_default();
    let is_call = first.split_once('(').is_some_and(|(name, _)| !name.contains('='));
    line.starts_with(char::is_alphabetic) && !is_call
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::split;

    #[test]
    fn commands_lead_a_cell_also_in_the_comment_form() {
        let cell =
            split(":dep rand = \"0.9\"\n//# :vars\n\n!ls\nlet a = ::std::mem::size_of::<u8>();");
        assert_eq!(cell.commands, [":dep rand = \"0.9\"", ":vars", "!ls"]);
        assert_eq!(cell.bindings.len(), 1);
        assert!(!cell.has_errors);
        assert!(split("::std::process::id()").commands.is_empty());
        assert_eq!(split("?vec").commands, ["?vec"]);
        assert_eq!(split("!python3.11 -c 'f(1)'").commands.len(), 1);
        assert!(split("!v.is_empty()").commands.is_empty());
        assert!(split("!s.contains(\"=\")").commands.is_empty());
        for (code, expected) in [
            ("!done", "! done"),
            (" !done.0", " ! done.0"),
            ("f(\"\n!done\")", "f(\"\n!done\")"),
            ("!done && done", "! done && done"),
            ("!done == (done > 2)", "! done == (done > 2)"),
            ("!done --all", "!done --all"),
            ("!ls", "!ls"),
        ] {
            assert_eq!(with_negations(code, |name| name == "done"), expected);
        }
        assert_eq!(split("!n=$(echo 5); echo $n").commands.len(), 1);
    }
}
