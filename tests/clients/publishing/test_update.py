"""`pillars update` carries a lecturer's course to a student, and loses nothing on the way."""

import json
import shutil
import signal
import sys
import zipfile

import nbformat
import pytest
from copies import append, contents, editing, prose, texts, update
from programs import ROOT, pack, passes, pillars

# Ends the process just before its nth renaming, which is how each file gets into its place.
KILLER = """
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
int rename(const char *from, const char *to) {
    static int count;
    if (++count == atoi(getenv("KILL_AT"))) raise(SIGKILL);
    return renameat(AT_FDCWD, from, AT_FDCWD, to);
}
"""


def code(name, source, *tags):
    outputs = [{"output_type": "stream", "name": "stdout", "text": "4\n"}]
    fields = {"cell_type": "code", "execution_count": 1, "outputs": outputs, "metadata": {"tags": list(tags)}}
    return prose(name, source) | fields


def write_notebook(file, *cells):
    file.write_text(json.dumps({"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 5}))


class Term:
    """A course that a student has copied and worked in, and that the lecturer has corrected since."""

    def __init__(self, folder):
        self.course, self.copy = folder / "course", folder / "copy"
        self.hers, self.mine = self.course / "notebooks/week-1.ipynb", self.copy / "week-1.ipynb"
        shared = self.course / "notebooks/shared/rate.rs"
        shared.parent.mkdir(parents=True)
        (self.course / "pillars-requirements.txt").touch()
        shared.write_text("const RATE: f64 = 2.0;\n")
        write_notebook(
            self.hers,
            prose("title", "# Queues\n\nA queue has a server.\n\n### Private notes\n\nSECRET"),
            code("load", ":load shared/rate.rs"),
            prose("law", "The wait grows with the laod."),
            prose("exercise-1", "**1. Double the rate.** What is it then?"),
            code("answer-1", "let rate = 0.0; // your answer", "exercise"),
        )
        write_notebook(self.hers.with_name("old.ipynb"), prose("title", "# Last year"))
        write_notebook(self.hers.with_name("ring.ipynb"), prose("title", "# Rings"), code("count", "let count = 0;"))
        update(self.copy, "--from", self.course)

        append(self.mine, "answer-1", "\nlet rate = 2.0 * RATE;")
        append(self.mine, "law", " (Ask about this.)")
        write_notebook(self.copy / "scratch.ipynb", code("load", ":load shared/rate.rs"))

        shared.write_text("const RATE: f64 = 3.0;\n")
        with editing(self.hers) as cells:
            cells[0]["source"] = cells[0]["source"].replace("a server", "one server")
            cells[2]["source"] = "The wait grows with the load."
        append(self.copy / "ring.ipynb", "count", " // six")
        self.hers.with_name("ring.ipynb").rename(self.hers.with_name("week-3.ipynb"))
        self.hers.with_name("old.ipynb").unlink()
        write_notebook(self.hers.with_name("week-2.ipynb"), prose("title", "# Quorums"))

    def update(self, *options, **more):
        return update(self.copy, "--from", self.course, *options, **more)


@pytest.fixture
def term(tmp_path):
    return Term(tmp_path)


def test_corrections_arrive_and_the_report_names_what_is_left_to_do(term):
    said = term.update()

    merged = texts(term.mine)
    assert list(merged) == ["title", "load", "law", "new-version-of-law", "exercise-1", "answer-1"]
    assert "one server" in merged["title"] and merged["answer-1"].endswith("2.0 * RATE;")
    assert merged["law"].endswith("laod. (Ask about this.)") and "with the load." in merged["new-version-of-law"]
    assert "3.0" in (term.copy / "shared/rate.rs").read_text()
    assert not any(b"SECRET" in file.read_bytes() for file in term.copy.rglob("*") if file.is_file())

    for words in [
        "cell law has changed on both sides",
        "The wait grows",
        "(rate.rs)",
        "(answer-1)",
        "delete: old.ipynb",
        "added: week-2.ipynb",
        "ring.ipynb is now week-3.ipynb",
        'corrected: 1 cell, under "Queues"',
    ]:
        assert words in said
    assert (term.copy / "old.ipynb").exists() and not (term.copy / "ring.ipynb").exists()
    assert texts(term.copy / "week-3.ipynb")["count"].endswith("// six")
    for name, expected in [("week-1.ipynb", [False, True]), ("scratch.ipynb", [True])]:
        notebook = nbformat.read(term.copy / name, 4)
        nbformat.validate(notebook)
        assert ["stale" in str(cell.outputs) for cell in notebook.cells if cell.cell_type == "code"] == expected

    before = contents(term.copy)
    assert "is up to date" in term.update()
    assert contents(term.copy) == before


def test_a_preview_writes_nothing_and_says_what_the_update_will(term):
    before = sorted(term.copy.rglob("*")), contents(term.copy)
    preview, notice = term.update("--dry-run"), term.update("--check")
    assert (sorted(term.copy.rglob("*")), contents(term.copy)) == before
    assert "week-1.ipynb" in notice and len(notice.splitlines()) == 1
    assert preview.splitlines()[:-1] == term.update().splitlines()[:-1]
    assert term.update("--check") == ""


def test_undo_restores_every_byte(term):
    before = contents(term.copy)
    term.update()
    after = contents(term.copy)
    update(term.copy, "--undo")
    assert contents(term.copy) == before
    assert "no update to take back" in update(term.copy, "--undo", status=1)
    term.update()
    assert contents(term.copy) == after


def test_undo_keeps_what_was_written_after_the_update(term):
    before = texts(term.mine)
    term.update()
    append(term.mine, "answer-1", " // later")
    append(term.copy / "week-2.ipynb", "title", " and mine")
    assert "week-2.ipynb stays" in update(term.copy, "--undo")
    assert texts(term.mine) == before | {"answer-1": before["answer-1"] + " // later"}
    assert texts(term.copy / "week-2.ipynb")["title"].endswith("and mine")


@pytest.mark.skipif(sys.platform != "linux", reason="needs LD_PRELOAD")
def test_an_update_that_is_killed_at_any_point_is_finished_by_the_next(term, tmp_path):
    (tmp_path / "killer.c").write_text(KILLER)
    passes("cc", "-shared", "-fPIC", "-o", tmp_path / "killer.so", tmp_path / "killer.c")
    pack(term.course, tmp_path / "course.zip")
    before = contents(term.copy)
    shutil.copytree(term.copy, tmp_path / "start")
    term.update()
    after = contents(term.copy)

    # Each old and each merged file is renamed into the backup, and the merged ones then into their places.
    changed = [name for name in after | before if after.get(name) != before.get(name)]
    renamings = sum(2 + (name in before and name in after) for name in changed) + 3
    for point in range(1, renamings + 1):
        copy = shutil.copytree(tmp_path / "start", tmp_path / f"killed-{point}")
        arguments = copy, "--from", tmp_path / "course.zip"
        update(*arguments, status=-signal.SIGKILL, LD_PRELOAD=str(tmp_path / "killer.so"), KILL_AT=str(point))
        assert all(content in (before.get(name), after.get(name)) for name, content in contents(copy).items())
        assert "cell law has changed on both sides" in update(*arguments)
        assert contents(copy) == after
        update(copy, "--undo")
        assert contents(copy) == before


@pytest.mark.parametrize("name", ["week-1.ipynb", "shared", ".pillars-updates", ".pillars-origin.json"])
def test_nothing_is_written_through_a_link(term, tmp_path, name):
    outside = tmp_path / "outside"
    outside.mkdir()
    (term.copy / name).rename(outside / "target")
    (term.copy / name).symlink_to(outside / "target")
    before = contents(outside)
    assert f"{name} is a link" in term.update(status=1)
    assert contents(outside) == before


def test_a_damaged_notebook_is_named_and_merged_once_it_is_repaired(term):
    whole = term.mine.read_bytes()
    term.mine.write_bytes(whole[:200])
    assert "week-1.ipynb is not a valid notebook" in term.update(status=1)
    assert term.mine.read_bytes() == whole[:200] and (term.copy / "week-2.ipynb").exists()

    term.mine.write_bytes(b"\xef\xbb\xbf" + whole.replace(b"\n", b"\r\n"))
    term.update()
    assert "one server" in texts(term.mine)["title"]


def test_shared_code_that_both_have_changed_stays_the_students(term):
    (term.copy / "shared/rate.rs").write_text("const RATE: f64 = 9.0;\n")
    said = term.update()
    assert "9.0" in (term.copy / "shared/rate.rs").read_text()
    assert "3.0" in (term.copy / said.split("the new file is ")[1].split()[0]).read_text()


def test_a_notebook_that_is_saved_over_an_update_is_merged_again(term):
    in_the_browser = term.mine.read_text().replace("2.0 * RATE", "3.0 * RATE")
    term.update()
    term.mine.write_text(in_the_browser)
    assert "week-1.ipynb" in term.update("--check")
    term.update()
    assert "one server" in texts(term.mine)["title"] and "3.0 * RATE" in texts(term.mine)["answer-1"]


def test_lectures_may_swap_names_and_an_undo_swaps_them_back(term):
    term.update()
    first, third = term.hers, term.hers.with_name("week-3.ipynb")
    swapped = third.read_bytes(), first.read_bytes()
    first.write_bytes(swapped[0])
    third.write_bytes(swapped[1])
    term.update()
    assert "// six" in texts(term.mine)["count"] and "2.0 * RATE" in texts(term.copy / third.name)["answer-1"]

    append(term.mine, "count", " and seven")
    update(term.copy, "--undo")
    assert "2.0 * RATE" in texts(term.mine)["answer-1"] and "and seven" in texts(term.copy / third.name)["count"]


def test_a_file_with_work_is_neither_obsolete_nor_generated(term):
    append(term.copy / "old.ipynb", "title", " was good")
    assert "kept because of your work: old.ipynb" in (said := term.update()) and "to delete" not in said

    handed_out = term.hers.with_name("broken") / "quorum.rs"
    handed_out.parent.mkdir()
    append(term.hers, "law", " Repair [this](broken/quorum.rs).")
    for version in "12":
        handed_out.write_text(f"// version {version}")
        term.update()
        assert version == "1" or (term.copy / "broken/quorum.rs").read_text() == "// mine"
        (term.copy / "broken/quorum.rs").write_text("// mine")


def test_an_answer_whose_task_is_uncertain_stays_and_the_new_version_is_beside_it(tmp_path):
    hers, mine = tmp_path / "course/notebooks/a.ipynb", tmp_path / "copy/a.ipynb"
    hers.parent.mkdir(parents=True)
    arguments = mine.parent, "--from", tmp_path / "course"
    write_notebook(hers, prose("0", "# Queues"), prose("1", "How long is the wait?"), code("2", "// yours"))
    update(*arguments)
    append(mine, "2", "\n7")
    before = mine.read_bytes()

    write_notebook(hers, prose("0", "# Queues"), prose("1", "Count all servers."), code("2", "// yours"))
    assert "the new version is a.new.ipynb" in update(*arguments, status=1)
    assert mine.read_bytes() == before and texts(mine.with_name("a.new.ipynb"))["1"] == "Count all servers."
    mine.with_name("a.new.ipynb").replace(mine)
    assert "is up to date" in update(*arguments)


def test_a_read_only_folder_is_skipped_and_named(term):
    (term.copy / "shared").chmod(0o555)
    assert "shared is read-only" in term.update(status=1) and "one server" in texts(term.mine)["title"]
    (term.copy / "shared").chmod(0o755)
    term.update()
    assert "3.0" in (term.copy / "shared/rate.rs").read_text()


def test_an_update_that_runs_out_of_space_frees_what_it_took(term, tmp_path):
    append(term.hers, "law", " long" * 100_000)
    pack(term.course, tmp_path / "course.zip")
    before = sorted(term.copy.rglob("*"))
    limited = 'trap "" XFSZ; ulimit -f 100; ! "$PILLARS_PROGRAM" update "$0" --from "$1"'
    passes("sh", "-c", limited, term.copy, tmp_path / "course.zip")
    assert sorted(term.copy.rglob("*")) == before


def committed_archive(course, name, day):
    """Commits the course, and packs a clone with only that commit, as a workflow does."""
    author = {f"GIT_{who}_{what}": "ada@example.org" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")}
    (course / "notebooks/README.md").write_text(f"This is the {name} edition.\n")
    passes("git", "add", ".", cwd=course)
    passes("git", "commit", "-m", name, cwd=course, GIT_COMMITTER_DATE=f"2026-03-{day}T12:00:00Z", **author)
    clone, archive = course.with_name(name), course.with_name(f"{name}.zip")
    passes("git", "clone", "--depth=1", course.as_uri(), clone)
    pack(clone, archive)
    return archive


def test_an_older_edition_and_another_course_are_refused(tmp_path):
    courses = [tmp_path / "queues", tmp_path / "other/queues"]
    for course in courses:
        pillars("new", course)
    old, new = committed_archive(courses[0], "old", 10), committed_archive(courses[0], "new", 11)
    other = committed_archive(courses[1], "other", 12)

    # An archive of 0.6.0 has no edition.
    with zipfile.ZipFile(old) as packed, zipfile.ZipFile(tmp_path / "plain.zip", "w") as plain:
        for name in packed.namelist():
            plain.writestr(name, packed.read(name).replace(b'"edition"', b'"unknown"', name == "pillars-course.json"))
    for archive in (tmp_path / "plain.zip", old, new, new):
        update(tmp_path / "copy", "--from", archive)

    before = contents(tmp_path / "copy")
    for archive, words in [
        (old, "older edition"),
        (tmp_path / "plain.zip", "older edition"),
        (other, "another course"),
    ]:
        said = update(tmp_path / "copy", "--from", archive, status=1)
        assert words in said and len(said.splitlines()) == 1
    assert contents(tmp_path / "copy") == before


def test_a_wrong_folder_is_refused_in_one_sentence(term, tmp_path):
    (tmp_path / "letters").mkdir()
    (tmp_path / "letters/dear.txt").touch()
    before = sorted(tmp_path.rglob("*"))
    for arguments, words in [
        ([term.copy], "add `--from`"),
        ([term.mine], "is a file"),
        ([tmp_path / "letters"], "none of the chapters"),
        ([tmp_path / "letters", "--undo"], "no update to take back"),
        ([term.course, "--from", term.course], "own course"),
        ([term.course / "notebooks/students", "--from", term.course], "own course"),
        ([ROOT / "notebooks"], "git stash"),
    ]:
        said = update(*arguments, status=1)
        assert words in said and len(said.splitlines()) == 1
    assert sorted(tmp_path.rglob("*")) == before


@pytest.mark.parametrize("options", [[], ["--with-results", "--solutions", "none"]])
def test_a_fresh_copy_is_up_to_date_even_without_its_record(tmp_path, options):
    pillars("chapters", *options, tmp_path / "copy")
    before = contents(tmp_path / "copy")
    assert update(tmp_path / "copy", "--check") == ""
    (tmp_path / "copy/.pillars-origin.json").unlink()
    assert "is up to date" in update(tmp_path / "copy")
    assert contents(tmp_path / "copy") == before
