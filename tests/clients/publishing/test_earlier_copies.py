"""`pillars update` on copies from earlier releases, which have no record of their origin."""

import json
import shutil
import sys

import nbformat
import pytest
from copies import append, contents, editing, prose, texts, update
from programs import ROOT, passes, pillars

RELEASES = ["562a148", "9d55347", "963ef7fb", "b2494e70", "c259563b", "86bfbf12", "70ca1fa2", "3837a991"]
# .ci/run takes the first release with exercises in every chapter, and the latest one.
EACH_RELEASE = [
    pytest.param(it, marks=() if it in ("9d55347", "3837a991") else pytest.mark.full(part="release")) for it in RELEASES
]


def unpack(commit, path, folder):
    archive = folder.with_suffix(".tar")
    passes("git", "archive", f"{commit}:{path}", "--output", archive, cwd=ROOT)
    shutil.unpack_archive(archive, folder, filter="data")
    return folder


def earlier_course(folder, commit, chapters):
    """What `pillars new` of that release made, without the pin."""
    old = unpack(commit, "notebooks", folder / "old")
    templates = unpack(commit, "src/cli/" + ("commands/course" if commit == "86bfbf12" else "course"), folder / "new")
    course = folder / "course"
    (course / "notebooks").mkdir(parents=True)
    (course / "README.md").write_text("# course\n\n" + (templates / "README.md").read_text())
    shutil.copy(templates / "publish.py", course)
    shutil.copy(templates / "first.ipynb", course / "notebooks/00-first.ipynb")
    for chapter in chapters:
        shutil.copy(old / f"{chapter}.ipynb", course / "notebooks")
    return course, old


@pytest.fixture(scope="module")
def fresh(tmp_path_factory):
    folder = tmp_path_factory.mktemp("fresh") / "copy"
    pillars("chapters", "--with-results", folder)
    return {name: content for name, content in contents(folder).items() if not name.startswith(".")}


@pytest.mark.parametrize("commit", EACH_RELEASE)
def test_an_untouched_copy_becomes_a_fresh_one(tmp_path, fresh, commit):
    """It then has the very bytes of the chapters that tests/clients/chapters runs."""
    copy = unpack(commit, "notebooks", tmp_path / "copy")
    before = contents(copy)
    assert "pillars update" in update(copy, "--check")
    said = update(copy)

    after = contents(copy)
    assert [name for name in fresh if after.get(name) != fresh[name]] == []
    assert before.keys() <= after.keys()
    assert "changed on both sides" not in said and "as stale" not in said
    assert "is up to date" in update(copy)


@pytest.mark.parametrize("commit", EACH_RELEASE)
def test_every_answer_is_kept(tmp_path, commit):
    copy, answers = unpack(commit, "notebooks", tmp_path / "copy"), {}
    for file in [*copy.glob("*.ipynb"), *copy.glob("store/*.ipynb"), *copy.glob("labs/*.ipynb")]:
        with editing(file) as cells:
            for cell in [it for it in cells if "exercise" in it["metadata"].get("tags", [])] or cells[-1:]:
                cell["source"] += f"\n// I have answered {cell['id']}."
                answers.setdefault(file, []).append(cell["source"])
    update(copy)

    for file, written in answers.items():
        nbformat.validate(json.loads(file.read_text("utf-8")))
        assert set(written) <= set(texts(file).values()), file

    if commit == "9d55347":
        # "Find the load" has given its ids to "Design an admission rule". The project's step has kept its exercises.
        merged = texts(copy / "01-queueing.ipynb")
        assert merged["answer-4"] == texts(ROOT / "notebooks/01-queueing.ipynb")["answer-4"]
        assert "Find the load" in merged["earlier-exercise-4"] and "I have answered" in merged["earlier-answer-4"]
        assert "I have answered" in texts(copy / "store/2-election.ipynb")["answer-1"]
    if commit == "86bfbf12":
        assert "earlier-exercises" not in texts(copy / "05-quorums.ipynb")


def test_other_commands_name_the_update_and_overwrite_nothing(tmp_path):
    copy = unpack("c259563b", "notebooks", tmp_path / "copy")
    course, _ = earlier_course(tmp_path, "c259563b", ["05-quorums"])
    (course / "pillars-requirements.txt").touch()
    for folder, command in [(copy, ["chapters", "--with-results"]), (course, ["new"])]:
        before = contents(folder)
        [notice] = [line for line in pillars(*command, folder).splitlines() if "newer version" in line]
        assert f"pillars update {folder}" in notice and ".ipynb" in notice
        assert before.items() <= contents(folder).items()


def test_a_course_gets_the_corrections_of_its_own_chapters_only(tmp_path):
    course, _ = earlier_course(tmp_path, "c259563b", ["05-quorums", "09-control"])
    quorums, control = course / "notebooks/05-quorums.ipynb", course / "notebooks/week 3/feedback.ipynb"
    control.parent.mkdir()
    (course / "notebooks/09-control.ipynb").rename(control)
    append(quorums, "sources", "\n- Ours.")
    with editing(quorums) as cells:
        cells.insert(1, prose("welcome", "Welcome."))
    update(course)

    shipped = ROOT / "notebooks"
    merged = texts(quorums)
    assert merged.pop("welcome") == "Welcome." and merged.pop("sources").endswith("- Ours.")
    assert merged.items() >= {it for it in texts(shipped / quorums.name).items() if it[0] != "sources"}
    for name, original in [
        ("notebooks/week 3/feedback.ipynb", shipped / "09-control.ipynb"),
        ("notebooks/week 3/slides/feedback.md", shipped / "slides/09-control.md"),
        ("notebooks/week 3/shared/traffic.rs", shipped / "shared/traffic.rs"),
        ("notebooks/broken/05-quorums.json", shipped / "broken/05-quorums.json"),
        ("publish.py", ROOT / "src/cli/commands/course/publish.py"),
    ]:
        lines = (course / name).read_bytes().splitlines()
        assert [line for line in lines if b'"pillars_base"' not in line] == original.read_bytes().splitlines(), name
    assert (course / "README.md").read_text() == "# course\n\n" + (
        ROOT / "src/cli/commands/course/README.md"
    ).read_text()
    assert len(list((course / "notebooks").rglob("*.ipynb"))) == 3

    # A deck that she deletes does not come back, and her next edit is no conflict.
    (course / "notebooks/slides/05-quorums.md").unlink()
    append(control, "sources", "\n- Ours.")
    assert "is up to date" in update(course / "notebooks")


TOOLS = {
    "nothing": [],
    "nbstripout": [["nbstripout", "{}"]],
    "jupytext": [["jupytext", "--to", "md", "-o", "{}.md", "{}"], ["jupytext", "--to", "ipynb", "-o", "{}", "{}.md"]],
}


@pytest.mark.full(part="publishing")
def test_chapters_merge_alike_whatever_the_lecturers_tools_do_to_the_ids(tmp_path):
    """Between these two editions, most paragraphs were rewritten."""
    # jupytext would change the JupyterLab of the other tests.
    passes(sys.executable, "-m", "venv", tmp_path / "tools")
    passes(tmp_path / "tools/bin/pip", "install", "jupytext==1.19.8", "nbstripout==0.9.2")
    editions = [unpack("86bfbf12", "notebooks", tmp_path / "old"), ROOT / "notebooks"]
    names, merged = ["01-queueing.ipynb", "05-quorums.ipynb", "06-cap.ipynb"], {}
    for tool, commands in TOOLS.items():
        hers, copy = tmp_path / tool / "notebooks", tmp_path / f"{tool}-copy"
        hers.mkdir(parents=True)
        for edition in editions:
            for name in names:
                shutil.copy(edition / name, hers)
                for program, *words in commands:
                    passes(tmp_path / "tools/bin" / program, *(word.format(name) for word in words), cwd=hers)
            update(copy, "--from", hers.parent)
            for name in names if edition == editions[0] else []:
                with editing(copy / name) as cells:
                    for number, cell in enumerate(it for it in cells if "exercise" in it["metadata"].get("tags", [])):
                        cell["source"] = cell["source"].strip() + f"\n// Answer {number} is mine."
        merged[tool] = [text.split() for name in names for text in texts(copy / name).values()]
    assert merged["nbstripout"] == merged["nothing"]
    assert merged["jupytext"] == merged["nothing"]


def test_a_copy_and_a_backup_of_format_1_still_work(tmp_path):
    """tests/release/stored/README.md says how this copy was made."""
    shutil.unpack_archive(ROOT / "tests/release/stored/copy.tar.xz", tmp_path, filter="data")
    copy, week = tmp_path / "copy", tmp_path / "copy/week.ipynb"
    before = contents(copy)
    assert "is up to date" in update(copy, "--from", tmp_path / "2.zip")
    assert json.loads((copy / ".pillars-origin.json").read_text())["version"] == 2
    assert week.read_bytes() == before["week.ipynb"]

    with editing(week) as cells:
        cells.remove(next(cell for cell in cells if cell["id"] == "answer-1"))
    update(copy, "--undo")
    assert list(texts(week).values()) == ["# Week 1", "**1. Little.** Find the mean.", "let mine = 4.0;"]

    said = update(copy, "--from", tmp_path / "2.zip")
    assert texts(week)["earlier-answer-1"] == "let mine = 4.0;" and "changed on both sides" not in said
    assert "# and then\npillars check" in (copy / "slides/week.md").read_text()
