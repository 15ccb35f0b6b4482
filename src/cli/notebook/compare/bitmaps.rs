//! Compares PNG images by their pixels.

use std::io::Cursor;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

/// Two values of a colour channel, from 0 to 255, count as equal if they differ by at most this much.
pub const SHADE: u8 = 16;

/// One pixel in this many may have another colour.
const PIXELS: usize = 1000;

/// How two pictures differ, if one can see it.
pub fn pixels(kept: &str, now: &str) -> Option<String> {
    let (kept, now) = match (decoded(kept), decoded(now)) {
        (Ok(kept), Ok(now)) => (kept, now),
        (Err(fault), _) | (_, Err(fault)) => return Some(fault),
    };
    if kept.0 != now.0 {
        let [was, is] = [kept.0, now.0].map(|(width, height)| format!("{width} x {height}"));
        return Some(format!("the size of the picture has changed from {was} to {is} pixels"));
    }
    // Most stretches are equal, which is much quicker to see than that each pixel is close.
    let stretches = kept.1.chunks(32).zip(now.1.chunks(32)).filter(|(one, other)| one != other);
    let pairs = stretches.flat_map(|(one, other)| one.iter().zip(other));
    let apart = |(one, other): &(&Colour, &Colour)| {
        one.iter().zip(*other).any(|(one, other)| one.abs_diff(*other) > SHADE)
    };
    let (all, others) = (kept.1.len(), pairs.filter(apart).count());
    (others * PIXELS > all)
        .then(|| format!("{others} of {all} pixels of the picture have changed colour"))
}

/// Red, green, blue and alpha.
type Colour = [u8; 4];

/// The most pixels that are decoded. A few bytes of PNG can claim any size.
const MOST_PIXELS: u64 = 50_000_000;

/// Width, height and colours of a PNG in Base64, whatever colour type it has, or else the difference to report.
fn decoded(picture: &str) -> Result<((u32, u32), Vec<Colour>), String> {
    let invalid = || "one of the two pictures is not a valid PNG image".to_owned();
    let bytes = STANDARD.decode(picture.split_whitespace().collect::<String>());
    let mut decoder = png::Decoder::new(Cursor::new(bytes.map_err(|_| invalid())?));
    let (width, height) = decoder.read_header_info().map_err(|_| invalid())?.size();
    if u64::from(width) * u64::from(height) > MOST_PIXELS {
        return Err(format!(
            "the two pictures differ in their bytes, and one claims {width} x {height} pixels, but at most {} million are compared; make it smaller",
            MOST_PIXELS / 1_000_000
        ));
    }
    Ok(((width, height), colours(decoder).ok_or_else(invalid)?))
}

fn colours(mut decoder: png::Decoder<Cursor<Vec<u8>>>) -> Option<Vec<Colour>> {
    decoder.set_transformations(png::Transformations::ALPHA | png::Transformations::STRIP_16);
    let mut reader = decoder.read_info().ok()?;
    let mut samples = vec![0; reader.output_buffer_size()?];
    let info = reader.next_frame(&mut samples).ok()?;
    let samples = &samples[..info.buffer_size()];
    let of_grey = |&[grey, opaque]: &[u8; 2]| [grey, grey, grey, opaque];
    match info.color_type {
        png::ColorType::Rgba => Some(samples.as_chunks().0.to_vec()),
        png::ColorType::GrayscaleAlpha => Some(samples.as_chunks().0.iter().map(of_grey).collect()),
        _ => None,
    }
}
