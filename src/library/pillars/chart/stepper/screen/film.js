// The film of a run, as json.rs writes it. Values that are empty or false are left out.
import { between, shape, svg } from "../../../../base/display/motion/elements.js";
import { hue } from "./colours.js";

/** @typedef {import("./colours.js").Meaning} Meaning */

/**
 * @typedef {object} Film
 * @property {string} title
 * @property {string} unit of time; empty if the times are the numbers of steps
 * @property {string[]} lanes the names of the nodes, and then those of the clients
 * @property {number} nodes how many lanes are nodes
 * @property {Step[]} steps the first is the start
 * @property {Flight[]} flights
 * @property {string[]} kinds the names of the kinds of message
 * @property {(Meaning | null)[]} meanings of the kinds, if they belong to reads or writes
 * @property {string[]} notes what is left out
 * @property {number} opensAt
 *
 * @typedef {object} Step
 * @property {number} time
 * @property {string} clock the time as text
 * @property {[number, State][]} [states] the lanes that change, each with its new state
 * @property {{links: [number, number][]}} [cut] the links that are cut from here on
 * @property {Highlight[]} [highlights] the sets that are seen from here on
 * @property {Pick<State, "freshness" | "hasForgotten">[]} [badges] those of all nodes from here on
 * @property {string} [sentence]
 * @property {string} [event] what happens, in a few words
 * @property {number} [kind] of the message in the event
 * @property {string} [result] what comes of it
 * @property {number[]} [lanes] in which it happens
 * @property {string[]} [details]
 * @property {boolean} [isAlarm]
 * @property {boolean} [isCause] whether it explains the failure
 *
 * @typedef {{lanes: number[], meaning: Meaning | null, colour: number, words: string}} Highlight
 *
 * @typedef {object} State
 * @property {string} [heading]
 * @property {string[]} [facts]
 * @property {number} [role] the number of its colour
 * @property {"Success" | "Failure" | "Unanswered" | "New" | "Old"} [tone]
 * @property {string} [freshness] "up to date" or "behind"
 * @property {boolean} [hasForgotten] whether it has restarted without its memory
 * @property {string} [condition] such as "down"
 * @property {{skipped: number, compacted: number, entries: [string, boolean][]}} [log] terms, and whether committed
 * @property {[string, number, number | null]} [timer] its text, and when it was set and is due
 * @property {string[]} [fields]
 *
 * @typedef {object} Flight a message, a call or an answer
 * @property {number} from
 * @property {number} to
 * @property {number} sent a step
 * @property {number} [end] the step in which it arrives or is lost
 * @property {boolean} [isLost]
 * @property {boolean} [isRepeat]
 * @property {number} [kind] calls and answers have none
 * @property {string} [label]
 * @property {string} [text]
 */

// The part of a step after which its cause has reached the node. The effects take the rest.
export const TURN = 0.6;

// A film, with the states and the partition after each step.
export class Run {
  /** @param {Film} film */
  constructor(film) {
    this.film = film;
    this.last = film.steps.length - 1;
    /** @type {State[][]} */
    this.states = [];
    /** @type {[number, number][][]} */
    this.cuts = [];
    /** @type {Highlight[][]} */
    this.highlights = [];
    /** @type {State[]} */
    const own = [];
    /** @type {Step["badges"]} */
    let badges;
    for (const step of film.steps) {
      const states = [...(this.states.at(-1) ?? [])];
      for (const [lane, state] of step.states ?? []) own[lane] = state;
      badges = step.badges ?? badges;
      const changed = [...(step.states ?? []).map(([lane]) => lane), ...(step.badges ?? []).keys()];
      for (const lane of changed) states[lane] = { ...own[lane], ...badges?.[lane] };
      this.states.push(states);
      this.highlights.push(step.highlights ?? this.highlights.at(-1) ?? []);
      this.cuts.push(step.cut?.links ?? this.cuts.at(-1) ?? []);
    }
    this.hasCauses = film.steps.some((step) => step.isCause);
  }

  /**
   * The step whose states are seen at a position.
   * @param {number} position
   */
  seen(position) {
    return Math.floor(position + 1 - TURN);
  }

  /** @param {number} position */
  time(position) {
    const [before, after] = [Math.floor(position), Math.ceil(position)].map((step) => this.film.steps[step].time);
    return between(before, after, (position % 1) / TURN);
  }

  /** @param {number | undefined} kind */
  ink(kind) {
    return kind === undefined ? "currentColor" : hue(kind, this.film.meanings[kind]);
  }

  /**
   * The sign of a kind of message. That of a call or an answer is a ring.
   * @param {number | undefined} kind
   */
  sign(kind) {
    const look = kind === undefined ? { fill: "var(--paper)", stroke: "currentColor", "stroke-width": 2 } : { fill: this.ink(kind) };
    return svg("svg", { viewBox: "-7 -7 14 14", class: "sign", "aria-hidden": true }, svg("path", { d: shape(kind ?? 0), ...look }));
  }
}

/**
 * A line with an arrowhead, or with a cross for a message that is lost.
 * @param {number[]} from
 * @param {number[]} to
 * @param {"head" | "cross" | "none"} end
 */
export function arrow([x, y], [toX, toY], end) {
  const length = Math.hypot(toX - x, toY - y) || 1;
  const [dx, dy] = [(toX - x) / length, (toY - y) / length];
  const ends = {
    head: `m${-7 * dx - 3.5 * dy} ${3.5 * dx - 7 * dy}L${toX} ${toY}l${3.5 * dy - 7 * dx} ${-7 * dy - 3.5 * dx}`,
    cross: "m-4-4l8 8m0-8l-8 8",
    none: "",
  };
  return `M${x} ${y}L${toX} ${toY}${ends[end]}`;
}
