"""Each kind of break is found in a small library, and no harmless change is."""

import os
import pathlib
import subprocess
import tempfile
import unittest

import pytest
from surface import Surface, breaks

pytestmark = pytest.mark.api

# The items are in another crate than their paths, as the models are.
OUTER = "pub mod prelude { pub use inner::shapes::*; }"
INNER = """pub mod shapes {
    #[derive(Clone)] pub enum Closed { A, B { size: u8 } }
    #[non_exhaustive] pub enum Open { C }
    pub struct Point { pub x: f64 }
    pub struct Private { pub y: f64, z: u8 }
    impl Private { pub fn new(routes: &[&[f64]]) -> Point { loop {} } }
    pub trait Actor { fn start(&self); }
    pub const LIMIT: u32 = 1;
    pub mod run { pub fn step() {} }
    pub fn run(times: u8) {}
    mod aliases { pub mod old { pub use crate::shapes::Actor as OldNode; } }
    pub use aliases::old::*;
}"""

BREAKING = [
    ("A, B", "A, New, B", "list of variants of outer::prelude::Closed has changed"),
    ("size: u8", "size: u8, more: u8", "list of fields of outer::prelude::Closed::B has changed"),
    ("pub x: f64", "pub x: f64, pub w: f64", "list of fields of outer::prelude::Point has changed"),
    ("pub x: f64", "pub x: f64, w: f64", "list of fields of outer::prelude::Point is gone"),
    ("pub enum Closed", "#[non_exhaustive] pub enum Closed", "list of variants of outer::prelude::Closed is gone"),
    ("{ C }", "{ D }", "outer::prelude::Open::C is gone"),
    ("pub y: f64", "pub y: f32", "the type of outer::prelude::Private.y has changed"),
    ("&[&[f64]]", "&[impl AsRef<[f64]>]", "the signature of outer::prelude::Private::new has changed"),
    ("-> Point", "-> Open", "the signature of outer::prelude::Private::new has changed"),
    ("fn start(&self);", "fn start(&self); fn stop(&self);", "implementation of outer::prelude::Actor needs"),
    ("#[derive(Clone)]", "", "outer::prelude::Closed as core::clone::Clone is gone"),
    ("z: u8", "z: std::rc::Rc<u8>", "outer::prelude::Private as core::marker::Send is gone"),
    ("times: u8", "times: u16", "the signature of outer::prelude::run() has changed"),
    ("pub fn step", "fn step", "outer::prelude::run::step() is gone"),
    ("as OldNode", "as Other", "outer::prelude::OldNode is gone"),
    ("pub const LIMIT", "const LIMIT", "outer::prelude::LIMIT is gone"),
    ("pub const", "pub enum New { E } pub const", "outer::prelude::New is new, and needs #[non_exhaustive]"),
]

HARMLESS = [
    ("{ C }", "{ C, D }"),
    ("z: u8", "z: u8, pub w: u8"),
    ("routes:", "rows:"),
    ("pub fn new", "pub fn more() {} pub const fn new"),
    ("fn start(&self);", "fn start(&self); fn stop(&self) {}"),
    ("pub struct Point { pub x: f64 }", "mod moved { pub struct Point { pub x: f64 } } pub use moved::Point;"),
    ("pub struct Point { pub x: f64 }", "pub struct Place { pub x: f64 } pub use self::Place as Point;"),
    ("pub enum Open { C }", "pub enum Kind { C } pub type Open = Kind;"),
]


def surface(inner: str) -> Surface:
    with tempfile.TemporaryDirectory() as folder:
        for name, text in [("inner", inner), ("outer", OUTER)]:
            file = pathlib.Path(folder, f"{name}.rs")
            file.write_text(text)
            common = [file, "--edition=2024", "--crate-type=lib", "--cap-lints=allow", "--out-dir", folder]
            common += ["-L", folder, "--extern=inner"] if name == "outer" else []
            subprocess.run(["rustc", *common, "--emit=metadata"], check=True)
            env = os.environ | {"RUSTC_BOOTSTRAP": "1"}
            subprocess.run(["rustdoc", *common, "-Zunstable-options", "--output-format=json"], env=env, check=True)
        return Surface(pathlib.Path(folder), "outer")


class Changes(unittest.TestCase):
    before = surface(INNER)

    def found(self, old: str, new: str) -> str:
        self.assertEqual(INNER.count(old), 1)
        return "\n".join(breaks(self.before, surface(INNER.replace(old, new))))

    def test_breaks_are_named(self) -> None:
        for old, new, words in BREAKING:
            with self.subTest(new):
                self.assertIn(words, self.found(old, new))

    def test_additions_and_moves_pass(self) -> None:
        for old, new in HARMLESS:
            with self.subTest(new):
                self.assertEqual(self.found(old, new), "")
