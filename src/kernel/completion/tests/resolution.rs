//! The rules of name resolution, on a small crate.

use super::*;

const FILES: [(&str, &str); 6] = [
    (
        "lib.rs",
        "pub mod a; pub mod prelude; #[path = \"elsewhere/file.rs\"] pub mod b; mod blocks;
         #[cfg(test)] pub mod tests { pub fn of_tests() {} }
         #[doc(hidden)] pub mod old { pub use crate::a::{Same as Older, *}; }
         #[doc(hidden)] pub mod drawing { pub struct Shown; pub struct Unshown; }",
    ),
    (
        "a.rs",
        "//! The first.
         mod inner;
         pub use self::inner::{*, Long as Short};
         pub use crate::b::{self as sibling, *};
         /// Of a.
         pub struct Same { pub open: u8, #[doc(hidden)] pub secret: u8, closed: u8 }",
    ),
    (
        "a/inner.rs",
        "use super::*;
         /// Renamed.
         pub enum Long { One { size: u8 }, #[doc(hidden)] Two }
         pub(crate) fn restricted() {}
         impl Same { pub const MOST: u8 = 1; pub fn of_a(&self) {} #[cfg(test)] pub fn test(&self) {} }",
    ),
    ("elsewhere/file.rs", "pub use crate::a::*;\n/// Of b.\npub struct Same;\npub type Alias = super::a::Same;"),
    (
        "blocks.rs",
        "use crate::{a, b::Same};
         impl Same { pub fn of_b(&self) {} }
         #[doc(hidden)] impl a::Same { pub fn hidden(&self) { self.of_a(); } }",
    ),
    ("prelude.rs", "pub use crate::{a::Same, drawing::Shown}; #[doc(hidden)] pub use crate::old::Older;"),
];

fn small() -> RustAssistant {
    RustAssistant { library: library_of(&FILES).into(), ..with(Session::default(), vec![]) }
}

#[test]
fn a_path_offers_exactly_its_public_names() {
    let small = small();
    for (code, expected) in [
        ("pillars::", "a b prelude"),
        ("pillars::a::", "Alias Long Same Short sibling"),
        ("pillars::old::", "Alias Long Same Short sibling"),
        ("pillars::a::sibling::Same::", "of_b"),
        ("Same::", "MOST of_a"),
        ("Older::", "MOST of_a"),
        ("Alias::", "MOST of_a"),
        ("pillars::b::Short::", "One"),
        ("use pillars::b::Same;\nSame::", "of_b"),
        ("use pillars::b::*;\nSame::", "of_b"),
        ("use other::Same;\nSame::", ""),
        ("struct Same;\nSame::", ""),
        ("Old", ""),
        ("Shor", ""),
        ("Show", "Shown"),
        ("use pillars::a::*;\nShor", "Short"),
        ("use pillars::a::Long as Longer;\nLon", "Longer"),
    ] {
        assert_eq!(offered(&small, code).join(" "), expected, "{code}");
    }
}

#[test]
fn a_page_has_the_import_the_members_and_the_namesakes() {
    let small = small();
    let same = "pub struct Same\n\nOf a.\n\nFields:\n  open: u8\n\nConstants:\n  const MOST: u8\n\n\
                Methods:\n  fn of_a(&self)";
    let other = "Other items with this name:\n  pillars::b::Same – Of b.";
    for (name, expected) in [
        ("Same", &*format!("{same}\n\n{other}")),
        ("Older", same),
        ("b::Same::of_b", "use pillars::b::Same;\n\n// Same::of_b\npub fn of_b(&self)"),
        ("Long::One::size", "use pillars::a::Long;\n\n// One::size\nsize: u8"),
    ] {
        assert_eq!(help(&small, name), expected);
    }
    for name in ["secret", "closed", "hidden", "restricted", "of_tests", "Two", "Olde", "Unshown"] {
        assert!(help(&small, name).starts_with("there is no description"), "{name}");
    }
}
