//! The still as a PNG image with a palette, which has half the size of one with three bytes a pixel.

use super::super::figure::Picture;
use plotters::prelude::{BitMapBackend, IntoDrawingArea};

/// Each channel is rounded to one of 16 levels, which are this far apart.
const LEVEL: u8 = 17;

/// Returns `None` if the picture has more than 256 colours after rounding.
pub fn png(picture: &impl Picture) -> Option<Vec<u8>> {
    let (width, height) = picture.size();
    let mut pixels = vec![0; width as usize * height as usize * 3];
    let area = BitMapBackend::with_buffer(&mut pixels, (width, height)).into_drawing_area();
    picture.draw(&area).ok()?;
    area.present().ok()?;
    drop(area);

    let (mut palette, mut known) = (vec![], [None; 16 * 16 * 16]);
    let mut indices = Vec::with_capacity(pixels.len() / 3);
    for pixel in pixels.chunks_exact(3) {
        let levels = [0, 1, 2].map(|channel| pixel[channel].saturating_add(LEVEL / 2) / LEVEL);
        let colour = levels.iter().fold(0, |colour, level| 16 * colour + usize::from(*level));
        if known[colour].is_none() {
            known[colour] = Some(u8::try_from(palette.len() / 3).ok()?);
            palette.extend(levels.map(|level| level * LEVEL));
        }
        indices.extend(known[colour]);
    }

    let mut bytes = vec![];
    let mut encoder = png::Encoder::new(&mut bytes, width, height);
    encoder.set_color(png::ColorType::Indexed);
    encoder.set_palette(palette);
    encoder.set_compression(png::Compression::High);
    encoder.set_filter(png::Filter::NoFilter);
    let mut writer = encoder.write_header().ok()?;
    writer.write_image_data(&indices).ok()?;
    writer.finish().ok()?;
    Some(bytes)
}
