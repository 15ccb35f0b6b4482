"""The error of a written slide."""


class Mistake(Exception):
    """What is wrong with a slide, and how to mend it."""
