//! `converter write` and `converter read` convert from standard input to standard output.

use std::io::{self, Read as _, Write as _};

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let (direction, mut input) = (std::env::args().nth(1).unwrap_or_default(), vec![]);
    io::stdin().read_to_end(&mut input)?;
    io::stdout().write_all(&pillars_parquet::convert(&direction, input)?)?;
    Ok(io::stdout().flush()?)
}
