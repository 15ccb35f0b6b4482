//! The logs of servers, load balancers, load generators and tracers.
//!
//! `formats` has the table of formats, and `meaning` says what their fields mean. A file is first
//! read into its own fields, by a `pattern` or as CSV or JSON; `requests` then derives the standard
//! columns in the same way for all formats. `several` does so for a folder or a pattern.

mod additions;
mod caddy;
mod directive;
mod file;
mod folder;
mod formats;
mod jmeter;
mod join;
mod k6;
mod kind;
mod lines;
mod locust;
mod log;
mod meaning;
mod overlap;
mod pattern;
mod prometheus;
mod recognise;
mod refusal;
mod requests;
mod several;
mod traces;

use crate::{ReadError, Reading, counted};
pub(crate) use file::is_log;
use log::Options;
use meaning::Edge;
use std::path::Path;

/// A log with options for reading it. `Table::read_log` needs none for the usual formats, and lists
/// them; each option replaces one of its guesses.
///
/// ```
/// # use pillars_data::LogFile;
/// let file = std::env::temp_dir().join("timed.log");
/// std::fs::write(&file, "[02/Mar/2026:09:00:00 +0100] 200 250000\n").unwrap();
/// let log = LogFile::new(&file).log_format("%t %>s %D").reading().unwrap();
/// assert_eq!(log.columns[1].0, "response (s)");
/// ```
#[derive(Clone, Debug)]
#[must_use]
pub struct LogFile(Options);

impl LogFile {
    /// The log at `path`: a file, which may be compressed with gzip, a folder, or a pattern such as
    /// `logs/access.log*`. Several files become one table in the order of arrival.
    pub fn new(path: impl AsRef<Path>) -> Self {
        Self(Options { path: path.as_ref().to_owned(), ..Options::default() })
    }

    /// Names the format: `nginx`, `apache`, `caddy`, `traefik`, `haproxy`, `haproxy-tcp`,
    /// `aws-application`, `aws-classic`, `aws-network`, `jmeter`, `k6`, `locust`, `pgbench`, `pgbench-rate`,
    /// `pgbench-retries`, `prometheus`, `jaeger` or `zipkin`. Lines in other formats are then left
    /// out with a warning, however many they are, and so are the other files of a folder.
    pub fn format(self, name: &str) -> Self {
        Self(Options { format: Some(name.to_ascii_lowercase()), log_format: None, ..self.0 })
    }

    /// Gives nginx's `log_format` or Apache's `LogFormat`: the string alone, or the whole directive
    /// as it stands in the configuration. Lines that do not fit are left out with a warning.
    pub fn log_format(self, format: &str) -> Self {
        Self(Options { log_format: Some(format.to_owned()), format: None, ..self.0 })
    }

    /// Gives the offset from UTC, such as `"+01:00"`, of times that are written without one, as
    /// HAProxy's are.
    pub fn zone(self, offset: &str) -> Self {
        Self(Options { zone: Some(offset.to_owned()), ..self.0 })
    }

    /// Says that the logged time is the start of a request, as in Apache's logs.
    pub fn logs_start(self) -> Self {
        Self(Options { edge: Some(Edge::Start), ..self.0 })
    }

    /// Says that the logged time is the end of a request, as in nginx's logs.
    pub fn logs_end(self) -> Self {
        Self(Options { edge: Some(Edge::End), ..self.0 })
    }

    /// Keeps the rows that count a request again: JMeter's sub-samples and transactions, child
    /// spans, and Locust's rows for single requests beside their sums.
    pub fn all_rows(self) -> Self {
        Self(Options { all_rows: true, ..self.0 })
    }

    /// Reads the log, and says how.
    ///
    /// # Errors
    /// If a file cannot be read, is in no known format, or has many lines in another format; if a
    /// folder has no log, or logs of different formats.
    pub fn reading(&self) -> Result<Reading, ReadError> {
        let options = &self.0;
        let reader = file::Reader::new(options).map_err(|reason| options.error(&reason))?;
        let found = match folder::list(&options.path)? {
            Some(listing) => several::read(&reader, listing, options)?,
            None => reader.read(options).map_err(|it| it.error(options))?.derived(options)?,
        };
        let file::Found { mut log, title, resolution, .. } = found;
        log.notes.insert(0, format!("Read as {title}: {}", counted(log.rows(), "row")));
        log.make_names_distinct();
        let how = log.notes.join("; ") + ".";
        Ok(Reading { columns: log.columns, how, warnings: log.warnings, resolution })
    }
}

#[cfg(test)]
mod tests;
