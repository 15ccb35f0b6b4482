"""Accounts for every file in `submitted`: whose it is, for which set, and which of several counts."""

import hashlib
import json
from collections import Counter
from dataclasses import dataclass, field

from nbformat import NotebookNode

from . import Refusal
from .course import Course
from .files import DOWNLOADS, File, files_in
from .notebook import render
from .report import Report
from .senders import Sender, Senders, is_empty_receipt
from .sets import SETS
from .sheet import Sheet
from .submission import cells_in, is_version_of, owner_of

DECISIONS, IGNORED = "decisions.json", ""


@dataclass(eq=False)
class Entry:
    """A file, and what is known about it."""

    parts: tuple[str, ...]
    download: int  # 0 for a file that the lecturer has placed
    sender: Sender
    content: str  # a hash, for a notebook without its outputs
    trouble: str
    cells: list[NotebookNode] = field(default_factory=list)
    name: str = ""  # of its set
    student: str = ""

    def __str__(self) -> str:
        return repr("/".join(self.parts))

    @property
    def ticket(self) -> str:
        """Names the file in a decision, which thus holds for its copy in a later download too."""
        is_in_download = self.download and len(self.parts) > 3
        path = self.parts[3 if is_in_download else 0 :]
        return hashlib.sha256(ascii((self.sender.account, path, self.content)).encode()).hexdigest()[:8]

    @property
    def is_work(self) -> bool:
        return bool(self.cells or self.trouble)

    @property
    def is_in_place(self) -> bool:
        return self.parts[1:] == (self.name, f"{self.name}.ipynb")

    @property
    def archive(self) -> tuple[str, ...]:
        """The download, or whatever else in `submitted` has brought the file."""
        return self.parts[: 2 if self.download else 1]

    @property
    def account(self) -> tuple[str, ...]:
        """Tells the senders in one archive apart. If the path names nobody, each file may be from another."""
        return self.sender.origin or ((self.sender.account,) if self.sender.account else self.parts)

    def is_twin(self, other: "Entry") -> bool:
        """The same notebook from two accounts of one platform, or of one archive, is not one submission."""
        is_one_platform = self.sender.platform and self.sender.platform == other.sender.platform
        is_comparable = is_one_platform or self.archive == other.archive
        return self.content == other.content and (self.account == other.account or not is_comparable)

    def replaces(self, other: "Entry") -> bool:
        if not self.sender.platform or self.sender.account != other.sender.account:
            return False
        is_later_download = self.download > other.download > 0 and self.sender.serial >= other.sender.serial
        return self.sender.time > other.sender.time or is_later_download


class Collection:
    def __init__(self, course: Course, samples: dict[str, NotebookNode] | None = None) -> None:
        """`samples` has a notebook of each assigned set, by which its submissions are recognised."""
        self.course, self.decisions = course, course.load(DECISIONS)
        self.samples = samples or {name: render(SETS[name].of("", ""), "") for name in course.assigned()}
        self.senders = Senders(course.people(), list(self.samples), Sheet.of(course).participants())
        self.tally = Counter[str]()
        (course.folder / "submitted").mkdir(exist_ok=True)
        self.entries = [it for it in map(self.entry, files_in(course.folder / "submitted")) if it]

    def entry(self, file: File) -> Entry | None:
        parts = file.parts
        download = int(parts[1]) if len(parts) > 2 and parts[0] == DOWNLOADS and parts[1].isdecimal() else 0
        sender = self.senders.of(parts[2:] if download else parts)
        entry = Entry(parts, download, sender, hashlib.sha256(file.data).hexdigest(), file.trouble)
        try:
            entry.cells = cells_in(file.data)
            texts = [(it.cell_type, it.source, it.get("attachments")) for it in entry.cells]
            entry.content = hashlib.sha256(json.dumps(texts).encode()).hexdigest()
        except Refusal as why:
            if parts[-1].lower().endswith((".ipynb", ".ipynb.json", ".ipynb.txt")):
                entry.trouble = entry.trouble or str(why)

        # What a notebook contains is surer than its name.
        inside = [name for name, it in self.samples.items() if is_version_of(entry.cells, it)]
        named = [name for name in self.samples if name in parts[:-1]]
        named = named or [name for name in self.samples if name in "/".join(parts).lower()]
        entry.name = next(iter([it for it in inside if it in named] or inside or named), "")
        is_assignment = len(parts) > 2 and parts[1] and (self.course.folder / "source" / parts[1]).is_dir()
        if not inside and is_assignment and parts[0] in self.senders.people and parts[1] not in (*self.samples, ".."):
            self.tally["of other assignments"] += 1
            return None
        if is_empty_receipt(parts[-1], file.data) or parts[2:] == ("timestamp.txt",):
            self.tally["receipts"] += 1
            return None
        if entry.cells and not inside and not entry.is_in_place:
            entry.trouble = "it is none of the assigned notebooks: ask for the one that was handed out"

        owner = owner_of(entry.cells)
        names_nobody = sender.is_anonymous or not (sender.account or sender.students)
        if len(sender.students) == 1:
            entry.student = sender.students[0]
        elif owner in sender.students or (names_nobody and owner in self.senders.people):
            entry.student = owner
        entry.student = self.decisions.get(entry.ticket) or entry.student
        return entry

    def with_ticket(self, ticket: str) -> list[Entry]:
        if not (found := [it for it in self.entries if it.ticket == ticket]):
            raise Refusal(f"no file has the code {ticket!r}: copy it from the list at the end of `grade`")
        return found

    def decide(self, counted: list[str], ignored: list[str]) -> None:
        """Remembers the lecturer's answers. A notebook that counts displaces those that the student has so far."""
        for ticket in ignored:
            self.decisions[self.with_ticket(ticket)[0].ticket] = IGNORED

        chosen = []
        for ticket, _, who in (it.partition("=") for it in counted):
            for entry in self.with_ticket(ticket):
                students = self.senders.of((who or entry.student,)).students
                if entry.trouble or not entry.cells:
                    raise Refusal(f"{entry} cannot count: {entry.trouble or 'it is not a notebook'}")
                if len(students) != 1:
                    raise Refusal(f"whose is {entry}? Write --count {ticket}=STUDENT, with a folder of handouts")
                entry.student = students[0]
                chosen.append(entry)
        for entry in chosen:
            rivals = [it for it in self.entries if it.is_work and (it.student, it.name) == (entry.student, entry.name)]
            for rival in (it for it in rivals if it.content != entry.content):
                print(f"{rival} is set aside. To undo that, add --count {rival.ticket}.")
            self.decisions.update({it.ticket: IGNORED for it in rivals} | {entry.ticket: entry.student})
        if counted or ignored:
            self.course.save(DECISIONS, self.decisions)

    def choose(self, names: list[str], report: Report) -> dict[tuple[str, str], Entry]:
        """The notebook to grade for each set and student. Every other file is counted or reported."""
        groups: dict[tuple[str, str], list[Entry]] = {}
        report.files = self.tally.copy()
        for entry in self.entries:
            if self.decisions.get(entry.ticket) == IGNORED:
                report.files["set aside by you"] += 1
            elif entry.name and entry.name not in names:
                report.files[f"of {entry.name}"] += 1
            elif entry.is_work and entry.name and entry.student:
                groups.setdefault((entry.name, entry.student), []).append(entry)
            else:
                report.files["named below"] += 1
                report_stray(entry, report)
        return {key: self.best(entries, report) for key, entries in sorted(groups.items())}

    def best(self, entries: list[Entry], report: Report) -> Entry:
        def rank(it: Entry) -> tuple[object, ...]:
            is_own = owner_of(it.cells) == it.student
            return it.sender.time, it.download, it.is_in_place, not it.trouble, is_own

        best, *others = sorted(entries, key=rank, reverse=True)
        key, seen = (best.name, best.student), [best]
        report.files["taken for grading"] += 1
        for other in others:
            if any(map(other.is_twin, seen)):
                report.files["copies"] += 1
                continue
            seen.append(other)
            report.files["named below"] += 1
            if best.replaces(other):
                report.note(*key, f"{other}: replaced by the later {best}; to go back, add --count {other.ticket}")
            elif other.trouble:
                report.hold(*key, f"{other}: not graded: {other.trouble}, or add --ignore {other.ticket}")
            else:
                choice = f"add --count {other.ticket} to grade it instead, or --ignore {other.ticket}"
                report.hold(*key, f"{other}: not graded: it is a second notebook beside {best}; {choice}")

        if best.ticket not in self.decisions and not best.trouble:
            self.check_owner(best, report)
        return best

    def check_owner(self, entry: Entry, report: Report) -> None:
        key, owner, count = (entry.name, entry.student), owner_of(entry.cells), f"--count {entry.ticket}"
        if owner and owner != entry.student:
            move = f", or {count}={owner} if it is that student's work" if owner in self.senders.people else ""
            report.hold(*key, f"{entry} was made for `{owner}`: add {count} to keep these points{move}")
        elif not is_version_of(entry.cells, self.samples[entry.name]):
            report.hold(*key, f"{entry} does not look like this set's notebook: ask for that, or add {count}")
        elif not owner:
            report.note(*key, f"{entry} no longer says for whom it was made: check that, and add {count}")
        elif other := self.of_another_owner(entry):
            report.hold(
                *key, f"{entry} comes from the same account as {other}: add {count}, or --ignore {entry.ticket}"
            )
        elif not entry.sender.is_anonymous and (owner not in entry.sender.students or owner in entry.sender.by_chance):
            report.note(*key, f"only the owner named inside {entry} tells whose it is: to confirm that, add {count}")

    def of_another_owner(self, entry: Entry) -> Entry | None:
        """Where the notebooks decide, one account could hand in the work of two students."""
        if len(entry.sender.students) == 1:
            return None
        others = (it for it in self.entries if it.name == entry.name and it.student not in ("", entry.student))
        return next((it for it in others if it.account == entry.account and it.ticket not in self.decisions), None)


def report_stray(entry: Entry, report: Report) -> None:
    """Names a file that is nobody's notebook for a set."""
    ignore, sender = f"--ignore {entry.ticket}", entry.sender
    if not entry.is_work:
        why = "it is neither a notebook nor a zip archive"
        report.note(entry.name, entry.student, f"{entry}: not graded: {why}; look at it, and add {ignore}")
    elif entry.trouble:
        report.fail(entry.name, entry.student, f"{entry}: not graded: {entry.trouble}, or add {ignore}")
    else:
        if sender.students:
            why = f"may be from {' or '.join(sender.students)}"
        else:
            why = f"is from somebody to whom {entry.name} was not assigned" if sender.account else "names no student"
        owner = owner_of(entry.cells)
        why += f", and was made for `{owner}`" if owner else ""
        choice = f"add --count {entry.ticket}=STUDENT or {ignore}"
        report.fail(entry.name, sender.account, f"not graded: {entry} {why}: {choice}")
