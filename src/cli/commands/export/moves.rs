//! What the tokens of some code tell about ownership.

use pillars_parse::code;

/// Methods that take their receiver by value, besides those whose names begin with `into`.
const CONSUMERS: [&str; 6] = ["close", "expect", "finish", "join", "unwrap", "wait_with_output"];

/// Whether a statement surely moves this variable, provided that its type is not `Copy`. A move inside a block does not
/// count, because the block may not run, or may have a variable of its own with that name.
pub fn moves(statement: &str, variable: &str) -> bool {
    let tokens = code::plain(statement);
    let near = |at: usize, by: isize| {
        at.checked_add_signed(by).and_then(|at| tokens.get(at)).copied().unwrap_or_default()
    };
    // For each open bracket, whether it hides a move; and how many were open where a `move` closure began.
    let (mut open, mut closure) = (Vec::<bool>::new(), None);
    for (at, token) in tokens.iter().copied().enumerate() {
        let (before, after) = (near(at, -1), near(at, 1));
        let is_hidden = open.contains(&true);
        match token {
            "(" | "[" => open.push(before == "!" && near(at, -2) != "vec"),
            "{" => open.push(!is_struct(before, &tokens[..at])),
            ")" | "]" | "}" => {
                open.pop();
                closure = closure.filter(|depth| *depth <= open.len());
            }
            "move" if !is_hidden => closure = closure.or(Some(open.len())),
            _ if token != variable || before == "." => {}
            _ if closure.is_some() => return true,
            _ if is_hidden || tokens.starts_with(&["let", "_", "=", variable, ";"]) => {}
            _ if after == "." => {
                let method = near(at, 2);
                if (method.starts_with("into") || CONSUMERS.contains(&method))
                    && !["&", "mut", "*"].contains(&before)
                {
                    return true;
                }
            }
            _ => {
                let is_pattern = tokens[0] == "let" && !tokens[..at].contains(&"=");
                let is_comparison = before == "=" && ["=", "!", "<", ">"].contains(&near(at, -2));
                let is_whole = ["", "(", "[", "{", ",", "=", ":"].contains(&before)
                    && [")", "]", "}", ",", ";"].contains(&after);
                if is_whole && !is_pattern && !is_comparison || (before, after) == ("in", "{") {
                    return true;
                }
            }
        }
    }
    false
}

/// Whether a brace after this word begins the fields of a struct. `earlier` are all tokens before the brace.
fn is_struct(word: &str, earlier: &[&str]) -> bool {
    word.starts_with(char::is_uppercase)
        && !earlier.iter().any(|it| ["for", "if", "match", "while"].contains(it))
}

/// The names in a type or a definition, without those behind a `&` and without an enum's variants. Each comes with whether
/// a module's name precedes it.
pub fn owned_names(text: &str) -> Vec<(&str, bool)> {
    let tokens = code::plain(text);
    let is_enum = tokens.contains(&"enum") && !tokens.contains(&"mod");
    let (mut names, mut depth, mut reference) = (vec![], 0, None);
    for (at, token) in tokens.iter().copied().enumerate() {
        let before = |by: usize| at.checked_sub(by).map_or("", |at| tokens[at]);
        match token {
            "&" => reference = reference.or(Some(depth)),
            "(" | "[" | "{" | "<" => depth += 1,
            ">" if ["-", "="].contains(&before(1)) => {}
            ")" | "]" | "}" | ">" => {
                depth -= 1;
                reference = reference.filter(|start| *start <= depth);
            }
            "," | ";" => reference = reference.filter(|start| *start < depth),
            _ if reference.is_some() => {}
            _ if is_enum && depth == 1 && ["{", ",", "]"].contains(&before(1)) => {}
            _ if token.starts_with(|it: char| it.is_alphabetic() || it == '_') => {
                let is_path = [before(2), before(1)] == [":"; 2];
                names.push((token, is_path && before(3).starts_with(char::is_lowercase)));
            }
            _ => {}
        }
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_sure_move_counts() {
        for statement in [
            "drop(tx);",
            "let tx = Wrapper::new(1, tx);",
            "let all = vec![tx];",
            "let node = Node { id: 1, tx };",
            "let inner = tx.into_inner()?;",
            "for each in tx {}",
            "spawn(move || { tx.send(1) });",
        ] {
            assert!(moves(statement, "tx"), "{statement}");
        }
        for statement in [
            "tx",
            "let _ = tx;",
            "let tx = tx.clone();",
            "let (tx, rx) = channel();",
            "send(&tx, node.tx);",
            "assert!(same(a == tx));",
            "let same = a == tx;",
            "writeln!(tx, \"a\");",
            "if n > MOST { drop(tx) }",
            "both(spawn(move || 1), &tx);",
            "for _ in 0..2 { let tx = tx.clone(); spawn(move || tx.send(1)); }",
        ] {
            assert!(!moves(statement, "tx"), "{statement}");
        }
    }

    #[test]
    fn references_and_variants_own_nothing() {
        let names = |text| owned_names(text).iter().map(|it| it.0).collect::<Vec<_>>().join(" ");
        assert_eq!(names("(&Map<A, B>, Vec<&mut C>, D)"), "Vec D");
        assert_eq!(names("enum Role { Sender, Both(Receiver<u8>) }"), "enum Role Receiver u8");
    }
}
