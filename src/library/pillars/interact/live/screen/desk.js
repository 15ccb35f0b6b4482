// The reader's controls. Like a board, they read the news from one widget, and write the session into another.
import { button, html, set } from "../../../../base/display/motion/elements.js";
import { frameAt, isQueue, parsed, roundedLoad, timeAt, told, usualLoad } from "./film.js";
import { LiveScene } from "./scene.js";

/** @typedef {import("./film.js").Film} Film */
/** @typedef {import("../../../../base/display/motion/controls.js").Controls} Controls */
/** @typedef {{turn: number, film: Film, asked: string | null, trouble: string | null}} News */

// Each button, its line with # for the nodes, and what it does to them.
const FAULTS = [
  ["Crash", "crash #", "They are down until you restart them"],
  ["Slow", "slow # by 5", "They take five times as long"],
  ["Cut off", "cut #", "They reach each other, but not the rest"],
  ["Deafen", "deafen #", "They can send to the rest, but receive nothing from them"],
];
const LOADS = [0.1, 0.25, 0.5, 0.75, 0.9, 1, 1.1, 1.25, 1.5, 2, 3];
const SERVERS = Array.from({ length: 20 }, (_, at) => at + 1);
// So many milliseconds after an intervention, the reader is told that no answer has come.
const PATIENCE = 1500;

/**
 * Shows a value in a list. The list may be open, so it is left alone unless the value is new.
 * @param {HTMLSelectElement} list
 * @param {number[]} usual
 * @param {number} value
 */
function select(list, usual, value) {
  if (list.dataset.value === String(value)) return;
  list.dataset.value = String(value);
  const all = [...new Set([...usual, value])].sort((one, other) => one - other);
  list.replaceChildren(...all.map((it) => html("option", { selected: it === value }, String(it))));
}

/** @param {string[]} script */
const cellOf = (script) => `// \`experiment\` is the LiveView that you have played.
let session = experiment.replay(\n    "${script.join("\n     ")}",\n);
session.play();`;

class Desk {
  /** @type {Film | undefined} */
  film;
  /** @type {Set<number>} */
  chosen = new Set();
  /**
   * The session that has been sent, until its film comes.
   * @type {string[] | undefined}
   */
  pending;
  // Whether the picture plays on when the film comes.
  resumes = !matchMedia("(prefers-reduced-motion: reduce)").matches;
  text = "";
  timer = 0;

  /**
   * @param {Controls} controls
   * @param {Element} widgets
   */
  constructor(controls, widgets) {
    this.controls = controls;
    this.widgets = widgets;
    this.faults = FAULTS.map(([name, line, title]) => button({ title }, () => this.strike(line), name));
    this.heal = button({}, () => this.intervene(`heal ${this.nodes}`.trim()));
    this.load = html("select");
    this.load.onchange = () => this.change("load", this.load, this.film && usualLoad(this.film, this.step));
    this.loadName = html("span");
    this.servers = html("select", { "aria-label": "Servers" });
    this.servers.onchange = () => this.change("servers", this.servers);
    this.staff = html("label", {}, "Servers ", this.servers);
    const copy = button({ class: "copy" }, () => this.copy(), "Copy as a cell");
    const tools = html("div", { class: "tools" }, ...this.faults, this.heal, html("label", {}, this.loadName, this.load), this.staff, copy);

    this.session = html("div", { class: "session" });
    this.hint = html("div", { class: "hint", role: "status" });
    this.cell = html("pre", { class: "cell", hidden: true });
    controls.body.before(tools, this.session, this.hint, this.cell);
    new MutationObserver(() => this.read()).observe(widgets, { childList: true, subtree: true });
    this.read();
  }

  get nodes() {
    return [...this.chosen].sort((one, other) => one - other).join(" ");
  }

  get script() {
    return this.pending ?? this.film?.script ?? [];
  }

  get step() {
    return Math.floor(this.controls.position);
  }

  read() {
    const text = this.widgets.querySelector("[data-news]")?.getAttribute("data-news");
    if (!text || text === this.text) return;
    /** @type {News} */
    const { turn, film, asked, trouble } = JSON.parse((this.text = text));
    if (this.pending && asked !== null && asked !== this.pending.join("\n")) return;

    clearTimeout(this.timer);
    const step = asked === null && !this.pending ? 0 : this.step;
    const hasFocus = [this.session, this.controls.body].some((it) => it.matches(":focus-within"));
    [this.film, this.pending] = [film, undefined];
    this.hint.textContent = trouble ? `Nothing has changed: ${trouble}.` : "";
    this.cell.textContent = cellOf(film.script);
    this.session.replaceChildren(...film.script.map((line) => this.chip(film, line)));
    for (const part of [...this.faults, this.heal]) part.hidden = isQueue(film);
    this.staff.hidden = !isQueue(film);

    const plays = this.resumes || this.controls.isPlaying;
    this.resumes = false;
    this.controls.show(new LiveScene(film, this), step);
    if (plays && step < film.last) this.controls.toggle();
    if (hasFocus) this.controls.element.focus({ preventScroll: true });
    set(this.controls.element, { "data-turn": turn });
  }

  /**
   * The button that shows an intervention, and removes it.
   * @param {Film} film
   * @param {string} line
   */
  chip(film, line) {
    const [time, action] = parsed(line);
    const restarts = action.startsWith("heal") && film.lanes.some((lane) => lane.restarts.some(([at]) => at === time));
    const words = told(film, line) + (restarts ? " and restart" : "");
    const remove = () => this.send(this.script.filter((_, at) => at !== this.script.lastIndexOf(line)));
    return button({ "aria-label": `Remove ${words}`, title: "Remove", "data-time": time }, remove, `${words} ✕`);
  }

  /** @param {number} node */
  choose(node) {
    if (!this.chosen.delete(node)) this.chosen.add(node);
    this.follow(this.step);
    this.controls.draw();
  }

  /**
   * Makes the controls agree with a frame.
   * @param {number} step
   */
  follow(step) {
    const { film } = this;
    if (!film || this.pending) return;
    const [frame, hasEnded] = [frameAt(film.lanes[0], step), step === film.last];
    this.faults.forEach((it) => set(it, { "aria-disabled": hasEnded || this.chosen.size === 0 }));

    const isDown = (/** @type {number} */ node) => frame?.conditions[node] === "down" && (this.chosen.has(node) || !this.chosen.size);
    const forgets = film.lanes.some((lane) => lane.volatile.some(isDown));
    const title = forgets ? "Ends the faults. Crashed nodes restart without their memory" : "Ends the faults";
    set(this.heal, { "aria-disabled": hasEnded, title }).textContent = (this.chosen.size ? "Heal" : "Heal all") + (forgets ? " and restart" : "");

    const usual = usualLoad(film, step);
    this.loadName.textContent = usual ? "Load " : "Load × ";
    set(this.load, { "aria-label": usual ? "Load" : "Load, as a multiple of the usual one" });
    this.load.disabled = this.servers.disabled = hasEnded;
    const loads = usual ? [...LOADS, roundedLoad(usual)] : LOADS;
    select(this.load, loads, usual ? roundedLoad(usual * (frame?.load ?? 1)) : (frame?.load ?? 1));
    select(this.servers, SERVERS, frame?.servers ?? 1);
    for (const chip of this.session.querySelectorAll("button")) chip.classList.toggle("ahead", Number(chip.dataset.time) > timeAt(film, step));
  }

  /** @param {string} line */
  strike(line) {
    if (this.chosen.size) this.intervene(line.replace("#", this.nodes));
    else this.hint.textContent = "First choose one or more nodes in the picture.";
  }

  /**
   * @param {string} name
   * @param {HTMLSelectElement} list
   * @param {number} unit what the list shows for a value of 1 in the session
   */
  change(name, list, unit = 1) {
    list.dataset.value = list.value;
    const isUnit = Number(list.value) === roundedLoad(unit);
    this.intervene(`${name} ${isUnit ? 1 : Number((Number(list.value) / unit).toPrecision(6))}`, name);
  }

  /**
   * @param {string} action
   * @param {string} [setting] whose earlier change at the same moment it replaces
   */
  intervene(action, setting) {
    if (!this.film || this.step === this.film.last) return;
    const when = `at ${timeAt(this.film, this.step)}: `;
    this.chosen.clear();
    this.send([...this.script.filter((line) => !setting || !line.startsWith(when + setting)), when + action]);
  }

  /**
   * The picture waits for the new film, because the rest of the old one no longer holds.
   * @param {string[]} script
   */
  send(script) {
    const input = this.widgets.querySelector(".pillars-play-move input");
    if (!(input instanceof HTMLInputElement)) return;
    this.resumes ||= this.controls.isPlaying;
    this.pending = script;
    this.controls.go(this.step);

    // A widget tells the kernel only of a text that is new.
    input.value = JSON.stringify({ session: script.join("\n"), nonce: Math.random() });
    input.dispatchEvent(new Event("change", { bubbles: true }));
    clearTimeout(this.timer);
    this.timer = setTimeout(() => (this.hint.textContent = "Waiting for the simulation. If the kernel was restarted, run the cell again."), PATIENCE);
  }

  async copy() {
    this.cell.hidden = false;
    try {
      await navigator.clipboard.writeText(this.cell.textContent ?? "");
      this.hint.textContent = "Copied. Paste it into a cell below this one.";
    } catch {
      this.hint.textContent = "A click selects the code. Copy it into a cell below this one.";
    }
  }
}

/**
 * Starts a picture. One without a film is live.
 * @param {Film | null} film
 * @param {Controls} controls
 * @param {HTMLElement} host
 */
export function begin(film, controls, host) {
  const widgets = host.closest(".pillars-play-board");
  if (film) controls.show(new LiveScene(film), film.last);
  else if (widgets) new Desk(controls, widgets);
}
