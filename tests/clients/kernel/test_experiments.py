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
FURTHER = ROOT / "tests/clients/kernel/experiments.md"

# Experiments that combine settings which the guide only lists. They use its store.
COMBINATIONS = {
    "priority classes in a rush hour": """
        let day = Arrivals::schedule(&[(0.25, 120.0), (0.75, 60.0), (0.25, 300.0)]);
        let shop = Simulation::run(Trials::runs(200).seed(SEED), |sim| {
            sim.observe(0.0..480.0);
            let clerk = sim.resource("clerk", 1);
            for (class, priority) in [("urgent", 0), ("ordinary", 1)] {
                sim.arrivals_by(class, day.clone(), async move || {
                    clerk.serve(sim.exponential("work", 1.0)).priority(priority).await;
                });
            }
        });
        let tail = |class| shop.time_quantile(class, 0.95).mean;
        claim("Ordinary customers bear the rush.", tail("ordinary") > 4.0 * tail("urgent"));""",
    "a witness in a third region": """
        let delays = [[0.0, 6.0, 35.0], [6.0, 0.0, 40.0], [35.0, 40.0, 0.0]];
        let spread = Scenario::nodes(3)
            .latency(Distribution::exponential(0.2))
            .region_delays(&[&[0], &[1], &[2]], &delays)
            .clients(2)
            .arrivals(Arrivals::poisson(0.2))
            .retries(Backoff::constant(1.0, 2))
            .failover()
            .crash(1, 1000.0..2000.0)
            .until(3000.0);
        let results = store(3, 2, 2).simulate(&spread, runs());
        let median = |period| results.nodes(&[0]).during(period).latency_quantile(0.5).mean;
        claim("A call takes a round trip to node 1.", about(median(0.0..900.0), 12.3, 0.2));
        claim("Without it, one to the witness.", about(median(1000.0..1900.0), 70.3, 0.2));""",
    "a leader that can send but not receive": """
        let deaf = Scenario::nodes(3)
            .arrivals(Arrivals::poisson(0.1))
            .one_way(&[1, 2], &[0], 1000.0..3000.0)
            .until(4000.0);
        let results = System::of(3, |node| Raft::new(node).pre_vote().led_by(0)).simulate(&deaf, runs());
        let others = |period| results.nodes(&[1, 2]).during(period).share("answered").mean;
        claim("At first the others are stuck too.", others(1000.0..1100.0) < 0.2);
        claim("Then they elect a leader.", others(2000.0..2800.0) > 0.99);""",
    "a rolling restart without disks": """
        let mut rolling = Scenario::nodes(3)
            .arrivals(Arrivals::poisson(0.3))
            .reads(0.9)
            .timeout(50.0)
            .retries(Backoff::constant(1.0, 1))
            .failover()
            .until(3500.0);
        for (node, from) in [(0, 500.0), (1, 1500.0), (2, 2500.0)] {
            rolling = rolling.crash(node, from..from + 500.0);
        }
        let results = store(3, 1, 3).simulate(&rolling, runs());
        let answered = |call| results.calls(call).during(500.0..900.0).share("answered").mean;
        claim("Reads go on, and writes stop.", answered("read") == 1.0 && answered("write") == 0.0);
        claim("Some reads are stale, although R + W > N.", results.share("stale").mean > 0.0);""",
}


def section(heading, page=GUIDE):
    return page.read_text("utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]


def blocks(heading, language="rust", page=GUIDE):
    found = re.findall(rf"```{language}\n(.*?)```", section(heading, page), re.DOTALL)
    return [re.sub(r'"[^"]*/pillars/src/', f'"{ROOT}/src/', block) for block in found]


def executed(kernel, *cells):
    notebook = new_notebook(cells=[new_code_cell(code) for code in cells])
    return NotebookClient(notebook, kernel_name=kernel, timeout=3600, startup_timeout=600).execute().cells


def shown(cell, form="text/html"):
    return "".join(output.get("data", {}).get(form, "") for output in cell.outputs)


def outputs_in(text):
    """The code of each block that is followed by its output, and that output."""
    pairs = re.findall(r"```rust\n([^`]*(?:`[^`]+)*)\n```\n```text\n(.*?)\n```", text, re.DOTALL)
    assert len(pairs) == text.count("```\n```text\n")
    return dict(pairs)


def outputs_of(cells, sources):
    printed = {cell.source.strip(): "".join(it.get("text", "") for it in cell.outputs) for cell in cells}
    values = {cell.source.strip(): shown(cell, "text/plain") for cell in cells}
    return {source: (printed[source] + values[source]).strip("\n") for source in sources}


def test_it_shows_what_it_says_and_only_the_overloaded_queue_has_a_doubt(tmp_path):
    pillars("run", GUIDE, "--output-dir", tmp_path)
    cells = [it for it in nbformat.read(tmp_path / "experiments.ipynb", 4).cells if it.cell_type == "code"]
    said = outputs_in(GUIDE.read_text("utf-8"))
    assert len(said) == 4 and outputs_of(cells, said) == said

    overloaded, accepted = (it.strip() for it in blocks("Warnings about estimates"))
    assert [cell.source for cell in cells if "? " in shown(cell, "text/plain")] == [overloaded]
    without_figure = {cell.source for cell in cells[1:-1] if "<figure" not in shown(cell)}
    assert without_figure == {*said, blocks("Two designs")[0].strip(), overloaded, accepted}


def test_further_protocols_show_what_is_expected():
    headings = ["A proxy and a server", "A ring, and listed calls"]
    cells = executed("pillars", *(block for heading in headings for block in blocks(heading, page=FURTHER)))
    said = outputs_in(FURTHER.read_text("utf-8"))
    assert (len(cells), len(said)) == (12, 7) and outputs_of(cells, said) == said


def test_further_measures_hold_without_a_doubt():
    failover, terms = blocks("A change of leader", page=FURTHER)
    further = [failover, terms, *blocks("Further measures", page=FURTHER)]
    cells = executed("pillars", *blocks("A store"), *blocks("A partition"), *further)[2:]
    assert not [cell.source for cell in cells if "? " in shown(cell, "text/plain")]
    assert [cell.source for cell in cells if "<figure" not in shown(cell)] == [terms]


@pytest.mark.parametrize("name", COMBINATIONS)
def test_settings_work_together(name):
    # A false claim makes its cell fail.
    cell = executed("pillars", *blocks("A store"), COMBINATIONS[name])[-1]
    assert "✓" in shown(cell, "text/plain") and "? " not in shown(cell, "text/plain")


def test_help_leads_to_it_with_an_example_that_runs():
    with run_kernel(kernel_name="pillars") as client:
        replies = [client.execute_interactive(query, timeout=300) for query in ("?CAP", "?partition", "?split brain")]
    pages = [reply["content"]["payload"][0]["data"]["text/markdown"] for reply in replies]
    assert all("docs/experiments.md" in page.partition("\n")[0] for page in pages)
    assert "Scenario::partition" in pages[1]
    assert "“stale” goes" in shown(executed("pillars", re.search(r"(?s)```rust\n(.*?)```", pages[0])[1])[0])


@pytest.mark.full(part="library")
def test_results_over_time_are_a_data_frame():
    code = """let sums = alone.by_node().table().frame().lazy().select([col("stale").sum(), col("median").max()]);
        assert_eq!(Table::from(sums.collect()?).column("stale"), [alone.total().stale as f64]);"""
    executed("pillars", *blocks("A store"), *blocks("A partition"), code)


@pytest.mark.full(part="library")
def test_its_test_passes_in_a_cargo_project(tmp_path):
    package = '[package]\nname = "own"\nedition = "2024"\n[lib]\npath = "lib.rs"\n[profile.dev]\ndebug = false\n'
    (tmp_path / "Cargo.toml").write_text(package + blocks("In a test", "toml")[0])
    (tmp_path / "lib.rs").touch()
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests/partition.rs").write_text(blocks("In a test")[0])
    shutil.copy(ROOT / "Cargo.lock", tmp_path)
    assert "1 passed" in passes("cargo", "test", "--manifest-path", tmp_path / "Cargo.toml", cwd=ROOT)


@pytest.mark.full(part="library")
def test_the_stock_kernel_draws_figures_tables_and_verdicts(tmp_path, monkeypatch):
    command = [os.environ["PILLARS_EVCXR"], "--control_file", "{connection_file}"]
    (tmp_path / "kernels/stock").mkdir(parents=True)
    (tmp_path / "kernels/stock/kernel.json").write_text(json.dumps({"argv": command, "display_name": "evcxr"}))
    monkeypatch.setenv("JUPYTER_PATH", str(tmp_path))

    measures = blocks("The measures")[0], blocks("A change of leader", page=FURTHER)[0]
    benchmark, failover = (f"{{ {block} }}" for block in measures)
    drawn = {
        benchmark: 'alt="Chart: Calls a second',
        failover: 'alt="Chart: Raft loses its leader',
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
