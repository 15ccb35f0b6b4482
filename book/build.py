"""Builds the course as a static web site from the saved notebooks, without running them."""

import argparse
import os
import sys
import tempfile
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])

from book import IS_CHECKOUT, ROOT, BookError, output, tools


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("pillars book", description=__doc__)
    add = parser.add_argument
    add("notebooks", nargs="*", type=Path, help="notebooks or folders of them, in order (default: the whole course)")
    add("--title", help="the title of the book (default: that of your course, or Pillars)")
    usual = ROOT / "target/book" if IS_CHECKOUT else Path("site")
    add("--output", type=Path, default=usual, metavar="DIR", help="default: site, or target/book in a checkout")
    add("--slides", action="store_true", help="also publish each notebook as slides")
    add("--no-guides", action="store_true", help="leave out the guides of Pillars and its API reference")
    add("--list", action="store_true", help="build nothing, and print the notebooks that are not drafts")
    add("--repository", metavar="URL", help="where source files are on the web, as in https://HOST/REPO/blob/main")
    api = parser.add_mutually_exclusive_group().add_argument
    api("--api", type=Path, metavar="DIR", help="take the API reference from this output of `cargo doc --no-deps`")
    api("--no-api", action="store_true", help="leave out the API reference, which needs Rust")
    return parser.parse_intermixed_args()


def build(asked: argparse.Namespace) -> None:
    from book import contents

    if asked.list:
        whole = [] if asked.notebooks else contents.book(None, [], None, has_guides=False).notebooks
        print(*contents.published(asked.notebooks), *(page.source for page in whole), sep="\n")
        return
    book = contents.book(asked.title, asked.notebooks, asked.repository, has_guides=not asked.no_guides)
    book.has_slides = asked.slides
    book.has_api = bool(asked.api) or (IS_CHECKOUT and not asked.no_api and not asked.no_guides)
    output.check(asked.output)
    if book.has_api:
        tools.check_api(asked.api)
    has_tools = "PILLARS_NODE_MODULES" in os.environ  # `pillars book` has prepared them
    if IS_CHECKOUT and not has_tools and Path(sys.prefix).resolve() != tools.ENVIRONMENT.resolve():
        python = str(tools.install())
        os.execv(python, [python, __file__, *sys.argv[1:]])

    from book import website  # needs the packages of the environment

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
