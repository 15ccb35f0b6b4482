//! Text for HTML and figures.

use pillars_core::number::grouped;
use std::borrow::Cow;

/// "1 step", "1,200 steps".
pub fn counted(count: usize, what: &str) -> String {
    format!("{} {what}{}", grouped(count), if count == 1 { "" } else { "s" })
}

/// The text, with an ellipsis for its middle if it has more than `most` characters.
pub fn cut(text: &str, most: usize) -> String {
    let count = text.chars().count();
    if count <= most {
        return text.to_owned();
    }
    let end = most / 3;
    let start = text.chars().take(most - end - 1);
    start.chain(['…']).chain(text.chars().skip(count - end)).collect()
}

/// Puts a hint in front of the HTML of an output. JupyterLab shows the first line of that HTML, as source text, in place
/// of a collapsed output.
pub fn with_collapsed_hint(html: &str) -> String {
    format!("<!-- click to show -->\n{html}")
}

/// A text without what only a terminal understands, or XML forbids: escape sequences such as colours,
/// control characters other than tabs and line ends, U+FFFE and U+FFFF.
pub fn printable(text: &str) -> Cow<'_, str> {
    let is_unfit =
        |it: char| it.is_control() && !"\t\n\r".contains(it) || "\u{fffe}\u{ffff}".contains(it);
    if !text.contains(is_unfit) {
        return text.into();
    }
    let (mut kept, mut rest) = (String::new(), text);
    while let Some((at, sign)) = rest.match_indices(is_unfit).next() {
        kept += &rest[..at];
        rest = &rest[at + sign.len()..];
        rest = after_sequence(sign, rest).unwrap_or(rest);
    }
    (kept + rest).into()
}

/// The text after the escape sequence of ECMA-48 that `sign` begins, if it begins one.
fn after_sequence<'a>(sign: &str, rest: &'a str) -> Option<&'a str> {
    let control = |rest: &'a str| {
        let last = rest.trim_start_matches(|it| matches!(it, ' '..='?'));
        Some(last.strip_prefix(|it| matches!(it, '@'..='~')).unwrap_or(last))
    };
    match (sign, rest.as_bytes().first()?) {
        ("\u{9b}", _) => control(rest),
        ("\x1b", b'[') => control(&rest[1..]),
        // A title or a link reaches to the control character that ends it.
        ("\x1b", b']') => rest.find(char::is_control).map(|end| &rest[end..]),
        ("\x1b", b'(' | b')') => rest.get(2..),
        ("\x1b", b'\\') => Some(&rest[1..]),
        _ => None,
    }
}

/// Escapes the characters that have a meaning in HTML, for content and attributes.
pub fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for char in printable(text).chars() {
        match char {
            '&' => escaped += "&amp;",
            '<' => escaped += "&lt;",
            '>' => escaped += "&gt;",
            '"' => escaped += "&quot;",
            '\'' => escaped += "&#39;",
            other => escaped.push(other),
        }
    }
    escaped
}

/// Escapes text for HTML content. It also sets apart the signs with which JupyterLab would
/// begin a formula, as in `$a$`, `\(a\)` and `\begin{a}`.
pub fn content(text: &str) -> String {
    let starts = ["(", "[", "\\", "begin", "ref", "eqref"];
    let escaped = escape(text).replace('$', "<span>$</span>");
    starts.iter().fold(escaped, |text, rest| {
        text.replace(&format!("\\{rest}"), &format!("<span>\\</span>{rest}"))
    })
}

/// A few numbers as a list, or many by their count and their ends.
pub fn some_of(numbers: &[f64]) -> String {
    let text = |number: &f64| pillars_core::number::label(*number, 4);
    match numbers {
        [first, .., last] if numbers.len() > 5 => {
            format!("{} to {} ({} points)", text(first), text(last), numbers.len())
        }
        _ => numbers.iter().map(text).collect::<Vec<_>>().join(", "),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn escape_sequences_are_removed_as_a_whole() {
        for (text, kept) in [
            ("\x1b[32mGET\x1b[0m /", "GET /"),
            ("\x1b[1;38;2;10;20;30mρ\x1b[m\x1b[K", "ρ"),
            ("\x1b[38:5:9ma\x1b(B\x1b[?25h\u{9b}0m", "a"),
            ("\x1b]8;;https://example.org\x1b\\link\x1b]8;;\x07!", "link!"),
            ("a\x1bb\x1b(ρ\x1b[3", "ab(ρ"),
            ("a\0\x7f\u{fffe}\u{ffff}\tb\r\n\x1b", "a\tb\r\n"),
        ] {
            assert_eq!(super::printable(text), kept);
            assert_eq!(super::escape(text), kept);
        }
    }

    #[test]
    fn nothing_that_html_reads_gets_through() {
        assert_eq!(
            super::escape("<a b='c' d=\"e\">&"),
            "&lt;a b=&#39;c&#39; d=&quot;e&quot;&gt;&amp;"
        );
        assert_eq!(super::content("$3 < $5"), "<span>$</span>3 &lt; <span>$</span>5");
        assert_eq!(super::content(r"\(a\) \n"), r"<span>\</span>(a\) \n");
    }
}
