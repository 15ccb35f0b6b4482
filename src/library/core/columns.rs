//! Results as columns of equal length, which a table can show.

/// A result of a model as columns of equal length. A cell shows it as a table, and `Table::from`
/// turns it into one.
#[derive(Clone, Debug, PartialEq)]
pub struct Columns {
    /// The caption of the table.
    pub caption: String,
    /// The name and the values of each column, in the order in which they are shown.
    pub columns: Vec<(String, Column)>,
}

/// The values of one column.
#[derive(Clone, Debug, PartialEq)]
pub enum Column {
    /// Numbers, measured or computed.
    Numbers(Vec<f64>),
    /// Texts, such as names.
    Texts(Vec<String>),
}

impl Columns {
    /// Creates a result without columns.
    pub fn new(caption: &str) -> Self {
        Self { caption: caption.to_owned(), columns: vec![] }
    }

    /// Adds a column of numbers.
    pub fn numbers(self, name: &str, values: &[f64]) -> Self {
        self.with(name, Column::Numbers(values.to_vec()))
    }

    /// Adds a column of texts.
    pub fn texts(self, name: &str, values: &[&str]) -> Self {
        self.with(name, Column::Texts(values.iter().map(|&text| text.to_owned()).collect()))
    }

    fn with(mut self, name: &str, column: Column) -> Self {
        self.columns.push((name.to_owned(), column));
        self
    }
}
