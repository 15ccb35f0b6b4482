"""Whom the files in an archive reach, without a kernel. No real platform takes part: `moodle` and `canvas` state the
matching rules of the sources that homework/accounts.py cites."""

import grp
import io
import os
import pwd
import random
import runpy
import sys
import tempfile
import zipfile
from pathlib import Path

import pytest
from test_homework_files import NAME, TASK, collected, work, zipped
from test_homework_lists import CANVAS, enrol

# isort: split
from homework import Refusal, accounts, commands, feedback, outbox
from homework.collect import Collection
from homework.course import Course
from homework.report import Report

NAMES = ["Min Kim", "Min Kim", "../../x", "Eve_701_assignsubmission_file_", "701", ".hidden", "~tilde", "李伟", "anon"]


def members(archive: Path) -> dict[str, bytes]:
    with zipfile.ZipFile(archive) as opened:
        return {it: opened.read(it) for it in opened.namelist()}


def moodle(archive: Path, participants: dict[int, str]) -> dict[str, dict[str, bytes]]:
    """The first part of a path whose second field is a participant's number decides, in a folder's name or a file's."""
    received: dict[str, dict[str, bytes]] = {}
    for path, content in members(archive).items():
        parts = path.split("/")
        for at, fields in enumerate(it.split("_", 4) for it in parts):
            is_plugin = fields[2:4] in (["assignsubmission", "file"], ["assignfeedback", "file"])
            if is_plugin and fields[1].isdigit() and int(fields[1]) in participants and parts[-1][0] not in ".~":
                received.setdefault(participants[int(fields[1])], {})["/".join(fields[4:] + parts[at + 1 :])] = content
                break
    return received


def canvas(archive: Path, handed_in: dict[tuple[int, int], str]) -> dict[int, dict[str, bytes]]:
    """The first two numbers must be a user and a file of that user's submission, whose name the new file gets."""
    received: dict[int, dict[str, bytes]] = {}
    for path, content in members(archive).items():
        fields = Path(path).name.split("_")
        numbers = tuple(int(it) for it in fields if it.isdigit())[:2]
        if numbers in handed_in and fields[0] != "anon" and not fields[-1].startswith("link"):
            received.setdefault(numbers[0], {})[handed_in[numbers]] = content
    return received


def assigned(folder: Path, listing: str) -> Course:
    course = enrol(folder, listing)
    for student in course.students():
        course.store(student, TASK)
    commands.write_notebooks(course, NAME, "handouts")
    return course


def handout(course: Course, student: str) -> bytes:
    return course.notebook("handouts", student, NAME).read_bytes()


def packed(course: Course, platform: str, file: Path | None = None) -> Path:
    outbox.hand_out(course.folder, NAME, file, platform == "jupyterhub")
    return course.folder / f"outbox/{NAME}-handouts-{platform}.zip"


def worksheet(folder: Path, rows: list[tuple[int, str, str]], encoding: str = "utf-8-sig") -> Path:
    lines = [f'"Participant {number}","{name}",{email},,12.00' for number, name, email in rows]
    (folder / "sheet.csv").write_text("\r\n".join(["Identifier,Full name,Email,Grade,Maximum grade", *lines]), encoding)
    return folder / "sheet.csv"


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_moodle_gives_each_student_their_own_handout_whatever_their_names(tmp_path, encoding):
    course = assigned(tmp_path, "Name,Email\n" + "\n".join(f"{it},s{at}@x.org" for at, it in enumerate(NAMES)))
    rows = [(700 + at, it, f"s{at}@x.org") for at, it in enumerate(NAMES)]
    random.Random(1).shuffle(rows)
    before = (tmp_path / "class-list.json").read_bytes()
    archive = packed(course, "moodle", worksheet(tmp_path, rows, encoding))

    received = moodle(archive, {number: email for number, _, email in rows})
    assert received == {who.email: {f"{NAME}.ipynb": handout(course, it)} for it, who in course.students().items()}
    assert len(members(archive)) == len(NAMES) and not any("/" in it for it in members(archive))
    assert archive.stat().st_mode & 0o077 == 0 and (tmp_path / "class-list.json").read_bytes() == before


def test_a_worksheet_that_is_the_class_list_serves_only_its_own_set(tmp_path):
    course = assigned(tmp_path, worksheet(tmp_path, [(7, "Ada", "a@x.org")]).read_text("utf-8-sig"))
    archive = packed(course, "moodle")
    assert list(moodle(archive, {7: "ada"})) == ["ada"]

    course.save("class-list.json", course.load("class-list.json") | {"columns": {"hw-cap": "Grade"}})
    with pytest.raises(Refusal, match="add the assignment's grading worksheet"):
        packed(course, "moodle")
    assert not archive.exists()


def test_a_solution_or_another_students_notebook_in_place_of_a_handout_is_left_out(tmp_path, capsys):
    course = assigned(tmp_path, "Name,Email\n" + "\n".join(f"{it},{it}@x.org" for it in "abcde"))
    commands.write_notebooks(course, NAME, "solutions")
    course.notebook("solutions", "b", NAME).replace(course.notebook("handouts", "b", NAME))
    course.notebook("handouts", "c", NAME).write_bytes(handout(course, "a"))
    course.notebook("handouts", "d", NAME).write_text("{")
    rows = [(at, it, f"{it}@x.org") for at, it in enumerate("abcdz")]

    assert list(moodle(packed(course, "moodle", worksheet(tmp_path, rows)), dict(enumerate("abcdz")))) == ["a"]
    said, _, left_out = capsys.readouterr().out.partition("Left out:\n")
    assert [it.split(":")[0].strip() for it in left_out.splitlines()] == list("bcde") and "z is in the" in said


@pytest.mark.parametrize(
    ("name", "content", "told"),
    [
        ("gradebook.csv", CANVAS.encode(), "neither Moodle's grading worksheet"),
        ("blind.csv", b"Identifier,Status,Grade\nParticipant 7,,", "not anonymous"),
        ("doubt.csv", b"Identifier,Full name,Grade\nParticipant 7,Min Kim,", "who is who"),
        ("torn.zip", b"PK", "damaged"),
        ("moodle.zip", zipped({"Min Kim_8_assignsubmission_file/x_32_1_a.ipynb": b""}), "name the grading worksheet"),
        ("anonymous.zip", zipped({"anon_32_1_a.ipynb": b""}), "no file with Canvas's number"),
    ],
    ids=lambda it: it if isinstance(it, str) else "",
)
def test_a_file_that_does_not_show_the_accounts_is_refused(tmp_path, name, content, told):
    (tmp_path / name).write_bytes(content)
    with pytest.raises(Refusal, match=told):
        packed(assigned(tmp_path, CANVAS), "moodle", tmp_path / name)
    assert not (tmp_path / "outbox").exists()


def test_canvas_takes_handouts_only_in_reply_to_a_file(tmp_path):
    course = assigned(tmp_path, CANVAS)
    with pytest.raises(Refusal, match="only in reply to files"):
        packed(course, "canvas")

    names = ["kimmin_LATE_32_5_33_6_a.ipynb", "kimmin_32_9_a.pdf", "nickname_33_6_b.zip", "royzoe_901_7_a.ipynb"]
    (tmp_path / "all.zip").write_bytes(zipped(dict.fromkeys(names, b"x")))
    handed_in = {(32, 5): "a.ipynb", (32, 9): "a.pdf", (33, 6): "b.zip", (901, 7): "a.ipynb"}
    received = canvas(packed(course, "canvas", tmp_path / "all.zip"), handed_in)
    assert received.keys() == {32, 33} and received[32] == {"a.ipynb": handout(course, "32")}
    assert members(io.BytesIO(received[33]["b.zip"])) == {f"{NAME}.ipynb": handout(course, "33")}


@pytest.mark.parametrize(
    ("path", "owner", "key"),
    [
        ("kimmin_LATE_33_555_32_1_a.ipynb", "33", "33"),
        ("Zoé Roy_8_assignsubmission_file/kimmin_32_1_a.ipynb", "31", "8"),
        ("Group A-Zoé Roy_8_assignsubmission_file_a.ipynb", "31", "8"),
        # Only the notebook says who has handed these in, and it may be a copy.
        ("Min Kim_8_assignsubmission_file/a.ipynb", "33", None),
        ("Participant_8_assignsubmission_file/a.ipynb", "33", None),
        # These come from the account of somebody else.
        ("kimmin_32_555_a.ipynb", "33", None),
        ("Min Kim_8_assignsubmission_file/a.ipynb", "31", None),
        ("doejo_77_555_a.ipynb", "33", None),
    ],
)
def test_feedback_returns_only_to_an_account_that_is_certainly_the_students(tmp_path, path, owner, key):
    course = assigned(tmp_path, CANVAS)
    collected(course, {"all.zip": zipped({path: work(owner)})})
    collected(course, {}, count=[f"{Collection(course).entries[0].ticket}={owner}"])
    found = accounts.in_course(course, NAME, Collection(course).choose([NAME], Report()).values())
    assert {student: it.key for student, it in found.items()} == ({owner: key} if key else {})


def test_a_set_that_only_the_course_knows_is_recognised_by_its_handout(tmp_path):
    course = assigned(tmp_path, CANVAS)
    (tmp_path / "instances" / NAME).rename(tmp_path / "instances/hw-own")
    course.notebook("handouts", "31", "hw-own").parent.mkdir()
    course.notebook("handouts", "31", NAME).rename(course.notebook("handouts", "31", "hw-own"))
    collected(course, {"royzoe_31_5_a.ipynb": work("31")})
    assert list(Collection(course, feedback.samples(course)).choose(["hw-own"], Report())) == [("hw-own", "31")]


@pytest.fixture
def hub(monkeypatch):
    """Accounts that exist only in this process. Root acts as each of them; any other user stands in for them all."""
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        users = {}
        for number, login in enumerate(["ada", "ben", "cy", "staff"], 61_000):
            uid, home = os.geteuid() or number, Path(folder, login)
            home.mkdir(0o700)
            os.chown(home, uid, -1)
            users[login] = pwd.struct_passwd((login, "", uid, number, "", str(home), ""))
        monkeypatch.setattr(pwd, "getpwnam", users.__getitem__)
        monkeypatch.setattr(grp, "getgrnam", lambda name: grp.struct_group((name, "", 60_999, ["ada", "ben", "cy"])))
        monkeypatch.setattr(sys, "argv", ["archive"])
        yield Path(folder)


def status_of(archive: Path) -> object:
    with pytest.raises(SystemExit) as ended:
        runpy.run_path(str(archive), run_name="__main__")
    return ended.value.code


def test_a_hub_gives_students_their_own_files_and_replaces_nothing(tmp_path, hub, capsys):
    logins = ["Ada", "ben", "cy", "staff", "../ben", "twice", "TWICE", ""]
    course = assigned(tmp_path, "Name,ID,Username\n" + "\n".join(f"N{at},{at},{it}" for at, it in enumerate(logins)))
    archive = packed(course, "jupyterhub")
    assert capsys.readouterr().out.count("two students have the same") == 3
    (hub / "cy/homework").symlink_to(hub / "ben")

    assert status_of(archive) == 1 and "2 copied, 3 not delivered" in capsys.readouterr().out
    ada, ben = (hub / it / f"homework/{NAME}.ipynb" for it in ("ada", "ben"))
    files = {it: it.read_bytes() for it in hub.rglob("*") if it.is_file() and "cy" not in it.parts}
    assert files == {ada: handout(course, "0"), ben: handout(course, "1")}
    assert {(it.stat().st_uid, it.stat().st_mode & 0o077) for it in (ada, ada.parent)} == {
        (ada.parents[1].stat().st_uid, 0)
    }

    ada.write_text("my answers")
    ben.unlink()
    ben.symlink_to(hub / "ben/elsewhere")
    status_of(archive)
    assert ada.read_text() == "my answers" and not (hub / "ben/elsewhere").exists()


def test_newer_feedback_on_a_hub_gets_a_number(tmp_path, hub):
    for page in (b"early", b"final", b"final"):
        known = {"1": accounts.Account(accounts.HUB, "ada")}
        outbox.write_archive(
            Course(tmp_path), tmp_path / f"{page.decode()}.zip", {"1": outbox.Parcel("a.html", page)}, known
        )
        assert status_of(tmp_path / f"{page.decode()}.zip") == 0
    assert {it.name: it.read_text() for it in hub.glob("ada/homework/*")} == {"a.html": "early", "a-2.html": "final"}
