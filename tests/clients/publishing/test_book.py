"""The book, served from a subfolder on this machine to a browser that can reach no other."""

import functools
import html
import http.server
import itertools
import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import unittest
import zipfile
from pathlib import Path
from unittest import mock
from urllib.parse import unquote, urlsplit

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from playwright.sync_api import expect, sync_playwright
from test_browser import QUIET, browser

ROOT = Path(__file__).resolve().parents[3]
COURSE = sorted(file for folder in ("", "store", "labs") for file in (ROOT / "notebooks" / folder).glob("*.ipynb"))
OFFLINE = "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
OVERFLOW = "document.documentElement.scrollWidth - document.documentElement.clientWidth"
# Whether the first block of each of these cells can be seen.
VISIBLE = """ids => ids.filter(id => {
  let block = document.getElementById('cell-id=' + id).nextElementSibling;
  if (block.matches('.pillars-fold')) block = block.children[1];
  return block.checkVisibility();
})"""


def build(*arguments):
    command = [sys.executable, ROOT / "book/build.py", *arguments]
    return subprocess.run(command, capture_output=True, text=True, timeout=3000, check=False)


def page_of(notebook):
    return notebook.relative_to(ROOT).with_suffix(".html").as_posix()


def spoilers(notebook):
    """The cells from each prediction's first code to the cell after its answer."""
    cells, found, is_asked = nbformat.read(notebook, 4).cells, [], False
    for cell, following in itertools.pairwise(cells):
        if is_asked and cell.cell_type == "code":
            found.append(cell.id)
        elif is_asked and "<b>The answer</b>" in cell.source:
            is_whole = "and its explanation" in cell.source or following.source.startswith(("#", "**Predict"))
            found += [cell.id] if is_whole else [cell.id, following.id]
            is_asked = False
        is_asked |= "**Predict before you run.**" in cell.source
    return found


def broken_links(site):
    @functools.cache
    def read(file):
        text = re.sub(r"(<script[^>]*>).*?</script>", r"\1", Path(file).read_text(), flags=re.DOTALL)
        values = re.findall(r' (id|href|src)=(?:"(?!data:)([^"]*)"|(\d+))', text)
        ids = {html.unescape(value or number) for name, value, number in values if name == "id"}
        return ids, {html.unescape(value) for name, value, _ in values if name != "id"}

    @functools.cache
    def works(folder, link):
        path, fragment = urlsplit(link).path, urlsplit(link).fragment
        target = os.path.normpath(os.path.join(folder, unquote(path)))
        if not target.startswith(f"{site}/") or not os.path.isfile(target):
            return False
        lines = re.fullmatch(r"(\d+)-\d+", fragment)  # rustdoc's script finds a range of lines
        return not fragment or bool({fragment, unquote(fragment), lines and lines[1]} & read(target)[0])

    pages = [(file, link) for file in site.rglob("*.html") for link in read(str(file))[1] if not urlsplit(link).scheme]
    whole = ((file, link if urlsplit(link).path else file.name + link) for file, link in pages)
    return sorted(f"{file.relative_to(site)}: {link}" for file, link in whole if not works(str(file.parent), link))


class Handler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *arguments):
        pass


class Reader(unittest.TestCase):
    """Builds a book with `arguments`. A test fails if a page asks another server, misses a file or throws."""

    @classmethod
    def setUpClass(cls):
        if not (program := browser()):
            raise unittest.SkipTest("no browser: install Chromium, or name one in PILLARS_BROWSER")
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        cls.site = cls.folder / "site"
        cls.built = build("--output", cls.site, *cls.arguments())
        assert cls.built.returncode == 0, cls.built.stderr
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Handler, directory=cls.folder))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        cls.addClassCleanup(server.server_close)
        cls.addClassCleanup(server.shutdown)
        cls.address = f"http://127.0.0.1:{server.server_port}/site/"
        playwright = cls.enterClassContext(sync_playwright())
        cls.browser = playwright.chromium.launch(executable_path=program, args=[*QUIET, OFFLINE])
        cls.addClassCleanup(cls.browser.close)
        expect.set_options(timeout=120_000)

    def setUp(self):
        self.page, self.requests, faults = self.browser.new_page(), [], []
        self.page.set_default_timeout(120_000)
        self.page.on("request", lambda request: self.requests.append(request.url))
        self.page.on("request", lambda it: it.url.startswith((self.address, "data:", "blob:")) or faults.append(it.url))
        self.page.on("response", lambda response: response.status < 400 or faults.append(response.url))
        self.page.on("pageerror", lambda error: faults.append(f"{self.page.url}: {error}"))
        self.addCleanup(lambda: self.assertEqual(faults, []))
        self.addCleanup(self.page.close)

    def open(self, name):
        self.page.goto(self.address + name)
        return self.page

    def search(self, words):
        self.open("index.html").get_by_placeholder("Search").fill(words)
        self.page.keyboard.press("Enter")
        expect(self.page.locator(".search-summary")).to_contain_text("Search finished")
        return self.page.locator("ul.search > li")


@pytest.mark.full(part="release")
class Course(Reader):
    @classmethod
    def arguments(cls):
        documented = ROOT / os.environ.get("CARGO_TARGET_DIR", "target") / "doc"
        has_api = all((documented / crate / "index.html").is_file() for crate in ("pillars", "pillars_models"))
        return ["--api", documented] if has_api else []

    def test_no_link_or_anchor_is_broken(self):
        self.assertNotRegex(self.built.stderr, "WARNING|ERROR")
        self.assertEqual(broken_links(self.site), [])

    def test_the_first_page_shows_a_cluster_and_how_to_try_it(self):
        page = self.open("index.html")
        expect(page.locator(".book-showcase .card", has_text="node 2").first).to_be_in_viewport(ratio=1)
        expect(page.locator(".book-try pre")).to_contain_text("lab")
        pillars = page.locator(".sidebar-tree .caption").all_text_contents()
        weeks = [f"Week {number}" for number in range(1, 13)]
        self.assertEqual([it.partition(":")[0] for it in pillars[:13]], [*weeks, "Electives"])

    def test_each_page_is_light_fits_a_phone_and_hides_its_results(self):
        self.page.set_viewport_size({"width": 390, "height": 800})
        notebooks, visited, name = {page_of(it): it for it in COURSE}, [], "index.html"
        while name:
            self.requests.clear()
            page = self.open(name)
            visited.append(name)
            with self.subTest(name):
                self.assertEqual(page.evaluate(OVERFLOW), 0)
                if name in notebooks:
                    self.check_notebook(notebooks[name])
                files = {self.site / urlsplit(it).path[6:] for it in self.requests if it.startswith(self.address)}
                self.assertLess(sum(file.stat().st_size for file in files), 1_500_000)
            name = page.evaluate("document.querySelector('a.next-page')?.href ?? ''").removeprefix(self.address)
        chapters = [page_of(it) for it in COURSE if it.parent.name == "notebooks"]
        table = (ROOT / "docs/chapters.md").read_text()
        chapters.sort(key=lambda it: it.replace(".html", ".ipynb) ◇") in table)
        self.assertEqual(visited[1 : len(chapters) + 1], chapters)
        guides = [page_of(it) for it in ROOT.glob("docs/*.md")]
        self.assertLessEqual({*notebooks, *guides, "terms.html", "api.html"}, {*visited})

    def check_notebook(self, notebook):
        page, hidden = self.page, spoilers(notebook)
        self.assertEqual(bool(hidden), notebook.parent.name != "labs")
        self.assertEqual(page.evaluate(VISIBLE, hidden), [])
        self.assertEqual(page.locator(".pillars-claim:visible, .tag_result:visible, .tag_claims:visible").count(), 0)
        if hidden:
            page.get_by_text("Unfold all results and answers", exact=True).dispatch_event("click")
        self.assertEqual(page.evaluate(VISIBLE, hidden), hidden)
        # A figure's script replaces the sentence that its controls are missing.
        expect(page.locator(".pillars-still:not([data-film] *)")).to_have_count(0)
        page.evaluate("document.querySelectorAll('details').forEach(fold => fold.open = true)")
        self.assertEqual(page.evaluate(OVERFLOW), 0)
        prose = "[...document.querySelectorAll('article section > p')].map(it => it.textContent).join()"
        self.assertNotRegex(page.evaluate(prose), r"\$.*\$|\\frac|\*\*")

    def test_the_result_unfolds_before_the_answer(self):
        page = self.open("notebooks/05a-linearizability.html")
        result, answer = page.get_by_text("The checker's verdict").last, page.get_by_text("Yes, it is linearizable.")
        expect(result).to_be_hidden()
        page.get_by_text("The result", exact=True).first.click()
        expect(result).to_be_visible()
        expect(answer).to_be_hidden()
        page.locator(".book-answer > summary").first.click()
        expect(answer).to_be_visible()

    def test_a_search_finds_chapter_5a(self):
        self.search("linearizability").get_by_role("link").first.click()
        expect(self.page.locator("h1")).to_contain_text("5a · Linearizability and the ABD register")

    def test_a_search_knows_abbreviations_and_ranks_the_chapter_on_a_term_first(self):
        for words, chapter in [("2PC", "7e"), ("quorum", "5"), ("CAP", "6"), ("raft", "7a"), ("copyset", "4")]:
            expect(self.search(words).get_by_role("link").first).to_contain_text(re.compile(f"^{chapter} · "))

    def test_an_excerpt_gives_no_answer_away(self):
        found = self.search("slower factor partition").filter(has_text="6 · The CAP theorem")
        expect(found.locator(".context")).to_be_visible()
        text = "async url => Search.htmlToText(await (await fetch(url)).text())"
        excerpted = self.page.evaluate(text, "notebooks/06-cap.html")
        self.assertIn("Are its writes faster", excerpted)
        self.assertNotIn("by a factor of about 1.6", excerpted)

    def test_a_slider_moves_and_a_diagram_steps(self):
        # The pictures would otherwise play by themselves.
        self.page.emulate_media(reduced_motion="reduce")
        self.addCleanup(self.page.emulate_media, reduced_motion="no-preference")
        page = self.open("notebooks/05-quorums.html")
        expect(page.locator(".card", has_text="wrong password!").first).to_be_visible()
        page.get_by_role("slider").first.press("ArrowRight")
        expect(page.locator(".card", has_text="welcome!").first).to_be_visible()
        self.open("notebooks/07-consensus.html#cell-id=step-forgetful")
        picture = page.locator(":target").locator("xpath=following::div[@class='pillars-motion'][1]")
        expect(picture.locator(".place")).to_contain_text("step 0 of")
        expect(picture).to_be_in_viewport()
        picture.get_by_role("button", name="One step on").click()
        expect(picture.locator(".picture")).to_have_attribute("data-step", "1")

    def test_figures_follow_the_dark_theme(self):
        figure = self.open("notebooks/01-queueing.html").locator(".pillars-figure img").first
        expect(figure).to_have_css("filter", "none")
        self.page.emulate_media(color_scheme="dark")
        expect(figure).to_have_css("filter", re.compile("invert"))

    def test_the_index_leads_to_definitions_even_folded_ones(self):
        for term, chapter in [("linearization points", "5a Lin"), ("new-old inversion", "5 Quorums")]:
            self.open("terms.html").locator("li", has_text=term).get_by_role("link", name=chapter).click()
            expect(self.page.locator("em:target")).to_have_text(term)
            expect(self.page.locator("em:target")).to_be_in_viewport()
        terms = {*self.open("terms.html").locator(".book-terms b").all_text_contents()}
        self.assertLessEqual({"CAP theorem", "Little’s law", "Paxos", "Raft", "quorum"}, terms)
        self.assertFalse({"Proof", "proof", "and", "every"} & terms)

    def test_the_api_reference_has_its_own_search(self):
        self.open("api.html").get_by_role("link", name="pillars_models").click()
        self.page.goto(self.page.url + "?search=QuorumSystem")
        expect(self.page.locator(".search-results a").first).to_contain_text("QuorumSystem")

    def test_no_file_has_a_line_of_a_solution(self):
        def squeezed(text):
            return "".join(text.split())

        def lines(file):
            cells = nbformat.read(file, 4).cells if file.suffix == ".ipynb" else None
            text = "\n".join(cell.source for cell in cells) if cells else file.read_text()
            return [squeezed(line) for line in text.splitlines()]

        public = [*COURSE, *ROOT.glob("docs/*.md"), *ROOT.glob("src/**/*.rs")]
        known = "".join(line for file in public for line in lines(file))
        texts = (file.read_text() for file in self.site.rglob("*") if file.suffix in (".html", ".txt", ".ipynb", ".rs"))
        book = squeezed(html.unescape(re.sub("<[^>]*>", "", "".join(texts))))
        self.assertIn("self.vote=Some((ballot,value));", book)
        for pattern in ("tests/labs/solutions/*", "notebooks/store/solved/*", "notebooks/exercises/source/*/*"):
            files = [file for file in ROOT.glob(pattern) if file.is_file()]
            longest = (sorted({*lines(file)}, key=len)[::-1] for file in files)
            secrets = [next((line for line in file if line not in known), None) for file in longest]
            self.assertGreater(len([*filter(None, secrets)]), len(files) // 2, pattern)
            self.assertEqual([line for line in secrets if line and line in book], [])


@pytest.mark.full(part="publishing")
class Lecturer(Reader):
    TITLE = 'Systems <b>& *more*</b> "101"'

    @classmethod
    def arguments(cls):
        def code(number, **metadata):
            outputs = [new_output("stream", text=f"outcome {number}")]
            return new_code_cell(f"experiment_{number}();", metadata=metadata, outputs=outputs)

        own = cls.folder / "my notes"
        own.mkdir()
        (own / "a plot.png").write_bytes((ROOT / "docs/slide.png").read_bytes())
        (own / "waits.csv").write_text("wait\n1\n")
        (own / "slides").mkdir()
        (own / "slides/week 2.md").write_text("## Stripes\n\n### Private notes\n\nAsk about zebras.\n")
        (own / "week 2.private.slides.html").write_text("Ask about zebras.")
        flags, tags = {"source_hidden": True, "outputs_hidden": True}, ["hide-input", "hide-output"]
        cells = [
            new_markdown_cell("No heading. $\\sqrt{x}$ ![plot](a%20plot.png) [data](waits.csv) [lost](lost.csv)"),
            new_markdown_cell('<img alt="sketch" src="a%20plot.png" width="200">'),
            new_markdown_cell("```mermaid\nflowchart LR\n  client --> server\n```"),
            *(code(1, jupyter=flags), code(2, tags=tags), code(3, jupyter=flags, tags=tags), code(4)),
            new_markdown_cell("The exam asks about zebras.", metadata={"tags": ["private"]}),
            new_markdown_cell("Stripes are public.\r\n\r\n### Private notes\r\nAsk about zebras."),
            new_markdown_cell("Manes.", metadata={"pillars": {"slides": [{"title": "A", "text": "Private: zebras"}]}}),
            new_markdown_cell("Next week: [text](slides/week%202.md), [slides](week%202.private.slides.html)"),
        ]
        nbformat.write(new_notebook(cells=cells), own / "week 1.ipynb")
        return [
            "--no-api",
            "--slides",
            "--title",
            cls.TITLE,
            ROOT / "notebooks/06-cap.ipynb",
            own,
            ROOT / "notebooks/05-quorums.ipynb",
        ]

    def test_the_book_has_the_chosen_notebooks_and_no_link_to_others(self):
        self.assertEqual(broken_links(self.site), [])
        lost, *private = self.built.stderr.splitlines()
        self.assertIn("week 1.ipynb: WARNING: the link lost.csv leads to no file", lost)
        self.assertEqual(["private notes and cells cannot be removed" in it for it in private], [True, True])
        page = self.open("index.html")
        self.assertEqual(page.title(), self.TITLE)
        for place in ("h1", ".sidebar-brand-text"):
            expect(page.locator(place)).to_contain_text(self.TITLE.partition(' "')[0])
        chosen = ["6 The CAP theorem", "week 1", "5 Quorums"]
        expect(page.locator(".sidebar-tree ul").first.locator("a")).to_have_text(chosen)
        self.assertEqual(len([*self.site.glob("notebooks/**/*.html")]), 2 * 3)
        expect(self.open("notebooks/06-cap.html").get_by_role("link", name="chapter 5").first).to_be_visible()
        expect(page.locator(".book-absent", has_text="Chapter 6b").last).to_be_visible()

    def test_a_private_note_is_in_no_file(self):
        self.assertEqual([it for it in self.site.rglob("*.*") if it.is_file() and b" zebras" in it.read_bytes()], [])
        self.assertNotIn("zebra", (self.site / "searchindex.js").read_text())
        for ending in ("html", "ipynb"):
            self.assertIn("Stripes are public.", (self.site / f"notebooks/week-1.{ending}").read_text())

    def test_a_download_has_the_shared_files_that_its_notebook_loads(self):
        expect(self.open("notebooks/06-cap.html").get_by_role("link", name="06-cap.zip")).to_be_visible()
        names = zipfile.ZipFile(self.site / "notebooks/06-cap.zip").namelist()
        self.assertLessEqual({"06-cap.ipynb", "shared/register.rs"}, set(names))
        self.assertNotIn("shared/ring.rs", names)
        self.assertFalse((self.site / "notebooks/week-1.zip").exists())

    def test_a_board_is_playable_or_says_why_not(self):
        page = self.open("notebooks/05-quorums.html")
        either = page.get_by_role("button", name="Play this board").or_(page.get_by_text("shows a recorded run"))
        expect(either.first).to_be_visible()
        is_recorded = page.get_by_text("shows a recorded run").count() > 0
        verdict = "The goal “a stale read” is " + ("reached." if is_recorded else "not reached. No write has completed")
        expect(page.get_by_text(verdict).first).to_be_visible()

    def test_formulas_diagrams_and_pictures_are_drawn(self):
        page = self.open("notebooks/week-1.html")
        expect(page.locator("mjx-msqrt")).to_be_visible()
        expect(page.locator(".mermaid svg").get_by_text("server")).to_be_visible()
        self.assertGreater(page.get_by_alt_text("plot").evaluate("it => it.naturalWidth"), 0)

    def test_a_page_loads_mermaid_only_if_the_build_had_no_browser(self):
        self.assertFalse((self.site / "_static/mermaid.tiny.js").exists())
        with mock.patch.dict(os.environ, PILLARS_BROWSER="no-such-browser"):
            built = build("--no-guides", "--output", self.site / "plain", self.folder / "my notes")
        self.addCleanup(shutil.rmtree, self.site / "plain")
        self.assertEqual(built.returncode, 0, built.stderr)
        expect(self.open("plain/notebooks/week-1.html").locator(".mermaid svg").get_by_text("server")).to_be_visible()

    def test_a_page_leads_to_its_slides_which_have_its_pictures_and_links(self):
        page = self.open("notebooks/week-1.html")
        page.get_by_role("link", name="Slides", exact=True).click()
        expect(page.locator(".reveal.ready")).to_be_visible()
        for picture in ("plot", "sketch"):
            self.assertGreater(page.get_by_alt_text(picture).first.evaluate("it => it.naturalWidth"), 0)
        self.assertIn('<a href="05-quorums.html', (self.site / "notebooks/06-cap.slides.html").read_text())

    def test_a_slide_has_the_animation_of_the_book_but_does_not_start_it(self):
        def film():
            animation = self.page.locator("[data-film]", has=self.page.locator(".picture")).first
            return animation, animation.get_attribute("data-film")

        page = self.open("notebooks/05-quorums.html")
        animation, in_book = film()
        animation.scroll_into_view_if_needed()
        expect(animation.get_by_role("button", name="Pause")).to_be_visible()

        self.open("notebooks/05-quorums.slides.html")
        expect(page.locator(".reveal.ready")).to_be_visible()
        page.keyboard.press("Space")
        animation, on_slide = film()
        expect(animation).to_be_in_viewport(ratio=0.9)
        # The browser reports within a few frames what is in view.
        page.evaluate("async () => { for (let i = 0; i < 10; i++) await new Promise(requestAnimationFrame) }")
        self.assertEqual(animation.get_by_role("button", name="Play").count(), 1)
        self.assertEqual(on_slide, in_book)

    def test_jupyters_flags_and_mysts_tags_fold_alike(self):
        page = self.open("notebooks/week-1.html")
        self.assertEqual(re.findall(r"(?:outcome |experiment_)(\d)", page.inner_text("article")), ["4", "4"])
        page.get_by_text("Unfold all results and answers").click()
        self.assertEqual(re.findall(r"outcome (\d)", page.inner_text("article")), ["1", "2", "3", "4"])

    def test_bad_input_gets_one_sentence_and_changes_nothing(self):
        (self.folder / "empty").mkdir()
        (self.folder / "text.ipynb").write_text("no JSON")
        (self.folder / "odd.ipynb").write_text('{"cells": [{"source": ""}], "nbformat": 4}')
        before = sorted(self.folder.rglob("*"))
        for arguments, said in [
            ([self.folder / "absent.ipynb"], "does not exist"),
            ([self.folder / "empty"], "has no notebooks"),
            ([self.folder / "text.ipynb"], "not a valid notebook"),
            ([self.folder / "odd.ipynb", "--no-api"], "not a valid notebook"),
            ([ROOT / "notebooks/store/solved"], "solutions and grades are withheld"),
            ([ROOT / "notebooks/exercises/source/queues"], "solutions and grades are withheld"),
            (["--output", self.folder / "my notes"], "is not a book"),
            (["--output", self.folder / "text.ipynb"], "is a file"),
            (["--api", self.folder / "empty"], "has no API reference"),
            (["--title", " "], "title is empty"),
            (["--repository", "somewhere"], "no web address"),
        ]:
            ran = build("--output", self.site, *arguments)
            self.assertEqual(ran.returncode, 1, ran.stderr)
            self.assertRegex(ran.stderr, rf"\Abook: .*{said}.*\n\Z")
        self.assertEqual(sorted(self.folder.rglob("*")), before)

    def test_a_new_build_removes_only_the_files_of_the_old(self):
        sys.path.insert(0, str(ROOT))
        from book import BookError, output

        old, new, target = (self.folder / name for name in ("old", "new", "published"))
        for file in (old / "gone/page.html", old / "kept/page.html", new / "index.html"):
            file.parent.mkdir(parents=True, exist_ok=True)
            file.touch()
        output.replace(target, old)
        (target / "kept/mine.txt").touch()
        (target / "index.html").touch()
        self.assertRaisesRegex(BookError, "would overwrite", output.replace, target, new)
        (target / "index.html").unlink()
        output.replace(target, new)
        left = sorted(file.relative_to(target).as_posix() for file in target.rglob("*"))
        self.assertEqual(left, [".pillars-book", "index.html", "kept", "kept/mine.txt"])
