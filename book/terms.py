"""A Sphinx extension for the index. A chapter sets a term in italics where it defines it, or names it in a heading."""

import html
import itertools
import re
import unicodedata
from collections import defaultdict
from typing import Any

from docutils import nodes

WITHOUT_DEFINITIONS = {"Sources", "Exercises", "Summary", "Common misconceptions"}
# Italics also stress a word, begin a proof and name a button. What begins with one of these words is no term.
STRESS = re.compile(
    r"(a|all|an|and|another|any|before|between|both|build|different|each|even|every|how|might|not|one|proof|run all|"
    r"should|some|the (same|result|answer|addition)|same|two$|which|with|would|asked|falls|remember|sees|due|spare)"
    r"(?![\w/-])|.* from ",
    re.IGNORECASE,
)


def setup(app: Any) -> dict[str, bool]:
    app.connect("doctree-read", collect)
    app.connect("doctree-resolved", write)
    return {"parallel_read_safe": True}


def collect(app: Any, document: Any) -> None:
    if not app.env.docname.startswith("notebooks/"):
        return
    italics, headings, prose = [], [], []
    for section in document.findall(nodes.section):
        heading = section[0].astext()
        if heading in WITHOUT_DEFINITIONS:
            continue
        if isinstance(section.parent, nodes.section):
            headings.append((bare(heading), section["ids"][0], heading))
        for block in section.children:
            if isinstance(block, nodes.section | nodes.title | nodes.container | nodes.raw):
                continue
            prose.append(block.astext())
            for stressed in block.findall(nodes.emphasis):
                text = stressed.astext()
                if len(text) > 1 and not STRESS.match(text) and stressed.next_node(nodes.math) is None:
                    stressed["ids"].append(f"term-{len(italics)}")
                    italics.append((bare(text), stressed["ids"][-1], heading))
    app.env.metadata[app.env.docname].update(italics=italics, headings=headings, prose=" ".join(prose))


def bare(term: str) -> str:
    return re.sub(r"^the |[.,:]$", "", term, flags=re.IGNORECASE)


def index(app: Any) -> dict[str, list[str]]:
    """Each term, with a link for each chapter that defines it."""
    pages = [(page, app.env.metadata[page.name]) for page in app.config.book.notebooks]
    prose = " ".join(found["prose"] for _, found in pages)
    words = set(re.findall(r"\w+", prose))
    names = set(re.findall(r"(?<=[a-z,] )[A-Z]\w+", prose))  # capitalised inside a sentence
    defined = {term.lower() for _, found in pages for term, _, _ in found["italics"]}

    def names_something(heading: str) -> bool:
        parts = re.findall(r"[\w'’]+", heading)
        has_name = any(part in names and part.lower() not in words for part in re.findall(r"\w+", heading))
        return heading.lower() in defined or (has_name and len(parts) <= 3 and not {"and", "in"} & set(parts))

    spellings: dict[str, str] = {}
    links: dict[str, dict[str, str]] = defaultdict(dict)
    for page, found in pages:
        for term, anchor, heading in [*found["italics"], *(it for it in found["headings"] if names_something(it[0]))]:
            word = re.split(r"\W", term)[0]
            if word.istitle() and len(word) > 1 and (word not in names or word.lower() in words):
                term = term[0].lower() + term[1:]
            if term.endswith("s") and term[:-1].lower() in defined:
                term = term[:-1]
            label = html.escape(page.label or app.env.titles[page.name].astext())
            link = f'<a href="{page.name}.html#{anchor}" title="{html.escape(heading)}">{label}</a>'
            links[spellings.setdefault(term.lower(), term)].setdefault(page.name, link)
    return {term: list(links[term].values()) for term in sorted(links, key=order)}


def order(term: str) -> tuple[str, str]:
    """The letter under which a term stands, and its place there."""
    plain = unicodedata.normalize("NFKD", term).lower()
    return (plain[0].upper() if "a" <= plain[0] <= "z" else "Symbols"), plain


def write(app: Any, document: Any, name: str) -> None:
    if name != "terms":
        return
    terms = index(app)
    letters = {letter: list(group) for letter, group in itertools.groupby(terms, lambda term: order(term)[0])}
    letters = dict(sorted(letters.items(), key=lambda it: len(it[0])))
    parts = ['<nav class="book-letters">', *(f'<a href="#{it}">{it}</a> ' for it in letters), "</nav>"]
    for letter, group in letters.items():
        entries = (f"<li><b>{html.escape(term)}</b> {' '.join(terms[term])}</li>" for term in group)
        parts += [f'<h2 id="{letter}">{letter}</h2><ul class="book-terms">', *entries, "</ul>"]
    document.next_node(nodes.section).append(nodes.raw("", "".join(parts), format="html"))
