//! Gives a figure a palette, which makes its PNG less than half as large.

use std::collections::BTreeMap;

/// By how much a channel may change, of 255. The smallest tolerance that 256 colours can meet is used.
const TOLERANCES: [u8; 4] = [0, 2, 5, 10];

type Colour = [u8; 3];

/// A palette and an index for each pixel, unless the image has too many colours to look the same with one.
pub fn indexed(pixels: &[u8]) -> Option<(Vec<u8>, Vec<u8>)> {
    let runs = pixels.as_chunks::<3>().0.chunk_by(|a, b| a == b);
    let runs: Vec<(Colour, usize)> = runs.map(|run| (run[0], run.len())).collect();
    let mut counts = BTreeMap::<Colour, usize>::new();
    for (colour, length) in &runs {
        *counts.entry(*colour).or_default() += length;
    }

    // Areas and lines come first, so it is the rare colours of their edges that change.
    let mut colours = Vec::from_iter(counts);
    colours.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    let (palette, places) = TOLERANCES.into_iter().find_map(|it| covering(&colours, it))?;

    let mut indexes = Vec::with_capacity(pixels.len() / 3);
    for (colour, length) in runs {
        indexes.resize(indexes.len() + length, places[&colour]);
    }
    Some((palette.concat(), indexes))
}

/// A palette with an entry within the tolerance of each colour, and the places of those entries.
fn covering(
    colours: &[(Colour, usize)],
    tolerance: u8,
) -> Option<(Vec<Colour>, BTreeMap<Colour, u8>)> {
    let (mut palette, mut places) = (Vec::new(), BTreeMap::new());
    for &(colour, _) in colours {
        let is_close =
            |entry: &Colour| (0..3).all(|at| entry[at].abs_diff(colour[at]) <= tolerance);
        let place = palette.iter().position(is_close).unwrap_or(palette.len());
        places.insert(colour, u8::try_from(place).ok()?);
        if place == palette.len() {
            palette.push(colour);
        }
    }
    Some((palette, places))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn largest_change(pixels: &[u8]) -> Option<u8> {
        let (palette, indexes) = indexed(pixels)?;
        assert_eq!(indexes.len() * 3, pixels.len());
        let shown = indexes.iter().flat_map(|index| &palette[usize::from(*index) * 3..][..3]);
        shown.zip(pixels).map(|(shown, drawn)| shown.abs_diff(*drawn)).max()
    }

    #[test]
    fn few_colours_stay_more_change_a_little_and_too_many_get_no_palette() {
        let shades = |green: u8| (0..=255).flat_map(move |red| [red, green, 0]);
        assert_eq!(largest_change(&Vec::from_iter(shades(0))), Some(0));
        assert_eq!(largest_change(&Vec::from_iter(shades(0).chain(shades(99)))), Some(2));
        assert_eq!(largest_change(&Vec::from_iter((0..=255).flat_map(shades))), None);
    }
}
