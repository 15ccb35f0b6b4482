"""Finds the words with which a private note begins, in whatever way they are set and even if they are misspelt.

A line is first reduced to its *shape*, with one symbol for each word and sign. "**Privat notes:** ask" has the shape
`**PN:**w`. The patterns then need to know neither spellings nor HTML.

| symbol | stands for |
|---|---|
| `P`, `p` | "Private" and "private" |
| `N` | "note" or "notes" |
| `O` | a word that says whose the notes are |
| `R` | a preposition |
| `w` | any other word |
| `#`, `*`, `|` | what begins or ends a heading, an emphasis, and an item of a list or a table |
"""

import re
from difflib import get_close_matches
from functools import cache
from itertools import takewhile

from .code_blocks import LENIENT, code_blocks, placed_lines

OWNERS = ("my", "our", "own", "speaker", "lecturer", "instructor", "teacher", "teaching", "lecture", "presenter")
PREPOSITIONS = ("about", "for", "from", "on", "to")
# These resemble "private" or "notes", but are words in their own right.
OTHER_WORDS = ("pirate", "primate", "node", "nodes", "vote", "votes", "not", "none", "notice", "notices")

# In this order, each is replaced by its sign. Code and links only quote a marker.
MARKUP = [
    (r"(?<!`)(`+)[^`].*?\1|<code>.*?</code>|\[[^\]]*\]\([^)]*\)|https?://\S+", "w"),
    (r"</?(?:h\d|summary)\b[^>]*>|<!--|-->|(?<=[`~:])\{\w+\}|\[!(?:note|tip|warning|important)\]", "#"),
    (r"</?(?:b|strong|i|em|u|mark)\b[^>]*>|_", "*"),
    (r"</?(?:li|td|th)\b[^>]*>|^[>\s]*(?:[-+*]|\d+[.)])\s", "|"),
    (r"</?(?:br|p|div)\b[^>]*>", "."),
    (r"</?[a-z][^>]*>|&#?\w+;|[\u200b\ufeff]", " "),
    (r"\s-+\s|[–—]", ":"),
]
TOKEN = re.compile(r"[^\W\d_]+(?:['’]s)?|\S")

SIGNS = "[^A-Za-z]*"
LABEL = r"O{0,2}(?:[Pp][-*]*O?N|N\**[(\[][Pp][)\]]|N[:,]?[Pp](?=[*#:]*$))"
NOTES_MARKER = re.compile(
    # A line that begins with the label, unless a sentence goes on: "Private notes are left out."
    rf"^{SIGNS}{LABEL}(?![PpNOw])"
    # A line that is as short as a heading: "Private notes week 3", "Private exam notes", "Exam notes (private)".
    rf"|^{SIGNS}(?:PNw{{1,2}}[^A-Za-z.]*$|(?:PwN|w{{1,2}}N\([Pp]\))(?::|\*|{SIGNS}$))"
    # An emphasised line that begins with the label, or a heading that begins or ends with it.
    rf"|^{SIGNS}\*{LABEL}|#{SIGNS}{LABEL}|^{SIGNS}#.*[:(\[]{LABEL}{SIGNS}$"
    # Within a line, a label before a colon, or an emphasised one between two sentences.
    rf"|(?:(?<![A-Za-z])|(?=P)){LABEL}\**:|(?<=[.!?|])\*+{LABEL}\.?\*"
)
# Lists and tables are exempt, because they often contrast "Private" with "Public".
BARE_MARKER = re.compile(rf"^[^A-Za-z|]*(?:P{SIGNS}$|p[*#)\]]*$|[Pp]\**:|P[.!]\*)")
RUST_TOKEN = re.compile(r"""(?sm)(//[^\n]*|/\*.*?(?:\*/|\Z)|^[ \t]*#+ [^\n]*)|'\\?"'|"(?:\\.|[^"\\])*\"""")


@cache
def symbols(word: str) -> str:
    plain = re.sub("['’]s$", "", word.lower())
    private = "p" if word[0].islower() else "P"
    if not word[0].isalpha():
        return word
    if plain in OTHER_WORDS:
        return "w"
    if plain in OWNERS or plain.removesuffix("s") in OWNERS:
        return "O"
    if get_close_matches(plain, ["privatenotes"], cutoff=0.85):
        return f"{private}N"
    # A longer word, such as "predicate", is no slip of the pen.
    if plain == "priv" or (len(plain) <= 8 and get_close_matches(plain, ["private"], cutoff=0.75)):
        return private
    if get_close_matches(plain, ["note", "notes"], cutoff=0.75):
        return "N"
    return "R" if plain in PREPOSITIONS else "w"


def is_label(text: str) -> bool:
    """Whether a text has no words but those of a marker."""
    return "w" not in map(symbols, TOKEN.findall(re.sub(r"</?[a-zA-Z][^>]*>|&\w+;", " ", text)))


def marker_in_line(line: str, is_code: bool = False) -> int | None:
    """Where the marker begins. In code, "private" alone is an ordinary comment."""
    replaced = []
    for pattern, sign in MARKUP:
        # The line keeps its length, so that a place in it is a place in the original.
        for found in re.finditer(pattern, line, re.IGNORECASE):
            line = line[: found.start()] + sign.center(len(found[0])) + line[found.end() :]
            replaced.append(found)
    shape = [(token.end(), symbol) for token in TOKEN.finditer(line) for symbol in symbols(token[0])]
    text = "".join(symbol for _, symbol in shape)

    if not is_code and BARE_MARKER.match(text):
        return 0
    if not (marker := NOTES_MARKER.search(text)):
        return None
    # The note takes the signs before its label with it. No tag or link is cut in two.
    before = text[: marker.start()].rstrip("#*([|")
    place = shape[len(before) - 1][0] if re.search("[A-Za-z]", before) else 0
    return max((it.end() for it in replaced if it.start() < place < it.end()), default=place)


def prose_lines(text: str) -> list[tuple[int, str]]:
    """The lines outside fenced code, with their places."""
    # A fence that is never closed is a slip. After it, nobody can tell what is code, so no fence hides a marker.
    blocks = takewhile(lambda block: block.is_closed, code_blocks(text, LENIENT))
    # The book shows a block such as ```{note} as prose.
    code = {at for block in blocks if not re.match(r"\{(?!code)", block.info) for at in block.lines}
    return [(place, line) for at, (place, line) in enumerate(placed_lines(text)) if line and at not in code]


def marker_in_text(text: str) -> int | None:
    """Where the first private note begins in Markdown."""
    for start, line in prose_lines(text):
        # A sentence may be wrapped just before the words "private notes".
        is_wrapped = re.match(r"[a-z][^:]*[.,]", line) and re.search(r"[\w,] *(\r\n|\r|\n)\Z", text[:start][-80:])
        if (place := marker_in_line(f"w {line}" if is_wrapped else line)) is not None:
            return start + max(0, place - 2 * bool(is_wrapped))
    return None


def marker_in_code(code: str) -> int | None:
    """Where the first private note begins in Rust: in a comment, or at a heading in a cell of the wrong type."""
    for token in RUST_TOKEN.finditer(code):
        if any(marker_in_line(line, is_code=True) is not None for line in (token[1] or "").splitlines()):
            return token.start()
    return None
