"""Chapter 12b and the guide, on real servers. `PILLARS_STORES` names a folder with their programs."""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor

import nbformat
import pytest
from front_end import NOTEBOOKS
from nbclient import NotebookClient

pytestmark = [pytest.mark.full(part="chapters"), pytest.mark.alone]

GUIDE = NOTEBOOKS.parent / "docs/stores.md"
LIVE = ("LIVE: bool = false", "LIVE: bool = true")
TWICE = ("RUNS: usize = 10", "RUNS: usize = 2")
DEFINITIONS = ["parameters", "recording", "open-load"]
# The first and the last cell of an experiment, an edit that removes a cause, and the claim that must then fail.
WITHOUT_A_CAUSE = [
    ("etcd", "claims-etcd", ("relay.cut_matching(&address)", "relay.heal()"), "answers nothing"),
    ("etcd", "claims-etcd", ('"serializable": is_local', '"serializable": false'), "it goes on answering"),
    # The settings are swapped, since two runs with the same setting can differ by chance.
    ("etcd", "claims-pre-vote", ("= etcd(pre_vote)", "= etcd(!pre_vote)"), "far fewer writes"),
    ("failover", "claims-losses", ("|| link.cut()", "|| link.delay(0.0)"), "loses acknowledged writes"),
    ("failover", "claims-losses", ("add(&primary, number, waits)", "add(&primary, number, false)"), "none is lost"),
    ("isolation", "claims-isolation", ("level {level}", "level serializable"), "loses an update"),
    ("isolation", "claims-isolation", ("level {level}", "level read committed"), "loses an update"),
]


def chapter(*edits, first=None, last=None):
    cells = nbformat.read(NOTEBOOKS / "12b-real-systems.ipynb", 4).cells
    if first:
        ids = [cell.id for cell in cells]
        cells = [cells[ids.index(it)] for it in DEFINITIONS] + cells[ids.index(first) : ids.index(last) + 1]
    sources = [cell.source for cell in cells if cell.cell_type == "code"]
    for old, new in edits:
        assert any(old in source for source in sources), old
        sources = [source.replace(old, new) for source in sources]
    return sources


def run(sources):
    """The errors of these cells, and all else that they show."""
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(source) for source in sources])
    path = os.pathsep.join([os.environ.get("PILLARS_STORES", ""), os.environ["PATH"]])
    with tempfile.TemporaryDirectory() as folder:
        (pathlib.Path(folder) / "data").symlink_to(NOTEBOOKS / "data")
        client = NotebookClient(notebook, kernel_name="pillars", allow_errors=True, startup_timeout=600)
        client.execute(cwd=folder, env=os.environ | {"PATH": path})
    outputs = [output for cell in notebook.cells for output in cell.outputs]
    shown = "\n".join(it.get("text") or it.get("data", {}).get("text/plain", "") for it in outputs)
    return [it.evalue for it in outputs if it.output_type == "error"], shown


class Stores(unittest.TestCase):
    def test_the_verdicts_hold_in_every_run_on_a_busy_machine(self):
        for _ in range(os.cpu_count()):
            load = subprocess.Popen([sys.executable, "-c", "while True: pass"])
            self.addCleanup(load.wait)
            self.addCleanup(load.kill)
        # With a thousand transactions in a run, acknowledgements often overtake each other.
        errors, shown = run(chapter(LIVE, ("TRANSACTIONS: usize = 25", "TRANSACTIONS: usize = 250")))
        print(shown)
        self.assertEqual((errors, shown.count("✓")), ([], 13))

    def test_a_claim_fails_without_its_cause(self):
        def errors(case):
            first, last, edit, _ = case
            return run(chapter(LIVE, TWICE, edit, first=first, last=last))[0]

        with ThreadPoolExecutor(2) as pool:
            for case, said in zip(WITHOUT_A_CAUSE, pool.map(errors, WITHOUT_A_CAUSE), strict=True):
                self.assertTrue(said and "claim failed" in said[-1] and case[3] in said[-1], (case, said))

    def test_a_missing_program_gets_its_installation_command(self):
        cell = 'Server::new("a").installed_by(INSTALL).start("etcd-of-another-name");'
        errors, _ = run([*chapter(first="queue", last="queue"), cell])
        self.assertIn("install it with `micromamba install -c conda-forge etcd", errors[0])

    def test_the_guide_finds_what_it_says(self):
        errors, shown = run(re.findall(r"^```rust\n(.*?)\n```$", GUIDE.read_text(), re.DOTALL | re.MULTILINE))
        self.assertEqual((errors, shown.count("✓")), ([], 2))
        self.assertEqual(shown.count("Not linearizable"), 3, shown)
