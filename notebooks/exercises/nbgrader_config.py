"""Configures nbgrader for Rust, and isolates the code that students hand in. docs/coursework.md has the commands.

How to write an assignment of your own

Create source/NAME/NAME.ipynb in JupyterLab, using nbgrader's "Create Assignment" panel. Then run the notebook with
`pillars run --in-place ~/course/source` (in a checkout, the program is target/debug/pillars). While you do so,
PILLARS_HOME must not name a folder that you share with students, because the compiled solutions are saved there.

- Put an answer between `// BEGIN SOLUTION` and `// END SOLUTION`, in a cell that is marked as "autograded answer".
  Students see `todo!("your answer")` in its place.
- Write tests as `assert!(condition, "what is wrong, and why");` in a cell that is marked as "autograder tests". End
  each test with a semicolon. A cell that ends in a value does not fail, even if the value is `false`, and nbgrader
  treats a final number as partial credit.
- Put hidden tests between `// BEGIN HIDDEN TESTS` and `// END HIDDEN TESTS`. Compare answers with literal numbers,
  because a student could redefine the library's functions.
- Put the code that you provide to students in a "read-only" cell.
- A cell may use 30 seconds of processor time. A test or a read-only cell that needs longer must contain a line such as
  `// This cell may take 300 seconds.`
- An assignment can load notebooks and Rust files that students submit with it, as in `:load my-solution.ipynb` or
  `:load store.rs`. nbgrader grades only the notebooks that are in source/NAME.
- Put the data files of an assignment in source/NAME. A submission cannot read your home folder, unless you list a path
  in the course's visible.txt.
- Tests should print nothing, because `nbgrader validate` treats text on standard error as a failure, although grading
  does not.
"""
import itertools
import os
import pathlib
import re
import shutil
import sys
import uuid

from nbconvert.preprocessors.sanitize import SanitizeHTML
from nbformat import NotebookNode
from nbgrader.api import Gradebook
from nbgrader.converters import Autograde
from nbgrader.preprocessors import DeduplicateIds, Execute, OverwriteCells

c = get_config()  # noqa: F821 (nbgrader gives it to this file)
COURSE = pathlib.Path(__file__).resolve().parent

# If the import raised its error, nbgrader would ignore this file and grade without isolation.
sys.path.append(str(COURSE))
try:
    from pillars_isolation import isolate
except ImportError as error:
    sys.exit(f"Nothing is graded ({error}): run `pillars homework upgrade {COURSE}` to restore the isolation.")
WalledKernel = isolate(COURSE)

c.CourseDirectory.course_id = "pillars"
# What rust-analyzer has compiled in the folder of a lab is not copied for grading.
c.CourseDirectory.ignore.append("target")
# What stands in the students' version where a solution was. `todo!()` fits any return type, and fails the test that calls it.
c.ClearSolutions.code_stub = {"rust": '// YOUR ANSWER HERE\ntodo!("your answer")'}
# Seconds of processor time for a cell; by the clock it may take ten times as long. An endless loop is then interrupted, and the cells after it still run.
c.Execute.timeout = 30
# A read-only cell or a test that needs longer says so in a comment.
LONGER = re.compile(r"^// This cell may take (\d+) seconds\.$", re.MULTILINE)
# Seconds for what a cell has printed to arrive; after nbgrader's 4 it gives the submission up.
c.Execute.iopub_timeout = 30
# A test that a student has deleted is put back and run.
c.OverwriteCells.add_missing_cells = True


# What runs a script where prose is shown as it is, or has the lecturer's browser ask for something: a tag, a picture that is not in the cell, a link,
# also a formula's, to anything but a page, and the signs by which one of these can be written otherwise.
ACTIVE = re.compile(r"""<(?=[a-zA-Z/!?])(?!https?://)|!(?=\[(?:[^][]*\]\(attachment:([^)\s]+)\))?)|\](?=[(:](?!\s*(?:https?://|attachment:|\#)))
    |&(?=\#|\w+;)|\\(?=href)""", re.VERBOSE)
# More than anybody writes who wants to be graded: endless cells, or prose that takes hours to show, would hold up all others.
MOST_CELLS, MOST_PROSE = 200, 50_000


class OverwriteMetadata(DeduplicateIds):
    """Makes each cell what the lecturer made it: an answer, a test, so many points. nbgrader refuses a notebook with a cell that was copied, and at
    a version that it does not know it grades nobody any more."""

    def preprocess(self, notebook, resources):
        # The hook has done so. Where it could not, nbgrader went on; here that refuses the submission.
        keep_only_files(resources["metadata"]["path"])
        if len(notebook.cells) > MOST_CELLS or any(len(cell.source) > MOST_PROSE for cell in notebook.cells):
            raise ValueError(f"a notebook is graded that has up to {MOST_CELLS} cells, each of up to {MOST_PROSE:,} characters")
        names = resources["nbgrader"]
        with Gradebook(names["db_url"]) as book:
            source = book.find_notebook(names["notebook"], names["assignment"])
            known = {cell.name: NotebookNode(
                schema_version=3, grade_id=cell.name, grade=False, solution=False, task=False, locked=cell.locked,
                checksum=cell.checksum, cell_type=cell.cell_type) for cell in source.source_cells}
            for cell in source.grade_cells:
                known[cell.name].update(grade=True, points=cell.max_score)
            for cell in source.solution_cells:
                known[cell.name].update(solution=True)
            for cell in source.task_cells:
                known[cell.name].update(task=True, points=cell.max_score)
            untouched = {cell.source for cell in source.source_cells if cell.cell_type == "markdown"}
        # Of several with one name the last counts, in prose the last that was written in; the others are ordinary cells.
        for cell in sorted(reversed(notebook.cells), key=lambda cell: cell.source in untouched):
            # Nothing else is kept: a test with the tag `skip-execution` would not be run, and get all points.
            said, cell.metadata = cell.metadata.get("nbgrader"), NotebookNode()
            name = str(said.get("grade_id")) if isinstance(said, dict) else None
            # A cell's type, too, is the lecturer's again.
            kind = known[name].cell_type if name in known else cell.cell_type
            if kind != "code" and cell.source not in untouched:
                # The Formgrader shows it as it is, and would run a script in it with the lecturer's rights.
                own = cell.get("attachments", {})
                cell.source = ACTIVE.sub(lambda sign: sign[0] if sign[1] in own else sign[0] + " ", cell.source)
            if name in known:
                cell.metadata.nbgrader = known.pop(name)
        return notebook, resources


class OverwriteRustCells(OverwriteCells):
    """Puts the lecturer's tests back, so that they compile and mean what they say."""

    def missing_cell_transform(self, *given, **options):
        cell = super().missing_cell_transform(*given, **options)
        cell.id = uuid.uuid4().hex[:8]
        if cell.cell_type == "code":
            cell.source = cell.source.replace("# ", "// ", 1)  # a comment in Rust, too
        return cell

    def add_missing_grade_cells(self, notebook, resources):
        # At the end, for nbgrader's own gives up if the answer is gone, too.
        source = self.gradebook.find_notebook(self.notebook_id, self.assignment_id)
        there = {cell.metadata.get("nbgrader", {}).get("grade_id") for cell in notebook.cells}
        points = {cell.name: cell.max_score for cell in source.grade_cells if cell.name not in there}
        answers = {cell.name for cell in source.solution_cells}
        for cell in source.source_cells:
            if cell.name in points:
                self.log.warning("Cell '%s' was deleted; it is put back", cell.name)
                notebook.cells.append(self.missing_cell_transform(cell, points[cell.name], is_solution=cell.name in answers))
        return notebook, resources

    def preprocess(self, notebook, resources):
        notebook, resources = super().preprocess(notebook, resources)
        for cell in notebook.cells:
            if cell.cell_type == "code" and cell.metadata.get("nbgrader", {}).get("grade"):
                # The standard library's, whatever a student has named `assert`.
                cell.source = re.sub(r"(?<![\w:])(assert(_eq|_ne)?!)", r"::std::\1", cell.source)
        return notebook, resources


def keep_only_files(folder):
    """nbgrader copies what a link leads to, solutions and grades too, and locks it. And it runs a configuration that it finds."""
    folder = pathlib.Path(folder)
    for path in itertools.chain([folder], folder.rglob("*")):
        if path == folder or path.is_dir() and not path.is_symlink():
            if not os.access(path, os.R_OK | os.W_OK | os.X_OK):
                path.chmod(0o700)  # what is in it is looked at next
        elif not path.is_file() or path.is_symlink() or path.name in ("nbgrader_config.py", "nbgrader_config.json"):
            path.unlink()


def lend_notebooks(names, folder):
    """Copies what a graded notebook may load: the submission's other notebooks, which nbgrader leaves out. Returns the copies."""
    submitted, lent = COURSE / "submitted" / names["student"] / names["assignment"], []
    for notebook in submitted.rglob("*.ipynb"):
        copy = folder / notebook.relative_to(submitted)
        if not copy.exists():
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(notebook, copy)
            lent.append(copy)
    return lent


def before_grading(assignment, student, notebooks):
    WalledKernel.check_walls()
    # Before the code could read what they lead to. Those that it makes itself are removed when it has run.
    keep_only_files(pathlib.Path(notebooks[0]).parent)


c.Autograde.pre_convert_hook = before_grading


# Tables without scripts, and figures as pictures: the Formgrader shows outputs with the lecturer's rights.
HARMLESS = SanitizeHTML(
    strip=True,
    tags=["b", "br", "caption", "code", "details", "div", "figcaption", "p", "pre", "span", "summary", "table", "tbody", "td", "tfoot", "th", "thead", "tr"],
    attributes={"*": ["scope", "style"]}, styles=["border-bottom", "border-collapse", "font-variant-numeric", "margin", "padding", "text-align"], safe_output_keys={"text/plain", "image/png"}, sanitized_output_types={"text/html"})


def without_code(html):
    """Of a forbidden element, nbconvert keeps the content as text. That of these is not meant to be read."""
    from bs4 import BeautifulSoup, ParserRejectedMarkup

    try:
        page = BeautifulSoup(html, "html.parser")
    except ParserRejectedMarkup:
        return html
    for element in page(["script", "style", "svg", "template"]):
        element.extract()
    return str(page)


# nbconvert's cleaning comes last, so that nothing can undo it.
HARMLESS.sanitize_html_tags = lambda html: SanitizeHTML.sanitize_html_tags(HARMLESS, without_code(html))


class ExecuteWalled(Execute):
    def __init__(self, *given, **options):
        super().__init__(*given, kernel_manager_class=WalledKernel, **options)

    def preprocess(self, notebook, resources, **options):
        patience, self.endless = self.timeout, 0
        folder = pathlib.Path(resources["metadata"]["path"])
        lent = lend_notebooks(resources["nbgrader"], folder)
        try:
            notebook, resources = super().preprocess(notebook, resources, **options)
        finally:
            self.timeout = patience
            keep_only_files(folder)
            for copy in filter(pathlib.Path.is_file, lent):
                copy.unlink()  # it would get feedback, too
        # Not before the last cell has run: it may change what others show.
        for output in (output for cell in notebook.cells for output in cell.get("outputs", [])):
            if output.output_type == "stream":
                # nbgrader takes text on standard error for a failure, even that of a forgotten `dbg!`. What fails has an output of type `error`.
                output.name = "stdout"
            elif "image/png" in output.get("data", {}):
                output.data.pop("text/html", None)
            HARMLESS.sanitize_code_outputs([output])
        return notebook, resources

    def preprocess_cell(self, cell, resources, index):
        usual = self.timeout
        if cell.metadata.get("nbgrader", {}).get("locked"):
            self.timeout = max([usual, *map(int, LONGER.findall(cell.source))])
        cell, resources = super().preprocess_cell(cell, resources, index)
        self.timeout = usual
        for output in cell.get("outputs", []):
            if output.get("ename") in ("NotReady", "KernelError"):
                # No answer is wrong for that. nbgrader would give no points; for this it grades nothing.
                raise RuntimeError(f"the kernel cannot run cells: {output.evalue}")
        self.endless += any(output.get("ename") == "CellTimeoutError" for output in cell.get("outputs", []))
        if self.endless >= 5:
            self.timeout = 2  # the others wait, too
        return cell, resources


# A course whose folder `homework` is from an earlier version counts by the clock until it is upgraded.
if (COURSE / "homework/limits.py").is_file():
    from homework.limits import ProcessorLimit

    class ExecuteWalled(ProcessorLimit, ExecuteWalled):
        pass


def replaced(steps, by):
    return [by.get(step, step) for step in steps.default()]


c.Autograde.sanitize_preprocessors = replaced(
    Autograde.sanitize_preprocessors, {DeduplicateIds: OverwriteMetadata, OverwriteCells: OverwriteRustCells})
c.Autograde.autograde_preprocessors = replaced(Autograde.autograde_preprocessors, {Execute: ExecuteWalled})

# Individual homework (see `pillars homework --help`), and names that stay text in the table of grades.
if (COURSE / "homework/grading.py").is_file():
    from homework.export import ExportAsText
    from homework.grading import MarkAnswers, RestoreInstance

    c.HomeworkStep.course = str(COURSE)
    c.MarkAnswers.executor = ExecuteWalled
    c.Autograde.sanitize_preprocessors.append(RestoreInstance)
    c.Autograde.autograde_preprocessors.insert(c.Autograde.autograde_preprocessors.index(ExecuteWalled) + 1, MarkAnswers)
    c.ExportApp.plugin_class = ExportAsText
