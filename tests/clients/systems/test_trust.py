"""What `pillars update` signs, and what it refuses to sign, as Jupyter's own notary sees it."""

import hashlib
import json
import shutil
import sys
import zipfile
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any

import nbformat
import pytest
from nbformat.sign import NotebookNotary
from programs import ROOT, passes, pillars

pytestmark = pytest.mark.full(part="kernel")

Json = dict[str, Any]

CHAPTER = "05-quorums.ipynb"
OWN_OUTPUT = {"output_type": "display_data", "metadata": {}, "data": {"text/html": "<script>let own</script>"}}
BUTTON = '<button DATA-commandlinker-command="notebook:run-all-cells">Run</button>'
WIDGETS = {"application/vnd.jupyter.widget-state+json": {"version_major": 2, "version_minor": 0, "state": {}}}


class User:
    """A user with a Jupyter data folder, and so a notary, of their own."""

    def __init__(self, home: Path) -> None:
        self.home, self.copy, self.data = home, home / "chapters", home / "jupyter"
        self.data.mkdir()

    def update(self, *options: object, **variables: Path) -> str:
        usual = {
            "PATH": Path(sys.executable).parent,
            "JUPYTER_DATA_DIR": self.data,
            "JUPYTER_CONFIG_DIR": self.home / "config",
            "PILLARS_HOME": self.home / "own",
        }
        return str(pillars("update", self.copy, *options, cwd=self.home, **(usual | variables)))

    def sign(self, file: Path) -> None:
        with closing(NotebookNotary(data_dir=str(self.data))) as notary:
            notary.sign(nbformat.read(file, 4))

    def trusts(self, file: Path) -> bool:
        with closing(NotebookNotary(data_dir=str(self.data))) as notary:
            return bool(notary.check_signature(nbformat.read(file, 4)))


def write(file: Path, notebook: Json) -> Path:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps(notebook), "utf-8")
    return file


def animation() -> Json:
    """An output of this build that has a script."""
    cells = json.loads((ROOT / "notebooks/00-pillars.ipynb").read_text("utf-8"))["cells"]
    return next(it for cell in cells for it in cell.get("outputs", []) if "<script" in json.dumps(it))


def notebook(name: str, *outputs: Json) -> Json:
    """Has the animation and these outputs. The name goes into the text, so that no two tests share a signature."""
    code = {"cell_type": "code", "id": "code", "metadata": {}, "source": "1", "execution_count": None}
    text = {"cell_type": "markdown", "id": "text", "metadata": {}, "source": name}
    cells = [code | {"outputs": [animation(), *outputs]}, text]
    kernel = {"name": "pillars", "display_name": "Rust (Pillars)", "language": "rust"}
    return {"cells": cells, "metadata": {"kernelspec": kernel}, "nbformat": 4, "nbformat_minor": 5}


def add(output: Json) -> Callable[[Json], None]:
    return lambda it: it["cells"][0]["outputs"].append(output)


# Changes after which a notebook is signed only if the user had trusted a file with the same change.
ACTIVE: dict[str, Callable[[Json], None]] = {
    "script": add(OWN_OUTPUT),
    "stream": add({"output_type": "stream", "name": "stdout", "text": "own"}),
    "false mark": add(OWN_OUTPUT | {"metadata": {"pillars": {"stale": True}}, "data": {"text/markdown": "own"}}),
    "another format": lambda it: it["cells"][0]["outputs"][0]["data"].update({"application/javascript": "1"}),
    "reordered lines": lambda it: it["cells"][0]["outputs"][0]["data"]["text/html"].reverse(),
    "output metadata": lambda it: it["cells"][0]["outputs"][0]["metadata"].update(isolated=True),
    "widgets": lambda it: it["metadata"].update(widgets=WIDGETS),
    "cell metadata": lambda it: it["cells"][0]["metadata"].update(init_cell=True),
    "button": lambda it: it["cells"][1].update(source=[it["cells"][1]["source"], BUTTON[:12], BUTTON[12:]]),
    "attachment": lambda it: it["cells"][1].update(attachments={"a.svg": {"image/svg+xml": "<svg/>"}}),
}
HARMLESS: dict[str, Callable[[Json], None]] = {
    "own text": lambda it: None,
    "own code": lambda it: it["cells"][0].update(source="2", execution_count=7),
    "tags": lambda it: it["cells"][0]["metadata"].update({"tags": ["mine"], "pillars.applied": []}),
    "photo": lambda it: it["cells"][1].update(attachments={"a.png": {"image/png": "AAAA"}}),
}
DAMAGED = [b"", b"\xff", b"[]", b'{"nbformat": 4, "metadata": {}, "cells": [1]}']


def changed(place: str, change: str) -> Json:
    result = notebook(f"{place} {change}")
    (ACTIVE | HARMLESS)[change](result)
    return result


@pytest.fixture(scope="module")
def user(tmp_path_factory: pytest.TempPathFactory) -> User:
    """Has added notebooks to a copy, and then run an update that had nothing to merge."""
    user = User(tmp_path_factory.mktemp("home"))
    pillars("chapters", "--with-results", user.copy)
    backups = user.copy / ".pillars-updates"

    for change in ACTIVE | HARMLESS:
        write(user.copy / f"new/{change}.ipynb", changed("new", change))
    for place in ("trusted", "untrusted"):
        for change in ACTIVE:
            old = write(backups / f"1/old/{place}/{change}.ipynb", content := changed(place, change))
            if place == "trusted":
                user.sign(old)
            content["cells"].append({"cell_type": "raw", "id": "merged", "metadata": {}, "source": "new"})
            write(user.copy / f"{place}/{change}.ipynb", content)

    # A course keeps its backups one folder higher.
    user.sign(write(user.home / ".pillars-updates/3/old/chapters/course.ipynb", notebook("old course", OWN_OUTPUT)))
    write(user.copy / "course.ipynb", notebook("course", OWN_OUTPUT))

    user.sign(write(backups / "1/old/altered.ipynb", notebook("old altered")))
    write(backups / "1/old/altered.ipynb", notebook("old altered", OWN_OUTPUT))
    write(user.copy / "altered.ipynb", notebook("altered", OWN_OUTPUT))

    user.sign(write(backups / "1/old/mixed.ipynb", changed("first", "script")))
    user.sign(write(backups / "2/old/mixed.ipynb", changed("second", "widgets")))
    ACTIVE["widgets"](mixed := changed("mixed", "script"))
    write(user.copy / "mixed.ipynb", mixed)

    # A backup without a report belongs to an update that was stopped before it had changed anything, and is removed.
    for backup in ("1", "2"):
        (backups / backup / "report.txt").write_text("")

    for number, content_of_file in enumerate([*DAMAGED, json.dumps(notebook("\ud800")).encode()]):
        (user.copy / f"damaged-{number}.ipynb").write_bytes(content_of_file)
    (user.home / "jupyter.py").write_text("raise SystemExit('imported from the current folder')")
    user.update()
    return user


def test_every_chapter_of_a_copy_is_signed(user: User) -> None:
    chapters = [it.name for it in ROOT.glob("notebooks/*.ipynb")]
    assert CHAPTER in chapters
    assert [name for name in chapters if not user.trusts(user.copy / name)] == []


@pytest.mark.parametrize("change", HARMLESS)
def test_our_outputs_are_signed_among_other_cells(user: User, change: str) -> None:
    assert user.trusts(user.copy / f"new/{change}.ipynb")


@pytest.mark.parametrize("change", ACTIVE)
def test_anything_else_needs_a_backup_that_was_trusted(user: User, change: str) -> None:
    places = ["new", "untrusted", ".pillars-updates/1/old/untrusted", "trusted"]
    assert [user.trusts(user.copy / f"{place}/{change}.ipynb") for place in places] == [False, False, False, True]


def test_the_backups_of_a_course_count(user: User) -> None:
    assert user.trusts(user.copy / "course.ipynb")


def test_a_backup_that_was_altered_after_it_was_signed_does_not_count(user: User) -> None:
    assert not user.trusts(user.copy / "altered.ipynb")


def test_parts_of_two_backups_are_not_combined(user: User) -> None:
    assert not user.trusts(user.copy / "mixed.ipynb")


def archive(folder: Path, **notebooks: Json) -> Path:
    files = {f"{name}.ipynb": json.dumps(content).encode() for name, content in notebooks.items()}
    hashes = {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}
    with zipfile.ZipFile(folder / "course.zip", "w") as packed:
        packed.writestr("pillars-course.json", json.dumps({"version": 1, "files": hashes}))
        for name, content in files.items():
            packed.writestr(name, content)
    return folder / "course.zip"


def test_an_archive_confers_no_trust(tmp_path: Path) -> None:
    user = User(tmp_path)
    user.update("--from", archive(tmp_path, ours=notebook("ours"), hers=notebook("hers", OWN_OUTPUT)))
    assert [user.trusts(user.copy / f"{name}.ipynb") for name in ("ours", "hers")] == [True, False]


def test_the_users_settings_say_where_signatures_are_stored(tmp_path: Path) -> None:
    user = User(tmp_path)
    write(tmp_path / "config/jupyter_config.json", {"NotebookNotary": {"db_file": str(tmp_path / "other.db")}})
    user.update("--from", archive(tmp_path, ours=notebook("ours")))
    assert not user.trusts(user.copy / "ours.ipynb")
    (tmp_path / "other.db").replace(user.data / "nbsignatures.db")
    assert user.trusts(user.copy / "ours.ipynb")


def test_without_jupyter_nothing_is_signed_or_installed(tmp_path: Path) -> None:
    user = User(tmp_path)
    said = user.update("--from", archive(tmp_path, ours=notebook("ours")), PATH=tmp_path / "nothing")
    assert (user.copy / "ours.ipynb").exists()
    assert "sign" not in said.replace(str(tmp_path), "")
    assert (list(user.data.iterdir()), list(tmp_path.glob("own/python/*"))) == ([], [])


@pytest.mark.parametrize("was_trusted", [True, False])
def test_a_merged_chapter_is_signed_if_it_was_trusted(tmp_path: Path, was_trusted: bool) -> None:
    user = User(tmp_path)
    earlier = json.loads(passes("git", "show", f"c259563b:notebooks/{CHAPTER}", cwd=ROOT))
    earlier["cells"].append(notebook("own", OWN_OUTPUT)["cells"][0])
    file = write(user.copy / CHAPTER, earlier)
    if was_trusted:
        user.sign(file)

    user.update()
    outputs = nbformat.read(file, 4).cells[-1].outputs
    assert (outputs[0].metadata, outputs[-1]) == ({"pillars": {"stale": True}}, OWN_OUTPUT)
    assert user.trusts(file) == was_trusted


def test_a_chapter_that_was_edited_in_the_checkout_is_not_this_builds(tmp_path: Path) -> None:
    user, source = User(tmp_path), tmp_path / "source"
    for manifest in ("src/library/pillars/Cargo.toml", "Cargo.lock"):
        write(source / manifest, {})
    write(source / "notebooks" / CHAPTER, notebook("edited", OWN_OUTPUT))
    shutil.copy(ROOT / "notebooks/00-pillars.ipynb", source / "notebooks")
    user.update(PILLARS_SOURCE=source)
    assert [user.trusts(user.copy / name) for name in ("00-pillars.ipynb", CHAPTER)] == [True, False]
