"""`pillars accept` and `pillars check` on a lecture: its notebook, its versions, its ties and its deck.

tests/lecture has the tests that need no kernel."""

import os
import shutil
import subprocess

import jupytext
import nbformat
import pypandoc
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_raw_cell
from programs import rendition

EXERCISE = """let mine = 0;
// BEGIN SOLUTION
let mine = 21;
// END SOLUTION
exercise("Count the messages.", mine == key);"""
LECTURE = f"""# A ring

```rust
//| label: key
let key = 21;
```

**Predict.** How many messages are sent?

- [ ] A dozen
- [x] More

```rust
println!("messages: {{key}}");
```

There are {{{{messages: #}}}}, for $4 or $5 each.[^lcr]

**Break it.** Send fewer.

```diff
-let key = 21;
+let key = 12;
```

```rust
{EXERCISE}
```

[^lcr]: From the seventies.
"""


@pytest.fixture
def text(tmp_path):
    (tmp_path / "ring.md").write_text(LECTURE)
    return tmp_path / "ring.md"


def replace(file, old, new):
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def says(status, words, *arguments, **variables):
    command = [os.environ["PILLARS_PROGRAM"], *arguments]
    ran = subprocess.run(command, capture_output=True, text=True, check=False, env=os.environ | variables)
    said = ran.stdout + ran.stderr
    assert ran.returncode == status and words in said, said
    return said


def test_the_notebook_follows_its_text_and_no_edit_is_overwritten(text):
    notebook = text.with_suffix(".ipynb")
    says(1, "has no outputs yet", "slides", text)
    says(0, "ring.ipynb: saved", "accept", text)
    assert "from line 14 of the text" in says(0, "ring.ipynb: unchanged", "check", text)
    says(0, "ring.ipynb: unchanged", "accept", text.parent)
    before = nbformat.read(notebook, 4).cells
    assert not any("line" in cell for cell in before)
    assert all(it in "".join(cell.source for cell in before) for it in (">21</span>", "&#36;", "<sup>1</sup> From"))

    replace(text, "**Predict.** How many", "```rust\nlet _more = 1;\n```\n\n**Predict.** So how many")
    for command in ("check", "handout", "book"):
        says(1, "ring.md has changed since", command, text.parent)
    assert "no number yet" not in says(0, "ring.ipynb: saved", "accept", notebook)
    assert [it.id for it in nbformat.read(notebook, 4).cells if it.id != "let-more"] == [it.id for it in before]

    replace(notebook, "A ring", "Her ring")
    saved = notebook.read_bytes()
    for command in ("accept", "check", "slides"):
        says(1, "ring.md lacks that edit", command, text)
    assert notebook.read_bytes() == saved
    says(0, "ring.ipynb: saved", "accept", "--keep", "text", text)
    assert "Her ring" not in notebook.read_text()


def test_a_folder_fails_while_a_lecture_in_it_has_never_been_accepted(text):
    nbformat.write(new_notebook(cells=[new_markdown_cell("Welcome.")]), text.with_name("first.ipynb"))
    for command in ("accept", "check"):
        says(1, f"pillars accept {text}", command, text.parent)
    assert not text.with_suffix(".ipynb").exists()


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("let mine = 21;", "let mine = 22;", "the solution does not solve the exercise: Count the messages."),
        (
            "let mine = 21;",
            "let mine = missing;",
            "with the solutions, the run fails at cell 7 (id let-mine, from line 27 ",
        ),
        ("let mine = 0;", "let mine = 3 * 7;", "the starter already solves the exercise"),
        ("//| label: key", "//| tags: [private]", "the students' version fails at cell 4"),
        ("//| label: key", "//| echo: false", "cannot find value `key`"),
    ],
)
def test_each_version_is_checked(text, old, new, words):
    replace(text, old, new)
    says(1, words, "accept", text)
    says(1, "has no outputs yet", "book", text)
    says(1, words, "check", text, "--junit", text.with_suffix(".xml"))
    assert "other versions" in text.with_suffix(".xml").read_text()


def test_a_starter_must_run_and_a_failed_lecture_does_not_hold_up_the_others(text):
    other = text.with_name("other.md")
    other.write_text(LECTURE.replace("let mine = 0;\n", ""))
    said = says(1, "it needs a first try above", "accept", other, text)
    assert "[E0425] (line 30 of the text)" in said
    assert (text.parent / "broken/ring.json").exists() and not other.with_suffix(".ipynb").exists()


def test_an_error_names_its_line_of_the_text(text):
    replace(text, "let key = 21;\n```\n\n**Predict", "let key = 21;\nlet _other = kye;\n```\n\n**Predict")
    said = says(1, "[E0425] (line 6 of the text)", "accept", text)
    assert "ring.md: cell 2 (id key, from line 5 of the text) failed" in said and "--> line 6 of the text" in said


def test_the_notation_works_in_a_notebooks_cells(tmp_path):
    file = tmp_path / "ring.ipynb"
    question = new_markdown_cell("**Predict.** How many?\n\n- [x] Many\n- [ ] Few", id="question")
    cells = [question, new_code_cell("//| label: key\nlet key = 21;\nkey"), new_code_cell(EXERCISE, id="count")]
    nbformat.write(new_notebook(cells=cells), file)
    says(1, "not converted yet", "check", file)
    says(0, "saved", "accept", file)
    says(0, "unchanged", "check", file)

    notebook = nbformat.read(file, 4)
    assert [it.id for it in notebook.cells] == ["question", "key", "count", "worked-count"]
    page = rendition(form="page", path=file, notebook=file.read_text())
    assert "<li>Many</li><li>Few</li>" in page["cells"][0]["source"]
    says(0, "ring.md", "slides", "--text", file)
    assert "quote: **Predict.**\nchoices: yes" in (tmp_path / "slides/ring.md").read_text()


def test_the_saved_outputs_are_those_that_students_get(tmp_path):
    text, private = tmp_path / "ring.md", "```rust\n//| tags: [private]\nlet answer = 4711;\n```"
    text.write_text(f"```rust\nlet answer = 1234;\n```\n\n{private}\n\n```rust\nanswer\n```\n")
    says(0, "saved", "accept", text)
    says(0, "unchanged", "check", text)
    file = text.with_suffix(".ipynb")
    page = rendition(form="page", path=file, notebook=file.read_text())
    assert page["cells"][-1]["outputs"][0]["data"]["text/plain"] == "1234" and "4711" not in str(page)


def test_check_fails_until_accept_has_updated_a_tied_number(tmp_path):
    file, report = tmp_path / "talk.ipynb", tmp_path / "report.xml"
    cells = [
        new_code_cell('println!("slow pages: 63 %");', id="tail"),
        new_markdown_cell("{{slow pages: #}}", id="text"),
    ]
    nbformat.write(new_notebook(cells=cells), file)
    says(0, "saved", "accept", file)
    says(0, "unchanged", "check", file)

    # The author changes the experiment, runs it and saves the notebook.
    replace(file, "63 %", "87 %")
    sentence = "cell 2 (id text): the text says 63, and the run gives 87"
    says(1, sentence, "check", "--junit", report, file)
    assert sentence in report.read_text()
    says(0, sentence, "accept", file)
    assert ">87</span>" in file.read_text()
    says(0, "unchanged", "check", file)

    replace(file, '"id": "tail"', '"id": "renamed"')
    says(0, "has no source", "accept", file)
    says(1, "has no source", "check", file)


def test_the_check_of_a_deck_needs_no_python_and_fails_for_a_lost_slide(tmp_path):
    file, report, programs = tmp_path / "talk.ipynb", tmp_path / "report.xml", tmp_path / "bin"
    (tmp_path / "slides").mkdir()
    (tmp_path / "slides/talk.md").write_text("## {{mean wait: #}}\n```slide\ncell: run\n```\n")
    programs.mkdir()
    for name in ("python", "python3"):
        (programs / name).symlink_to(shutil.which("false"))
    without_python = {"PATH": f"{programs}:{os.environ['PATH']}"}

    for words, status, said in [("mean wait", 0, "unchanged"), ("average wait", 1, "fits 0 places")]:
        nbformat.write(new_notebook(cells=[new_code_cell(f'println!("{words}: 3");', id="run")]), file)
        assert ("fits 0 places" in says(0, "saved", "accept", file, **without_python)) == status
        says(status, said, "check", "--junit", report, file, **without_python)
        assert ("fits 0 places" in report.read_text()) == status


@pytest.mark.parametrize("form", ["md", "md:myst", "md:pandoc", "Rmd", "rs:percent", "rs:light"])
def test_what_jupytext_writes_is_the_same_lecture(tmp_path, monkeypatch, form):
    def tagged(cell, *tags):
        cell.metadata.tags = [*tags]
        return cell

    cells = [
        new_markdown_cell("# A ring\n\nOpen words, and $n$ nodes."),
        tagged(new_markdown_cell("## Zebra in prose\n\nZebra again."), "private"),
        new_markdown_cell("## More open words"),
        tagged(new_raw_cell("Zebra in a raw cell"), "private"),
        tagged(new_code_cell('println!("zebra in a solution");'), "solution"),
        tagged(new_code_cell('println!("zebra in a cell");'), "remove-cell"),
        tagged(new_code_cell('println!("zebra in a cell of R Markdown");'), "remove_cell"),
        tagged(new_code_cell('println!("open {}", "zebra".len());'), "remove_input"),
        tagged(new_code_cell('println!("{}bra", "ze");'), "remove_output"),
        new_code_cell("let open = 1;\n\nopen + 1", metadata={"slideshow": {"slide_type": "slide"}}),
    ]
    kernel = {"name": "pillars", "language": "rust", "display_name": "Rust (Pillars)"}
    notebook = new_notebook(cells=cells, metadata={"kernelspec": kernel, "language_info": {"name": "rust"}})
    monkeypatch.setenv("PATH", f"{os.path.dirname(pypandoc.get_pandoc_path())}:{os.environ['PATH']}")
    text = tmp_path / f"ring.{form.partition(':')[0]}"
    jupytext.write(notebook, text, fmt=form)

    says(0, "saved", "accept", text)
    file = text.with_suffix(".ipynb")
    page = str(rendition(form="page", path=file, notebook=file.read_text()))
    assert "zebra" not in page.lower()
    assert all(it in page for it in ("Open words", "$n$", "More open words", "open 5", "open + 1", "'slide'"))
