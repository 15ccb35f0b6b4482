//! Tests of where the texts of a chart stand, and of what a chart refuses.

use super::placing::Area;
use super::tests::refusal;
use super::*;

/// The texts of an SVG picture, with the places that they cover.
pub fn texts(svg: &str) -> Vec<(String, Area)> {
    let text = |tag: &str| {
        let value = |name: &str| tag.split(&format!(" {name}=\"")).nth(1)?.split('"').next();
        let number = |name| value(name)?.parse::<f64>().ok();
        let (x, y, em) = (number("x")? as i32, number("y")? as i32, number("font-size")?);
        let text = tag.split('\n').nth(1).filter(|text| !text.is_empty())?;
        // A browser's letters are a little narrower than those that are measured.
        let (long, high) = (pen::width(text, em * 1.17), em as i32);
        let along =
            ["start", "middle", "end"].iter().position(|it| Some(*it) == value("text-anchor"))?;
        let across =
            ["0.76em", "0.5ex", "-0.5ex"].iter().position(|it| Some(*it) == value("dy"))?;
        let (along, across) = (long * along as i32 / 2, high * across as i32 / 2);
        let area = match value("transform") {
            None => Area {
                left: x - along,
                top: y - across,
                right: x - along + long,
                bottom: y - across + high,
            },
            _ => Area {
                left: x - across,
                top: y + along - long,
                right: x - across + high,
                bottom: y + along,
            },
        };
        Some((text.to_owned(), area))
    };
    svg.split("<text").skip(1).filter_map(text).collect()
}

/// Checks that all texts lie within the picture and apart from each other, and returns them.
pub fn legible(picture: &impl figure::Picture) -> Vec<String> {
    let (texts, (width, height)) = (texts(&figure::svg(picture)), picture.size());
    for (at, (text, a)) in texts.iter().enumerate() {
        let is_inside =
            a.left >= 0 && a.top >= 0 && a.right <= width as i32 && a.bottom <= height as i32;
        assert!(is_inside, "{text:?} leaves the picture: {a:?}");
        for (other, b) in &texts[..at] {
            let meets =
                a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
            assert!(!meets, "{text:?} at {a:?} overlaps {other:?} at {b:?}");
        }
    }
    texts.into_iter().map(|(text, _)| text).collect()
}

fn bars(names: &[String]) -> Chart {
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    Chart::new("Latency").x("path").y("ms").bars("p99", &names, &vec![12.5; names.len()])
}

#[test]
fn names_under_bars_are_wrapped_turned_or_thinned() {
    let forms: [fn(usize) -> String; 5] = [
        |at| at.to_string(),
        |at| format!("join the shortest queue {at}"),
        |at| format!("/api/v1/orders/{at}/cancel"),
        |at| format!("平均待ち時間の理論値{at}"),
        |at| format!("{}{at}", "x".repeat(90)),
    ];
    for form in forms {
        for count in [1, 5, 8, 20, 120] {
            let chart = bars(&(0..count).map(form).collect::<Vec<_>>()).show_values();
            legible(&chart);
            legible(&chart.size(340, 300));
        }
    }
    let policies = [
        "round robin",
        "least connections",
        "power of two choices",
        "join shortest queue",
        "hashing",
    ];
    let shown = legible(&bars(&policies.map(str::to_owned))).join(" ");
    assert!(shown.ends_with(&policies.join(" ")), "{shown}");
}

#[test]
fn long_titles_labels_and_legends_keep_their_size_and_their_words() {
    let long = "the mean time from the arrival of a request to its answer (ms)";
    let ends = [1.0, 2.0];
    let chart = Chart::new(&[long; 2].join(", ")).x(&[long; 2].join(", ")).y(long);
    let chart = chart.line(&[long; 2].join(", "), &ends, &ends).line(
        "シミュレーションによる平均待ち時間",
        &ends,
        &ends,
    );
    let chart = chart.line("理論値", &ends, &ends);
    assert_eq!(legible(&chart).join(" ").matches("answer").count(), 7);
    let svg = figure::svg(&chart);
    let sizes = svg.split("font-size=\"").skip(1).map(|rest| rest.split('"').next().unwrap());
    assert!(sizes.map(|size| size.parse::<f64>().unwrap()).all(|size| size > 19.0));
}

#[test]
fn numbers_and_times_have_room_on_any_axis() {
    for width in [240, 340, 640] {
        for span in [0.002, 0.2, 1.2, 90.0, 4e6] {
            let chart = Chart::new("t")
                .line("t", &[1.7e9 + 0.1, 1.7e9 + 0.1 + span], &[1.0, 2.0])
                .size(width, 200);
            legible(&chart);
            let times = legible(&chart.time_axis());
            let count = times.iter().filter(|text| text.contains([':', ' '])).count();
            assert!(count >= if width == 640 { 2 } else { 1 }, "{times:?}");
        }
    }
    let narrow = Chart::new("").line("", &[1.0], &[2.0]).log_y().y_limits(1.05, 1.95);
    assert!(scale::Scale::of_y(&narrow).labels().len() >= 2);
}

#[test]
fn a_rare_value_differs_from_zero() {
    let chart = Chart::new("").y("%").bars("a", &["a", "b", "c", "d"], &[1234.0, 0.013, 0.0, -7.5]);
    assert!(
        legible(&chart.clone().show_values())
            .ends_with(&["1,234", "0.013", "0", "-7.5"].map(String::from))
    );
    assert_eq!(figure::svg(&chart).matches("opacity=\"0.6\"").count(), 3);
}

#[test]
fn a_timeline_names_its_operations() {
    let timeline =
        Timeline::new("History", "ms").lane("Ann").span(4.0..9.0, "write 2", Mark::Pending);
    let timeline = timeline.span(0.0..2.0, "write 1", Mark::Plain).lane("Ben");
    let told = " Ann: write 1 from 0 to 2; write 2 from 4, with no known end. Ben: nothing.";
    assert!(figure::Picture::words(&timeline).ends_with(told));
    let long = Timeline::of_steps("", (0..1000).map(|step| ("A", step)));
    assert!(figure::Picture::words(&long).ends_with("59 from 59 to 59.9; and 940 more."));
}

#[test]
fn what_cannot_be_drawn_is_refused_in_a_sentence() {
    let chart = || Chart::new("").line("a", &[1.0, 2.0], &[1.0, 50.0]);
    let many = |count| (0..count).map(|at: usize| at.to_string()).collect::<Vec<_>>();
    let names = many(100_000);
    let pairs: Vec<(&str, &str)> =
        names.iter().map(|name| (name.as_str(), name.as_str())).collect();
    let ring = pillars_state::placement::Placement::ring;
    for (said, expected) in [
        (
            refusal(|| chart().log_y().y_limits(0.0, 9.0)),
            "y_limits: a logarithmic axis shows only values above 0",
        ),
        (
            refusal(|| chart().x_limits(-1.0, 9.0).log_x()),
            "its lower limit is -1; raise the limit or drop log_x()",
        ),
        (
            refusal(|| chart().y_limits(0.0, f64::INFINITY)),
            "must be finite numbers, but they are 0.0 and inf",
        ),
        (refusal(|| chart().y_limits(f64::NAN, 1.0)), "must be finite numbers"),
        (refusal(|| chart().x_limits(2.0, 1.0)), "2 is not below 1"),
        (refusal(|| chart().x_limits(0.3, 0.1 + 0.2)), "differ only by a rounding error"),
        (
            refusal(|| chart().line("b", &[1.7e18], &[1.0]).time_axis()),
            "divide milliseconds by 1e3",
        ),
        (refusal(|| bars(&many(2)).log_x()), "names of bars, which have no logarithm"),
        (refusal(|| bars(&many(2001))), "at most 2,000 bars, but `p99` has 2,001"),
        (
            refusal(|| many(2000).iter().fold(Chart::new(""), |it, name| it.line(name, &[], &[]))),
            "at most 500 series",
        ),
        (
            refusal(|| Timeline::of_steps("", many(201).iter().map(|lane| (lane, "")))),
            "at most 200 lanes",
        ),
        (
            refusal(|| Timeline::of_steps("", many(20_001).iter().map(|it| ("", it)))),
            "at most 20,000 spans",
        ),
        (refusal(|| Diagram::relation("", &pairs)), "1 to 12 boxes, but one has 100000"),
        (
            refusal(|| Diagram::graph("", &[["a", "b"]], &[("a", "", "b"); 201])),
            "at most 200 arrows",
        ),
        (refusal(|| Diagram::logs("", &vec![vec![]; 101])), "at most 100 logs"),
        (refusal(|| Diagram::sets("", &["a"], &[("", &[0][..]); 101])), "at most 100 sets"),
        (refusal(|| Diagram::ring("", &ring(3, 7000), &["a"])), "at most 20,000 points"),
        (refusal(|| Diagram::ring("", &ring(3, 1), &["a"; 1001])), "at most 1,000 keys"),
    ] {
        assert!(said.contains(expected), "{said}");
    }
}
