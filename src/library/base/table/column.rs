//! The columns of a table. Other libraries can add types of their own.

use std::any::Any;
use std::fmt::{self, Debug, Display, Formatter};
use std::sync::Arc;

/// A column of values of one type. Another library can implement it for its own columns, so that a
/// table can show them and return them unchanged.
pub trait Column: Any + Debug + Send + Sync {
    /// Returns the number of rows.
    fn rows(&self) -> usize;
    /// Returns the name of the type of the values, such as `f64`.
    fn type_name(&self) -> String;
    /// Returns whether the values are numbers.
    fn is_numeric(&self) -> bool;
    /// Returns the value in a row, counted from 0.
    fn value(&self, row: usize) -> Value<'_>;
    /// Returns the time in a row, in seconds since 1970, if the column contains dates or times.
    fn seconds(&self, _row: usize) -> Option<f64> {
        None
    }
    /// Returns a column with these rows, in this order.
    fn take(&self, rows: &[usize]) -> Arc<dyn Column>;
}

/// A value of a column.
#[derive(Clone, Debug, PartialEq)]
pub enum Value<'a> {
    /// A missing value.
    Null,
    /// A floating-point number.
    Float(f64),
    /// An integer.
    Integer(i128),
    /// A text.
    Text(&'a str),
    /// A value of another type, as text.
    Other(String),
}

impl Value<'_> {
    /// Returns the value as a number, or `None` if it is not one.
    pub fn number(&self) -> Option<f64> {
        match self {
            Self::Float(number) => Some(*number),
            Self::Integer(number) => Some(*number as f64),
            _ => None,
        }
    }
}

impl Display for Value<'_> {
    fn fmt(&self, f: &mut Formatter) -> fmt::Result {
        match self {
            Self::Null => f.write_str("null"),
            Self::Float(number) => write!(f, "{number}"),
            Self::Integer(number) => write!(f, "{number}"),
            Self::Text(text) => f.write_str(text),
            Self::Other(text) => f.write_str(text),
        }
    }
}

macro_rules! column_of {
    ($($type:ty, $name:literal, $is_numeric:literal, $value:expr;)*) => {
        $(impl Column for Vec<$type> {
            fn rows(&self) -> usize {
                self.len()
            }

            fn type_name(&self) -> String {
                $name.to_owned()
            }

            fn is_numeric(&self) -> bool {
                $is_numeric
            }

            fn value(&self, row: usize) -> Value<'_> {
                let value: fn(&$type) -> Value<'_> = $value;
                value(&self[row])
            }

            fn take(&self, rows: &[usize]) -> Arc<dyn Column> {
                Arc::new(rows.iter().map(|row| self[*row].clone()).collect::<Self>())
            }
        })*
    };
}

column_of! {
    f64, "f64", true, |number| Value::Float(*number);
    Option<f64>, "f64", true, |number| number.map_or(Value::Null, Value::Float);
    u64, "u64", true, |count| Value::Integer(i128::from(*count));
    i64, "i64", true, |number| Value::Integer(i128::from(*number));
    Option<i64>, "i64", true, |number| number.map_or(Value::Null, |it| Value::Integer(i128::from(it)));
    String, "str", false, |text| Value::Text(text);
}
