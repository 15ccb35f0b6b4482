"""What is saved with a chapter is what a run gives."""

from chapters import changed, each_chapter
from pages import assert_that_the_page_has_the_figures
from programs import pillars

# Queues, quorums, CAP and Raft.
CHECKED = ["01", "05", "06", "07a", *changed()]


@each_chapter(*CHECKED)
def test_the_chapter_passes_pillars_check(chapter):
    assert f"{chapter.name}: unchanged" in pillars("check", chapter)


@each_chapter(*CHECKED)
def test_its_page_has_the_figures(chapter):
    assert_that_the_page_has_the_figures(chapter)


@each_chapter()
def test_the_broken_outputs_are_what_the_edits_give(chapter):
    said = pillars("check", "--edits", chapter)
    assert f"{chapter.stem}.json: unchanged" in said or "**Break it.**" not in chapter.read_text("utf-8")
