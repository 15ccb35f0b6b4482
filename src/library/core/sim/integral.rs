//! Numerical integration of steep functions.

/// The integral over (0, 1) of a function with values from 0 to 1 that may be steep at the ends:
/// the trapezoidal rule after the substitution x = 1 / (1 + e^(-pi sinh t)) (tanh-sinh; Takahasi
/// and Mori, 1974).
pub fn integral(f: impl Fn(f64) -> f64) -> f64 {
    const STEP: f64 = 1.0 / 64.0;
    const STEPS: i32 = 4 * 64;
    let point = |i: i32| {
        let t = f64::from(i) * STEP;
        let x = 1.0 / (1.0 + (-std::f64::consts::PI * t.sinh()).exp());
        let slope = std::f64::consts::PI * t.cosh() * x * (1.0 - x);
        if slope > 0.0 && x > 0.0 && x < 1.0 { f(x) * slope } else { 0.0 }
    };
    STEP * (-STEPS..=STEPS).map(point).sum::<f64>()
}

/// The integral of a smooth function between two numbers; 0 for an empty interval.
pub fn over(low: f64, high: f64, f: impl Fn(f64) -> f64) -> f64 {
    if high <= low {
        return 0.0;
    }
    (high - low) * integral(|x| f(low + (high - low) * x))
}

/// The integral of a smooth function, by five-point Gaussian quadrature.
pub fn gauss(from: f64, to: f64, f: &dyn Fn(f64) -> f64) -> f64 {
    const POINTS: [(f64, f64); 5] = [
        (0.0, 0.568_888_888_888_888_9),
        (0.538_469_310_105_683_1, 0.478_628_670_499_366_47),
        (-0.538_469_310_105_683_1, 0.478_628_670_499_366_47),
        (0.906_179_845_938_664, 0.236_926_885_056_189_08),
        (-0.906_179_845_938_664, 0.236_926_885_056_189_08),
    ];
    let (middle, half) = ((from + to) / 2.0, (to - from) / 2.0);
    half * POINTS.iter().map(|(x, weight)| weight * f(middle + half * x)).sum::<f64>()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integrals_by_hand() {
        assert!((over(1.0, 3.0, |x| x * x) - 26.0 / 3.0).abs() < 1e-9);
        assert_eq!(over(2.0, 2.0, |x| x), 0.0);
    }
}
