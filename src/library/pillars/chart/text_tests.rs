//! Tests of the texts in every kind of figure.

use super::figure::{self, Picture};
use super::*;
use pillars_models::tools::cluster::{Arrow, During, LocalEvent, SpaceTime};

/// The SVG and the HTML of each kind of figure, with `dressed` around all its texts.
fn figures(dressed: impl Fn(&str) -> String) -> Vec<String> {
    fn both(picture: &impl Picture) -> String {
        figure::svg(picture) + &figure::page(picture)
    }
    let [a, b, c] = ["first", "second", "a third text that is too long for a label"].map(dressed);
    let (a, b, c) = (a.as_str(), b.as_str(), c.as_str());
    let chart = || Chart::new(c).x(a).y(c);
    let run = SpaceTime {
        events: vec![LocalEvent { process: 0, time: 1.0, label: c.to_owned(), is_marked: true }],
        messages: vec![Arrow {
            from: 0,
            sent: 1.0,
            to: 1,
            arrived: Some(4.0),
            lost: None,
            label: c.to_owned(),
        }],
        whiles: vec![During { process: 1, from: 6.0, to: 8.0, label: b.to_owned() }],
        ..SpaceTime::of(&[a, b])
    };
    let timeline =
        Timeline::new(c, a).lane(b).span(0.0..9.0, a, Mark::Plain).span(9.0..9.1, b, Mark::Plain);
    vec![
        both(&chart().bars(a, &[a, b], &[1.0, 2.0]).bars(b, &[a, b], &[2.0, 1.0])),
        both(&chart().line(b, &[1.0, 2.0], &[1.0, 2.0])),
        both(
            &Panels::new(c, [chart().line(b, &[1.0], &[1.0]), chart().histogram(a, &[1.0])])
                .sheet(),
        ),
        both(&HeatMap::new(c, [a, c], [b], |_, _| (1.0, a)).x(a).y(b).unit(b).grid()),
        both(&timeline.band(1.0..5.0, b).caption(c)),
        both(&SpaceTimeDiagram::new(c, a, &run)),
        both(&Diagram::cycle(c, &[a, b, c])),
        both(&Diagram::graph(c, &[[a, b]], &[(a, c, b)])),
        both(&Diagram::relation(c, &[(a, b)])),
        both(&Diagram::sets(c, &[a, b], &[(c, &[0])])),
        both(&Diagram::states(c, &[a.to_owned(), b.to_owned()], &[(0, 1, 0.5)])),
    ]
}

#[test]
fn colour_codes_and_control_characters_leave_no_trace() {
    let controls = ('\0'..' ').chain('\x7f'..'\u{a0}').filter(|it| !"\t\n\r".contains(*it));
    let controls: String = controls.chain(['\u{fffe}', '\u{ffff}']).collect();
    let plain = figures(str::to_owned);
    for dressed in [
        figures(|text| format!("\x1b[1;32m{text}\x1b[0m")),
        figures(|text| format!("{controls}{text}{controls}")),
    ] {
        for (at, (dressed, plain)) in dressed.iter().zip(&plain).enumerate() {
            assert!(dressed == plain, "figure {at} differs");
        }
    }
}
