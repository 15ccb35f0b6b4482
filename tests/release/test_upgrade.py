"""An installation of an earlier version is upgraded in place, and what its user has stored still opens."""

import csv
import hashlib
import shutil
from urllib.parse import parse_qs

from user import CHAPTER, PATIENCE, PYTHON, RELEASE, ROOT, User

STORED = ROOT / "tests/release/stored"
CELL = 'print!("{}", 6 * 7);'


def keep(folder, place):
    """Copies a folder whole or not at all."""
    if not place.exists():
        partial = place.with_suffix(".partial")
        shutil.rmtree(partial, ignore_errors=True)
        shutil.copytree(folder, partial, symlinks=True).rename(place)


class FromTheFirstVersion(User):
    EARLIER = "9d55347"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.without_rust = dict(cls.env)
        cls.give_rust()
        cls.clone = cls.home / "clone"
        cls.runs("git", "clone", "--quiet", ROOT, cls.clone)
        cls.runs("git", "checkout", "--quiet", cls.EARLIER, cwd=cls.clone)
        cls.install_earlier()

    @classmethod
    def install_earlier(cls):
        """Its wheel and its library are built once for each compiler."""
        compiler = hashlib.sha256(cls.runs("rustc", "-vV", cwd=cls.clone).encode()).hexdigest()[:16]
        kept = ROOT / f"target/release-{cls.EARLIER}-{compiler}"
        cls.library, cls.kept_library = cls.home / ".local/share/pillars/library", kept / "library"
        if not (kept / "wheel").exists():
            cls.pip_install("pip")
            cls.runs(cls.prefix / "bin/pip", "wheel", "--no-deps", "--wheel-dir=wheel", cls.clone)
            keep(cls.home / "wheel", kept / "wheel")

        (wheel,) = (kept / "wheel").iterdir()
        cls.pip_install(f"{wheel}[coursework]")
        if cls.kept_library.exists():
            shutil.copytree(cls.kept_library, cls.library, symlinks=True)

    def nbgrader(self, *words):
        """In the activated environment, because nbgrader calls other programs of it."""
        path = f"PATH={self.prefix}/bin:/usr/bin:/bin"
        self.runs("env", path, "nbgrader", *words, cwd=self.home / "course")

    def test_notebooks_history_and_a_course_open(self):
        # The first cell compiles the library, unless that was kept.
        with self.kernel() as client:
            self.assertEqual(self.printed(client, CELL), "42")
        keep(self.library, self.kept_library)
        chapters = shutil.copytree(self.prefix / "share/pillars/source/notebooks", self.home / "pillars-chapters")
        saved = (chapters / CHAPTER).read_bytes()
        course = shutil.copytree(self.clone / "notebooks/exercises", self.home / "course")
        self.nbgrader("generate_assignment", "queues")
        shutil.copytree(course / "source/queues", course / "submitted/ada/queues")
        shutil.copytree(course / "release/queues", course / "submitted/bob/queues")
        earlier = self.runs(self.pillars, "--version")

        type(self).env = self.without_rust
        self.pip_install(*RELEASE)
        self.assertNotEqual(self.runs(self.pillars, "--version"), earlier, "raise the version in Cargo.toml first")
        self.assertNotIn("problem", self.runs(self.pillars, "doctor"))

        with self.kernel() as client:
            history = client.history(hist_access_type="tail", n=10, reply=True, timeout=PATIENCE)
            self.assertIn(CELL, [code for _, _, code in history["content"]["history"]])
        self.lab(self.pillars)
        self.assertEqual((chapters / CHAPTER).read_bytes(), saved)
        self.runs(self.pillars, "update", chapters)
        self.runs(self.pillars, "run", chapters / CHAPTER)
        self.nbgrader("autograde", "queues")
        self.nbgrader("export", "--to", "grades.csv")
        with (course / "grades.csv").open() as grades:
            scores = {row["student_id"]: float(row["score"]) for row in csv.DictReader(grades)}
        self.assertGreater(scores["ada"], scores["bob"])


class FromTheSecondVersion(FromTheFirstVersion):
    EARLIER = "963ef7fb"


class FromTheThirdVersion(FromTheFirstVersion):
    """The first with course repositories, and with saved runs of the judge."""

    EARLIER = "b2494e70"

    def test_notebooks_history_and_a_course_open(self):
        repository = self.home / "lectures"
        self.runs(self.pillars, "new", repository, "1", "--git", self.clone)
        solutions = shutil.copytree(self.clone / "tests/labs/solutions", self.home / "solutions")
        forgetful = solutions / "key_value.rs"
        forgetful.write_text(forgetful.read_text().replace("cx.sync();", ""))
        with self.assertRaisesRegex(AssertionError, "wrote run.txt"):
            self.runs(self.pillars, "judge", forgetful, "--stage=4", "--save=run")

        super().test_notebooks_history_and_a_course_open()
        with self.assertRaisesRegex(AssertionError, r"✗ Step \d+ breaks"):
            self.runs(self.pillars, "judge", forgetful, "--replay=run")

        # The steps of the repository's README.
        self.give(shutil.which("git"))
        (repository / "pillars-requirements.txt").unlink()
        self.runs(self.pillars, "new", ".", cwd=repository)
        self.runs(self.pillars, "update", ".", cwd=repository)
        self.runs(PYTHON, "publish.py", "--accept", cwd=repository)
        self.assertIn("Reveal.initialize", (repository / "site/notebooks/01-queueing.slides.html").read_text())


class FromTheFourthVersion(FromTheFirstVersion):
    """The first with homework courses, decks, saved edits and links to runs."""

    EARLIER = "c259563b"

    def test_notebooks_history_and_a_course_open(self):
        super().test_notebooks_history_and_a_course_open()
        self.pip_install(*RELEASE, "pillars-kernel[book]")
        activated = ["env", f"PATH={self.prefix}/bin:/usr/bin:/bin"]

        homework = self.home / "homework"
        shutil.unpack_archive(STORED / "homework.tar.xz", homework)
        shutil.copytree(homework / "solutions/ada", homework / "submitted/ada")
        shutil.copytree(homework / "handouts/bob", homework / "submitted/bob")
        # The solvers of a checkout grade with the installed kernel.
        self.runs(*activated, "python", ROOT / "notebooks/exercises/homework/__main__.py", "grade", homework)
        with (homework / "grades.csv").open(encoding="utf-8-sig") as grades:
            scores = {row["student_id"]: float(row["score"]) for row in csv.DictReader(grades)}
        self.assertGreater(scores["ada"], scores["bob"])

        self.runs(*activated, "pillars", "book", "--no-guides", "--slides", "pillars-chapters/05-quorums.ipynb")
        pages = self.home / "site/notebooks"
        self.assertIn("Reveal.initialize", (pages / "05-quorums.slides.html").read_text())
        self.assertIn(">Break it here<", (pages / "05-quorums.html").read_text())
        # `.ci/full release` follows the link in a browser.
        link = parse_qs((STORED / "link.txt").read_text().strip("#\n"))
        for name in link["board"] + link["code"]:
            self.assertIn(f"&quot;{name}&quot;", (pages / "05-quorums.html").read_text())


class FromTheFifthVersion(FromTheFirstVersion):
    """The first with decks in Markdown, and with live sessions that are copied as cells."""

    EARLIER = "86bfbf12"

    def test_notebooks_history_and_a_course_open(self) -> None:
        super().test_notebooks_history_and_a_course_open()
        self.pip_install(*RELEASE, "pillars-kernel[book]")
        pillars = ["env", f"PATH={self.prefix}/bin:/usr/bin:/bin", "pillars"]

        shutil.unpack_archive(STORED / "lecture.tar.xz", self.home / "lecture")
        notebook = self.home / "lecture/outage.ipynb"

        # These are the changelog's upgrade steps. stored.rs compares the session's findings.
        text = notebook.read_text().replace("LiveView::of_replicas", "LiveView::of")
        text = text.replace(", raft,", ", &System::of(5, raft),")
        notebook.write_text(text.replace("LastWriterWins::new", "&System::of(5, LastWriterWins::new)"))
        self.runs(*pillars, "accept", notebook)
        self.runs(*pillars, "slides", "--confirm", notebook)
        self.runs(*pillars, "check", notebook)

        self.runs(*pillars, "slides", notebook)
        slides = notebook.with_suffix(".slides.html").read_text()
        self.assertIn("Without consensus, 47 reads are stale", slides)
        self.assertIn("data-film=", slides)
