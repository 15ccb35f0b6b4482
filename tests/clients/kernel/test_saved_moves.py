"""Moves return from a cell's metadata, and neither a check nor a published course sees them."""

import html
import json
import os
import subprocess
import tempfile
import uuid
from pathlib import Path
from typing import Any

import nbformat
from election import BROKEN, ELECTION, TWO_LEADERS
from nbformat.v4 import new_code_cell, new_notebook, new_output
from one_kernel import OneKernel
from programs import pillars, rendition

BOARD = f"{ELECTION}\nsystem.play();"
QUEUE = 'LiveView::of_queue("shop", &Queue::mm1(0.5, 1.0), 20.0, 1)'
SLIDER = 'interact(slider("n", 1..=9, 1), |n| n * 11);'
BAIT = "<img src=x onerror=alert(1)>"

Json = dict[str, Any]


def entry(lines: list[str], opening: list[str] | None = None) -> Json:
    return {"lines": lines, "opening": opening or [], "version": 1}


class SavedMoves(OneKernel):
    def run_saved(self, code: str, moves: object = None, cell: str = "") -> None:
        """Runs a cell as JupyterLab does. The kernel has never seen it, unless `cell` gives its id."""
        self.cell = cell or uuid.uuid4().hex
        self.models: dict[str, Json] = {}
        self.outputs: list[Any] = []
        metadata = {"cellId": self.cell} | ({"pillars_state": {"moves": moves}} if moves else {})
        request = self.client.session.msg("execute_request", {"code": code, "allow_stdin": True}, metadata=metadata)
        self.client.shell_channel.send(request)
        self.follow(request["header"]["msg_id"])

    def follow(self, request: str) -> None:
        for message in self.until_idle(request):
            kind, content = message["msg_type"], message["content"]
            assert kind != "error", content
            if kind in ("comm_open", "comm_msg"):
                self.models.setdefault(content["comm_id"], {}).update(content["data"]["state"])
            elif kind == "stream":
                self.outputs.append(new_output("stream", name=content["name"], text=content["text"]))
            elif kind in ("display_data", "update_display_data"):
                earlier = self.outputs if kind == "display_data" else self.outputs[:-1]
                self.outputs = [*earlier, new_output("display_data", content["data"], metadata=content["metadata"])]

    def tell(self, model: str, data: Json) -> None:
        (comm,) = (comm for comm, state in self.models.items() if state["_model_name"] == model)
        self.follow(self.send("comm_msg", comm_id=comm, data=data))

    def write(self, move: Json) -> None:
        self.tell("TextModel", {"method": "update", "state": {"value": json.dumps(move)}})

    def widget(self, part: str) -> str:
        (state,) = (it for it in self.models.values() if it.get("_dom_classes") == [f"pillars-play-{part}"])
        return str(state["value"])

    def script(self) -> Any:
        return json.loads(html.unescape(self.widget("news").split('"')[1]))["film"]["script"]

    def reported(self) -> Any:
        return self.outputs[-1].metadata.pillars_moves.entry

    def test_a_board_repeats_its_saved_moves_until_it_starts_afresh(self) -> None:
        saved = {"board 1": entry(TWO_LEADERS)}
        self.run_saved(BOARD, saved)
        assert BROKEN in self.widget("status") and self.reported() == saved["board 1"]

        self.tell("ButtonModel", {"method": "custom", "content": {"event": "click"}})
        assert "No promise is broken" in self.widget("status") and self.reported() is None

        # Without the extension, the notebook goes on sending the old moves.
        self.write({"take": 0, "turn": 1})
        newer = self.reported()
        self.run_saved(BOARD, saved, self.cell)
        assert len(newer["lines"]) == 1 and self.reported() == newer

    def test_impossible_moves_are_named_as_text_and_stay_saved(self) -> None:
        lines = [TWO_LEADERS[0], "node 7 <b>crashes</b>", TWO_LEADERS[1]]
        self.run_saved(BOARD, {"board 1": entry(lines)})
        assert "“node 7 &lt;b&gt;crashes&lt;/b&gt;”, is not possible here" in self.widget("status")
        assert self.outputs[-1].data["text/plain"].endswith(f"1. {lines[0]}")
        assert self.reported() == entry(lines)

        unfit = ["at 30: servers 3", BAIT, "at 1: load 1000000000", "at 2: load 2\nat 3: load 2"]
        self.run_saved(f"{QUEUE}.play();", {"live view 1": entry(["at 5: servers 2", *unfit])})
        assert self.script() == ["at 5: servers 2"]
        assert "4 of your interventions, such as “at 30: servers 3”" in self.widget("status")
        self.write({"session": "at 6: load 2"})
        assert self.reported() == entry(["at 6: load 2", *unfit])

        self.run_saved(f"{QUEUE.replace('20.0', '40.0')}.play();", {"live view 1": self.reported()}, self.cell)
        assert self.script() == ["at 6: load 2", "at 30: servers 3"]

    def test_only_the_readers_changes_are_repeated_when_the_cell_has_other_interventions(self) -> None:
        saved = entry(["at 2: load 2", "at 9: servers 2"], opening=["at 1: servers 3", "at 2: load 2"])
        self.run_saved(f'{QUEUE}.replay("at 1: servers 3\\nat 2: load 1.5").play();', {"live view 1": saved})
        assert self.script() == ["at 2: load 1.5", "at 9: servers 2"]

    def test_damaged_moves_never_keep_a_board_from_opening(self) -> None:
        for damaged in [7, {"lines": [1]}, entry(TWO_LEADERS) | {"version": 2}, entry(["x"] * 301)]:
            self.run_saved(BOARD, {"board 1": damaged})
            assert "cannot be read" in self.widget("status"), damaged

        self.run_saved(BOARD, {"board 1": entry(["x" * 2**20])})
        assert "more than 1 MB" in self.outputs[0].text and "No promise is broken" in self.widget("status")

    def test_the_check_and_the_handed_out_notebook_have_the_unplayed_outputs(self) -> None:
        cells, unplayed = [], []
        for code, model, value in [
            (BOARD, "TextModel", json.dumps({"take": 0, "turn": 0})),
            (f"{QUEUE}.play();", "TextModel", json.dumps({"session": "at 5: servers 2"})),
            (SLIDER, "IntSliderModel", 5),
        ]:
            self.run_saved(code)
            unplayed.append(self.outputs)
            self.tell(model, {"method": "update", "state": {"value": value}})
            assert self.outputs[-1].data != unplayed[-1][-1].data
            state = {"moves": {"board 1": entry(TWO_LEADERS)}, "answers": {"0": 1}}
            cells.append(new_code_cell(code, outputs=self.outputs, metadata={"pillars_state": state}))

        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "played.ipynb")
            command = [os.environ["PILLARS_PROGRAM"], "check", "--jobs", "1", str(path)]
            # The check wants the versions of the compiler and the library, which `accept` records.
            nbformat.write(new_notebook(cells=[new_code_cell("1")]), path)
            pillars("accept", path)
            versions = nbformat.read(path, 4).metadata

            nbformat.write(new_notebook(cells=cells, metadata=versions), path)
            ran = subprocess.run(command, capture_output=True, text=True, check=False)
            assert ran.returncode == 0, ran.stderr

            rendition(form="site", paths=[path], folder=path.parent / "public")
            public = next(path.parent.glob("public/**/*.ipynb")).read_text()
            assert [cell.outputs for cell in nbformat.reads(public, 4).cells] == unplayed
            assert "pillars_state" not in public

            # The check still notices a changed result in a cell that was played with.
            cells[1].source = cells[1].source.replace("0.5", "0.6")
            nbformat.write(new_notebook(cells=cells, metadata=versions), path)
            ran = subprocess.run(command, capture_output=True, text=True, check=False)
            assert ran.returncode == 1 and "the output has changed" in ran.stderr, ran.stderr
