// What the picture leaves out until the reader asks: the whole text of a message, and all fields of the nodes.
import { button, clamp, html } from "../../../../base/display/motion/elements.js";

/** @typedef {import("./film.js").Run} Run */

/** @param {string} text */
export const codeLine = (text) => html("div", { class: "code" }, text);

/**
 * The fields of a node after a step. Those that the step has changed are marked.
 * @param {Run} run
 * @param {number} lane
 * @param {number} step
 */
export function fieldLines(run, lane, step) {
  const { fields, heading, facts = [] } = run.states[step][lane];
  const before = run.states[step - 1]?.[lane].fields;
  const lines = fields ?? [heading ?? "", ...facts].filter(Boolean);
  return lines.map((line) => html("div", { class: "code" }, before && !before.includes(line) ? html("mark", {}, line) : line));
}

// A small window beside what the reader has clicked.
export class Popup {
  /** @type {HTMLElement | undefined} */
  anchor;

  /** @param {HTMLElement} parent */
  constructor(parent) {
    this.parent = parent;
    this.element = html("div", { class: "popup", role: "dialog", hidden: true });
    parent.append(this.element);
    parent.addEventListener("keydown", (event) => event.key === "Escape" && this.close());
    parent.addEventListener("pointerdown", (event) => {
      if (!event.composedPath().some((it) => it === this.element || it === this.anchor)) this.close();
    });
  }

  /**
   * @param {HTMLElement} anchor
   * @param {string} title
   * @param {HTMLElement[]} parts
   */
  open(anchor, title, parts) {
    const close = button({ class: "close", "aria-label": "Close" }, () => this.close(), "×");
    this.element.replaceChildren(html("b", { class: "line" }, title), ...parts, close);
    Object.assign(this.element, { hidden: false, ariaLabel: title });
    this.anchor = anchor;
    const [around, at] = [this.parent, anchor].map((it) => it.getBoundingClientRect());
    // A slide is scaled.
    const scale = this.parent.offsetWidth / around.width;
    const [x, below, above] = [at.x + at.width / 2 - around.x, at.bottom - around.y, at.y - around.y].map((it) => it * scale);
    const { offsetWidth: width, offsetHeight: height } = this.element;
    const top = below + height > this.parent.offsetHeight ? Math.max(above - height - 2, 0) : below + 2;
    this.element.style.cssText = `left:${clamp(x - width / 2, 0, this.parent.offsetWidth - width)}px;top:${top}px`;
    this.element.querySelector("button")?.focus({ preventScroll: true });
  }

  close() {
    if (!this.anchor) return;
    if (this.element.matches(":focus-within")) this.anchor.focus({ preventScroll: true });
    [this.element.hidden, this.anchor] = [true, undefined];
  }
}

// The fold with all that is known of a step.
export class Details {
  step = -1;
  // The step that the fold is filled for.
  filled = -1;

  /**
   * @param {Run} run
   * @param {boolean} isOpen
   */
  constructor(run, isOpen) {
    this.run = run;
    this.body = html("div");
    const hasFields = run.states[0].some((state) => state.fields);
    const summary = html("summary", {}, "This step and all fields");
    this.element = html("details", { class: "details", open: isOpen, hidden: !hasFields }, summary, this.body);
    this.element.ontoggle = () => this.draw(this.step);
  }

  /** @param {number} step */
  draw(step) {
    this.step = step;
    if (!this.element.open || step === this.filled) return;
    this.filled = step;
    const { lanes, nodes, steps } = this.run.film;
    const cards = lanes.slice(0, nodes).map((name, lane) => html("div", {}, html("b", {}, name), ...fieldLines(this.run, lane, step)));
    this.body.replaceChildren(...(steps[step].details ?? []).map(codeLine), html("div", { class: "fields" }, ...cards));
  }
}
