// The buttons of "Break it" and the choices of a prediction. A cell's metadata has both, as docs/lectures.md describes.
import { stateOf } from "./edits.js";

/** @typedef {import("./edits.js").Edit} Edit */
/** @typedef {(id: string) => Promise<void>} Run runs a cell and those that it needs */

const BY_HAND = "You have changed this code yourself, so it stays as it is. The line with − shows the original.";

export const STYLE = `
  .pillars-invitation { margin: 0 0 1em; padding: 6px 10px; border: 1px solid var(--jp-border-color1); border-radius: 4px; }
  .jp-CodeCell > .pillars-invitation { margin: 4px 0 0 72px; }
  .pillars-invitation :is(del, ins) {
    display: block; padding: 1px 4px; white-space: pre-wrap; overflow-wrap: anywhere; text-decoration: none;
    font: var(--jp-code-font-size) var(--jp-code-font-family);
  }
  .pillars-invitation del { background: #e0402f22; }
  .pillars-invitation ins { background: #009e7322; }
  .pillars-invitation button {
    margin: 6px 8px 0 0; padding: 3px 12px; font: inherit; color: inherit; cursor: pointer;
    background: var(--jp-layout-color2); border: 1px solid var(--jp-border-color1); border-radius: 4px;
  }
  .pillars-invitation button:disabled { opacity: 0.45; cursor: default; }
  .pillars-invitation label { display: inline-block; margin-right: 16px; }
  @media print { .pillars-invitation { display: none; } }`;

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag @param {object} properties @param {(Node | string)[]} children
 */
function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** A form whose keys and double clicks are not the notebook's. @param {(Node | string)[]} children */
function box(...children) {
  const form = element("form", { className: "pillars-invitation mathjax_ignore" }, ...children);
  form.dataset.lmSuppressShortcuts = "true";
  form.ondblclick = (event) => event.stopPropagation();
  form.onsubmit = (event) => event.preventDefault();
  return form;
}

/** @param {{ name?: string, choices: unknown[], answer: unknown }} question */
function prediction({ name = "Your prediction", choices, answer }) {
  const verdict = element("output", {});
  const radios = choices.map(() => element("input", { type: "radio", name: "choice", onchange: () => (verdict.value = "") }));
  const check = () => {
    const chosen = radios.findIndex((radio) => radio.checked);
    if (chosen < 0) verdict.value = "Choose one.";
    else verdict.value = choices[chosen] === answer ? "✓ Right. Run the experiment to see why." : "✗ No. Run the experiment, or try again.";
  };
  const labels = radios.map((radio, at) => element("label", {}, radio, ` ${choices[at]}`));
  const group = element("div", { role: "radiogroup", ariaLabel: name }, `${name}: `, ...labels);
  return box(group, element("button", { onclick: check }, "Check"), verdict);
}

/** @param {any} notebook @param {Edit} edit @param {Run} run */
function proposal(notebook, edit, run) {
  const indexOf = (/** @type {string} */ id) => notebook.widgets.findIndex((/** @type {any} */ it) => it.model.id === id);
  const target = () => notebook.widgets[indexOf(edit.cell)]?.model;
  const cells = [...new Set([edit.cell, ...(edit.runs ?? [])])];
  const [old, changed, status] = [element("del", {}), element("ins", {}), element("output", {})];
  let isRunning = false;

  async function toggle() {
    stateOf(target(), edit).toggle();
    isRunning = true;
    update();
    try {
      for (const id of cells) await run(id);
    } finally {
      isRunning = false;
      update();
    }
  }
  const [apply, restore] = ["Apply", "Restore"].map((label) => element("button", { onclick: toggle }, label));

  function update() {
    const state = target() && stateOf(target(), edit);
    const [head, tail] = [state?.before.split("\n").at(-1) ?? "", state?.after.split("\n")[0] ?? ""];
    old.textContent = `− ${(head + edit.old + tail).trim()}`;
    changed.textContent = `+ ${(head + edit.new + tail).trim()}`;
    apply.disabled = isRunning || state?.at === undefined || state.isApplied;
    restore.disabled = isRunning || !state?.isApplied;
    if (isRunning) status.value = "The cells are running.";
    else if (!state) status.value = "The cell of this edit has been deleted.";
    else if (state.at === undefined) status.value = BY_HAND;
    else status.value = state.isApplied ? "The code is changed." : "";
  }
  update();

  const link = (/** @type {string} */ label, /** @type {string} */ id, /** @type {string} */ side) =>
    element("button", { onclick: () => notebook.scrollToItem(indexOf(id), side) }, label);
  const links = edit.runs?.length ? [link("Show the result", cells[cells.length - 1], "end"), link("Show the code", edit.cell, "start")] : [];
  return { node: box(old, changed, apply, restore, ...links, status), update };
}

/**
 * The invitations of a cell. Each of a text cell's edits belongs to a paragraph; the others stand at the cell's end.
 * @param {any} cell @param {any} notebook @param {Run} run
 * @returns {{ node: HTMLElement, paragraph?: number, update?: () => void }[]}
 */
function invitationsOf(cell, notebook, run) {
  const listed = (/** @type {string} */ name) => [cell.model.getMetadata("pillars")?.[name]].flat();
  const isText = cell.model.type === "markdown";
  const edits = listed("edits").filter((it) => typeof it?.old === "string" && typeof it.new === "string" && (isText || it.label));
  const questions = listed("questions").filter((it) => isText && Array.isArray(it?.choices));
  return [
    ...edits.map((edit, paragraph) => ({ ...proposal(notebook, edit, run), paragraph })),
    ...questions.map((question) => ({ node: prediction(question) })),
  ];
}

/** Keeps the invitations in a notebook, whose cells JupyterLab renders late and again. @param {any} notebook @param {Run} run */
export function invite(notebook, run) {
  /** @type {Map<any, ReturnType<typeof invitationsOf>>} */
  const known = new Map();
  let timer = 0;

  function place() {
    timer = 0;
    for (const cell of known.keys()) if (cell.isDisposed) known.delete(cell);
    for (const cell of notebook.isDisposed ? [] : notebook.widgets) {
      const isText = cell.model.type === "markdown";
      /** @type {HTMLElement | null} */
      const host = isText ? cell.node.querySelector(".jp-RenderedMarkdown") : cell.editor && cell.node;
      if (!host?.childElementCount) continue;
      if (!known.has(cell)) known.set(cell, invitationsOf(cell, notebook, run));

      for (const { node, paragraph = -1 } of known.get(cell) ?? []) {
        if (host.contains(node)) continue;
        const anchor = [...host.querySelectorAll("p")].filter((it) => it.textContent.startsWith("Break it."))[paragraph];
        if (anchor) anchor.after(node);
        else host.append(node);
      }
    }
  }
  const observer = new MutationObserver(() => (timer ||= setTimeout(place, 100)));
  observer.observe(notebook.node, { childList: true, subtree: true });
  notebook.disposed.connect(() => observer.disconnect());
  notebook.modelContentChanged.connect(() => [...known.values()].flat().forEach((it) => it.update?.()));
  place();
}
