"""A figure that a cell draws directly with plotters has the outputs of a chart."""

import base64
import pathlib
import struct
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import nbformat
import pytest
from front_end import kernel
from jupyter_client.blocking import BlockingKernelClient
from one_kernel import without_status

DRAWING = '(320, 80), |root| { root.titled("Dice & coins", ("sans-serif", 30))?; Ok(()) }'
FIGURE = f"plotters::prelude::evcxr_figure({DRAWING})"
CHART = 'Chart::new("Waits").line("wait", &[0.5, 0.8], &[1.0, 4.0])'


@pytest.fixture(scope="module")
def client() -> Iterator[BlockingKernelClient]:
    with kernel() as client:
        yield client


def output(client: BlockingKernelClient, code: str) -> dict[str, Any]:
    """The content of a cell's only rich output."""
    messages: list[dict[str, Any]] = []
    reply = client.execute_interactive(code, output_hook=messages.append, timeout=600)["content"]
    assert reply["status"] == "ok", reply
    (content,) = [it["content"] for it in without_status(messages) if "data" in it["content"]]
    return content


@pytest.mark.parametrize(
    "code",
    [
        FIGURE,
        f'{FIGURE}.style("width: 60%")',
        f"{FIGURE}.evcxr_display();",
        f'println!("{{:?}}", {FIGURE});',
        f"display({FIGURE});",
        f'plotters::evcxr::evcxr_figure_with_saving("/dev/null", {DRAWING})',
    ],
)
def test_each_way_to_show_a_figure_gives_the_outputs_of_a_chart(client: BlockingKernelClient, code: str) -> None:
    shown = output(client, code)
    data = shown["data"]
    assert data.keys() == output(client, CHART)["data"].keys()
    assert data["text/plain"] == "A drawing: Dice & coins."

    # A front end removes inline SVG from a notebook that is not trusted, and inverts this class on a dark page.
    assert "<svg" not in data["text/html"]
    assert '<figure class="pillars-figure' in data["text/html"]
    assert '<img alt="A drawing: Dice &amp; coins."' in data["text/html"]

    assert struct.unpack(">II", base64.b64decode(data["image/png"])[16:24]) == (640, 160)
    assert shown["metadata"]["image/png"] == {"width": 320, "height": 80}


def test_other_html_of_a_type_stays_as_it_is(client: BlockingKernelClient) -> None:
    html = '<svg width="9" height="9"><path d="M0 0L9 9"/></svg>'
    shown = output(client, f'println!("EVCXR_BEGIN_CONTENT text/html\\n{{}}\\nEVCXR_END_CONTENT", r#"{html}"#);')
    assert shown["data"] == {"text/html": html, "text/plain": "<text/html>"}


def test_the_usual_latex_of_nbconvert_has_the_picture(tmp_path: pathlib.Path) -> None:
    notebook = tmp_path / "figure.ipynb"
    nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(FIGURE)]), notebook)
    options = ["--execute", "--ExecutePreprocessor.kernel_name=pillars", "--to=latex"]
    subprocess.run([sys.executable, "-m", "nbconvert", *options, notebook], check=True)
    (picture,) = tmp_path.glob("figure_files/*.png")
    assert picture.name in notebook.with_suffix(".tex").read_text()
