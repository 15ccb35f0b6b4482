// Where the stations of a run stand, and the places that they have for jobs, in pixels.
import { clamp } from "../../display/motion/elements.js";

/**
 * @typedef {{ x: number, y: number, size: number }} Place the size is 1 for a job that shows its number
 * @typedef {{ x: number, y: number, width: number, height: number }} Box
 */

/**
 * @typedef {object} Line places from right to left: some large ones, and then small ones in several rows
 * @property {Box} box
 * @property {number} length the number of places
 * @property {(index: number) => Place} place
 * @property {Place} beyond where the jobs are counted for which there is no place
 */

/**
 * @typedef {object} Row a station
 * @property {number} top where its label is
 * @property {number} y its middle
 * @property {Line} [queue]
 * @property {Line} [pool] the jobs in service, if the servers are not drawn one by one
 * @property {Place[]} seats
 */

// The distance between large jobs, between small jobs, and between servers.
const LARGE = 25;
const TINY = 7;
const SEAT = 32;
// The room for a label, for a job that comes or goes, and for the count of jobs without a place.
const LABEL = 22;
export const DOOR = 28;
const COUNT = 38;
// The width of a dispatcher's box, and where its lines end and the queues behind it begin.
export const BALANCER = 62;
export const FAN = 92;
const BEHIND = FAN + 20;
// With more servers than this, a dispatcher has thin rows.
const MOST_ROWS = 12;
// A server's number is taller than a thin row, so the first such row keeps this distance from the label above it.
const OVERHANG = 6;

/**
 * A line is the same for every run, so that a longer queue always looks longer.
 * @param {Box} box
 * @param {number} share the part of the line that has large places
 * @param {number | null} room the most jobs that it ever holds
 * @returns {Line}
 */
function lineIn(box, share, room = null) {
  const [right, y] = [box.x + box.width - 2, box.y + box.height / 2];
  const fits = room !== null && share > 0 && room * LARGE + 4 <= box.width;
  if (fits) box = { ...box, x: right - room * LARGE - 2, width: room * LARGE + 4 };
  const large = fits ? room : Math.floor((share * (box.width - COUNT)) / LARGE);
  const pitch = Math.min(TINY, box.height);
  const rows = Math.max(1, Math.floor((box.height - 4) / pitch));
  const columns = fits ? 0 : Math.max(0, Math.floor((box.width - COUNT - large * LARGE) / pitch));
  /** @param {number} index */
  const place = (index) => {
    if (index < large) return { x: right - (index + 0.5) * LARGE, y, size: 1 };
    const [column, row] = [Math.floor((index - large) / rows), (index - large) % rows];
    return { x: right - large * LARGE - (column + 0.5) * pitch, y: y + (row - (rows - 1) / 2) * pitch, size: pitch / 27 };
  };
  return { box, length: large + rows * columns, place, beyond: { x: box.x + 4, y, size: 0 } };
}

/**
 * @param {import("./replay.js").Lane} lane
 * @param {number} width
 * @returns {{ rows: Row[], height: number }}
 */
export function rowsOf(lane, width) {
  const [left, right] = [DOOR, width - DOOR];
  let top = lane.isDispatched ? LABEL + (lane.sites.length > MOST_ROWS ? OVERHANG : 0) : 0;
  const rows = lane.sites.map((site) => {
    const row = lane.isDispatched ? dispatched(lane.sites.length, top, BEHIND, right) : station(site, top, left, right);
    top = row.bottom;
    return row;
  });
  return { rows, height: top };
}

/**
 * @param {number} servers
 * @param {number} top
 * @param {number} left
 * @param {number} right
 */
function dispatched(servers, top, left, right) {
  const isThin = servers > MOST_ROWS;
  const height = isThin ? clamp(Math.floor(360 / servers), 4, 10) : SEAT - 4;
  const [y, size] = [top + height / 2, isThin ? Math.min(TINY, height) / 27 : 1];
  const box = { x: left, y: top + Number(!isThin), width: right - left - height - 4, height: isThin ? height : height - 2 };
  const seats = [{ x: right - height / 2, y, size }];
  return { top: 0, y, queue: lineIn(box, isThin ? 0 : 0.7), seats, bottom: top + height };
}

/**
 * @param {import("./replay.js").Site} site
 * @param {number} top
 * @param {number} left
 * @param {number} right
 */
function station(site, top, left, right) {
  const wide = Math.ceil(site.seats / 4);
  const high = wide ? Math.ceil(site.seats / wide) : 1;
  const hasPool = site.service === "servers" && !site.seats;
  const height = hasPool ? 2 * SEAT : high * SEAT;
  const y = top + LABEL + height / 2;
  const seats = Array.from({ length: site.seats }, (_, seat) => ({
    x: right - (wide - Math.floor(seat / high) - 0.5) * SEAT,
    y: top + LABEL + ((seat % high) + 0.5) * SEAT,
    size: 1,
  }));
  /**
   * @param {number} from
   * @param {number} to
   * @param {number} height
   */
  const box = (from, to, height = SEAT - 4) => ({ x: from, y: y - height / 2, width: to - from, height });
  const row = { top, y, seats, bottom: top + LABEL + height + 6 };
  if (site.service === "backoff") return { ...row, queue: lineIn(box(left, right), 0.7) };
  if (site.service !== "servers") return { ...row, pool: lineIn(box(left, right, SEAT), 0.7) };
  const head = hasPool ? (left + right) / 2 : right - wide * SEAT;
  const pool = hasPool ? lineIn(box(head, right, height), 0) : undefined;
  return { ...row, queue: lineIn(box(left, head - 4), 0.7, site.room), pool };
}
