"""nbconvert's exporters with our templates, as in `--to pillars-slides`. JupyterLab's export menu lists them too."""

from typing import Any

from nbconvert.exporters import HTMLExporter, LatexExporter, PDFExporter, SlidesExporter
from traitlets.config import Config

from .browser import BrowserError, printed
from .mistake import Mistake
from .own_files import marked
from .places import node_modules, templates


def settings() -> Config:
    """Gives each of nbconvert's exporters the template for its kind of file."""
    config, libraries = Config(), node_modules()
    folders = [str(folder) for folder in templates()]
    config.TemplateExporter.extra_template_basedirs = folders
    # One template names the files of another, and those of the libraries.
    config.TemplateExporter.extra_template_paths = [*folders, str(libraries.parents[1])] if libraries else folders
    config.HTMLExporter.template_name = "pillars-page"
    config.SlidesExporter.template_name = "pillars-slides"
    config.HandoutPdf.template_name = "pillars-handout"
    config.LatexExporter.template_name = "pillars-print"
    # It stops the export where there is no Inkscape. The template for print converts SVG itself.
    config.SVG2PDFPreprocessor.enabled = False
    return config


class WithOurTemplate:
    @property
    def default_config(self) -> Any:
        config = super().default_config.copy()  # type: ignore[misc]
        config.merge(settings())
        return config


class Page(WithOurTemplate, HTMLExporter):
    export_from_notebook = "Pillars page"


class Slides(WithOurTemplate, SlidesExporter):
    export_from_notebook = "Pillars slides"


class HandoutPdf(WithOurTemplate, HTMLExporter):
    export_from_notebook = "Pillars handout"

    def from_notebook_node(self, nb: Any, resources: Any = None, **options: Any) -> tuple[bytes, Any]:
        page, resources = super().from_notebook_node(nb, resources, **options)
        try:
            pdf = printed(page.encode(), {})
        except BrowserError as error:
            raise Mistake(f"the handout is not printed, because {error}") from None
        resources["output_extension"] = ".pdf"
        return marked(pdf), resources


class Latex(WithOurTemplate, LatexExporter):
    export_from_notebook = "Pillars LaTeX"


class Pdf(WithOurTemplate, PDFExporter):
    export_from_notebook = "Pillars PDF"
