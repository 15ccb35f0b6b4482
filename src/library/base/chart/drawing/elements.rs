//! Reads the SVG that plotters writes: one element after another, of which only `text` has content. This is no parser for
//! SVG in general, and it refuses all else.

/// An element with its attributes.
pub struct Element<'a> {
    pub name: &'a str,
    attributes: Vec<(&'a str, &'a str)>,
    /// The content of a `text`.
    pub text: String,
}

impl<'a> Element<'a> {
    /// Reads a tag, given without its angle brackets.
    fn read(tag: &'a str) -> Option<Self> {
        let (name, mut rest) = tag.trim_end_matches('/').split_once(' ')?;
        let mut attributes = vec![];
        while !rest.is_empty() {
            let (key, after) = rest.split_once("=\"")?;
            let (value, after) = after.split_once('"')?;
            attributes.push((key, value));
            rest = after.trim_start();
        }
        Some(Self { name, attributes, text: String::new() })
    }

    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.attributes.iter().map(|(key, _)| *key)
    }

    /// The value of an attribute; empty if the element lacks it.
    pub fn get(&self, key: &str) -> &'a str {
        self.attributes.iter().find(|(own, _)| *own == key).map_or("", |(_, value)| value)
    }

    pub fn number(&self, key: &str) -> Option<f64> {
        self.get(key).parse().ok().filter(|number: &f64| number.is_finite())
    }
}

/// The root element of an image, followed by the elements in it.
pub fn elements(svg: &str) -> Option<Vec<Element<'_>>> {
    let mut parts = svg.strip_prefix('<')?.strip_suffix("</svg>")?.split('<');
    let mut all = vec![];
    while let Some(part) = parts.next() {
        let (tag, content) = part.split_once('>')?;
        let mut element = Element::read(tag)?;
        if element.name == "text" {
            parts.next().filter(|end| end.trim_end() == "/text>")?;
            element.text = unescaped(content.trim());
        }
        all.push(element);
    }

    let root = all.first()?;
    let has_header = root.name == "svg" && root.keys().eq(["width", "height", "viewBox", "xmlns"]);
    let is_unscaled =
        root.get("viewBox") == format!("0 0 {} {}", root.get("width"), root.get("height"));
    (has_header && is_unscaled).then_some(all)
}

fn unescaped(text: &str) -> String {
    let entities =
        [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&apos;", "'"), ("&amp;", "&")];
    entities.into_iter().fold(text.to_owned(), |text, (entity, sign)| text.replace(entity, sign))
}
