"""Tells from a file's path who has handed it in."""

import re
import unicodedata
from dataclasses import dataclass, replace

from .identity import People, handles, keys, plain_key, words
from .roster import slug

PLATFORMS = {
    "Canvas": r"(?P<name>[^\s_]*)_(?:LATE_|late_)?(?P<key>\d+)_(?P<serial>\d+)_(?!attempt_\d|assignsubmission_)",
    # Moodle's number is that of a participant in one assignment, and so is no key.
    "Moodle": r"(?P<name>.+?)_(?P<number>\d+)_assignsubmission_",
    "Blackboard": r".*?_(?P<key>.+?)_attempt_(?P<time>\d{4}(?:-\d\d){5})",
}
# Brightspace writes two numbers, the student's name and a date, for a folder or in front of a file's own name.
BRIGHTSPACE = re.compile(r"\d+-\d+ - .+?(?= - )")
# ILIAS writes the surname, the first name, the login and its own number. It spells ü as ue.
ILIAS = re.compile(r"[^_\d]+_[^\d]+_(?P<login>[^_]+)_\d+")
# What Moodle calls every student if the submissions are anonymous.
ANONYMOUS = ("participant", "participante", "partecipante", "teilnehmer", "teilnehmerin")
RECEIPT = re.compile(r".*_attempt_\d{4}(-\d\d){5}\.txt")


@dataclass(frozen=True)
class Sender:
    students: tuple[str, ...] = ()  # the folders of all who fit
    account: str = ""  # what the path calls the student, if it names one
    platform: str = ""
    time: str = ""
    serial: int = 0  # Canvas numbers the files as they are uploaded
    is_anonymous: bool = False
    by_chance: tuple[str, ...] = ()  # those of `students` who fit only by a key, although the name is another's
    # The start of the path, up to a part that mentions the student among other words. It is apart from `account`,
    # because the codes of stored decisions depend on that.
    origin: tuple[str, ...] = ()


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


def tokens(text: str) -> list[str]:
    """The words and numbers of a text, without accents."""
    plain = "".join(it for it in unicodedata.normalize("NFKD", text).casefold() if not unicodedata.combining(it))
    return re.findall(r"[^\W_]+", plain)


def phrase(text: str) -> str:
    """One phrase is in another only as whole words."""
    return f" {' '.join(tokens(text))} "


def fitting(keyed: tuple[str, ...], named: tuple[str, ...]) -> Sender:
    if both := tuple(it for it in keyed if it in named):
        return Sender(both)
    return Sender(keyed + named, by_chance=keyed if named else ())


class Senders:
    def __init__(self, people: People, sets: list[str], participants: dict[str, str] | None = None) -> None:
        """`participants` has the students by their numbers in Moodle's grading worksheet."""
        self.people, self.sets, self.participants = people, sets, participants or {}
        self.keys = {name: keys(*forms) for name, forms in people.items()}
        self.handles = {name: handles(*forms) for name, forms in people.items()}
        self.names = {name: {form for it in forms for form in spellings(it.name)} for name, forms in people.items()}
        self.words = {name: {words(it.name) for it in forms if it.name} for name, forms in people.items()}
        self.tokens = {name: [set(tokens(it.name)) for it in forms] for name, forms in people.items()}
        self.phrases = {name: {phrase(it) for it in handles} for name, handles in self.handles.items()}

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
        if platform == "Moodle":
            # The name of a group and a hyphen may stand before the student's name.
            pieces = match["name"].split("-")
            names = ["-".join(pieces[at:]) for at in range(len(pieces))]
            named = next(filter(None, map(self.with_name, names)), ())
            is_anonymous = not named and any(squashed(it) in ANONYMOUS for it in names)
            if (listed := self.participants.get(match["number"])) and (is_anonymous or listed in named):
                named = (listed,)
            return Sender(named, f"{match['name']} {match['number']}", platform, is_anonymous=is_anonymous)
        # If the list is not from Canvas, the number may be another student's by chance.
        sender = fitting(self.with_key(match["key"]), self.with_name(match["name"]))
        return replace(
            sender, account=f"{match['name']} {match['key']}", platform=platform, serial=int(match["serial"])
        )

    def mentioned(self, text: str) -> Sender:
        """Those whose whole name is among the words of a text, or whose login is where ILIAS puts it."""
        present, whole = set(tokens(text)), phrase(text)
        names = [(student, it) for student, forms in self.tokens.items() for it in forms if it and it <= present]
        # Where the text has "Li Wei Chen", it does not mean Li Wei.
        named = tuple(dict.fromkeys(student for student, it in names if not any(it < other for _, other in names)))
        # Elsewhere, a key only tells namesakes apart: alone, it may be a date or an ordinary word.
        keyed = tuple(student for student in named if any(it in whole for it in self.phrases[student]))
        if not keyed and (found := ILIAS.fullmatch(text)):
            keyed = self.with_key(found["login"])
        return fitting(keyed, named)

    def of(self, parts: tuple[str, ...]) -> Sender:
        """The first part that names somebody counts, because students choose the later ones."""
        sender = self.by_form(parts)
        if sender.platform and (sender.students or sender.platform != "Canvas"):
            return sender

        for at, part in enumerate(parts):
            if self.by_form(parts[: at + 1]).students:
                break
            # Students choose the names of their files, except for what a platform puts in front.
            is_folder = at < len(parts) - 1 and not (at and part.lower().endswith(".zip"))
            text = found[0] if (found := BRIGHTSPACE.match(part)) else part if is_folder else ""
            if (mention := self.mentioned(text)).students:
                return replace(mention, account=sender.account, origin=(*parts[:at], text))
        return sender

    def by_form(self, parts: tuple[str, ...]) -> Sender:
        """Reads a path that has a known platform's form, or a part that is nothing but a key or a name."""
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
