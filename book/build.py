"""Builds the course as a static web site from the saved notebooks, without running them."""

import argparse
import os
import sys
import tempfile
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])

from book import IS_CHECKOUT, ROOT, BookError, output, tools

DETAILS = """
What is published:
  The book consists of static files, and includes the guides, an index of the
  terms in italics, and a search. Answers are folded, and cells with the tag
  "notebook-only" are only in the download.

  If you name notebooks, links to other notebooks become plain text, and linked
  files beside your notebooks are published with them. In a course repository,
  --no-guides puts your README and course.zip on the first page.

  Each page offers its notebook for download. If the notebook loads files from
  the folder "shared" beside it, the download is an archive that includes those
  files. Other loaded files may be solutions, so they are published only if you
  link to them.

  If Chromium or Chrome is installed, it draws the diagrams during the build.
  Otherwise, a page with a diagram loads 3 MB of scripts.

  In a clone, `python3 book/build.py` is the same command. It installs its tools
  and builds the program itself, adds the API reference, and writes to
  target/book. The workflow book.yml publishes that book on GitHub Pages, once
  you have chosen GitHub Actions as the source under Settings, Pages.

What is withheld:
  The pages, downloads, linked files, slides, boards and course.zip are all made
  from one public version of the course. `pillars slides`, `pillars handout` and
  `pillars update --from` use it too. It has none of the following:

  - private notes (see `pillars slides --help`), also in shared and linked
    files; a file that is neither Rust nor plain text nor Markdown is withheld
    as a whole if it has such a note
  - cells with the tag "private", "solution" or "remove-cell"
  - the code of cells with the tag "remove-input", and the outputs of cells with
    the tag "remove-output"
  - HTML comments in the prose, and a deck's "### Notes" unless its front matter
    says "notes: public"
  - your saved moves and answers
  - the text of a lecture, and its notebook too if the text is withheld
  - hidden files, folders named "drafts", and the files in .pillarsignore
  - folders named "exercises", "solution", "solutions" or "solved", and courses
    for homework
  - any notebook or file with a marker such as BEGIN SOLUTION
  - symbolic links that lead out of the course

  The build names the notebooks and the linked files that it withholds. It fails
  if a mark seems to be meant to hide something but would not, or if a text and
  its notebook disagree (see `pillars accept --help`).

Boards and live views:
  The code of a board, from play(), is compiled to WebAssembly, loaded on the
  first click, and run in a worker. The reader can choose each step, switch to
  the code of an edit, or let the model checker search. "Link to this run" gives
  an address that replays a run of at most 400 steps. A live view works in the
  same way, and its link preserves the session.

  Wheels include the compiled modules of the unchanged chapters, including the
  chapters of version 0.4.0. For other notebooks, and in a clone, the book
  compiles the modules, which makes the first build about three minutes longer.
  For this, Rust needs another target:

    rustup target add wasm32-unknown-unknown

  PILLARS_WEB_RUST can name the folder "bin" of another Rust, such as
  conda-forge's. Without the target, each board shows a recorded run (see
  `pillars accept --help`), or else its saved state, and explains why.

  A board is compiled from the definitions that it uses, the statements of its
  own cell, and the statements that create its variables. It has these limits:

  - It cannot be played if it needs private code, or if its notebook loads a
    file above it that is not published.
  - Its code must not read files or clocks, draw figures, or need a crate from
    :dep.
  - If a handler can panic in the next step, the move that leads there is
    refused with the panic's message, whereas a notebook would show a
    counterexample.
  - A search checks only safety properties, and stops after 500,000 states.

Questions:
  A page checks the answers to a prediction or an exercise if the cell's
  metadata lists questions. A question has either choices or a number with a
  tolerance:

    "pillars": { "questions": [
      { "choices": ["faster", "just as fast", "slower"], "answer": "slower" },
      { "name": "wait in ms", "answer": 40, "within": 0.4 }
    ] }

  The answers are in the page's source, so questions are suitable only for
  practice. A cell with the tag "exercise" and no questions tells the reader
  that it needs a kernel.

  In JupyterLab, the button Check runs the next cell with the tag "result". As
  long as that cell's output is collapsed and the prediction is unanswered, the
  text and the outputs up to the next heading are hidden.
"""


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "pillars book",
        description="Build a static web site from saved notebooks, without running them.",
        epilog=DETAILS,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("notebooks", nargs="*", type=Path, help="notebooks or folders of them, in order (default: the whole course)")
    add("--title", help="the title of the book (default: that of your course, or Pillars)")
    usual = ROOT / "target/book" if IS_CHECKOUT else Path("site")
    where = "an empty folder or an earlier book (default: site, or target/book in a clone)"
    add("--output", type=Path, default=usual, metavar="DIR", help=where)
    add("--slides", action="store_true", help="also publish each notebook as slides")
    add("--no-guides", action="store_true", help="leave out the introduction to Pillars, its guides and API reference")
    add("--list", action="store_true", help="build nothing, and print the notebooks that would be published")
    add(
        "--repository", metavar="URL", help="link to our source files at https://HOST/REPO/blob/main instead of copying"
    )
    api = parser.add_mutually_exclusive_group().add_argument
    api("--api", type=Path, metavar="DIR", help="take the API reference from this output of `cargo doc --no-deps`")
    api("--no-api", action="store_true", help="leave out the API reference, which needs Rust")
    return parser.parse_intermixed_args()


def build(asked: argparse.Namespace) -> None:
    has_tools = "PILLARS_NODE_MODULES" in os.environ  # `pillars book` has prepared them
    if IS_CHECKOUT and not has_tools and Path(sys.prefix).resolve() != tools.ENVIRONMENT.resolve():
        python = str(tools.install())
        os.execv(python, [python, __file__, *sys.argv[1:]])

    # These need the packages of the environment.
    from pillars_kernel.lectures import program

    from book import contents

    if IS_CHECKOUT and "PILLARS_PROGRAM" not in os.environ and program.can_build():
        os.environ["PILLARS_PROGRAM"] = program.built()

    if asked.list:
        if asked.notebooks:
            print(*contents.published(asked.notebooks, is_complete=True)[0], sep="\n")
        else:
            print(*(page.source for page in contents.book(None, [], None, has_guides=False).notebooks), sep="\n")
        return
    book = contents.book(asked.title, asked.notebooks, asked.repository, has_guides=not asked.no_guides)
    book.has_slides = asked.slides
    book.has_api = bool(asked.api) or (IS_CHECKOUT and not asked.no_api and not asked.no_guides)
    output.check(asked.output)
    if book.has_api:
        tools.check_api(asked.api)

    from book import website  # Sphinx takes a second to load

    api = (asked.api or tools.document_api()) if book.has_api else None
    with tempfile.TemporaryDirectory(prefix="book-") as work:
        output.replace(asked.output, website.make(book, api, Path(work).resolve()))
    print(f"The book is ready: open {asked.output / 'index.html'}")


if __name__ == "__main__":
    asked = arguments()
    # `--help` may run with a Python that lacks this package.
    from pillars_kernel.lectures.mistake import Mistake

    try:
        build(asked)
    except (BookError, Mistake, OSError) as error:
        sys.exit(f"book: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
