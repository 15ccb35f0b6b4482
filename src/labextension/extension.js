// The extension for JupyterLab and Notebook 7. It sends the kernel the notebook's outline, marks the cells whose outputs the
// kernel finds out of date, saves with each output what it was made from, runs the cells that one needs, and has
// edited cells checked.
// src/kernel/jupyter/notebook.rs describes the messages.
//
// JupyterLab loads an extension as a container of webpack's module federation. This file is such a container as it stands,
// so nothing has to be built. The objects of JupyterLab have the type `any` here.
(() => {
  const NAME = "pillars-notebook";
  const TARGET = "pillars.notebook";
  const COMMAND = "pillars:run-needed";
  const LABEL = "Run Cell and the Stale Cells That It Needs";
  const UPDATE = "pillars:update-all";
  const HINT = "This output is out of date. Click to run the cell and the stale cells that it needs.";
  const REFUSED = "Outputs that are out of date are not marked here, because another notebook uses this kernel.";

  /** A stamp stands in the metadata that Jupyter's tools discard when they run a cell or clear its output. */
  const RECORD = "execution";
  const STAMP = "pillars.made_from";

  /** The stamp of an output for which no kernel has vouched. */
  const UNKNOWN = "unknown";

  /** The commands that replace a notebook's cells by those of a file. */
  const RELOADS = ["docmanager:reload", "docmanager:restore-checkpoint"];

  /** The links in the kernel's warnings. */
  const TO_CELL = "#cell-id=";
  const TO_RUN = "#run-needed-by=";

  /** The class of an editor in which Enter takes a completion. */
  const COMPLETING = "jp-mod-completer-active";

  /** The milliseconds between a change and the next outline. */
  const PAUSE = 250;

  /** A run can show that more cells take part than their texts tell. The command asks this often. */
  const ROUNDS = 3;

  const STYLE = `
    .pillars-mark {
      position: absolute; left: 14px; top: 9px; z-index: 2; width: 20px; height: 20px; padding: 0; cursor: pointer;
      border: 1px solid var(--jp-warn-color0); font-size: 14px; line-height: 1;
      color: var(--jp-ui-font-color0); background: color-mix(in srgb, var(--jp-warn-color1) 30%, var(--jp-layout-color0));
    }
    .pillars-outdated { position: relative; }
    .pillars-outdated .jp-Cell-outputArea { box-shadow: inset 3px 0 var(--jp-warn-color1); }
    /* An outdated tick says nothing about the code that the reader sees. The colours are those of the library's ticks. */
    .pillars-outdated .jp-OutputArea :is([style*="#00684b"], [style*="56,160,70"]) { filter: grayscale(1); }
    .pillars-outdated .jp-OutputArea .pillars-claim { display: none; }
    .pillars-outdated .jp-OutputArea-output:has(.pillars-claim)::after {
      content: "Not checked since the code was changed."; color: var(--jp-content-font-color2);
    }
    .jp-OutputArea pre.pillars-stale {
      margin: 0; padding: 2px 4px; white-space: pre-wrap; background: var(--jp-rendermime-error-background);
    }
    .jp-OutputArea pre.pillars-stale a { text-decoration: underline; }
    .jp-OutputArea .pillars-needs a:any-link {
      display: inline-block; margin: 4px; padding: 4px 12px; border-radius: 4px; color: white; background: #0b6fb0;
    }
    .jp-OutputArea-child:has(.pillars-needs) + .jp-OutputArea-child { display: none; }
    .pillars-unmarked { padding: 4px 12px; color: var(--jp-ui-font-color0); background: var(--jp-rendermime-error-background); }
    @media print { .pillars-mark { display: none; } }`;

  /** The classes and functions of JupyterLab, and of the files beside this one. @type {Record<string, any>} */
  const lab = {};

  /** @typedef {{ id: string, code: string }[]} Outline */
  /** @typedef {{ run: string[], failed?: string }} Answer */

  /** The stamps of a notebook's outputs. */
  class Stamps {
    /** Those that are not in the metadata yet, because merely opening a notebook must not change it. @type {Map<string, string>} */
    unwritten = new Map();
    /** The cells that were sent to the kernel, and whose outputs have no stamps yet. @type {Set<string>} */
    running = new Set();
    /** Those of them that have ended, perhaps before the comm was open. @type {Set<string>} */
    ended = new Set();
    /** The unwritten stamp that each running cell had before. @type {Map<string, string | undefined>} */
    earlier = new Map();

    /** @param {any} model */
    constructor(model) {
      this.model = model;
    }

    get cells() {
      return [...this.model.cells].filter((cell) => cell.type === "code");
    }

    /** @param {any} cell */
    of(cell) {
      return this.unwritten.get(cell.id) ?? String(cell.getMetadata(RECORD)?.[STAMP] ?? "");
    }

    /** What the kernel is told. Of a running cell it knows more. */
    all() {
      const settled = this.cells.filter((cell) => !this.running.has(cell.id));
      return Object.fromEntries(settled.map((cell) => [cell.id, this.of(cell)]));
    }

    /** @param {string} id */
    begin(id) {
      if (!this.running.has(id)) this.earlier.set(id, this.unwritten.get(id));
      this.running.add(id);
      this.ended.delete(id);
      this.unwritten.set(id, UNKNOWN);
    }

    /** Takes back `begin` for a cell that has kept its output. @param {string} id */
    skip(id) {
      const earlier = this.earlier.get(id);
      this.running.delete(id);
      if (earlier) this.unwritten.set(id, earlier);
      else this.unwritten.delete(id);
    }

    /** @param {Record<string, string>} stamps */
    take(stamps) {
      for (const [id, stamp] of Object.entries(stamps)) {
        if (this.ended.delete(id)) this.running.delete(id);
        if (!this.running.has(id)) this.unwritten.set(id, stamp);
      }
      if (this.model.dirty) this.write();
    }

    /** Doubts the outputs without stamps, from the first cell on that differs from this outline. @param {Outline} known */
    doubtSince(known) {
      let isChanged = false;
      for (const [at, cell] of this.cells.entries()) {
        isChanged ||= cell.sharedModel.getSource() !== known[at]?.code;
        if (isChanged && cell.outputs.length && !this.of(cell)) this.unwritten.set(cell.id, UNKNOWN);
      }
    }

    write() {
      for (const cell of this.cells) {
        const [stamp, record] = [this.unwritten.get(cell.id), cell.getMetadata(RECORD)];
        if (stamp && stamp !== record?.[STAMP]) cell.setMetadata(RECORD, { ...record, [STAMP]: stamp });
        // JupyterLab clears the record of a running cell once more.
        if (!this.running.has(cell.id)) this.unwritten.delete(cell.id);
      }
    }
  }

  /** The connection between one notebook, which may have several panels, and its kernel. */
  class Connection {
    /** Each panel, with its line about a refusal. @type {Map<any, any>} */
    panels = new Map();
    /** The kernel, once it has said that it is ours. @type {any} */
    kernel = null;
    /** The id of the comm, if one is open. */
    comm = "";
    /** Whether the kernel has closed the comm, because another notebook has it. */
    isRefused = false;
    /** The latest outline that was sent, as JSON. */
    sent = "";
    /** The text of each cell at the latest pause, or when it last ran. @type {Map<string, string>} */
    texts = new Map();
    /** The cells as they were in the file, until a kernel has given stamps to their outputs. @type {Outline | null} */
    unstamped = null;
    timer = 0;
    /** The cells that the kernel finds out of date. @type {Set<string>} */
    outdated = new Set();
    /** Those who wait for the kernel's list of cells, in order. @type {((answer: Answer) => void)[]} */
    askers = [];

    /** @param {any} context the notebook's document @param {() => void} onDraw */
    constructor(context, onDraw) {
      this.context = context;
      this.onDraw = onDraw;
      this.stamps = new Stamps(context.model);
      context.model.contentChanged.connect(() => this.sendSoon());
      context.saveState.connect((/** @type {any} */ _, /** @type {string} */ state) => {
        if (state === "started") this.beforeSave();
      });
      context.ready.then(() => {
        this.unstamped = this.read();
        this.texts = new Map(this.unstamped.map(({ id, code }) => [id, code]));
      });

      const session = context.sessionContext;
      session.kernelChanged.connect(() => this.meetKernel());
      session.iopubMessage.connect((/** @type {any} */ _, /** @type {any} */ message) => this.hear(message));
      session.statusChanged.connect((/** @type {any} */ _, /** @type {string} */ status) => {
        if (["restarting", "autorestarting", "dead"].includes(status)) this.forgetComm();
        if (status === "idle" && !this.comm) this.send();
      });
      this.meetKernel();
    }

    get isActive() {
      return Boolean(this.kernel) && !this.isRefused;
    }

    async meetKernel() {
      const current = () => this.context.sessionContext.session?.kernel;
      const kernel = current();
      this.kernel = null;
      this.forgetComm();
      const [info] = await Promise.all([kernel?.info, this.context.ready]);
      if (kernel !== current()) return;
      if (info?.implementation === "pillars") this.kernel = kernel;
      this.send();
      this.draw();
    }

    forgetComm() {
      this.comm = "";
      this.isRefused = false;
      this.askers.splice(0).forEach((answer) => answer({ run: [] }));
    }

    /** Starts afresh with the outputs of the file. */
    reloaded() {
      this.stamps = new Stamps(this.context.model);
      this.unstamped = this.read();
      this.forgetComm();
      this.send();
    }

    beforeSave() {
      if (!this.kernel && this.context.model.getMetadata("kernelspec")?.name !== "pillars") return;
      this.stamps.doubtSince(this.unstamped ?? []);
      this.stamps.write();
    }

    sendSoon() {
      if (!this.isActive) return;
      clearTimeout(this.timer);
      this.timer = setTimeout(() => {
        this.send();
        this.check();
      }, PAUSE);
    }

    /** Asks for the errors of the cell that the reader is editing. */
    check() {
      if (!this.comm || this.context.isDisposed) return;
      const edited = this.read().filter(({ id, code }) => this.texts.get(id) !== code);
      edited.forEach(({ id, code }) => this.texts.set(id, code));
      const check = edited.find(({ id }) => [...this.panels.keys()].some((it) => it.content.activeCell?.model.id === id));
      if (check) this.post("comm_msg", { check });
    }

    /** Shows the errors of one cell, if it still has this text, and removes all others. @param {Partial<Outline[0]>} checked @param {object[]} errors */
    underline({ id, code }, errors) {
      for (const { editor, model } of [...this.panels.keys()].flatMap((panel) => panel.content.widgets)) {
        const isIt = model.id === id && model.sharedModel.getSource() === code;
        if (editor?.editor) lab.underline(editor.editor, isIt ? errors : []);
      }
    }

    /** Sends the outline although it has not changed: a loaded file may have, or another page may have sent its own. */
    sendAgain() {
      this.sent = "";
      this.send();
    }

    /** Sends the outline, unless the kernel has it. */
    send() {
      if (!this.isActive || this.kernel.isDisposed || this.kernel.status === "dead" || this.context.isDisposed) return;
      const cells = this.read();
      if (!this.comm) {
        this.comm = lab.UUID.uuid4();
        if (!this.unstamped) this.stamps.doubtSince([]);
        this.sendOutline("comm_open", this.unstamped ?? cells);
      }
      if (JSON.stringify(cells) === this.sent) this.draw();
      else this.sendOutline("comm_msg", cells);
    }

    /** @param {string} msgType @param {Outline} cells */
    sendOutline(msgType, cells) {
      this.post(msgType, { notebook: this.context.sessionContext.session.id, cells, stamps: this.stamps.all() });
      this.sent = JSON.stringify(cells);
    }

    /**
     * JupyterLab gives a kernel's comms to its first connection, which may be that of a console. Plain messages always work.
     * @param {string} msgType @param {object} data
     */
    post(msgType, data) {
      const content = { comm_id: this.comm, data, ...(msgType === "comm_open" && { target_name: TARGET }) };
      const { clientId: session, username } = this.kernel;
      this.kernel.sendShellMessage(lab.KernelMessage.createMessage({ msgType, channel: "shell", session, username, content }));
    }

    /** @param {any} message */
    hear({ header, content }) {
      if (content.comm_id !== this.comm) return;
      if (header.msg_type === "comm_close") {
        this.forgetComm();
        this.isRefused = true;
        return this.draw();
      }

      const { outdated, stamps, ran, run, checked, errors } = content.data;
      if (checked) return this.underline(checked, errors);
      this.stamps.running.delete(ran);
      if (stamps) this.stamps.take(stamps);
      if (stamps && outdated) this.unstamped = null;
      if (outdated) this.outdated = new Set(outdated);
      if (run) this.askers.shift()?.(content.data);
      this.draw();
    }

    /** @returns {Outline} */
    read() {
      return this.stamps.cells.map((cell) => ({ id: cell.id, code: cell.sharedModel.getSource() }));
    }

    /** The kernel must have the outline before the cell that is about to run. @param {string} id */
    beforeRun(id) {
      this.texts.set(id, this.read().find((cell) => cell.id === id)?.code ?? "");
      this.underline({}, []);
      this.stamps.begin(id);
      this.outdated.delete(id);
      this.send();
    }

    draw() {
      for (const [panel, refusal] of this.panels) {
        if (this.isRefused && !refusal.parent) panel.contentHeader.addWidget(refusal);
        if (!this.isRefused) refusal.parent = null;
        panel.content.toggleClass(NAME, this.isActive);
        for (const cell of panel.content.widgets) {
          const id = cell.model.id;
          this.mark(panel, cell, cell.model.type === "code" && this.outdated.has(id));
        }
      }
      this.onDraw();
    }

    /** @param {any} panel @param {any} cell @param {boolean} isOutdated */
    mark(panel, cell, isOutdated) {
      const isShown = isOutdated && this.isActive;
      if (cell.hasClass("pillars-outdated") === isShown) return;
      cell.toggleClass("pillars-outdated", isShown);
      cell.node.querySelector(":scope > .pillars-mark")?.remove();
      if (!isShown) return;
      const button = Object.assign(document.createElement("button"), { className: "pillars-mark", title: HINT });
      button.textContent = "↻";
      button.setAttribute("aria-label", HINT);
      button.addEventListener("click", () => this.runNeeded(panel, cell.model.id));
      cell.node.append(button);
    }

    /** Brings the outdated cells up to date, from the top, until one of them cannot be. @param {any} panel */
    async updateAll(panel) {
      for (const { id } of this.read()) {
        if (this.outdated.has(id) && !(await this.runNeeded(panel, id))) return;
      }
    }

    /**
     * Runs a cell, and before it the stale cells that it needs. Returns whether other cells can follow.
     * @param {any} panel @param {string} id
     */
    async runNeeded(panel, id) {
      // A message to a kernel that is restarting would be lost.
      const session = this.context.sessionContext;
      const isRestarting = () => session.isRestarting || /starting$/.test(session.session?.kernel?.status);
      while (isRestarting()) await new Promise((wake) => setTimeout(wake, PAUSE));

      const failures = new Set();
      for (let round = 0; round < ROUNDS + failures.size && this.isActive; round++) {
        this.sendAgain();
        /** @type {Answer} */
        const { run, failed } = await new Promise((answer) => {
          this.askers.push(answer);
          this.post("comm_msg", { needed_by: id });
        });

        // The command goes on past a failed cell that it can do without.
        if (round > 0 && (failed ? run.includes(failed) : !this.outdated.has(id))) return !failed;
        if (round > 0 && failed) failures.add(failed);

        const [comm, widgets] = [this.comm, panel.content.widgets];
        const cells = widgets.filter((/** @type {any} */ cell) => run.includes(cell.model.id));
        if (!cells.length) return false;
        await this.runCells(panel, cells);
        if (comm !== this.comm) return false;
      }
      return this.isActive;
    }

    /** JupyterLab 4.0 runs only cells that are selected. @param {any} panel @param {any[]} cells */
    runCells({ content, sessionContext }, cells) {
      if (lab.NotebookActions.runCells) return lab.NotebookActions.runCells(content, cells, sessionContext);

      content.deselectAll();
      content.activeCellIndex = content.widgets.indexOf(cells[cells.length - 1]);
      cells.forEach((cell) => content.select(cell));
      return lab.NotebookActions.run(content, sessionContext);
    }

    /** Follows a link of a warning. @param {any} panel @param {MouseEvent} click */
    follow(panel, click) {
      const link = /** @type {Element} */ (click.target).closest(".pillars-stale a, .pillars-needs a")?.getAttribute("href") ?? "";
      const fragment = link.slice(link.indexOf("#"));
      const kind = [TO_CELL, TO_RUN].find((start) => fragment.startsWith(start));
      if (!kind || !this.isActive) return;
      click.preventDefault();
      click.stopPropagation();
      const id = fragment.slice(kind.length);
      const at = panel.content.widgets.findIndex((/** @type {any} */ cell) => cell.model.id === id);
      if (at < 0) return;
      if (kind === TO_RUN) {
        this.runNeeded(panel, id);
      } else {
        panel.content.deselectAll();
        panel.content.activeCellIndex = at;
        panel.content.scrollToItem(at, "center");
      }
    }

    /** @param {any} panel */
    show(panel) {
      const refusal = new lab.Widget();
      refusal.addClass("pillars-unmarked");
      refusal.node.textContent = REFUSED;
      refusal.node.style.minHeight = "26px";
      this.panels.set(panel, refusal);
      lab.invite(panel.content, (/** @type {string} */ id) => {
        const own = panel.content.widgets.filter((/** @type {any} */ cell) => cell.model.id === id);
        return this.isActive ? this.runNeeded(panel, id) : this.runCells(panel, own);
      });
      panel.disposed.connect(() => this.panels.delete(panel));
      panel.node.addEventListener("click", (/** @type {MouseEvent} */ click) => this.follow(panel, click), true);
      this.draw();
    }
  }

  /** @param {any} app @param {any} tracker @param {any} palette */
  function activate(app, tracker, palette) {
    /** @type {WeakMap<object, Connection>} */
    const connections = new WeakMap();
    const current = () => connections.get(tracker.currentWidget?.context);
    const outdated = () => (current()?.isActive && current()?.outdated.size) || 0;
    app.commands.addCommand(UPDATE, {
      label: () => (outdated() === 1 ? "Update 1 Outdated Cell" : `Update ${outdated()} Outdated Cells`),
      caption: "Run every cell whose output is out of date, and the cells that these need",
      describedBy: { args: { type: "object", properties: {} } },
      isVisible: () => outdated() > 0,
      execute: () => current()?.updateAll(tracker.currentWidget),
    });
    tracker.currentChanged.connect(() => app.commands.notifyCommandChanged(UPDATE));

    const connect = (/** @type {any} */ panel) => {
      const connection = connections.get(panel.context) ?? new Connection(panel.context, () => app.commands.notifyCommandChanged(UPDATE));
      connections.set(panel.context, connection);
      connection.show(panel);
    };
    tracker.forEach(connect);
    tracker.widgetAdded.connect((/** @type {any} */ _, /** @type {any} */ panel) => connect(panel));
    lab.NotebookActions.executionScheduled.connect((/** @type {any} */ _, /** @type {any} */ { notebook, cell }) => {
      connections.get(notebook.parent?.context)?.beforeRun(cell.model.id);
    });
    lab.NotebookActions.executed.connect((/** @type {any} */ _, /** @type {any} */ executed) => {
      const [stamps, id] = [connections.get(executed.notebook.parent?.context)?.stamps, executed.cell.model.id];
      if (executed.success) stamps?.ended.add(id);
      if (lab.wasSkipped(executed)) stamps?.skip(id);
    });
    keepEnterForLines(() => Boolean(current()?.isActive));

    const sendAll = () => tracker.forEach((/** @type {any} */ panel) => connections.get(panel.context)?.sendAgain());
    window.addEventListener("focus", sendAll);
    app.serviceManager.contents.fileChanged.connect(sendAll);
    app.commands.commandExecuted.connect(async (/** @type {any} */ _, /** @type {any} */ { id, result }) => {
      const connection = RELOADS.includes(id) && current();
      if (!connection) return;
      await result;
      if (!connection.context.model.dirty) connection.reloaded();
    });

    app.commands.addCommand(COMMAND, {
      label: LABEL,
      describedBy: { args: { type: "object", properties: {} } },
      isVisible: () => Boolean(current()?.isActive),
      isEnabled: () => Boolean(current()?.isActive) && tracker.activeCell?.model.type === "code",
      execute: () => current()?.runNeeded(tracker.currentWidget, tracker.activeCell.model.id),
    });
    palette?.addItem({ command: COMMAND, category: "Notebook Cell Operations" });
    palette?.addItem({ command: UPDATE, category: "Notebook Operations" });
    document.head.append(Object.assign(document.createElement("style"), { textContent: STYLE + lab.styles }));
  }

  /**
   * Completions appear unasked, so Enter takes one only after a key that asked for them or chose among them.
   * @param {() => boolean} isOurs
   */
  function keepEnterForLines(isOurs) {
    let hasChosen = false;
    const listen = (/** @type {KeyboardEvent} */ { key, target }) => {
      const editor = target instanceof Element ? target.closest(`.${COMPLETING}`) : null;
      if (key === "Enter" && !hasChosen && isOurs()) editor?.classList.remove(COMPLETING);
      if (!editor || key === "Enter") hasChosen = false;
      if (key === "Tab" || (editor && /^(Arrow|Page)(Up|Down)$/.test(key))) hasChosen = true;
    };
    window.addEventListener("keydown", listen, { capture: true });
  }

  /** The packages that JupyterLab shares, by name and version. @type {Record<string, Record<string, any>>} */
  let packages = {};

  /** @param {string} name */
  async function shared(name) {
    const versions = Object.values(packages[name]);
    return (await (versions.find((version) => version.loaded) ?? versions[0]).get())();
  }

  const containers = (/** @type {any} */ (window)._JUPYTERLAB ??= {});
  containers[NAME] = {
    init(/** @type {typeof packages} */ scope) {
      packages = scope;
    },
    async get() {
      const { INotebookTracker, NotebookActions } = await shared("@jupyterlab/notebook");
      const { ICommandPalette } = await shared("@jupyterlab/apputils");
      const { KernelMessage } = await shared("@jupyterlab/services");
      const { UUID } = await shared("@lumino/coreutils");
      const { Widget } = await shared("@lumino/widgets");
      Object.assign(lab, { KernelMessage, NotebookActions, UUID, Widget });

      const [invitations, underlines] = await Promise.all([import("./invitations.js"), import("./underlines.js")]);
      const underline = underlines.underliner({ ...(await shared("@codemirror/state")), ...(await shared("@codemirror/view")) });
      const { wasSkipped } = await import("./stopped-runs.js");
      Object.assign(lab, { invite: invitations.invite, underline, wasSkipped, styles: invitations.STYLE + underlines.STYLE });

      const plugin = {
        id: `${NAME}:plugin`,
        description: "Marks the outputs that are out of date in notebooks of the Pillars kernel.",
        autoStart: true,
        requires: [INotebookTracker],
        optional: [ICommandPalette],
        activate,
      };
      const features = ["outputs", "reading-view", "saved-moves", "start-page", "stopped-runs"];
      const further = await Promise.all(features.map(async (name) => (await import(`./${name}.js`)).plugins(shared)));
      return () => ({ __esModule: true, default: [plugin, ...further.flat()] });
    },
  };
})();
