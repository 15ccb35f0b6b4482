// The stations of one run, and the jobs that move between them.
import { colour, html, set, shape, svg } from "../../display/motion/elements.js";
import { BALANCER, DOOR, FAN, rowsOf } from "./places.js";
import { gain } from "./replay.js";
import { figure } from "./sentences.js";

/**
 * @typedef {import("./places.js").Place} Place
 * @typedef {import("./places.js").Line} Line
 * @typedef {import("./replay.js").Visit} Visit
 * @typedef {{ move: import("./replay.js").Move, place: Place, state: string }} Cast a job as it is to be shown
 */

// Jobs glide to their places over at most this many steps, and are simply put there after a longer jump.
const GLIDE = 12;
/** @type {[import("./replay.js").Change, string][]} */
const TALLIES = [["finishes", "served"], ["rejected", "turned away"], ["gives up", "gave up"]];
// A single queue with one server is magnified by this factor, if the picture is at least this wide.
const ZOOM = 1.5;
const ROOMY = 620;
const stillness = matchMedia("(prefers-reduced-motion: reduce)");

/** @param {Place} place */
const moved = ({ x, y, size }) => `translate(${x}px,${y}px) scale(${size})`;

/**
 * Changes a text only if it differs, which spares the browser a layout.
 * @param {Element} element
 * @param {string} text
 */
export function write(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/**
 * The outline of a job of some class.
 * @param {number} kind
 */
export const outline = (kind) => svg("path", { class: "outline", d: shape(kind), style: `--own:${colour(kind)}` });

export class Stage {
  /** @type {Map<string, { job: number, element: SVGElement }>} the jobs on the stage, by their visits */
  tokens = new Map();
  /** @type {import("./places.js").Row[]} */
  rows = [];
  /** @type {{ box: SVGElement, clock: SVGElement }[][]} */
  servers = [];
  /** @type {Map<Line, SVGElement>} the counts of the jobs without a place */
  beyond = new Map();
  /** @type {HTMLElement[]} */
  counts = [];
  /** @type {SVGElement[]} the lines from a dispatcher to its servers */
  routes = [];
  shown = NaN;
  width = 0;

  /** @param {import("./replay.js").Replay} replay */
  constructor(replay) {
    this.replay = replay;
    this.lane = replay.lane;
    // In a network, a job is served many times.
    const isNetwork = !this.lane.isDispatched && this.lane.sites.filter((site) => site.name).length > 1;
    const happens = new Set(this.lane.moves.map((move) => move[3]));
    this.tallies = TALLIES.filter(([change]) => happens.has(change) && !(isNetwork && change === "finishes"));
    this.tally = html("div", { class: "tally soft" });
    this.head = html("div", { class: "head" }, html("div", { class: "name" }, this.lane.name), this.tally);
    this.jobs = svg("g");
    this.element = html("div", { class: "stage" });
  }

  /** @param {number} room the width in pixels */
  layout(room) {
    const { sites, isDispatched } = this.lane;
    const isSingle = !isDispatched && sites.length === 1 && sites[0].seats === 1 && !sites[0].name;
    const zoom = isSingle && room >= ROOMY ? ZOOM : 1;
    const width = room / zoom;
    const { rows, height } = rowsOf(this.lane, width);
    [this.rows, this.width, this.shown] = [rows, width, NaN];
    const drawing = svg("svg", { width: room, height: zoom * height, viewBox: `0 0 ${width} ${height}`, "aria-hidden": true });
    if (isDispatched) this.addBalancer(drawing);
    if (zoom > 1) this.addCaption(drawing, rows[0]);
    this.beyond.clear();
    this.servers = rows.map((row, site) => {
      const isOutside = this.lane.sites[site].service === "backoff";
      if (row.queue) this.addLine(drawing, row.queue, isOutside ? "outside" : row.seats[0]?.size < 1 ? "thin" : "track");
      if (row.pool) this.addLine(drawing, row.pool, "server");
      if (this.lane.isDispatched && (row.seats[0].size === 1 || site % 10 === 0)) {
        drawing.append(svg("text", { class: "small end", x: FAN + 16, y: row.y }, String(site)));
      }
      return row.seats.map(({ x, y, size }) => {
        const side = 27 * size;
        const square = { x: x - side / 2, y: y - side / 2, width: side, height: side, rx: side / 4 };
        const box = svg("rect", { class: size < 1 ? "track" : "server", ...square });
        const clock = svg("rect", { class: "clock", pathLength: 1, ...square });
        drawing.append(box, size < 1 ? "" : clock);
        return { box, clock };
      });
    });
    drawing.append(this.jobs);

    const labelled = this.lane.isDispatched ? [{ name: "", next: "" }] : this.lane.sites;
    this.counts = labelled.map(() => html("span", { class: "count" }));
    const labels = labelled.map(({ name, next }, site) => {
      const named = html("span", { class: "site", title: name }, html("b", {}, name), html("span", { class: "soft" }, name && next && ` → ${next}`));
      return html("div", { class: zoom > 1 ? "label large" : "label", style: `top:${rows[site].top}px` }, named, this.counts[site]);
    });
    this.element.replaceChildren(drawing, ...labels);
  }

  // A dispatcher's box stands halfway between its first server and its last.
  middle() {
    return (this.rows[0].y + this.rows[this.rows.length - 1].y) / 2;
  }

  /** @param {SVGElement} drawing */
  addBalancer(drawing) {
    const y = this.middle();
    this.routes = this.rows.map((row) => svg("path", { class: "route", d: `M${BALANCER} ${y}L${FAN} ${row.y}` }));
    const box = svg("rect", { class: "balancer", x: 1, y: y - 14, width: BALANCER - 1, height: 28, rx: 6 });
    drawing.append(...this.routes, box, svg("text", { class: "middle named", x: BALANCER / 2, y }, "balancer"));
  }

  /**
   * Names the server of a single queue. The count of the waiting jobs stands above the queue itself.
   * @param {SVGElement} drawing
   * @param {import("./places.js").Row} row
   */
  addCaption(drawing, { seats }) {
    drawing.append(svg("text", { class: "middle caption", x: seats[0].x, y: seats[0].y + 20 }, "server"));
  }

  /**
   * @param {SVGElement} drawing
   * @param {Line} line
   * @param {string} look
   */
  addLine(drawing, line, look) {
    const count = svg("text", { class: "small", x: line.beyond.x, y: line.beyond.y });
    this.beyond.set(line, count);
    drawing.append(svg("rect", { class: look, ...line.box, rx: 6 }), count);
  }

  /**
   * Shows the state after a step. Within the step, only the servers' clocks run.
   * @param {number} step
   * @param {number} time
   */
  draw(step, time) {
    const { replay } = this;
    if (step !== this.shown) {
      replay.go(step);
      this.put(this.cast(), step > this.shown && step - this.shown <= GLIDE && !stillness.matches);
      this.label();
      const chosen = replay.steps[step].filter((move) => move.change === "joins").map((move) => move.site);
      this.routes.forEach((route, site) => route.classList.toggle("chosen", chosen.includes(site)));
      this.shown = step;
    }
    this.servers.forEach((servers, site) => {
      const left = servers.map(() => 0);
      for (const visit of servers.length ? replay.visits[site].values() : []) {
        if (visit.started) left[visit.started.server ?? 0] = replay.left(visit, time);
      }
      servers.forEach(({ box, clock }, server) => {
        box.classList.toggle("down", replay.down.has(server));
        set(clock, { "stroke-dasharray": `${replay.down.has(server) ? 0 : left[server].toFixed(3)} 1` });
      });
    });
  }

  // The jobs that have a place, and those that leave in this step.
  cast() {
    /** @type {Map<string, Cast>} */
    const cast = new Map();
    /**
     * @param {Line | undefined} line
     * @param {Visit[]} visits
     * @param {string} state
     */
    const lineUp = (line, visits, state) => {
      if (!line) return;
      visits.slice(0, line.length).forEach(({ joined }, at) => cast.set(joined.key, { move: joined, place: line.place(at), state }));
      // A thin row has no room for a number.
      const [count, more] = [this.beyond.get(line), visits.length - line.length];
      if (count) write(count, more <= 0 ? "" : line.box.height < 12 ? "…" : `+${more}`);
    };
    this.rows.forEach((row, site) => {
      const visits = [...this.replay.visits[site].values()];
      lineUp(row.queue, visits.filter((visit) => !visit.started), "waiting");
      lineUp(row.pool, visits.filter((visit) => visit.started), "served");
      for (const { joined, started } of row.pool ? [] : visits) {
        if (started) cast.set(joined.key, { move: joined, place: row.seats[started.server ?? 0], state: "served" });
      }
    });

    // Each door has room for one job, and a job that goes on to another station needs none.
    const moves = this.replay.steps[this.replay.step];
    const latest = new Map(moves.filter((move) => gain(move.change) || move.change === "rejected").map((move) => [move.job, move]));
    for (const move of latest.values()) {
      if (move.change === "joins") continue;
      const { y, seats, queue } = this.rows[move.site];
      const isDone = move.change === "finishes";
      const place = { x: isDone ? this.width - DOOR / 2 + 2 : (queue?.box.x ?? DOOR) - DOOR / 2 - 2, y, size: seats[0]?.size ?? 1 };
      cast.set(`door ${move.site} ${isDone}`, { move, place, state: isDone ? "done" : "lost" });
    }
    return [...cast.values()];
  }

  /**
   * @param {Cast[]} cast
   * @param {boolean} glides
   */
  put(cast, glides) {
    const old = this.tokens;
    this.tokens = new Map();
    this.jobs.classList.toggle("glides", glides);
    if (!glides) this.jobs.replaceChildren();
    const keys = new Set(cast.map(({ move }) => move.key));
    // A job that goes on to another station keeps its element, and so is seen to go there.
    const free = new Map([...old].filter(([key]) => !keys.has(key)).map(([key, { job }]) => [job, key]));
    for (const { move, place, state } of cast) {
      const key = old.has(move.key) ? move.key : (free.get(move.job) ?? "");
      const element = (glides && old.get(key)?.element) || this.enter(move, glides);
      old.delete(key);
      set(element, { class: `job ${state}${place.size < 1 ? " tiny" : ""}`, "data-site": move.site });
      element.style.transform = moved(place);
      this.tokens.set(move.key, { job: move.job, element });
    }
    for (const { element } of glides ? old.values() : []) {
      set(element, { "data-site": false });
      element.animate({ opacity: 0 }, { duration: 320, easing: "ease-in" }).onfinish = () => element.remove();
    }
  }

  /**
   * @param {import("./replay.js").Move} move
   * @param {boolean} glides
   */
  enter({ job, kind, site, step }, glides) {
    const number = svg("text", { class: job > 999 ? "long" : false }, String(job));
    const element = svg("g", { "data-job": job }, outline(kind), number, svg("path", { class: "cross", d: "M-10 10L10-10" }));
    this.jobs.append(element);
    if (!glides) return element;
    // A job that has waited beyond the last place only fades in.
    const [x, y] = this.lane.isDispatched ? [BALANCER, this.middle()] : [0, this.rows[site].y];
    const door = { x, y, size: this.rows[site].seats[0]?.size ?? 1 };
    element.animate([{ offset: 0, opacity: 0, ...(step > this.shown && { transform: moved(door) }) }], { duration: 320, easing: "ease-out" });
    return element;
  }

  label() {
    const { visits, tally, down } = this.replay;
    write(this.tally, this.tallies.map(([change, word]) => `${figure(tally.get(change) ?? 0)} ${word}`).join(" · "));
    const waiting = visits.map((here) => [...here.values()].filter((visit) => !visit.started).length);
    if (this.lane.isDispatched) {
      const idle = visits.filter((here) => !here.size).length;
      return write(this.counts[0], `${figure(waiting.reduce((sum, it) => sum + it))} waiting · ${idle} of ${visits.length} servers idle`);
    }
    this.lane.sites.forEach(({ service, servers, seats, room }, site) => {
      const served = figure(visits[site].size - waiting[site]);
      const parts = {
        backoff: [`${figure(waiting[site])} will try again`],
        unlimited: [`${served} in service`],
        shared: [`${served} sharing ${servers === 1 ? "the server" : `${figure(servers)} servers`}`],
        servers: [
          `${figure(waiting[site])} waiting`,
          room !== null && `room for ${figure(room)}`,
          !seats && `${served} of ${figure(servers)} busy`,
          down.size && `${figure(down.size)} down`,
        ],
      };
      write(this.counts[site], parts[service].filter(Boolean).join(" · "));
    });
  }
}
