//! Makes the files of a still smaller. Most readers never see it, but each notebook carries it twice.

use std::collections::BTreeMap;

/// The most colours of a palette, and the greys among them, which smooth the edges of letters.
const COLOURS: usize = 24;
const GREYS: [u8; 3] = [255, 145, 38];
/// Colours are alike if their channels differ by so much in all.
const ALIKE: u32 = 12;

/// An SVG image, whose texts have one font, that names this font once and leaves out what the defaults say.
pub fn svg(svg: &str) -> String {
    let name = svg.split(" font-family=\"").nth(1).and_then(|rest| rest.split('"').next());
    let font = format!(" font-family=\"{}\"", name.unwrap_or("sans-serif"));
    let shortened = |tag: &str| {
        let Some((tag, text)) = tag.split_once('>') else { return tag.to_owned() };
        let needless = [&font, " opacity=\"1\"", " stroke=\"none\"", " text-anchor=\"start\""];
        let tag = needless.iter().fold(tag.to_owned(), |tag, it| tag.replace(it, ""));
        let words =
            tag.split_inclusive('"').map(|word| match word.trim_end_matches('"').parse::<f64>() {
                Ok(size) if size.fract() != 0.0 => format!("{size:.1}\""),
                _ => word.to_owned(),
            });
        format!("{}>{}", words.collect::<String>(), text.trim_matches('\n'))
    };
    let tags: Vec<String> = svg.split('<').map(shortened).collect();
    tags.join("<").replacen("<svg", &format!("<svg{font}"), 1)
}

/// A palette with the commonest colours of an image, and for each pixel the index of the nearest.
pub fn indexed(pixels: &[u8]) -> (Vec<u8>, Vec<u8>) {
    let runs = || pixels.as_chunks::<3>().0.chunk_by(|a, b| a == b);
    // An edge of a letter is one pixel wide, so only longer runs count.
    let mut counts = BTreeMap::<[u8; 3], usize>::new();
    runs()
        .filter(|run| run.len() > 2)
        .for_each(|run| *counts.entry(run[0]).or_default() += run.len());
    let mut common = Vec::from_iter(counts);
    common.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    let mut palette = GREYS.map(|grey| [grey; 3]).to_vec();
    for (colour, _) in common {
        if palette.len() < COLOURS && palette.iter().all(|other| distance(*other, colour) > ALIKE) {
            palette.push(colour);
        }
    }
    let (mut nearest, mut indexes) = (BTreeMap::new(), Vec::with_capacity(pixels.len() / 3));
    for run in runs() {
        let index = nearest.entry(run[0]).or_insert_with(|| {
            let nearest = |among: usize| (0..among).min_by_key(|it| distance(palette[*it], run[0]));
            // A nearly grey pixel at an edge becomes grey, which compresses much better than the nearest tint.
            let is_colourful = distance(run[0], [run[0][1]; 3]) > 5 * ALIKE;
            let is_close = |it: &usize| is_colourful || distance(palette[*it], run[0]) <= ALIKE;
            nearest(palette.len()).filter(is_close).or_else(|| nearest(GREYS.len())).unwrap_or(0)
                as u8
        });
        indexes.resize(indexes.len() + run.len(), *index);
    }
    (palette.concat(), indexes)
}

fn distance(one: [u8; 3], other: [u8; 3]) -> u32 {
    one.into_iter().zip(other).map(|(a, b)| u32::from(a.abs_diff(b))).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_image_keeps_its_texts_and_its_flat_colours() {
        let text = "opacity=&quot;1&quot; \"2.25\" opacity=\"1\"";
        let long = format!(
            "<svg>\n<text font-family=\"Sans\" font-size=\"16.129\" opacity=\"1\">\n{text}\n</text>\n</svg>\n"
        );
        assert_eq!(
            svg(&long),
            format!("<svg font-family=\"Sans\"><text font-size=\"16.1\">{text}</text></svg>")
        );

        let pixels = [[[0, 114, 178]; 3], [[255; 3], [250; 3], [255; 3]]].concat().concat();
        let (palette, indexes) = indexed(&pixels);
        assert_eq!((&palette[9..], &indexes[..]), (&[0, 114, 178][..], &[3, 3, 3, 0, 0, 0][..]));
    }
}
