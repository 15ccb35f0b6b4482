"""`pillars homework hand-out` and `hand-back`: one archive with a file for each student.

These commands run this version's code in a course of any age, because they draw no task and award no points.
"""

import io
import json
import shlex
import zipfile
from dataclasses import dataclass
from pathlib import Path

import nbformat
from nbgrader.converters import GenerateFeedback

from . import Refusal, accounts, feedback, made
from .accounts import CANVAS, HUB, MOODLE, Account, Accounts
from .course import Course
from .grader import Grader
from .notebook import UNANSWERED, role_of
from .report import printable
from .roster import slug
from .submission import owner_of
from .tables import OUTDATED_ROWS

HANDOUTS, FEEDBACK = "handouts", "feedback"
NO_ACCOUNT = {
    MOODLE: "Moodle's number for this student is not certain: name the assignment's latest grading worksheet",
    CANVAS: "no file in Canvas's download is known to come from this student's account",
    HUB: "the class list has no username, or two students have the same: give `new` a list with a column Username",
}
NO_PLATFORM = """no archive was written, because no student's account on a platform is known.
  Moodle:      add the assignment's grading worksheet to this command.
  Canvas:      has a bulk upload only in reply to files that students have handed in. Add the download of such files.
  JupyterHub:  add --hub.
  Others:      Pillars knows no bulk upload for them. Give each student their own folder of {folder}."""


@dataclass(frozen=True)
class Parcel:
    """The file for one student."""

    name: str
    content: bytes


def zipped(members: dict[str, bytes]) -> bytes:
    with zipfile.ZipFile(data := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in members.items():
            archive.writestr(name, content)
    return data.getvalue()


def member(student: str, account: Account, parcel: Parcel) -> tuple[str, bytes]:
    """A parcel's name and content in the archive. A slug has no underscore, so it cannot shift a platform's numbers."""
    if account.platform == HUB:
        return f"{student}/{parcel.name}", parcel.content
    if account.platform == MOODLE:
        return f"{slug(student)}_{account.key}_assignsubmission_file_{parcel.name}", parcel.content

    # Canvas would take a numeric name for the ID. It gives our file the name of the one that the student handed in.
    start = f"student_{account.key}_{account.attachment}_reply"
    if account.has_zip:
        return f"{start}.zip", zipped({parcel.name: parcel.content})
    return f"{start}.ipynb", parcel.content


def write_archive(course: Course, path: Path, parcels: dict[str, Parcel], known: Accounts) -> None:
    members = {student: member(student, known[student], it) for student, it in parcels.items()}
    contents = dict(members.values())
    if logins := {name: known[student].key for student, (name, _) in members.items() if known[student].platform == HUB}:
        contents["__main__.py"] = Path(__file__).with_name("homes.py").read_bytes()
        contents["logins.json"] = json.dumps(logins, indent=1).encode()
    made.put(course, path, zipped(contents))


def instructions(platform: str, kind: str, archive: Path) -> list[str]:
    if platform == HUB:
        return [f"Copy it to the hub's machine, and run there: sudo python3 {shlex.quote(archive.name)}"]
    if platform == CANVAS:
        return [
            "In Canvas, open the assignment from which you downloaded the files, and choose Re-Upload Submissions.",
            "Each student gets a comment with a file, which has the name of the file that the student handed in.",
            "If the assignment's posting policy is manual, students see the comment only after you post the grades.",
            "Do not upload it to a group assignment, where Canvas shows each comment to the whole group.",
        ]
    # An upload counts as a change of the grade, and Moodle skips such rows of an earlier worksheet.
    return [
        "In Moodle, open the assignment's submissions, and choose Upload multiple feedback files in a zip.",
        "The assignment needs the feedback type Feedback files.",
        "If Moodle says No changes, the numbers are those of another assignment: name this one's grading worksheet.",
        "If you import grades as a worksheet, "
        + ("import its tables before this archive." if kind == FEEDBACK else "download it again after this upload."),
        *([OUTDATED_ROWS] if kind == HANDOUTS else []),
    ]


@dataclass(frozen=True)
class Delivery:
    """The handouts or the feedback of one set."""

    course: Course
    name: str
    kind: str
    is_for_hub: bool

    def archive(self, platform: str) -> Path:
        return self.course.folder / "outbox" / f"{self.name}-{self.kind}-{slug(platform)}.zip"

    def begin(self) -> None:
        """Removes the earlier archives, so that none of them is uploaded by mistake if this run writes no new one."""
        assigned = sorted(it.name for it in self.course.folder.glob("instances/*/"))
        if self.name not in assigned:
            choice = f"choose from {', '.join(assigned)}, or " if assigned else ""
            raise Refusal(f"{self.name!r} has not been assigned: {choice}run `pillars homework assign` first")
        for platform in [HUB] if self.is_for_hub else [MOODLE, CANVAS]:
            made.remove(self.course, self.archive(platform))

    def send(self, parcels: dict[str, Parcel], known: Accounts, withheld: dict[str, str]) -> None:
        platforms = [HUB] if self.is_for_hub else sorted({it.platform for it in known.values()})
        if parcels and not platforms:
            raise Refusal(NO_PLATFORM.format(folder=self.course.folder / self.kind))
        withheld = withheld | {it: NO_ACCOUNT[platforms[0]] for it in parcels if it not in known}

        for platform in platforms:
            if own := {it: parcels[it] for it in parcels if it in known and known[it].platform == platform}:
                write_archive(self.course, archive := self.archive(platform), own, known)
                print(f"{archive} has the {self.kind} of {len(own)} of {len(self.course.students())} students.")
                print(*instructions(platform, self.kind, archive), sep="\n")
                print("The archive has the files of all these students, so never post it for the class.")

        if withheld:
            print("Left out:")
            for student, why in sorted(withheld.items()):
                print("  " + printable(f"{student}: {why}"))
        if parcels.keys().isdisjoint(known):
            raise Refusal("no archive was written, because every student is left out")


def checked_handout(course: Course, student: str, name: str) -> bytes:
    """The lecturer may have edited a handout, or have saved a solution in its place."""
    path = course.notebook(HANDOUTS, student, name)
    try:
        cells = nbformat.read(path, 4).cells
    except (OSError, ValueError):
        raise Refusal("the handout is missing or damaged: delete it if it is there, and repeat `assign`") from None
    written = [it.source for it in cells if it.cell_type == "markdown" and role_of(it).get("solution")]
    if owner_of(cells) not in ("", student) or set(written) - {UNANSWERED}:
        raise Refusal(f"{path} is another student's, or has a written answer: delete it, and repeat `assign`")
    return path.read_bytes()


def hand_out(folder: Path, name: str, file: Path | None, is_for_hub: bool) -> None:
    course = Course(folder)
    delivery = Delivery(course, name, HANDOUTS, is_for_hub)
    delivery.begin()
    if is_for_hub:
        known = accounts.on_hub(course)
    else:
        known = accounts.in_file(course, file) if file else accounts.in_course(course, name, [])

    parcels, withheld = {}, {}
    for student in course.students():
        try:
            parcels[student] = Parcel(f"{name}.ipynb", checked_handout(course, student, name))
        except Refusal as why:
            withheld[student] = str(why)
    delivery.send(parcels, known, withheld)


def hand_back(folder: Path, name: str, file: Path | None, is_for_hub: bool) -> None:
    course = Course(folder)
    delivery = Delivery(course, name, FEEDBACK, is_for_hub)
    delivery.begin()
    grader = Grader(folder)
    ready, withheld = feedback.settled(course, grader, name)
    if is_for_hub:
        known = accounts.on_hub(course)
    else:
        known = accounts.in_file(course, file) if file else accounts.in_course(course, name, ready)

    # The lecturer may have marked and commented in the Formgrader since the last run of `grade`.
    if any(it.student in known and known[it.student].platform != CANVAS for it in ready):
        grader.run(GenerateFeedback, name)

    parcels, unread = {}, []
    with grader.book() as book:
        for student in (it.student for it in ready):
            marks = book.find_submission_notebook(name, name, student)
            unread += [student] if marks.needs_manual_grade else []
            if student in known and known[student].platform != CANVAS:
                page = course.notebook(FEEDBACK, student, name).with_suffix(".html")
                parcels[student] = Parcel(f"{name}-feedback.html", page.read_bytes())
            else:
                graded = nbformat.read(course.notebook(grader.autograded, student, name), 4)
                parcels[student] = Parcel(f"{name}-feedback.ipynb", feedback.as_notebook(graded, marks).encode())

    delivery.send(parcels, known, withheld)
    if unread:
        print(f"Not final: you have not yet marked the written answers of {', '.join(unread)}.")
    print("The feedback shows the right answers, so send it only after the deadline.")
