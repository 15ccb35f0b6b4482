// What the colours mean. chart/meaning.rs has the same colours. A word, a sign or a pattern always goes with them.

/** @typedef {keyof typeof MEANINGS} Meaning */

export const MEANINGS = { Write: "#0072b2", Read: "#cc79a7", Stale: "#e69f00", Right: "#009e73", Wrong: "#d55e00", Down: "#808088" };

// These mean nothing, and only tell roles, terms and kinds of message apart.
const NEUTRAL = ["#966c4a", "#7b68d9", "#4a8c96"];

/**
 * The colour of a meaning, or else the neutral colour with a number.
 * @param {number} number
 * @param {Meaning | null} [meaning]
 */
export const hue = (number, meaning) => (meaning ? MEANINGS[meaning] : NEUTRAL[number % NEUTRAL.length]);
