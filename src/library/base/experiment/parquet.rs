//! Columns of numbers in Parquet files, in which the parts of a sweep are stored. The *converter*, the program of
//! `src/library/parquet`, knows the format.

use crate::own_files::unnoticed;
use serde_json::json;
use std::collections::BTreeMap;
use std::error::Error;
use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::OnceLock;
use std::{env, fs};

type Result<T> = std::result::Result<T, Box<dyn Error>>;
type Columns<Number> = BTreeMap<String, Vec<Number>>;

/// The values of a column.
pub(super) enum Numbers {
    Counts(Vec<u64>),
    Floats(Vec<f64>),
}

/// The texts in a file's metadata, by their keys.
pub(super) type Metadata = BTreeMap<String, String>;

/// Writes a file. The same columns always give the same bytes.
pub(super) fn write(path: &Path, columns: &[(&str, Numbers)], metadata: &Metadata) -> Result<()> {
    let columns = columns.iter().map(|(name, numbers)| match numbers {
        Numbers::Counts(counts) => json!([name, true, counts]),
        Numbers::Floats(floats) => {
            json!([name, false, Vec::from_iter(floats.iter().map(|it| it.to_bits()))])
        }
    });
    let content = json!([Vec::from_iter(columns), metadata]).to_string();
    Ok(fs::write(path, convert("write", content.into())?)?)
}

/// Reads the columns that have a number in each row, by name, and the metadata.
pub(super) fn read(path: &Path) -> Result<(Columns<f64>, Metadata)> {
    let content = convert("read", fs::read(path)?)?;
    let (columns, metadata): (Columns<u64>, _) = serde_json::from_slice(&content)?;
    let floats = |bits: Vec<u64>| bits.into_iter().map(f64::from_bits).collect();
    Ok((columns.into_iter().map(|(name, bits)| (name, floats(bits))).collect(), metadata))
}

/// The path of the converter. The kernel's program builds it if it is missing.
pub(super) fn converter() -> Result<&'static str> {
    static PATH: OnceLock<String> = OnceLock::new();
    if let Some(path) = PATH.get() {
        return Ok(path);
    }
    let kernel = env::var_os(pillars_ipc::KERNEL).ok_or("it needs the Pillars kernel")?;
    let path =
        String::from_utf8(output(Command::new(kernel).args(["background", "--converter"]), &[])?)?;
    Ok(PATH.get_or_init(|| path))
}

#[cfg(not(test))]
fn convert(direction: &str, input: Vec<u8>) -> Result<Vec<u8>> {
    output(Command::new(converter()?).arg(direction), &input)
}

#[cfg(test)]
use pillars_parquet::convert;

/// Runs a program that reads all its input before it writes.
fn output(command: &mut Command, input: &[u8]) -> Result<Vec<u8>> {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut program = unnoticed(|| command.spawn())?;
    let written = program.stdin.take().map_or(Ok(()), |mut pipe| pipe.write_all(input));
    let ended = program.wait_with_output()?;
    if !ended.status.success() {
        return Err(String::from_utf8_lossy(&ended.stderr)
            .lines()
            .collect::<Vec<_>>()
            .join(" ")
            .into());
    }
    written?;
    Ok(ended.stdout)
}
