"""`pillars check` explains an output that was played with and then saved by an earlier release."""

import json
import os
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import nbformat
from election import ELECTION
from nbformat.v4 import new_code_cell, new_notebook, new_output
from one_kernel import OneKernel
from programs import pillars

VIEW = 'LiveView::of_queue("one server", &Queue::mm1(0.5, 1.0), 20.0, 1)'
PLAYED = "somebody has played with this view"

Message = dict[str, Any]


def outputs_of(messages: list[Message]) -> list[nbformat.NotebookNode]:
    """What JupyterLab saved when outputs did not yet carry their unplayed form.

    An update always concerns the last output here."""
    outputs = []
    for message in messages:
        if message["msg_type"] == "update_display_data":
            outputs.pop()
        if message["msg_type"] in ("display_data", "update_display_data"):
            outputs.append(new_output("display_data", message["content"]["data"]))
    return outputs


class Played(OneKernel):
    def play(self, code: str, model: str, value: object) -> list[Message]:
        """Runs a cell, and gives a new value to its widget with this model."""
        messages = self.run_cell(code)
        opened = [it["content"] for it in messages if it["msg_type"] == "comm_open"]
        (comm,) = (it["comm_id"] for it in opened if it["data"]["state"]["_model_name"] == model)
        update = {"method": "update", "state": {"value": value}, "buffer_paths": []}
        return messages + self.until_idle(self.send("comm_msg", comm_id=comm, data=update))

    def report(self, code: str, messages: list[Message]) -> str:
        """The report of a check that must fail. If it blames the reader, the cure that it names must work."""
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "played.ipynb")
            nbformat.write(new_notebook(cells=[new_code_cell(code, outputs=outputs_of(messages))]), path)
            command = [os.environ["PILLARS_PROGRAM"], "check", path]
            ran = subprocess.run(command, capture_output=True, text=True, check=False)
            assert ran.returncode == 1 and "the output has changed" in ran.stderr, ran.stderr
            if "somebody" in ran.stderr:
                pillars("accept", path)
                pillars("check", path)
        return ran.stderr

    def test_a_live_view(self) -> None:
        code = f"{VIEW}.play();"
        report = self.report(code, self.play(code, "TextModel", json.dumps({"session": "at 5: servers 2"})))
        assert f"{PLAYED} before it was saved (the saved run has the extra move “at 5: servers 2”)" in report
        assert "Panel" not in report

    def test_a_board_also_when_it_has_repeated_the_moves(self) -> None:
        code = f'{ELECTION}\nsystem.goal("nothing", |_, _| false).play();'
        report = self.report(code, self.play(code, "TextModel", json.dumps({"take": 0, "turn": 0})))
        assert f"{PLAYED} before it was saved (the saved run has the extra move “Node 0 " in report

        assert f"{PLAYED}, or its cell now makes fewer moves" in self.report(code, self.run_cell(code))

    def test_a_slider(self) -> None:
        code = 'interact(slider("n", 1..=9, 1), |n| n * 11);'
        report = self.report(code, self.play(code, "IntSliderModel", 5))
        assert "somebody has played with the controls" in report
        assert "saved at n = 5, but starts at n = 1" in report

    def test_a_changed_result_is_not_blamed_on_the_reader(self) -> None:
        view = f'{VIEW}.replay("at 5: servers 2").play();'
        slider = 'interact(slider("n", 1..=9, 1), |n| n * 11);'
        for code, old, new in [(view, "0.5", "0.6"), (view, "servers 2", "servers 3"), (slider, "11", "12")]:
            report = self.report(code.replace(old, new), self.run_cell(code))
            assert "somebody" not in report and "\n    +" in report, report
