//! Attributes of the whole program, such as `#![allow(..)]`. Limits and the levels of lints hold for the rest of the session.

use super::Split;
use crate::tokens::Blank as _;
use ra_ap_syntax::{AstNode, Edition, SourceFile, SyntaxKind};

const LIMITS: [&str; 2] = ["recursion_limit", "type_length_limit"];

/// The lints that a session can deny. They judge a piece of code by itself, and generated code satisfies them. Others would
/// refuse valid programs: `unused_imports`, for example, does not know that a later cell uses the import.
const DENIABLE: [&str; 21] = [
    "arithmetic_overflow",
    "bare_trait_objects",
    "deprecated",
    "for_loops_over_fallibles",
    "irrefutable_let_patterns",
    "non_camel_case_types",
    "non_snake_case",
    "non_upper_case_globals",
    "nonstandard_style",
    "overflowing_literals",
    "path_statements",
    "static_mut_refs",
    "unconditional_panic",
    "unconditional_recursion",
    "unreachable_patterns",
    "unsafe_op_in_unsafe_fn",
    "unused_comparisons",
    "unused_labels",
    "unused_must_use",
    "while_true",
    UNSAFE,
];

/// Generated code needs `unsafe`, so this lint is checked here and not by the compiler.
const UNSAFE: &str = "unsafe_code";

/// The attributes that hold for a session.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Attributes {
    /// Each limit or lint with its attribute, in the order in which they were set.
    settings: Vec<(String, String)>,
}

impl Attributes {
    /// Takes the lasting attributes from a cell, and then gives all lasting ones to its statements and definitions. Returns
    /// messages about attributes without an effect.
    ///
    /// # Errors
    /// An attribute is wrong or needs nightly Rust, or the cell has `unsafe` code that an attribute denies.
    pub fn apply(&mut self, parts: &mut Split) -> Result<Vec<String>, String> {
        let (mut own, mut messages) = (vec![], vec![]);
        for attribute in std::mem::take(&mut parts.attributes) {
            if !self.take(&attribute, &mut messages)? {
                own.push(attribute);
            }
        }
        let (of_unsafe, others): (Vec<_>, Vec<_>) =
            self.settings.iter().partition(|(name, _)| name == UNSAFE);
        if of_unsafe.iter().any(|(_, text)| text.starts_with("#![deny")) && has_unsafe(parts) {
            return Err(format!(
                "this cell has `unsafe` code, which `#![deny({UNSAFE})]` or `#![forbid({UNSAFE})]` has ruled out; remove that code, or write `#![allow({UNSAFE})]`"
            ));
        }
        let lasting: String = others.iter().map(|(_, text)| text.as_str()).collect();
        parts.items.iter_mut().for_each(|item| item.piece.attributes.clone_from(&lasting));
        parts.attributes =
            own.into_iter().chain((!lasting.is_empty()).then_some(lasting)).collect();
        Ok(messages)
    }

    /// Records an attribute. Returns `false` if it is not one that lasts.
    fn take(&mut self, attribute: &str, messages: &mut Vec<String>) -> Result<bool, String> {
        let tokens = tokens(attribute);
        let tokens: Vec<&str> = tokens.iter().map(String::as_str).collect();
        match tokens[..] {
            [_, _, _, "feature", ..] => Err(format!(
                "`{attribute}` needs nightly Rust, and cells are compiled with stable Rust; remove that line, which a feature no longer needs once it is stable"
            )),
            [_, _, _, limit, ref rest @ ..] if LIMITS.contains(&limit) => {
                let number = match rest {
                    ["=", text, _] => text.trim_matches('"').parse::<u32>().ok(),
                    _ => None,
                };
                let number = number.ok_or_else(|| {
                    format!("`{attribute}` needs a number, as in `#![{limit} = \"256\"]`")
                })?;
                self.set(limit, format!("#![{limit} = \"{number}\"]"));
                Ok(true)
            }
            [
                _,
                _,
                _,
                level @ ("allow" | "expect" | "warn" | "deny" | "forbid"),
                "(",
                ref list @ ..,
                ")",
                _,
            ] => {
                // What has several tokens is a reason, or the lint of a tool such as clippy.
                let lints = list.split(|token| *token == ",").filter(|lint| lint.len() == 1);
                for lint in lints.map(|lint| lint[0]).filter(|lint| is_name(lint)) {
                    match level {
                        "allow" | "expect" => self.set(lint, format!("#![allow({lint})]")),
                        "warn" => self.set(lint, format!("#![warn({lint})]")),
                        _ if DENIABLE.contains(&lint) => self.set(lint, format!("#![deny({lint})]")),
                        _ => messages.push(format!(
                            "`#![{level}({lint})]` has no effect here: the compiler sees one cell at a time, inside generated code\n"
                        )),
                    }
                }
                Ok(true)
            }
            _ => Ok(false),
        }
    }

    fn set(&mut self, name: &str, attribute: String) {
        self.settings.retain(|(other, _)| other != name);
        self.settings.push((name.to_owned(), attribute));
    }
}

fn is_name(token: &str) -> bool {
    token.starts_with(|c: char| c.is_ascii_lowercase())
        && token.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
        && SyntaxKind::from_keyword(token, Edition::Edition2024).is_none()
}

/// The tokens of a text, without comments and white space.
fn tokens(text: &str) -> Vec<String> {
    let file = SourceFile::parse(text, Edition::Edition2024).tree();
    let tokens = file.syntax().descendants_with_tokens().filter_map(|part| part.into_token());
    tokens.filter(|token| !token.kind().is_blank()).map(|token| token.to_string()).collect()
}

/// Whether a part of the cell has the keyword `unsafe`, and no attribute that names the lint.
fn has_unsafe(parts: &Split) -> bool {
    let items = parts.items.iter().map(|item| &item.piece);
    let mut pieces = items.chain(&parts.statements).chain(&parts.tail);
    pieces.any(|it| !it.text.contains(UNSAFE) && tokens(&it.text).iter().any(|it| it == "unsafe"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::split;

    #[test]
    fn limits_and_lints_last_and_the_latest_level_wins() {
        let mut session = Attributes::default();
        let mut after = |code: &str| {
            let mut parts = split(code);
            session.apply(&mut parts).map(|messages| (parts.attributes.join(" "), messages.len()))
        };
        let (limit, denied) = ("#![recursion_limit = \"512\"]", "#![deny(while_true)]");
        let first = "#![no_std]\n#![allow(while_true, clippy::all, reason = \"a, b\")]";
        assert_eq!(after(first), Ok(("#![no_std] #![allow(while_true)]".to_owned(), 0)));
        let second = "#![recursion_limit=\"512\"] #![forbid(dead_code, while_true, unsafe_code)]";
        assert_eq!(after(second), Ok((format!("{limit}{denied}"), 1)));
        assert!(after("let text = \"unsafe\"; #[allow(unsafe_code)] unsafe fn f() {}").is_ok());
        assert!(after("unsafe { f() }").unwrap_err().contains("ruled out"));
        assert!(after("#![recursion_limit = \"many\"]").unwrap_err().contains("needs a number"));
        assert!(after("#![feature(test)]").unwrap_err().contains("nightly"));
    }
}
