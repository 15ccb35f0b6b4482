"""Decides whose feedback may go out, and writes it as a notebook for a platform that cannot deliver a web page."""

import nbformat
from nbformat import NotebookNode
from nbformat.v4 import new_markdown_cell
from nbgrader.api import SubmittedNotebook

from . import Refusal
from .collect import Collection, Entry
from .course import Course
from .grader import Grader
from .marking import finished, result_of
from .notebook import name_of, notebook_of, render, role_of
from .report import Report
from .sets import SETS
from .submission import cells_in, is_blank


def samples(course: Course) -> dict[str, NotebookNode]:
    """A handout of each set. The course may have sets of its own, which this version's program cannot draw."""
    found = {name: render(SETS[name].of("", ""), "") for name in course.assigned()}
    for folder in [it for it in course.folder.glob("instances/*/") if it.name not in found]:
        if handout := next(course.folder.glob(f"handouts/*/{folder.name}/{folder.name}.ipynb"), None):
            found[folder.name] = nbformat.read(handout, 4)
    return found


def is_graded(course: Course, grader: Grader, entry: Entry) -> bool:
    """Whether the feedback is about this file, and not about an earlier one, which may have been another student's."""
    copies = (course.notebook(stage, entry.student, entry.name) for stage in (grader.collected, "submitted"))
    copy = next((it for it in copies if it.is_file()), None)
    graded = finished(path := course.notebook(grader.autograded, entry.student, entry.name))
    if entry.trouble or not (copy and graded.cells and result_of(grader, entry.name, entry.student)):
        return False

    # nbgrader by itself, as in the first courses, leaves no record of what it has graded.
    if not copy.is_relative_to(course.folder / grader.collected):
        return entry.is_in_place and copy.stat().st_mtime <= path.stat().st_mtime
    sources = {it.source for it in cells_in(copy.read_bytes())}
    is_same_run = nbformat.read(copy, 4).metadata.get("homework_inputs") == graded.metadata.get("homework_inputs")
    return is_same_run and all(it.source in sources or is_blank(it) for it in entry.cells)


def has_guide(course: Course, entry: Entry) -> bool:
    """A lecturer may have graded what `solve` wrote. Its written answer is the marking guide."""
    if not (path := course.notebook("solutions", entry.student, entry.name)).is_file():
        return False
    cells = nbformat.read(path, 4).cells
    guides = [it.source for it in cells if it.cell_type == "markdown" and role_of(it).get("solution")]
    return any(guide and guide in it.source for guide in guides for it in entry.cells)


def settled(course: Course, grader: Grader, name: str) -> tuple[list[Entry], dict[str, str]]:
    """The submissions whose feedback may go out, and the reason for each student whose feedback may not."""
    report, ready, withheld = Report(), [], {}
    for key, entry in Collection(course, samples(course)).choose([name], report).items():
        if key in report.held:
            withheld[entry.student] = "there are two notebooks, or one of another student: decide with `grade --count`"
        elif not is_graded(course, grader, entry):
            withheld[entry.student] = "the latest notebook has not been graded: run `grade`"
        elif has_guide(course, entry):
            withheld[entry.student] = "the notebook contains the marking guide: for a trial, replace its written answer"
        else:
            ready.append(entry)
    if not ready and not withheld:
        raise Refusal(f"nobody's {name} has been graded: run `pillars homework grade COURSE {name} DOWNLOAD` first")
    return ready, withheld


def as_notebook(graded: NotebookNode, marks: SubmittedNotebook) -> str:
    """The graded notebook, with the points and the lecturer's comment below each answer."""
    grades, comments = {it.name: it for it in marks.grades}, {it.name: it.comment for it in marks.comments}
    cells = [new_markdown_cell(f"# Feedback: {marks.score:g} of {marks.max_score:g} points")]
    for cell in graded.cells:
        remarks = []
        if grade := grades.get(name_of(cell)):
            is_unread = grade.needs_manual_grade
            remarks.append(
                "**Not marked yet.**" if is_unread else f"**{grade.score:g} of {grade.max_score:g} points.**"
            )
        if comment := comments.get(name_of(cell)):
            remarks.append(f"**Comment:** {comment}")
        cells += [cell, new_markdown_cell("\n\n".join(remarks))] if remarks else [cell]

    # The graded notebook's metadata are for the lecturer, and nbformat would draw other IDs each time.
    for number, cell in enumerate(cells):
        cell.id, cell.metadata = f"feedback-{number}", {}
    return str(nbformat.writes(notebook_of(cells))) + "\n"
