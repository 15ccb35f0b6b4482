// Play, pause, step, speed and the scrubber, and the clock behind them.
import { button, clamp, html, set, svg } from "./elements.js";

/**
 * What a picture draws. Its steps are numbered from 0, the start. A position between two whole numbers lies within the
 * later step.
 * @typedef {object} Scene
 * @property {HTMLElement} element
 * @property {string} title
 * @property {number} last the number of the last step
 * @property {(step: number) => number} seconds how long a step takes at normal speed
 * @property {(step: number) => string} place such as "step 3 of 25"
 * @property {(step: number) => string} sentence what happens in a step
 * @property {(width: number) => void} layout arranges the parts for a width in pixels
 * @property {(position: number) => void} draw
 * @property {(step: number) => void} [rests] is told of the step at which the picture has come to rest
 */

const SPEEDS = [0.25, 0.5, 1, 2, 4, 8];
// A single step is shown in this many seconds.
const SINGLE = 0.55;
// Below this width in pixels, parts stand above each other.
export const NARROW = 620;
const ICONS = {
  play: "M4 2L14 8L4 14Z",
  pause: "M3 2h4v12H3ZM9 2h4v12H9Z",
  back: "M3 3h2v10H3ZM13 3v10L6 8Z",
  on: "M11 3h2v10h-2ZM3 3v10l7-5Z",
};
export const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");

/** @param {string} path */
const icon = (path) => svg("svg", { viewBox: "0 0 16 16", "aria-hidden": true }, svg("path", { d: path }));

export class Controls {
  /** @type {Scene | undefined} */
  scene;
  position = 0;
  // The step at which the picture will come to rest.
  target = 0;
  isPlaying = false;
  isVisible = false;
  width = 0;
  frame = 0;
  // Whether the reader has played, paused or moved the picture.
  isUsed = false;
  // Is called when the reader uses the controls, and when the picture starts or stops playing.
  onChange = () => {};

  constructor() {
    this.play = button({ class: "play" }, () => this.toggle());
    this.back = button({ "aria-label": "One step back", title: "One step back (←)" }, () => this.by(-1), icon(ICONS.back));
    this.on = button({ "aria-label": "One step on", title: "One step on (→)" }, () => this.by(1), icon(ICONS.on));
    this.scrubber = html("input", { type: "range", min: 0, "aria-label": "Step" });
    this.scrubber.oninput = () => this.go(Number(this.scrubber.value));
    this.place = html("span", { class: "place" });
    const speeds = SPEEDS.map((speed) => html("option", { value: speed, selected: speed === 1 }, `${speed}×`));
    this.speed = html("select", { "aria-label": "Speed", title: "Speed (+ and −)" }, ...speeds);
    this.title = html("div", { class: "title" });
    this.sentence = html("p", { class: "sentence", tabindex: 0 });
    this.body = html("div");
    const bar = html("div", { class: "bar" }, this.play, this.back, this.on, this.scrubber, this.place, this.speed);
    this.element = html("div", { class: "picture", role: "group", tabindex: -1 }, this.title, bar, this.sentence, this.body);
    this.element.onkeydown = (event) => this.press(event);
    this.setPlaying(false);
  }

  /**
   * Shows a scene at a step. With `from`, the picture moves there from that position.
   * @param {Scene} scene
   * @param {number} step
   * @param {number} from
   */
  show(scene, step, from = step) {
    this.scene = scene;
    this.title.textContent = scene.title;
    set(this.element, { "aria-label": scene.title || "Moving picture" });
    this.scrubber.max = String(scene.last);
    // The scrubber must keep its length while the text beside it changes.
    this.place.style.minWidth = `${0.9 * scene.place(scene.last).length}ch`;
    if (scene.element.parentNode !== this.body) this.body.replaceChildren(scene.element);
    [this.position, this.target] = [from, step];
    this.resize(this.width);
    this.run();
  }

  /** @param {number} width */
  resize(width) {
    this.width = width;
    this.element.classList.toggle("narrow", width < NARROW);
    if (width) this.scene?.layout(width);
    this.draw();
  }

  /** @param {boolean} isVisible */
  setVisible(isVisible) {
    this.isVisible = isVisible;
    this.run();
  }

  /** @param {boolean} isPlaying */
  setPlaying(isPlaying) {
    this.isPlaying = isPlaying;
    const name = isPlaying ? "Pause" : "Play";
    set(this.play, { "aria-label": name, title: `${name} (space)` });
    this.play.replaceChildren(icon(isPlaying ? ICONS.pause : ICONS.play));
    // A screen reader could not keep up with the sentences of a picture that plays.
    set(this.sentence, { "aria-live": isPlaying ? "off" : "polite" });
    this.onChange();
  }

  use() {
    this.isUsed = true;
    this.onChange();
  }

  /**
   * Plays from a step to the end.
   * @param {number} step
   */
  playFrom(step) {
    this.setPlaying(true);
    [this.position, this.target] = [step, this.scene?.last ?? 0];
    this.run();
  }

  toggle() {
    if (!this.scene) return;
    this.use();
    this.setPlaying(!this.isPlaying);
    if (this.isPlaying && this.position >= this.scene.last) this.position = 0;
    this.target = this.isPlaying ? this.scene.last : Math.ceil(this.position);
    this.run();
  }

  /**
   * Goes to a step at once, at the reader's request.
   * @param {number} step
   */
  go(step) {
    this.use();
    this.moveTo(step);
  }

  /** @param {number} step */
  moveTo(step) {
    this.position = this.target = clamp(step, 0, this.scene?.last ?? 0);
    this.run();
  }

  /**
   * Goes some steps on or back. One step on is seen in motion.
   * @param {number} steps
   */
  by(steps) {
    const now = Math.ceil(this.position);
    if (steps !== 1 || now === this.scene?.last) return this.go(now + steps);
    this.use();
    this.setPlaying(false);
    [this.position, this.target] = [now, now + 1];
    this.run();
  }

  // Moves towards the target. Nothing is scheduled while the picture is at rest or off the screen.
  run() {
    cancelAnimationFrame(this.frame);
    if (!this.isPlaying && (reducedMotion.matches || !this.isVisible)) this.position = this.target;
    if (this.position >= this.target) {
      if (this.isPlaying) this.setPlaying(false);
      this.draw();
      this.scene?.rests?.(this.target);
    } else if (this.isVisible) {
      this.draw();
      const before = performance.now();
      this.frame = requestAnimationFrame(() => {
        this.advance(Math.min((performance.now() - before) / 1000, 0.25));
        this.run();
      });
    }
  }

  /** @param {number} seconds */
  advance(seconds) {
    while (this.scene && seconds > 0 && this.position < this.target) {
      const step = Math.floor(this.position) + 1;
      const whole = this.isPlaying ? this.scene.seconds(step) / Number(this.speed.value) : SINGLE;
      const rest = (step - this.position) * whole;
      this.position = seconds >= rest ? step : this.position + seconds / whole;
      seconds -= rest;
    }
  }

  draw() {
    if (!this.scene) return;
    const position = reducedMotion.matches ? Math.floor(this.position) : this.position;
    const step = this.isPlaying ? Math.ceil(position) : this.target;
    const [place, sentence] = [this.scene.place(step), this.scene.sentence(step)];
    this.scrubber.value = String(step);
    set(this.scrubber, { "aria-valuetext": place });
    set(this.back, { "aria-disabled": step === 0 });
    set(this.on, { "aria-disabled": step === this.scene.last });
    this.place.textContent = place;
    if (this.sentence.textContent !== sentence) this.sentence.textContent = sentence;
    set(this.element, { "data-step": Number.isInteger(position) && position });
    if (this.width) this.scene.draw(position);
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    const { target, key } = event;
    if (event.ctrlKey || event.metaKey || event.altKey || !this.scene) return;
    const stride = Math.max(2, Math.round(this.scene.last / 10));
    /** @param {number} by */
    const faster = (by) => (this.speed.selectedIndex = clamp(this.speed.selectedIndex + by, 0, SPEEDS.length - 1));
    /** @type {Record<string, () => unknown>} */
    const keys = {
      " ": () => this.toggle(),
      ArrowLeft: () => this.by(-1),
      ArrowRight: () => this.by(1),
      PageUp: () => this.by(-stride),
      PageDown: () => this.by(stride),
      Home: () => this.go(0),
      End: () => this.go(Infinity),
      "+": () => faster(1),
      "-": () => faster(-1),
    };
    if (!keys[key]) return;
    // A deck of slides would take the key too.
    event.stopPropagation();
    const isPressed = key === " " && target instanceof Element && target.matches("button, summary, input:not([type=range])");
    if (isPressed || target instanceof HTMLSelectElement) return;
    event.preventDefault();
    keys[key]();
  }
}
