//! Maps the types in a file to those in this build of polars. Each additional type would make the library larger.

use chrono::NaiveDate;
use polars::prelude::{
    ArrowDataType, ArrowField, ArrowTimeUnit, DataType, Float32Chunked, Int64Chunked,
    IntoSeries as _, PolarsResult, Series, TimeUnit, TimeZone, pf16, polars_bail,
};

/// The type as which the values of a type are decoded. No value is changed by it.
pub(super) fn decoded_as(kind: &ArrowDataType) -> PolarsResult<ArrowDataType> {
    use ArrowDataType::*;
    let inner = |field: &ArrowField| -> PolarsResult<ArrowField> {
        Ok(ArrowField::new(field.name.clone(), decoded_as(&field.dtype)?, field.is_nullable))
    };
    Ok(match kind {
        UInt8 | UInt16 => UInt32,
        Float16 => FixedSizeBinary(2),
        Dictionary(_, values, _) => decoded_as(values)?,
        Extension(extension) => decoded_as(&extension.inner)?,
        List(item) | LargeList(item) | FixedSizeList(item, _) | Map(item, _) => {
            LargeList(Box::new(inner(item)?))
        }
        Struct(fields) => Struct(fields.iter().map(inner).collect::<PolarsResult<_>>()?),
        // Parquet has no times in seconds: they are stored in milliseconds, whatever the writer's schema says.
        Time32(_) => Time32(ArrowTimeUnit::Millisecond),
        // Polars knows no offsets such as +05:30. The values are in UTC in any case.
        Timestamp(unit, zone) if TimeZone::opt_try_new(zone.clone()).is_err() => {
            Timestamp(*unit, Some("UTC".into()))
        }
        Decimal(digits, scale) | Decimal256(digits, scale) if *digits <= 38 => {
            Decimal(*digits, *scale)
        }
        Utf8 | LargeUtf8 | Utf8View => Utf8View,
        Binary | LargeBinary | BinaryView => BinaryView,
        Null | Boolean | Int8 | Int16 | Int32 | Int64 | UInt32 | UInt64 | Float32 | Float64
        | FixedSizeBinary(_) | Date32 | Date64 | Time64(_) | Timestamp(..) | Duration(_) => {
            kind.clone()
        }
        other => polars_bail!(
            ComputeError: "a table cannot hold the type {other:?}; write the column as numbers or texts, or leave it out"
        ),
    })
}

/// Gives values that were decoded as bytes or as ordinals the meaning that they have in the type `kind`.
pub(super) fn restored(series: Series, kind: &ArrowDataType) -> PolarsResult<Series> {
    use ArrowDataType::*;
    let name = series.name().clone();
    let restored = match kind {
        Float16 => {
            let number =
                |bytes: &[u8]| Some(pf16::from_bits(u16::from_le_bytes(bytes.try_into().ok()?)));
            let numbers = series.binary()?.iter().map(|bytes| number(bytes?).map(f32::from));
            numbers.collect::<Float32Chunked>().into_series()
        }
        Extension(extension) if extension.name == "pandas.period" => {
            // The metadata are `{"freq": "Q-DEC"}`.
            let frequency = extension.metadata.as_deref().and_then(|json| json.split('"').nth(3));
            starts_of_periods(series.i64()?, frequency.unwrap_or_default())?
        }
        Extension(extension) => restored(series, &extension.inner)?,
        Dictionary(_, values, _) => restored(series, values)?,
        List(item) | LargeList(item) | FixedSizeList(item, _) | Map(item, _) => {
            series.list()?.apply_to_inner(&|items| restored(items, &item.dtype))?.into_series()
        }
        Struct(fields) => {
            let mut fields = fields.iter();
            let field = |values: &Series| {
                restored(values.clone(), fields.next().map_or(&Null, |field| &field.dtype))
            };
            series.struct_()?.try_apply_fields(field)?.into_series()
        }
        _ => series,
    };
    Ok(restored.with_name(name))
}

/// The starts of periods, which pandas numbers from the one that contains 1 January 1970. A frequency such as `W-SUN`
/// or `Q-DEC` also names the last day of the week, or the last month of the year.
fn starts_of_periods(ordinals: &Int64Chunked, frequency: &str) -> PolarsResult<Series> {
    const DAYS: [&str; 7] = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];
    const MONTHS: [&str; 12] =
        ["DEC", "NOV", "OCT", "SEP", "AUG", "JUL", "JUN", "MAY", "APR", "MAR", "FEB", "JAN"];
    let (unit, end) = frequency.split_once('-').unwrap_or((frequency, ""));
    let shift = |names: &[&str]| names.iter().position(|name| *name == end).unwrap_or(0) as i64;
    let (days_later, months_earlier) = (shift(&DAYS), shift(&MONTHS));
    let starts = |kind: DataType, start: &dyn Fn(i64) -> i64| {
        let starts: Int64Chunked = ordinals.iter().map(|ordinal| ordinal.map(start)).collect();
        starts.into_series().cast(&kind)
    };
    let micros = DataType::Datetime(TimeUnit::Microseconds, None);
    // A multiple such as `5min` counts single minutes too.
    match unit.trim_start_matches(|sign: char| sign.is_ascii_digit()) {
        "Y" | "A" => starts(DataType::Date, &|year| first_day(12 * year - months_earlier)),
        "Q" => starts(DataType::Date, &|quarter| first_day(3 * quarter - months_earlier)),
        "M" => starts(DataType::Date, &first_day),
        "W" => starts(DataType::Date, &|week| 7 * week + days_later - 10),
        "D" => starts(DataType::Date, &|day| day),
        "h" | "H" => starts(micros, &|hour| hour * 3_600_000_000),
        "min" | "T" => starts(micros, &|minute| minute * 60_000_000),
        "s" | "S" => starts(micros, &|second| second * 1_000_000),
        "ms" | "L" => starts(micros, &|milli| milli * 1000),
        "us" | "U" => starts(micros, &|micro| micro),
        "ns" | "N" => starts(DataType::Datetime(TimeUnit::Nanoseconds, None), &|nano| nano),
        _ => polars_bail!(
            ComputeError: "a table cannot hold periods of `{frequency}`; convert them with `.dt.to_timestamp()`"
        ),
    }
}

/// The first day of a month, both counted from January 1970. Beyond the calendar, it is a number that no date has.
fn first_day(month: i64) -> i64 {
    let year = i32::try_from(1970 + month.div_euclid(12)).ok();
    let first =
        year.and_then(|year| NaiveDate::from_ymd_opt(year, 1 + month.rem_euclid(12) as u32, 1));
    first.map_or(i64::MAX, |date| date.to_epoch_days().into())
}
