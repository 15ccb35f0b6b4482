"""A private note reaches no export, wherever it stands and however it is headed. Ordinary text is left alone."""

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output, new_raw_cell
from test_deck_files import Talk, slide
from test_decks import ROOT

# isort: split
from pillars_kernel.lectures.authoring import write_text
from pillars_kernel.lectures.handout import Handout
from pillars_kernel.lectures.private import public_cells

pytestmark = pytest.mark.run

MARKERS = [
    *(f"{'#' * level} Private notes" for level in range(1, 7)),
    *(f"### {words}" for words in ("Privat notes", "Prviate ntoes", "Private nots", "Pivate Note", "Privatenotes")),
    *(f"### {words}" for words in ("PRIVATE NOTE", "private-notes", "Private", "2.1 🔒 Private&nbsp;notes ###")),
    *(f"### {words}" for words in ("Speaker notes (private)", "My private notes", "Hedging: private notes")),
    *(f"### {words}" for words in ("Private exam notes", "Exam notes (private)", "Private notes week 3")),
    "###Private notes",
    "Private notes week 3\n---",
    "Private notes\n=============",
    "private note\n---",
    "**Private notes**",
    "__Private__ __notes__:",
    "**Private.**",
    "Private notes for Monday",
    "> ### Private notes",
    "> [!NOTE] Private note:",
    "- **Private note:**",
    "1. Private notes",
    "    * Private notes",
    '<h3 class="red">Private notes</h3>',
    "<H4>\nPrivate notes\n</H4>",
    "<p><strong>Privat note</strong></p>",
    "<details>\n<summary>Private notes</summary>",
    "<!-- private note -->",
    "```{admonition} Private notes\nAsk.\n```",
]
ORDINARY = [
    *(f"## {words}" for words in ("Private keys", "Private nodes", "Private networks", "Private-key encryption")),
    *(f"## {words}" for words in ("Notes on private keys", "Privacy notes", "Public and private", "Private votes")),
    "## Predicate\n\n**Privacy:** none",
    "## Notes\n\nNote: **private** keys sign.",
    "- **Public:** anybody\n- **Private:** the owner\n\n| Private | Public |",
    "Private notes are left out. Ada kept *private notes* and\nprivate notes, in turn, kept her busy.",
    "Write `### Private notes`, as [Private notes](lectures.md#private-notes) explains.",
    "```markdown\n### Private notes\n```",
    "~~~\n```\n### Private notes\n~~~",
    "> ```\n> Private note: none\n> ```",
]


def texts(*cells):
    return [cell.source for cell in public_cells(list(cells))]


@pytest.mark.parametrize("marker", MARKERS)
def test_a_note_is_hidden_wherever_it_stands(marker):
    for new in (new_markdown_cell, new_raw_cell):
        for end in ("\n", "\r\n"):
            note = f"{marker}\n\nThe exam.".replace("\n", end)
            assert texts(new(note)) == []
            assert texts(new(f"Open.{end}{note}"), new(f"Open.{end}{end}{note}"), new("Last")) == [
                *["Open."] * 2,
                "Last",
            ]


@pytest.mark.parametrize("marker", [it for it in MARKERS if "<!--" not in it])
def test_a_note_in_a_deck_is_hidden_or_fails_the_check(tmp_path, marker):
    talk = Talk(tmp_path)
    assert "exam" not in str(talk.deck(slide("A", "cell: run", text=f"Open.\n\n{marker}\n\nThe exam.")).slides)
    assert talk.titles() == ["A"] or talk.failures()


@pytest.mark.parametrize("text", ORDINARY)
def test_ordinary_text_is_public(text):
    assert texts(new_markdown_cell(f"{text}\n\nOpen.")) == [f"{text}\n\nOpen."]


def test_nothing_in_the_chapters_is_taken_for_a_note():
    for file in ROOT.glob("notebooks/*.ipynb"):
        cells = nbformat.read(file, 4).cells
        assert public_cells(cells) == cells, file


@pytest.mark.parametrize(
    ("text", "public"),
    [
        ("Open. **Private note:** the exam.", "Open."),
        ("Open (private note: the exam).", "Open"),
        ("See `this` <b>Private note</b>: the exam.", "See `this`"),
        ("<p>Open.</p><h3>Private notes</h3>The exam.", "<p>Open.</p>"),
        ("```\ncode\n```\n### Private notes\nThe exam.", "```\ncode\n```"),
        ("```\nnever closed\n### Private notes\nThe exam.", "```\nnever closed"),
        ("<details>Open.\n\n### Private notes\nThe exam.</details>", "<details>Open.\n\n</details>"),
        ("Open. <!-- later\nPrivate notes: the exam -->", "Open. <!-- later -->"),
    ],
)
def test_what_stands_before_a_note_stays_whole(text, public):
    assert texts(new_markdown_cell(text)) == [public]


@pytest.mark.parametrize(
    ("code", "public", "has_outputs"),
    [
        ("run();\n// ### Privat notes\n\n// The exam.", "run();", True),
        ("run(); // Private note: the exam.", "run();", True),
        ("run();\n/*\n * Private notes\n * The exam.\n */", "run();", True),
        ("run();\n// Private notes\nexam();", "run();", False),
        ("run();\n### Private notes\nThe exam.", "run();", False),
        ('// private\nlet private_notes: &str = "// Private notes";', None, True),
    ],
)
def test_a_note_in_code_takes_the_outputs_of_its_own_code_with_it(code, public, has_outputs):
    [cell] = public_cells([new_code_cell(code, outputs=[new_output("stream", text="4")])])
    assert (cell.source, bool(cell.outputs)) == (public or code, has_outputs)


def test_a_heading_alone_hides_the_cells_up_to_the_next_heading():
    cells = [new_markdown_cell("## Private notes"), new_markdown_cell("The exam."), new_code_cell("exam();")]
    assert texts(*cells, new_markdown_cell("## Next"), new_code_cell("run();")) == ["## Next", "run();"]


def test_a_picture_in_a_note_is_private():
    pictures = {name: {"image/png": name} for name in ("a b.png", "exam.png")}
    text = "![](attachment:a%20b.png)\n### Private notes\n![](attachment:exam.png)"
    assert list(public_cells([new_markdown_cell(text, attachments=pictures)])[0].attachments) == ["a b.png"]


def test_only_a_doubtful_note_is_warned_about():
    notes = {"usual": "### Private notes\nA", "misspelt": "### Privat notes\nA", "long": "### Private notes\nA\n## B"}
    warnings = []
    public_cells([new_markdown_cell(f"Open.\n{it}", id=name) for name, it in notes.items()], warnings.append)
    assert [it.split('"')[1] for it in warnings] == ["misspelt", "long"] and "line 2" in warnings[0]


@pytest.mark.parametrize("text", [None, slide("A", "cell: rush")])
def test_slides_and_handouts_have_the_public_part_of_a_cell(tmp_path, text):
    talk = Talk(tmp_path)
    talk.notebook.cells[0].source += "\n\n### Private notes\nThe exam."
    public, private = (talk.deck(text, has_secrets=it).slides for it in (False, True))
    assert "A rush" in str(public) and "exam" not in str(public)
    assert "exam" in str(private) and [it.title for it in private] == [it.title for it in public]
    assert "exam" not in str([it.cells for it in private]) and talk.failures() == ""

    handout, _ = Handout().preprocess(new_notebook(cells=talk.notebook.cells), {})
    assert "A rush" in str(handout) and "exam" not in str(handout)


def test_moving_slides_to_a_file_loses_no_note(tmp_path):
    talk = Talk(tmp_path)
    talk.notebook.cells[0].source += "\n\n### Private notes\nThe exam."
    written = {"title": "A", "text": "Open.\n### Private notes\nThe quiz."}
    talk.notebook.cells[0].metadata.update(slideshow={"slide_type": "slide"}, pillars={"slides": [written]})
    assert "quiz" not in str(talk.deck().slides)
    write_text(talk.file, talk.notebook)
    assert "The quiz." in talk.text.read_text() and "The exam." in talk.file.read_text()
    assert "quiz" not in str(talk.deck().slides) + talk.file.read_text()
