"""Configures and runs Sphinx."""

import html
import io
import re
import sys
from pathlib import Path
from typing import Any

from docutils import nodes
from pillars_kernel.lectures.places import templates
from sphinx.application import Sphinx
from sphinx.util.console import nocolor
from sphinx.util.docutils import docutils_namespace, patch_docutils

from book import ROOT, api, downloads, sources
from book.contents import ARCHIVE, Book
from book.public import PublicFiles

EXTENSIONS = ["website", "folds", "links", "formulas", "diagrams", "terms", "slides", "additions"]
SCRIPTS = ["unfold", "book", "board", "edits", "questions", "access"]
SETTINGS = {
    "extensions": ["myst_nb", *(f"book.{it}" for it in EXTENSIONS)],
    "nb_execution_mode": "off",
    "nb_merge_streams": True,
    "nb_render_markdown_format": "myst",
    "myst_enable_extensions": ["amsmath", "dollarmath", "html_image", "strikethrough"],
    "myst_dmath_double_inline": True,
    "myst_heading_anchors": 6,
    "myst_all_links_external": True,  # links.py resolves them
    "smartquotes_action": "q",  # only quotes: --flag must keep its hyphens
    "highlight_language": "text",
    "suppress_warnings": ["myst.header", "myst.strikethrough", "misc.highlighting_failure", "config.cache"],
    "templates_path": [str(ROOT / "book/templates")],
    "html_theme": "furo",
    "html_math_renderer": "typeset",
    "html_static_path": [str(ROOT / "book/static"), str(templates()[0] / "pillars-page/unfold.js")],
    "html_favicon": str(ROOT / "book/static/icon.svg"),
    "html_css_files": ["book.css", "touch.css"],
    "html_js_files": [(f"{name}.js", {"defer": "defer"}) for name in SCRIPTS],
    "html_copy_source": False,
    "html_show_copyright": False,
    "html_use_index": False,
    "html_theme_options": {
        "top_of_page_buttons": [],
        "light_css_variables": {f"color-brand-{it}": "#00629b" for it in ("primary", "content", "visited")},
        "dark_css_variables": {f"color-brand-{it}": "#6cbdf0" for it in ("primary", "content", "visited")},
    },
}


def make(book: Book, documented: Path | None, work: Path) -> Path:
    """Builds the site below `work`, and returns its folder."""
    written, site, warnings = work / "sources", work / "site", io.StringIO()
    site.mkdir()
    archive = {"archive_of": book.course.folder, "archive": site / ARCHIVE} if book.course else {}
    public = PublicFiles.write([page.source for page in book.notebooks], work / "public", **archive)
    sources.write(book, public, written)
    titles = {"project": book.title, "html_title": html.escape(book.title)}
    settings = {**SETTINGS, **titles, "book": book, "public": public}
    nocolor()
    with patch_docutils(), docutils_namespace():
        Sphinx(written, None, site, work / "doctrees", "html", settings, None, warnings, parallel=2).build()
    place = re.compile(rf"{re.escape(str(written))}/(\S+?)\.\w+:[\d:]*")
    # A link is followed for its page, and again for its slides.
    for line in dict.fromkeys(place.sub(lambda it: origin(book, it[1]), warnings.getvalue()).splitlines()):
        print(line, file=sys.stderr)

    for remark in public.remarks:
        print(remark, file=sys.stderr)
    if documented:
        api.copy(documented, site / "api")
    (site / ".nojekyll").touch()  # or GitHub Pages would leave out _static when it publishes a branch
    return site


def origin(book: Book, name: str) -> str:
    if book.course and name in ("index", Path(sources.INTRODUCTION).stem):
        return f"{book.course.readme}:"
    return f"{book.pages[name].source if name in book.pages else name}:"


def setup(app: Any) -> dict[str, bool]:
    app.add_config_value("book", None, "", Book)
    app.add_config_value("public", None, "", PublicFiles)
    # The theme declares this setting too late for SETTINGS.
    app.connect("builder-inited", lambda app: setattr(app.config, "pygments_dark_style", "github-dark"), priority=100)
    app.connect("doctree-read", keep_percentages_whole)
    app.connect("html-page-context", describe_page)
    app.connect("html-page-context", lighten)
    app.connect("html-page-context", give_headings_a_level, priority=900)  # after the theme has made the sidebar
    return {"parallel_read_safe": True}


def keep_percentages_whole(app: Any, document: Any) -> None:
    for text in list(document.findall(nodes.Text)):
        if " %" in text and isinstance(text.parent, nodes.paragraph):
            text.parent.replace(text, nodes.Text(text.replace(" %", "\N{NO-BREAK SPACE}%")))


def describe_page(app: Any, name: str, template: str, context: dict[str, Any], document: Any) -> None:
    """Tells templates/page.html where in the book a notebook stands."""
    context["book"] = app.config.book
    for part in app.config.book.parts:
        for page in part.pages:
            if page.name == name:
                has_archive = bool(downloads.companions(page, app.config.public))
                context.update(part=part, notebook=page, has_archive=has_archive)


def lighten(app: Any, name: str, template: str, context: dict[str, Any], document: Any) -> None:
    # Pygments puts each space and bracket of the code into an element of its own.
    context["body"] = re.sub(r'<span class="[wp]">([^<]*)</span>', r"\1", context.get("body", ""))

    # Each moving picture brings the script for its kind, and a page needs that once.
    for script in set(re.findall('(?s)<script class="pillars-projector">.*?</script>', context["body"])):
        before, _, after = context["body"].partition(script)
        context["body"] = before + script + after.replace(script, "")


def give_headings_a_level(app: Any, name: str, template: str, context: dict[str, Any], document: Any) -> None:
    tree = context.get("furo_navigation_tree", "")
    context["furo_navigation_tree"] = tree.replace('role="heading"', 'role="heading" aria-level="2"')
