"""The list with which `grade` ends: what needs a look."""

from collections import Counter
from dataclasses import dataclass, field


def printable(text: str) -> str:
    """One line without commands for the terminal, because it may quote a submission."""
    return "".join(it if it.isprintable() else ascii(it)[1:-1] for it in " ".join(text.split()))


@dataclass
class Report:
    files: Counter[str] = field(default_factory=Counter)  # what has become of how many
    notes: list[tuple[str, str, str]] = field(default_factory=list)  # a set, a student and a sentence
    held: set[tuple[str, str]] = field(default_factory=set)  # the sets and students whose points are in doubt
    failures: int = 0

    def note(self, name: str, student: str, text: str) -> None:
        self.notes.append((name, student, text))

    def hold(self, name: str, student: str, text: str) -> None:
        self.note(name, student, f"{text} (there is no grade to upload until then)")
        self.held.add((name, student))

    def fail(self, name: str, student: str, text: str) -> None:
        self.note(name, student, text)
        self.failures += 1

    def __str__(self) -> str:
        counts = ", ".join(f"{count} {what}" for what, count in self.files.most_common())
        lines = [f"Files handed in: {self.files.total()} ({counts or 'none in submitted'})."]
        lines.append("Needs a look:" if self.notes else "Nothing needs a look.")
        for name, student, text in sorted(self.notes, key=lambda it: (it[0], not it[1], it[1])):
            subject = ", ".join(filter(None, (name, student)))
            lines.append("  " + printable(f"{subject}: {text}" if subject else text))
        return "\n".join(lines)
