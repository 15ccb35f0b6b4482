//! The unit of time that the name of a column states, as in `elapsed_ms` or `wait (min)`.

/// Each unit's format for `times_as`, the words that mean it anywhere in a name, and those that mean it only at the end.
const WORDS: [(&str, &str, &str); 7] = [
    ("ns", "nanos nsec nsecs nanosecond nanoseconds", "ns nano"),
    ("us", "µs μs micros usec usecs microsecond microseconds", "us micro"),
    ("ms", "ms millis msec msecs millisecond milliseconds", "milli"),
    ("s", "secs seconds", "s sec"),
    ("min", "mins minutes", "min"),
    ("h", "hrs hours", "h hr"),
    ("d", "days", "d"),
];

/// The unit in a name, as a format for `times_as`.
pub(super) fn unit_in(name: &str) -> Option<&'static str> {
    let words = words(name);
    let is_in = |list: &str, word: &String| list.split(' ').any(|known| known == word);
    // A name such as `d` or `us` alone is more likely to stand for something else.
    let last = words.last().filter(|_| words.len() > 1);
    let at_end = WORDS.iter().find(|(.., list)| last.is_some_and(|word| is_in(list, word)));
    let anywhere = |word| WORDS.iter().find(|(_, list, _)| is_in(list, word));
    words.iter().find_map(anywhere).or(at_end).map(|(unit, ..)| *unit)
}

/// The words of a name in lower case. A capital letter after a small one begins a word.
fn words(name: &str) -> Vec<String> {
    let (mut spaced, mut is_after_small) = (String::new(), false);
    for letter in name.chars() {
        if !letter.is_alphabetic() || letter.is_uppercase() && is_after_small {
            spaced.push(' ');
        }
        spaced.extend(letter.to_lowercase().filter(|it| it.is_alphabetic()));
        is_after_small = letter.is_lowercase();
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}
