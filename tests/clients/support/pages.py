"""A chapter as nbconvert shows it without our templates."""

import nbformat
from nbconvert import HTMLExporter


def assert_that_the_page_has_the_figures(file):
    source = file.read_text("utf-8")
    page, _ = HTMLExporter().from_notebook_node(nbformat.reads(source, 4))
    assert page.count("<figure") >= max(1, source.count(".chart(") + source.count(".timeline("))
    assert 'src="data:image/svg+xml;base64,' in page
    assert "<caption" in page or not any(it in source for it in ("Table::new(", ".table()"))
