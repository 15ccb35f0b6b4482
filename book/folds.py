"""A Sphinx extension that folds the parts of a cell that a reader should not see at first: checks and plumbing."""

from typing import Any

from docutils import nodes


def setup(app: Any) -> dict[str, bool]:
    app.connect("doctree-read", fold)
    return {"parallel_read_safe": True}


def fold(app: Any, document: Any) -> None:
    if not app.env.docname.startswith("notebooks/"):
        return
    for cell in list(document.findall(is_cell)):
        fold_cell(cell)
    for written in document.findall(nodes.raw):
        if written.astext().startswith("<details><summary>"):  # a hint, or the answer of an exercise
            rewrite(written, written.astext().replace("<details>", '<details class="pillars-fold">', 1))


def fold_cell(cell: Any) -> None:
    tags = cell["classes"]
    code = next((part for part in cell.children if "cell_input" in part["classes"]), None)
    claims = [it for it in cell.findall(nodes.raw) if 'class="pillars-claim"' in it.astext()]
    outputs = [it for part in cell.children if part is not code for it in part.children]
    if code is not None and "tag_folded" in tags:
        wrap(code, code, "book-code", "The code")
    if "tag_claims" in tags and claims and len(claims) == len(outputs):  # all of them hold
        for claim in claims:
            rewrite(claim, claim.astext().replace('class="pillars-claim"', 'class="pillars-claim" open'))
        held = sum(max(1, claim.astext().count('class="pillars-held"')) for claim in claims)
        count = "1 statement above is" if held == 1 else f"{held} statements above are"
        wrap(cell, cell, "book-claims", f"✓ {count} checked")
    elif "tag_result" in tags:
        wrap(cell, cell, "pillars-fold book-result", "The result")


def is_cell(node: Any) -> bool:
    return isinstance(node, nodes.container) and node.get("nb_element") == "cell_code"


def is_anchor(node: Any) -> bool:
    return isinstance(node, nodes.raw) and node.astext().startswith('<div id="cell-id=')


def raw(html: str) -> Any:
    return nodes.raw("", html, format="html")


def rewrite(node: Any, html: str) -> None:
    node[:] = [nodes.Text(html)]


def wrap(start: Any, end: Any, classes: str, summary: str) -> None:
    start.parent.insert(start.parent.index(start), raw(f'<details class="{classes}"><summary>{summary}</summary>'))
    end.parent.insert(end.parent.index(end) + 1, raw("</details>"))
