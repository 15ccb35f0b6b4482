"""The error of a written slide, or of a number that is tied to the run."""


class Mistake(Exception):
    """What is wrong with a slide or a tie, and how to fix it."""
