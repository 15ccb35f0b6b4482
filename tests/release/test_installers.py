"""Each of the documented ways to install leads to chapter 1 with its charts."""

import shutil

from user import PYTHON, ROOT, TOOLS, WHEELS, User


class Pip(User):
    def test_from_the_wheels_without_rust(self):
        self.pip_install("--find-links", WHEELS, "pillars-kernel")
        self.reaches_the_charts_of_chapter_one(self.pillars)


class Uv(User):
    def test_from_the_wheels_without_rust(self):
        self.give(TOOLS / "uv")
        self.runs("uv", "tool", "install", "--python", PYTHON, "--find-links", WHEELS, "pillars-kernel")
        self.reaches_the_charts_of_chapter_one("pillars")


class Pipx(User):
    def test_from_the_wheels_without_rust(self):
        self.runs(TOOLS / "pipx", "install", "--backend=pip", f"--pip-args=--find-links={WHEELS}", "pillars-kernel")
        self.reaches_the_charts_of_chapter_one("pillars")


class Git(User):
    def test_from_an_address_with_rust(self):
        self.give_rust()
        self.pip_install(f"git+{ROOT.as_uri()}")
        self.assertNotIn("pillars-rustc", self.runs(self.prefix / "bin/pip", "list"))
        self.reaches_the_charts_of_chapter_one(self.pillars)


class Source(User):
    """In a clone, which leaves the checkout's own program alone."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.give_rust()
        cls.env["CARGO_TARGET_DIR"] = str(cls.home / "target")
        cls.clone = cls.home / "clone"
        cls.runs("git", "clone", "--quiet", ROOT, cls.clone)

    def test_build_makes_a_wheel_from_the_sdist_with_all_sources_of_the_library(self):
        self.runs(TOOLS / "python", "-m", "build", cwd=self.clone)
        self.pip_install("--force-reinstall", *self.clone.glob("dist/*.whl"))
        sources = self.prefix / "share/pillars/source"
        self.runs("diff", "--recursive", sources / "src", self.clone / "src")
        self.assertIn("polars-core", self.runs("cargo", "tree", "--locked", "-p", "pillars-polars", cwd=sources))

    def test_an_editable_installation_uses_the_checkout(self):
        self.pip_install("--force-reinstall", "--editable", self.clone)
        self.assertIn("rust", (self.prefix / "share/jupyter/kernels/pillars/kernel.json").read_text())
        shutil.move(self.clone / "notebooks", self.home / "aside")
        self.addCleanup(shutil.move, self.home / "aside", self.clone / "notebooks")
        with self.assertRaisesRegex(AssertionError, f"there is no folder {self.clone}/notebooks"):
            self.runs(self.pillars, "lab")
