//! Queues fitted to measurements, as charts, tables and sentences.

use crate::chart::Chart;
use crate::display::{Bundle, Rich};
use crate::table::Table;
use crate::text::content;
use crate::tools::columns::Columns;
use crate::work::{CapacityPlan, FittedCurve, FittedLog, Prediction, Projection};

/// The number of points on the model's curve.
const POINTS: usize = 200;

/// Adds `chart` to queues that were fitted to load tests.
pub trait FittedChart {
    /// Draws the measured response times and those that the fitted queue predicts, against the
    /// request rate.
    fn chart(&self) -> Chart;
}

impl FittedChart for FittedCurve {
    fn chart(&self) -> Chart {
        let (rates, times): (Vec<f64>, Vec<f64>) = self.measured().iter().copied().unzip();
        let most = rates.iter().copied().fold(0.0, f64::max);
        let along: Vec<f64> = (1..=POINTS).map(|at| most * at as f64 / POINTS as f64).collect();
        let model: Vec<f64> = along.iter().map(|rate| self.response(*rate)).collect();
        Chart::new(&format!("Response times and {}", self.name))
            .x("requests per unit of time")
            .y("mean response time")
            .formula(&self.name, &along, &model)
            .scatter("measured", &rates, &times)
    }
}

impl Rich for FittedCurve {
    fn bundle(&self) -> Bundle {
        let (chart, words) = (self.chart().bundle(), self.to_string());
        let part = |mime: &str| chart.text(mime).unwrap_or_default().to_owned();
        let plain = format!("{words}\n{}", part("text/plain"));
        let html = format!("{}<p>{}</p>", part("text/html"), content(&words));
        chart.with("text/plain", plain).with("text/html", html)
    }
}

/// A table with a sentence below it; only the sentence if the table has no rows.
fn captioned(table: Columns, sentence: &str) -> (String, String) {
    let html: String = sentence.lines().map(|line| format!("<p>{}</p>", content(line))).collect();
    let table = Table::from(table).digits(3);
    if table.rows() == 0 {
        return (sentence.to_owned(), html);
    }
    let table = table.bundle();
    let part = |mime: &str| table.text(mime).unwrap_or_default().trim_end().to_owned();
    (format!("{}\n{sentence}", part("text/plain")), part("text/html") + &html)
}

fn bundled((plain, html): (String, String)) -> Bundle {
    Bundle::plain(plain).with("text/html", html)
}

impl Rich for Prediction {
    fn bundle(&self) -> Bundle {
        bundled(captioned(self.table(), &self.verdict()))
    }
}

impl Rich for CapacityPlan {
    fn bundle(&self) -> Bundle {
        bundled(captioned(self.table(), &self.to_string()))
    }
}

impl Rich for Projection {
    fn bundle(&self) -> Bundle {
        bundled(captioned(Columns::new(""), &self.to_string()))
    }
}

impl Rich for FittedLog {
    fn bundle(&self) -> Bundle {
        let words = self.summary();
        if self.is_idle() {
            return bundled(captioned(Columns::new(""), &words));
        }
        let mut lines = words.split("\n- ").map(content);
        let queue = lines.next().unwrap_or_default();
        let findings: String = lines.map(|finding| format!("<li>{finding}</li>")).collect();
        let list = if findings.is_empty() { findings } else { format!("<ul>{findings}</ul>") };
        let (plain, html) = captioned(self.held_out.table(), &self.held_out.verdict());
        bundled((format!("{words}\n{plain}"), format!("<p>{queue}</p>{list}{html}")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::work::{Queue, RequestLog};

    #[test]
    fn a_fit_and_its_plan_show_a_table_and_the_verdict() {
        // Requests come in pairs to one server, so the second one waits for the first.
        let arrivals: Vec<f64> = (0..200).map(|at| f64::from(at / 2) / 3.0).collect();
        let waits: Vec<f64> = (0..200).map(|at| 0.1 * f64::from(at % 2)).collect();
        let fit = RequestLog::new(&arrivals).services(&[0.1; 200]).waits(&waits).fit();
        let void = Queue::fit_log(&arrivals, &[100.0; 200], 1);
        for (shown, has_table, verdict) in [
            (fit.bundle(), true, "The model is validated"),
            (fit.plan(2.0, 0.9, 0.15).bundle(), true, "2 servers answer"),
            (void.bundle(), false, "not to be trusted"),
            (void.plan(2.0, 0.9, 0.15).bundle(), false, "There is no plan"),
        ] {
            let [plain, html] = ["text/plain", "text/html"].map(|mime| shown.text(mime).unwrap());
            assert!(plain.contains(verdict) && html.contains(verdict), "{plain}");
            assert_eq!(html.contains("<table"), has_table, "{html}");
        }
    }
}
