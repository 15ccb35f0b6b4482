"""Quarto renders a lecture in its own notation with our kernel, as a page and as slides."""

import os
import re
import subprocess
import sys

import pytest
from playwright.sync_api import expect, sync_playwright
from programs import ROOT
from test_browser import QUIET, browser

pytestmark = pytest.mark.full(part="publishing")

# The lecture with which the guide shows this route.
GUIDE = re.search(r"(?s)````markdown\n(---\n[^`]*jupyter: pillars.*?)````", (ROOT / "docs/lectures.md").read_text())[1]
LIVE = """
## A rush

```{rust}
//| label: fig-rush
//| fig-cap: A rush hour.
LiveView::of_queue("shop", &Queue::mm1(80.0, 100.0), 60.0, 7).replay("at 10: load 1.5").play();
```

The sum is `{rust} 40 + 2`.
"""


def rendered(folder, text, *options):
    (folder / "wait.qmd").write_text(text)
    variables = os.environ | {"QUARTO_PYTHON": sys.executable}
    command = ["quarto", "render", "wait.qmd", *options]
    ran = subprocess.run(command, cwd=folder, env=variables, capture_output=True, text=True, check=False)
    return ran.returncode, ran.stdout + ran.stderr


@pytest.mark.parametrize("form", ["html", "revealjs"])
def test_a_lecture_has_its_callout_its_figures_and_its_numbers(tmp_path, form):
    status, said = rendered(tmp_path, GUIDE + LIVE, "--to", form, "--output", "wait.html")
    assert status == 0, said

    with sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=browser(), args=QUIET).new_page()
        page.route("http*://**", lambda route: route.abort())
        page.goto((tmp_path / "wait.html").as_uri())
        expect(page.locator(".callout-warning")).to_have_count(1)
        expect(page.locator("#fig-wait img").first).to_be_attached()
        expect(page.locator("body")).to_contain_text("The sum is 42.")

        expect(page.locator("#fig-rush figcaption.quarto-float-caption")).to_have_text(["Figure 2: A rush hour."])
        assert "run this cell" not in page.content()
        assert page.locator("#fig-rush [data-film]").evaluate("it => it.matches(':defined')")


@pytest.mark.parametrize(
    ("more", "words"),
    [
        ('```{rust}\nclaim("One is two.", 1 == 2);\n```', "One is two."),
        ("```{rust}\n//| error: true\n// BEGIN SOLUTION\n42\n// END SOLUTION\n```", "does not know this mark"),
        ("{{< include _notes.qmd >}}", "does not know this mark"),
    ],
)
def test_a_false_claim_or_a_mark_for_private_text_fails_the_rendering(tmp_path, more, words):
    (tmp_path / "_notes.qmd").write_text("### Private notes\n\nThe exam.\n")
    status, said = rendered(tmp_path, f"{GUIDE}\n{more}\n", "--to", "html")
    assert status != 0 and words in said, said
    assert not [*tmp_path.glob("*.html")]
