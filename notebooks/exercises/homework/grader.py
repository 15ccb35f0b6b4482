"""Calls nbgrader with the configuration of a course. What nbgrader says goes to the course's `nbgrader.log`."""

import logging
import os
import re
import shutil
from pathlib import Path

from nbgrader.api import Gradebook
from nbgrader.apps import NbGraderApp
from nbgrader.converters import Autograde, BaseConverter, NbGraderException
from nbgrader.coursedir import CourseDirectory

from . import Refusal


class Log(logging.FileHandler):
    """Remembers why a step has failed, which nbgrader only logs."""

    cause = ""

    def emit(self, record: logging.LogRecord) -> None:
        super().emit(record)
        if causes := re.findall(r"^  .*\n[\w.]+: (.+)", record.getMessage(), re.MULTILINE):
            self.cause = ascii(causes[-1][:300])[1:-1]  # it may quote a submission


class Grader:
    def __init__(self, folder: Path) -> None:
        os.chdir(folder)
        self.log = Log("nbgrader.log", encoding="utf-8")
        self.app = NbGraderApp(raise_config_file_errors=True)
        self.app.load_config_file()
        logging.captureWarnings(True)
        for logger in (self.app.log, logging.getLogger("py.warnings")):
            logger.handlers = [self.log]

        # nbgrader gets copies of the notebooks that count, so that `submitted` stays as it was handed in.
        self.collected, self.autograded = ".collected", "autograded"
        # `MarkAnswers` runs homework itself, so this step would start a kernel for nothing.
        steps, executor = self.app.config.Autograde.autograde_preprocessors, self.app.config.MarkAnswers.executor
        self.app.config.Autograde.autograde_preprocessors = [it for it in steps if it is not executor]

    def trial(self, folder: Path) -> "Grader":
        """A grader that writes only to this folder of the course, and has a copy of the gradebook there."""
        url, trial = CourseDirectory(parent=self.app).db_url, Grader(folder.parent)
        if url != f"sqlite:///{folder.parent / 'gradebook.db'}":
            raise Refusal("only the course's own gradebook.db can be backed up: remove db_url from nbgrader_config.py")
        trial.app.config.CourseDirectory.db_url = f"sqlite:///{shutil.copy('gradebook.db', folder)}"
        trial.collected, trial.autograded = f"{folder.name}/collected", f"{folder.name}/autograded"
        return trial

    def book(self) -> Gradebook:
        course = CourseDirectory(parent=self.app)
        return Gradebook(course.db_url, course.course_id)

    def run(self, step: type[BaseConverter], assignment: str, student: str = "*") -> None:
        course = CourseDirectory(parent=self.app, assignment_id=assignment, student_id=student)
        course.submitted_directory, course.autograded_directory = self.collected, self.autograded
        # Without the name of a notebook, nbgrader empties the folder, in which the lecturer may have put files.
        if step is not Autograde:
            course.notebook_id = assignment
        converter = step(coursedir=course, parent=self.app)
        converter.force, self.log.cause = True, ""
        try:
            converter.start()
        except NbGraderException as error:
            raise Refusal(f"{self.log.cause or error} (see {self.log.baseFilename})") from None
