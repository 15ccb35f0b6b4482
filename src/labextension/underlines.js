// Underlines the errors that the kernel has found in a cell, and tells of the first below its editor.

/** @typedef {{ from: number[], to: number[], message: string, help: string[] }} Underline */

export const STYLE = `
  .pillars-error { text-decoration: underline wavy var(--jp-error-color1); text-decoration-skip-ink: none; text-underline-offset: 3px; }
  .pillars-advice {
    max-height: 6em; padding: 2px 8px; overflow: auto; white-space: pre-wrap; font: var(--jp-ui-font-size1) var(--jp-ui-font-family);
    color: var(--jp-ui-font-color1); background: var(--jp-layout-color1); border-left: 3px solid var(--jp-error-color1);
  }`;

/** @param {Underline} error */
const words = ({ message, help }) => [message, ...help.map((it) => `help: ${it}`)].join("\n");

/**
 * Returns the function that replaces the underlines of a CodeMirror view.
 * @param {Record<string, any>} codemirror the names of its packages `state` and `view`
 */
export function underliner({ Decoration, EditorView, StateEffect, StateField, showPanel }) {
  /** @param {any} text @param {Underline} error */
  function mark(text, error) {
    const [from, to] = [error.from, error.to].map(([row, column]) => {
      const line = text.line(Math.min(row + 1, text.lines));
      return Math.min(line.from + column, line.to);
    });
    // Something that is missing has no text, so the character before it is marked.
    const start = from < to ? from : Math.max(0, from - 1);
    return Decoration.mark({ class: "pillars-error", attributes: { title: words(error) } }).range(start, Math.max(to, start + 1));
  }

  /** @param {Underline} error */
  function panel(error) {
    const textContent = `line ${error.from[0] + 1}: ${words(error)}`;
    return { dom: Object.assign(document.createElement("div"), { className: "pillars-advice", role: "status", textContent }) };
  }

  const replace = StateEffect.define();
  const field = StateField.define({
    create: () => ({ marks: Decoration.none, panel: null }),
    update(/** @type {any} */ shown, /** @type {any} */ { effects, docChanged, newDoc }) {
      /** @type {Underline[] | undefined} */
      const errors = effects.find((/** @type {any} */ it) => it.is(replace))?.value;
      if (!errors) return docChanged ? { marks: Decoration.none, panel: null } : shown;
      const marks = Decoration.set(errors.map((error) => mark(newDoc, error)), true);
      return { marks, panel: errors.length ? () => panel(errors[0]) : null };
    },
    provide: (/** @type {any} */ own) => [
      EditorView.decorations.from(own, (/** @type {any} */ it) => it.marks),
      showPanel.from(own, (/** @type {any} */ it) => it.panel),
    ],
  });

  return (/** @type {any} */ view, /** @type {Underline[]} */ errors) => {
    if (!view.state.field(field, false)) {
      if (!errors.length) return;
      view.dispatch({ effects: StateEffect.appendConfig.of(field) });
    }
    view.dispatch({ effects: replace.of(errors) });
  };
}
