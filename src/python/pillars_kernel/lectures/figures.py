"""Reads the controls and the film of a saved figure, which the library's display/player.rs and motion/mod.rs write."""

import base64
import html
import json
import re
import zlib
from typing import Any

from .mistake import Mistake


def unpacked(text: str) -> Any:
    return json.loads(zlib.decompress(base64.b64decode(text)))


def page_at(page: str, positions: dict[str, str]) -> str:
    """The HTML of a figure with its controls at these positions."""
    if not positions:
        return page
    packed = re.search(r'currentScript\.parentElement,"([\w+/=]+)"', page)
    player = unpacked(packed[1]) if packed else {"controls": []}

    offered = {control["label"]: control["texts"] for control in player["controls"]}
    for label, text in positions.items():
        if text not in offered.get(label, []):
            raise Mistake(f'the figure has no position {label} = {text}; correct "set"')

    at = 0
    for control in player["controls"]:
        texts = control["texts"]
        at = at * len(texts) + texts.index(positions.get(control["label"], texts[control["at"]]))
    # The earliest versions saved a list of frames for each position.
    return str(player["figures"][at] if "figures" in player else player["runs"][at][-1])


def text_of(page: str) -> str:
    """What a screen reader gets of a figure, which for a picture is its description."""
    page = re.sub(r"(?s)\x01.*?\x02|<(script|style|map)\b.*?</\1>", "", page)
    page = re.sub(r'<img\s[^>]*?(?<=\s)alt="([^"]*)"[^>]*>', r" \1 ", page)
    return " ".join(html.unescape(re.sub("<[^>]*>", " ", page)).split())


def drawing_of(page: str) -> str:
    """What a figure shows, without the code of its player: its words, its pictures and its recorded runs."""
    page = re.sub(r'(?s)<(script|style)\b.*?</\1>|<p class="pillars-still".*?</p>', "", page)
    pictures = re.findall(r'(?s)\s(?:src|data-film)="[^"\x01]+"|<svg\b.*?</svg>', page)
    return " ".join([text_of(page), *pictures])


def film_in(page: str) -> Any:
    if packed := re.search(r'data-film="([\w+/=]+)"', page):
        return unpacked(packed[1])
    raise Mistake('the figure is not an animation; remove "step"')
