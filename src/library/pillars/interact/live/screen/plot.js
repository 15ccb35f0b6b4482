// A chart beneath the picture. It is drawn up to the present, and its scale does not give the future away.
import { html, set, svg } from "../../../../base/display/motion/elements.js";
import { clock, written } from "./film.js";

/** @typedef {{name: string, colour: string, values: (number | null)[], isArea?: boolean, isDashed?: boolean}} Curve */

// The margins of a plot, in pixels.
const [BESIDE, ABOVE, BELOW] = [44, 13, 16];
// The patterns that tell outcomes apart without their colours, each on a tile of 6 by 6 pixels.
/** @type {Record<string, string | undefined>} */
const PATTERNS = { stale: "M0 6L6 0M-1 1L1-1M5 7L7 5", refused: "M2 3h2", unanswered: "M0 0L6 6M0 6L6 0" };

/**
 * The paint of a curve or an area.
 * @param {Curve} curve
 */
function paint({ name, colour, isArea, isDashed }) {
  if (!isArea) return { class: "curve", stroke: colour, "stroke-dasharray": isDashed && "4 2" };
  return { fill: PATTERNS[name] ? `url(#${name})` : colour, "shape-rendering": "crispEdges" };
}

/**
 * The entry of a curve in the legend. It also defines the pattern of an area.
 * @param {Curve} curve
 */
function legendKey(curve) {
  const { name, colour, isArea } = curve;
  const tile = [svg("rect", { width: 6, height: 6, fill: colour }), svg("path", { class: "hatch", d: PATTERNS[name] })];
  const pattern = PATTERNS[name] ? [svg("pattern", { id: name, width: 6, height: 6, patternUnits: "userSpaceOnUse" }, ...tile)] : [];
  const sample = svg("path", { d: isArea ? "M0 0H12V12H0Z" : "M0 6H12", ...paint(curve) });
  return html("span", {}, svg("svg", { width: 12, height: 12, "aria-hidden": true }, ...pattern, sample), name);
}

/**
 * The least number from this one on that is one of these times a power of ten.
 * @param {number} value
 * @param {number[]} digits
 */
function roundUp(value, digits) {
  const power = 10 ** Math.floor(Math.log10(value || 1));
  return power * (digits.find((digit) => digit * power >= value) ?? 10);
}

export class Plot {
  width = 0;
  // The height of the curves alone.
  height = 0;
  isFirst = false;
  hasTimes = false;

  /**
   * @param {string} title
   * @param {Curve[]} curves the areas are stacked, in this order
   */
  constructor(title, curves) {
    /** @type {(number | null)[]} */
    let floor = [];
    this.curves = curves.map((curve) => {
      if (curve.isArea) floor = curve.values.map((value, step) => (value ?? 0) + (floor[step] ?? 0));
      return curve.isArea ? { ...curve, values: floor } : curve;
    });
    const keys = curves.filter((it) => it.name).map(legendKey);
    this.drawing = svg("svg", { role: "img", "aria-label": `${title}, over time` });
    this.keys = html("div", { class: "keys" }, html("b", {}, title), ...keys);
    this.element = html("div", { class: "plot" }, this.keys, this.drawing);
  }

  /**
   * Returns the height that the plot needs besides that of its curves.
   * @param {number} width
   * @param {boolean} isFirst the first plot names the faults
   * @param {boolean} hasTimes whether its time axis has labels
   */
  layout(width, isFirst, hasTimes) {
    [this.width, this.isFirst, this.hasTimes] = [width, isFirst, hasTimes];
    this.element.style.width = `${width}px`;
    return this.keys.offsetHeight + (isFirst ? ABOVE : 5) + (hasTimes ? BELOW : 5);
  }

  /** @param {number} step */
  highest(step) {
    return Math.max(0, ...this.curves.flatMap((curve) => curve.values.slice(0, step + 1).map(Number)));
  }

  /**
   * @param {import("./film.js").Film} film
   * @param {import("./film.js").Lane} lane
   * @param {{step: number, highest: number}} view
   */
  draw(film, lane, { step, highest }) {
    const { width, isFirst, hasTimes } = this;
    const [top, end, above] = [roundUp(highest, [1, 1.5, 2, 3, 4, 6, 8]), film.last * film.frame, isFirst ? ABOVE : 5];
    const x = (/** @type {number} */ time) => BESIDE + ((width - BESIDE - 18) * time) / end;
    const y = (/** @type {number} */ value) => above + this.height * (1 - value / top);
    const parts = [];

    for (const [from, to, label] of lane.faults.filter(([from]) => from <= step * film.frame)) {
      const wide = Math.max(1, x(Math.min(to, step * film.frame)) - x(from) - 1);
      parts.push(svg("rect", { class: "fault", x: x(from), width: wide, height: y(0) }, svg("title", {}, label)));
      const next = lane.faults.find(([later]) => later > from)?.[0] ?? end;
      if (isFirst && x(next) - x(from) > 5.5 * label.length) parts.push(svg("text", { x: x(from) + 2, y: 7 }, label));
    }
    for (const value of this.height < 36 ? [0, top] : [0, top / 2, top]) {
      parts.push(svg("path", { class: "link", d: `M${x(0)} ${y(value)}H${x(end)}` }));
      parts.push(svg("text", { x: BESIDE - 5, y: y(value), "text-anchor": "end" }, written(value)));
    }
    for (let time = 0; hasTimes && time <= end; time += roundUp((70 * end) / width, [1, 2, 5])) {
      parts.push(svg("text", { x: x(time), y: y(0) + 10, "text-anchor": "middle" }, clock(film, time)));
    }

    // Each area reaches down to the axis, so the highest comes first.
    const areas = this.curves.filter((it) => it.isArea).reverse();
    for (const curve of [...areas, ...this.curves.filter((it) => !it.isArea)]) {
      const { values, isArea } = curve;
      const points = values.slice(0, step + 1).map((value, at) => {
        return value === null ? "" : `${(values[at - 1] ?? null) === null ? "M" : "L"}${x(at * film.frame)} ${y(value)}`;
      });
      parts.push(svg("path", { d: points.join("") + (isArea ? `V${y(0)}H${x(0)}Z` : ""), ...paint(curve) }));
    }
    set(this.drawing, { width, height: y(0) + (hasTimes ? BELOW : 5) }).replaceChildren(...parts);
  }
}
