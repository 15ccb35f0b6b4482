// The number of jobs over time, its mean so far, and the formula.
import { between, html, set, svg } from "../../display/motion/elements.js";
import { gain } from "./replay.js";
import { figure } from "./sentences.js";
import { write } from "./stage.js";

// The height of the plot, and the room above and below it.
const PLOT = 104;
const ABOVE = 8;
const BELOW = 20;

/**
 * A short stroke that shows what a line means.
 * @param {string} look
 */
const swatch = (look) => svg("svg", { viewBox: "0 0 16 10", "aria-hidden": true }, svg("path", { class: look, d: "M0 5H16" }));

/** @param {number[][]} points */
const through = (points) => `M${points.map(([x, y]) => `${x.toFixed(1)} ${y.toFixed(1)}`).join("L")}`;

/**
 * The smallest of 1, 2 and 5 times a power of ten that is at least `step`.
 * @param {number} step
 */
function roundStep(step) {
  const power = 10 ** Math.floor(Math.log10(step));
  return power * ([1, 2, 5].find((factor) => factor * power >= step) ?? 10);
}

export class Curve {
  /** @type {number[]} the jobs after each step */
  jobs = [];
  /** @type {number[]} their integral up to each step */
  areas = [];
  /** @type {(step: number, time: number, later: number) => void} */
  reveal = () => {};

  /**
   * @param {import("./replay.js").Count} count
   * @param {import("./replay.js").Replay} replay
   * @param {number} top the upper end of the axis
   * @param {boolean} hasLater whether to leave room for the rest of the run
   */
  constructor(count, { steps, times, lane }, top, hasLater) {
    this.count = count;
    this.times = times;
    this.rushes = lane.rushes;
    this.top = top;
    this.hasLater = hasLater;
    let [jobs, area] = [0, 0];
    steps.forEach((moves, step) => {
      this.areas.push((area += jobs * (times[step] - (times[step - 1] ?? 0))));
      for (const { site, change } of moves) if (site >= count.from && site < count.to) jobs += gain(change);
      this.jobs.push(jobs);
    });

    this.now = html("b", { class: "now", style: `min-width:${figure(Math.max(...this.jobs)).length}ch` });
    this.mean = html("b", { class: "so-far" });
    const keys = [
      html("span", { class: "what" }, swatch("level"), html("span", { title: count.name }, count.name), this.now),
      html("span", {}, swatch("mean"), "mean", this.mean),
    ];
    if (count.formula !== null) keys.push(html("span", {}, swatch("formula"), "formula", html("b", {}, figure(count.formula))));
    if (this.rushes.length) keys.push(html("span", {}, swatch("rush"), "rush"));
    this.plot = svg("svg", { height: ABOVE + PLOT + BELOW, "aria-hidden": true });
    this.element = html("div", { class: "curve" }, html("div", { class: "keys" }, ...keys), this.plot);
  }

  /** @param {number} width */
  layout(width) {
    const { times, top, count } = this;
    const span = times[times.length - 1] || 1;
    const left = 14 + 7 * Math.max(2, figure(top).length);
    const right = Math.max(left + 1, width - (this.hasLater ? Math.max(112, Math.round(width / 4)) : 4));
    const bottom = ABOVE + PLOT;
    /** @param {number} time */
    const x = (time) => between(left, right, time / span);
    // What exceeds the axis leaves the plot.
    /** @param {number} jobs */
    const y = (jobs) => bottom - PLOT * Math.min(jobs / top, 1.2);
    /**
     * @param {string} look
     * @param {number[][]} points
     */
    const path = (look, points) => svg("path", { class: look, d: through(points) });

    const parts = this.rushes.map(([from, to]) => svg("rect", { class: "band", x: x(from), y: ABOVE, width: x(to) - x(from), height: PLOT }));
    for (const jobs of [0, top / 2, top].filter(Number.isInteger)) {
      parts.push(path(jobs ? "grid" : "axis", [[left, y(jobs)], [right, y(jobs)]]));
      if (count.later.length) parts.push(path(jobs ? "grid" : "axis", [[right + 10, y(jobs)], [width, y(jobs)]]));
      parts.push(svg("text", { class: "small end", x: left - 6, y: y(jobs) }, figure(jobs)));
    }
    const room = 8 * figure(span).length + 24;
    const tick = roundStep(span / Math.min(8, (right - left) / room));
    parts.push(svg("text", { class: "small", x: left, y: bottom + 12 }, "time"));
    for (let time = tick; x(time) < right - room / 2 + 8; time += tick) {
      parts.push(path("axis", [[x(time), bottom], [x(time), bottom + 4]]));
      parts.push(svg("text", { class: "small middle", x: x(time), y: bottom + 12 }, figure(time)));
    }

    const levels = times.flatMap((time, step) => (this.jobs[step] === this.jobs[step - 1] ? [] : [[x(time), y(this.jobs[step - 1] ?? 0)], [x(time), y(this.jobs[step])]]));
    levels.push([right, y(this.jobs[times.length - 1])]);
    const means = times.map((time, step) => [x(time), y(this.meanAt(step, time))]);
    const seen = svg("svg", {}, path("area", [...levels, [right, bottom]]), path("level", levels), path("mean", means));

    // The milestones of the rest of the run are evenly spaced on a logarithmic axis.
    const laterX = (/** @type {number} */ part) => between(right + 10, width, part);
    const later = count.later.map(([, mean], at) => [laterX(at / (count.later.length - 1)), y(mean)]);
    const unseen = svg("svg", {}, later.length ? path("mean", later) : "");
    const arrivals = svg("text", { class: "small end", x: width, y: bottom + 12 });
    const head = svg("circle", { class: "spot", r: 3.5 });
    parts.push(seen, unseen, arrivals);
    if (count.formula !== null) parts.push(path("formula", [[left, y(count.formula)], [width, y(count.formula)]]));
    set(this.plot, { width, "data-top": top }).replaceChildren(...parts, head);

    this.reveal = (step, time, part) => {
      const [arrived, mean] = (part > 0 && count.later[Math.round(part * (count.later.length - 1))]) || [];
      set(seen, { width: x(time) + 1 });
      set(unseen, { width: part && laterX(part) });
      set(head, { cx: x(time), cy: y(this.jobs[step]) });
      write(arrivals, arrived ? `${figure(arrived)} arrivals` : count.later.length ? "much later" : "");
      write(this.now, figure(this.jobs[step]));
      // Digits after the second decimal place would only make the line jump.
      const shown = mean ?? this.meanAt(step, time);
      write(this.mean, shown < 1 ? shown.toFixed(2) : figure(shown));
    };
  }

  /**
   * The mean number of jobs from time 0 to a time after a step and before the next.
   * @param {number} step
   * @param {number} time
   */
  meanAt(step, time) {
    return time ? (this.areas[step] + this.jobs[step] * (time - this.times[step])) / time : this.jobs[step];
  }
}
