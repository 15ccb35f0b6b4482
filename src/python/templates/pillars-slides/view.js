// Brings the figures of a slide into the state that the slide is about.
/* exported showView */

/**
 * @typedef {object} View
 * @property {number} [step] of an animation; a negative one counts from the end
 * @property {Record<string, string>} [set] the positions of sliders and menus, by their labels
 * @property {number[]} [crop] the part of a picture that is shown, in per cent of its height from the top
 * @property {number[]} [marks] the lines of code that are highlighted
 * @property {number[]} [deleted] those that are struck out
 * @property {boolean} [isOptional] the slide is shown only with `?code`
 *
 * @typedef {HTMLElement & {fit(): void, controls: import("../../../library/base/display/motion/controls.js").Controls}} Film
 * @typedef {HTMLInputElement | HTMLSelectElement} Control
 */

/** @param {ParentNode} parent */
const filmsIn = (parent) => /** @type {Film[]} */ (within(parent, "[data-film]"));

/** @param {ParentNode} parent */
const controlsIn = (parent) => /** @type {Control[]} */ (within(parent, "label > :is(input[type=range], select)"));

/** @param {Control} control */
const labelOf = (control) => control.previousSibling?.textContent?.trim() ?? "";

/** @param {Control} control */
const positionsOf = (control) => (control instanceof HTMLSelectElement ? control.length : Number(control.max) + 1);

/**
 * Waits for the sliders and the animations, which unpack their figures first, and then for all pictures.
 * @param {HTMLElement} parent
 */
async function figuresShown(parent) {
  const players = within(parent, "div").filter(isPlayer);
  const areShown = () => players.every((player) => player.querySelector("input, select, button")) && filmsIn(parent).every((film) => film.controls?.scene);
  for (let tries = 0; tries < 1000 && !areShown(); tries++) await new Promise((done) => setTimeout(done, 10));
  /** @param {HTMLImageElement} image */
  const loaded = (image) => new Promise((done) => ["load", "error"].forEach((name) => image.addEventListener(name, done)));
  await Promise.all([...parent.querySelectorAll("img")].filter((image) => !image.complete).map(loaded));
}

/**
 * Moves a control by some positions. After the last comes the first.
 * @type {(control: Control, by: number) => void}
 */
function turn(control, by) {
  const moved = (/** @type {number} */ at) => (at + by + positionsOf(control)) % positionsOf(control);
  if (control instanceof HTMLSelectElement) control.selectedIndex = moved(control.selectedIndex);
  else control.valueAsNumber = moved(control.valueAsNumber);
  for (const name of ["input", "change"]) control.dispatchEvent(new Event(name, { bubbles: true }));
}

/**
 * Returns whether the control has a position with this text.
 * @type {(control: Control, text: string) => boolean}
 */
function turnTo(control, text) {
  for (let tries = 0; tries < positionsOf(control); tries++) {
    if ((control.getAttribute("aria-valuetext") ?? control.value) === text) return true;
    turn(control, 1);
  }
  return false;
}

/**
 * Returns a sentence for each part of the view that the figure does not have.
 * @type {(slide: HTMLElement, view: View) => Promise<string[]>}
 */
async function showView(slide, { set = {}, step, crop, marks = [], deleted = [] }) {
  const mistakes = [];
  for (const [label, text] of Object.entries(set)) {
    const control = controlsIn(slide).find((it) => labelOf(it) === label);
    if (!control || !turnTo(control, text)) mistakes.push(`This figure has no position ${label} = ${text}; correct "set".`);
  }
  await figuresShown(slide);
  if (step !== undefined) {
    slide.classList.add("at-step");
    const controls = filmsIn(slide)[0]?.controls;
    const last = controls?.scene?.last ?? -1;
    const wanted = step < 0 ? last + 1 + step : step;
    if (wanted >= 0 && wanted <= last) controls.go(wanted);
    else mistakes.push(`This figure has no step ${step}; correct "step".`);
  }
  const picture = slide.querySelector("img");
  if (crop && picture) {
    const [share, ratio] = [crop[1] - crop[0], picture.naturalWidth / picture.naturalHeight];
    slide.style.setProperty("--ratio", String((100 * ratio) / share));
    slide.style.setProperty("--position", `${crop[0] && (100 * crop[0]) / (100 - share)}%`);
    slide.classList.add("cropped");
  }
  const code = slide.querySelector(".jp-InputArea-editor pre");
  if (code && marks.length + deleted.length) {
    /** @type {(line: string, at: number) => string} */
    const shown = (line, at) => (deleted.includes(at) ? `<del>${line}</del>` : marks.includes(at) ? `<mark>${line}</mark>` : line);
    code.innerHTML = code.innerHTML.split("\n").map(shown).join("\n");
  }
  return mistakes;
}
