//! Generates a cell's program for evcxr: the cell's items, and one statement that contains all other code.

use pillars_engine::lines::Lines;
use pillars_engine::statements::codegen::{END, SHOWING, SHOWN};
use pillars_engine::variable::Variables;
use pillars_jupyter::CellNumber;
use pillars_parse::Split;
use pillars_parse::has_word;
use std::collections::BTreeSet;

const STATEMENTS: &str = "// pillars: statements";
const TAIL: &str = "// pillars: tail";
const AFTER: &str = "// pillars: end";

/// The generated lines that give a variable back or keep it, but that the compiler has rejected because the cell moves it.
pub type Moved = BTreeSet<String>;

/// Whether this generated line gives a variable back or keeps it.
pub fn keeps(line: &str) -> bool {
    line.starts_with("::pillars::cell::put")
}

/// The program of a cell. It receives only the variables that the cell mentions. The variables in
/// `forget` are dropped first.
pub fn program(split: &Split, variables: &Variables, moved: &Moved, forget: &[String]) -> String {
    let mut code = String::new();
    let mut line = |text: &str| {
        code.push_str(text);
        code.push('\n');
    };
    for attribute in &split.attributes {
        line(attribute);
    }
    // evcxr drops the comments at the start of a program, which would include the first item's doc comment.
    if split.items.first().is_some_and(|item| item.piece.text.trim_start().starts_with('/')) {
        line("#[allow(unused_imports)] use ::pillars as _;");
    }
    for item in &split.items {
        // evcxr reorders items, so a macro must be usable before its definition.
        if item.piece.text.trim_start().starts_with("macro_rules!") {
            line("#[macro_export]");
        }
        line(&item.piece.text);
    }
    if split.statements.is_none() && split.tail.is_none() && forget.is_empty() {
        return code;
    }
    let handed = |name: &String| names(split, name) && !forget.contains(name);
    let used: Vec<_> = variables.iter().filter(|(name, _)| handed(name)).collect();
    line(&format!(
        "let _ = ::pillars::cell::whole(|| {{\n{SHOWING}\n::pillars::cell::forget(&{forget:?});"
    ));
    for (name, variable) in &used {
        let (mutable, type_name) =
            (if variable.mutable { "mut " } else { "" }, &variable.type_name);
        line(&format!("let {mutable}{name} = ::pillars::cell::take::<{type_name}>({name:?});"));
    }
    line(&format!("let mut __kept = false;\n::pillars::cell::run(|| {{\n{STATEMENTS}"));
    split.statements.iter().for_each(|piece| line(&piece.text));
    line(TAIL);
    split.tail.iter().for_each(|piece| line(&format!("(&(&(\n{}\n{SHOWN}", piece.text)));
    line(AFTER);
    let mut keep = |text: String| line(if moved.contains(&text) { "" } else { &text });
    for name in split.bindings.iter().map(|binding| &binding.name) {
        keep(format!("::pillars::cell::put({name:?}, {name});"));
    }
    keep(format!("__kept = true; {END} }});"));
    for (name, _) in used {
        // A new variable of the same name replaces the earlier one.
        let is_bound = split.bindings.iter().any(|binding| binding.name == *name);
        let is_kept =
            is_bound && !moved.contains(&format!("::pillars::cell::put({name:?}, {name});"));
        keep(format!("if !(__kept && {is_kept}) {{"));
        keep(format!("::pillars::cell::put::<_>({name:?}, {name});"));
        keep("}".to_owned());
    }
    line("::pillars::cell::forget(&[]); });");
    code
}

/// Whether `name` occurs as a word in the cell, including macro arguments and format strings.
fn names(split: &Split, name: &str) -> bool {
    let texts = split.items.iter().map(|item| &item.piece);
    texts.chain(&split.statements).chain(&split.tail).any(|piece| has_word(&piece.text, name))
}

/// Maps the lines of the source that evcxr generated back to the lines of the cell.
pub fn lines(split: &Split, source: &str, cell: CellNumber) -> Lines {
    let numbered = |marker| source.lines().position(|line| line == marker).map(|at| at + 1);
    let mut lines = Lines::shifted("src/lib.rs", 0, 0, cell);
    if let (Some(statements), Some(tail), Some(end)) =
        (numbered(STATEMENTS), numbered(TAIL), numbered(AFTER))
    {
        lines.add(statements + 1..tail, cell, 1);
        // A generated line stands on each side of the last expression.
        lines.add(tail + 2..end - 1, cell, split.tail.as_ref().map_or(0, |piece| piece.line) + 1);
    }
    for item in &split.items {
        let text = item.piece.text.trim_start();
        if let Some(at) = source.rfind(text) {
            let first = source[..at].matches('\n').count() + 1;
            lines.add(first..first + text.lines().count(), cell, item.piece.line + 1);
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use pillars_engine::variable::Variable;
    use pillars_parse::split;

    fn variables(names: &[&str]) -> Variables {
        let i32 = || Variable { type_name: "i32".to_owned(), ..Variable::default() };
        names.iter().map(|name| ((*name).to_owned(), i32())).collect()
    }

    #[test]
    fn only_variables_that_the_cell_names_are_handed_over() {
        let cell = split("let total = a + 1; println!(\"{rate}\"); // b");
        let code = program(&cell, &variables(&["a", "b", "rat", "rate"]), &Moved::default(), &[]);
        assert!(code.contains("take::<i32>(\"a\")") && code.contains("take::<i32>(\"rate\")"));
        assert!(!code.contains("take::<i32>(\"rat\")"), "{code}");
    }

    #[test]
    fn lines_of_the_program_lead_back_to_the_cell() {
        let code = "fn one() -> i32 {\n    1\n}\nlet a = one();\n\na + 1";
        let cell = split(code);
        let source =
            format!("#![allow(x)]\n{}", program(&cell, &Variables::new(), &Moved::default(), &[]));
        let own = CellNumber::from(3);
        let lines = lines(&cell, &source, own);
        let original: Vec<_> = code.lines().collect();
        let mut found = 0;
        for (at, line) in source.lines().enumerate() {
            if let Some((number, cell_line)) = lines.of_cell(at + 1)
                && number == own
                && !line.trim().is_empty()
            {
                assert_eq!(line, original[cell_line - 1]);
                found += 1;
            }
        }
        assert_eq!(found, 5);
    }
}
