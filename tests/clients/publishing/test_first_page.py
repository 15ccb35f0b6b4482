"""The text with which a lecturer's site begins."""

import re
import sys

from programs import ROOT

sys.path.insert(0, str(ROOT))

from book.contents import Course
from book.first_page import EARLIER_MANUAL, introduction


def test_the_first_page_has_her_text_without_the_earlier_manual(tmp_path):
    manual = re.sub(r"(?m)^(## .*)", r"\1\n", EARLIER_MANUAL.read_text()).replace(". ", ".\n")
    own = "Welcome.\n\n| week | topic |\n|---|---|\n| 1 | queues |"
    text = introduction(Course(tmp_path, "Systems", "Ada", f"\n{own}\n\n{manual}Bring a laptop.", None))
    assert re.sub(r"\n{2,}", "\n\n", text) == f"{own}\n\nBring a laptop."
