//! The text below a chart, or below several that stand together.

use super::{Chart, Kind, MEASURED, SIMULATED, Series, omitted, series};
use pillars_core::number::grouped;
use std::collections::BTreeSet;

/// Says what dots and lines stand for, and what the charts leave out. Each warning has a line of its own.
pub fn of(charts: &[Chart]) -> Option<String> {
    let all = || charts.iter().flat_map(|chart| &chart.series);
    let mut sentences: Vec<String> =
        dots(charts).into_iter().chain(all().filter_map(outside)).collect();
    for sentence in charts.iter().flat_map(omitted::sentences) {
        if !sentences.contains(&sentence) {
            sentences.push(sentence);
        }
    }
    let (doubts, others): (Vec<_>, Vec<_>) =
        sentences.into_iter().partition(|it| it.starts_with("? "));
    let caption = format!("{}\n{}", others.join(" "), doubts.join("\n"));
    Some(caption.trim().to_owned()).filter(|it| !it.is_empty())
}

fn dots(charts: &[Chart]) -> Option<String> {
    let all = || charts.iter().flat_map(|chart| &chart.series);
    let of = |kind| all().filter(move |series| series.kind == kind);
    let dots = match of(Kind::Dots).count() {
        0 => return None,
        _ if of(Kind::Dots).all(|series| series.name.ends_with(MEASURED)) => "means",
        _ => "simulation",
    };
    let lines = formulas(charts).unwrap_or_default();
    let has_bars = of(Kind::Dots).any(|series| series.points.iter().any(|dot| dot.bar > 0.0));
    let bars = if has_bars { ", with 95 % confidence intervals" } else { "" };
    let beside = match charts.iter().any(series::moves_dots) {
        true => " Dots that would hide each other are drawn side by side.",
        false => "",
    };
    Some(format!("{lines}Dots: {dots}{bars}.{beside}"))
}

/// Says which lines are formulas. Any other line may just as well show published or measured numbers.
fn formulas(charts: &[Chart]) -> Option<String> {
    let is_labelled = |it: &Series| [SIMULATED, MEASURED].iter().any(|end| it.name.ends_with(end));
    let all = charts.iter().flat_map(|chart| &chart.series);
    let lines = all.filter(|series| series.kind == Kind::Line && !is_labelled(series));
    let (formulas, others): (Vec<_>, Vec<_>) = lines.partition(|line| line.is_formula);
    formulas.first()?;

    if others.is_empty() {
        let is_joined = charts.iter().any(|chart| chart.joins_dots);
        return Some(format!("Lines{}: formula. ", if is_joined { " without dots" } else { "" }));
    }
    let unexplained = formulas.iter().filter(|line| !line.name.contains("formula"));
    let names = BTreeSet::from_iter(unexplained.map(|line| format!("“{}”", line.name)));
    names.first()?;
    let lines = if names.len() == 1 { "Line" } else { "Lines" };
    Some(format!("{lines} {}: formula. ", Vec::from_iter(names).join(", ")))
}

fn outside(series: &Series) -> Option<String> {
    let sample = series.sample.as_ref().filter(|sample| sample.outside > 0)?;
    let values = if sample.outside == 1 { "value lies" } else { "values lie" };
    Some(format!("{} {values} outside the ranges of “{}”.", grouped(sample.outside), sample.name))
}
