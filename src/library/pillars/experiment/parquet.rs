//! Columns of numbers in Parquet files, in which the parts of a sweep are stored. Polars, pandas
//! and other programs can read them.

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
use std::fs::File;
use std::path::Path;
use std::sync::Arc;

/// The key of the metadata that a file has if some of its points are in doubt.
const DOUBTS: &str = "pillars.doubts";

type Columns = BTreeMap<String, Vec<f64>>;

/// The values of a column.
pub(super) enum Numbers {
    Counts(Vec<u64>),
    Floats(Vec<f64>),
}

/// Writes a file. The same columns always give the same bytes.
pub(super) fn write(
    path: &Path,
    columns: &[(&str, Numbers)],
    doubts: Option<String>,
) -> Result<()> {
    let fields = columns.iter().map(|(name, numbers)| field(name, numbers).map(Arc::new));
    let schema = Type::group_type_builder("sweep").with_fields(fields.collect::<Result<_>>()?);
    // Do not compress, because the bytes would then depend on the version of the compressor.
    let properties = WriterProperties::builder()
        .set_compression(Compression::UNCOMPRESSED)
        .set_dictionary_enabled(false)
        .set_statistics_enabled(EnabledStatistics::None)
        .set_created_by("pillars".to_owned())
        .set_key_value_metadata(doubts.map(|text| vec![KeyValue::new(DOUBTS.to_owned(), text)]))
        .build();
    let file = File::create(path)?;
    let mut writer =
        SerializedFileWriter::new(file, Arc::new(schema.build()?), Arc::new(properties))?;
    let mut group = writer.next_row_group()?;
    for (_, numbers) in columns {
        let Some(mut column) = group.next_column()? else { break };
        match (column.untyped(), numbers) {
            (ColumnWriter::Int64ColumnWriter(column), Numbers::Counts(counts)) => {
                // Parquet stores unsigned integers as signed ones with the same bits.
                let bits: Vec<i64> = counts.iter().map(|count| count.cast_signed()).collect();
                column.write_batch(&bits, None, None)?;
            }
            (ColumnWriter::DoubleColumnWriter(column), Numbers::Floats(floats)) => {
                column.write_batch(floats, None, None)?;
            }
            _ => return Err(ParquetError::General("a column has another type".to_owned())),
        }
        column.close()?;
    }
    group.close()?;
    writer.close().map(drop)
}

fn field(name: &str, numbers: &Numbers) -> Result<Type> {
    let (physical, logical) = match numbers {
        Numbers::Counts(_) => (Physical::INT64, Some(LogicalType::integer(64, false))),
        Numbers::Floats(_) => (Physical::DOUBLE, None),
    };
    Type::primitive_type_builder(name, physical)
        .with_repetition(Repetition::REQUIRED)
        .with_logical_type(logical)
        .build()
}

/// Reads the columns that have a number in each row, by name, and the doubts.
pub(super) fn read(path: &Path) -> Result<(Columns, Option<String>)> {
    let reader = SerializedFileReader::new(File::open(path)?)?;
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
            columns.entry(name).or_default().push(number);
        }
        rows += 1;
    }
    columns.retain(|_, numbers| numbers.len() == rows);
    let mut metadata = reader.metadata().file_metadata().key_value_metadata().into_iter().flatten();
    Ok((columns, metadata.find(|it| it.key == DOUBTS).and_then(|it| it.value.clone())))
}
