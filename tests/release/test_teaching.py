"""From wheels without extras, a lecturer makes slides and a book, and grades homework with the wheel of the solvers."""

import json
import os
import shutil
import zipfile

import nbformat
from user import PYTHON, RELEASE, ROOT, TOOLS, User

# What the isolation of submissions calls.
ISOLATION = ["cp", "find", "grep", "mkdir", "mktemp", "mount", "sed", "setpriv", "sort", "true", "unshare"]


class Teaching(User):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.give(TOOLS / "uv", *map(shutil.which, ISOLATION))
        cls.install(*RELEASE)

    @classmethod
    def install(cls, *wheels):
        (cls.home / "wheels.txt").write_text("\n".join(map(str, wheels)))
        cls.runs("uv", "tool", "install", "--python", PYTHON, "--with-requirements", "wheels.txt", "pillars-kernel")

    def test_no_wheel_for_students_has_a_solver_or_asks_for_one(self):
        for wheel in RELEASE:
            with zipfile.ZipFile(wheel) as archive:
                self.assertEqual([it for it in archive.namelist() if "/homework/" in it or "/exercises/" in it], [])
                metadata = next(it for it in archive.namelist() if it.endswith(".dist-info/METADATA"))
                self.assertNotRegex(archive.read(metadata).decode(), "Requires-Dist: pillars.homework")

    def test_slides_a_handout_and_a_book_share_one_environment_and_need_no_npm(self):
        self.runs("pillars", "chapters", "--with-results", "chapters")
        self.assertTrue((self.home / "chapters/slides/06-cap.md").is_file())
        chapter = "chapters/06-cap.ipynb"
        self.runs("pillars", "slides", chapter)
        self.runs("pillars", "book", "--no-guides", chapter)
        browser = shutil.which(os.environ.get("PILLARS_BROWSER", "chromium"))
        self.runs("env", f"PATH={self.bin}:/usr/bin:/bin", f"PILLARS_BROWSER={browser}", "pillars", "handout", chapter)

        for file in ("chapters/06-cap.slides.html", "chapters/06-cap.pdf", "site/index.html"):
            self.assertTrue((self.home / file).is_file(), file)
        self.assertEqual(sum(it.is_dir() for it in self.home.glob(".local/share/pillars/python/*")), 1)

    def test_homework_needs_the_solvers_and_no_submission_reads_them(self):
        (self.home / "class.txt").write_text("Ada")
        with self.assertRaisesRegex(AssertionError, "has no homework, .* pillars_homework-"):
            self.runs("pillars", "homework", "new", "course", "class.txt")
        (wheel,) = ROOT.glob("target/lecturers/*.whl")
        self.install(*RELEASE, wheel)
        for command, last in [("new", "class.txt"), ("assign", "hw-quorums"), ("solve", "hw-quorums")]:
            self.runs("pillars", "homework", command, "course", last)

        # The solver is in the installation, in uv's cache and in the course.
        secrets = [wheel, self.home / "course/seed.txt", *self.home.rglob("sets/quorums.py")]
        paths = json.dumps([*map(str, [self.home / "class.txt", *secrets])])
        name = "ada/hw-quorums/hw-quorums.ipynb"
        notebook = nbformat.read(self.home / "course/solutions" / name, 4)
        notebook.cells.append(
            nbformat.v4.new_code_cell(f"{paths}.map(|it| std::fs::read(it).map_or(0, |it| it.len()))")
        )
        nbformat.write(notebook, self.home / "ada.ipynb")

        self.assertIn("ada: 9 of 12", self.runs("pillars", "homework", "grade", "course", "ada.ipynb"))
        read = nbformat.read(self.home / "course/autograded" / name, 4).cells[-1]
        self.assertEqual(read.outputs[0].data["text/plain"], "[0, 0, 0, 0, 0, 0]")
