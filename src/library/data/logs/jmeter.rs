//! JMeter's results, in which one request may be counted in several rows.

use super::kind::{is_digits, is_local, moment};
use super::log::{Log, Options};
use crate::cells::is_missing;
use crate::numbers::{self, Mark, Number};
use crate::{CsvFile, ReadError, Texts, Values, counted};
use std::collections::HashMap;

/// The columns that JMeter 5 writes by default. Earlier versions begin with the same eight.
const NAMES: &str = "timeStamp elapsed label responseCode responseMessage threadName dataType success \
                     failureMessage bytes sentBytes grpThreads allThreads URL Latency IdleTime Connect";

const SEPARATORS: [char; 4] = [',', '\t', ';', '|'];

/// The columns in which JMeter writes whole numbers of milliseconds or of bytes.
const WHOLE: [&str; 7] =
    ["timeStamp", "elapsed", "bytes", "sentBytes", "Latency", "IdleTime", "Connect"];

/// How spreadsheets write `true` and `false` in English, German, French, Spanish, Italian, Portuguese and Dutch.
const TRUE: [&str; 7] = ["true", "wahr", "vrai", "verdadero", "vero", "verdadeiro", "waar"];
const FALSE: [&str; 5] = ["false", "falsch", "faux", "falso", "onwaar"];

/// Whether a line is a result with the default columns.
pub fn is_sample(line: &str) -> bool {
    let mut fields = line.split(SEPARATORS);
    let is_whole = |text: &str| text.split('.').all(is_digits);
    fields.next().and_then(moment).is_some()
        && fields.next().is_some_and(is_whole)
        && fields.skip(5).any(|field| field == "true" || field == "false")
}

pub fn read(options: &Options, sample: &str) -> Result<Log, ReadError> {
    let first_line = sample.lines().next().unwrap_or_default();
    let has_header = !is_sample(first_line);
    let file = CsvFile::new(&options.path).decimal_point();
    let file = if has_header { file } else { file.without_header() };
    let mut log = Log::from(file.reading()?);
    let written: Vec<String> = log.columns.iter().map(|(name, _)| name.clone()).collect();
    if !has_header {
        let known = if log.columns.len() == NAMES.split(' ').count() { usize::MAX } else { 8 };
        for ((name, _), default) in log.columns.iter_mut().zip(NAMES.split(' ').take(known)) {
            default.clone_into(name);
        }
        if !["true", "false"].contains(&&*log.texts("success")(0)) {
            return Err(options.error(
                "has no header, and not the default columns of JMeter: add a first line with their names",
            ));
        }
    }

    // A spreadsheet may have saved the file. The columns that show this are read again, as they are written.
    let is_respelled = |at: &usize| {
        let (name, values) = &log.columns[*at];
        let is_plain =
            matches!(values, Values::Integers(_) | Values::SomeIntegers(_) | Values::Times(_));
        WHOLE.contains(&name.as_str()) && !is_plain
    };
    let respelled = Vec::from_iter((0..log.columns.len()).filter(is_respelled));
    if !respelled.is_empty() {
        let file = respelled.iter().fold(file, |file, at| file.texts(&written[*at]));
        let as_texts = file.reading()?.columns;
        for at in respelled {
            let (Values::Texts(texts), (name, values)) = (&as_texts[at].1, &mut log.columns[at])
            else {
                continue;
            };
            let numbers = numbers_in(texts, first_line.contains(';'));
            let refusal = |why| options.error(&format!("in the column `{name}`, {why}"));
            if let Some(numbers) = numbers.map_err(refusal)? {
                *values = numbers;
            }
        }
    }
    spell_successes(&mut log).map_err(|reason| options.error(&reason))?;

    log.is_local = sample
        .lines()
        .nth(usize::from(has_header))
        .and_then(|it| it.split(SEPARATORS).next())
        .is_some_and(is_local);
    if !options.all_rows {
        let rows = without_sub_samples(&log);
        leave_out(
            &mut log,
            &rows,
            "sub-sample",
            "the redirects and resources that their parents include",
        );
        let rows = without_transactions(&log);
        leave_out(
            &mut log,
            &rows,
            "transaction row",
            "the sums of requests that have rows of their own",
        );
    }
    Ok(log)
}

/// The numbers in a column of whole numbers that a spreadsheet has formatted, or `None` if it has no numbers. Other programs
/// write JMeter's format with fractions, so `1.237` needs evidence: a number without a point, or semicolons between the fields.
fn numbers_in(texts: &Texts, has_semicolons: bool) -> Result<Option<Values>, String> {
    const ADVICE: &str = "read the file that JMeter wrote, or save it with plain digits";
    let cells = || (0..texts.len()).map(|row| Some(texts.get(row)).filter(|it| !is_missing(it)));
    let present = || cells().flatten();
    let parsed = |mark: Mark| {
        let parse =
            |cell: Option<&str>| cell.map(|it| numbers::parse(it, mark).ok_or(())).transpose();
        cells().map(parse).collect::<Result<Vec<_>, ()>>().ok()
    };
    let integers = |all: &[Option<Number>]| {
        let integer = |number: &Option<Number>| match *number {
            Some(Number::Float(_)) => None,
            Some(Number::Integer(whole)) => Some(Some(whole)),
            None => Some(None),
        };
        all.iter().map(integer).collect::<Option<Vec<_>>>()
    };
    let (with_point, with_comma) = (parsed(Mark::Point), parsed(Mark::Comma));
    if with_point.is_none() && with_comma.is_none() {
        return Ok(None);
    }
    if let Some(cell) = present().find(|cell| cell.contains("E+")) {
        return Err(format!("a spreadsheet has rounded a number to `{cell}`: {ADVICE}"));
    }

    if let Some(whole) = with_comma.as_deref().and_then(integers) {
        let is_evident = with_point.is_none()
            || present().any(|cell| !cell.contains('.'))
            || has_semicolons && !present().all(|cell| cell.ends_with(".000"));
        return match present().next().filter(|_| !is_evident) {
            Some(cell) => {
                Err(format!("`{cell}` can mean a number above a thousand or a fraction: {ADVICE}"))
            }
            None => Ok(Some(Values::from_integers(whole))),
        };
    }
    let float = |number: Number| match number {
        Number::Integer(whole) => whole as f64,
        Number::Float(float) => float,
    };
    let floats = with_point.or(with_comma).into_iter().flatten().map(|it| it.map(float));
    Ok(Some(Values::from_numbers(floats.collect())))
}

/// Writes the column `success` as JMeter does.
fn spell_successes(log: &mut Log) -> Result<(), String> {
    let spelled: Texts = {
        let success = log.texts("success");
        let spelled = |row: usize| {
            let text = success(row);
            let is = |word: &&str| text.eq_ignore_ascii_case(word);
            match () {
                () if text.is_empty() => Ok(""),
                () if text == "1" || TRUE.iter().any(is) => Ok("true"),
                () if text == "0" || FALSE.iter().any(is) => Ok("false"),
                () => Err(format!(
                    "has `{text}` in the column `success`: replace its values by `true` and `false`"
                )),
            }
        };
        (0..log.rows()).map(spelled).collect::<Result<_, _>>()?
    };
    if let Some((_, values)) = log.columns.iter_mut().find(|(name, _)| name == "success") {
        *values = Values::Texts(spelled);
    }
    Ok(())
}

fn leave_out(log: &mut Log, kept: &[usize], what: &str, why: &str) {
    let others = log.keep(kept);
    if others > 0 {
        log.warnings
            .push(format!("Left out {}, {why}; `.all_rows()` keeps them.", counted(others, what)));
    }
}

/// A sub-sample follows its parent in the same thread, lies within it, and has its label with a
/// number: `home-0`, `home-0-1`. The parts of a transaction are requests.
fn without_sub_samples(log: &Log) -> Vec<usize> {
    let (label, thread, is_transaction) =
        (log.texts("label"), log.texts("threadName"), is_transaction(log));
    let times = log
        .get("timeStamp")
        .map(|values| super::log::moments(values, Some(1e3)))
        .unwrap_or_default();
    let elapsed = log.numbers("elapsed");
    let is_within = |row: usize, parent: usize| {
        let gap = (times.get(row)?.as_ref()? - times[parent]?).abs() as f64 / 1e3;
        // A later request starts after the parent has ended, or at that moment.
        Some(gap + elapsed(row)?.min(1.0) <= elapsed(parent)?)
    };
    let is_child = |row: usize, parent: usize| {
        let own = label(row);
        let numbers = own.strip_prefix(&*label(parent)).and_then(|rest| rest.strip_prefix('-'));
        numbers.is_some_and(|it| it.split('-').all(is_digits))
            && !is_transaction(parent)
            && is_within(row, parent) == Some(true)
    };
    if !(0..log.rows()).any(|row| label(row).ends_with("-0")) {
        return (0..log.rows()).collect();
    }
    let mut parents = HashMap::new();
    let is_parent = |row: &usize| {
        let parent = parents.entry(thread(*row)).or_insert(*row);
        *parent = if is_child(*row, *parent) { *parent } else { *row };
        parent == row
    };
    (0..log.rows()).filter(is_parent).collect()
}

fn is_transaction(log: &Log) -> impl Fn(usize) -> bool {
    let message = log.texts("responseMessage");
    move |row| message(row).starts_with("Number of samples in transaction")
}

/// A transaction stays if its thread has logged nothing but transactions.
fn without_transactions(log: &Log) -> Vec<usize> {
    let (thread, is_transaction) = (log.texts("threadName"), is_transaction(log));
    let rows = || 0..log.rows();
    let mut has_requests: HashMap<_, bool> =
        rows().filter(|row| is_transaction(*row)).map(|row| (thread(row), false)).collect();
    if !has_requests.is_empty() {
        has_requests
            .extend(rows().filter(|row| !is_transaction(*row)).map(|row| (thread(row), true)));
    }
    rows().filter(|row| !is_transaction(*row) || !has_requests[&thread(*row)]).collect()
}
