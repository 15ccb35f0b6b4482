// Where each message is on its link. A place is a part of the link, from 0 at the sender to 1 at the receiver.
import { between } from "../../../../base/display/motion/elements.js";
import { TURN } from "./film.js";

/** @typedef {import("./film.js").Flight} Flight */
/** @typedef {import("./film.js").Run} Run */

// The least distance between two messages on a link, in pixels.
const SPACING = 19;
// Where a message rests that has just been sent, that is about to arrive, and that is lost or waits at a partition.
const [LEFT, NEAR, MIDDLE, BARRED] = [0.26, 0.7, 0.5, 0.36];

export class Traffic {
  /** @type {Map<number, Map<Flight, number>>} */
  known = new Map();

  /**
   * @param {Run} run
   * @param {(flight: Flight, step: number) => number} length of its link after a step, in pixels
   * @param {boolean} isBoard on which a message that never arrives may still be delivered
   */
  constructor(run, length, isBoard) {
    this.run = run;
    // A message from before the film that never arrives has no part in it.
    const isOld = (/** @type {Flight} */ it) => it.sent === 0 && it.end === undefined && run.film.steps[0].time > 0;
    this.flights = run.film.flights.filter((flight) => isBoard || !isOld(flight));
    this.length = length;
    this.isBoard = isBoard;
  }

  /**
   * The messages that are seen after a step, and their places. Of too many on a link, those that end soonest are seen,
   * and then the latest.
   * @param {number} step
   */
  resting(step) {
    const known = this.known.get(step);
    if (known) return known;
    /** @type {Map<string, Flight[]>} */
    const links = new Map();
    for (const flight of this.flights) {
      const { from, to, sent, end = Infinity, isRepeat } = flight;
      if (isRepeat ? end !== step : sent > step || end < step) continue;
      links.set(`${from} ${to}`, [...(links.get(`${from} ${to}`) ?? []), flight]);
    }
    /** @type {Map<Flight, number>} */
    const places = new Map();
    for (const flights of links.values()) {
      const gap = Math.min(0.3, SPACING / this.length(flights[0], step));
      const latest = flights.filter((it) => it.sent === step && it.end !== step).slice(-2);
      flights.sort((one, other) => (one.end ?? 1e9) - (other.end ?? 1e9) || other.sent - one.sent);
      // Two messages are enough to show that some never arrive.
      const others = flights.filter((it, at) => this.isBoard || it.end !== undefined || flights[at - 2]?.end !== undefined || at < 2);
      const seen = [...new Set([...flights.filter((it) => it.end === step), ...latest, ...others])].slice(0, Math.min(5, 0.9 / gap));
      // Equal places go to the older message first, so that it stays ahead.
      seen.sort((one, other) => this.place(other, step, gap) - this.place(one, step, gap) || one.sent - other.sent);
      let ahead = Infinity;
      seen.forEach((flight, at) => {
        const least = (seen.length - at - 0.5) * gap;
        ahead = Math.max(Math.min(this.place(flight, step, gap), ahead - gap), least);
        places.set(flight, ahead);
      });
    }
    this.known.set(step, places);
    return places;
  }

  /**
   * @param {Flight} flight
   * @param {number} step
   * @param {number} gap
   */
  place({ from, to, sent, end, isLost }, step, gap) {
    if (end === step) return isLost ? MIDDLE : 1 - gap;
    const isBarred = this.run.cuts[step].some((cut) => cut[0] === from && cut[1] === to);
    const furthest = isBarred || isLost ? BARRED : NEAR;
    return end === undefined ? LEFT : between(LEFT, furthest, (step - sent) / Math.max(1, end - 1 - sent));
  }

  /**
   * The messages that are seen at a position, and their places. In a step, the messages that cause it move first.
   * @param {number} position
   */
  at(position) {
    const step = Math.ceil(position);
    const [after, part] = [this.resting(step), position - step + 1];
    if (part === 1) return after;
    const before = this.resting(step - 1);
    /** @type {Map<Flight, number>} */
    const places = new Map();
    for (const [flight, place] of after) {
      const isCall = flight.from >= this.run.film.nodes;
      if (flight.sent < step || isCall) places.set(flight, between(before.get(flight) ?? 0, place, part / TURN));
      else if (part > TURN) places.set(flight, between(0, place, (part - TURN) / (1 - TURN)));
    }
    return places;
  }
}
