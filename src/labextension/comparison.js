// Runs the cells of an invitation, and shows copies of their outputs in the invitation's own box.

/**
 * @typedef {(id: string) => Promise<void>} Run runs a cell and those that it needs
 * @typedef {{ data: Record<string, any>, metadata: object, trusted: boolean }} Copy an output, which outlives its cell's next run
 * @typedef {{ ran: Set<string>, failed?: any }} Outcome the ids of the cells that ran, and the first cell with a new error
 */

/** A board or a live view ends with the next run of its cell, so it cannot be copied. */
const WIDGET = "application/vnd.jupyter.widget-view+json";

export const STYLE = `
  .pillars-sides { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 380px), 1fr)); gap: 0 16px; }
  .pillars-side { min-width: 0; margin-top: 8px; padding-top: 4px; overflow-x: auto; border-top: 1px solid var(--jp-border-color2); }
  .pillars-side > strong { display: block; margin-bottom: 4px; }
  .pillars-side .jp-RenderedHTMLCommon { padding-right: 0; }
  .pillars-side figure { margin: 0; }
  .pillars-side .jp-RenderedText { max-height: 24em; padding-left: 0; overflow: auto; }
  .jp-RenderedHTMLCommon .pillars-side .jp-RenderedText pre { margin: 0; background: none; }`;

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag @param {object} properties @param {(Node | string)[]} children
 */
export function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/**
 * Keeps the notebook's shortcuts away from a control in a box, where the arrow keys must move among the choices. Keys such
 * as Ctrl+S and Shift+Enter keep their meaning. The attribute must be on the control itself, because the shortcuts apply to
 * whatever has the focus, and Notebook 7 handles a key before the box hears of it.
 * @param {KeyboardEvent} event
 */
function keepPlainKeys({ target, key, ctrlKey, metaKey, altKey, shiftKey }) {
  if (!(target instanceof Element) || !target.closest(".pillars-invitation")) return;
  const isShortcut = ctrlKey || metaKey || altKey || (shiftKey && key === "Enter");
  target.toggleAttribute("data-lm-suppress-shortcuts", !isShortcut);
}
window.addEventListener("keydown", keepPlainKeys, { capture: true });

/** A box whose plain keys and double clicks are not the notebook's. @param {(Node | string)[]} children */
export function box(...children) {
  const made = element("div", { className: "pillars-invitation mathjax_ignore" }, ...children);
  made.ondblclick = (event) => event.stopPropagation();
  made.onsubmit = (event) => event.preventDefault();
  return made;
}

/** The models of a cell's outputs. A text cell has none, and neither has a deleted cell. @param {any} cell @returns {any[]} */
function outputsOf(cell) {
  const outputs = cell?.model?.outputs;
  return Array.from({ length: outputs?.length ?? 0 }, (_, at) => outputs.get(at));
}

/** @param {any} cell */
export const errorsOf = (cell) => outputsOf(cell).filter((output) => output.type === "error");

/** Each copy keeps the trust that its output has now, because a run makes the whole cell trusted. @param {any} cell @returns {Copy[]} */
export function copiesOf(cell) {
  const lasting = outputsOf(cell).filter((output) => !(WIDGET in output.data));
  return lasting.map(({ data, metadata, trusted }) => ({ data: { ...data }, metadata: { ...metadata }, trusted }));
}

/**
 * Runs these cells in order, and stops when another cell that they need fails.
 * @param {any} notebook @param {string[]} ids @param {Run} run
 * @param {(text: string) => void} tell is told the progress
 * @returns {Promise<Outcome>}
 */
export async function runWatched(notebook, ids, run, tell) {
  const session = notebook.parent.sessionContext;
  tell("Waiting for the kernel…");
  await session.ready;
  await session.session?.kernel?.info;
  // The extension waits for the same reply, and must have it before it can ask which cells are needed.
  await new Promise((resume) => setTimeout(resume));

  /** @type {Outcome} */
  const outcome = { ran: new Set() };
  const models = notebook.widgets.map((/** @type {any} */ cell) => cell.model);
  const oldErrors = new Set(notebook.widgets.flatMap(errorsOf));
  const count = (/** @type {any} */ model, /** @type {any} */ { name, newValue }) => {
    if (name !== "executionCount" || !newValue) return;
    outcome.ran.add(model.id);
    tell(`The cells are running (${outcome.ran.size} finished)…`);
  };

  tell("The cells are running…");
  for (const model of models) model.stateChanged.connect(count);
  try {
    for (const id of ids) {
      await run(id);
      outcome.failed = notebook.widgets.find((/** @type {any} */ cell) => errorsOf(cell).some((it) => !oldErrors.has(it)));
      if (outcome.failed && !ids.includes(outcome.failed.model.id)) break;
    }
  } catch (error) {
    // JupyterLab rejects a run whose kernel has gone. The outcome tells the caller which cells did not run.
    console.warn(error);
  } finally {
    for (const model of models) model.stateChanged.disconnect(count);
  }
  return outcome;
}

/**
 * Prepares the end of a run that a button has begun. A run moves the focus to the cell, and new outputs move the page.
 * The returned function undoes both, unless the reader has gone elsewhere in the meantime.
 * @param {HTMLElement} node the invitation
 */
export function keepPlace(node) {
  const watch = new AbortController();
  for (const type of ["wheel", "pointerdown", "keydown"]) {
    window.addEventListener(type, () => watch.abort(), { capture: true, passive: true, signal: watch.signal });
  }
  return async (/** @type {HTMLElement} */ button, /** @type {HTMLElement} */ result = node) => {
    await Promise.allSettled([...result.querySelectorAll("img")].map((image) => image.decode()));
    await new Promise(requestAnimationFrame);
    if (watch.signal.aborted) return;
    watch.abort();
    button.focus({ preventScroll: true });
    for (const shown of [result, node]) shown.scrollIntoView({ block: "nearest" });
  };
}

/** Copies of outputs, side by side under their titles. */
export class Sides {
  node = element("div", { className: "pillars-sides" });
  /** @type {any[]} */
  renderers = [];

  /** @param {any} notebook */
  constructor(notebook) {
    this.rendermime = notebook.rendermime;
  }

  clear() {
    this.renderers.splice(0).forEach((renderer) => renderer.dispose());
    this.node.replaceChildren();
  }

  /** @param {string} title @param {Copy[]} copies @param {string} [note] stands in for the outputs if there are none */
  async add(title, copies, note = "There is no output to show here.") {
    const side = element("div", { className: "pillars-side", role: "group", ariaLabel: title, tabIndex: 0 });
    side.append(element("strong", {}, title), copies.length ? "" : note);
    this.node.append(side);
    await Promise.allSettled(copies.map((copy) => this.render(copy, side)));
    for (const claims of side.querySelectorAll("details.pillars-claim")) claims.setAttribute("open", "");
  }

  /** As in a cell, an untrusted output gets only a safe renderer, which sanitises it. @param {Copy} copy @param {HTMLElement} side */
  async render(copy, side) {
    const type = this.rendermime.preferredMimeType(copy.data, copy.trusted ? "any" : "ensure");
    if (!type) return;
    const renderer = this.rendermime.createRenderer(type);
    this.renderers.push(renderer);
    side.append(renderer.node);
    await renderer.renderModel(this.rendermime.createModel(copy));
  }
}
