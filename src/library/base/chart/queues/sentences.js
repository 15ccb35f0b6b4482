// Tells in words what happens in a step.

/**
 * @typedef {import("./replay.js").Move} Move
 * @typedef {import("./replay.js").Lane} Lane
 */

// A step with more sentences than this counts the rest.
const MOST_SENTENCES = 3;

/**
 * A mean with three digits, or a count.
 * @param {number} value
 */
export const figure = (value) => value.toLocaleString("en", value < 1000 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 });

/**
 * A sentence for each job and each server that the moves of a step concern.
 * @param {Lane} lane
 * @param {Move[]} moves
 */
export function told(lane, moves) {
  /** @type {Map<string, Move[]>} */
  const subjects = new Map();
  for (const move of moves) {
    const subject = move.change === "breaks" || move.change === "repaired" ? `Server ${move.server}` : `Job ${move.job}`;
    subjects.set(subject, [...(subjects.get(subject) ?? []), move]);
  }
  const sentences = [...subjects].slice(0, MOST_SENTENCES).map(([subject, own]) => {
    const clauses = own.map((move, at) => clause(lane, move, own[at - 1], own[at + 1])).filter(Boolean);
    const last = clauses.pop();
    return `${subject} ${clauses.length ? `${clauses.join(", ")} and ` : ""}${last}.`;
  });
  if (subjects.size > MOST_SENTENCES) sentences.push(`Others that move: ${figure(subjects.size - MOST_SENTENCES)}.`);
  return sentences.join(" ");
}

/**
 * @param {Lane} lane
 * @param {Move} move
 * @param {Move | undefined} before the same job's move before it in the step
 * @param {Move | undefined} after
 */
function clause(lane, { change, site, key }, before, after) {
  const { name, service } = lane.sites[site];
  const at = name && ` at ${name}`;
  if (service === "backoff") return change === "joins" ? "will try again" : "tries again";
  switch (change) {
    case "joins":
      if (after?.key === key) return name ? `goes to ${name}` : before ? "" : "arrives";
      return name ? `joins the queue${at}` : before ? "waits" : "arrives and waits";
    case "starts":
      return before?.change === "joins" ? "is served at once" : `gets its turn${at}`;
    case "finishes":
      return name ? `is done${at}` : "is done and leaves";
    case "interrupted":
      return "is interrupted";
    case "rejected":
      return `is turned away${at}`;
    case "gives up":
      return `gives up${at}`;
    case "breaks":
      return "fails";
    case "repaired":
      return "is repaired";
  }
}

/**
 * What the means of a run come to after its last step.
 * @param {Lane} lane
 */
export function toldLater(lane) {
  const means = lane.curves.flatMap(({ name, later, formula }) => {
    const [, mean] = later.at(-1) ?? [];
    const where = lane.curves.length > 1 ? name.replace("Jobs", "") : "";
    return mean === undefined ? [] : [`${figure(mean)}${where}${formula === null ? "" : ` (formula ${figure(formula)})`}`];
  });
  const [arrivals] = lane.curves[0].later.at(-1) ?? [];
  return arrivals ? `After ${figure(arrivals)} arrivals, the mean number of jobs is ${means.join(", ")}.` : "";
}
