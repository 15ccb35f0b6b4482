"""The written slides of a notebook, from its deck file and its cells' metadata, and what is wrong with them."""

import sys
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .cells import cell_named, sections, slide_type, stated
from .confirmation import confirmed, is_earlier
from .edits import public_records, saved
from .front_matter import KEYS, split_front_matter
from .mistake import Mistake
from .private import public_cells, public_slide
from .quantities import without_source
from .reading import decoded, text_in
from .text import Entry, entries_in
from .ties import with_numbers
from .watched import earlier_fingerprints, fingerprints
from .written import Content, written

# In a notebook's metadata: the name of its deck, which a copy with another name or in another folder keeps.
DECK = "pillars_slides"
CONFIRM = "`pillars slides --confirm NOTEBOOK`"
CHAPTERS = (
    Path(__file__).resolve().parents[3].parent / "notebooks",
    Path(sys.prefix, "share/pillars/source/notebooks"),
)


def deck_file(notebook: Path) -> Path:
    return notebook.parent / "slides" / f"{notebook.stem}.md"


def originals_of(file: Path, notebook: Any) -> list[Path]:
    """Where the notebook may have been before it was copied or renamed."""
    name = notebook.metadata.get(DECK)
    return [folder / f"{name}.ipynb" for folder in (file.parent, *CHAPTERS) if name]


@dataclass
class Beside:
    """What other files hold for a notebook: its deck, and the outputs of its edits."""

    deck: Path | None = None
    records: list[Any] = field(default_factory=list)
    # A file in the deck's place that belongs to another program, or to a later version of the notebook.
    stranger: Path | None = None

    @staticmethod
    def of(file: Path, notebook: Any) -> "Beside":
        name = notebook.metadata.get(DECK)
        originals = originals_of(file, notebook)
        decks = [deck_file(it) for it in (file, *originals)]
        deck = next((it for it in decks if it.is_file()), decks[1] if name else None)
        records: list[Any] = next(filter(None, (saved(it, notebook) for it in (file, *originals))), [])

        if deck and not name:
            has_settings = "```slide" in decoded(deck.read_bytes(), "replace").lower()
            if not has_settings or any(stated(cell, "slides") for cell in notebook.cells):
                return Beside(None, records, stranger=deck)
        return Beside(deck, records)


@dataclass
class Written:
    entry: Entry
    # The cell at which the slide stands.
    carrier: Any
    content: Content


class Script:
    def __init__(self, cells: list[Any], beside: Beside) -> None:
        # A mistake or an outdated slide fails the check. A remark does not.
        self.mistakes: list[str] = []
        self.outdated: list[str] = []
        self.remarks: list[str] = []

        self.cells = public_cells(with_numbers(cells), self.remarks.append)
        self.private_ids = {cell.get("id") for cell in cells} - {cell.get("id") for cell in self.cells}
        self.beside = beside
        self.records = public_records(beside.records, self.cells)
        self.sections = {id(cell): section for section in sections(self.cells) for cell in section}
        self.slides: list[Written] = []
        self.confirmed: set[str] | None = None
        self.has_earlier_confirmation = False
        self.fingerprints: list[str] = []
        self.front_matter: dict[str, str] = {}

        if beside.stranger:
            self.remarks.append(
                f"{beside.stranger} is not used: it has no ```slide block, or cells have their own slides"
            )
        try:
            if beside.deck:
                self.add_file(beside.deck)
        except Mistake as mistake:
            self.mistakes.append(str(mistake))
        for cell in self.cells:
            for number, keys in enumerate([] if slide_type(cell) in ("skip", "notes") else stated(cell, "slides"), 1):
                place = f'slide {number} of the cell "{cell.get("id")}"'
                self.add(Entry(keys, place, number == 1 and slide_type(cell) == "slide"), cell)

    def add_file(self, file: Path) -> None:
        if not file.is_file():
            raise Mistake(f'the deck {file} is missing: put it back, or remove "{DECK}" from the notebook\'s metadata')
        text = text_in(file)
        self.front_matter, slides = split_front_matter(text)
        if unused := ", ".join(key for key in self.front_matter if key not in KEYS):
            self.remarks.append(f"{file}: the title slide uses only {', '.join(KEYS)}, and ignores {unused}")

        entries = entries_in(slides, str(file))
        shown = [cell for cell in self.cells if slide_type(cell) not in ("skip", "notes")]
        if not entries or not shown:
            raise Mistake(f"{file} gives no slide: begin each with `## A statement`, and do not skip all cells")

        self.confirmed, self.has_earlier_confirmation = confirmed(text), is_earlier(text)
        if self.confirmed is None:
            self.remarks.append(f"{file} is not confirmed, so its words can drift: run {CONFIRM}")
        for entry in entries:
            self.add(entry, self.slides[-1].carrier if self.slides else shown[0])

    def add(self, entry: Entry, carrier: Any) -> None:
        """Adds the slide at the cell that it names, or else at `carrier`."""
        try:
            if entry.mistakes:
                raise Mistake(entry.mistakes[0])
            if entry.line and (name := entry.at or entry.keys.get("cell")):
                if name in self.private_ids:
                    raise Mistake(
                        f'the cell "{name}" is not public; remove this slide, or the tag that withholds the cell'
                    )
                carrier = cell_named(name, self.cells, "at" if entry.at else "cell")
            if (kind := slide_type(carrier)) in ("skip", "notes"):
                self.remarks.append(f'{entry.place} is not shown: the cell "{carrier.id}" has the slide type {kind}')
                return
            keys = public_slide(entry.keys)
            content = written(keys, carrier, self.cells, self.records, is_in_file=bool(entry.line))
        except Mistake as mistake:
            self.mistakes.append(f"{entry.place} is left out: {mistake}")
            return

        slide = Written(entry, carrier, content)
        self.slides.append(slide)
        self.mistakes += [f"{entry.place} is wrong: {mistake}" for mistake in content.mistakes]
        self.check_typed_numbers(slide)
        if entry.line:
            self.compare(slide)

    def check_typed_numbers(self, slide: Written) -> None:
        """A number without a source is only a remark, because it may be a date or a room."""
        entry, cells = slide.entry, [*self.sections[id(slide.carrier)], slide.content.source]
        if numbers := ", ".join(f"{number:.15g}" for number in without_source(entry.keys, cells)):
            self.remarks.append(
                f"{entry.place} says {numbers}, but its section of the notebook does not; "
                f'take a result from the outputs, and list any other number under "given"'
            )

    def compare(self, slide: Written) -> None:
        """Compares what the slide shows with what its author has confirmed."""
        entry = slide.entry
        prints = fingerprints(slide.content, entry.keys)
        self.fingerprints += prints.values()
        if self.has_earlier_confirmation:
            prints = earlier_fingerprints(slide.content, slide.carrier)

        if self.confirmed is not None and (new := [name for name, it in prints.items() if it not in self.confirmed]):
            self.outdated.append(
                f"{entry.place}, “{slide.content.title}”, may be outdated: {new[0]} is new or has changed; "
                f"read the slide, and then run {CONFIRM}"
            )
