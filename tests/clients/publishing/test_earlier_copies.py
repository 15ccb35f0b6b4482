"""`pillars update` on copies from earlier releases, which have no record of their origin."""

import json
import shutil

import nbformat
import pytest
from copies import append, contents, editing, prose, texts, update
from programs import ROOT, passes, pillars

RELEASES = ["562a148", "9d55347", "963ef7fb", "b2494e70", "c259563b", "86bfbf12"]
# .ci/run takes the first release with exercises in every chapter, and the latest one.
EACH_RELEASE = [
    pytest.param(it, marks=pytest.mark.run if it in ("9d55347", "86bfbf12") else pytest.mark.older) for it in RELEASES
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
    copy = unpack(commit, "notebooks", tmp_path / "copy")
    before = contents(copy)
    assert "pillars update" in update(copy, "--check")
    said = update(copy)

    after = contents(copy)
    assert [name for name in fresh if after.get(name) != fresh[name]] == []
    assert before.keys() <= after.keys()
    assert "both sides" not in said and "as stale" not in said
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


@pytest.mark.run
def test_other_commands_name_the_update_and_overwrite_nothing(tmp_path):
    copy = unpack("c259563b", "notebooks", tmp_path / "copy")
    course, _ = earlier_course(tmp_path, "c259563b", ["05-quorums"])
    (course / "pillars-requirements.txt").touch()
    for folder, command in [(copy, ["chapters", "--with-results"]), (course, ["new"])]:
        before = contents(folder)
        [notice] = [line for line in pillars(*command, folder).splitlines() if "newer version" in line]
        assert f"pillars update {folder}" in notice and ".ipynb" in notice
        assert before.items() <= contents(folder).items()


@pytest.mark.run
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
        assert (course / name).read_bytes() == original.read_bytes(), name
    assert (course / "README.md").read_text() == "# course\n\n" + (
        ROOT / "src/cli/commands/course/README.md"
    ).read_text()
    assert len(list((course / "notebooks").rglob("*.ipynb"))) == 3

    # A deck that she deletes does not come back, and her next edit is no conflict.
    (course / "notebooks/slides/05-quorums.md").unlink()
    append(control, "sources", "\n- Ours.")
    assert "is up to date" in update(course / "notebooks")
