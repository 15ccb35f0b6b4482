"""The public version of the book's notebooks and files, written into a folder. The book reads them only from there."""

import sys
from dataclasses import dataclass
from pathlib import Path

from pillars_kernel.lectures import references
from pillars_kernel.lectures.public_course import PublicCourse, joined


@dataclass(frozen=True, eq=False)
class PublicFiles:
    # Below this folder, each public file has the whole path of its original.
    folder: Path
    # Why a file is withheld, by the path of the original.
    reasons: dict[Path, str]
    # The originals of the pictures and decks that the exporter of slides may read.
    sources: frozenset[Path]

    @staticmethod
    def write(courses: list[PublicCourse], folder: Path) -> "PublicFiles":
        reasons = {file: reason for course in courses for file, reason in course.reasons.items()}
        public = PublicFiles(folder, reasons, frozenset().union(*(course.sources() for course in courses)))
        for course in courses:
            for warning in course.warnings:
                print(warning, file=sys.stderr)
            for file, content in course.files.items():
                public.version_of(file).parent.mkdir(parents=True, exist_ok=True)
                public.version_of(file).write_bytes(content)
        return public

    def version_of(self, original: Path) -> Path:
        return self.folder / original.relative_to(original.anchor)

    def has(self, original: Path) -> bool:
        return self.version_of(original).is_file()

    def why_withheld(self, original: Path) -> str:
        return self.reasons.get(original, "only the files of the course are published")


def loaded_files(code: str, folder: Path) -> list[Path]:
    """The files that the `:load` lines of this code name."""
    return sorted({joined(folder, name) for name in references.loaded(code)})
