"""The guide to experiments: in our kernel, in a cargo project, and in the stock evcxr kernel."""

import json
import os
import re
import shutil

import nbformat
import pytest
from jupyter_client.manager import run_kernel
from nbclient import NotebookClient
from nbformat.v4 import new_code_cell, new_notebook
from programs import ROOT, passes, pillars

GUIDE = ROOT / "docs/experiments.md"


def blocks(heading, language="rust"):
    section = GUIDE.read_text("utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]
    found = re.findall(rf"```{language}\n(.*?)```", section, re.DOTALL)
    return [re.sub(r'"[^"]*/pillars/src/', f'"{ROOT}/src/', block) for block in found]


def executed(kernel, *cells):
    notebook = new_notebook(cells=[new_code_cell(code) for code in cells])
    return NotebookClient(notebook, kernel_name=kernel, timeout=3600, startup_timeout=600).execute().cells


def shown(cell, form="text/html"):
    return "".join(output.get("data", {}).get(form, "") for output in cell.outputs)


@pytest.mark.run
def test_its_claims_hold_without_a_doubt(tmp_path):
    pillars("run", GUIDE, "--output-dir", tmp_path)
    cells = [it for it in nbformat.read(tmp_path / "experiments.ipynb", 4).cells if it.cell_type == "code"]
    assert not [cell.source for cell in cells if "? " in shown(cell, "text/plain")]
    assert all("<figure" in shown(cell) for cell in cells[1:-1])
    assert [len(block.splitlines()) <= 25 for block in blocks("Five lectures")] == [True] * 5


@pytest.mark.run
def test_help_leads_to_it_with_an_example_that_runs():
    with run_kernel(kernel_name="pillars") as client:
        replies = [client.execute_interactive(query, timeout=300) for query in ("?CAP", "?partition", "?split brain")]
    pages = [reply["content"]["payload"][0]["data"]["text/markdown"] for reply in replies]
    assert all("docs/experiments.md" in page.partition("\n")[0] for page in pages)
    assert "Scenario::partition" in pages[1]
    assert "“stale” goes" in shown(executed("pillars", re.search(r"(?s)```rust\n(.*?)```", pages[0])[1])[0])


@pytest.mark.polars
def test_results_over_time_are_a_data_frame():
    code = """let sums = alone.by_node().table().frame().lazy().select([col("stale").sum(), col("median").max()]);
        assert_eq!(Table::from(sums.collect()?).column("stale"), [alone.total().stale as f64]);"""
    executed("pillars", *blocks("A store"), *blocks("A partition"), code)


@pytest.mark.api
def test_its_test_passes_in_a_cargo_project(tmp_path):
    package = '[package]\nname = "own"\nedition = "2024"\n[lib]\npath = "lib.rs"\n[profile.dev]\ndebug = false\n'
    (tmp_path / "Cargo.toml").write_text(package + blocks("In a test", "toml")[0])
    (tmp_path / "lib.rs").touch()
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests/partition.rs").write_text(blocks("In a test")[0])
    shutil.copy(ROOT / "Cargo.lock", tmp_path)
    assert "1 passed" in passes("cargo", "test", "--manifest-path", tmp_path / "Cargo.toml", cwd=ROOT)


@pytest.mark.evcxr
def test_the_stock_kernel_draws_figures_tables_and_verdicts(tmp_path, monkeypatch):
    command = [os.environ["PILLARS_EVCXR"], "--control_file", "{connection_file}"]
    (tmp_path / "kernels/stock").mkdir(parents=True)
    (tmp_path / "kernels/stock/kernel.json").write_text(json.dumps({"argv": command, "display_name": "evcxr"}))
    monkeypatch.setenv("JUPYTER_PATH", str(tmp_path))

    queueing, quorum = (f"{{ {block} }}" for block in blocks("Five lectures")[:2])
    drawn = {
        queueing: 'alt="Chart: Time in the shop',
        quorum: 'alt="Figure of 2 panels: The witness',
        blocks("A partition")[0]: 'alt="Figure of 2 panels. Panel 1: Quorums of one',
        "majority.table()": "<table",
        "store(3, 1, 1).search().requests(2).run()": "✗",
        'LiveView::of("Majorities", &store(3, 2, 2), &cut).play();': "pillars-live-",
    }
    public = re.sub(r"(?m)^(?=fn |const )", "pub ", blocks("A store")[0])
    store = f"mod own {{ use pillars::prelude::*; {public} }} use own::*;"
    cells = executed("stock", ":opt 0", *blocks("In evcxr", "text"), store, *drawn)
    for cell in cells[-len(drawn) :]:
        assert drawn[cell.source] in shown(cell), cell.source
