// The whole picture of a live view: for each design its verdict, its stage and its charts, on shared scales.
import { NARROW } from "../../../display/motion/controls.js";
import { clamp, html, set } from "../../../display/motion/elements.js";
import { hue } from "../../../chart/stepper/screen/colours.js";
import { ClusterStage } from "./cluster.js";
import { clock, isQueue, rates, sum, timeAt, told, written } from "./film.js";
import { Plot } from "./plot.js";
import { QueueStage } from "./queue.js";

/** @typedef {import("./film.js").Film} Film */
/** @typedef {{chosen: Set<number>, choose: (node: number) => void, follow: (step: number) => void}} Reader */

// The distance between two designs, in pixels.
const LANES_APART = 24;
// The heights of the first chart and of each further one, by the number of charts. Together they fit on a laptop's screen.
/** @type {Record<number, number[]>} */
const HEIGHTS = { 2: [96, 44], 3: [66, 30], 4: [44, 18], 5: [32, 12] };

/**
 * @param {Film} film
 * @param {import("./film.js").Lane} lane
 */
function plotsOf(film, lane) {
  const titles = isQueue(film)
    ? ["Jobs per unit of time", "Response time", "Jobs present"]
    : ["Requests a second", "Latency of answers (ms)", "Jobs at the fullest node"];
  const outcomes = lane.outcomes.map((it) => ({ ...it, values: rates(film, it.values), isArea: true }));
  const attempts = { name: "", colour: "currentColor", values: rates(film, lane.attempts) };
  const latencies = [
    { name: "median", colour: "currentColor", values: lane.median },
    { name: "slowest", colour: hue(1), values: lane.slowest, isDashed: true },
  ];
  const jobs = { name: "", colour: "currentColor", values: lane.frames.map((frame) => Math.max(0, ...frame.present)) };

  /** @type {[string, import("./plot.js").Curve[]][]} */
  const charts = [[titles[0], isQueue(film) ? [...outcomes, { ...attempts, name: "arrivals" }] : outcomes]];
  // On the same scale, a storm of retries would flatten the outcomes.
  if (!isQueue(film) && film.lanes.some((it) => it.hasRetries)) charts.push(["Attempts a second", [attempts]]);
  charts.push([titles[1], latencies]);
  if (film.lanes.some((it) => it.frames[0]?.present.length)) charts.push([titles[2], [jobs]]);
  const lag = { name: "", colour: "currentColor", values: lane.lag };
  if (film.lanes.some((it) => it.lag.some(Boolean))) charts.push(["Oldest update not yet visible (ms)", [lag]]);

  // The stage of a queue is low, and leaves more room.
  const [first, further] = HEIGHTS[isQueue(film) ? 2 : charts.length];
  return charts.map(([title, curves], at) => new Plot(title, curves, at ? further : first));
}

export class LiveScene {
  title = "";
  step = -1;
  width = 0;

  /**
   * @param {Film} film
   * @param {Reader} [reader] who can intervene
   */
  constructor(film, reader) {
    this.film = film;
    this.reader = reader;
    this.last = film.last;
    this.lanes = film.lanes.map((lane) => {
      const stage = isQueue(film) ? new QueueStage(lane) : new ClusterStage(lane, film.frame, reader && ((node) => reader.choose(node)));
      const [plots, verdict, tally] = [plotsOf(film, lane), html("div", { class: "verdict" }), html("div", { class: "note tally" })];
      const head = html("div", {}, html("div", { class: "title" }, lane.name), verdict);
      const parts = [head, stage.element, ...plots.map((plot) => plot.element), tally];
      const element = html("div", { class: "design", role: "group", "aria-label": lane.name, style: `grid-row:span ${parts.length}` }, ...parts);
      return { lane, stage, plots, verdict, tally, element };
    });
    this.columns = html("div", { class: "designs" }, ...this.lanes.map((it) => it.element));
    const span = clock(film, timeAt(film, film.window));
    const notes = [`One run. Rates and times are those of the requests that ended in a sliding window of ${span}.`, ...film.notes];
    this.element = html("div", {}, this.columns, ...notes.map((note) => html("div", { class: "note soft" }, note)));
  }

  // A run of 20 to 60 s plays in real time.
  seconds() {
    return clamp(this.film.frame / 1000, 0.1, 0.2);
  }

  /** @param {number} step */
  place(step) {
    return `${clock(this.film, timeAt(this.film, step))} of ${clock(this.film, timeAt(this.film, this.last))}`;
  }

  /** @param {number} step */
  sentence(step) {
    if (!this.reader) {
      return `A recorded run.${this.film.script.map((line) => ` At ${told(this.film, line)}.`).join("")}`;
    }
    if (step === this.last) return "The run has ended. Go back to any moment to change it.";
    return isQueue(this.film) ? "Change the load or the servers at any moment." : "Choose nodes in the picture, then what happens to them.";
  }

  /** @param {number} width */
  layout(width) {
    const columns = width < NARROW ? 1 : this.lanes.length;
    this.width = (width - LANES_APART * (columns - 1)) / columns;
    this.columns.style.gridTemplateColumns = `repeat(${columns}, minmax(0, 1fr))`;
    this.lanes.forEach(({ stage }) => stage.layout(this.width));
    this.step = -1;
  }

  /** @param {number} position */
  draw(position) {
    const [step, { film, width }] = [Math.floor(position), this];
    this.lanes.forEach(({ stage }) => stage.draw(position, this.reader?.chosen ?? new Set()));
    if (step === this.step) return;
    this.step = step;
    this.reader?.follow(step);

    for (const { lane, plots, verdict, tally } of this.lanes) {
      const said = lane.verdicts.findLast(([from]) => from <= timeAt(film, step))?.[1] ?? "";
      set(verdict, { "data-sign": said[0] }).textContent = said;
      const counts = lane.outcomes.map(({ name, values }) => `${written(sum(values.slice(0, step + 1)))} ${name}`);
      tally.textContent = `So far: ${counts.join(", ")}`;
      plots.forEach((plot, at) => {
        const highest = Math.max(...this.lanes.map((other) => other.plots[at].highest(step)));
        plot.draw(film, lane, { step, width, highest, isFirst: at === 0, isLast: at === plots.length - 1 });
      });
    }
  }
}
