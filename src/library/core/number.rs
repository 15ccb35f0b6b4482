//! Numbers as text, the same on every machine.

/// Returns the number of decimal places that show `value` with `digits` significant digits. It is 0
/// for zero and for values that are not finite, and at most 12.
pub fn places(value: f64, digits: usize) -> usize {
    needed_places(value, digits).min(12)
}

/// As [`places`], but without the limit of 12.
fn needed_places(value: f64, digits: usize) -> usize {
    if value == 0.0 || !value.is_finite() {
        return 0;
    }
    // The exponent is read from the rounded text: 0.9996 to three digits is 1.00.
    let text = format!("{:.*e}", digits.saturating_sub(1), value.abs());
    let exponent: i64 = text.split_once('e').and_then(|(_, e)| e.parse().ok()).unwrap_or(0);
    (digits as i64 - 1 - exponent).max(0) as usize
}

/// Writes `value` with `digits` significant digits. Trailing zeros are kept, so that numbers in a
/// column line up: "0.05000", "19.00". The integer part is never rounded ("123457"), and very large
/// or small numbers have an exponent ("1.234e-7").
pub fn significant(value: f64, digits: usize) -> String {
    if value == 0.0 {
        return "0".to_owned();
    }
    if !value.is_finite() {
        return infinite(value);
    }
    if !(1e-4..1e9).contains(&value.abs()) {
        return format!("{:.*e}", digits.saturating_sub(1), value);
    }
    format!("{:.*}", places(value, digits), value)
}

/// Returns the number of decimal places with which all `values` line up in a column: 0 if all are
/// integers, else enough to show the largest with `digits` significant digits and the smallest with
/// two. Returns `None` if that needs too many places.
pub fn common_places(values: &[f64], digits: usize) -> Option<usize> {
    let sizes = || values.iter().map(|value| value.abs()).filter(|size| size.is_finite());
    let largest = sizes().fold(0.0, f64::max);
    if largest >= 1e9 {
        return None;
    }
    if sizes().all(|size| size.fract() == 0.0) {
        return Some(0);
    }
    let smallest = sizes().filter(|&size| size > 0.0).fold(largest, f64::min);
    let for_largest = needed_places(largest, digits);
    let wanted = for_largest.max(needed_places(smallest, digits.min(2)));
    let wanted = (wanted <= for_largest.clamp(6, 12)).then_some(wanted)?;
    // In a column of shares, add decimal places so that 0.9999 is not rounded to 1, nor 99.99 to 100.
    let whole = if largest <= 1.0 { 1.0 } else { 100.0 };
    let nines =
        sizes().filter(|size| largest <= whole && is_below_one(size / whole)).fold(0.0, f64::max);
    let reads_whole = whole - nines < 0.500_001 * 0.1f64.powi(wanted as i32);
    Some(if reads_whole { needed_places(whole - nines, 1) } else { wanted })
}

/// Returns whether a value is less than 1 by more than a rounding error.
pub fn is_below_one(value: f64) -> bool {
    value < 1.0 - 1e-9
}

/// Writes `value` as people do, with at most `digits` significant digits and without trailing
/// zeros.
pub fn short(value: f64, digits: usize) -> String {
    let text = significant(value, digits);
    if !text.contains('.') {
        return text;
    }
    let (mantissa, exponent) = text.split_at(text.find('e').unwrap_or(text.len()));
    let mantissa = mantissa.trim_end_matches('0').trim_end_matches('.');
    format!("{mantissa}{exponent}")
}

/// As [`short`], but with further digits where a value would be rounded up to 1 or to 100: "99.97".
pub fn label(value: f64, digits: usize) -> String {
    let whole = match short(value, digits) {
        text if text == "1" && is_below_one(value) => 1.0,
        text if text == "100" && is_below_one(value / 100.0) => 100.0,
        text => return text,
    };
    apart(value, whole - value, digits)
}

/// The significant digits, at least `least`, with which labels tell these values apart. Values that are
/// within a hundredth of the range of all count as equal, unless they differ in their nines.
pub fn digits_for(values: impl IntoIterator<Item = f64>, least: usize) -> usize {
    let mut values: Vec<f64> = values.into_iter().filter(|value| value.is_finite()).collect();
    crate::sorting::sort_numbers(&mut values);
    let (Some(&low), Some(&high)) = (values.first(), values.last()) else { return least };
    let whole = if high <= 1.0 { 1.0 } else { 100.0 };
    let differ = |pair: &&[f64]| {
        let gap = pair[1] - pair[0];
        let in_nines = high <= whole && gap > (whole - pair[0]) / 10.0;
        gap > 1e-9 * pair[1].abs() && (gap > (high - low) / 100.0 || in_nines)
    };
    let are_apart = |digits: &usize| {
        values
            .windows(2)
            .filter(differ)
            .all(|pair| label(pair[0], *digits) != label(pair[1], *digits))
    };
    (least..12).find(are_apart).unwrap_or(12)
}

/// As [`short`], but with enough digits to distinguish `value` from one that is `step` larger.
pub fn apart(value: f64, step: f64, digits: usize) -> String {
    let needed = (value / step).abs().log10() + 2.0;
    short(value, digits.max(needed.min(17.0) as usize))
}

/// Writes a count with commas between thousands: "1,000".
pub fn grouped(count: usize) -> String {
    thousands(&count.to_string())
}

/// Adds commas between the thousands of a written number: "-1,234.5678". Text with an exponent, or
/// that is not a number, stays as it is.
pub fn thousands(text: &str) -> String {
    let begin = text.find(|char: char| char.is_ascii_digit()).unwrap_or(text.len());
    let (sign, number) = text.split_at(begin);
    let (digits, rest) = number.split_at(number.find('.').unwrap_or(number.len()));
    if !digits.bytes().all(|byte| byte.is_ascii_digit()) || rest.contains('e') {
        return text.to_owned();
    }
    let mut grouped = String::with_capacity(text.len() + digits.len() / 3);
    grouped.push_str(sign);
    for (i, digit) in digits.chars().enumerate() {
        if i > 0 && (digits.len() - i).is_multiple_of(3) {
            grouped.push(',');
        }
        grouped.push(digit);
    }
    grouped + rest
}

fn infinite(value: f64) -> String {
    let text = if value.is_nan() {
        "not a number"
    } else if value > 0.0 {
        "∞"
    } else {
        "-∞"
    };
    text.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn significant_digits() {
        let shown = [0.05, 19.0, 0.99996, 123_456.7, 1.234_56e-7, 0.0, -2.5, 2.5e10];
        let texts = shown.map(|value| significant(value, 4));
        assert_eq!(
            texts,
            ["0.05000", "19.00", "1.000", "123457", "1.235e-7", "0", "-2.500", "2.500e10"]
        );
        assert_eq!(significant(f64::NAN, 4), "not a number");
        assert_eq!(significant(f64::NEG_INFINITY, 4), "-∞");
    }

    #[test]
    fn numbers_of_a_column_share_their_places() {
        let places = |values: &[f64]| common_places(values, 4);
        assert_eq!(places(&[1.0, 23.0, 1071.0]), Some(0));
        assert_eq!(places(&[0.0, 0.6175, 10.23, f64::NAN]), Some(2));
        assert_eq!(places(&[0.05, 4.976]), Some(3));
        assert_eq!(places(&[0.8, 2e-10]), None);
        assert_eq!(places(&[1.5e-8, 2e-8]), Some(11));
        // With twelve decimal places these values would be shown as zeros.
        assert_eq!([[1e-12, 3e-15], [2e-9, 1e-20]].map(|values| places(&values)), [None, None]);
        assert_eq!((places(&[]), places(&[1e9, 0.5])), (Some(0), None));
        // Values such as 0.99999 are distinguished from 1, but a 1 with a rounding error is not.
        assert_eq!(
            [[0.99, 0.99999], [1.0, 0.9998]].map(|values| places(&values)),
            [Some(5), Some(4)]
        );
        assert_eq!(
            [[0.5, 1.0 - 1e-15], [20.0, 0.99999]].map(|values| places(&values)),
            [Some(3), Some(2)]
        );
    }

    #[test]
    fn short_numbers() {
        assert_eq!([0.05, 19.0, 2000.0, 1e-7].map(|x| short(x, 3)), ["0.05", "19", "2000", "1e-7"]);
        let later = [(100.0035, 5e-4), (1.7e9 + 500.0, 500.0), (0.5, 0.1), (0.0, 1.0)];
        let texts = later.map(|(value, step)| apart(value, step, 6));
        assert_eq!(texts, ["100.0035", "1.7000005e9", "0.5", "0"]);
    }

    #[test]
    fn thousands_are_marked() {
        assert_eq!([0, 999, 1000, 1_234_567].map(grouped), ["0", "999", "1,000", "1,234,567"]);
        let texts = ["-12345.678", "1.5e9", "∞", "not a number", "0.1234"].map(thousands);
        assert_eq!(texts, ["-12,345.678", "1.5e9", "∞", "not a number", "0.1234"]);
    }
}
