//! Reads a folder of Parquet files as Spark, Hive and pandas write it: part files, perhaps in folders such as
//! `region=eu` that give the value of a column.

use super::file;
use percent_encoding::percent_decode_str;
use polars::functions::concat_df_diagonal;
use polars::prelude::{Column, DataFrame, DataType, IntoColumn as _, NamedFrom as _, Series};
use std::collections::BTreeSet;
use std::path::Path;

/// The name of a partition whose value is missing.
const MISSING: &str = "__HIVE_DEFAULT_PARTITION__";

/// Entries which show that the part files in a folder are not exactly the rows of the table.
const REFUSED: [(&str, &str); 3] = [
    ("_temporary", "the job that writes it has not finished; wait for it, or run it again"),
    (
        "_delta_log",
        "it is a Delta table, whose files include deleted rows; export it as plain Parquet",
    ),
    (".hoodie", "it is a Hudi table, whose files include deleted rows; export it as plain Parquet"),
];

/// Reads all parts, in the order of their names. A column that a part lacks has missing values there.
pub(super) fn read(folder: &Path) -> Result<DataFrame, String> {
    let (mut parts, mut keys) = (vec![], BTreeSet::new());
    gather(folder, &[], &mut parts, &mut keys)?;
    if parts.is_empty() {
        return Err("the folder has no Parquet files".to_owned());
    }
    let mut frame = concat_df_diagonal(&parts).map_err(|error| {
        format!(
            "a column has different types in different files ({error}); read the files one by one"
        )
    })?;
    frame.rechunk_mut_par();
    for key in keys {
        if let Some(integers) = frame.column(&key).ok().and_then(as_integers) {
            frame.with_column(integers).map_err(|error| error.to_string())?;
        }
    }
    Ok(frame)
}

/// Reads the parts below a folder, whose path gives the columns `partition`. `keys` gets the names of such columns.
fn gather(
    folder: &Path,
    partition: &[Series],
    parts: &mut Vec<DataFrame>,
    keys: &mut BTreeSet<String>,
) -> Result<(), String> {
    let entries = folder.read_dir().and_then(|entries| {
        let named = |entry: std::fs::DirEntry| {
            (entry.file_name().to_string_lossy().into_owned(), entry.path())
        };
        entries.map(|entry| entry.map(named)).collect::<Result<Vec<_>, _>>()
    });
    let mut entries = entries.map_err(|error| error.to_string())?;
    entries.sort_by_cached_key(|(name, _)| in_natural_order(name));
    for (name, path) in entries {
        if let Some((_, reason)) = REFUSED.iter().find(|(refused, _)| *refused == name) {
            return Err(format!("it contains `{name}`, so {reason}"));
        }
        let within = |error: String| format!("{name}: {error}");
        match name.split_once('=') {
            Some((key, value)) if path.is_dir() => {
                let value = (value != MISSING).then(|| unescaped(value));
                let partition =
                    [partition, &[Series::new(unescaped(key).into(), [value])]].concat();
                gather(&path, &partition, parts, keys).map_err(within)?;
            }
            // Markers such as `_SUCCESS`, and checksums.
            _ if name.starts_with(['_', '.']) => {}
            _ if path.is_dir() => {
                return Err(format!(
                    "its folder `{name}` is not named like a partition, such as `region=eu`; read that folder by itself"
                ));
            }
            _ => {
                let mut part = file::read(&path).map_err(within)?;
                for key in partition {
                    if part.column(key.name()).is_err() {
                        keys.insert(key.name().to_string());
                        let values = key.new_from_index(0, part.height()).into_column();
                        part.with_column(values).map_err(|error| within(error.to_string()))?;
                    }
                }
                parts.push(part);
            }
        }
    }
    Ok(())
}

/// A key by which `part.9` comes before `part.10`.
fn in_natural_order(name: &str) -> Vec<(usize, Vec<u8>)> {
    let runs = name.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit());
    runs.map(|run| (if run[0].is_ascii_digit() { run.len() } else { 0 }, run.to_vec())).collect()
}

/// Replaces `%3A` and the like by the characters that they stand for.
fn unescaped(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

/// A column of texts as integers, if nothing is lost: `007` stays a text.
fn as_integers(texts: &Column) -> Option<Column> {
    let integers = texts.strict_cast(&DataType::Int64).ok()?;
    integers.cast(&DataType::String).ok()?.equals_missing(texts).then_some(integers)
}
