//! The layers of the program `pillars`.

use super::sources::sources;

/// Unit tests count too. An item that both a command and a lower layer need belongs in the lower layer.
#[test]
fn only_main_and_the_commands_import_from_commands() {
    let is_lower = |file: &str| file != "src/cli/main.rs" && !file.starts_with("src/cli/commands/");
    for (file, text) in sources("src/cli").into_iter().filter(|(file, _)| is_lower(file)) {
        assert!(!names_commands(&text), "{file} imports from `commands`: move the item down");
    }
}

#[test]
fn an_import_is_found_in_each_form() {
    assert!(names_commands("use crate::commands::check::indented;"));
    assert!(names_commands("use crate::{\n    commands as upper,\n    files,\n};"));
    assert!(names_commands("let name = super::super::commands::kernel::LOG;"));
    assert!(!names_commands("// use crate::commands;\nuse directives::take_commands;"));
    assert!(!names_commands("let commands = jupyterlab::commands();"));
}

fn names_commands(text: &str) -> bool {
    let lines = text.lines().filter(|line| !line.trim_start().starts_with("//"));
    let code = lines.collect::<Vec<_>>().join("\n");
    let trees = ["use crate::", "use super::"].into_iter().flat_map(|it| code.split(it).skip(1));
    let mut words = trees
        .filter_map(|rest| rest.split(';').next())
        .flat_map(|tree| tree.split(|c: char| !c.is_alphanumeric() && c != '_'));
    words.any(|word| word == "commands") || code.contains("::commands::")
}
