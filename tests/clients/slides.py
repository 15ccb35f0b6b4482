"""What the back row sees of exported slides."""

from dataclasses import dataclass
from pathlib import Path

from playwright.sync_api import Browser, Page

SMALLEST = 22  # pixels, on a slide of 1280 by 720

MEASURE = """() => Reveal.getSlides().map(section => {
  const shown = [section, section.parentNode].map(it => [it, it.style.display]);
  shown.forEach(([it]) => it.style.display = 'block');
  const body = section.querySelector('.body');
  const sizes = [...body.querySelectorAll('*:not(sub, sup, svg *, mjx-container *)')]
    .filter(it => it.offsetHeight && [...it.childNodes].some(node => node instanceof Text && node.data.trim()))
    .map(it => parseFloat(getComputedStyle(it).fontSize) * it.currentCSSZoom);
  const pictures = [...body.querySelectorAll('img:not(.pillars-motion *), .jp-Mermaid svg, .pillars-motion')]
    .map(it => it.getBoundingClientRect());
  const slide = {
    title: section.querySelector('header').textContent,
    text: body.innerText,
    code: [...body.querySelectorAll('.highlight pre')].flatMap(pre => pre.querySelector('div')
      ? [...pre.querySelectorAll('div:not(.enclosing)')].map(line => line.textContent) : pre.textContent.split('\\n')),
    notes: section.querySelector('.notes')?.textContent ?? '',
    overflows: body.scrollHeight > body.clientHeight + 1 || body.scrollWidth > body.clientWidth + 1,
    smallest: Math.min(99, ...sizes),
    pictures: pictures.map(it => Math.max(it.width / innerWidth, it.height / innerHeight)),
  };
  shown.forEach(([it, display]) => it.style.display = display);
  return slide;
})"""


@dataclass
class Slide:
    title: str
    text: str
    code: list[str]
    notes: str
    overflows: bool
    smallest: float
    pictures: list[float]  # for each, the part of the slide's width or height that it takes

    def faults(self) -> list[str]:
        found = {
            "overflows": self.overflows,
            "has small text": self.smallest < SMALLEST,
            "is empty": not self.pictures and not self.text.strip(),
            "shows a claim": "✓ holds" in self.text or "= arithmetic" in self.text,
        }
        return [fault for fault, is_found in found.items() if is_found]


def opened(browser: Browser, file: Path, query: str = "") -> Page:
    page = browser.new_page(viewport={"width": 1280, "height": 720})
    page.set_default_timeout(120_000)
    page.goto(file.as_uri() + query)
    page.wait_for_selector(".reveal.ready", state="attached")
    page.evaluate("Reveal.configure({ transition: 'none' })")
    return page


def measured(page: Page) -> list[Slide]:
    return [Slide(**slide) for slide in page.evaluate(MEASURE)]
