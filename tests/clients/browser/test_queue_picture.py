"""The moving picture of queues, in JupyterLab and in an exported page, against the model's own table of customers."""

import itertools
import json
import subprocess
import sys

import nbformat
import pytest
import test_browser
from offline import exported
from playwright.sync_api import expect

pytestmark = pytest.mark.full(part="kernel")

NAME = "<img src=x> $a_1$ & co"
CELLS = [
    (
        "let queue = Queue::mmc(3.0, 1.0, 2).capacity(5).patience(Distribution::exponential(1.0));\n"
        "let seen = queue.observe(60, 7);\n"
        'println!("{}", json!(["number", "arrival", "wait", "departure"].map(|name| seen.column(name))));'
    ),
    f'queue.animate(20, 7).named("{NAME}")',
    'explore(slider("load", 0.5..=1.5, 1.0).at(1.5), |load| Queue::mm1(load, 1.0).animate(100, 7));',
    (
        'let station = |k: usize| Station::new(&format!("station {k} with a name that is too long for a phone"), Distribution::exponential(1.0), 1 + 10 * k);\n'
        "Queue::mm1(4.0, 1.0).animate(600, 7)\n"
        "    .beside(Balancer::memoryless(0.1, 40).animate(600, 7))\n"
        "    .beside(Network::tandem(4.0, &[0, 1, 2, 3, 4].map(station)).animate(600, 7))"
    ),
]
PICTURE = ".pillars-motion .picture"
# The jobs that are drawn, from the head of the queue backwards, and the numbers that stand with them.
STATE = """picture => {
    const x = job => Number(job.style.transform.match(/[\\d.]+/)[0]);
    const jobs = state => [...picture.querySelectorAll(`.job.${state}[data-site]`)].sort((a, b) => x(b) - x(a)).map(job => Number(job.dataset.job));
    const text = part => picture.querySelector(part).textContent;
    return { waiting: jobs("waiting"), served: jobs("served"), count: text(".count"), now: text(".now"), mean: text(".so-far"), sentence: text(".sentence") };
}"""
LABELS = """picture => [...picture.querySelectorAll("text, .name, .tally, .site, .count, .keys > span, .note, .sentence, .bar > *")]
    .map(label => ({ text: label.textContent, ...label.getBoundingClientRect().toJSON() })).filter(label => label.width && label.height)"""


class QueuePicture(test_browser.Lab):
    def test_queues_play_in_a_notebook_and_in_its_page(self):
        self.write("queues.ipynb", CELLS)
        self.open("queues.ipynb")
        self.page.set_viewport_size({"width": 1440, "height": 3000})
        self.run_all()
        self.save("queues.ipynb")
        notebook = self.folder / "files/queues.ipynb"
        self.customers = list(zip(*json.loads(nbformat.read(notebook, 4).cells[0].outputs[0].text)))
        self.follows_the_run(self.page)
        self.keeps_its_axis(self.page)
        self.choose("Settings", "Theme", "JupyterLab Dark")
        expect(self.page.locator("body")).to_have_attribute("data-jp-theme-light", "false")
        self.assertLess(test_browser.brightness(self.page.locator(PICTURE).first.screenshot()), 80)

        subprocess.run([sys.executable, "-m", "nbconvert", "--to", "html", notebook], check=True, capture_output=True)
        page = exported(self, notebook)
        self.follows_the_run(page)
        self.keeps_its_axis(page)
        for width in (1440, 375):
            self.is_legible(page, width)
        self.rests_off_the_screen(page)

        picture = exported(self, notebook, reduced_motion="reduce").locator(PICTURE).first
        picture.get_by_role("slider").fill("3")
        picture.get_by_role("button", name="One step on").click()
        self.agrees(picture, 4)
        expect(picture.locator(".glides")).to_have_count(0)

        still = exported(self, notebook, java_script_enabled=False)
        expect(still.locator("figure img")).to_have_count(3)
        expect(still.locator("input, button, select")).to_have_count(0)

    def times(self):
        """The time of each step: the arrivals and departures before the arrival of customer 20."""
        end = next(came for number, came, _, _ in self.customers if number == 20)
        return [0, *sorted({time for _, came, _, left in self.customers for time in (came, left) if time < end})]

    def agrees(self, picture, step):
        expect(picture).to_have_attribute("data-step", str(step))
        now, state = self.times()[step], picture.evaluate(STATE)
        present = sorted((number, came + wait) for number, came, wait, left in self.customers if came <= now < left)
        waiting = [number for number, start in present if start > now + 1e-9]
        self.assertEqual(state["waiting"], waiting, step)
        self.assertCountEqual(state["served"], [number for number, _ in present if number not in waiting], step)
        self.assertEqual((state["count"], state["now"]), (f"{len(waiting)} waiting · room for 3", str(len(present))))
        area = sum(min(left, now) - came for _, came, _, left in self.customers if came <= now)
        self.assertAlmostEqual(float(state["mean"]), area / now if now else 0, delta=0.01)
        for number in (number for number, came, _, left in self.customers if now in (came, left)):
            self.assertIn(f"Job {number:.0f} ", state["sentence"])
        expect(picture.get_by_role("slider", name="Step")).to_have_attribute(
            "aria-valuetext", f"step {step} of {len(self.times())}"
        )

    def follows_the_run(self, page):
        picture = page.locator(PICTURE).first
        scrubber = picture.get_by_role("slider", name="Step")
        expect(picture.locator(".name")).to_have_text(NAME)
        expect(picture.locator(".sentence")).to_contain_text("After 1,000,000 arrivals")
        for step in [*range(len(self.times())), 17, 3]:
            scrubber.fill(str(step))
            self.agrees(picture, step)
        picture.get_by_role("button", name="One step on").click()
        self.agrees(picture, 4)
        page.keyboard.press("ArrowLeft")
        self.agrees(picture, 3)

        picture.get_by_role("combobox", name="Speed").select_option("8")
        picture.get_by_role("button", name="Play").click()
        expect(picture).to_have_attribute("data-step", str(len(self.times())))
        picture.get_by_role("button", name="One step back").click()
        self.agrees(picture, len(self.times()) - 1)

    def keeps_its_axis(self, page):
        """A lower load has a formula and a lower curve, on the same axis."""
        picture = page.locator(f".pillars-explored {PICTURE}")
        expect(picture).to_contain_text("λ = 1.5")
        expect(picture).not_to_contain_text("formula")
        top = picture.locator("[data-top]").get_attribute("data-top")
        page.get_by_role("slider", name="load").fill("0")
        expect(picture.locator(".keys")).to_contain_text("formula1")
        expect(picture.locator("[data-top]")).to_have_attribute("data-top", top)

    def is_legible(self, page, width):
        """No label hides another, or leaves its picture."""
        page.set_viewport_size({"width": width, "height": 800})
        expect(page.locator(f"{PICTURE}.narrow")).to_have_count(3 if width < 620 else 0)
        for picture in page.locator(PICTURE).all():
            picture.get_by_role("slider").press("End")
            labels, box = picture.evaluate(LABELS), picture.bounding_box()
            self.assertGreater(len(labels), 20)
            for label in labels:
                self.assertTrue(box["x"] - 1 <= label["left"] and label["right"] <= box["x"] + box["width"] + 1, label)
            for a, b in itertools.combinations(labels, 2):
                shared = [
                    min(a[end], b[end]) - max(a[start], b[start])
                    for start, end in (("left", "right"), ("top", "bottom"))
                ]
                self.assertLess(min(shared), 1, (a, b))

    def rests_off_the_screen(self, page):
        picture = page.locator(PICTURE).first
        picture.get_by_role("combobox", name="Speed").select_option("0.25")
        picture.get_by_role("button", name="Play").click()
        self.assertGreater(page.evaluate("frames_during(10)"), 0)
        page.locator(".note").last.scroll_into_view_if_needed()
        expect(picture).not_to_be_in_viewport()
        # The browser reports within a few frames that the picture is out of sight.
        page.evaluate("frames_during(10)")
        self.assertEqual(page.evaluate("frames_during(10)"), 0)
        expect(picture.get_by_role("button", name="Pause")).to_be_attached()
