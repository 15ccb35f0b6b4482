//! A call stack in the form of a file name. The engine rewrites every `file.rs:line` in an output as the line that the user
//! wrote, so a text can name a place that only the line tables know.

use crate::Call;

const PREFIX: &str = "calls_";

/// The most frames that are named.
const FRAMES: usize = 12;

/// The innermost calls that lie in one library, as a location, or `None` if there are no calls.
pub fn location_of(calls: &[Call]) -> Option<String> {
    let (library, _) = calls.first()?;
    let path = hex::encode(library);
    let within = calls.iter().take_while(|(other, _)| other == library).take(FRAMES);
    let offsets: String = within.map(|(_, offset)| format!("_{offset}")).collect();
    Some(format!("{PREFIX}{path}{offsets}.rs:0"))
}

/// The calls in the file name of such a location.
pub fn calls_in(file: &str) -> Option<Vec<Call>> {
    let (path, offsets) = file.strip_prefix(PREFIX)?.strip_suffix(".rs")?.split_once('_')?;
    let library = String::from_utf8(hex::decode(path).ok()?).ok()?;
    offsets.split('_').map(|offset| Some((library.clone(), offset.parse().ok()?))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_calls_of_the_innermost_library_come_back() {
        let calls =
            [("/a b/é.so", 7), ("/a b/é.so", 1234), ("/c.so", 1)].map(|it| (it.0.to_owned(), it.1));
        let location = location_of(&calls).unwrap();
        assert_eq!(calls_in(location.strip_suffix(":0").unwrap()).unwrap(), calls[..2]);
        assert_eq!(calls_in("calls_of_mine.rs"), None);
    }
}
