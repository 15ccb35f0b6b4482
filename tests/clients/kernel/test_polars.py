"""Cells that use polars: attached without a word of the reader's, and only where it is used."""

import os
import pathlib
import re
import tempfile
import unittest
from typing import Any

import pytest
from jupyter_client.manager import start_new_kernel

pytestmark = pytest.mark.full(part="library")

GUIDE = pathlib.Path(__file__).parents[3] / "docs/reference.md"


class Polars(unittest.TestCase):
    manager: Any
    client: Any
    folder: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = pathlib.Path(folder.name)
        cls.manager, cls.client = start_new_kernel(kernel_name="pillars", cwd=folder.name, env={**os.environ})

    @classmethod
    def tearDownClass(cls) -> None:
        cls.client.stop_channels()
        cls.manager.shutdown_kernel(now=True)

    def run_cell(self, code: str) -> tuple[dict[str, Any], list[dict[str, Any]]]:
        messages: list[dict[str, Any]] = []
        reply = self.client.execute_interactive(code, output_hook=messages.append, timeout=1800, allow_stdin=False)
        kept = [m for m in messages if m["msg_type"] not in ("status", "execute_input")]
        return reply["content"], kept

    def value(self, code: str) -> str:
        reply, messages = self.run_cell(code)
        self.assertEqual(reply["status"], "ok", reply)
        return messages[-1]["content"]["data"]["text/plain"]

    def test_its_names_need_no_use(self) -> None:
        self.value('let frame = df!("queue" => ["a", "b", "a"], "wait" => [1.0, 2.0, 4.0])?; frame.height()')
        query = (
            'frame.clone().lazy().group_by([col("queue")]).agg([col("wait").mean()]).sort(["queue"], Default::default())'
            ".collect()?"
        )
        self.assertEqual(self.value(query), "queue   wait\n─────  ─────\na      2.500\nb      2.000")
        self.assertEqual(self.value("polars::prelude::DataFrame::default().height()"), "0")
        self.assertEqual(self.value("use polars::prelude::*;\nlit(1).to_string()"), '"dyn int: 1"')

    def test_frames_columns_and_series_are_shown_as_tables(self) -> None:
        self.run_cell('let shown = df!("a" => [1])?;')
        for code in ("shown.clone()", "&shown", 'shown["a"].clone()', 'Series::new("s".into(), [1.5])'):
            for wrapped, kind in ((code, "execute_result"), (f"display({code});", "display_data")):
                with self.subTest(wrapped):
                    _, (message,) = self.run_cell(wrapped)
                    self.assertEqual(message["msg_type"], kind)
                    self.assertIn("<table", message["content"]["data"]["text/html"])

    def test_tables_and_frames_turn_into_each_other(self) -> None:
        self.assertEqual(self.value('Table::new("").numbers("n", &[1.0, 2.0]).frame().height()'), "2")
        self.assertEqual(self.value('Table::from(df!("n" => [1i64, 2])?).caption("both").column("n")'), "[1.0, 2.0]")
        self.run_cell('Table::new("").counts("n", &[7]).write_parquet("n.parquet")?;')
        self.assertEqual(self.value('Table::read_parquet("n.parquet")?.column("n")'), "[7.0]")

    def test_a_frame_serves_where_a_table_or_a_rich_value_is_expected(self) -> None:
        self.run_cell(
            'fn text(value: impl Rich) -> String { value.bundle().text("text/plain").unwrap().to_owned() }\n'
            "fn of_dyn(value: &dyn Rich) -> String { text(value) }\n"
            "fn of_first<T: Rich>(values: &[T]) -> String { text(&values[0]) }\n"
            "fn of_table(value: impl Into<Table>) -> String { text(value.into()) }\n"
            "fn drawn<R: Rich>(draw: impl Fn() -> R) -> String { text(draw()) }\n"
            "fn show<T: Rich>(value: T) -> String { text(value) }\n"
            "fn same<T: Rich>(value: T) -> T { value }"
        )
        self.run_cell('let waits = df!("n" => [1])?; let many = vec![waits.clone()];')
        self.run_cell('fn made() -> DataFrame { df!("n" => [1]).unwrap() }')
        for code in (
            "let table: Table = waits.clone().into(); text(table)",
            "text(waits.clone())",
            "text(&waits)",
            'text(&waits["n"])',
            'text(Series::new("n".into(), [1]))',
            "text(made())",
            "of_dyn(&waits)",
            "of_first(&many)",
            "of_first(&[made(), made()])",
            "of_table(waits.clone())",
            "let all: Vec<Box<dyn Rich>> = vec![Box::new(made()), Box::new(made())]; text(&all[1])",
            "let tables: Vec<Table> = many.iter().cloned().map(Into::into).collect(); text(&tables[0])",
            "fn report() -> impl Rich { made() }\ntext(report())",
            "text(same(waits.clone()).head(Some(1)))",
            "show::<DataFrame>(made())",
            "show::<&DataFrame>(&waits)",
            "many.iter().cloned().map(show::<DataFrame>).collect::<String>()",
            "drawn(|| made())",
            "drawn(made)",
        ):
            with self.subTest(code):
                self.assertEqual(self.value(code), '"n\\n─\\n1"')
        self.assertEqual(self.value("(waits.height(), many.len())"), "(1, 1)", "a reference has moved nothing")
        reply, _ = self.run_cell('text(&waits);\nlet wrong: i32 = "one";')
        self.assertRegex(reply["evalue"], r"^mismatched types \[E0308\] \(cell \d+, line 2\)$")
        # The expression at fault is in another cell, where it cannot be wrapped.
        self.run_cell("macro_rules! table { ($frame:expr) => {{ let table: Table = $frame.into(); table }} }")
        reply, _ = self.run_cell("table!(made()).rows()")
        self.assertTrue(reply["status"] == "ok" or "From<" in reply["evalue"], reply)
        self.assertNotIn("stand_in", "".join(reply.get("traceback", [])))

    def test_functions_and_types_of_the_readers_hold_frames(self) -> None:
        self.run_cell("struct Log { frame: DataFrame }\nimpl Log { fn rows(&self) -> usize { self.frame.height() } }")
        self.run_cell('let log = Log { frame: df!("n" => [1, 2, 3])? };')
        self.assertEqual(self.value("log.rows()"), "3")
        self.assertEqual(self.value("log.frame.clone().lazy().collect()?.width()"), "1")

    def test_frames_come_back_after_a_crash(self) -> None:
        self.run_cell('let kept = df!("n" => [1, 2, 3])?;')
        reply, _ = self.run_cell("std::process::abort();")
        self.assertEqual(reply["ename"], "Crashed")
        self.assertEqual(self.value("kept.height()"), "3")

    def test_files_are_read_as_people_analyse_them(self) -> None:
        (self.folder / "log.csv").write_text("at,ms\n2026-01-31,12.5\n2026-02-01,20.25\n2026-02-01,7\n")
        scan = 'LazyCsvReader::new("log.csv".into()).with_try_parse_dates(true).finish()?'
        self.assertEqual(self.value(f'{scan}.collect()?.column("at")?.dtype().to_string()'), '"date"')
        by_month = (
            f'{scan}.group_by([col("at").dt().month().alias("month")]).agg([col("ms").max().round(0, RoundMode::HalfToEven)])'
            '.sort(["month"], Default::default()).collect()?'
        )
        self.assertRegex(self.value(by_month), r"month  ms\n─+  ─+\n +1  12\n +2  20")
        rest = (
            f'{scan}.filter(col("ms").is_in(lit(Series::new("".into(), [7.0, 12.5])).implode(false), false))'
            '.select([col("ms").cum_sum(false)]).collect()?.height()'
        )
        self.assertEqual(self.value(rest), "2")

    def test_the_analysis_of_the_guide(self) -> None:
        """The cells of docs/reference.md, with a log as a spreadsheet saves it."""
        (self.folder / "servers.csv").write_text("server,region\na,north\nb,south\nc,south\n")
        row = "02.03.2026 09:{:02}:{:02};{};{},5"
        rows = [row.format(at // 60, at % 60, "abc"[at % 3], at % 4) for at in range(600)]
        (self.folder / "requests.csv").write_text("\n".join(["Requests;;", "came;server;worked", *rows, "n/a;;"]))
        cells = re.findall(r"^```rust\n(.*?)\n```$", GUIDE.read_text(), re.DOTALL | re.MULTILINE)
        (saving,) = [cell for cell in cells if ".save(" in cell]
        shown = [self.value(cell) for cell in cells if cell != saving]
        self.assertEqual(self.run_cell(saving)[0]["status"], "ok")
        self.assertRegex(shown[0], r"south +400 ")
        self.assertIn("600 values", shown[1])
        self.assertIn("<svg", (self.folder / "slowest.svg").read_text())

    def test_dep_uses_what_is_compiled_ahead(self) -> None:
        _, (told,) = self.run_cell(':dep polars = { version = "0.55", features = ["lazy", "csv"] }')
        self.assertRegex(told["content"]["data"]["text/plain"], r"^polars 0\.55\.\d+ is ready$")
        self.assertEqual(self.value("use polars::prelude::*;\nDataFrame::default().width()"), "0")

    def test_names_that_others_have_too_are_of_polars_where_nothing_else_fits(self) -> None:
        self.run_cell(":clear")
        self.run_cell(
            "fn newest() -> SortMultipleOptions { SortMultipleOptions::default().with_order_descending(true) }"
        )
        self.assertEqual(self.value("newest().descending"), "[true]")
        self.assertEqual(self.value("JoinArgs::new(JoinType::Inner).how == JoinType::Inner"), "true")
        reply, _ = self.run_cell("Duration::from_secs(1)")
        self.assertIn("use std::time::Duration", "\n".join(reply["traceback"]))

    def test_cells_without_it_are_compiled_without_it(self) -> None:
        self.run_cell("let mean = 1.0; let sum = 2.0;")
        self.run_cell(":timing")
        _, messages = self.run_cell("mean + sum")
        self.run_cell(":timing")
        text = "".join(m["content"].get("text", "") for m in messages)
        self.assertTrue(re.search("by one run of rustc|from the cache", text), text)
