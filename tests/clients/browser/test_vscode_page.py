"""Figures in a page with the styles and the structure of VS Code's outputs, in its light and its dark theme."""

import pytest
from contrast import FOR_TEXT, RATIO
from election import ELECTION
from one_kernel import OneKernel
from playwright.sync_api import expect, sync_playwright
from test_browser import QUIET, browser

# The Jupyter extension gives JupyterLab's variables their light values in every theme, and a widget a white background.
PAGE = """<html style="--jp-layout-color0: white; --jp-ui-font-color1: rgba(0, 0, 0, 0.87);
  --vscode-editor-background: {paper}; --vscode-editor-foreground: {ink}">
<style>.cell-output-ipywidget-background {{ background: white }}</style>
<body class="{theme}" style="color: {ink}; background: {paper}"><div id="container"></div>"""
THEMES = [("vscode-dark", "#1f1f1f", "#cccccc"), ("vscode-light", "#ffffff", "#3b3b3b")]

# VS Code inserts an output as HTML, and then runs a copy of each script.
SHOW = """cells => {
  const output = (html) => `<div class="output_container"><div class="output">${html}</div></div>`;
  container.innerHTML = cells.map((all) => `<div class="cell_container">${all.map(output).join("")}</div>`).join("");
  for (const { textContent } of container.querySelectorAll("script")) {
    document.body.appendChild(Object.assign(document.createElement("script"), { textContent })).remove();
  }
}"""
CONTRAST = f"""texts => {{ {RATIO}
  const parents = (it) => (it ? [...parents(it.parentElement ?? it.getRootNode().host), getComputedStyle(it)] : []);
  return texts.map((it) => ratio(getComputedStyle(it).color, parents(it)));
}}"""


def as_html(name, states):
    """A widget with the classes that its view has."""
    state = states[name.removeprefix("IPY_MODEL_")]
    inner = (
        state["value"]
        if state["_model_name"] == "HTMLModel"
        else "".join(as_html(it, states) for it in state.get("children", []))
    )
    return f'<div class="jupyter-widgets widget-html {" ".join(state.get("_dom_classes", []))}">{inner}</div>'


@pytest.mark.skipif(not browser(), reason="no browser: install Chromium, or name one in PILLARS_BROWSER")
class Figures(OneKernel):
    def outputs(self, code):
        messages = [(it["msg_type"], it["content"]) for it in self.run_cell(code)]
        states = {it["comm_id"]: it["data"]["state"] for kind, it in messages if kind == "comm_open"}
        shown = []
        for data in (it["data"] for kind, it in messages if kind in ("display_data", "execute_result")):
            view = data.get("application/vnd.jupyter.widget-view+json")
            widget = view and f'<div class="cell-output-ipywidget-background">{as_html(view["model_id"], states)}</div>'
            shown.append(widget or data["text/html"])
        return shown

    def test_each_figure_is_legible_and_appears_once(self):
        self.run_cell(ELECTION)
        view = 'LiveView::of("ABD", &System::of(3, Abd::new), &Scenario::nodes(3)).play();'
        board, live, found = (self.outputs(it) for it in ("system.play();", view, "system.model_check()"))

        with sync_playwright() as playwright:
            chromium = playwright.chromium.launch(executable_path=browser(), args=QUIET)
            for theme, paper, ink in THEMES:
                page = chromium.new_page()
                page.set_content(PAGE.format(theme=theme, paper=paper, ink=ink))
                # The third cell is a board whose widget has ended with its kernel.
                page.evaluate(SHOW, [board, live, board[1:], found])
                for cell in page.locator(".cell_container").all():
                    expect(cell.locator(".card:visible")).not_to_have_count(0)
                    expect(cell.locator(".picture:visible")).to_have_count(1)
                    texts = cell.locator(".card .name:visible, .card .said:visible, .sentence:visible, .label:visible")
                    assert min(texts.evaluate_all(CONTRAST)) >= FOR_TEXT, theme
                expect(page.get_by_text("JupyterLab")).to_have_count(0)
