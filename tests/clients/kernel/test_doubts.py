"""Doubts reach the reader once, and `pillars check --seeds` names the claims that hold by luck."""

import os
import re
import subprocess

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_notebook
from nbgrader.utils import determine_grade
from programs import ROOT, pillars

WAIT = "fn wait(load: f64) -> Estimate { Queue::mm1(load, 1.0).simulate(Trials::runs(10)).wait }"
SWEEP = 'let loads = sweep("load", &[0.5, 1.1, 1.2]).measured("simulated", wait);'
TAKEN = """use pillars::tools::doubt::with_doubts;
let (_, doubts) = with_doubts(|| Queue::mm1(1.1, 1.0).simulate(Trials::runs(10)));
claim("The overload is noticed.", doubts.len() == 1);"""
RARE = "Queue::mm1(0.8, 1.0).capacity(70).simulate(Trials::new(10, 40_000)).lost"


def written(folder, *cells):
    path = folder / "lecture.ipynb"
    nbformat.write(new_notebook(cells=[new_code_cell(code) for code in cells]), path)
    return path


def executed(path, *options):
    pillars("run", "--in-place", path, *options)
    return nbformat.read(path, 4).cells


def text(cell):
    return "\n".join(it.get("text") or it.get("data", {}).get("text/plain", "") for it in cell.outputs)


def test_a_cell_shows_each_cause_once(tmp_path):
    cells = {
        WAIT: 0,
        "assert!(wait(1.1).mean < wait(1.2).mean);": 1,
        "wait(0.5)": 0,
        "let result = Queue::mm1(1.1, 1.0).simulate(Trials::runs(10)); result.table()": 1,
        "result": 1,
        SWEEP: 1,
        'loads.chart("wait")': 1,
        'sweep("load", &[1.1]).measured("simulated", wait).chart("wait")': 1,
        "std::thread::spawn(|| wait(1.1).mean).join().unwrap()": 1,
        'claim("It is short.", wait(1.1).mean < 1.0);': 1,
    }
    ran = executed(written(tmp_path, *cells), "--allow-errors")
    assert {cell.source: text(cell).count("no steady state") for cell in ran} == cells

    ran[1].metadata.nbgrader = {"grade": True, "solution": False, "points": 2}
    assert determine_grade(ran[1]) == (2, 2)


def test_a_doubt_has_a_line_of_its_own_below_a_chart(tmp_path):
    chart = executed(written(tmp_path, WAIT, SWEEP, 'loads.chart("wait")'))[-1]
    caption = chart.outputs[0].data["text/html"].partition("<figcaption")[2]
    before, _, doubt = caption.partition("<br><b>?</b> ")
    assert "intervals." in before and "Unreliable values are drawn hollow" in before
    assert doubt.startswith("At load")


def test_a_slider_shows_a_doubt_only_where_it_applies(tmp_path):
    cells = [f'explore(choice("load", [0.5, 1.1]).at({load}), |load| wait(load).mean);' for load in (0.5, 1.1)]
    ran = executed(written(tmp_path, WAIT, *cells))[1:]
    assert [text(cell).count("no steady state") for cell in ran] == [0, 1]


def test_a_sweep_in_parts_keeps_its_doubts(tmp_path):
    path = written(tmp_path, WAIT, SWEEP, "loads")
    for index in "01":
        pillars("run", path, "--parts", tmp_path / "parts", "--index", index, "--of", "2")
    assert "? At load = 1.1, 1.2: " in text(executed(path, "--parts", tmp_path / "parts")[-1])


def test_the_examples_of_the_guide_show_what_it_says(tmp_path):
    page = (ROOT / "docs/experiments.md").read_text("utf-8")
    guide = page.split("\n## Warnings about estimates\n")[1].split("\n## ")[0]
    examples = re.findall(r"```rust\n(.*?)```", guide, re.DOTALL)
    doubted, accepted, taken, rare = executed(written(tmp_path, *examples, TAKEN, RARE))
    assert re.search(r"> \*\*\?\*\* (.*)", guide)[1] in text(doubted)
    assert "steady" not in text(accepted) + text(taken)
    assert "4.8e-5" in text(rare)


def with_seeds(folder, *cells):
    path = written(folder, *cells)
    saved = path.read_bytes()
    command = [os.environ["PILLARS_PROGRAM"], "check", "--seeds", "2", path]
    ran = subprocess.run(command, capture_output=True, text=True, check=False)
    assert path.read_bytes() == saved
    return ran.returncode, ran.stdout + ran.stderr


@pytest.mark.parametrize("seed", ["const SEED: u64 = 1_0;", "// é\nlet SEED = 0xa_u64;", "static SEED: u64\n= 2 * 5;"])
def test_each_lucky_claim_is_named(tmp_path, seed):
    claims = 'claims(|| { claim("Even.", SEED % 2 == 0); claim("Sure.", SEED > 0); claim("Ten.", SEED == 10); });'
    status, said = with_seeds(tmp_path, seed, claims + "clear_output(false);", "assert!(SEED < 12);")
    assert status == 1
    assert "“Even.” fails with 1 of 2" in said
    assert "“Ten.” fails with 2 of 2" in said
    assert "an error ends the run with 1 of 2" in said
    assert "Sure." not in said


def test_a_seed_may_be_used_in_a_loaded_file(tmp_path):
    (tmp_path / "coin.rs").write_text("fn is_even() -> bool { SEED % 2 == 0 }")
    _, said = with_seeds(tmp_path, "const SEED: u64 = 2;", ":load coin.rs", 'claim("Even.", is_even());')
    assert "“Even.” fails with 1 of 2" in said


def test_outputs_may_differ_with_the_seed(tmp_path):
    status, said = with_seeds(tmp_path, "const SEED: u64 = 1;", 'claim("Sure.", SEED > 0); SEED')
    assert status == 0
    assert "its claim holds with 2 other seeds" in said


@pytest.mark.parametrize("code", ["// const SEED: u64 = 1;", 'const SEED: u64 = 1; claim("SEED", true);'])
def test_a_notebook_without_a_seed_in_use_does_not_pass(tmp_path, code):
    status, said = with_seeds(tmp_path, code)
    assert status == 1
    assert "not varied, because" in said
