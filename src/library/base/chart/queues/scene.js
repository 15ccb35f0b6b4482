// Runs side by side, each with its stage and its curves, as one scene for the controls.
import { between, clamp, html, svg } from "../../display/motion/elements.js";
import { Curve } from "./curve.js";
import { Replay, timesOf } from "./replay.js";
import { figure, told, toldLater } from "./sentences.js";
import { Stage, outline } from "./stage.js";

// The least width of a run or a curve that stands beside another, and the gap between them.
const COLUMN = 310;
const GAP = 28;
// From this width, a balancer's curve stands beside its servers, which would otherwise push it off a laptop's screen.
const WIDE = 760;
// The seconds for the usual step with one server, and for the rest of the run.
const PACE = 0.2;
const LATER = 4;

/**
 * The highest axis that a slider of `explore` has shown. It does not shrink, so that a fall is seen as a fall.
 * @type {WeakMap<Element, number>}
 */
const tops = new WeakMap();

/**
 * Arranges parts in rows of equal length, and returns the width of each.
 * @param {HTMLElement} grid
 * @param {number} width
 */
function inColumns(grid, width) {
  const parts = grid.children.length;
  const fit = clamp(Math.floor((width + GAP) / (COLUMN + GAP)), 1, parts);
  const columns = Math.ceil(parts / Math.ceil(parts / fit));
  grid.style.gridTemplateColumns = `repeat(${columns},minmax(0,1fr))`;
  return Math.floor((width + GAP) / columns - GAP);
}

/**
 * @param {import("./replay.js").Film} film
 * @param {import("../../display/motion/controls.js").Controls} controls
 * @param {HTMLElement} host
 */
export function begin(film, controls, host) {
  const frame = host.closest(".pillars-explored") ?? host;
  const top = film.isTopFixed ? film.top : Math.max(film.top, tops.get(frame) ?? 0);
  tops.set(frame, top);

  const times = timesOf(film);
  const steps = times.length - 1;
  // One more step follows the means through the rest of the run.
  const hasLater = film.lanes.some((lane) => lane.curves.some((count) => count.later.length));
  const last = steps + Number(hasLater);
  const runs = film.lanes.map((lane) => {
    const replay = new Replay(lane, times, film.perUnit);
    const stage = new Stage(replay);
    const curves = lane.curves.map((count) => new Curve(count, replay, top, hasLater));
    const classes = lane.classes.map((name, kind) => html("span", {}, svg("svg", { viewBox: "-12 -12 24 24", "aria-hidden": true }, outline(kind)), name));
    if (classes.length) stage.head.append(html("div", { class: "legend" }, ...classes));
    const plots = html("div", { class: "curves" }, ...curves.map((curve) => curve.element));
    const element = html("div", { class: "lane", role: "group", "aria-label": lane.name }, stage.head, stage.element, plots);
    return { lane, replay, stage, curves, plots, element };
  });
  const lanes = html("div", { class: "lanes" }, ...runs.map((run) => run.element));

  // The clock runs evenly. Many servers make many steps, which may then pass faster.
  const servers = Math.max(...film.lanes.map((lane) => lane.sites.reduce((sum, site) => sum + (site.servers || 4), 0)));
  const busiest = Math.max(...runs.map((run) => run.replay.steps.filter((moves) => moves.length).length));
  const pace = (PACE * busiest) / Math.sqrt(Math.min(servers, 16)) / (times[steps] || 1);

  // While the picture plays, a step happens when the clock reaches it. A single step happens at once.
  /** @param {number} position */
  const stepAt = (position) => (controls.isPlaying && position <= steps ? Math.floor(position) : Math.ceil(position));
  /** @param {number} step */
  const current = (step) => (controls.isPlaying ? stepAt(controls.position) : step);
  /** @param {(run: typeof runs[0]) => string} tell */
  function ofEach(tell) {
    const texts = runs.map(tell);
    if (texts.every((text) => text === texts[0])) return texts[0];
    return texts.flatMap((text, at) => (text ? [`${runs[at].lane.name}: ${text}`] : [])).join(" ");
  }
  const hasClocks = film.lanes.some((lane) => lane.moves.some(([, , site, , , , , work]) => work && lane.sites[site].seats));
  const note = `${hasClocks ? "A server's thick frame shows the work that its job has left. " : ""}${film.note}`;

  /** @type {import("../../display/motion/controls.js").Scene} */
  const scene = {
    element: html("div", {}, lanes, html("p", { class: "note soft" }, note)),
    title: film.title,
    last,
    seconds: (step) => (step > steps ? LATER : clamp(pace * (times[step] - times[step - 1]), 0.001, 3)),
    place: (step) => `step ${figure(current(step))} of ${figure(last)}`,
    sentence(asked) {
      const step = current(asked);
      if (step === 0) return "Time 0. No job has come yet.";
      if (step > steps) return `The run goes on unseen. ${ofEach((run) => toldLater(run.lane))}`;
      return `Time ${times[step].toFixed(film.places)}. ${ofEach((run) => told(run.lane, run.replay.steps[step]))}`;
    },
    layout(width) {
      const each = inColumns(lanes, width);
      lanes.classList.toggle("tight", each < 2 * COLUMN);
      for (const { lane, stage, curves, plots, element } of runs) {
        const isBeside = lane.isDispatched && runs.length === 1 && each >= WIDE;
        const forCurves = isBeside ? Math.max(COLUMN, Math.round(0.38 * each)) : each;
        element.classList.toggle("beside", isBeside);
        element.style.setProperty("--curves", `${forCurves}px`);
        stage.layout(isBeside ? each - forCurves - GAP : each);
        const plot = inColumns(plots, forCurves);
        curves.forEach((curve) => curve.layout(plot));
      }
    },
    draw(position) {
      const step = Math.min(stepAt(position), steps);
      const time = between(times[step], times[Math.min(step + 1, steps)], position - step);
      for (const { stage, curves } of runs) {
        stage.draw(step, time);
        curves.forEach((curve) => curve.reveal(step, time, Math.max(0, position - steps)));
      }
    },
  };
  // Until the picture plays, it shows its curves complete.
  controls.show(scene, last);
}
