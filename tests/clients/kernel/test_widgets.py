"""Sliders, as ipywidgets' front end opens and moves them, and what is left of them in a saved notebook."""
import json
import os
import statistics
import tempfile
import time
from html import unescape

import nbformat
from election import BROKEN, ELECTION, TWO_LEADERS
from nbclient import NotebookClient
from nbconvert import HTMLExporter
from one_kernel import OneKernel

VIEW = "application/vnd.jupyter.widget-view+json"
CHART = """interact(slider("utilization ρ", 0.1..=0.95, 0.05).at(0.8), |load| {
    sweep("customers", &[1.0, 2.0, 4.0, 8.0]).exact("waiting", move |n| load.powf(n)).chart("chance")
});"""


def is_echo(message):
    return message["msg_type"] == "comm_msg" and message["content"]["data"].get("method") == "echo_update"


class Widgets(OneKernel):
    def until_idle(self, request):
        """Without what other windows are told of a move."""
        return [message for message in super().until_idle(request) if not is_echo(message)]

    def tell(self, comm, data):
        return self.send("comm_msg", comm_id=comm, data=data)

    def move(self, comm, **state):
        return self.tell(comm, {"method": "update", "state": state, "buffer_paths": []})

    def show(self, code):
        """Runs a cell; its models by their names, the widget's output and the figure."""
        messages = self.run_cell(code)
        self.assertNotIn("error", [m["msg_type"] for m in messages], messages)
        models = {}
        for opened in (m for m in messages if m["msg_type"] == "comm_open"):
            self.assertEqual((opened["content"]["target_name"], opened["metadata"]), ("jupyter.widget", {"version": "2.1.0"}))
            models[opened["content"]["comm_id"]] = opened["content"]["data"]["state"]
        controls, figure = (m["content"] for m in messages if m["msg_type"] == "display_data")
        # Each model that another names is there, down from the one that is shown.
        shown, names = [controls["data"][VIEW]["model_id"]], {}
        for comm in shown:
            state = models[comm]
            names.setdefault(state["_model_name"], []).append(comm)
            for value in state.values():
                for name in value if isinstance(value, list) else [value]:
                    if isinstance(name, str) and name.startswith("IPY_MODEL_"):
                        shown.append(name.removeprefix("IPY_MODEL_"))
        return names, models, figure

    def test_a_move_draws_the_figure_anew_in_its_place(self):
        names, models, figure = self.show(CHART)
        (slider,) = names["FloatSliderModel"]
        self.assertEqual([models[slider][name] for name in ("min", "max", "value", "description")], [0.1, 0.95, 0.8, "utilization ρ"])
        self.assertIn("utilization ρ = 0.80", figure["data"]["text/html"])
        took = []
        for value in [0.1, 0.15, 0.2, 0.25, 0.3, 0.35, 0.4, 0.45, 0.5]:
            begun = time.perf_counter()
            (update,) = self.until_idle(self.move(slider, value=value))
            took.append(time.perf_counter() - begun)
            self.assertEqual((update["msg_type"], update["content"]["transient"]), ("update_display_data", figure["transient"]))
            self.assertIn(f"utilization ρ = {value:.2f}", update["content"]["data"]["text/plain"])
            self.assertIn("<figure", update["content"]["data"]["text/html"])
        print(f"a chart follows its slider in {1e3 * statistics.median(took):.0f} ms (median of {len(took)})")
        # A page that is loaded anew asks for what it shows.
        (state,) = self.until_idle(self.tell(slider, {"method": "request_state"}))
        self.assertEqual((state["content"]["data"]["method"], state["content"]["data"]["state"]["value"]), ("update", 0.5))

    def test_other_windows_are_told_of_a_move(self):
        (slider,) = self.show(CHART)[0]["FloatSliderModel"]
        told = [m["content"] for m in super().until_idle(self.move(slider, value=0.3)) if is_echo(m)]
        echo = {"method": "echo_update", "state": {"value": 0.3}, "buffer_paths": []}
        self.assertEqual(told, [{"comm_id": slider, "data": echo}])

    def test_what_a_move_measures_is_not_kept_for_another_position(self):
        with tempfile.TemporaryDirectory() as folder:
            names, _, figure = self.show(f"""unsafe {{ std::env::set_var("PILLARS_PARTS", "{folder}") }};
                interact(slider("n", 1..=9u32, 1), |n| {{
                    let measure = |x: f64| Estimate::of(&[x * f64::from(n); 2]);
                    sweep("x", &[1.0]).measured("y", measure).at("y", 1.0)
                }});""")
            kept = os.listdir(folder)
            (slider,) = names["IntSliderModel"]
            (drawn,) = self.until_idle(self.move(slider, value=7))
            self.assertEqual([shown["data"]["text/plain"] for shown in (figure, drawn["content"])], ["n = 1\n1.0", "n = 7\n7.0"])
            self.assertEqual((len(kept), os.listdir(folder)), (1, kept))
            self.run_cell('unsafe { std::env::remove_var("PILLARS_PARTS") };')

    def test_of_many_quick_moves_the_latest_counts(self):
        names, _, _ = self.show("""interact(slider("n", 0..=100, 1), |n| {
            std::thread::sleep(std::time::Duration::from_millis(200));
            n
        });""")
        (slider,) = names["IntSliderModel"]
        moves = [self.move(slider, value=value) for value in range(1, 41)]
        drawn = []
        while True:
            message = self.client.get_iopub_msg(timeout=60)
            if message["msg_type"] == "update_display_data":
                drawn.append(message["content"]["data"]["text/plain"])
            if message["parent_header"].get("msg_id") == moves[-1] and message["content"].get("execution_state") == "idle":
                break
        self.assertEqual(drawn[-1], "n = 40\n40")
        self.assertLess(len(drawn), 10)

    def test_a_closure_that_only_prints_is_told_to_return(self):
        names, _, figure = self.show('interact(slider("n", 0..=9, 1), |n| println!("{n}"));')
        self.assertIn("end it with the value to show", figure["data"]["text/plain"])

    def test_several_controls_and_a_button_that_plays(self):
        names, _, figure = self.show("""interact(
            (slider("servers", 1..=4u32, 1).play(0.5), choice("order", ["first", "last"])),
            |(servers, order)| format!("{servers} {order}"));""")
        (slider,), (play,), (choice,) = (names[name + "Model"] for name in ("IntSlider", "Play", "Dropdown"))
        self.assertEqual(figure["data"]["text/plain"], 'servers = 1, order = first\n"1 first"')
        followed, drawn = self.until_idle(self.move(play, value=2))
        self.assertEqual((followed["content"]["comm_id"], followed["content"]["data"]["state"]), (slider, {"value": 3}))
        self.assertEqual(drawn["content"]["data"]["text/plain"], 'servers = 3, order = first\n"3 first"')
        (drawn,) = self.until_idle(self.move(choice, index=1))
        self.assertEqual(drawn["content"]["data"]["text/plain"], 'servers = 3, order = last\n"3 last"')

    def test_a_panic_is_shown_and_the_end_of_a_slider_is_told(self):
        names, _, _ = self.show("""interact(slider("n", 0..=9, 1), |n| {
            if n == 7 { std::process::abort() }
            assert!(n < 5, "{n} is too much");
            n
        });""")
        (slider,) = names["IntSliderModel"]
        (drawn,) = self.until_idle(self.move(slider, value=6))
        self.assertIn("Panic: 6 is too much", drawn["content"]["data"]["text/plain"])
        (error,) = self.until_idle(self.move(slider, value=7))
        self.assertEqual(error["content"]["ename"], "Crashed")
        # The session is back, without a cell that left no variable: its slider is closed.
        # A page that is loaded anew would wait for an answer of each that is listed.
        self.assertEqual(self.client.comm_info(reply=True, timeout=60)["content"]["comms"], {})
        (closed,) = self.until_idle(self.move(slider, value=4))
        self.assertEqual((closed["msg_type"], closed["content"]["comm_id"]), ("comm_close", slider))

    def test_a_crash_ends_sliders_and_tells_which_variables_they_may_have_changed(self):
        # What runs between the move and the crash, and which variables are named.
        cases = [
            ([], "`shared`"),
            (["let twice = 2 * shared.get();", "let shared = shared.get();", "let latest = *LATEST.lock().unwrap();"],
             "`latest`, `shared`, `twice`"),
        ]
        for cells, changed in cases:
            with self.subTest(cells):
                self.run_cell(":clear")
                self.run_cell("""static LATEST: std::sync::Mutex<i32> = std::sync::Mutex::new(0);
                    let shared = std::rc::Rc::new(std::cell::Cell::new(0)); let mut own = vec![1];""")
                names, _, _ = self.show("""let kept = shared.clone();
                    interact((slider("n", 0..=9, 1), slider("m", 0..=9, 1)), move |(n, m)| {
                        kept.set(n);
                        *LATEST.lock().unwrap() = n;
                        n + m
                    });""")
                first, second = names["IntSliderModel"]
                self.until_idle(self.move(first, value=7))
                for cell in cells:
                    self.run_cell(cell)
                # The second time they are as they were: nobody has moved a slider since.
                for told in (f"; changes by sliders and widgets were not repeated, so these variables may have other values: {changed}", ""):
                    error = self.run_cell("std::process::abort();")[-1]["content"]
                    self.assertRegex(error["evalue"], f"`own`[^;]* computed again, in [^;]*{told}; for this, ")
                # The front end shows the first at 7, and here it would be at 0.
                (closed,) = self.until_idle(self.move(second, value=4))
                self.assertEqual((closed["msg_type"], closed["content"]["comm_id"]), ("comm_close", second))

    def test_where_nobody_looks_on_there_is_the_figure(self):
        cell = nbformat.v4.new_code_cell(CHART)
        notebook = nbformat.v4.new_notebook(cells=[cell])
        NotebookClient(notebook, kernel_name="pillars").execute()
        self.assertNotIn("widgets", notebook.metadata)
        self.assertFalse([output for output in cell.outputs if VIEW in output.data])
        html, _ = HTMLExporter().from_notebook_node(notebook)
        self.assertIn("utilization ρ = 0.80", html)
        self.assertIn("<figure", html)
        # One that a reader has saved has the widget as well; it is left out, for want of its state.
        cell.outputs[0].data[VIEW] = {"version_major": 2, "version_minor": 0, "model_id": "gone"}
        html, _ = HTMLExporter().from_notebook_node(notebook)
        self.assertIn("run this cell to move utilization ρ from 0.10 to 0.95", html)
        self.assertNotIn("gone", html)


class Adversary(OneKernel):
    """The board of `play`, with the models that a front end would have."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.models = {}
        cls.client.execute(ELECTION)

    def follow(self, messages):
        """Keeps the models up to date. Returns the text of the last output, if there is one."""
        text = None
        for message in messages:
            kind, content = message["msg_type"], message["content"]
            self.assertNotEqual(kind, "error", content)
            if kind == "comm_open":
                self.models[content["comm_id"]] = content["data"]["state"]
            elif kind == "comm_msg":
                self.models[content["comm_id"]].update(content["data"]["state"])
            elif kind == "comm_close":
                self.models.pop(content["comm_id"], None)
            else:
                text = content["data"]["text/plain"]
        return text

    def latest(self, part):
        """The comm of a part of the latest board."""
        return [comm for comm, state in self.models.items() if state.get("_dom_classes") == [f"pillars-play-{part}"]][-1]

    def offer(self, line):
        """The move that the picture writes for a step."""
        news = json.loads(unescape(self.models[self.latest("news")]["value"].split('"')[1]))
        return {"turn": news["turn"], "take": [offer["line"] for offer in news["offers"]].index(line)}

    def click(self, move):
        data = {"method": "update", "state": {"value": json.dumps(move)}}
        return self.follow(self.until_idle(self.send("comm_msg", comm_id=self.latest("move"), data=data)))

    def test_clicks_take_their_step_once_and_leave_no_widgets_behind(self):
        self.assertEqual(self.follow(self.run_cell("system.play();")), "✓ No promise is broken.")
        before = len(self.models)
        crash = self.offer("node 1 crashes")
        for line in TWO_LEADERS:
            move = self.offer(line)
            run = self.click(move)
            # A crash is followed by the writes that it has lost.
            self.assertTrue(run.removesuffix("\n     not on the disk: (1, Some(0))").endswith(line), run)
            self.assertIsNone(self.click(move))
        self.assertIn(BROKEN, run)
        self.assertIsNone(self.click(crash))
        self.assertEqual((self.click({"step": 0}), len(self.models)), ("✓ No promise is broken.", before))
        self.assertEqual(self.client.comm_info(reply=True, timeout=60)["content"]["comms"].keys(), self.models.keys())

    def test_old_boards_are_closed_and_a_crash_ends_the_others(self):
        self.follow(self.run_cell("let boards = 20; for _ in 0..boards { system.play() }"))
        self.assertEqual(sum(state["_model_name"] == "AccordionModel" for state in self.models.values()), 12)
        self.assertEqual(self.run_cell("std::process::abort();")[-1]["content"]["ename"], "Crashed")
        self.assertEqual(self.client.comm_info(reply=True, timeout=60)["content"]["comms"], {})
        moves = self.latest("move")
        self.assertIsNone(self.click(self.offer(TWO_LEADERS[0])))
        self.assertNotIn(moves, self.models)
        self.models.clear()

    def test_a_promise_that_panics_leaves_the_game_as_it_was(self):
        self.follow(self.run_cell("""system.clone().invariant("up", |nodes| nodes.get::<Voter>(0).expect("<down>").term < 9).play();"""))
        self.assertIsNone(self.click(self.offer("node 0 crashes")))
        self.assertTrue(any("Panic: &lt;down&gt;" in str(state.get("value")) for state in self.models.values()))
        self.assertEqual(self.click(self.offer("node 1 crashes")), "✓ No promise is broken.\n  1. node 1 crashes")

    def test_where_nobody_looks_on_there_is_the_starting_run(self):
        code = """system.model_check().play(); system.model_check().play();
            system.clone().without(FaultKind::Crash).model_check().play();"""
        request = self.client.execute(code, allow_stdin=False)
        messages = self.until_idle(request)
        self.assertEqual({message["msg_type"] for message in messages}, {"display_data"})
        hint, run, _, again, none = (message["content"]["data"] for message in messages)
        self.assertEqual((hint, run), ({"text/plain": "(run this cell to play the adversary)"}, again))
        self.assertIn("breaks the promise “one leader in a term”", run["text/html"])
        self.assertIn("There is no counterexample to play", none["text/plain"])
