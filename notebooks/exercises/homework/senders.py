"""Tells from a file's path who has handed it in."""

import re
from dataclasses import dataclass

from .identity import People, handles, keys, plain_key, words
from .roster import slug

PLATFORMS = {
    "Canvas": r"(?P<name>[^\s_]*)_(?:LATE_|late_)?(?P<key>\d+)_(?P<serial>\d+)_(?!attempt_\d|assignsubmission_)",
    # Moodle's number is that of a participant in one assignment, and so is no key.
    "Moodle": r"(?P<name>.+?)_(?P<number>\d+)_assignsubmission_",
    "Blackboard": r".*?_(?P<key>.+?)_attempt_(?P<time>\d{4}(?:-\d\d){5})",
}
RECEIPT = re.compile(r".*_attempt_\d{4}(-\d\d){5}\.txt")


@dataclass(frozen=True)
class Sender:
    students: tuple[str, ...] = ()  # the folders of all who fit
    account: str = ""  # what the path calls the student, if it names one
    platform: str = ""
    time: str = ""
    serial: int = 0  # Canvas numbers the files as they are uploaded


def is_empty_receipt(name: str, data: bytes) -> bool:
    """Blackboard adds a receipt to each attempt. It matters only if the student has typed something."""
    return bool(RECEIPT.fullmatch(name)) and b"no student submission text" in data and b"no student comments" in data


def squashed(name: str) -> str:
    return slug(name).replace("-", "")


def spellings(name: str) -> set[str]:
    """A name in one word, beginning at any of its words. Letters with accents may be left out."""
    parts = name.split()
    turned = [" ".join(parts[at:] + parts[:at]) for at in range(len(parts))]
    return {squashed(form) for it in turned for form in (it, it.encode("ascii", "ignore").decode())} - {""}


class Senders:
    def __init__(self, people: People, sets: list[str]) -> None:
        self.people, self.sets = people, sets
        self.keys = {name: keys(*forms) for name, forms in people.items()}
        self.handles = {name: handles(*forms) for name, forms in people.items()}
        self.names = {name: {form for it in forms for form in spellings(it.name)} for name, forms in people.items()}
        self.words = {name: {words(it.name) for it in forms if it.name} for name, forms in people.items()}

    def with_key(self, key: str) -> tuple[str, ...]:
        key = plain_key(key)
        exact = tuple(it for it in self.people if key in self.keys[it])
        return exact or tuple(it for it in self.people if key in self.handles[it])

    def with_name(self, name: str) -> tuple[str, ...]:
        word, parts = squashed(name), words(name)
        return tuple(it for it in self.people if word in self.names[it] or parts in self.words[it])

    def on_platform(self, platform: str, match: re.Match[str]) -> Sender:
        if platform == "Blackboard":
            # Both the assignment's title and the login may have underscores.
            pieces = match["key"].split("_")
            login = next(filter(self.with_key, ("_".join(pieces[at:]) for at in range(len(pieces)))), pieces[-1])
            return Sender(self.with_key(login), login, platform, match["time"])
        named = self.with_name(match["name"])
        if platform == "Moodle":
            return Sender(named, f"{match['name']} {match['number']}", platform)
        # If the list is not from Canvas, the number may be another student's by chance.
        keyed = self.with_key(match["key"])
        both = tuple(it for it in keyed if it in named)
        return Sender(both or keyed + named, f"{match['name']} {match['key']}", platform, serial=int(match["serial"]))

    def of(self, parts: tuple[str, ...]) -> Sender:
        """The first part that names somebody counts, because students choose the later ones."""
        if len(parts) > 1 and parts[0] in self.people:
            return Sender((parts[0],), parts[0])

        doubtful = []
        for part in parts:
            matches = [(name, match) for name, it in PLATFORMS.items() if (match := re.match(it, part[:300]))]
            for platform, match in sorted(matches, key=lambda it: it[1].end()):
                sender = self.on_platform(platform, match)
                # A course or an assignment such as DS_2026_1_A has the form of Canvas's names too.
                if platform != "Canvas" or self.with_name(match["name"]):
                    return sender
                doubtful.append(sender)
        if doubtful:
            return next((it for it in doubtful if it.students), doubtful[-1])

        for part in parts:
            stem = re.sub(r"\.(zip|ipynb)$", "", part)
            if students := (stem,) if stem in self.people else self.with_key(stem) or self.with_name(stem):
                return Sender(students, stem)
        is_unknown_folder = len(parts) > 2 and parts[1] in self.sets and not parts[0].endswith(".zip")
        return Sender(account=parts[0] if is_unknown_folder else "")
