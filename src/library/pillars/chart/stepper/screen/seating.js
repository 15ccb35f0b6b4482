// Where the cards of the nodes stand: in a ring, or during a partition on one island for each group.
import { svg } from "../../../../base/display/motion/elements.js";

/** @typedef {import("./nodes.js").Box} Box */
/** @typedef {{width: number, height: number}} Size */
/**
 * @typedef {object} Seating
 * @property {Box[]} boxes the card of each node
 * @property {number[]} sides the number of each node's island, from the left
 * @property {{left: number, right: number}[]} islands none if the nodes stand in a ring
 */

// The gap between two islands, and the least width of a column of cards on an island, in pixels.
const [STRAIT, NARROWEST] = [30, 62];
// The places of a few cards, clockwise, as parts of the width and the height. No link passes behind a card.
const FEW = [
  [],
  [[0.5, 0.5]],
  [[0, 0.5], [1, 0.5]],
  [[0.5, 0], [1, 1], [0, 1]],
  [[0, 0], [1, 0], [1, 1], [0, 1]],
  [[0.5, 0], [1, 0.34], [0.73, 1], [0.27, 1], [0, 0.34]],
];

/**
 * The places of cards around an ellipse.
 * @param {number} count
 */
export function ellipse(count) {
  if (FEW[count]) return FEW[count];
  /** @param {number[]} values */
  const stretched = (values) => values.map((value) => (value - Math.min(...values)) / (Math.max(...values) - Math.min(...values)));
  const turns = Array.from({ length: count }, (_, at) => (2 * Math.PI * (at - (count % 2 ? 0 : 0.5))) / count);
  const [across, down] = [stretched(turns.map(Math.sin)), stretched(turns.map((it) => -Math.cos(it)))];
  return turns.map((_, at) => [across[at], down[at]]);
}

/**
 * The places of cards along the edges of a rectangle, which needs less height than an ellipse.
 * @param {number} count
 */
export function rectangle(count) {
  if (FEW[count]) return FEW[count];
  const beside = count > 10 ? [1 / 3, 2 / 3] : [0.5];
  /** @type {(cards: number, y: number) => number[][]} */
  const row = (cards, y) => Array.from({ length: cards }, (_, at) => [0.5 + (at - (cards - 1) / 2) / 3, y]);
  const rest = count - 2 * beside.length;
  const [right, left] = [beside.map((y) => [1, y]), beside.map((y) => [0, y])];
  return [...row(Math.ceil(rest / 2), 0), ...right, ...row(Math.floor(rest / 2), 1).reverse(), ...left.reverse()];
}

/**
 * Puts cards at their places. The ring outgrows the room's height if cards would otherwise be less than `apart` pixels apart.
 * @param {number[][]} places
 * @param {Size} room
 * @param {Size} card
 * @param {number} apart
 * @returns {Box[]}
 */
export function ring(places, room, card, apart) {
  const wide = Math.min(room.width - card.width, 190 + 70 * places.length);
  /** @type {(one: Box, other: Box) => boolean} */
  const crowds = (one, other) => {
    const [dx, dy] = [Math.abs(one.x - other.x) - card.width, Math.abs(one.y - other.y) - card.height];
    // Cards in one row come no further apart if the stage grows.
    return Math.abs(one.y - other.y) > 1 && Math.hypot(Math.max(dx, 0), Math.max(dy, 0)) < apart;
  };
  for (let tall = places.length < 3 ? 60 : Math.max(room.height - card.height, 20); ; tall += 2) {
    const boxes = places.map(([x, y]) => ({ x: room.width / 2 + (x - 0.5) * wide, y: card.height / 2 + y * tall, ...card }));
    if (tall > 1500 || boxes.every((one) => !boxes.some((other) => crowds(one, other)))) return boxes;
  }
}

/**
 * The groups between which no message passes in either direction, in the order of their first nodes.
 * @param {number} count
 * @param {(from: number, to: number) => boolean} isCut
 */
export function groupsOf(count, isCut) {
  const left = new Set(Array(count).keys());
  const groups = [];
  for (const first of left) {
    const group = [first];
    left.delete(first);
    for (const member of group) {
      const reached = [...left].filter((other) => !isCut(member, other) || !isCut(other, member));
      reached.forEach((other) => left.delete(other));
      group.push(...reached);
    }
    groups.push(group.sort((one, other) => one - other));
  }
  return groups;
}

/** @param {Box[]} boxes */
export const bottomOf = (boxes) => Math.max(0, ...boxes.map((box) => box.y + box.height / 2));

/**
 * Moves the groups apart. The nodes stay in their ring if they form one group, or if the islands would be too narrow.
 * @param {number[][]} groups
 * @param {Box[]} whole the ring
 * @param {number} width
 * @returns {Seating}
 */
export function seat(groups, whole, width) {
  const columns = groups.map((group) => (group.length < 3 ? 1 : group.length < 7 ? 2 : 3));
  const pitch = (width - STRAIT * (groups.length - 1)) / columns.reduce((all, it) => all + it, 0);
  /** @type {Seating} */
  const seating = { boxes: [...whole], sides: whole.map(() => 0), islands: [] };
  if (groups.length < 2 || pitch < NARROWEST) return seating;

  const { height } = whole[0];
  const cardWidth = Math.min(whole[0].width, pitch - 12);
  let left = 0;
  groups.forEach((group, side) => {
    const [across, rows] = [columns[side], Math.ceil(group.length / columns[side])];
    const tall = Math.max(bottomOf(whole) - height, (rows - 1) * (height + 8));
    // Two cards stand diagonally, which makes their link longer.
    const slant = group.length === 2 ? Math.max(0, (pitch - cardWidth) / 2 - 12) : 0;
    group.forEach((node, at) => {
      const row = Math.floor(at / across);
      const inRow = Math.min(across, group.length - row * across);
      const x = left + pitch * ((at % across) + 0.5 + (across - inRow) / 2) + (at ? slant : -slant);
      seating.boxes[node] = { x, y: height / 2 + tall * (rows > 1 ? row / (rows - 1) : 0.5), width: cardWidth, height };
      seating.sides[node] = side;
    });
    seating.islands.push({ left, right: left + across * pitch });
    left += across * pitch + STRAIT;
  });
  return seating;
}

/**
 * The horizontal places of the rifts between the islands.
 * @param {Seating} seating
 */
export const rifts = (seating) => seating.islands.slice(1).map((island) => island.left - STRAIT / 2);

/**
 * The ground of each island, and a jagged line with the word "cut" between each two.
 * @param {Seating} seating
 * @param {number} top
 * @param {number} bottom
 */
export function islandShapes(seating, top, bottom) {
  const grounds = seating.islands.map(({ left, right }) => {
    return svg("rect", { class: "island", x: left, y: top, width: right - left, height: bottom - top, rx: 12 });
  });
  const teeth = Math.floor((bottom - top - 18) / 16);
  const lines = rifts(seating).flatMap((x) => [
    svg("text", { class: "rift-name", x, y: top + 11 }, "cut"),
    svg("path", { class: "rift", d: `M${x - 3} ${top + 18}${"l6 8l-6 8".repeat(teeth)}` }),
  ]);
  return [...grounds, ...lines];
}
