//! Tests of charts as they are shown.

use super::*;

/// Stands for `pillars::Rich`, which this crate does not know.
pub trait Figure {
    fn bundle(&self) -> Bundle;
}

macro_rules! figures {
    ($($figure:ty),*) => {
        $(impl Figure for $figure {
            fn bundle(&self) -> Bundle {
                <$figure>::bundle(self)
            }
        })*
    };
}

figures!(Chart, Diagram, HeatMap, Panels, Timeline);

/// The sentence with which making or showing a figure panics.
pub fn refusal<T: Figure>(make: impl FnOnce() -> T) -> String {
    let shown = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| make().bundle()));
    let payload = shown.map(drop).unwrap_err();
    let fixed = payload.downcast_ref::<&str>().map(|text| (*text).to_owned());
    fixed.unwrap_or_else(|| payload.downcast_ref::<String>().unwrap().clone())
}

fn estimates(means: &[f64]) -> Vec<Estimate> {
    means.iter().map(|&mean| Estimate { mean, half_width: 0.3, n: 10 }).collect()
}

fn chart() -> Chart {
    Chart::new("Mean wait & load")
        .x("utilization ρ")
        .y("mean wait Wq (service times)")
        .line("Erlang C", &[0.5, 0.7, 0.9], &[1.0, 2.33, 9.0])
        .dots("simulated", &[0.5, 0.7, 0.9], &estimates(&[1.1, 2.2, 9.1]))
}

#[test]
fn the_size_of_a_chart_does_not_grow_with_its_series() {
    let mut random = pillars_core::sim::Rng::new(1, 0, "noise");
    for count in [1200, 5000, 200_000] {
        let xs: Vec<f64> = (0..count).map(f64::from).collect();
        let mut noisy = |middle: f64| Vec::from_iter(xs.iter().map(|_| middle + random.uniform()));
        let mut gaps = noisy(2.0);
        gaps.iter_mut().step_by(7).for_each(|it| *it = f64::NAN);
        let chart = Chart::new("").band("band", &xs, &noisy(3.0), &noisy(4.0));
        let chart = chart.line("a", &xs, &noisy(0.0)).line("b", &xs, &noisy(1.0));
        let chart = chart.line("c", &xs, &gaps);

        let svg = crate::figure::svg(&chart);
        assert!(svg.contains("stroke-width=\"5\" stroke-dasharray=\"22 12\""), "{count}");
        let bytes: usize = chart.bundle().data.values().map(|it| it.to_string().len()).sum();
        assert!(bytes < 300_000, "{count} points take {bytes} bytes");
    }
}

#[test]
fn the_bundle_has_a_figure_a_picture_and_words() {
    let bundle = chart().bundle();
    let words = "Chart: Mean wait & load. Across: utilization ρ. Up: mean wait Wq (service times). \
        Line “Erlang C” rises from 1 at 0.5 to 9 at 0.9. \
        Dots with error bars “simulated” rises from 1.1 at 0.5 to 9.1 at 0.9.";
    assert_eq!(bundle.text("text/plain"), Some(words));
    let html = bundle.text("text/html").unwrap();
    assert!(html.contains("<figure") && html.ends_with("</figure>"));
    assert!(html.contains("<img alt=\"Chart: Mean wait &amp; load."));
    assert!(html.contains("src=\"data:image/svg+xml;base64,"));
    assert!(html.contains("max-width:100%") && html.contains("<figcaption"));
    assert!(bundle.text("image/png").unwrap().starts_with("iVBORw0KGgo"));
}

#[test]
fn dots_and_their_formula_have_one_colour() {
    let means = estimates(&[1.0, 2.0]);
    let pair = |name: &str| {
        Chart::new("").dots("a", &[1.0, 2.0], &means).line(name, &[1.0, 2.0], &[1.0, 2.0])
    };
    let has_second = |chart: &Chart| figure::svg(chart).contains("#D55E00");
    assert!(!has_second(&pair("a, formula")) && has_second(&pair("b, formula")));
}

/// Series must differ in more than colour, because print may be black and white.
#[test]
fn the_fourth_of_a_kind_does_not_look_like_the_first() {
    let names = ["a", "b", "c", "d"];
    let (chart, means) = (|| Chart::new(""), estimates(&[1.0]));
    let dots = names.iter().fold(chart(), |chart, name| chart.dots(name, &[1.0], &means));
    let svg = figure::svg(&dots);
    // A mark and its rim, in the legend and on the plot.
    assert_eq!((svg.matches("<circle").count(), svg.matches("<polygon").count()), (4, 8));
    let ends = [1.0, 2.0];
    let lines = names.iter().fold(chart(), |chart, name| chart.line(name, &ends, &ends));
    assert!(figure::svg(&lines).contains("stroke=\"#CC79A7\" stroke-width=\"3\""));
}

#[test]
fn no_two_lines_look_the_same() {
    let ends = [1.0, 2.0];
    let mut chart = Chart::new("");
    for name in ["a", "b", "c"] {
        chart = chart.line(name, &ends, &ends).dots(name, &ends, &estimates(&ends));
    }
    let chart =
        ["d", "e", "f", "g", "h"].iter().fold(chart, |it, name| it.line(name, &ends, &ends));
    let mut looks: Vec<String> = (0..chart.series.len())
        .filter(|series| chart.series[*series].kind == Kind::Line)
        .map(|series| series::look(&chart, series))
        .collect();
    looks.sort();
    looks.dedup();
    assert_eq!(looks.len(), 8, "{looks:?}");
}

#[test]
fn what_differs_by_rounding_is_level_and_nines_are_not_one() {
    let xs = [1.0, 2.0, 3.0];
    let words = |ys: &[f64]| {
        let bundle = Chart::new("").line("a", &xs, ys).bundle();
        bundle.text("text/plain").unwrap().rsplit(". ").next().unwrap().to_owned()
    };
    assert!(words(&[0.8, 0.8 + 2e-16, 0.8]).contains("“a”: 0.8 from 1 to 3"));
    assert!(words(&[0.99, 0.999, 0.9999]).contains("from 0.99 at 1 to 0.9999 at 3"));
    let level = Chart::new("").line("a", &xs, &[0.8, 0.8 + 2e-16, 0.8]);
    let labels = scale::Scale::of_y(&level).labels();
    assert!(labels.windows(2).all(|pair| pair[0] != pair[1]), "{labels:?}");
}

#[test]
fn the_words_of_spans_are_as_large_as_others_and_apart() {
    let lane = |drawing: Timeline| {
        let drawing = drawing.lane("client").span(0.0..1.0, "above", Mark::Plain);
        drawing.span(1.0..2.0, "below", Mark::Plain).span(30.0..31.0, "", Mark::Plain)
    };
    let svg = figure::svg(&lane(lane(Timeline::new("", "ms"))));
    let number = |text: &str, nth: usize, name: &str| -> f64 {
        let mut texts = svg.split("<text").filter(|part| part.contains(&format!("\n{text}\n")));
        let value = texts.nth(nth).unwrap().split(&format!(" {name}=\"")).nth(1).unwrap();
        value.split('"').next().unwrap().parse().unwrap()
    };
    let size = number("client", 0, "font-size");
    assert_eq!(number("above", 0, "font-size"), size);
    assert!(number("above", 1, "y") - number("below", 0, "y") > 2.0 * size);
}

#[test]
fn a_level_line_is_drawn_in_one_piece() {
    let svg = |xs: &[f64]| {
        let ones = vec![1.0; xs.len()];
        let slope = Chart::new("").line("slope", &[1.0, 3.0], &[0.0, 2.0]);
        figure::svg(&slope.line("level", xs, &ones))
    };
    assert_eq!(svg(&[1.0, 1.7, 2.1, 3.0]), svg(&[1.0, 3.0]));
}

#[test]
fn only_a_formula_is_called_a_formula() {
    let dots = || Chart::new("").dots("b", &[1.0], &estimates(&[1.0]));
    let line = |chart: Chart, name: &str| chart.line(name, &[1.0], &[1.0]);
    let exact = || dots().formula("M/M/1", &[1.0], &[1.0]);
    for (chart, beginning) in [
        (exact(), "Lines: formula."),
        (line(dots(), "b, formula"), "Lines: formula."),
        (line(dots(), "published"), "Dots: simulation"),
        (line(dots(), "b, simulated"), "Dots: simulation"),
        (line(exact(), "published"), "Line “M/M/1”: formula."),
    ] {
        let caption = figure::Picture::caption(&chart).unwrap();
        assert!(caption.starts_with(beginning), "{caption}");
    }
}

#[test]
fn the_same_chart_is_the_same_bytes() {
    let bytes = || (figure::svg(&chart()), figure::png(&chart()));
    let first = bytes();
    assert_eq!(first, bytes());
    let elsewhere = std::thread::spawn(bytes).join().unwrap();
    assert_eq!(first, elsewhere);
}

#[test]
fn the_svg_has_a_painted_ground_and_all_texts() {
    let svg = figure::svg(&chart());
    assert!(svg.contains("viewBox=\"0 0 1280 800\""));
    assert!(svg.contains("fill=\"#FFFFFF\"") && svg.contains("DejaVu Sans"));
    for text in ["Mean wait &amp; load", "Erlang C", "simulated", "utilization ρ", "0.7"] {
        assert!(svg.contains(text), "{text}");
    }
}

#[test]
fn the_png_is_twice_the_size_shown_and_has_ink_where_text_is() {
    let png = figure::png(&chart());
    let mut decoder = png::Decoder::new(std::io::Cursor::new(png));
    decoder.set_transformations(png::Transformations::EXPAND);
    let mut reader = decoder.read_info().unwrap();
    assert_eq!(reader.info().color_type, png::ColorType::Indexed);
    let mut pixels = vec![0; reader.output_buffer_size().unwrap()];
    let info = reader.next_frame(&mut pixels).unwrap();
    assert_eq!((info.width, info.height), (1280, 800));
    let title = &pixels[24 * 1280 * 3..56 * 1280 * 3];
    assert!(title.iter().filter(|&&byte| byte < 100).count() > 500, "the title is missing");
}

#[test]
fn a_chart_without_series_or_with_one_point_is_drawn() {
    let empty = Chart::new("").log_x().log_y();
    assert!(empty.bundle().text("text/plain").unwrap().contains("no series yet"));
    let one = Chart::new("one").dots("dot", &[1.0], &estimates(&[2.0]));
    assert!(
        one.bundle().text("text/plain").unwrap().contains("Dots with error bars “dot”: 2 at 1.")
    );
    // A line with a single point is drawn as a dot too.
    assert!(figure::svg(&Chart::new("").line("line", &[1.0], &[2.0])).contains("<circle"));
}

#[test]
fn a_legend_leaves_room_for_the_plot_and_stays_in_the_picture() {
    let ends = [1.0, 2.0];
    let many = (0..100).fold(Chart::new(""), |chart, _| chart.line("", &ends, &ends));
    // Eight rows hold 11 entries each: an entry is a swatch of 56 pixels plus 12, and entries are 44 apart.
    assert!(figure::svg(&many).contains("and 12 more"));
    let long = Chart::new("").line(&"long ".repeat(50), &ends, &ends);
    assert!(!figure::svg(&long).contains("x=\"-"));
}

#[test]
fn times_are_told_apart_however_late_they_are() {
    let drawn = |during| Timeline::new("", "s").lane("client").span(during, "", Mark::Plain);
    let late = drawn(300.123..300.1234);
    assert!(figure::Picture::words(&late).contains("from 300.123 to 300.1234 s"));
    assert!(figure::svg(&late).contains("300.1232"));
    assert!(figure::Picture::words(&drawn(5.0..5.0)).contains("from 4.5 to 5.5 s"));
}

#[test]
#[should_panic(expected = "Chart::line: `line` has 2 values along x and 1 along y")]
fn xs_and_ys_come_in_pairs() {
    let _ = Chart::new("").line("line", &[1.0, 2.0], &[0.0]);
}

#[test]
#[should_panic(expected = "every value must be a finite number, but `line` has the point (1, NaN)")]
fn what_is_not_a_number_is_not_drawn() {
    let _ = Chart::new("").scatter("line", &[1.0], &[f64::NAN]);
}

/// Tooltips work without a script.
#[test]
fn values_are_told_where_the_pointer_rests() {
    let estimate = Estimate { mean: 4.0, half_width: 0.25, n: 20 };
    let chart =
        Chart::new("").line("M/M/1", &[0.8, 0.9], &[4.0, 9.0]).dots("a <b>", &[0.8], &[estimate]);
    let html = chart.bundle().text("text/html").unwrap().to_owned();
    for tip in ["M/M/1: 9 at 0.9", "M/M/1: 4 at 0.8", "a &lt;b&gt;: 4 ± 0.25 at 0.8"] {
        assert!(html.contains(&format!("title=\"{tip}\"")), "{html}");
    }
    let name = html.split("usemap=\"#").nth(1).and_then(|rest| rest.split('"').next()).unwrap();
    assert!(html.contains(&format!("<map name=\"{name}\">")));
    let bars = Chart::new("").bars("calls", &["a", "b"], &[2.0, 3.0]);
    assert!(bars.bundle().text("text/html").unwrap().contains("title=\"calls: 3 at b\""));
    let many: Vec<f64> = (0..1000).map(f64::from).collect();
    assert!(
        !Chart::new("")
            .line("", &many, &many)
            .bundle()
            .text("text/html")
            .unwrap()
            .contains("usemap")
    );
}
