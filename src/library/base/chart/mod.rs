//! Charts and diagrams, and the animations of queues.

pub(crate) mod drawing;
#[doc(hidden)]
pub mod files;
pub mod plotters;
mod queues;
#[doc(hidden)]
pub mod still;

use crate::display::{Bundle, Rich};
pub(crate) use pillars_charts::figure;
use pillars_charts::{MOST_PANELS, diagram, draw, pen, placing, scale, tips};

pub use pillars_charts::{Chart, Diagram, HeatMap, Mark, Panels, Square, Timeline};
#[cfg(unix)]
pub(crate) use pillars_charts::{prepare_font, sharing};
pub use queues::QueueAnimation;

macro_rules! rich {
    ($($figure:ty),*) => {
        $(impl Rich for $figure {
            fn bundle(&self) -> Bundle {
                <$figure>::bundle(self)
            }
        })*
    };
}

rich!(Chart, Diagram, HeatMap, Panels, Timeline);

impl Rich for [Chart] {
    fn bundle(&self) -> Bundle {
        match self.len() {
            0 => Bundle::plain("no charts"),
            1..=MOST_PANELS => Panels::new("", self.to_vec()).bundle(),
            count => Bundle::plain(format!(
                "{count} charts, but a figure has room for at most {MOST_PANELS}; show each of them with `display`"
            )),
        }
    }
}

impl Rich for Vec<Chart> {
    fn bundle(&self) -> Bundle {
        self[..].bundle()
    }
}

impl<const N: usize> Rich for [Chart; N] {
    fn bundle(&self) -> Bundle {
        self[..].bundle()
    }
}

impl Rich for (Chart, Chart) {
    fn bundle(&self) -> Bundle {
        <[Chart; 2]>::from(self.clone()).bundle()
    }
}

impl Rich for (Chart, Chart, Chart) {
    fn bundle(&self) -> Bundle {
        <[Chart; 3]>::from(self.clone()).bundle()
    }
}
