"""Predictions and numerical answers, which static/questions.js checks in the page."""

import html
import json
from typing import Any

from book import BookError


def form(questions: list[Any], place: str) -> str:
    """The form as Markdown. Without scripts it is hidden, and the folded answers remain.

    `place` names the cell in a message."""
    fields = []
    for question in questions:
        if not is_sound(question):
            raise BookError(
                f"{place} has the bad question {json.dumps(question)[:80]}: give it a `name` and a number as its "
                "`answer`, or `choices` of which `answer` is one"
            )
        fields.append(choice(question) if "choices" in question else number(question))
    check = '<button type="submit">Check</button>'
    return f'<form class="book-questions" hidden>{"".join(fields)}{check}</form>'


def is_sound(question: Any) -> bool:
    if not isinstance(question, dict):
        return False
    if "choices" in question:
        return isinstance(question["choices"], list) and question.get("answer") in question["choices"]
    numbers = (question.get("answer"), question.get("within", 0))
    return "name" in question and all(isinstance(it, int | float) for it in numbers)


def choice(question: Any) -> str:
    name = html.escape(str(question.get("name", "Your prediction")))
    # Between empty lines the choices are Markdown, so their formulas are typeset.
    options = "".join(
        f'<label><input type="radio" name="{name}" value="{at}"> {text}</label>'
        for at, text in enumerate(question["shown"])
    )
    right = question["choices"].index(question["answer"])
    return f'<fieldset data-answer="{right}"><legend>{name}</legend>\n\n{options}\n\n<div><output></output></div></fieldset>'


def number(question: Any) -> str:
    field = '<input type="text" inputmode="decimal" autocomplete="off" size="10">'
    key = f'data-answer="{question["answer"]}" data-within="{question.get("within", 0)}"'
    return f"<div {key}><label>{html.escape(str(question['name']))} {field}</label><output></output></div>"
