//! Short labels for messages in diagrams, because the output of a derived `Debug` is too long for an arrow.

use pillars_core::number::short;

/// The label of a message in a diagram: the protocol's own, or else its shortened text.
pub(crate) fn arrow_label(text: &str, own: &str) -> String {
    if own.is_empty() { brief(text.to_owned()) } else { own.to_owned() }
}

/// Shortens the `Debug` text of a message for a diagram. `Append { term: 2, entries: [..], by: Some(3) }` becomes
/// "Append term 2, entries ×4, by 3". Text in any other form is returned unchanged.
pub(crate) fn brief(text: String) -> String {
    if !text.contains(" { ") {
        return text;
    }
    let mut reader = Reader { rest: &text };
    match reader.value(true) {
        Some(brief) if reader.rest.is_empty() => brief,
        _ => text,
    }
}

/// A parser for the output of `derive(Debug)`.
struct Reader<'a> {
    rest: &'a str,
}

impl<'a> Reader<'a> {
    fn takes(&mut self, start: &str) -> bool {
        let rest = self.rest.strip_prefix(start);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    /// Reads a name or a number.
    fn word(&mut self) -> &'a str {
        let is_part = |it: char| it.is_alphanumeric() || matches!(it, '_' | '.' | '-' | '+');
        let end = self.rest.find(|it| !is_part(it)).unwrap_or(self.rest.len());
        let (word, rest) = self.rest.split_at(end);
        self.rest = rest;
        word
    }

    /// Reads a value and returns its short form. Only the outermost struct keeps its name and its field names.
    fn value(&mut self, is_outer: bool) -> Option<String> {
        if self.takes("[") {
            let all = self.all("]")?;
            return Some(match all.as_slice() {
                [one] => one.clone(),
                _ => format!("×{}", all.len()),
            });
        }
        if self.takes("{") {
            return Some(format!("×{}", self.all("}")?.len()));
        }
        if self.takes("(") {
            return Some(format!("({})", self.all(")")?.join(", ")));
        }
        if self.takes("\"") {
            let (text, rest) = self.rest.split_once('"')?;
            self.rest = rest;
            return Some(text.to_owned());
        }
        let name = self.word();
        if name.is_empty() {
            return None;
        }
        let fields = match name {
            _ if self.takes(" { ") => self.fields(is_outer)?,
            "Some" | "Request" if self.takes("(") => self.all(")")?,
            _ if self.takes("(") => return Some(format!("{name} {}", self.all(")")?.join(" "))),
            "None" => return Some("none".to_owned()),
            _ if !name.contains('.') => return Some(name.to_owned()),
            _ => return Some(name.parse().map_or(name.to_owned(), |it: f64| short(it, 5))),
        };
        let joined = fields.join(", ");
        Some(match fields.len() {
            _ if is_outer => format!("{name} {joined}"),
            1 => joined,
            _ => format!("({joined})"),
        })
    }

    /// Reads a list of values, up to the closing bracket `end`.
    fn all(&mut self, end: &str) -> Option<Vec<String>> {
        let mut all = vec![];
        while !self.takes(end) {
            let value = self.value(false)?;
            // In a map, skip the value that follows each key.
            if self.takes(": ") {
                self.value(false)?;
            }
            all.push(value);
            self.takes(", ");
        }
        Some(all)
    }

    fn fields(&mut self, are_named: bool) -> Option<Vec<String>> {
        let mut fields = vec![];
        while !self.takes(" }") {
            let name = self.word().to_owned();
            if !self.takes(": ") {
                return None;
            }
            let value = self.value(false)?;
            fields.push(if are_named { format!("{name} {value}") } else { value });
            self.takes(", ");
        }
        Some(fields)
    }
}

#[cfg(test)]
mod tests {
    use super::brief;
    use crate::cluster::request::Request;
    use pillars_history::consistency::KeyValueCall;

    #[test]
    fn derived_texts_are_shortened_and_others_stay() {
        #[derive(Debug)]
        #[expect(dead_code, reason = "for its text")]
        enum Says {
            Vote { term: u64, by: Option<usize> },
            Append { entries: Vec<(u64, Entry)>, sent: f64 },
            Ask { request: Request, call: KeyValueCall },
        }
        #[derive(Clone, Debug)]
        #[expect(dead_code, reason = "for its text")]
        struct Entry {
            term: u64,
            text: &'static str,
        }
        let text = |says: Says| brief(format!("{says:?}"));
        assert_eq!(text(Says::Vote { term: 3, by: Some(1) }), "Vote term 3, by 1");
        assert_eq!(text(Says::Vote { term: 3, by: None }), "Vote term 3, by none");
        let entry = (1, Entry { term: 2, text: "a, b" });
        let append = |entries| text(Says::Append { entries, sent: 12.345_678 });
        assert_eq!(append(vec![entry.clone()]), "Append entries (1, (2, a, b)), sent 12.346");
        assert_eq!(append(vec![entry; 2]), "Append entries ×2, sent 12.346");
        let ask = Says::Ask { request: Request::numbered(4), call: KeyValueCall::write(7, 3) };
        assert_eq!(text(ask), "Ask request 4, call (7, Write 3)");
        for text in ["vote for term 3?", "Prepare(3, 4)", "why { not: this", "{1 2}"] {
            assert_eq!(brief(text.to_owned()), text);
        }
    }
}
