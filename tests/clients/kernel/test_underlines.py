"""The kernel checks a cell while it is typed, and runs nothing for that."""

import os

import pytest
from front_end import ask_for_check, kernel, needed_by, outdated, outputs, underlines
from jupyter_client.blocking import BlockingKernelClient
from nbformat import NotebookNode
from nbformat.v4 import new_code_cell


@pytest.fixture
def client():
    with kernel() as client:
        yield client


def typed(client, *codes):
    cells = [new_code_cell(code, id=f"cell-{at}") for at, code in enumerate(codes)]
    outdated(client, cells)
    return cells


@pytest.mark.parametrize(
    ("code", "marked", "words"),
    [
        ('let n = 1;\nlet text = ("🦀", wait * 10.0);', "*", ".mean"),
        ("10.0 * wait", "*", ".mean"),
        ("wait > 3.0", ">", ".mean"),
        ("for n in range(25, 40):\n    print(n)", ":", "25..40 {"),
        ("if wait.mean > 1.0:\n    wait", ":", "braces"),
        ("print(wait.mean)", "print", "println!"),
        ("threads = 34;", "threads", "let"),
        ("fn half(x: f64) -> f64 { x / 2 }", "/", "as f64"),
        ("let list = [1, 2;", "[", "never closed"),
        ('const N: u8 = 0; const _: () = assert!(N > 0, "Raise N.");', 'assert!(N > 0, "Raise N.")', "Raise N."),
    ],
)
def test_an_error_has_its_place_and_our_advice(client, code, marked, words):
    cells = typed(client, "let wait = Estimate::of(&[1.0, 2.0]);", code)
    error = underlines(client, cells[1])[0]
    (line, start), (_, end) = error["from"], error["to"]
    assert code.splitlines()[line].encode("utf-16-le")[2 * start : 2 * end].decode("utf-16-le") == marked
    assert words in " ".join([error["message"], *error["help"]])


def test_nothing_runs_and_the_session_stays_as_it_was(client, tmp_path):
    first, second = typed(client, "let list = vec![1]; fn two() -> u8 { 2 }", "(list.len(), two())")
    outputs(client, first)
    code = f'drop(list); fn two() -> u8 {{ 3 }} std::fs::write("{tmp_path}/made", "")?;'
    assert underlines(client, typed(client, first.source, code)[1]) == []
    assert outputs(client, typed(client, first.source, second.source)[1]) == "(1, 2)"
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize(
    "codes",
    [
        [":dep absent", "absent::answer()"],
        ["let broken = ;", "broken + 1"],
        ['df!("a" => [1])?'],
        ["use std::fmt::Write;", 'write!(String::new(), "a")'],
        ["let mut list = vec![];", "list.push(1);"],
    ],
)
def test_what_may_be_right_is_not_underlined(client, codes):
    assert underlines(client, typed(client, *codes)[-1]) == []


def test_a_check_without_end_keeps_no_cell_waiting(client):
    endless, quick = typed(client, "#[allow(long_running_const_eval)] const N: u8 = loop {};", "1 + 1")
    ask_for_check(client, endless)
    assert outputs(client, quick) == "2"


def test_an_assignment_in_place_of_a_let_gets_one_message(client):
    outputs(client, *typed(client, "let threads = 25;"))
    shown = outputs(client, *typed(client, "threads = 34;"))
    assert "cannot find value `threads`" in shown and "stale" not in shown


def test_help_names_no_path_of_the_kernels_prelude(client: BlockingKernelClient) -> None:
    (error,) = underlines(client, *typed(client, "let best: Option<u8> = 1;"))
    assert "Some(" in error["help"][0] and "pillars::" not in str(error)


def test_a_type_that_an_edit_has_unsettled_is_not_underlined(client: BlockingKernelClient) -> None:
    def notebook(of: str, last: str = "quorum(n)") -> list[NotebookNode]:
        return typed(client, "let n = 5;", f"fn quorum(n: {of}) -> {of} {{ n / 2 + 1 }}", last)

    assert [outputs(client, cell) for cell in notebook("u32")] == ["", "", "3"]
    (error,) = underlines(client, notebook("usize", "quorum(n) + missing")[-1])
    assert "`missing`" in error["message"]

    cells = notebook("usize")
    assert underlines(client, cells[-1]) == []
    assert needed_by(client, cells[-1]) == [cell.id for cell in cells]
    assert [outputs(client, cell) for cell in cells] == ["", "", "3"]


def test_a_hub_switches_it_off():
    with kernel(env=os.environ | {"PILLARS_UNDERLINE": "0"}) as client:
        assert underlines(client, *typed(client, "1 + 1.0")) == []
