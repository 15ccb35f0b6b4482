// The cards of nodes and clients, and the links between them.
import { button, clamp, html, set } from "../../../../base/display/motion/elements.js";
import { MEANINGS, hue } from "./colours.js";

/** @typedef {import("./film.js").State} State */
/** @typedef {{x: number, y: number, width: number, height: number}} Box its middle and its size */

// The room beside the text of a card.
const PADDING = 14;

const TONES = { Success: MEANINGS.Right, Failure: MEANINGS.Wrong, Unanswered: MEANINGS.Down, New: MEANINGS.Write, Old: MEANINGS.Stale };

/** @param {State} state */
export function roleColour({ condition, tone, freshness, role }) {
  if (condition) return undefined;
  if (tone) return TONES[tone];
  if (freshness) return freshness === "behind" ? MEANINGS.Stale : MEANINGS.Write;
  return role === undefined ? undefined : hue(role);
}

export class Card {
  /** @type {State | undefined} */
  state;
  /** @type {State | undefined} */
  before;

  /**
   * @param {string} name
   * @param {boolean} isClient
   * @param {(event: MouseEvent) => void} click
   */
  constructor(name, isClient, click) {
    this.name = name;
    this.lines = html("span");
    this.bar = html("i");
    this.timer = html("span", { class: "timer" });
    this.badge = html("span", { class: "badge" });
    this.loss = html("span", { class: "loss" });
    const heading = html("span", { class: "top" }, html("span", { class: "name" }, name), this.badge);
    this.element = button({ class: isClient ? "card client" : "card" }, click, heading, this.lines, this.timer, this.loss);
  }

  /** @param {Box} box */
  place({ x, y, width, height }) {
    const place = { left: x - width / 2, top: y - height / 2, width, height };
    for (const [name, value] of Object.entries(place)) this.element.style.setProperty(name, `${value}px`);
  }

  /**
   * @param {State} state
   * @param {State | undefined} before the state before the step, if the step has changed it
   * @param {number} time
   */
  draw(state, before, time) {
    if (state !== this.state || this.before !== before) {
      [this.state, this.before] = [state, before];
      const was = [before?.heading, ...(before?.facts ?? [])];
      const texts = [state.condition ?? state.heading, ...(state.facts ?? [])];
      const lines = texts.map((text, at) => {
        const isNew = before && !state.condition && !was.includes(text);
        return html(at ? "span" : "b", { class: "said" }, isNew ? html("mark", {}, text ?? "") : (text ?? ""));
      });
      this.lines.replaceChildren(...lines.filter((line) => line.textContent));
      const timer = state.timer?.[0].replace(/^\(\)$/, "") || "timer";
      this.timer.replaceChildren(...(state.timer ? [html("span", { class: "line" }, timer), this.bar] : []));
      this.element.style.setProperty("--role", roleColour(state) ?? "");
      this.badge.textContent = state.freshness ?? "";
      this.loss.textContent = state.hasForgotten ? "↻ lost its memory" : "";
      const words = [this.name, state.freshness, ...texts, state.hasForgotten && "restarted without its memory"].filter(Boolean).join(", ");
      set(this.element, { title: words, "data-condition": state.condition, "data-tone": state.tone, "data-freshness": state.freshness });
    }
    const [, since = 0, due = null] = state.timer ?? [];
    // In a run without time, a timer that never fires has nothing to run down to.
    this.bar.style.opacity = due === null ? "0.2" : "";
    this.bar.style.width = `${100 * (due === null || due <= since ? 1 : clamp((due - time) / (due - since), 0, 1))}%`;
  }
}

/**
 * The size of a card that has room for all these states. A line that is too long for the widest card takes two.
 * @param {State[]} states
 * @param {string[]} names
 * @param {number} most its greatest width
 */
export function cardSize(states, names, most) {
  const pen = html("canvas").getContext("2d");
  /** @type {(text: string | undefined, font: string) => number} */
  const measured = (text = "", font) => {
    if (pen) pen.font = `${font} system-ui, sans-serif`;
    return pen?.measureText(text).width ?? 0;
  };
  // A changed line is marked, which takes 6 pixels.
  const cards = states.map(({ condition, heading, facts = [] }) => {
    const widths = [measured(condition ?? heading, "bold 13px"), ...facts.map((fact) => measured(fact, "12px"))];
    return widths.filter(Boolean).map((width) => width + 6);
  });
  const timers = states.flatMap((state) => (state.timer ? [measured(state.timer[0], "10.5px")] : []));
  const badge = states.some((state) => state.freshness) ? 6 + measured("up to date", "bold 11px") : 0;
  const longest = Math.max(...cards.flat(), ...timers, ...names.map((name) => measured(name, "11.5px") + badge));
  const width = clamp(longest + PADDING, 76, most);
  const lines = cards.map((widths) => widths.length + widths.filter((it) => it + PADDING > width).length);
  return { width, height: 23 + 15 * Math.max(...lines) + (timers.length ? 16 : 0) };
}

/**
 * The line on which messages go from one card to another. Those in the opposite direction pass it on the left.
 * @param {Box} from
 * @param {Box} to
 * @param {number} aside
 */
export function link(from, to, aside = 8) {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
  /** @type {(box: Box, way: number) => number[]} */
  const door = (box, way) => {
    const [x, y] = [-dy * aside, dx * aside];
    const toSide = (box.width / 2 + 3 - Math.sign(way * dx) * x) / Math.abs(dx);
    const toEdge = (box.height / 2 + 3 - Math.sign(way * dy) * y) / Math.abs(dy);
    const far = way * Math.min(toSide, toEdge);
    return [box.x + x + far * dx, box.y + y + far * dy];
  };
  const [start, end] = [door(from, 1), door(to, -1)];
  return {
    length: Math.hypot(end[0] - start[0], end[1] - start[1]),
    /** @param {number} part */
    at: (part) => start.map((value, axis) => value + part * (end[axis] - value)),
  };
}

/** @type {(one: Box, other: Box) => boolean} */
export const overlap = (one, other) =>
  2 * Math.abs(one.x - other.x) < one.width + other.width && 2 * Math.abs(one.y - other.y) < one.height + other.height;
