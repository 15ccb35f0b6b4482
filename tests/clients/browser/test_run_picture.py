"""The moving picture of a protocol, in JupyterLab, in an exported page and as a board, against the run's own states."""

import itertools
import json
import re
import subprocess
import sys

import nbformat
import pytest
from election import BROKEN, ELECTION, TWO_LEADERS
from nbconvert import HTMLExporter
from offline import exported
from playwright.sync_api import expect
from test_browser import Lab, brightness

pytestmark = pytest.mark.full(part="kernel")

HOSTILE = "<img src=x> $5 or $6"
SCHEDULE = "\n".join([*TWO_LEADERS[:5], "node 2 misses from node 0: Ask(1)", *TWO_LEADERS[5:]])
CELLS = [
    ELECTION,
    f"""let run = system.replay("{SCHEDULE}");
    fn after(run: Replay) -> impl std::fmt::Display {{
        let losses = run.possible().into_iter().map(|it| it.line).filter(|it| it.contains("misses"));
        let nodes = run.nodes().into_iter().map(|it| (it.is_up, it.label, it.fields));
        json!([nodes.collect::<Vec<_>>(), losses.collect::<Vec<_>>()])
    }}
    (0..=run.steps().len()).for_each(|step| println!("{{}}", after(run.prefix(step))));
    display(&run);""",
    """let faults = Scenario::nodes(5).clients(2).think(40.0).latency(Distribution::deterministic(10.0));
    let traced = faults.isolate(0, 90.0..120.0).until(130.0).settling(1.0).trace(|it| Raft::new(it).led_by(0), 0);
    for change in &traced.0.logs {
        let entry = |it: &LogEntry| format!("term {}{}", it.term, if it.is_committed { ", committed" } else { "" });
        println!("{}", json!([change.time, change.node, change.entries.iter().map(entry).collect::<Vec<_>>()]));
    }
    display(Stepper::of("Raft", &traced).during(0.0..130.0));""",
    f"""let text = "{HOSTILE}";
    let drawn = SpaceTime::of(&[text, "b"]).message(0, 1, 0.0..1.0, text).event(1, 1.0, text);
    explore(slider("delay", 1..=2, 1), |n| Stepper::new(&format!("{{text}} {{n}}"), "ms", &drawn));""",
]
ACROSS_THE_CUT = """data! { struct Alone { value: Option<i64> } }
impl Actor for Alone {
    type Object = RegisterSpec;
    type Message = i64;
    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        let RegisterCall::Write(new) = call else { return cx.refuse(id) };
        cx.to_all(new);
        cx.reply(id, RegisterReply::Written)
    }
    fn on_message(&mut self, _: usize, new: i64, _: &mut Context<Self>) { self.value = Some(new) }
    fn label(&self) -> String { format!("holds {}", RegisterReply::Value(self.value)) }
}
let schedule = "the network cuts off node 2
    node 0 gets request 0 from client 0: write 1
    all messages arrive
    node 1 crashes
    node 1 restarts";
Stepper::of("Across the cut", &System::of(3, |_| Alone { value: None }).replay(schedule))"""
PICTURE = ".pillars-motion .picture"
STATE = """picture => {
    const all = (parent, part, what) => [...parent.querySelectorAll(part)].map(what);
    return {
        cards: all(picture, ".card:not(.client)", card => all(card, ".said", it => it.textContent)),
        flying: all(picture, ".token:is([data-fate=flies], [data-fate=stuck])", it => [it.ariaLabel, it.title]),
        logs: all(picture, ".logs tr", row => all(row, ".entry", it => it.ariaLabel)).slice(1),
    };
}"""
LABELS = """picture => [...picture.querySelectorAll(".card, .label, .legend > span, .logs, .sentence, .bar > *")]
    .filter(it => it.checkVisibility({ visibilityProperty: true }))
    .map(it => ({ text: it.textContent, ...it.getBoundingClientRect().toJSON() }))"""
# Plays a picture to its end, and returns the positions at which it was drawn.
PLAYED = """picture => new Promise(done => {
    const seen = [];
    const look = () => {
        seen.push(picture.dataset.step ?? "between");
        picture.querySelector("[aria-label=Pause]") ? requestAnimationFrame(look) : done(seen);
    };
    picture.querySelector("[aria-label=Play]").click();
    look();
})"""
# VS Code inserts an output as HTML, and then runs a copy of each script at the end of the output's container.
AS_IN_VS_CODE = """html => {
    document.body.innerHTML = `<div>${html}</div>`;
    for (const { textContent } of document.querySelectorAll("script")) {
        document.body.appendChild(Object.assign(document.createElement("script"), { textContent })).remove();
    }
}"""


class RunPicture(Lab):
    def test_runs_play_in_a_notebook_and_in_its_page(self):
        self.write("runs.ipynb", CELLS)
        self.open("runs.ipynb")
        self.page.set_viewport_size({"width": 1440, "height": 3600})
        self.run_all()
        self.save("runs.ipynb")
        notebook = self.folder / "files/runs.ipynb"
        printed = (cell.outputs[0].text.splitlines() for cell in nbformat.read(notebook, 4).cells[1:3])
        self.states, self.logs = ([json.loads(line) for line in lines] for lines in printed)
        self.follows_the_runs(self.page)
        self.choose("Settings", "Theme", "JupyterLab Dark")
        expect(self.page.locator("body")).to_have_attribute("data-jp-theme-light", "false")
        self.assertLess(brightness(self.page.locator(".card").last.screenshot()), 100)

        subprocess.run([sys.executable, "-m", "nbconvert", "--to", "html", notebook], check=True, capture_output=True)
        page = exported(self, notebook)
        self.follows_the_runs(page)
        for width in (1440, 375):
            self.is_legible(page, width)
        self.rests_off_the_screen(page)
        page.emulate_media(media="print")
        expect(page.locator(".pillars-motion figure:visible")).to_have_count(2)

        picture = exported(self, notebook, reduced_motion="reduce").locator(PICTURE).first
        picture.scroll_into_view_if_needed()
        picture.get_by_role("combobox", name="Speed").select_option("8")
        self.assertNotIn("between", picture.evaluate(PLAYED))

        still = exported(self, notebook, java_script_enabled=False)
        expect(still.locator("figure img")).to_have_count(3)
        expect(still.locator("input, button, select")).to_have_count(0)

        page = self.browser.new_page()
        self.addCleanup(page.close)
        page.evaluate(AS_IN_VS_CODE, nbformat.read(notebook, 4).cells[1].outputs[-1].data["text/html"])
        picture = page.locator(PICTURE)
        picture.get_by_role("slider").press("End")
        self.agrees(picture, 11)

    def test_a_picture_is_low_and_shows_groups_and_copies_that_are_behind(self):
        self.write("low.ipynb", [CELLS[2], ACROSS_THE_CUT])
        self.open("low.ipynb")
        self.page.set_viewport_size({"width": 1366, "height": 768})
        self.run_all()
        for cell in self.cells.all():
            cell.scroll_into_view_if_needed()
            picture = cell.locator(PICTURE)
            picture.get_by_role("slider").press("End")
            expect(picture.locator(".said").first).to_be_visible()
            self.assertLessEqual(picture.bounding_box()["height"], 400)

        expect(picture.locator(".island")).to_have_count(2)
        expect(picture.locator(".card:not(.client) .badge")).to_have_text(["up to date", "behind", "behind"])
        expect(picture.locator(".card", has_text="lost its memory")).to_contain_text("node 1")

    def agrees(self, picture, step):
        expect(picture).to_have_attribute("data-step", str(step))
        expect(picture.get_by_role("slider")).to_have_attribute("aria-valuetext", f"step {step} of 11")
        expect(picture.locator(".sentence")).to_have_text(re.compile(r"^[A-Z].*\.$"))
        expect(picture.locator(".said").first).to_be_visible()
        (nodes, losses), shown = self.states[step], picture.evaluate(STATE)
        for (is_up, label, fields), card in zip(nodes, shown["cards"], strict=True):
            # A card leaves out `leads`, which never changes in a node without a label.
            expected = [label] if label else re.sub(r"Some\((\d)\)", r"\1", fields[8:-2]).lower().split(", ")[:2]
            self.assertEqual(card, expected if is_up else ["down", *expected], step)
        links = [(re.search(r"from (node \d) to (node \d)", words), text) for words, text in shown["flying"]]
        if step < 11:  # no step is possible after a failure
            self.assertCountEqual([f"{link[2]} misses from {link[1]}: {text}" for link, text in links], losses, step)

    def follows_the_runs(self, page):
        expect(page.locator(PICTURE)).to_have_count(3)
        picture, raft, hostile = page.locator(PICTURE).all()
        picture.scroll_into_view_if_needed()
        # The picture begins to play when it comes into view.
        picture.get_by_role("slider").press("End")
        self.agrees(picture, 11)
        for step in [*range(12), 7, 3]:
            picture.get_by_role("slider").fill(str(step))
            self.agrees(picture, step)
        picture.get_by_role("button", name="One step on").click()
        self.agrees(picture, 4)
        for key, step in [("ArrowRight", 5), ("ArrowLeft", 4), ("End", 11), ("Home", 0)]:
            page.keyboard.press(key)
            self.agrees(picture, step)
        picture.get_by_role("combobox", name="Speed").select_option("8")
        self.assertIn("between", picture.evaluate(PLAYED))
        self.agrees(picture, 11)
        picture.get_by_role("button", name="Vote 1, from node 1 to node 2, arrives").click()
        expect(picture.get_by_role("dialog")).to_contain_text("Vote(1)")
        page.keyboard.press("Escape")
        expect(picture.get_by_role("dialog")).to_be_hidden()

        sentences = []
        for step in range(1, int(raft.get_by_role("slider").get_attribute("max")) + 1):
            raft.get_by_role("slider").fill(str(step))
            time = float(raft.get_by_role("slider").get_attribute("aria-valuetext").split()[0])
            logs = {node: entries for when, node, entries in self.logs if when < time + 0.05}
            self.assertEqual(raft.evaluate(STATE)["logs"], [logs.get(node, []) for node in range(5)], time)
            sentences.append(raft.locator(".sentence").text_content())
            self.assertEqual(raft.locator(".stage .island").count(), 2 if 90 <= time < 120 else 0, time)
        self.assertTrue(logs and any("The network cuts off node 0." in sentence for sentence in sentences))

        hostile.get_by_role("slider").press("End")
        page.get_by_role("slider", name="delay").fill("1")
        expect(hostile.locator(".title")).to_have_text(f"{HOSTILE} 2")
        expect(hostile.locator(".label")).to_have_text(HOSTILE)
        expect(hostile.locator(".card")).to_have_text([HOSTILE, f"b{HOSTILE}"])

    def is_legible(self, page, width):
        """At no step does a label hide another, or leave its picture."""
        page.set_viewport_size({"width": width, "height": 900})
        expect(page.locator(f"{PICTURE}.narrow")).to_have_count(3 if width < 620 else 0)
        page.evaluate("frames_during(3)")  # the layout follows the width in the next frame
        for picture in page.locator(PICTURE).all():
            for step in range(int(picture.get_by_role("slider").get_attribute("max")) + 1):
                picture.get_by_role("slider").fill(str(step))
                labels, box = picture.evaluate(LABELS), picture.bounding_box()
                self.assertGreater(len(labels), 8)
                for label in labels:
                    self.assertTrue(box["x"] - 1 < label["left"] < label["right"] < box["x"] + box["width"] + 1, label)
                for a, b in itertools.combinations(labels, 2):
                    across = min(a["right"], b["right"]) - max(a["left"], b["left"])
                    self.assertLess(min(across, min(a["bottom"], b["bottom"]) - max(a["top"], b["top"])), 1, (a, b))

    def rests_off_the_screen(self, page):
        picture = page.locator(PICTURE).first
        picture.get_by_role("combobox", name="Speed").select_option("0.25")
        picture.get_by_role("button", name="Play").click()
        self.assertGreater(page.evaluate("frames_during(10)"), 0)
        page.locator(PICTURE).last.locator(".legend").scroll_into_view_if_needed()
        expect(picture).not_to_be_in_viewport()
        # The browser reports within a few frames that the picture is out of sight.
        page.evaluate("frames_during(10)")
        self.assertEqual(page.evaluate("frames_during(10)"), 0)
        expect(picture.get_by_role("button", name="Pause")).to_be_attached()

    def test_the_adversary_elects_two_leaders(self):
        self.write("played.ipynb", [ELECTION, "system.play();", "1"])
        self.open("played.ipynb")
        self.page.set_viewport_size({"width": 1280, "height": 1900})
        self.run_all()
        board = self.page.locator(".pillars-play-board")
        status, picture = board.locator(".pillars-play-status"), board.locator(".picture")
        expect(self.page.locator(".pillars-play-record")).to_be_hidden()

        def rests_at(step):
            expect(picture).to_have_attribute("data-step", str(step))
            expect(picture).to_have_attribute("data-turn", re.compile(r"\d"))

        def take(number, line, node=None):
            rests_at(number - 1)
            if message := re.match(r"(node \d) \w+ from (node \d): (\w+)", line):
                name = f"{message[3]} 1, from {message[2]} to {message[1]}, in flight"
                picture.get_by_role("button", name=name).click()
            else:
                picture.locator(".card", has_text=node or line[:6]).click()
            picture.get_by_role("dialog").get_by_title(line, exact=True).click()
            rests_at(number)

        for number, line in enumerate(TWO_LEADERS, 1):
            take(number, line)
        expect(status).to_contain_text(BROKEN)
        expect(picture.locator(".card", has_text="leader of term 1")).to_have_count(2)

        # In other branches the second vote is lost, or waits at a partition. The first branch is still there.
        picture.get_by_role("button", name="One step back").click()
        take(10, "node 2 misses from node 1: Vote(1)")
        expect(status).to_contain_text("No promise is broken")
        picture.get_by_role("button", name="One step back").click()
        take(10, "the network cuts off node 2", "node 2")
        expect(picture.locator(".stage .island")).to_have_count(2)
        take(11, "the network heals", "node 2")
        picture.get_by_role("button", name="Deliver all").click()
        expect(status).to_contain_text("breaks the promise")
        picture.get_by_role("combobox", name="Branch").select_option(index=0)
        expect(status).to_contain_text(BROKEN)

        board.get_by_text("This run as a test").click()
        board.locator("pre").click()
        self.page.keyboard.press("ControlOrMeta+c")
        self.cells.last.locator(".cm-content").click()
        for key in ("ControlOrMeta+a", "ControlOrMeta+v", "ControlOrMeta+Enter"):
            self.page.keyboard.press(key)
        tested = self.cells.last.locator(".jp-OutputArea")
        expect(tested).to_contain_text("claim failed: This schedule keeps the promise")
        expect(tested).to_contain_text(BROKEN)

        self.save("played.ipynb")
        notebook = nbformat.read(self.folder / "files/played.ipynb", 4)
        notebook.cells = notebook.cells[1:2]
        self.assertIn(f" 10. {TWO_LEADERS[-1]}", notebook.cells[0].outputs[-1].data["text/plain"])
        window = self.browser.new_context(offline=True)
        self.addCleanup(window.close)
        page = window.new_page()
        page.set_content(HTMLExporter().from_notebook_node(notebook)[0])
        expect(page.get_by_text(BROKEN)).to_be_visible()
        expect(page.locator(".card", has_text="leader of term 1")).to_have_count(2)

        # After the page is loaded anew, the game goes on, but the saved run no longer follows it.
        self.page.reload()
        expect(self.page.locator("#jp-main-statusbar")).to_contain_text("Rust (Pillars) | Idle")
        rests_at(10)
        picture.get_by_role("button", name="One step back").click()
        take(10, "node 0 crashes")
        expect(status).to_contain_text("The page was reloaded")
