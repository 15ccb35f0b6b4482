//! The stabilised biconjugate gradient method (van der Vorst, 1992), preconditioned with a forward and a backward sweep of
//! Gauss-Seidel. The libraries that offer a preconditioned method take minutes to compile, which every user would wait for.

use pillars_core::interrupt::tick;

/// The equations `x - Px = b`, where the sparse matrix `P` has no diagonal.
#[derive(Default)]
pub struct Equations {
    /// The entries of `P`, each with its column, row after row.
    entries: Vec<(u32, f64)>,
    /// For each row, where its entries begin, where those right of the diagonal begin, and where they end.
    rows: Vec<[usize; 3]>,
}

impl Equations {
    /// Adds a row of `P`, whose columns are in ascending order.
    pub fn push(&mut self, row: impl Iterator<Item = (u32, f64)>) {
        let (number, begin) = (self.rows.len() as u32, self.entries.len());
        self.entries.extend(row);
        let left = self.entries[begin..].partition_point(|(column, _)| *column < number);
        self.rows.push([begin, begin + left, self.entries.len()]);
    }

    fn sum(&self, from: usize, to: usize, x: &[f64]) -> f64 {
        self.entries[from..to].iter().map(|(column, entry)| entry * x[*column as usize]).sum()
    }

    /// `x - Px`.
    pub fn left_side(&self, x: &[f64]) -> Vec<f64> {
        let rows = self.rows.iter().zip(x);
        rows.map(|([begin, _, end], own)| own - self.sum(*begin, *end, x)).collect()
    }

    /// A rough solution for the right side `b`.
    fn preconditioned(&self, b: &[f64]) -> Vec<f64> {
        let mut x = b.to_vec();
        for (row, [begin, diagonal, _]) in self.rows.iter().enumerate() {
            x[row] += self.sum(*begin, *diagonal, &x);
        }
        for (row, [_, diagonal, end]) in self.rows.iter().enumerate().rev() {
            x[row] += self.sum(*diagonal, *end, &x);
        }
        x
    }

    /// Iterates until no component of the residual exceeds `tolerance`, the method breaks down, or `iterations` has run
    /// down to 0. Returns the best solution that it has met, which the caller must check.
    pub fn solve(&self, b: &[f64], tolerance: f64, iterations: &mut u64) -> Vec<f64> {
        let zero = vec![0.0; b.len()];
        let (mut x, mut residual) = (zero.clone(), b.to_vec());
        let (mut best, mut least) = (zero.clone(), largest(b));
        let (mut shadow, mut direction, mut image) = (b.to_vec(), zero.clone(), zero);
        let (mut rho, mut alpha, mut omega) = (1.0, 1.0, 1.0);

        while least > tolerance && *iterations > 0 {
            tick();
            *iterations -= 1;

            // The method starts afresh if the residual has become almost orthogonal to its shadow.
            let before = std::mem::replace(&mut rho, dot(&shadow, &residual));
            let mut beta = rho / before * alpha / omega;
            let length = dot(&residual, &residual);
            if rho * rho < 1e-24 * length * dot(&shadow, &shadow) {
                shadow.clone_from(&residual);
                (rho, beta) = (length, 0.0);
            }

            // A step of the biconjugate gradient method.
            for ((direction, residual), image) in direction.iter_mut().zip(&residual).zip(&image) {
                *direction = residual + beta * (*direction - omega * image);
            }
            let step = self.preconditioned(&direction);
            image = self.left_side(&step);
            alpha = rho / dot(&shadow, &image);
            add(&mut x, alpha, &step);
            add(&mut residual, -alpha, &image);

            // A step that minimises the residual.
            let step = self.preconditioned(&residual);
            let change = self.left_side(&step);
            omega = dot(&change, &residual) / dot(&change, &change).max(f64::MIN_POSITIVE);
            add(&mut x, omega, &step);
            add(&mut residual, -omega, &change);

            if !(alpha.is_finite() && omega.is_finite()) {
                break;
            }
            if largest(&residual) < least {
                least = largest(&residual);
                best.clone_from(&x);
            }
        }
        best
    }
}

/// The largest absolute value.
pub fn largest(x: &[f64]) -> f64 {
    // Numbers without a sign are ordered like their bits, and NaN comes last.
    f64::from_bits(x.iter().map(|it| it.abs().to_bits()).max().unwrap_or(0))
}

fn dot(x: &[f64], y: &[f64]) -> f64 {
    x.iter().zip(y).map(|(x, y)| x * y).sum()
}

fn add(x: &mut [f64], factor: f64, y: &[f64]) {
    x.iter_mut().zip(y).for_each(|(x, y)| *x += factor * y);
}
