"""What `pillars homework new`, `assign`, `solve` and `grade` do."""

from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory

import nbformat
from jupyter_client.kernelspec import find_kernel_specs
from nbgrader.api import Gradebook
from nbgrader.converters import GenerateAssignment, GenerateFeedback

from . import Refusal, made, roster
from .collect import Collection, Entry
from .course import Course, publish, write
from .export import ExportAsText
from .files import keep_download
from .grader import Grader
from .identity import is_namesake
from .marking import mark, result_of
from .notebook import outline, render
from .report import Report, printable
from .sets import SETS
from .sheet import Sheet
from .trial import instances
from .upload import Points, Requests, take_list, write_upload

# The Formgrader puts names into its pages as they are.
NO_TAGS = str.maketrans("<>", "‹›")


def chosen(names: list[str], possible: list[str]) -> list[str]:
    if not possible:
        raise Refusal("no homework has been assigned: run `pillars homework assign COURSE` first")
    for name in names:
        if name not in possible:
            raise Refusal(f"{name!r} is not among the sets for this command: choose from {', '.join(possible)}")
    return list(dict.fromkeys(names)) or possible


def points_in(book: Gradebook) -> Points:
    submissions = (it for assignment in book.assignments for it in assignment.submissions)
    return {(it.name, it.student_id): max(0, it.score - it.late_submission_penalty) for it in submissions}


def new(folder: Path, class_list: Path, encoding: str | None, answers: dict[str, str] | None = None) -> None:
    course, table = Course(folder), roster.read_table(class_list, encoding)
    saved = class_list.stat().st_mtime_ns
    course.create()
    before = course.people()
    folders = course.enrol([it for _, it in table.students], answers)

    students = course.people()
    absent = [it for it in students if it not in folders.values()]
    with Grader(folder).book() as book:
        take_list(course, table, folders, points_in(book), saved)
        for name, (*_, student) in students.items():
            if name in absent:
                print(f"{name}: not in this list, but stays in the course")
                continue
            if name not in before:
                namesakes = ", ".join(it for it in absent if is_namesake(student, students[it]))
                print(f"{name}: {student.name or student.key}" + (f" (new; not {namesakes})" if namesakes else ""))
            elif student != (earlier := before[name][-1]):
                print(f"{name}: {student.name}, {student.key} (changed; it was {earlier.name}, {earlier.key})")
            fields = {"first_name": student.first, "last_name": student.last, "email": student.email}
            book.update_or_create_student(name, **{key: it.translate(NO_TAGS) for key, it in fields.items()})
    print(f"Students in {folder}: {len(students)} ({len(students) - len(before)} new).")


def register(course: Course, grader: Grader, name: str) -> None:
    """Makes a set an assignment of nbgrader."""
    source = course.notebook("source", ".", name)
    if name not in course.assigned():
        text = nbformat.writes(outline(SETS[name].of("", "")))
        if source.parent.exists() and not (source.exists() and source.read_text("utf-8") == text):
            raise Refusal(f"{source.parent} is another assignment with the name of this set: rename it")
        if not source.exists() and (release := course.notebook("release", ".", name)).exists():
            raise Refusal(f"{release.parent} is another assignment with the name of this set: rename it")
        write(source, text)
        grader.run(GenerateAssignment, name, ".")


def assign(folder: Path, names: list[str]) -> None:
    course, grader = Course(folder), Grader(folder)
    seed, students = course.seed(), course.students()
    for name in chosen(names, list(SETS)):
        # Nothing is stored until the set has worked for every student who is to get it.
        new = (who.key for student, who in students.items() if not course.instance(student, name).exists())
        tasks = instances(SETS[name], seed, new)
        register(course, grader, name)
        for student, who in students.items():
            if not course.instance(student, name).exists():
                course.store(student, tasks[who.key])
        write_notebooks(course, name, "handouts")


def solve(folder: Path, names: list[str]) -> None:
    course = Course(folder)
    for name in chosen(names, course.assigned()):
        write_notebooks(course, name, "solutions")


def write_notebooks(course: Course, name: str, stage: str) -> None:
    students = [it for it in course.students() if course.instance(it, name).exists()]
    missing = [it for it in students if not course.notebook(stage, it, name).exists()]
    for student in missing:
        task = course.task(student, name)
        notebook = render(task, student, task.solution() if stage == "solutions" else None)
        write(course.notebook(stage, student, name), nbformat.writes(notebook) + "\n")
    print(f"{name}: {len(missing)} written to {stage}, {len(students) - len(missing)} there already", flush=True)


@dataclass(frozen=True)
class Options:
    """Those of `grade`."""

    downloads: list[Path] = field(default_factory=list)
    count: list[str] = field(default_factory=list)
    ignore: list[str] = field(default_factory=list)
    columns: list[str] = field(default_factory=list)
    again: bool = False
    overwrite: list[str] = field(default_factory=list)
    repeat: list[str] = field(default_factory=list)


def need_kernel() -> None:
    if "pillars" not in find_kernel_specs():
        raise Refusal("this Python does not know the kernel: run `pillars install --sys-prefix`")


def choose_columns(course: Course, choices: list[str]) -> None:
    sheet = Sheet.of(course)
    for name, _, title in (it.partition("=") for it in choices):
        if name not in course.assigned() or not title:
            raise Refusal(f"--column needs a set and a heading, as in --column '{course.assigned()[0]}=Homework 1'")
        sheet.choose(name, title)
        sheet.save(course)


def grade_one(course: Course, grader: Grader, entry: Entry, report: Report, again: bool) -> float | None:
    """Returns the points for the platform, unless they are in doubt or not final."""
    key = entry.name, entry.student
    try:
        for remark in mark(course, grader, entry, again):
            report.note(*key, remark)
    except Refusal as why:
        print(f"  {entry.student}: not graded: {printable(str(why))}", flush=True)
        report.fail(*key, f"not graded: {entry}: {why}, or add --ignore {entry.ticket}")
        return None

    if not (result := result_of(grader, *key)):
        report.fail(*key, f"not graded: nbgrader has left out {entry}: check nbgrader_config.py")
        return None
    waits = ", and an answer to read in the Formgrader" if result.is_unread else ""
    print(f"  {entry.student}: {result.score:g} of {result.most:g} points{waits}", flush=True)
    return None if key in report.held or result.is_unread else max(0, result.score - result.penalty)


def report_gaps(course: Course, grader: Grader, name: str, present: list[str], report: Report) -> None:
    """Names the work that is missing, and that which nobody has read yet."""
    with grader.book() as book:
        graded = {it.student_id: (it.score, it.needs_manual_grade) for it in book.find_assignment(name).submissions}
    if not present and not graded:
        report.note(name, "", "missing: nobody has handed it in")
        return
    for student, who in course.students().items():
        if student not in present:
            earlier = f"; grades.csv has {graded[student][0]:g} points of an earlier file" if student in graded else ""
            report.note(name, student, f"missing: no notebook of {who.name or who.key} was handed in{earlier}")
    if unread := ", ".join(it for it in present if it in graded and graded[it][1]):
        cure = "with `pillars homework formgrader COURSE`, and repeat `grade`"
        report.note(name, "", f"held back from the tables: mark the written answers of {unread} {cure}")


def export(folder: Path, grader: Grader) -> None:
    table = folder / "grades.csv"
    with grader.book() as book, TemporaryDirectory(dir=folder, prefix=".grades-") as unfinished:
        fresh = Path(unfinished, table.name)
        ExportAsText(to=str(fresh), encoding="utf-8-sig", parent=grader.app).export(book)
        publish(fresh, table)
    print(f"The grades are in {table}, and the feedback is in {folder / 'feedback'}.")


def grade(folder: Path, names: list[str], options: Options | None = None) -> None:
    course, grader, report, options = Course(folder), Grader(folder), Report(), options or Options()
    names = chosen(names, course.assigned())
    asked = Requests(options.overwrite, options.repeat)
    asked.check(course, names)
    need_kernel()
    choose_columns(course, options.columns)
    for download in options.downloads:
        keep_download(folder / "submitted", download)
    collection = Collection(course)
    collection.decide(options.count, options.ignore)
    entries = collection.choose(names, report)

    points = {}
    for name in names:
        students = [student for of, student in entries if of == name]
        print(f"{name}: {len(students)} of {len(course.students())} students have handed it in", flush=True)
        for student in students:
            if (score := grade_one(course, grader, entries[name, student], report, options.again)) is not None:
                points[name, student] = score
        report_gaps(course, grader, name, students, report)
        try:
            if any(folder.glob(f"autograded/*/{name}/*.ipynb")):
                grader.run(GenerateFeedback, name)
        except Refusal as why:
            report.fail(name, "", f"some feedback is not written: {why}")

    export(folder, grader)
    begun = [name for name in names if any(of == name for of, _ in entries)]
    with grader.book() as book:
        most = {it: book.find_assignment(it).max_score for it in begun or names}
    write_upload(course, most, points, report, asked)
    made.put(course, folder / "needs-a-look.txt", f"{report}\n".encode())
    print(f"\n{report}", flush=True)
    if report.failures:
        raise Refusal(
            f"not graded: {report.failures}; grades.csv has their earlier points or 0 until you fix them as said above"
        )
