"""Decks in Markdown: what they show, and how `pillars check` finds that they have drifted."""

import os
import subprocess

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from test_decks import ROOT, Beside, Deck, lecture, shown

# isort: split
from pillars_kernel.lectures.authoring import confirm, write_text
from pillars_kernel.lectures.check import script_of
from pillars_kernel.lectures.mistake import Mistake

pytestmark = pytest.mark.run


def slide(title, *settings, text=""):
    return "\n".join([f"## {title}", "```slide", *settings, "```", text, ""])


class Talk:
    def __init__(self, folder):
        self.file, self.text = folder / "talk 1.2.ipynb", folder / "slides/talk 1.2.md"
        self.text.parent.mkdir()
        outputs = [new_output("stream", text="share: 0.4125\n")]
        prose = "## Rush\n\nA rush brings 50 % more. The usual load is 80 %, or 50 a second."
        cells = [new_markdown_cell(prose, id="rush"), new_code_cell("run();", id="run", outputs=outputs)]
        self.notebook = new_notebook(cells=cells)

    def of_chapter(self, name):
        self.notebook = nbformat.read(ROOT / f"notebooks/{name}.ipynb", 4)

    def deck(self, text=None, **options):
        if text is not None:
            self.text.write_text(text)
        return Deck(self.notebook.cells, "name", Beside.of(self.file, self.notebook), **options)

    def titles(self, text=None):
        return [it.title for it in self.deck(text).slides if it.line]

    def failures(self):
        nbformat.write(self.notebook, self.file)
        script = script_of(self.file)
        return "\n".join(script.mistakes + script.outdated)


@pytest.fixture
def talk(tmp_path):
    return Talk(tmp_path)


def test_slides_come_in_the_order_of_the_file(talk):
    text = slide("B", "cell: run") + "## Pause\n```\n## Code\n```\n<!--\n## Gone\n-->\n" + slide("A", "cell: rush")
    assert talk.titles(text) == ["B", "Pause", "A"]


@pytest.mark.parametrize("text", ["<!--\n```rust\n-->", "- Item\n    ```\n## Code\n```", "<div>\nWords\n</div>"])
def test_a_fence_or_a_tag_swallows_no_slide(talk, text):
    assert talk.titles(slide("A", "cell: run", text=text) + slide("B", "cell: rush")) == ["A", "B"]
    assert talk.failures() == ""


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_file_from_windows_reads_like_any_other(talk, encoding):
    talk.text.write_bytes(slide("Größe {{share: #}}", "Cell:run ").replace("\n", "\r\n").encode(encoding))
    assert talk.titles() == ["Größe 0.4125"]


def test_a_number_is_scaled_and_rounded(talk):
    title = "{{share: #; in run; percent; round 1}}, {{share: # ; in run; round 2 }}"
    assert talk.titles(slide(title, "cell: rush")) == ["41.3, 0.41"]


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (slide("A", "cell: gone"), 'no cell has the id "gone"'),
        (slide("A", "cel: run"), "`cel: run` is not a setting"),
        (slide("A", "cell: run", "cell: rush"), "set twice"),
        (slide("A", "cell: run", "output: first"), "wrong form"),
        (slide("A", "cell: run", "to: run"), 'write "from" once'),
        (slide("A", "cell: run", "output: 1", "step: end"), "not an animation"),
        (slide("A", "cell: run", "output: 1", "set: load = 1"), "no position load = 1"),
        (slide("A", "edit: rush"), "states no such edit"),
        (slide("{{mean: #}}", "cell: run"), "fits 0 places"),
        (slide("{{share:}}", "cell: run"), "needs one #"),
        ("Words\n" + slide("A"), "line 1: this text is on no slide"),
        ("## A\n```slide\n## B", "line 2: end this block"),
        (slide("A", text="```rust\nrun();") + slide("B"), "line 4: end this block"),
        (slide("A", text="<!-- later") + slide("B", text="<!-- done -->"), "line 4: end this block"),
        (slide("A", text="##B"), "put a space"),
        (slide("A") + "## B\n```slid\ncell: run\n```", "begin their block with ```slide"),
        (slide("A", "cell: run", text="### B\n```slide\nat: rush\n```"), "two blocks"),
        (slide("{share: #}", "cell: run"), "double braces"),
        (slide(r"$\frac{{share: #}}{n}$", "cell: run"), "third pair"),
    ],
)
def test_a_mistake_gets_one_sentence_with_its_line(talk, text, words):
    talk.text.write_text(text)
    [sentence] = talk.failures().splitlines()
    assert words in sentence and "line" in sentence and str(talk.text) in sentence
    with pytest.raises(Mistake):
        confirm(talk.file, talk.notebook)


def test_a_step_is_chosen_by_its_sentence_at_the_position_of_the_controls(talk):
    talk.of_chapter("06-cap")
    settings = ["cell: opening", "output: 1", 'step: first "node 2" and "answers refused"']
    [found] = talk.deck(slide("A", *settings, "set: a node = waits for a majority")).script.slides
    assert found.content.view["step"] == 8
    assert "no step of this run fits" in talk.deck(slide("A", *settings)).warnings[0]


@pytest.mark.parametrize("name", ["05-quorums", "05a-linearizability", "06-cap", "07-consensus", "07a-replicated-log"])
def test_a_copy_of_a_central_chapter_shows_a_deleted_line_and_the_run_without_it(talk, name):
    talk.of_chapter(name)
    edited = [it.content for it in talk.deck().script.slides if "edit" in it.entry.keys]
    assert any(it.view.get("deleted") for it in edited)
    assert any(it.outputs and it.outputs[0] not in it.source.outputs for it in edited)

    next(it for it in talk.notebook.cells if it.cell_type == "code").source += "changed();"
    assert "run `pillars accept`" in talk.failures()


def test_private_notes_are_only_in_the_private_deck(talk):
    talk.notebook.cells += [
        new(f"{new.__name__} exam", metadata={"tags": ["private"]}) for new in (new_markdown_cell, new_code_cell)
    ]
    talk.text.write_text(slide("A", "cell: run", text="### Notes\nOpen.\n## Private note:\nThe exam."))
    public, private = (str(talk.deck(has_secrets=it).slides) for it in (False, True))
    assert ("Open." in public, public.count("exam"), private.count("exam")) == (True, 0, 3)
    assert "exam" not in str([it.cells for it in talk.deck(has_secrets=True).slides])


@pytest.mark.parametrize(
    "marker",
    [
        "### Privat notes",
        "## Private ntoes",
        "### Notes (private)",
        "### Private speaker notes",
        "### Private notes for Monday",
        "**Private notes**",
        "Private: the exam",
    ],
)
def test_a_misspelt_marker_fails_and_publishes_nothing(talk, marker):
    assert "exam" not in str(talk.deck(slide("A", "cell: run", text=f"### Notes\n{marker}\nThe exam.")).slides)
    assert "write `### Private notes`" in talk.failures()


@pytest.mark.parametrize("text", ["### Private notes\n#### Note\nThe exam.", "Words <!-- on\nthe exam -->"])
def test_a_subheading_or_a_line_break_reveals_nothing(talk, text):
    assert "exam" not in str(talk.deck(slide("A", "cell: run", text=text)).slides)
    assert talk.titles() == ["A"]


@pytest.mark.parametrize(("tags", "start"), [(["privat"], ""), (["private-note"], ""), ([], "### Private notes\n")])
def test_a_cell_that_is_meant_to_be_private_is(talk, tags, start):
    talk.notebook.cells.append(new_markdown_cell(f"{start}The exam.", metadata={"tags": tags}))
    assert ["exam" in str(talk.deck(has_secrets=it).slides) for it in (False, True)] == [False, True]


@pytest.mark.parametrize(
    "text",
    [
        "Private keys sign.\nPrivate nodes vote, and the key stays\nprivate.\n#### Privacy",
        "```yaml\n---\nfrom: a\nprivate: true\n```",
        "````markdown\n```rust\n## Code\n```\n````",
        r"$\frac{{a}}{b^{\#}}$, `{:#?}` and `<!--`",
        '```rust\nprintln!("{{{:#?}}}", set);\n```',
    ],
)
def test_text_that_only_resembles_a_directive_is_shown(talk, text):
    [written] = talk.deck(slide("A", "cell: run", text=text)).script.slides
    assert (written.content.texts, talk.failures()) == ([text], "")


def test_rules_between_slides_change_nothing(talk):
    slides = ["# Part\n", slide("A", "cell: run"), slide("B", text="Words."), slide("C")]
    plain, ruled = ([it.content for it in talk.deck(rule.join(slides)).script.slides] for rule in ("", "---\n"))
    assert plain == ruled and len(plain) == 3


def test_a_heading_on_a_slide_stays_below_its_title(talk):
    deck = talk.deck(slide("A", "cell: rush") + slide("B", text="### Proof"))
    assert [it.cells[0].source.splitlines()[0] for it in deck.slides if it.line] == ["#### Rush", "#### Proof"]


def test_a_cell_with_nothing_to_show_fails(talk):
    talk.text.write_text(slide("A", "cell: run"))
    talk.notebook.cells[1].update(outputs=[], metadata={"tags": ["hide-input"]})
    assert "neither open code nor a result" in talk.failures()


def test_a_merge_conflict_in_the_confirmation_confirms_nothing(talk):
    talk.text.write_text(slide("A", "cell: run"))
    sound = confirm(talk.file, talk.notebook).read_text()
    talk.text.write_text(sound.replace("-->", "<<<<<<< HEAD\n=======\n>>>>>>> theirs\n-->"))
    assert "may be outdated" in talk.failures()
    assert confirm(talk.file, talk.notebook).read_text() == sound


@pytest.mark.parametrize("command", [write_text, confirm])
@pytest.mark.parametrize("is_copy", [False, True])
def test_a_renamed_notebook_keeps_its_own_deck(talk, command, is_copy):
    if is_copy:
        talk.of_chapter("06-cap")
    else:
        talk.text.write_text(slide("A", "cell: run"))
    nbformat.write(talk.notebook, talk.file)
    command(talk.file, talk.notebook)

    script = script_of(talk.file.rename(talk.file.with_stem("renamed")))
    assert (script.beside.deck, script.mistakes, script.outdated) == (talk.text, [], [])


def test_slides_move_from_the_metadata_into_a_file(talk):
    entry = {"title": "{{0.5 #}}", "lines": ["fn vote", "    }"], "mark": ["sync"], "text": "```mermaid\na\n```"}
    talk.notebook.cells = [*lecture(entry), new_markdown_cell("It joins the slide.")]
    before = shown(talk.notebook.cells)
    write_text(talk.file, talk.notebook)

    moved = nbformat.read(talk.file, 4)
    assert "pillars" not in moved.cells[1].metadata
    assert shown(moved.cells, Beside.of(talk.file, moved)) == before
    talk.text.unlink()
    assert "is missing" in talk.failures()


def test_a_notebook_without_slides_gets_a_draft(talk):
    write_text(talk.file, talk.notebook)
    assert (talk.titles(), talk.failures()) == (["Rush"], "")


def test_the_slides_of_another_program_are_left_alone(talk):
    assert talk.deck("---\nmarp: true\n---\n## 99 problems").is_automatic
    assert talk.failures() == ""
    with pytest.raises(Mistake, match="move it away"):
        write_text(talk.file, talk.notebook)


def test_the_check_fails_for_a_lost_slide(talk):
    def pillars(*arguments):
        command = [os.environ["PILLARS_PROGRAM"], *arguments, talk.file]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    talk.text.write_text(slide("{{mean wait: #}}", "cell: run"))
    report = talk.file.with_suffix(".xml")
    for words, is_lost in [("mean wait", False), ("average wait", True)]:
        talk.notebook.cells[1].source = f'println!("{words}: 3");'
        nbformat.write(talk.notebook, talk.file)
        accepted, checked = pillars("accept"), pillars("check", "--junit", report)
        assert (accepted.returncode, checked.returncode) == (0, is_lost)
        for text in (accepted.stdout + accepted.stderr, checked.stdout + checked.stderr, report.read_text()):
            assert ("fits 0 places" in text) == is_lost
