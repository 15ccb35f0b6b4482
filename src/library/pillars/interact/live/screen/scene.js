// The whole picture of a live view: for each design its verdict, its stage and its charts, on shared scales.
import { NARROW } from "../../../../base/display/motion/controls.js";
import { clamp, html, set } from "../../../../base/display/motion/elements.js";
import { hue } from "../../../chart/stepper/screen/colours.js";
import { ClusterStage } from "./cluster.js";
import { clock, explained, isQueue, rates, sum, timeAt, told, written } from "./film.js";
import { Plot } from "./plot.js";
import { QueueStage } from "./queue.js";

/** @typedef {import("./film.js").Film} Film */
/** @typedef {{chosen: Set<number>, choose: (node: number) => void, follow: (step: number) => void}} Reader */

// The distance between two designs, in pixels.
const LANES_APART = 24;
// The height of all charts together, with which a view fits on a laptop's screen. The stage of a queue is low, and leaves more room.
const [CLUSTER_CHARTS, QUEUE_CHARTS] = [220, 280];
// The least width of a chart that stands beside another, and how much higher the first chart is than the others.
const [NARROWEST_CHART, FIRST_CHART] = [200, 1.4];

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
  charts.push([titles[1], latencies]);
  const lag = { name: "", colour: "currentColor", values: lane.lag };
  if (film.lanes.some((it) => it.lag.some(Boolean))) charts.push(["Oldest update not yet visible (ms)", [lag]]);
  // On the same scale, a storm of retries would flatten the outcomes.
  if (!isQueue(film) && film.lanes.some((it) => it.hasRetries)) charts.push(["Attempts a second", [attempts]]);
  if (film.lanes.some((it) => it.frames[0]?.present.length)) charts.push([titles[2], [jobs]]);
  return charts.map(([title, curves]) => new Plot(title, curves));
}

/**
 * The numbers of the charts in each row. The first chart has a row of its own, and the others fill the rows from below.
 * @param {number} count
 * @param {number} abreast the most charts in a row
 */
function rowsOf(count, abreast) {
  const further = [...Array(count).keys()].slice(1);
  const rows = [];
  while (further.length) rows.unshift(further.splice(-abreast));
  return [[0], ...rows];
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
      const parts = [head, stage.element, html("div", { class: "plots" }, ...plots.map((plot) => plot.element)), tally];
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
      const sentences = this.film.script.map((line) => {
        const effect = explained(this.film, line);
        return ` At ${told(this.film, line)}${effect ? ` (${effect})` : ""}.`;
      });
      return `A recorded run.${sentences.join("")}`;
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
    this.layoutPlots(width < NARROW);
    this.step = -1;
  }

  /**
   * The small charts of a cluster stand side by side, and the rows share the height that their words leave.
   * @param {boolean} isNarrow on a narrow screen the reader scrolls anyway, so the charts may be higher
   */
  layoutPlots(isNarrow) {
    const abreast = isQueue(this.film) ? 1 : Math.max(1, Math.floor(this.width / NARROWEST_CHART));
    const rows = rowsOf(this.lanes[0].plots.length, abreast);

    // A row shares the time axis of the row below it, if their charts have the same width.
    const margins = rows.map((row, at) => {
      const [width, hasTimes] = [Math.floor(this.width / row.length), rows[at + 1]?.length !== row.length];
      return Math.max(...this.lanes.flatMap(({ plots }) => row.map((chart) => plots[chart].layout(width, at === 0, hasTimes))));
    });

    const room = (isQueue(this.film) ? QUEUE_CHARTS : CLUSTER_CHARTS) - sum(margins);
    const height = Math.max(isNarrow ? 36 : 14, room / (rows.length - 1 + FIRST_CHART));
    for (const { plots } of this.lanes) plots.forEach((plot, at) => (plot.height = Math.floor(at ? height : FIRST_CHART * height)));
  }

  /** @param {number} position */
  draw(position) {
    const [step, { film }] = [Math.floor(position), this];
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
        plot.draw(film, lane, { step, highest });
      });
    }
  }
}
