"""A lecture in a Markdown file: its notebook, the versions that are checked, and what its exports show."""

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook
from programs import ROOT
from test_ties import pillars

# isort: split
from pillars_kernel.lectures.authoring import write_text
from pillars_kernel.lectures.deck import Deck
from pillars_kernel.lectures.handout import Handout
from pillars_kernel.lectures.pages import with_choices
from pillars_kernel.lectures.portable import DOLLAR, plain_prices, with_footnotes
from pillars_kernel.lectures.script import Beside

pytestmark = pytest.mark.run

QUEUES = ROOT / "notebooks/short/queues.ipynb"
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


def says(status, words, *arguments):
    ended, said = pillars(*arguments)
    assert ended == status and words in said, said
    return said


def test_the_notebook_follows_its_text_and_no_edit_is_overwritten(text):
    notebook = text.with_suffix(".ipynb")
    says(1, "has no outputs yet", "slides", text)
    says(0, "ring.ipynb: saved", "accept", text)
    assert "from line 14 of the text" in says(0, "ring.ipynb: unchanged", "check", text)
    says(0, "ring.ipynb: unchanged", "accept", text.parent)
    before = nbformat.read(notebook, 4).cells
    assert not any("line" in cell for cell in before)
    assert all(it in "".join(cell.source for cell in before) for it in (">21</span>", DOLLAR, "<sup>1</sup> From"))

    replace(text, "**Predict.** How many", "```rust\nlet _more = 1;\n```\n\n**Predict.** So how many")
    for command in ("check", "handout", "book"):
        says(1, "ring.md has changed since", command, text.parent)
    assert "no number yet" not in says(0, "ring.ipynb: saved", "accept", notebook)
    assert [it.id for it in nbformat.read(notebook, 4).cells if it.id != "let-more"] == [it.id for it in before]

    replace(notebook, "A ring", "Her ring")
    says(0, "is used in place of", "accept", text)
    replace(text, "A ring", "His ring")
    saved = notebook.read_bytes()
    for command in ("accept", "check", "slides"):
        says(1, "were edited, so neither is changed", command, text)
    assert notebook.read_bytes() == saved and "His ring" in text.read_text()


def test_a_notebook_of_the_same_name_is_not_replaced(text):
    nbformat.write(new_notebook(cells=[new_code_cell("1")]), text.with_suffix(".ipynb"))
    says(1, "was not made from", "accept", text)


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
    assert "[E0425] (line 1)" in said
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
    assert "<li>Many</li><li>Few</li>" in with_choices(notebook.cells[0]).source
    assert "quote: **Predict.**\nchoices: yes" in write_text(file, notebook).read_text()


def short_lecture():
    return nbformat.read(QUEUES, 4)


def test_the_first_deck_has_all_that_was_typed():
    beside = Beside.of(QUEUES, short_lecture())
    slides = [(it.title, str(it.cells)) for it in Deck(short_lecture().cells, "queues", beside).slides]
    for title, *shown in [
        ("Why a busy server is slow", "A shop's server needs"),
        ("A model of the server: The answer", "'**C.** It more than doubles"),
        ("The wait grows steeply with the load: After the change", "<img"),
        ("A rush hour", "<pillars-live-", "**Figure 2.**"),
        ("An exercise", "The shop promises"),
        ("Where to go from here: Sources", "J. D. C. Little"),
    ]:
        assert any(title == it and all(words in cells for words in shown) for it, cells in slides), title


@pytest.mark.parametrize(("solutions", "tells"), [("end", True), ("omit", False)])
def test_a_handout_without_solutions_does_not_answer_a_prediction(solutions, tells):
    printed = str(Handout(solutions=solutions).preprocess(short_lecture(), {})[0].cells)
    assert [it in printed for it in ("wait at 90 a second", "The traffic has grown by only")] == [tells] * 2
    assert "<pillars-live-" in printed


@pytest.mark.parametrize(
    "marked",
    [
        "The book costs @40 and the notes @5.",
        "It costs @5 for $n$ nodes, or @0.10 a $2 k$ bytes.",
        "From @5-@10, and @1,000.",
        "$2 x$, $ 2 x $, $$4 + 5$$, $x$2, `$1 $2` and \\$3 have no prices.",
        "```sh\necho $1 $2\n```",
    ],
)
def test_a_price_is_no_formula(marked):
    expected = marked.replace("@", DOLLAR)
    assert plain_prices(marked.replace("@", "$")) == plain_prices(expected) == expected


def test_footnotes_are_numbered_across_cells():
    texts = ["Old.[^b] Older.[^a] `[^a]` [^none]", "[^a]: First.\n[^b]: Second."]
    cells = with_footnotes([new_markdown_cell(it, id=f"c{at}") for at, it in enumerate(texts)])
    assert [it.source for it in cells] == [
        "Old.<sup>[2](#cell-id=c1)</sup> Older.<sup>[1](#cell-id=c1)</sup> `[^a]` [^none]",
        "<sup>1</sup> First.\n\n<sup>2</sup> Second.",
    ]
