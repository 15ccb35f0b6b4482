"""What a reader downloads to run a page: its notebook, in an archive if it needs other files."""

import zipfile
from pathlib import Path

from book.contents import Page
from book.public import PublicFiles, loaded_files


def companions(page: Page, public: PublicFiles) -> list[Path]:
    """The shared files that the notebook loads, and for one of our chapters its data."""
    folder = public.version_of(page.source).parent
    cells = [cell for cell in public.pages[page.source].cells if cell.cell_type == "code"]
    files = [file for file in loaded_files(cells, folder) if file.is_relative_to(folder / "shared") and file.is_file()]
    if page.label:
        code = "\n".join(cell.source for cell in cells)
        files += [file for file in sorted(folder.glob("data/*/*")) if f"data/{file.parent.name}" in code]
    return files


def write(page: Page, public: PublicFiles, site: Path) -> None:
    file = site / f"{page.name}.ipynb"
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(public.pages[page.source].download, "utf-8")

    if others := companions(page, public):
        with zipfile.ZipFile(file.with_suffix(".zip"), "w", zipfile.ZIP_DEFLATED, strict_timestamps=False) as archive:
            archive.write(file, page.source.name)
            for other in others:
                archive.write(other, other.relative_to(public.version_of(page.source).parent))
