// The reading view of a chapter. Folded code and claims that hold take no room in the text: each such cell has a small mark
// in the margin, which opens it. Errors and outputs that are out of date stay in the text. The view never changes the file.
// The objects of JupyterLab have the type `any` here.

const COMMAND = "pillars:reading-view";
const SETTINGS = "pillars-notebook:plugin";
const SETTING = "readingView";

/** The tags of a chapter's folded cells. */
const FOLD_TAGS = ["hide-input", "hide-code"];

const STYLE = `
  .pillars-reading .jp-Cell { margin-left: 20px; }
  /* JupyterLab would cut off the mark, and reserve room for a cell that is out of sight. */
  .pillars-reading .jp-Cell.pillars-marked { position: relative; overflow: visible; contain: none !important; content-visibility: visible !important; }
  .pillars-folded > .jp-Cell-inputWrapper { display: none; }
  .pillars-folded > .jp-Cell-outputWrapper { margin-top: 0; }
  .pillars-folded:not(.pillars-outdated) .jp-OutputArea-child:has(.pillars-claim) { display: none; }
  .pillars-reading .jp-Cell.pillars-quiet:not(.pillars-outdated) { min-height: 0; padding-block: 0; border-block-width: 0; }
  .pillars-quiet:not(.pillars-outdated) > :is(.jp-Cell-outputWrapper, .jp-CellHeader, .jp-CellFooter) { display: none; }
  .pillars-reading .jp-Cell.pillars-quiet.jp-mod-active:not(.pillars-outdated) { box-shadow: 0 0 0 1px var(--jp-brand-color1); }
  .pillars-reading .jp-Cell.pillars-folded.pillars-outdated { min-height: 38px; }
  /* The page of Notebook 7 ends with the last cell, so the marks of the last cells need room below them. */
  .pillars-reading .jp-Cell.pillars-quiet:last-child { margin-bottom: calc(28px + 24px * var(--pillars-place, 0)); }

  .pillars-margin-mark {
    position: absolute; left: -26px; top: calc(2px + 24px * var(--pillars-place, 0)); z-index: 2; width: 24px; height: 24px; padding: 0;
    border: 1px solid transparent; border-radius: 6px; cursor: pointer; white-space: nowrap;
    font: 11px/1 var(--jp-code-font-family); color: color-mix(in srgb, var(--jp-ui-font-color0) 70%, transparent); background: none;
  }
  .pillars-margin-mark::before { content: "{}"; }
  .pillars-margin-mark[data-kind="holds"]::before { content: "✓"; font-size: 14px; color: color-mix(in srgb, #009e73 60%, var(--jp-ui-font-color0)); }
  .pillars-outdated > .pillars-margin-mark[data-kind="holds"]::before { content: "{}"; font-size: inherit; color: inherit; }
  .pillars-margin-mark[data-kind="failed"]::before { content: "✗"; font-size: 14px; color: color-mix(in srgb, #d55e00 55%, var(--jp-ui-font-color0)); }
  .pillars-margin-mark[data-kind="running"]::before { content: "*"; font-size: 14px; }
  .pillars-margin-mark:is(:hover, [aria-expanded="true"]) { background: var(--jp-layout-color2); }
  .jp-mod-active > .pillars-margin-mark { border-color: var(--jp-brand-color1); }
  .pillars-margin-mark:focus-visible { outline: 2px solid var(--jp-brand-color1); }
  @media print { .pillars-margin-mark { display: none; } }`;

/** Whether a notebook is a chapter, ours or a lecturer's, and not a reader's own scratch work. @param {any} model */
function isChapter(model) {
  if (!model) return false;
  const hasFoldTag = (/** @type {any} */ cell) => [cell.getMetadata("tags")].flat().some((tag) => FOLD_TAGS.includes(tag));
  return model.getMetadata("kernelspec")?.language === "rust" && [...model.cells].some(hasFoldTag);
}

/** What the outputs of a folded cell amount to. @param {any} model the cell's */
function outcomeOf(model) {
  const outputs = Array.from({ length: model.outputs.length }, (_, at) => model.outputs.get(at));
  const claims = outputs.filter((it) => String(it.data["text/html"] ?? "").includes('<details class="pillars-claim"'));

  let kind = claims.length ? "holds" : "code";
  if (outputs.some((it) => it.type === "error")) kind = "failed";
  if (model.executionState === "running") kind = "running";
  return { kind, isQuiet: claims.length === outputs.length };
}

/** The name of a mark, from the comment with which a folded cell begins. @param {any} model @param {string} kind */
function labelOf(model, kind) {
  const comment = /^\s*\/\/+ *(.*)/.exec(model.sharedModel.getSource())?.[1];
  const what = kind === "holds" ? "Claims and their code" : "Code";
  return comment ? `${what}: ${comment}` : what;
}

/** The view of one notebook's panel. */
class ReadingView {
  isOn = false;
  isDue = false;
  /** The mark of each cell that has one. @type {WeakMap<object, HTMLButtonElement>} */
  marks = new WeakMap();
  /** The cells that are open here, but folded in the file. @type {WeakSet<object>} */
  opened = new WeakSet();

  /** @param {any} notebook @param {() => boolean} isWanted */
  constructor(notebook, isWanted) {
    this.notebook = notebook;
    this.isWanted = isWanted;
    notebook.modelContentChanged.connect(() => this.drawSoon());
    notebook.node.addEventListener("click", () => setTimeout(() => this.drawSoon()));

    // Enter edits the selected cell, and JupyterLab would note in the file that the cell is no longer folded.
    const openForEditing = (/** @type {KeyboardEvent} */ { key, target, shiftKey, ctrlKey, metaKey, altKey }) => {
      const cell = notebook.activeCell;
      const isPlainEnter = key === "Enter" && !(shiftKey || ctrlKey || metaKey || altKey);
      if (isPlainEnter && target === cell?.node && cell.hasClass("pillars-folded")) this.toggle(cell);
    };
    notebook.node.addEventListener("keydown", openForEditing, true);
    this.draw();
  }

  /** Draws once after many changes, but before the browser paints the grey bars. */
  drawSoon() {
    if (this.isDue) return;
    this.isDue = true;
    queueMicrotask(() => this.draw());
  }

  draw() {
    this.isDue = false;
    if (this.notebook.isDisposed) return;
    this.isOn = this.isWanted() && isChapter(this.notebook.model);
    this.notebook.toggleClass("pillars-reading", this.isOn);

    // Cells without height lie at the same spot, so their marks stand below each other.
    let place = 0;
    for (const cell of this.notebook.widgets) {
      this.drawCell(cell, place);
      place = cell.hasClass("pillars-quiet") ? place + 1 : 0;
    }
  }

  /** @param {any} cell @param {number} place */
  drawCell(cell, place) {
    if (this.opened.has(cell) && (cell.inputHidden || !this.isOn)) this.fold(cell);
    const isFolded = this.isOn && cell.model.type === "code" && cell.inputHidden;
    const outcome = isFolded || this.opened.has(cell) ? outcomeOf(cell.model) : null;
    cell.toggleClass("pillars-marked", Boolean(outcome));
    cell.toggleClass("pillars-folded", isFolded);
    cell.toggleClass("pillars-quiet", isFolded && (outcome?.isQuiet || cell.outputHidden));
    if (!outcome) return this.marks.get(cell)?.remove();

    const mark = this.marks.get(cell) ?? this.newMark(cell);
    mark.title = mark.ariaLabel = labelOf(cell.model, outcome.kind);
    mark.ariaExpanded = String(!isFolded);
    mark.dataset.kind = outcome.kind;
    cell.node.style.setProperty("--pillars-place", String(place));
    if (!mark.parentNode) cell.node.append(mark);
  }

  /** @param {any} cell */
  newMark(cell) {
    const mark = Object.assign(document.createElement("button"), { className: "pillars-margin-mark" });
    mark.addEventListener("click", () => this.toggle(cell));
    // Enter and Space press the button. All other keys remain the notebook's.
    mark.addEventListener("keydown", (event) => {
      if (["Enter", " "].includes(event.key) && !(event.shiftKey || event.ctrlKey || event.metaKey)) event.stopPropagation();
    });
    cell.model.stateChanged.connect(() => this.drawSoon());
    this.marks.set(cell, mark);
    return mark;
  }

  /** @param {any} cell */
  toggle(cell) {
    if (this.opened.has(cell)) {
      this.fold(cell);
    } else {
      // While `syncCollapse` is off, JupyterLab does not write the state of the fold into the cell's metadata.
      cell.syncCollapse = false;
      cell.inputHidden = false;
      this.opened.add(cell);
    }
    for (const claim of cell.node.querySelectorAll("details.pillars-claim")) claim.open = this.opened.has(cell);
    this.draw();
  }

  /** @param {any} cell */
  fold(cell) {
    // Switching `syncCollapse` on restores both folds of the file, but the reader may have uncovered the output since.
    const { outputHidden } = cell;
    cell.syncCollapse = true;
    cell.outputHidden = outputHidden;
    this.opened.delete(cell);
  }
}

/** @param {any} app @param {any} tracker @param {any} registry @param {any} palette */
async function activate(app, tracker, registry, palette) {
  document.head.append(Object.assign(document.createElement("style"), { textContent: STYLE }));
  /** @type {WeakMap<object, ReadingView>} */
  const views = new WeakMap();
  const drawAll = () => tracker.forEach((/** @type {any} */ panel) => views.get(panel)?.drawSoon());
  let isWanted = true;
  /** @type {any} */
  let settings = null;

  const want = (/** @type {boolean} */ wish) => {
    isWanted = wish;
    drawAll();
    app.commands.notifyCommandChanged(COMMAND);
  };
  app.commands.addCommand(COMMAND, {
    label: "Reading View",
    caption: "Reading View: show folded code and claims that hold as marks in the margin",
    describedBy: { args: { type: "object", properties: {} } },
    isVisible: () => isChapter(tracker.currentWidget?.model),
    isToggleable: true,
    isToggled: () => isWanted,
    execute: () => {
      want(!isWanted);
      return settings?.set(SETTING, isWanted);
    },
  });
  palette?.addItem({ command: COMMAND, category: "Notebook Operations" });

  const show = async (/** @type {any} */ panel) => {
    views.set(panel, new ReadingView(panel.content, () => isWanted));
    await panel.context.ready;
    want(isWanted);
  };
  tracker.forEach(show);
  tracker.widgetAdded.connect((/** @type {any} */ _, /** @type {any} */ panel) => show(panel));
  tracker.currentChanged.connect(() => app.commands.notifyCommandChanged(COMMAND));
  // A command can fold an opened cell, which changes no metadata.
  app.commands.commandExecuted.connect(drawAll);

  settings = await registry?.load(SETTINGS);
  const follow = () => want(settings?.get(SETTING).composite !== false);
  settings?.changed.connect(follow);
  follow();
}

/** @param {(name: string) => Promise<any>} shared */
export async function plugins(shared) {
  const { INotebookTracker } = await shared("@jupyterlab/notebook");
  const { ISettingRegistry } = await shared("@jupyterlab/settingregistry");
  const { ICommandPalette } = await shared("@jupyterlab/apputils");
  return [
    {
      id: "pillars-notebook:reading-view",
      description: "Shows a chapter's folded code and its claims that hold as marks in the margin.",
      autoStart: true,
      requires: [INotebookTracker],
      optional: [ISettingRegistry, ICommandPalette],
      activate,
    },
  ];
}
