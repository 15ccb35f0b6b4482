//! Tests written like readers' cells: they import only the prelude, and define everything else themselves.

// The code that the engine generates around a cell uses these names too.
use crate as pillars;
use pillars::prelude::*;

type Outcome = Result<(), Box<dyn std::error::Error>>;

#[test]
fn readers_draw_with_plotters_too() -> Outcome {
    use crate::plotters::prelude::*;
    let mut svg = String::new();
    {
        let area = SVGBackend::with_string(&mut svg, (300, 200)).into_drawing_area();
        area.fill(&WHITE)?;
        let mut chart =
            ChartBuilder::on(&area).margin(10).build_cartesian_2d(0.0..1.0, 0.0..1.0)?;
        chart.draw_series(LineSeries::new([(0.0, 0.0), (1.0, 1.0)], &RED))?;
        chart.draw_series([Circle::new((0.5, 0.5), 4, BLUE.filled())])?;
        area.present()?;
    }
    assert!(svg.contains("<svg") && svg.contains("<circle"));
    struct Figure(String);
    impl Rich for Figure {
        fn bundle(&self) -> Bundle {
            Bundle::plain("a line").with("image/svg+xml", self.0.as_str())
        }
    }
    display(Figure(svg));
    Ok(())
}

#[test]
fn readers_names_win_over_the_preludes() {
    fn sweep(rho: f64) -> f64 {
        rho / (1.0 - rho)
    }
    struct Table(f64);
    let (col, display) = (Table(sweep(0.5)), 2);
    assert_eq!((col.0, display), (1.0, 2));
    let all: Vec<f64> = vec![1.0, 2.0].into_iter().map(|x| x + 1.0).collect();
    assert_eq!(all.iter().copied().fold(0.0, f64::max), 3.0);
    let found: Result<u8, std::num::ParseIntError> = "7".parse::<u8>();
    assert_eq!(found.map(Some), Ok(Some(7)));
}
