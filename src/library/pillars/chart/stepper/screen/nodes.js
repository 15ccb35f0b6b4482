// The cards of nodes and clients, and their places on the stage.
import { button, clamp, colour, html, set } from "../../../display/motion/elements.js";

/** @typedef {import("./film.js").State} State */
/** @typedef {{x: number, y: number, width: number, height: number}} Box its middle and its size */

// The colours of roles: the second that occurs, which is often the leader, gets blue.
const ROLES = [4, 0, 2, 3, 1, 5];
// The least distance between two cards, which leaves room for a message.
const APART = 66;
// The room beside the text of a card.
const PADDING = 16;

const TONES = { Success: "#009e73", Failure: "#e0402f", Unanswered: "#60606c" };

/** @param {State} state */
export function roleColour({ condition, tone, role }) {
  if (condition) return undefined;
  if (tone) return TONES[tone];
  return role === undefined ? undefined : colour(ROLES[role % ROLES.length]);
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
    const heading = html("span", { class: "name" }, name);
    this.element = button({ class: isClient ? "card client" : "card" }, click, heading, this.lines, this.timer);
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
      const words = [this.name, ...texts].filter(Boolean).join(", ");
      set(this.element, { title: words, "data-condition": state.condition, "data-tone": state.tone });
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
    const widths = [measured(condition ?? heading, "bold 14px"), ...facts.map((fact) => measured(fact, "13px"))];
    return widths.filter(Boolean).map((width) => width + 6);
  });
  const timers = states.flatMap((state) => (state.timer ? [measured(state.timer[0], "10.5px")] : []));
  const longest = Math.max(...cards.flat(), ...timers, ...names.map((name) => measured(name, "12px")));
  const width = clamp(longest + PADDING, 76, most);
  const lines = cards.map((widths) => widths.length + widths.filter((it) => it + PADDING > width).length);
  return { width, height: 28 + 17 * Math.max(...lines) + (timers.length ? 19 : 0) };
}

/**
 * Places cards around an ellipse, clockwise. It is made as tall as they need.
 * @param {number} count
 * @param {number} width of the stage
 * @param {{width: number, height: number}} card
 * @returns {Box[]}
 */
export function ring(count, width, card) {
  const turn = (/** @type {number} */ at) => (2 * Math.PI * (at - (count % 2 ? 0 : 0.5))) / count;
  /** @param {number[]} values */
  const stretched = (values) => {
    const [least, most] = [Math.min(...values), Math.max(...values)];
    return values.map((value) => (most - least < 0.01 ? 0.5 : (value - least) / (most - least)));
  };
  const turns = Array.from({ length: count }, (_, at) => turn(at));
  const [across, down] = [stretched(turns.map(Math.sin)), stretched(turns.map((it) => -Math.cos(it)))];
  const room = Math.min(width - card.width - 12, 190 + 70 * count);
  for (let tall = count < 3 ? 70 : 190; ; tall += 10) {
    const boxes = turns.map((_, at) => ({
      x: width / 2 + (across[at] - 0.5) * room,
      y: 5 + card.height / 2 + down[at] * tall,
      ...card,
    }));
    /** @type {(one: Box, other: Box) => boolean} */
    const crowds = (one, other) => {
      const [dx, dy] = [Math.abs(one.x - other.x) - card.width, Math.abs(one.y - other.y) - card.height];
      // Cards in one row come no further apart if the stage grows.
      return Math.abs(one.y - other.y) > 1 && Math.hypot(Math.max(dx, 0), Math.max(dy, 0)) < (count > 6 ? APART / 4 : APART);
    };
    if (tall > 1500 || boxes.every((one) => !boxes.some((other) => crowds(one, other)))) return boxes;
  }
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
