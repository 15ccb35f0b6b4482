//! In SVG a dashed line is one polyline with a `stroke-dasharray`, however many dashes it has.
//!
//! Plotters cannot write that attribute. So the pattern travels in the upper bytes of the stroke's width, and [`written`]
//! moves it to its own attribute in the finished image.

/// The highest byte of a width that holds a pattern. No real line is that wide.
const MARK: u8 = 1;

/// A stroke's width together with the lengths of its dashes and gaps.
pub fn packed(width: u8, (long, gap): (u8, u8)) -> u32 {
    u32::from_le_bytes([width, long, gap, MARK])
}

/// An SVG image of plotters, with the patterns of its dashed lines in their attributes.
pub fn written(svg: &str) -> String {
    const WIDTH: &str = " stroke-width=\"";
    let unpacked = |part: &str| {
        let (packed, rest) = part.split_once('"')?;
        let [width, long, gap, mark] = packed.parse::<u32>().ok()?.to_le_bytes();
        (mark == MARK).then(|| format!("{width}\" stroke-dasharray=\"{long} {gap}\"{rest}"))
    };
    let parts = svg.split(WIDTH).map(|part| unpacked(part).unwrap_or_else(|| part.to_owned()));
    parts.collect::<Vec<_>>().join(WIDTH)
}
