"""A parameter from papermill acts as an edit of the cell tagged `parameters`."""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

import nbformat
import papermill  # before the module that it imports itself

PYTHON_CODE = Path(__file__).parents[3] / "src/python"
sys.path.insert(0, str(PYTHON_CODE))
from pillars_kernel.papermill import ParameterError

# A definition of `it`, a new value, and the type and the value that `it` then has.
VALUES: list[tuple[str, Any, str]] = [
    ("let it = 0.5;", 1, "f64 1.0"),
    ("let it = 1e-3;", 1e-7, "f64 1e-7"),
    ("let it = -1_000;", 7, "i32 7"),
    ("let it = 0xFF_u64;", 8, "u64 8"),
    ("let it = 1.0 / 3.0;", 1, "f64 1.0"),
    ("let it = 1.0_f32 / 3.0;", float("inf"), "f32 inf"),
    ("let it = 2 * 3;", 7, "i32 7"),
    ("let it = 0.5;", "{ it * 3.0 }", "f64 1.5"),
    ("let it: u8 = 2;", "{ it.pow(3) }", "u8 8"),
    ("let it = 3 as u8;", "2 * 100", "u8 200"),
    ("let it = 2.0_f64.sqrt();", 1, "f64 1.0"),
    ('let it = "ab".len();', 7, "usize 7"),
    ("let it = true;", "false", "bool false"),
    ("let it = ';';", "'", "char '\\''"),
    ('let it = "a;//b";', 7, '&str "7"'),
    ('let it = String::from("a");', "f(b)", 'String "f(b)"'),
    ('let it = format!("{}", 1);', "b", 'String "b"'),
    ('let it: String = "a".into();', "b", 'String "b"'),
    ('let it = std::path::PathBuf::from("a");', "b/c (1).csv", 'PathBuf "b/c (1).csv"'),
    ('let it: std::path::PathBuf = "a".into();', 'std::path::PathBuf::from("b")', 'PathBuf "b"'),
    ('let it = std::path::Path::new("a");', "b", '&Path "b"'),
    ('let it = std::env::temp_dir().join("a");', "b.csv", 'PathBuf "b.csv"'),
    ('let it: std::net::Ipv4Addr = "127.0.0.1".parse()?;', "127.0.0.2", "Ipv4Addr 127.0.0.2"),
    ("let it = std::time::Duration::from_secs(1);", "std::time::Duration::from_secs(2)", "Duration 2s"),
    ("let it = [0.5, 0.8];", [1, 2, 3], "[f64; 3] [1.0, 2.0, 3.0]"),
    ("let it = [0.5; 4];", [], "[f64; 0] []"),
    ("let it = [0.5_f32.sqrt()];", [1, 2], "[f32; 2] [1.0, 2.0]"),
    ("let it = &[1, 2u8];", [1], "&[u8; 1] [1]"),
    ("let it = vec![1.0, 2.5];", [1], "Vec<f64> [1.0]"),
    ("let it = vec![1.0];", [], "Vec<f64> []"),
    ("let it = (1..3_u8).collect::<Vec<_>>();", [5], "Vec<u8> [5]"),
    ("let it: Vec<_> = vec![0.5];", [1], "Vec<f64> [1.0]"),
    ('let it = (1, 0.5, "a");', [2, 1, "b"], '(i32, f64, &str) (2, 1.0, "b")'),
    ("let it = Some(0.5);", None, "Option<f64> None"),
    ("let it = None;", 0.5, "Option<f64> Some(0.5)"),
    ("let (_, mut it) = (1, 0.5);", 2, "f64 2.0"),
    ("let it = 1.0; let it = it * 2.0;", 3, "f64 6.0"),
    ("type Seconds = f64;\nlet it: Seconds = 1.0;", 2, "f64 2.0"),
    ("/* let it = 1; */ let it: [u8; 1] = [\n    1, // one;\n];", [2, 3], "[u8; 2] [2, 3]"),
]


class Parameters(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.given, self.out = Path(folder.name) / "in.ipynb", Path(folder.name) / "out.ipynb"

    def write(self, *codes: str, tags: tuple[str, ...] = ("parameters",)) -> None:
        cells = [nbformat.v4.new_code_cell(code) for code in codes]
        cells[0].metadata["tags"] = list(tags)
        kernelspec = {"name": "pillars", "display_name": "Rust", "language": "rust"}
        nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata={"kernelspec": kernelspec}), self.given)

    def printed(self, notebook: Path, **parameters: Any) -> str:
        ran = papermill.execute_notebook(notebook, self.out, parameters, progress_bar=False)
        outputs = [output for cell in ran.cells for output in cell.outputs]
        return "".join(output.get("text") or output.data["text/plain"] for output in outputs)

    def test_derived_values_follow_and_the_defaults_never_run(self) -> None:
        self.write(
            ":env UNIT=s\n#![allow(unused)]\npub const SEED: u64 = 1;\nconst TWICE: u64 = 2 * SEED;\n"
            'fn other() -> f64 { let load = 0.1; load }\nlet load = 0.5; let rate = load * 4.0;\nprintln!("{load}")',
            "(rate, TWICE, other(), EXTRA)",
        )
        self.assertEqual(self.printed(self.given, load=0.9, SEED=7, EXTRA="a"), '0.9\n(3.6, 14, 0.1, "a")')
        # The result can be run with other parameters, and then has its defaults again.
        self.assertEqual(self.printed(self.out, SEED=2, EXTRA=1), "0.5\n(2.0, 4, 0.1, 1)")

    def test_an_open_type_stays_open(self) -> None:
        self.write(
            "let servers = 4;\nlet spare = servers / 2;\nlet most = Some(1);\nlet share = 0.5;",
            "(vec![0; servers].len(), vec![0; spare].len(), most.unwrap_or(usize::MIN), share + 1_f32)",
        )
        self.assertEqual(self.printed(self.given, servers=8, most=None, share=1), "(8, 4, 0, 2.0)")

    def test_a_value_keeps_its_type(self) -> None:
        self.write(
            "\n".join(before.replace(" it", f" it{at}") for at, (before, _, _) in enumerate(VALUES)),
            "\n".join(
                f'println!("{{}} {{it{at}:?}}", std::any::type_name_of_val(&it{at}));' for at in range(len(VALUES))
            ),
        )
        values = {f"it{at}": value for at, (_, value, _) in enumerate(VALUES)}
        values |= {name: value.replace("{ it", f"{{ {name}") for name, value in values.items() if type(value) is str}
        printed = self.printed(self.given, **values)
        self.assertEqual(re.sub(r"\w+::", "", printed).splitlines(), [expected for _, _, expected in VALUES])

    def test_what_cannot_be_converted_gets_a_sentence(self) -> None:
        for before, value, words in [
            ("let it = 4;", 0.5, "0.5 is not an integer"),
            ("let it = 0.5;", "1 / 3", "'1 / 3' is not a floating-point number"),
            ("const it: u8 = 4;", 256, "256 is not a value of type u8"),
            ("let it: Option<u8> = Some(4);", -1, "-1 is not a value of type u8"),
            ("let it = Duration::from_secs(1);", 2, "2 is not a value of type Duration: write it as a Rust expression"),
            ("let it = f();", {"a": 1}, "cannot be converted"),
            ("let (it, other) = f();", 1, "it has no value of its own"),
        ]:
            with self.subTest(before), self.assertRaisesRegex(ParameterError, f"^parameter it: .*{words}"):
                self.write(before)
                papermill.execute_notebook(self.given, self.out, {"it": value}, prepare_only=True)

    def test_the_command_line_shows_only_that_sentence(self) -> None:
        self.write("let servers = 4;")
        program = "import papermill.cli, pillars_kernel.papermill; papermill.cli.papermill()"
        words = [sys.executable, "-c", program, str(self.given), str(self.out), "-p", "servers", "0.5"]
        ran = subprocess.run(
            words, env={**os.environ, "PYTHONPATH": str(PYTHON_CODE)}, capture_output=True, text=True, check=False
        )
        self.assertEqual(
            (ran.returncode, ran.stderr.splitlines()[-1]), (1, "Error: parameter servers: 0.5 is not an integer")
        )
        self.assertNotIn("Traceback", ran.stderr)

    def test_inspection_lists_parameters_and_leaves_nothing_for_the_next_notebook(self) -> None:
        self.write("const SEED: u64 = 1917; // of all streams\nlet load = 0.5;\nlet plan = f();")
        found = [tuple(parameter.values()) for parameter in papermill.inspect_notebook(self.given).values()]
        self.assertEqual(
            found, [("SEED", "u64", "1917", "of all streams"), ("load", "f64", "0.5", ""), ("plan", "None", "f()", "")]
        )
        self.write("SEED", tags=())
        prepared = papermill.execute_notebook(self.given, self.out, {"SEED": 7}, prepare_only=True)
        self.assertEqual(prepared.cells[0].source, "// Parameters\nconst SEED: i64 = 7;\n")
