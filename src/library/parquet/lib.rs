//! Columns of numbers in Parquet files, in which the parts of a sweep are stored. The library for cells calls this crate
//! as a program, so that its first build need not wait for Parquet.

use parquet::basic::{Compression, LogicalType, Repetition, Type as Physical};
use parquet::column::writer::ColumnWriter;
use parquet::errors::{ParquetError, Result};
use parquet::file::metadata::KeyValue;
use parquet::file::properties::{EnabledStatistics, WriterProperties};
use parquet::file::reader::{FileReader as _, SerializedFileReader};
use parquet::file::writer::SerializedFileWriter;
use parquet::record::Field;
use parquet::schema::types::Type;
use std::collections::BTreeMap;
use std::error::Error;
use std::sync::Arc;

/// The texts in a file's metadata, by their keys.
type Metadata = BTreeMap<String, String>;

/// Columns by name, with the bits of their floats.
type Columns = BTreeMap<String, Vec<u64>>;

/// A name, whether the column has counts, and those or else the bits of its floats.
type Column = (String, bool, Vec<u64>);

/// With `write`, makes a file of the JSON `[columns, metadata]`. With `read`, makes such JSON of a file. Floats are given by
/// their bits, because JSON has no infinity.
///
/// # Errors
///
/// If the input has another form.
pub fn convert(direction: &str, input: Vec<u8>) -> Result<Vec<u8>, Box<dyn Error>> {
    match direction {
        "write" => {
            let (columns, metadata): (Vec<Column>, _) = serde_json::from_slice(&input)?;
            Ok(write(&columns, metadata)?)
        }
        "read" => Ok(serde_json::to_vec(&read(input)?)?),
        _ => Err("the argument must be `write` or `read`".into()),
    }
}

/// The same columns always give the same bytes.
fn write(columns: &[Column], metadata: Metadata) -> Result<Vec<u8>> {
    let metadata = Vec::from_iter(metadata.into_iter().map(|(key, text)| KeyValue::new(key, text)));
    let fields = columns.iter().map(|(name, counts, _)| field(name, *counts).map(Arc::new));
    let schema = Type::group_type_builder("sweep").with_fields(fields.collect::<Result<_>>()?);
    // Do not compress, because the bytes would then depend on the version of the compressor.
    let properties = WriterProperties::builder()
        .set_compression(Compression::UNCOMPRESSED)
        .set_dictionary_enabled(false)
        .set_statistics_enabled(EnabledStatistics::None)
        .set_created_by("pillars".to_owned())
        .set_key_value_metadata(Some(metadata).filter(|all| !all.is_empty()))
        .build();

    let mut writer =
        SerializedFileWriter::new(vec![], Arc::new(schema.build()?), Arc::new(properties))?;
    let mut group = writer.next_row_group()?;
    for (_, _, numbers) in columns {
        let Some(mut column) = group.next_column()? else { break };
        match column.untyped() {
            ColumnWriter::Int64ColumnWriter(column) => {
                // Parquet stores unsigned integers as signed ones with the same bits.
                let bits: Vec<i64> = numbers.iter().map(|count| count.cast_signed()).collect();
                column.write_batch(&bits, None, None)?;
            }
            ColumnWriter::DoubleColumnWriter(column) => {
                let floats: Vec<f64> = numbers.iter().copied().map(f64::from_bits).collect();
                column.write_batch(&floats, None, None)?;
            }
            _ => return Err(ParquetError::General("a column has another type".to_owned())),
        }
        column.close()?;
    }
    group.close()?;
    writer.into_inner()
}

fn field(name: &str, has_counts: bool) -> Result<Type> {
    let (physical, logical) = match has_counts {
        true => (Physical::INT64, Some(LogicalType::integer(64, false))),
        false => (Physical::DOUBLE, None),
    };
    Type::primitive_type_builder(name, physical)
        .with_repetition(Repetition::REQUIRED)
        .with_logical_type(logical)
        .build()
}

/// Reads the columns that have a number in each row, by name, and the metadata.
fn read(file: Vec<u8>) -> Result<(Columns, Metadata)> {
    let reader = SerializedFileReader::new(bytes::Bytes::from(file))?;
    let (mut columns, mut rows) = (Columns::new(), 0);
    for row in reader.get_row_iter(None)? {
        for (name, field) in row?.into_columns() {
            let number = match field {
                Field::Double(number) => number,
                Field::Int(number) => f64::from(number),
                Field::Long(number) => number as f64,
                Field::UInt(number) => f64::from(number),
                Field::ULong(number) => number as f64,
                _ => continue,
            };
            columns.entry(name).or_default().push(number.to_bits());
        }
        rows += 1;
    }
    columns.retain(|_, numbers| numbers.len() == rows);
    let metadata = reader.metadata().file_metadata().key_value_metadata().into_iter().flatten();
    Ok((columns, metadata.filter_map(|it| Some((it.key.clone(), it.value.clone()?))).collect()))
}
