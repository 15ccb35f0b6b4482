// Applies and restores the edits that a notebook proposes. Both replace only the edit's own text, so that the reader's
// other changes stay.

/**
 * @typedef {{ cell: string, old: string, new: string, runs?: string[], label?: string, record?: boolean }} Edit
 * @typedef {{ old: string, new: string, before: string, after: string }} Applied an edit, with the code around it
 */

/** The key of a cell's metadata that lists its applied edits. */
const APPLIED = "pillars.applied";

/** @type {(text: string, part: string) => number[]} */
const placesOf = (text, part) => [...Array(text.length + 1).keys()].filter((at) => text.startsWith(part, at));

/** How many lines with text two lists have in common at their starts. @type {(one: string[], other: string[]) => number} */
function common(one, other) {
  const end = one.findIndex((line, at) => line !== other[at]);
  return one.slice(0, end < 0 ? undefined : end).filter((line) => line.trim()).length;
}

/**
 * Where the new text of an edit stands now: in an unchanged line, among the most unchanged neighbours.
 * @param {string} source @param {Applied} applied
 */
function find(source, applied) {
  if (source.includes(applied.old) && !applied.new.includes(applied.old)) return undefined;
  const [above, below] = [applied.before.split("\n").reverse(), applied.after.split("\n")];
  const lines = `\n${above[0]}${applied.new}${below[0]}\n`;
  const scored = placesOf(`\n${source}\n`, lines).map((start) => {
    const at = start + above[0].length;
    const [before, after] = [source.slice(0, at), source.slice(at + applied.new.length)];
    return { at, score: common(above, before.split("\n").reverse()) + common(below, after.split("\n")) };
  });
  const [best, next] = scored.sort((one, other) => other.score - one.score);
  return best && best.score !== next?.score && (best.score || lines.trim()) ? best.at : undefined;
}

/**
 * What can be done with an edit of a cell's model. Without a place `at`, the reader has changed that very text.
 * @param {any} cell @param {Edit} edit
 */
export function stateOf(cell, edit) {
  /** @type {[string, Applied[]]} */
  const [source, all] = [cell.sharedModel.getSource(), cell.getMetadata(APPLIED) ?? []];
  const own = all.find((it) => it.old === edit.old && it.new === edit.new);
  const others = all.filter((it) => it !== own);
  const [found, places] = [own && find(source, own), placesOf(source, edit.old)];
  const isApplied = found !== undefined;
  const at = found ?? (places.length === 1 ? places[0] : undefined);
  const [present, wanted] = isApplied ? [edit.new, edit.old] : [edit.old, edit.new];
  const [before, after] = at === undefined ? ["", ""] : [source.slice(0, at), source.slice(at + present.length)];

  function toggle() {
    if (at === undefined) return;
    cell.sharedModel.updateSource(at, at + present.length, wanted);
    const applied = isApplied ? others : [...others, { old: edit.old, new: edit.new, before, after }];
    if (applied.length) cell.setMetadata(APPLIED, applied);
    else cell.deleteMetadata(APPLIED);
  }
  return { at, isApplied, before, after, toggle };
}
