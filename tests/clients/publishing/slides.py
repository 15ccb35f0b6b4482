"""What the back row sees of exported slides."""

from dataclasses import dataclass
from pathlib import Path

from playwright.sync_api import Browser, Page

SMALLEST = 22  # pixels, on a slide of 1280 by 720
SMALLEST_LABEL = 15  # the usual label inside a figure

MEASURE = """() => Reveal.getSlides().map(section => {
  const shown = [section, section.parentNode].map(it => [it, it.style.display]);
  shown.forEach(([it]) => it.style.display = 'block');
  const body = section.querySelector('.body');
  const sizes = [...body.querySelectorAll('*:not(sub, sup, svg *, mjx-container *)')]
    .filter(it => it.offsetHeight && [...it.childNodes].some(node => node instanceof Text && node.data.trim()))
    .map(it => parseFloat(getComputedStyle(it).fontSize) * it.currentCSSZoom);
  const pictures = [...body.querySelectorAll('img:not(.pillars-motion *), .jp-Mermaid svg, [data-film]')];
  const label = it => {
    if (!it.src) return parseFloat(getComputedStyle(it).fontSize);
    const [kind, data] = it.src.split(',');
    const drawing = kind.endsWith('base64') ? atob(data) : decodeURIComponent(data);
    const sizes = [...drawing.matchAll(/font-size[=:]["']?([\\d.]+)/g)].map(found => Number(found[1])).sort((a, b) => a - b);
    const drawnWidth = drawing.match(/viewBox=.0 0 ([\\d.]+)/)?.[1] ?? it.width;
    return (sizes[sizes.length >> 1] ?? 99) * it.width / drawnWidth;
  };
  const slide = {
    title: section.querySelector('header').textContent,
    text: body.innerText,
    code: [...body.querySelectorAll('.highlight pre')].flatMap(pre => pre.querySelector('div')
      ? [...pre.querySelectorAll('div:not(.enclosing)')].map(line => line.textContent) : pre.textContent.split('\\n')),
    notes: section.querySelector('.notes')?.textContent ?? '',
    overflows: body.scrollHeight > body.clientHeight + 1 || body.scrollWidth > body.clientWidth + 1,
    smallest: Math.min(99, ...sizes),
    labels: pictures.map(it => label(it) * it.currentCSSZoom),
    is_title: section.querySelector('header h1') !== null,
    is_continued: section.matches('.continued'),
    has_mistake: section.querySelector('.frame :is(.mistake, [data-mjx-error], .error-icon)') !== null,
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
    labels: list[float]  # for each picture, the size of its usual label
    is_title: bool
    is_continued: bool
    has_mistake: bool

    def faults(self) -> list[str]:
        found = {
            "overflows": self.overflows,
            "has small text": self.smallest < SMALLEST,
            "has a small figure": min(self.labels, default=99) < SMALLEST_LABEL,
            "is empty": not self.is_title and not self.labels and not self.text.strip(),
            "shows a claim": "✓ holds" in self.text or "= arithmetic" in self.text,
            "shows an error": self.has_mistake,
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
