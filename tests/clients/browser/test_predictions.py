"""Checking or skipping any prediction of any chapter reveals all its results.

The extension's own code runs on the chapters' cells, in a page without JupyterLab, which would need seconds for each chapter.
"""

import json

import pytest
from front_end import NOTEBOOKS
from playwright.sync_api import sync_playwright
from test_browser import QUIET, browser

EXTENSION = NOTEBOOKS.parent / "src/labextension"
ADDRESS = "http://localhost/"

# Answers or skips each prediction. Returns their number, and the cells that stay hidden or have not run.
PLAY = """async ([cells, skips]) => {
  const { holdResults, predictionsOf } = await import("/predictions.js");
  const widgets = cells.map(({ id, cell_type, metadata, source }) => {
    const node = document.createElement("div");
    const model = {
      id, type: cell_type, sharedModel: { getSource: () => source.join("") },
      getMetadata: (key) => metadata[key], setMetadata: (key, value) => (metadata[key] = value),
      stateChanged: { connect: (slot) => (model.slot = slot), disconnect: () => {} },
    };
    const [hasClass, toggleClass] = [(it) => node.classList.contains(it), (it, on) => node.classList.toggle(it, on)];
    return { node, model, hasClass, toggleClass, outputHidden: Boolean(metadata.jupyter?.outputs_hidden) };
  });
  const notebook = { widgets, parent: { sessionContext: {} }, rendermime: {} };
  const ran = new Set();
  const run = async (id) => {
    const { model } = widgets.find((it) => it.model.id === id);
    ran.add(id);
    model.slot(model, { name: "executionCount", newValue: 1 });
  };

  holdResults(notebook);
  const hidden = widgets.filter((it) => it.outputHidden);
  const boxes = widgets.flatMap((cell) => predictionsOf(notebook, cell, run)).map((it) => it.node);
  for (const box of boxes) {
    document.body.append(box);
    if (skips) box.querySelector(":scope > div > button").click();
    for (const form of skips ? [] : box.querySelectorAll("form")) {
      form.querySelector("input").click();
      form.querySelector("button").click();
    }
    while (/Waiting|running/.test(box.querySelector("[role=status]").textContent)) await new Promise(requestAnimationFrame);
  }
  holdResults(notebook);
  const isLeft = (it) => it.outputHidden || it.hasClass("pillars-veiled") || (hidden.includes(it) && !ran.has(it.model.id));
  return [boxes.length, widgets.filter(isLeft).map((it) => it.model.id)];
}"""


@pytest.mark.skipif(not browser(), reason="no browser: install Chromium, or name one in PILLARS_BROWSER")
def test_each_prediction_reveals_all_its_results():
    with sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=browser(), args=QUIET).new_page()
        page.route(ADDRESS, lambda route: route.fulfill(body="<body>", content_type="text/html"))
        page.route(
            f"{ADDRESS}*.js", lambda route: route.fulfill(path=EXTENSION / route.request.url.removeprefix(ADDRESS))
        )
        page.goto(ADDRESS)

        for chapter in sorted(NOTEBOOKS.glob("*.ipynb")):
            cells = [it | {"outputs": []} for it in json.loads(chapter.read_text("utf-8"))["cells"]]
            asked = sum("**Predict before you run" in "".join(it["source"]) for it in cells)
            for skips in (False, True):
                assert page.evaluate(PLAY, [cells, skips]) == [asked, []], chapter.name
