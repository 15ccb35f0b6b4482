"""The handout as poppler reads it, and the same content in LaTeX."""

import base64
import os
import subprocess

import nbformat
import pytest
from nbformat.v4 import new_markdown_cell, new_notebook, new_output
from test_slides import Exporting, code, stepper

pytestmark = pytest.mark.full(part="publishing")


def drawing(words):
    size = 'width="400" height="380" xmlns="http://www.w3.org/2000/svg"'
    return f'<svg {size}><text x="10" y="30">{words}</text></svg>'


def fold(summary, content):
    return f"<details><summary>{summary}</summary>\n\n{content}\n\n</details>"


def poppler(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


class Handout(Exporting):
    def lecture(self):
        (self.folder / "my drawing.svg").write_text(drawing("Linked"))
        pasted = {"a.svg": {"image/svg+xml": base64.b64encode(drawing("Pasted").encode()).decode()}}
        cells = [
            new_markdown_cell("# A lecture\n\nThe load is $\\rho$. ![A link](my%20drawing.svg)"),
            new_markdown_cell("![A paste](attachment:a.svg)", attachments=pasted),
            code(
                "plumbing();", "hide-input", stepper(), new_output("display_data", {"image/svg+xml": drawing("Drawn")})
            ),
            code("lesson();", "algorithm", new_output("display_data", {"text/plain": "(run this cell to play)"})),
            new_markdown_cell('<span class="on-screen">Click.</span>'),
            new_markdown_cell("Secret.", metadata={"tags": ["private"]}),
            new_markdown_cell(f"**P1. Waits.** Asked.\n{fold('Hint', 'Nudged.')}\n{fold('A solution', 'Solved.')}"),
            code("worked();", "solution"),
            new_markdown_cell(f"**P2. Loads.** Last. {fold('Hint', 'Pushed.')} {fold('Why?', 'Because.')}"),
            new_markdown_cell(f"**P3.** <details>Solved.</details> {fold('Hint and solution', 'Solved.')}"),
        ]
        return new_notebook(cells=cells)

    def test_folded_code_is_left_out_and_solutions_come_last(self):
        pdf = self.exported(self.lecture(), "all.pdf", "--Handout.solutions=all")
        *pages, last, _ = poppler("pdftotext", pdf, "-").split("\f")
        text = " ".join(pages)
        self.assertRegex(text, r"(?s)Linked.*Pasted.*Drawn.*lesson.*Asked.*Last. Why\?.*Hints\s+P1. Waits\s+Nudged")
        self.assertNotRegex(text, "plumbing|Solved|worked|Because|Click|Secret")
        self.assertIn("try it in the notebook", text)
        self.assertRegex(last, r"(?s)\ASolutions\s+P1. Waits\s+Solved.*worked.*P2. Loads\s+Because")
        self.assertRegex(poppler("pdfinfo", pdf), r"(?s)Title: +A lecture\n.*Tagged: +yes")
        self.assertRegex(poppler("pdfinfo", "-struct", pdf), r"(?s)H1.*Figure")

    def test_a_cell_with_the_tag_solution_is_not_printed_unasked(self):
        printed = poppler("pdftotext", self.exported(self.lecture(), "usual.pdf"), "-")
        self.assertIn("Solved", printed)
        self.assertNotIn("worked", printed)

    def test_only_an_unchanged_handout_is_replaced(self):
        nbformat.write(self.lecture(), self.folder / "week.ipynb")
        pdf = self.folder / "week.pdf"
        command = [os.environ["PILLARS_PROGRAM"], "handout", self.folder / "week.ipynb"]

        def run():
            return subprocess.run(command, capture_output=True, text=True, check=False)

        self.assertEqual([run().returncode, run().returncode], [0, 0])
        self.assertEqual(subprocess.run(["pdfinfo", pdf], capture_output=True, check=True).stderr, b"")
        # A viewer appends annotations to the file, and an editor may change it in place.
        ours = pdf.read_bytes()
        for content in (b"%PDF-1.4\n%%EOF\n", ours + b"1 0 obj\n%%EOF\n", ours.replace(b"A lecture", b"A seminar")):
            pdf.write_bytes(content)
            self.assertRegex(run().stderr, r"\A\S*week.pdf is not replaced.*\n\Z")
            self.assertEqual(pdf.read_bytes(), content)

    def test_solutions_can_be_omitted(self):
        option = "--Handout.solutions=omit"
        printed = poppler("pdftotext", self.exported(self.lecture(), "bare.pdf", option), "-")
        article = self.exported(self.lecture(), "bare.tex", "--to=latex", option).read_text()
        for text in (printed, article.partition("\\begin{document}")[2]):
            self.assertRegex(text, "(?s)lesson.*Last.*Nudged.*Pushed")
            self.assertNotRegex(text, r"plumbing|Solutions|Solved|worked|Because|Click|Secret|\.svg")

    def test_a_figure_is_on_the_page_of_its_text(self):
        cells = []
        for number in range(8):
            cells.append(new_markdown_cell("A line.\n\n" * 3 * number + f"Before{number}."))
            figure = new_output("display_data", {"image/svg+xml": drawing(f"Inside{number}")})
            cells.append(code("draw();", "hide-input", figure))
        pages = poppler("pdftotext", self.exported(new_notebook(cells=cells), "figures.pdf"), "-").split("\f")
        for number in range(8):
            self.assertTrue(any(f"Before{number}" in page and f"Inside{number}" in page for page in pages), number)

    def test_a_caption_is_on_the_page_of_its_figure_and_labels_no_hint(self):
        # Each figure stands lower on its page, so that one of them leaves no room for its caption.
        cells = []
        for number in range(12):
            cells.append(new_markdown_cell('<p style="break-before: page">The top.</p>'))
            cells.append(new_markdown_cell("A line.\n\n" * 3 * number + "The end."))
            figure = new_output("display_data", {"image/svg+xml": drawing(f"Inside{number}.")})
            cells.append(code("draw();", "hide-input", figure))
            cells.append(new_markdown_cell(f"**Figure 1.{number}.** " + "A long caption. " * 40))
        cells.insert(-2, new_markdown_cell("**1. The task.** Explain the figure."))
        cells.append(new_markdown_cell(fold("Hint", "Look closely.")))

        pages = poppler("pdftotext", self.exported(new_notebook(cells=cells), "captions.pdf"), "-").split("\f")
        for number in range(12):
            self.assertTrue(any(f"Inside{number}." in it and f"Figure 1.{number}." in it for it in pages), number)
        self.assertRegex("".join(pages).partition("Hints")[2], r"1\. The task\s+Look closely")
