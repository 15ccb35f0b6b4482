//! A short diff of two texts.

use similar::TextDiff;

use super::masking::without_base64;

/// Lines of a difference that are shown, and characters of each.
const LINES: usize = 24;
const WIDTH: usize = 160;

/// The lines that have changed, if any.
pub fn changed(kept: &str, now: &str) -> Option<String> {
    if kept == now {
        return None;
    }
    let (kept, now) = (without_base64(kept), without_base64(now));
    let diff = TextDiff::from_lines(&kept, &now);
    let diff = diff.unified_diff().context_radius(1).to_string();
    // Without the lines that give line numbers.
    let mut lines = diff.lines().filter(|line| !line.starts_with("@@"));
    let short = |line: &str| excerpt(line, &diff);
    let mut shown: Vec<String> = lines.by_ref().take(LINES).map(short).collect();
    let more = lines.count();
    if more > 0 {
        shown.push(format!("… and {more} more lines"));
    }
    Some(shown.join("\n"))
}

/// A line of a diff. A long one is cut around the place where it leaves the most similar line of the other side.
fn excerpt(line: &str, diff: &str) -> String {
    let (sign, text) = line.split_at_checked(1).unwrap_or(("", line));
    let others = diff.lines().filter_map(|other| match sign {
        "-" => other.strip_prefix('+'),
        "+" => other.strip_prefix('-'),
        _ => None,
    });
    let common = |other: &str| text.chars().zip(other.chars()).take_while(|(a, b)| a == b).count();
    let same = others.map(common).max().unwrap_or(0);

    let line = match same > WIDTH * 3 / 4 {
        true => format!("{sign}…{}", String::from_iter(text.chars().skip(same - WIDTH / 2))),
        false => line.to_owned(),
    };
    match line.char_indices().nth(WIDTH) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_line_is_cut_around_its_difference() {
        for length in [0, WIDTH - 10, WIDTH, 5000] {
            let line = |value| format!("{} is {value} ms{}\n", "é".repeat(length), "x".repeat(500));
            let said = changed(&line(9), &line(2)).unwrap();
            assert!(said.contains("is 9 ms") && said.contains("is 2 ms"), "{said}");
            assert!(said.lines().all(|it| it.chars().count() <= WIDTH + 1));
        }
    }

    #[test]
    fn a_long_difference_is_cut() {
        let lines = |digit: &str| digit.repeat(WIDTH + 5) + "\n" + &format!("{digit}\n").repeat(99);
        let told = changed(&lines("1"), &lines("2")).unwrap();
        assert!(told.ends_with("more lines") && told.lines().count() == LINES + 1, "{told}");
    }
}
