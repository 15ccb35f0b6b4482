//! Reads dates and times in a given format, such as `%y%m%d`.

use chrono::{Month, NaiveDate};

/// The formats that are units of time, each with how many of them make a second.
pub(super) const UNITS: [(&str, f64); 4] = [("s", 1.0), ("ms", 1e3), ("us", 1e6), ("ns", 1e9)];

/// The larger units, in which no clock counts the time since 1970.
const LARGER_UNITS: [(&str, f64); 3] = [("min", 60.0), ("h", 3600.0), ("d", DAY)];

/// The length of a day in seconds.
pub(super) const DAY: f64 = 86_400.0;

/// How times are written.
pub(super) enum Format {
    /// As numbers, of which so many make a second.
    Unit(f64),
    /// As numbers, each of which stands for so many seconds.
    LargerUnit(f64),
    /// With fields such as `%Y`.
    Pattern(String),
}

impl Format {
    /// Returns the format, or a sentence on what is wrong with it.
    pub(super) fn new(format: &str) -> Result<Self, String> {
        if let Some((_, unit)) = UNITS.iter().find(|(name, _)| *name == format.replace('µ', "u")) {
            return Ok(Self::Unit(*unit));
        }
        if let Some((_, seconds)) = LARGER_UNITS.iter().find(|(name, _)| *name == format) {
            return Ok(Self::LargerUnit(*seconds));
        }
        let fields: Vec<&str> = format.split('%').skip(1).collect();
        let has =
            |letters: &str| fields.iter().any(|field| field.starts_with(|it| letters.contains(it)));
        let is_known = |field: &&str| field.starts_with(|it| "YymbdHMSfFTz".contains(it));
        if fields.is_empty() || !fields.iter().all(is_known) {
            return Err(format!(
                "`{format}` is not a format; give \"s\", \"ms\", \"us\", \"ns\", \"min\", \"h\" or \"d\", or a pattern of \
                 %Y, %y, %m, %b, %d, %H, %M, %S, %f, %F, %T and %z, such as \"%y%m%d\""
            ));
        }
        if has("Yymbd") && !(has("Yy") && has("mb") && has("d")) {
            return Err(format!(
                "`{format}` has only part of a date; a date needs a year, a month and a day"
            ));
        }
        Ok(Self::pattern(format))
    }

    /// A pattern that is known to be right.
    pub(super) fn pattern(pattern: &str) -> Self {
        Self::Pattern(pattern.replace("%F", "%Y-%m-%d"))
    }

    /// The number of digits of an integer in this format, with its leading zeros.
    pub(super) fn digits(&self) -> usize {
        let Self::Pattern(pattern) = self else { return 0 };
        let digits = |field| match field {
            "Y" => Some(4),
            "f" => Some(3),
            "y" | "m" | "d" | "H" | "M" | "S" => Some(2),
            _ => None,
        };
        pattern.split('%').skip(1).map(digits).sum::<Option<usize>>().unwrap_or(0)
    }

    /// The seconds since 1970 or, if the format has no date, since midnight.
    pub(super) fn read(&self, text: &str) -> Option<f64> {
        match self {
            Self::Pattern(pattern) => Rest(text.trim()).read(pattern),
            _ => text
                .trim()
                .parse()
                .ok()
                .filter(|it: &f64| it.is_finite())
                .map(|it| self.in_seconds(it)),
        }
    }

    /// Converts a number in this unit. A pattern has no unit, and gives NaN.
    pub(super) fn in_seconds(&self, number: f64) -> f64 {
        match self {
            Self::Unit(per_second) => number / per_second,
            Self::LargerUnit(seconds) => number * seconds,
            Self::Pattern(_) => f64::NAN,
        }
    }
}

/// The part of a text that has not been read.
struct Rest<'a>(&'a str);

impl Rest<'_> {
    fn read(mut self, pattern: &str) -> Option<f64> {
        let (mut year, mut month, mut day, mut seconds) = (1970, 1, 1, 0.0);
        let mut signs = pattern.chars();
        let mut is_field = false;
        while let Some(sign) = signs.next() {
            let follows_field = std::mem::replace(&mut is_field, sign == '%');
            if !is_field {
                // A space also stands for the other signs that part a date from a time.
                self.0 = match sign {
                    ' ' => self.0.strip_prefix([' ', 'T', '_', '-'])?.trim_start(),
                    _ => self.0.strip_prefix(sign)?,
                };
                continue;
            }
            let field = signs.next()?;
            // Fields that nothing separates need their leading zeros.
            let least = if follows_field || signs.as_str().starts_with('%') { 2 } else { 1 };
            match field {
                'Y' => year = self.number(4, 4)?,
                // From 1969 to 2068, as in other programs.
                'y' => year = 1969 + (self.number(2, 2)? + 31) % 100,
                'm' => month = self.number(least, 2)?,
                'b' => month = self.month()?,
                'd' => day = self.number(least, 2)?,
                'H' => seconds += 3600.0 * self.below(24, least)?,
                'M' => seconds += 60.0 * self.below(60, least)?,
                'S' if signs.as_str().starts_with(['.', ',']) => {
                    seconds += self.below(60, least)?
                }
                'S' => seconds += self.below(60, least)? + self.optional_fraction()?,
                'f' => seconds += self.fraction()?,
                'T' => seconds += self.clock()?,
                _ => seconds -= self.offset()?,
            }
        }
        let date = NaiveDate::from_ymd_opt(year.cast_signed(), month, day)?;
        self.0.is_empty().then_some(DAY * f64::from(date.to_epoch_days()) + seconds)
    }

    /// Reads the first three letters of a month's name, and returns its number.
    fn month(&mut self) -> Option<u32> {
        let (name, rest) = self.0.split_at_checked(3)?;
        self.0 = rest;
        Some(name.parse::<Month>().ok()?.number_from_month())
    }

    /// Reads `8:10`, `8:10:05.5`, `8:10:05 PM`, or a duration such as `36:10:05`.
    fn clock(&mut self) -> Option<f64> {
        let mut hours = self.number(1, 6)?;
        self.takes(":").then_some(())?;
        let minutes = self.below(60, 2)?;
        let seconds = match self.takes(":") {
            true => self.below(60, 2)? + self.optional_fraction()?,
            // `45:10` may be minutes and seconds.
            false => (hours < 24).then_some(0.0)?,
        };
        self.0 = self.0.trim_start();
        if let Some((_, half)) =
            [("am", 0), ("pm", 12)].into_iter().find(|(name, _)| self.takes(name))
        {
            hours = (1..=12).contains(&hours).then_some(hours % 12 + half)?;
        }
        Some(3600.0 * f64::from(hours) + 60.0 * minutes + seconds)
    }

    /// Reads the offset of a time zone from UTC, if there is one: `Z`, `+01`, `+0100` or `+01:00`.
    fn offset(&mut self) -> Option<f64> {
        self.0 = self.0.trim_start();
        if self.0.is_empty() || self.takes("z") || self.takes("utc") {
            return Some(0.0);
        }
        let (_, sign) = [("+", 1.0), ("-", -1.0)].into_iter().find(|(name, _)| self.takes(name))?;
        let hours = self.below(15, 2)?;
        let minutes = if self.takes(":") || !self.0.is_empty() { self.below(60, 2)? } else { 0.0 };
        Some(sign * (3600.0 * hours + 60.0 * minutes))
    }

    fn optional_fraction(&mut self) -> Option<f64> {
        if self.takes(".") || self.takes(",") { self.fraction() } else { Some(0.0) }
    }

    fn fraction(&mut self) -> Option<f64> {
        let before = self.0.len();
        let digits = f64::from(self.number(1, 9)?);
        Some(digits / 10f64.powi((before - self.0.len()) as i32))
    }

    fn below(&mut self, limit: u32, least: usize) -> Option<f64> {
        self.number(least, 2).filter(|number| *number < limit).map(f64::from)
    }

    /// Reads a number of `least` to `most` digits.
    fn number(&mut self, least: usize, most: usize) -> Option<u32> {
        let digits = self.0.bytes().take(most).take_while(u8::is_ascii_digit).count();
        let number = self.0[..digits].parse().ok().filter(|_| digits >= least)?;
        self.0 = &self.0[digits..];
        Some(number)
    }

    /// Reads a word in upper or lower case, if it comes next.
    fn takes(&mut self, word: &str) -> bool {
        let split = self.0.split_at_checked(word.len());
        let split = split.filter(|(start, _)| start.eq_ignore_ascii_case(word));
        split.inspect(|(_, rest)| self.0 = rest).is_some()
    }
}
