//! The text with which a value is shown: its `{:?}` if that is short, and otherwise a compact form of its `{:#?}`, with
//! several numbers on a line. Exported notebooks have a copy of this file, so it needs only the standard library.

/// The number of bytes up to which a structure is shown on one line.
pub const LINE: usize = 100;

/// The number of bytes after which a long value is cut off.
const MUCH: usize = 10_000;

/// A value as `{:?}` prints it, with line breaks if it is long. `chosen` is its text in a format that the user has
/// chosen, which keeps its lines. `grouped` writes a large number.
pub fn shown(
    value: &dyn std::fmt::Debug,
    chosen: Option<String>,
    grouped: fn(usize) -> String,
) -> String {
    let is_chosen = chosen.is_some();
    let text = chosen.unwrap_or_else(|| format!("{value:?}"));
    if text.len() > MUCH {
        return format!(
            "{}… ({} characters in all; `println!(\"{{:?}}\", ..)` prints them)",
            in_lines(&text[..text.floor_char_boundary(MUCH)]),
            grouped(text.chars().count())
        );
    }
    match text.len() > LINE && !is_chosen {
        true if text.contains(" { ") => {
            let pretty = format!("{value:#?}");
            laid_out(&pretty, LINE).unwrap_or(pretty)
        }
        true if text.starts_with('[') => in_lines(&text),
        _ => text,
    }
}

/// Breaks a long list between its elements, because a front end would break it within a number.
fn in_lines(list: &str) -> String {
    let (mut lines, mut length, mut depth, mut quoted) = (String::new(), 0, 0, false);
    let mut chars = list.chars().peekable();
    let mut element = String::new();
    while let Some(char) = chars.next() {
        element.push(char);
        match char {
            '\\' if quoted => element.extend(chars.next()),
            '"' => quoted = !quoted,
            '[' | '(' | '{' if !quoted => depth += 1,
            ']' | ')' | '}' if !quoted => depth -= 1,
            _ => {}
        }
        let ends = char == ',' && !quoted && depth == 1 && chars.peek() == Some(&' ');
        if !ends && chars.peek().is_some() {
            continue;
        }
        let width = element.chars().count();
        if length > 0 && length + width > LINE {
            lines.truncate(lines.trim_end().len());
            lines.push_str("\n ");
            element = element.trim_start().to_owned();
            length = 1;
        }
        length += width;
        lines.push_str(&std::mem::take(&mut element));
    }
    lines
}

/// A part of a structure.
enum Part {
    /// A value on a single line.
    Value(String),
    /// A bracketed group: a struct, tuple, list or map.
    Group { open: String, parts: Vec<Part>, close: String },
}

/// The text with as much on each line as `width` allows. Returns `None` if the text has another
/// structure, which a type's own `Debug` may write.
fn laid_out(pretty: &str, width: usize) -> Option<String> {
    let mut open: Vec<(String, Vec<Part>)> = vec![];
    for line in pretty.lines().map(str::trim) {
        let line = line.strip_suffix(',').unwrap_or(line);
        if line.starts_with([')', ']', '}']) {
            let (opening, parts) = open.pop()?;
            let group = Part::Group { open: opening, parts, close: line.to_owned() };
            match open.last_mut() {
                Some((_, parts)) => parts.push(group),
                // The outermost bracket must end the text, because anything after it would be lost.
                None if pretty.trim_end().ends_with(line) => return Some(group.whole(width)),
                None => return None,
            }
        } else if line.ends_with(['(', '[', '{']) {
            open.push((line.to_owned(), vec![]));
        } else {
            open.last_mut()?.1.push(Part::Value(line.to_owned()));
        }
    }
    None
}

impl Part {
    fn in_one_line(&self) -> String {
        let Self::Group { open, parts, close } = self else {
            let Self::Value(text) = self else { return String::new() };
            return text.clone();
        };
        let inner: Vec<String> = parts.iter().map(Self::in_one_line).collect();
        let inner = inner.join(", ");
        // A bare group has no type name before its bracket, like a tuple or a map.
        let is_bare = open.len() == 1 || open[..open.len() - 1].ends_with(": ");
        match (open.ends_with('{'), is_bare) {
            (true, false) => format!("{open} {inner} {close}"),
            (false, true) if open.ends_with('(') && parts.len() == 1 => {
                format!("{open}{inner},{close}")
            }
            _ => format!("{open}{inner}{close}"),
        }
    }

    /// Formats the outermost group, which is always broken into lines even if it would fit on one.
    fn whole(&self, width: usize) -> String {
        let mut text = String::new();
        self.write(&mut text, 0, width, true);
        text
    }

    fn write(&self, text: &mut String, indent: usize, width: usize, is_whole: bool) {
        let line = self.in_one_line();
        let Self::Group { open, parts, close } = self else { return text.push_str(&line) };
        if !is_whole && indent + line.chars().count() <= width {
            return text.push_str(&line);
        }
        text.push_str(open);
        let inner = indent + 4;
        let is_list = open.ends_with('[') && parts.iter().all(|part| !part.is_structure());
        let mut length = usize::MAX;
        for (at, part) in parts.iter().enumerate() {
            let count = part.in_one_line().chars().count() + 2;
            // Simple list elements, such as numbers and pairs, share a line as long as they fit.
            if is_list && length.saturating_add(count) <= width {
                text.push(' ');
                length += count;
            } else {
                text.push('\n');
                text.push_str(&" ".repeat(inner));
                length = inner + count;
            }
            part.write(text, inner, width, false);
            if at + 1 < parts.len() || !is_list {
                text.push(',');
            }
        }
        text.push('\n');
        text.push_str(&" ".repeat(indent));
        text.push_str(close);
    }

    fn is_structure(&self) -> bool {
        match self {
            Self::Value(_) => false,
            Self::Group { open, parts, .. } => {
                open.ends_with('{') || parts.iter().any(Self::is_structure)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::laid_out;
    use std::collections::BTreeMap;
    use std::fmt::Debug;

    #[derive(Debug)]
    #[allow(dead_code)]
    struct Net {
        size: usize,
        place: (f64,),
        links: Vec<(usize, usize)>,
        next: Option<Box<Net>>,
        names: BTreeMap<&'static str, [u8; 2]>,
    }

    fn net(links: usize, next: Option<Box<Net>>) -> Net {
        let links = (0..links).map(|i| (i, i + 1)).collect();
        Net { size: 9, place: (0.5,), links, next, names: [("a, b {", [1, 2])].into() }
    }

    fn shown(value: &dyn Debug) -> String {
        laid_out(&format!("{value:#?}"), 60).unwrap()
    }

    #[test]
    fn numbers_stand_side_by_side() {
        let text = "Net {
    size: 9,
    place: (0.5,),
    links: [
        (0, 1), (1, 2), (2, 3), (3, 4), (4, 5), (5, 6),
        (6, 7), (7, 8)
    ],
    next: None,
    names: {\"a, b {\": [1, 2]},
}";
        assert_eq!(shown(&net(8, None)), text);
    }

    #[test]
    fn nothing_is_lost() {
        let deep = net(3, Some(Box::new(net(20, Some(Box::new(net(0, None)))))));
        let plain = |text: &str| -> String {
            text.chars().filter(|c| !c.is_whitespace() && *c != ',').collect()
        };
        for value in [&deep as &dyn Debug, &vec![deep.links.clone(); 9], &[Some("x, ["); 9]] {
            assert_eq!(plain(&shown(value)), plain(&format!("{value:#?}")));
        }
        assert_eq!(laid_out("its own text {\nthat goes on", 60), None);
        assert_eq!(laid_out("[\n    1,\n]\nand more", 60), None);
    }
}
