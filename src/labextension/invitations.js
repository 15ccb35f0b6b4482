// The buttons of "Break it" and the choices of a prediction. Both come from a cell's metadata; see docs/lectures.md.
import { STYLE as SIDES_STYLE, Sides, box, copiesOf, element, keepPlace, runWatched } from "./comparison.js";
import { stateOf } from "./edits.js";
import { STYLE as PREDICTIONS_STYLE, holdResults, predictionsOf } from "./predictions.js";

/** @typedef {import("./edits.js").Edit} Edit */
/** @typedef {import("./comparison.js").Run} Run */

const BY_HAND = "You have changed this code yourself, so it stays as it is. The line with − shows the original.";
const [BEFORE, AFTER] = ["Before: the original code", "After: the changed code"];
const NOT_RUN = "The cells did not run. Make sure that the notebook has a kernel.";

export const STYLE = `
  .pillars-invitation { margin: 0 0 1em; padding: 6px 10px; border: 1px solid var(--jp-border-color1); border-radius: 4px; }
  .jp-CodeCell > .pillars-invitation { margin: 4px 0 0 72px; }
  .pillars-invitation > :is(del, ins) {
    display: block; padding: 1px 4px; white-space: pre-wrap; overflow-wrap: anywhere; text-decoration: none;
    font: var(--jp-code-font-size) var(--jp-code-font-family);
  }
  .pillars-invitation > del { background: #e0402f22; }
  .pillars-invitation > ins { background: #009e7322; }
  /* A typed edit has the same lines below its paragraph. */
  @media screen { .pillars-invitation:has(> del, > ins) + pre:has(> .language-diff) { display: none; } }
  .pillars-invitation button:not(.pillars-sides *) {
    margin: 6px 8px 0 0; padding: 3px 12px; font: inherit; color: inherit; cursor: pointer;
    background: var(--jp-layout-color2); border: 1px solid var(--jp-border-color1); border-radius: 4px;
  }
  .pillars-invitation button:disabled:not(.pillars-sides *) { opacity: 0.45; cursor: default; }
  .pillars-invitation button:focus-visible { outline: 2px solid var(--jp-brand-color1); outline-offset: 1px; }
  ${SIDES_STYLE}
  ${PREDICTIONS_STYLE}
  @media print { .pillars-invitation { display: none; } }`;

/** @param {any} notebook @param {Edit} edit @param {Run} run */
function proposal(notebook, edit, run) {
  const indexOf = (/** @type {string} */ id) => notebook.widgets.findIndex((/** @type {any} */ it) => it.model.id === id);
  const cellOf = (/** @type {string} */ id) => notebook.widgets[indexOf(id)];
  const target = () => cellOf(edit.cell)?.model;
  // The edit of a board has no `runs`, because the board itself shows the result.
  const results = edit.runs ?? [];
  const cells = [...new Set([edit.cell, ...results])];
  const [old, changed, status] = [element("del", {}), element("ins", {}), element("output", {})];
  const sides = new Sides(notebook);

  /** What the status says while cells run. */
  let progress = "";
  /** Whether the edit was applied when the sides were drawn. They are removed as soon as that changes. */
  let wasApplied = false;

  /** @param {string} text */
  function tell(text) {
    progress = text;
    update();
  }

  /** The outputs of the original code, for each cell of the result. Missing and outdated outputs are made first. */
  async function originalOutputs() {
    const isCurrent = (/** @type {any} */ cell) => cell?.model.outputs?.length && !cell.hasClass("pillars-outdated");
    const shown = results.map(cellOf);
    if (!shown.some(isCurrent) || shown.some((it) => it?.hasClass("pillars-outdated"))) await runWatched(notebook, results, run, tell);
    return results.map((id) => copiesOf(cellOf(id)));
  }

  async function applyEdit() {
    const before = await originalOutputs();
    const state = target() && stateOf(target(), edit);
    // The reader may have changed the code while the original was running.
    if (state?.at === undefined || state.isApplied) return;
    state.toggle();
    wasApplied = true;

    const { ran, failed } = await runWatched(notebook, cells, run, tell);
    if (!results.length) return showFailure(failed);

    // A cell that did not run still has its old output, which says nothing about the changed code.
    const after = results.map((id) => (ran.has(id) || cellOf(id) === failed ? copiesOf(cellOf(id)) : []));
    const failure = failed && !results.includes(failed.model.id) ? copiesOf(failed) : [];
    // A cell that only brings a variable up to date shows the same both times.
    const differs = results.map((_, at) => JSON.stringify(before[at].map((it) => it.data)) !== JSON.stringify(after[at].map((it) => it.data)));
    const relevant = (/** @type {typeof before} */ outputs) => outputs.filter((_, at) => differs[at] || !differs.includes(true)).flat();
    await Promise.all([
      sides.add(BEFORE, relevant(before)),
      sides.add(AFTER, [...failure, ...relevant(after)], ran.size ? undefined : NOT_RUN),
    ]);
  }

  async function restoreCode() {
    stateOf(target(), edit).toggle();
    wasApplied = false;
    await showFailure((await runWatched(notebook, cells, run, tell)).failed);
  }

  /** @param {any} failed a cell, if one has failed */
  async function showFailure(failed) {
    if (failed) await sides.add("A cell failed", copiesOf(failed));
  }

  /** @param {() => Promise<void>} action */
  async function perform(action) {
    const comeBack = keepPlace(node);
    sides.clear();
    tell("The cells are running…");
    try {
      await action();
    } finally {
      tell("");
    }
    await comeBack(apply.disabled ? restore : apply);
  }
  const apply = element("button", { onclick: () => perform(applyEdit) }, "Apply");
  const restore = element("button", { onclick: () => perform(restoreCode) }, "Restore");

  function update() {
    const state = target() && stateOf(target(), edit);
    const [head, tail] = [state?.before.split("\n").at(-1) ?? "", state?.after.split("\n")[0] ?? ""];
    old.textContent = `− ${(head + edit.old + tail).trim()}`;
    changed.textContent = `+ ${(head + edit.new + tail).trim()}`;
    const isRunning = Boolean(progress);
    if (!isRunning && Boolean(state?.isApplied) !== wasApplied) sides.clear();
    apply.disabled = isRunning || state?.at === undefined || state.isApplied;
    restore.disabled = isRunning || !state?.isApplied;
    if (isRunning) status.value = progress;
    else if (!state) status.value = "The cell of this edit has been deleted.";
    else if (state.at === undefined) status.value = BY_HAND;
    else status.value = state.isApplied ? "The code is changed." : "";
  }
  update();

  const link = (/** @type {string} */ label, /** @type {string} */ id, /** @type {string} */ side) =>
    element("button", { onclick: () => notebook.scrollToItem(indexOf(id), side) }, label);
  const links = edit.runs?.length ? [link("Show the result", cells[cells.length - 1], "end"), link("Show the code", edit.cell, "start")] : [];
  const node = box(old, changed, apply, restore, ...links, status, sides.node);
  return { node, update };
}

/**
 * The invitations of a cell. Each of a text cell's edits belongs to a paragraph; the others stand at the cell's end.
 * @param {any} cell @param {any} notebook @param {Run} run
 * @returns {{ node: HTMLElement, paragraph?: number, update?: () => void }[]}
 */
function invitationsOf(cell, notebook, run) {
  const isText = cell.model.type === "markdown";
  const listed = [cell.model.getMetadata("pillars")?.edits].flat();
  const edits = listed.filter((it) => typeof it?.old === "string" && typeof it.new === "string" && (isText || it.label));
  return [...edits.map((edit, paragraph) => ({ ...proposal(notebook, edit, run), paragraph })), ...predictionsOf(notebook, cell, run)];
}

/**
 * The paragraphs that propose an edit. A cell with that role begins with one, and a cell without a role may have several.
 * @param {any} cell @param {HTMLElement} host
 */
function editParagraphs(cell, host) {
  const [role, paragraphs] = [cell.model.getMetadata("pillars")?.role, [...host.querySelectorAll("p")]];
  if (role) return role === "edit" ? paragraphs.slice(0, 1) : [];
  return paragraphs.filter((it) => it.textContent.startsWith("Break it."));
}

/** Keeps the invitations in a notebook, whose cells JupyterLab renders late and again. @param {any} notebook @param {Run} run */
export function invite(notebook, run) {
  /** @type {Map<any, ReturnType<typeof invitationsOf>>} */
  const known = new Map();
  let timer = 0;

  function place() {
    timer = 0;
    for (const cell of known.keys()) if (cell.isDisposed) known.delete(cell);
    if (!notebook.isDisposed) holdResults(notebook);
    for (const cell of notebook.isDisposed ? [] : notebook.widgets) {
      const isText = cell.model.type === "markdown";
      /** @type {HTMLElement | null} */
      const host = isText ? cell.node.querySelector(".jp-RenderedMarkdown") : cell.editor && cell.node;
      if (!host?.childElementCount) continue;
      if (!known.has(cell)) known.set(cell, invitationsOf(cell, notebook, run));

      for (const { node, paragraph = -1 } of known.get(cell) ?? []) {
        if (host.contains(node)) continue;
        const anchor = editParagraphs(cell, host)[paragraph];
        if (anchor) anchor.after(node);
        else host.append(node);
      }
    }
  }
  const observer = new MutationObserver(() => (timer ||= setTimeout(place, 100)));
  observer.observe(notebook.node, { childList: true, subtree: true });
  notebook.disposed.connect(() => observer.disconnect());
  notebook.modelContentChanged.connect(() => {
    // The list of widgets may lag behind the model until the change is complete.
    queueMicrotask(() => {
      if (notebook.isDisposed) return;
      holdResults(notebook);
      for (const [cell, invitations] of known) if (!cell.isDisposed) invitations.forEach((it) => it.update?.());
    });
  });
  place();
}
