// The logs of all nodes in one grid, so that equal indexes stand above each other.
import { html } from "../../../../base/display/motion/elements.js";
import { hue } from "./colours.js";

/** @typedef {import("./film.js").State} State */

// The width of a column, and the room for the names, in pixels.
const [COLUMN, NAMES] = [27, 84];

/** @param {State | undefined} state */
const logLength = (state) => (state?.log ? state.log.skipped + state.log.entries.length : 0);

/**
 * The box of the entry with an index, which counts from 0.
 * @param {State} state
 * @param {State | undefined} before
 * @param {number} index
 * @param {boolean} isMissed whether to point out that the node lacks the entry
 */
function entryBox(state, before, index, isMissed) {
  const { skipped = 0, compacted = 0, entries = [] } = state.log ?? {};
  const gap = () => html("span", { class: "entry missed", role: "img", "aria-label": "lacks this committed entry" }, "!");
  if (index >= logLength(state)) return html("td", {}, ...(isMissed ? [gap()] : []));
  if (index < skipped) return html("td", {}, html("span", { class: "entry old" }, index < compacted ? "s" : "…"));
  const [term, isCommitted] = entries[index - skipped];
  const isNew = before && String(before.log?.entries[index - before.log.skipped]) !== String([term, isCommitted]);
  const box = html("span", { class: "entry", role: "img", "data-committed": isCommitted, "data-new": isNew }, term);
  box.ariaLabel = `term ${term}${isCommitted ? ", committed" : ""}`;
  box.style.setProperty("--term", hue(Number(term.slice(-6))));
  return html("td", {}, box);
}

export class Logs {
  step = -1;
  columns = 0;

  /** @param {import("./film.js").Run} run */
  constructor(run) {
    this.run = run;
    this.lanes = [...run.film.lanes.keys()].filter((lane) => lane < run.film.nodes);
    this.longest = run.states.reduce((most, states) => Math.max(most, ...states.map(logLength)), 0);
    this.hasSnapshots = run.states.some((states) => states.some((state) => state.log?.compacted));
    this.element = html("table", { class: "logs", "aria-label": "The logs", hidden: this.longest === 0 });
  }

  /** @param {number} width */
  layout(width) {
    this.columns = Math.min(Math.max(this.longest, 6), Math.floor((width - NAMES) / COLUMN));
    this.step = -1;
  }

  /** @param {number} step */
  draw(step) {
    if (step === this.step || this.longest === 0) return;
    this.step = step;
    const [states, before] = [this.run.states[step], this.run.states[step - 1]];
    const first = Math.max(0, Math.max(...states.map(logLength)) - this.columns);
    const indexes = Array.from({ length: this.columns }, (_, at) => first + at);
    const heads = indexes.map((index) => html("th", { scope: "col" }, String(index + 1)));
    const rows = this.lanes.map((lane) => {
      const length = logLength(states[lane]);
      const isBehind = first > 0 && length <= first;
      const boxes = isBehind
        ? [html("td", { colspan: this.columns, class: "behind" }, `ends at index ${length}`)]
        : indexes.map((index) => entryBox(states[lane], before?.[lane], index, index < this.owed(step, lane)));
      return html("tr", {}, html("th", { scope: "row" }, this.run.film.lanes[lane]), ...boxes);
    });
    this.element.replaceChildren(html("tr", {}, html("th", { scope: "row" }, "log index"), ...heads), ...rows);
  }

  /**
   * How many entries some node knows to be committed, if this node breaks a promise in this step. Otherwise 0.
   * @param {number} step
   * @param {number} lane
   */
  owed(step, lane) {
    const { isAlarm, lanes } = this.run.film.steps[step];
    const committed = this.run.states[step].map(({ log }) => (log ? log.skipped + log.entries.findLastIndex((it) => it[1]) + 1 : 0));
    return isAlarm && lanes?.includes(lane) ? Math.max(...committed) : 0;
  }

  legend() {
    const isMissed = this.lanes.some((lane) => logLength(this.run.states[this.run.last][lane]) < this.owed(this.run.last, lane));
    /** @type {(attributes: Record<string, string | boolean>, text: string, words: string) => HTMLElement} */
    const key = (attributes, text, words) => html("span", {}, html("span", attributes, text), words);
    if (this.longest === 0) return [];
    return [
      key({ class: "entry" }, "2", "entry of term 2"),
      key({ class: "entry", "data-committed": true }, "2", "known to be committed"),
      ...(isMissed ? [key({ class: "entry missed" }, "!", "committed, but missing here")] : []),
      ...(this.hasSnapshots ? [key({ class: "entry old" }, "s", "in a snapshot")] : []),
    ];
  }
}
