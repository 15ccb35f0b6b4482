//! Instances of the generic functions that cells use most. This code never runs. It makes the
//! compiler include the instances in the library; otherwise each cell would compile them again,
//! which would take most of its time.

use crate::cell::show::{Offered as _, ViaRich as _};
use crate::cell::take;
use crate::display::Rich;
use crate::prelude::*;
use crate::tools::actor::{Fuzzed, ModelCheck};
use std::error::Error;
use std::hint::black_box;

/// The functions that hand variables of these types from cell to cell.
#[doc(hidden)]
#[macro_export]
macro_rules! variables {
    ($($type:ty),* $(,)?) => {
        $(
            let value: $type = $crate::cell::take("");
            $crate::cell::put("", value);
            // SAFETY: this code never runs.
            $crate::cell::leave(unsafe { $crate::cell::stand_in::<$type>("") });
        )*
    };
}

/// The functions for types whose values may also end a cell.
macro_rules! values {
    ($($type:ty),* $(,)?) => {
        variables!($($type),*);
        $(
            let value: $type = take("");
            (&(&value).evcxr_display()).show_as_result();
            (&(&&value).evcxr_display()).show_as_result();
            let _: &dyn Rich = &value;
        )*
    };
}

/// Uses each generic function once with every common type.
pub fn instances() -> Result<(), Box<dyn Error>> {
    values!(
        bool,
        char,
        u8,
        u32,
        u64,
        usize,
        i32,
        i64,
        f64,
        String,
        &'static str,
        Vec<u8>,
        Vec<u32>,
        Vec<u64>,
        Vec<usize>,
        Vec<i32>,
        Vec<i64>,
        Vec<f64>,
        Vec<String>,
        Vec<&'static str>,
        Vec<(f64, f64)>,
        Vec<Vec<f64>>,
        Option<i32>,
        Option<f64>,
        Option<String>,
        (i32, i32),
        (f64, f64),
        (),
        Chart,
        Table,
        Bundle,
        QueueAnimation,
    );
    variables!(Sweep, Queue, Estimate, Estimates, Histogram, Rng, Trials, Vec<Estimate>,);
    variables!(Statistics);
    values!(OverTime, OutageSearch);
    variables!(
        Scenario,
        ScenarioResults<KeyValueSpec>,
        ScenarioResults<RegisterSpec>,
        ScenarioResults<CounterSpec>,
        ScenarioResults<SetSpec>,
        ScenarioResults<MultiValueSpec>,
        Vec<ScenarioResults<KeyValueSpec>>,
        RegisterHistory,
        Placement,
        QuorumSystem,
    );
    actors();
    histories();
    drawing()?;
    Ok(())
}

/// Instantiates the functions that keep and show systems of actors and their results.
fn actors() {
    values!(Replay, ModelCheck, Fuzzed);
    values!(System<NoClients>, System<RegisterSpec>, System<KeyValueSpec>, System<ConsensusSpec>);
    values!(System<CounterSpec>, System<SetSpec>, System<MultiValueSpec>);
}

/// Instantiates the methods of the checker and of surveys for the built-in specifications.
fn histories() {
    surveyed::<KeyValueSpec>();
    surveyed::<RegisterSpec>();
    surveyed::<CounterSpec>();
    surveyed::<SetSpec>();
    surveyed::<MultiValueSpec>();
    checked(RegisterSpec);
    checked(KeyValueSpec);
    checked(CounterSpec);
    checked(SetSpec);
    checked(QueueSpec);
}

fn surveyed<O: Workload + 'static>() {
    let survey: ScenarioResults<O> = take("");
    black_box((survey.timeline(), survey.counterexample().is_some(), survey.runs().len()));
    black_box((survey.bundle(), survey.over_time(1.0), survey.calls(""), survey.throughput()));
}

fn checked<S: Specification + 'static>(specification: S)
where
    S::Call: 'static,
    S::Reply: 'static,
{
    let history: History<S::Call, S::Reply> = take("");
    let checker = ConsistencyChecker::new();
    black_box(checker.check(&specification, &history));
    black_box(checker.conflict(&specification, &history));
    black_box(history.timeline(&specification, ""));
}

/// Instantiates the functions for drawing directly with plotters, to SVG and to a bitmap.
fn drawing() -> Result<(), Box<dyn Error>> {
    let mut text = String::new();
    draw(plotters::backend::SVGBackend::with_string(&mut text, (9, 9)))?;
    let mut pixels = vec![0; 3 * 81];
    draw(plotters::backend::BitMapBackend::with_buffer(&mut pixels, (9, 9)))?;
    black_box((text, pixels));
    Ok(())
}

fn draw<B: plotters::prelude::DrawingBackend>(backend: B) -> Result<(), Box<dyn Error>>
where
    B::ErrorType: 'static,
{
    use crate::plotters::prelude::*;
    let root = backend.into_drawing_area();
    root.fill(&WHITE)?;
    let halves = root.split_evenly((1, 2));
    black_box(halves.len());
    let mut chart = ChartBuilder::on(&root)
        .caption("c", ("sans-serif", 20))
        .margin(5)
        .x_label_area_size(30)
        .y_label_area_size(30)
        .build_cartesian_2d(0f64..1f64, 0f64..1f64)?;
    chart.configure_mesh().x_desc("x").y_desc("y").draw()?;
    let points = [(0.0, 0.0), (1.0, 1.0)];
    chart
        .draw_series(LineSeries::new(points, &RED))?
        .label("l")
        .legend(|(x, y)| PathElement::new(vec![(x, y), (x + 20, y)], RED));
    chart.draw_series(LineSeries::new(points.to_vec(), &BLUE))?;
    chart.draw_series(LineSeries::new(points.to_vec(), BLUE.stroke_width(2)))?;
    chart.draw_series(points.iter().map(|point| Circle::new(*point, 3, RED.filled())))?;
    chart.draw_series(
        points.iter().map(|(x, y)| Rectangle::new([(*x, 0.0), (*x, *y)], BLUE.filled())),
    )?;
    chart.configure_series_labels().background_style(WHITE.mix(0.8)).border_style(BLACK).draw()?;
    root.present()?;
    Ok(())
}
