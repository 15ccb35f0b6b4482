//! An output in several formats.

use base64::{Engine, engine::general_purpose::STANDARD};
use serde_json::{Map, Value, json};

/// An output in several formats, identified by their MIME types. The front end shows the richest
/// format that it supports.
///
/// ```
/// # use pillars::prelude::*;
/// display(Bundle::plain("1/2").with("text/latex", r"$\frac{1}{2}$"));
/// ```
#[derive(Clone, Debug, Default)]
pub struct Bundle {
    #[doc(hidden)]
    pub data: Map<String, Value>,
    #[doc(hidden)]
    pub metadata: Map<String, Value>,
}

impl Bundle {
    /// Creates an output with its `text/plain` format, which every output must have.
    pub fn plain(text: impl Into<String>) -> Self {
        Self::default().with("text/plain", text)
    }

    /// Adds a text format such as `text/html`, `text/markdown`, `text/latex` or `image/svg+xml`. If
    /// `mime` ends in `json`, the text is sent as a JSON value.
    pub fn with(mut self, mime: &str, text: impl Into<String>) -> Self {
        let text = text.into();
        let json = mime.ends_with("json").then(|| serde_json::from_str(&text).ok()).flatten();
        self.data.insert(mime.to_owned(), json.unwrap_or(Value::String(text)));
        self
    }

    /// Adds a PNG image. `width` and `height` are its size on the page, in pixels; the image itself
    /// may have more pixels, for sharp print.
    pub fn with_png(mut self, png: &[u8], width: u32, height: u32) -> Self {
        self.data.insert("image/png".to_owned(), Value::String(STANDARD.encode(png)));
        self.metadata.insert("image/png".to_owned(), json!({ "width": width, "height": height }));
        self
    }

    /// Adds an entry to the output's metadata, which notebooks save but do not show.
    #[doc(hidden)]
    pub fn with_metadata(mut self, name: &str, value: Value) -> Self {
        self.metadata.insert(name.to_owned(), value);
        self
    }

    /// Whether there is nothing to show.
    #[doc(hidden)]
    pub fn is_empty(&self) -> bool {
        self.data.is_empty()
    }

    /// Returns whether the output has a format with this MIME type.
    pub fn has(&self, mime: &str) -> bool {
        self.data.contains_key(mime)
    }

    /// Returns the content of a text format, or `None` if the output does not have it.
    pub fn text(&self, mime: &str) -> Option<&str> {
        self.data.get(mime).and_then(Value::as_str)
    }
}
