//! The numbers that a slide or the prose takes from the run, and those that are typed on a slide.

use std::ops::Range;

use crate::Result;

const OPTION: &str = r"\s*;\s*(in [\w-]+|percent|round -?\d)\s*";

/// Words such as `{{mean wait: #; in queue; round 1}}`, which stand for a number in the outputs.
#[derive(Clone)]
pub struct Placeholder<'a> {
    pub range: Range<usize>,
    pub text: &'a str,
    before: &'a str,
    after: &'a str,
    options: &'a str,
}

impl<'a> Placeholder<'a> {
    pub fn all(text: &'a str) -> Vec<Self> {
        if !text.contains("{{") {
            return vec![];
        }
        let pattern = regex!(format!(r"\{{\{{([^{{}}#]*)#([^{{}}#]*?)((?:{OPTION})*)\}}\}}"));
        let placeholder = |found: regex_lite::Captures<'a>| {
            let [whole, before, after, options] = [0, 1, 2, 3].map(|group| found.get(group));
            let (before, after, options) = (before?.as_str(), after?.as_str(), options?.as_str());
            // This is Rust's `{:#?}` between braces.
            (after != "?" || !options.is_empty()).then_some(Self {
                range: whole?.range(),
                text: whole?.as_str(),
                before,
                after,
                options,
            })
        };
        pattern.captures_iter(text).filter_map(placeholder).collect()
    }

    fn option(&self, name: &str) -> Option<&'a str> {
        self.options.rsplit(';').find_map(|option| option.trim().strip_prefix(name)).map(str::trim)
    }

    /// The id of the cell that it names.
    pub fn source(&self) -> Option<&'a str> {
        self.option("in ")
    }

    /// TeX has `{{#1}}` and `{{\#S}}`, and templates have `{{#each}}`.
    pub fn is_other_syntax(&self) -> bool {
        self.options.is_empty()
            && (self.before.ends_with('\\')
                || self.after.starts_with(|c: char| c.is_alphanumeric() || c == '_'))
    }

    /// The numbers that stand in a text where the placeholder has its `#`.
    pub fn places<'t>(&self, printed: &'t str) -> Vec<&'t str> {
        let (mut found, mut next) = (vec![], 0);
        let first = self.before.chars().next().filter(|c| *c != '*' && !c.is_whitespace());
        for (start, sign) in printed.char_indices() {
            let is_inside_number = || {
                sign.is_ascii_digit()
                    && printed[..start].ends_with(|c: char| c.is_ascii_digit() || c == '.')
            };
            if start < next || first.is_some_and(|first| first != sign) || is_inside_number() {
                continue;
            }
            let Some(number) = after_words(printed, start, self.before) else { continue };
            let Some(end) = after_number(printed, number) else { continue };
            if let Some(whole_end) = after_words(printed, end, self.after) {
                found.push(&printed[number..end]);
                next = whole_end;
            }
        }
        found
    }

    pub fn number(&self, printed: &str) -> Result<String> {
        let places = self.places(printed);
        let [number] = places[..] else {
            refuse!("{} fits {} places in the outputs; make it fit one", self.text, places.len());
        };
        let (is_percent, round) =
            (self.option("percent").is_some(), self.option("round").and_then(|it| it.parse().ok()));
        if !is_percent && round.is_none() {
            return Ok(number.to_owned());
        }

        let Some(mut value) = Decimal::parse(number) else {
            refuse!(
                "{} finds a number that is too large to convert; remove its options",
                self.text
            );
        };
        value.exponent += if is_percent { 2 } else { 0 };
        Ok(match round.map(|places| value.rounded(places, is_percent)) {
            // Nobody can count more zeros than `round 9` gives.
            Some(value) if value.digits > 0 && value.magnitude() < -9 => value.scientific(),
            rounded => rounded.unwrap_or(value).grouped(),
        })
    }
}

/// Where these words end if they stand at `at`. A space stands for any white space, and `*` for a number.
fn after_words(text: &str, mut at: usize, mut words: &str) -> Option<usize> {
    while let Some(sign) = words.chars().next() {
        let rest = &text[at..];
        words = &words[sign.len_utf8()..];
        at = match sign {
            '*' => after_number(text, at)?,
            _ if sign.is_whitespace() => {
                words = words.trim_start();
                rest.starts_with(char::is_whitespace)
                    .then(|| text.len() - rest.trim_start().len())?
            }
            _ => text.len() - rest.strip_prefix(sign)?.len(),
        };
    }
    Some(at)
}

/// Where the number ends that begins at `at`. A part of a longer number does not count.
fn after_number(text: &str, at: usize) -> Option<usize> {
    let is_digit = |c: char| c.is_ascii_digit();
    let (before, rest) = text.split_at(at);
    if !rest.starts_with(|c| is_digit(c) || "-−".contains(c))
        || before.ends_with('.')
        || before.trim_suffix(",").ends_with(is_digit)
    {
        return None;
    }
    let length = regex!(r"^[-−]?\d+(,\d{3})*(\.\d+)?(e[-+]?\d+)?").find(rest)?.end();
    let after = &rest[length..];
    (!after.trim_prefix(['.', ',']).starts_with(is_digit)).then_some(at + length)
}

pub fn is_number(text: &str) -> bool {
    after_number(text, 0) == Some(text.len())
}

/// The numbers that are typed in a text or in code.
pub fn typed_in(text: &str) -> Vec<f64> {
    let placeholders = Placeholder::all(text).into_iter().map(|it| (it.range, String::new()));
    let mut text = crate::markdown::replaced(text, placeholders.collect());
    let separator = regex!(r"(\d)(?:_|\{,\})(\d)");
    while (text.contains('_') || text.contains("{,}")) && separator.is_match(&text) {
        text = separator.replace_all(&text, "$1$2").into_owned();
    }

    let stands_alone =
        |at: usize| !text[..at].ends_with(|c: char| c.is_alphanumeric() || "_.#".contains(c));
    let starts = text.match_indices(|c: char| c.is_ascii_digit()).map(|(at, _)| at);
    let (mut numbers, mut next) = (vec![], 0);
    for start in starts.filter(|at| stands_alone(*at)) {
        let pattern = regex!(r"^\d+(,\d{3}\b)*(\.\d+)?");
        if let Some(number) = pattern.find(&text[start..]).filter(|_| start >= next) {
            numbers.extend(number.as_str().replace(',', "").parse::<f64>());
            next = start + number.end();
        }
    }
    numbers
}

/// A number as it was printed: `digits` times ten to the `exponent`. A float would round 0.125 and 0.135 differently.
#[derive(Clone, Copy)]
struct Decimal {
    is_negative: bool,
    digits: u128,
    exponent: i32,
}

impl Decimal {
    /// Any `f64` in the usual notations has an exponent in this range.
    const LARGEST_EXPONENT: i32 = 400;

    fn parse(number: &str) -> Option<Self> {
        let unsigned = number.trim_start_matches(['-', '−']).replace(',', "");
        let (mantissa, power) = unsigned.split_once('e').unwrap_or((&unsigned, "0"));
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let exponent = power.parse::<i32>().ok()?.checked_sub(fraction.len() as i32)?;
        let digits = format!("{whole}{fraction}").parse().ok()?;
        let is_in_range = exponent.abs() <= Self::LARGEST_EXPONENT && digits < 10_u128.pow(37);
        is_in_range.then_some(Self {
            is_negative: number.starts_with(['-', '−']),
            digits,
            exponent,
        })
    }

    /// The power of ten of the first digit.
    fn magnitude(self) -> i32 {
        self.exponent + self.digits.checked_ilog10().unwrap_or_default() as i32
    }

    /// Keeps further places where rounding would turn "hardly ever" into "never", or "nearly always" into "always".
    fn rounded(self, mut places: i32, is_percent: bool) -> Self {
        loop {
            let dropped = -places - self.exponent;
            if dropped <= 0 {
                let padded = 10_u128
                    .checked_pow(dropped.unsigned_abs())
                    .and_then(|it| it.checked_mul(self.digits));
                return padded.map_or(self, |digits| Self { digits, exponent: -places, ..self });
            }
            let unit = 10_u128.pow(dropped.min(38) as u32);
            let result =
                Self { digits: (self.digits + unit / 2) / unit, exponent: -places, ..self };

            // Without `percent`, a share may have been printed either as 0.99996 or as 99.996.
            let is_power_of_ten =
                !self.is_negative && result.digits == 10_u128.pow(result.digits.max(1).ilog10());
            let is_certain = match is_percent {
                true => result.magnitude() == 2,
                false => {
                    [0, 2].contains(&result.magnitude()) && self.magnitude() < result.magnitude()
                }
            };
            if self.digits.is_multiple_of(unit)
                || !(result.digits == 0 || is_power_of_ten && is_certain)
            {
                return result;
            }
            places += 1;
        }
    }

    fn sign(self) -> &'static str {
        if self.is_negative { "-" } else { "" }
    }

    fn scientific(self) -> String {
        let digits = self.digits.to_string();
        let (first, rest) = digits.split_at(1);
        format!(
            "{}{first}{}{rest}e{}",
            self.sign(),
            if rest.is_empty() { "" } else { "." },
            self.magnitude()
        )
    }

    /// With commas between the thousands.
    fn grouped(self) -> String {
        let places = self.exponent.min(0).unsigned_abs() as usize;
        let zeros = if self.digits == 0 { 0 } else { self.exponent.max(0) as usize };
        let digits = format!("{:0>width$}{}", self.digits, "0".repeat(zeros), width = places + 1);
        let (whole, fraction) = digits.split_at(digits.len() - places);

        let groups = whole.as_bytes().rchunks(3).rev().map(String::from_utf8_lossy);
        format!(
            "{}{}{}{fraction}",
            self.sign(),
            Vec::from_iter(groups).join(","),
            if places == 0 { "" } else { "." }
        )
    }
}
