// Saves the moves on boards and in live views in the metadata of their cells, and puts a button where a reopened
// notebook would show a widget's error. src/library/base/interact/kept.rs describes the saved entries.
// The objects of JupyterLab have the type `any` here.

const STATE = "pillars_state";

/** The kernel's messages whose metadata may report a view's moves. */
const OUTPUTS = ["display_data", "update_display_data"];

/** The widget manager gives this class to an output only if it shows an error in place of the widget. */
const FAILED_WIDGET = ".jp-OutputArea-output.jupyter-widgets";
const LOST_MODEL = "Error displaying widget: model not found";

const STYLE = `
  .pillars-continue {
    margin: 2px 0; padding: 3px 12px; border: 1px solid var(--jp-border-color1); border-radius: 4px; cursor: pointer;
    color: var(--jp-ui-font-color0); background: var(--jp-layout-color2); font: inherit;
  }
  @media print { .pillars-continue { display: none; } }`;

/**
 * A copy of the fields of a value from a file, which need not be an object.
 * @param {unknown} value
 * @returns {Record<string, unknown>}
 */
const fieldsOf = (value) => (value && typeof value === "object" && !Array.isArray(value) ? { ...value } : {});

/**
 * Saves the entry of one view, or removes it if it is null. The rest of the reader's state stays as it is.
 * @param {any} cell @param {string} view @param {unknown} entry
 */
function saveEntry(cell, view, entry) {
  const state = fieldsOf(cell.getMetadata(STATE));
  const moves = fieldsOf(state.moves);
  if (JSON.stringify(moves[view] ?? null) === JSON.stringify(entry)) return;

  if (entry) moves[view] = entry;
  else delete moves[view];
  if (Object.keys(moves).length) state.moves = moves;
  else delete state.moves;
  if (Object.keys(state).length) cell.setMetadata(STATE, state);
  else cell.deleteMetadata(STATE);
}

/**
 * Listens to the kernel and not to the outputs, because the outputs of a reloaded page no longer change.
 * @param {any} panel
 */
function saveMoves(panel) {
  const hear = (/** @type {unknown} */ _, /** @type {any} */ { header, content }) => {
    const report = OUTPUTS.includes(header.msg_type) && content.metadata?.pillars_moves;
    if (!report || panel.isDisposed) return;
    const cell = [...panel.context.model.cells].find((it) => it.id === report.cell);
    if (cell) saveEntry(cell, String(report.view), report.entry ?? null);
  };
  panel.sessionContext.iopubMessage.connect(hear, panel);
}

/**
 * A widget does not outlive its kernel. Only the page is changed here, because opening a notebook must not change it.
 * @param {any} panel @param {() => void} runActiveCell
 */
function replaceErrors(panel, runActiveCell) {
  const notebook = panel.content;

  const replace = () => {
    if (panel.context.model.getMetadata("kernelspec")?.name !== "pillars") return;
    for (const output of notebook.node.querySelectorAll(FAILED_WIDGET)) {
      if (output.textContent !== LOST_MODEL) continue;
      const button = Object.assign(document.createElement("button"), { className: "pillars-continue" });
      button.textContent = "Run this cell to continue";
      button.addEventListener("click", () => {
        notebook.activeCellIndex = notebook.widgets.findIndex((/** @type {any} */ cell) => cell.node.contains(button));
        runActiveCell();
      });
      // In a notebook, Enter would otherwise open the cell's editor.
      button.dataset.lmSuppressShortcuts = "true";
      output.replaceChildren(button);
    }
  };

  const observer = new MutationObserver(replace);
  observer.observe(notebook.node, { childList: true, subtree: true });
  panel.disposed.connect(() => observer.disconnect());
  replace();
}

/** @param {any} app @param {any} tracker */
function activate(app, tracker) {
  const runActiveCell = () => {
    const command = app.commands.isEnabled("pillars:run-needed") ? "pillars:run-needed" : "notebook:run-cell";
    app.commands.execute(command);
  };
  const follow = (/** @type {any} */ panel) => {
    saveMoves(panel);
    replaceErrors(panel, runActiveCell);
  };
  // Boards and players keep JupyterLab's shortcuts away from their own keys, but saving must work there too.
  document.addEventListener("keydown", (event) => {
    const isSave = (event.ctrlKey || event.metaKey) && !event.shiftKey && !event.altKey && event.key === "s";
    const isInView = event.target instanceof Element && event.target.closest(".jp-Notebook [data-lm-suppress-shortcuts]");
    if (isSave && isInView) {
      event.preventDefault();
      app.commands.execute("docmanager:save");
    }
  }, { capture: true });
  tracker.forEach(follow);
  tracker.widgetAdded.connect((/** @type {unknown} */ _, /** @type {any} */ panel) => follow(panel));
  document.head.append(Object.assign(document.createElement("style"), { textContent: STYLE }));
}

/** @param {(name: string) => Promise<any>} shared loads a package of JupyterLab */
export async function plugins(shared) {
  const { INotebookTracker } = await shared("@jupyterlab/notebook");
  return [
    {
      id: "pillars-notebook:saved-moves",
      description: "Saves the moves on boards and in live views in the notebook.",
      autoStart: true,
      requires: [INotebookTracker],
      activate,
    },
  ];
}
