"""A lecturer starts a repository, runs its script, and opens the book and the slides without a network."""

import os
import shutil

from playwright.sync_api import expect, sync_playwright
from user import PYTHON, QUIET, RELEASE, ROOT, User


class Lecturer(User):
    @classmethod
    def start(cls, *options):
        cls.course = cls.home / "my course"
        cls.runs(cls.pillars, "new", cls.course, "1", "--title", "Systems 101", *options)
        # As in another clone of the course, where the script installs Pillars.
        shutil.rmtree(cls.course / ".pillars")

    def publish(self, *options):
        return self.runs("./publish.py", *options, cwd=self.course)

    def edit_first_notebook(self, old, new):
        first = self.course / "notebooks/00-first.md"
        text = first.read_text()
        self.assertIn(old, text)
        for file in (first, first.with_suffix(".ipynb"), first.parent / "broken/00-first.json"):
            self.addCleanup(file.write_bytes, file.read_bytes())
        first.write_text(text.replace(old, new))

    def publishes_unless_a_claim_is_false(self):
        self.publish()
        self.reads(self.course / "site")
        page = self.course / "site/notebooks/00-first.html"
        published = page.read_bytes()
        self.edit_first_notebook("9.0, 0.5", "5.0, 0.5")
        with self.assertRaisesRegex(AssertionError, "00-first.md has changed"):
            self.publish()
        with self.assertRaisesRegex(AssertionError, "00-first.md: cell .* At a load of 90 %"):
            self.publish("--accept")
        self.assertEqual(page.read_bytes(), published)

    def reads(self, site):
        program = shutil.which(os.environ.get("PILLARS_BROWSER", "chromium"))
        with sync_playwright() as playwright:
            browser = playwright.chromium.launch(executable_path=program, args=QUIET)
            page, faults = browser.new_context(offline=True).new_page(), []
            page.on("request", lambda it: it.url.startswith(("file:", "data:", "blob:")) or faults.append(it.url))
            page.on("requestfailed", lambda request: faults.append(request.url))
            page.on("pageerror", faults.append)
            expect.set_options(timeout=120_000)
            page.goto((site / "index.html").as_uri())
            expect(page.locator("h1")).to_contain_text("Systems 101")
            expect(page.locator("article")).to_contain_text("1 · Queues")
            page.locator("article").get_by_text("Why a busy server is slow").click()
            expect(page.locator("mjx-mfrac").first).to_be_visible()
            expect(page.get_by_alt_text("The wait grows steeply")).to_be_visible()
            page.get_by_role("link", name="Slides").click()
            expect(page.locator(".reveal.ready .frame h1")).to_be_visible()
            expect(page.locator("mjx-container[display] > svg").first).to_be_attached()
            self.assertEqual(faults, [])


class FromWheels(Lecturer):
    """Without Rust, Node or a clone."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        (cls.bin / "python3").symlink_to(PYTHON)
        cls.give(shutil.which("git"))
        cls.pip_install(*RELEASE, "pillars-kernel[book]")
        cls.start()

    def test_the_script_publishes_unless_a_claim_is_false(self):
        self.publishes_unless_a_claim_is_false()

    def test_a_changed_output_fails_until_it_is_accepted_and_its_diff_is_readable(self):
        self.runs("git", "add", ".", cwd=self.course)
        tracked = self.runs("git", "ls-files", cwd=self.course)
        self.assertNotRegex(tracked, r"(?m)^(wheels|site|\.pillars)(/|$)")
        self.assertIn(".pillars-origin.json", tracked.splitlines())
        self.edit_first_notebook('title("The wait grows steeply', 'title("The wait soars')
        with self.assertRaisesRegex(AssertionError, "00-first.md has changed"):
            self.publish()
        self.assertNotIn("Installing", self.publish("--accept"))
        diff = self.runs("git", "diff", cwd=self.course)
        self.assertIn("+> Chart: The wait soars", diff)
        self.assertLess(len(diff), 3000)

    def test_the_script_installs_nothing_beside_the_pinned_version(self):
        self.runs(self.pillars, "new", "second")
        self.assertNotIn("Installing", self.runs("./publish.py", cwd=self.home / "second"))
        self.assertTrue((self.home / "second/site/index.html").is_file())

    def test_the_installation_makes_the_whole_book_with_its_guides(self):
        self.runs(self.pillars, "book")
        for page in ("index", "notebooks/07-consensus", "docs/install"):
            self.assertTrue((self.home / f"site/{page}.html").is_file(), page)
        # Without Rust for WebAssembly, only the wheel's own modules can play.
        self.assertTrue('class="book-board"' in (self.home / "site/notebooks/07-consensus.html").read_text())


class FromGit(Lecturer):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.give_rust()
        # Both installations compile the same program.
        cls.env["CARGO_TARGET_DIR"] = str(cls.home / "target")
        cls.source = cls.home / "pillars.git"
        cls.runs("git", "clone", "--quiet", "--bare", ROOT, cls.source)
        cls.pip_install(f"git+{cls.source.as_uri()}")
        cls.start()

    def test_the_script_installs_the_same_commit_and_publishes_unless_a_claim_is_false(self):
        commit = self.runs("git", "rev-parse", "HEAD", cwd=self.source).strip()
        pinned = (self.course / "pillars-requirements.txt").read_text()
        self.assertIn(f"git+{self.source.as_uri()}@{commit}\n", pinned)
        self.assertNotIn("pillars-rustc", self.runs(self.prefix / "bin/pip", "list"))
        self.publishes_unless_a_claim_is_false()
        # With the library that the script has compiled.
        self.env["PILLARS_HOME"] = str(self.course / ".pillars/home")
        self.reaches_the_charts_of_chapter_one(self.pillars)
