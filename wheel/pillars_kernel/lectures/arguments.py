"""The arguments of `pillars slides` and `pillars handout`. As a script, it prints their help without any package."""

import argparse
from pathlib import Path


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="pillars")
    commands = parser.add_subparsers(dest="command", required=True)
    slides = commands.add_parser("slides", description="Export saved notebooks as slides, each in one file.")
    handout = commands.add_parser("handout", description="Print saved notebooks as PDF files.")
    for command in (slides, handout):
        command.add_argument("paths", nargs="+", type=Path, metavar="NOTEBOOK|DIR")
        command.add_argument("--output-dir", type=Path, metavar="DIR", help="default: beside each notebook")
    handout.add_argument("--no-solutions", action="store_true", help="omit the solutions")
    handout.set_defaults(private=False, text=False, confirm=False)

    add = slides.add_mutually_exclusive_group().add_argument
    add("--private", action="store_true", help="include the private notes, in NAME.private.slides.html")
    add("--text", action="store_true", help="export nothing, and give each notebook a deck file slides/NAME.md to edit")
    add("--confirm", action="store_true", help="export nothing, and record that the deck file agrees with the notebook")
    return parser.parse_args()


if __name__ == "__main__":
    arguments()
