// The boards and live views of a page.
// The picture is the notebook's own: it reads the news from an element, and writes moves into a
// field. This script carries both to and from a worker.
{
  /**
   * @typedef {{ id: string, isView: boolean, module: string, versions: { program: number, label: string }[] }} Setting
   * @typedef {{ news: { turn: number }, verdict: string, schedule: string, said: string | null, picture?: string }} Answer
   */

  const WORKER = new URL("worker.js", /** @type {HTMLScriptElement} */ (document.currentScript).src);
  // The most characters and steps of a link, and the milliseconds that a move may take.
  const [LONGEST, MOST_STEPS, PATIENCE] = [30_000, 400, 20_000];
  const DAMAGED = "This link is damaged or too long, so the board starts at its beginning.";

  /** @type {<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, values?: object, ...children: (Node | string)[]) => HTMLElementTagNameMap[Tag]} */
  const make = (tag, values = {}, ...children) => {
    const element = Object.assign(document.createElement(tag), values);
    element.append(...children);
    return element;
  };
  /** @type {(text: string, onclick: () => void) => HTMLButtonElement} */
  const button = (text, onclick) => make("button", { type: "button", onclick }, text);

  // A worker, which is replaced after a failure.
  class Program {
    /** @type {Worker | undefined} */
    worker;
    /** @type {((why: Error) => void) | undefined} */
    fail;

    /** @param {string} module */
    constructor(module) {
      this.module = new URL(module, location.href).href;
    }

    /**
     * @param {object} request
     * @param {number} [patience]
     * @returns {Promise<Answer>}
     */
    async ask(request, patience) {
      if (!this.worker) {
        this.worker = new Worker(WORKER);
        await this.ask({ load: this.module });
      }
      const { worker } = this;
      const timer = patience && setTimeout(() => this.stop("it takes too long"), patience);
      return new Promise((answered, fail) => {
        this.fail = fail;
        worker.onmessage = ({ data }) => (data.answer ? answered(data.answer) : this.stop(data.failure));
        worker.onerror = () => this.stop("its worker does not start");
        worker.postMessage(request);
      }).finally(() => clearTimeout(timer));
    }

    /** @param {string} why */
    stop(why) {
      this.worker?.terminate();
      this.worker = undefined;
      this.fail?.(new Error(why));
    }
  }

  class Board {
    /** @type {Answer | undefined} */
    last;
    // Requests are answered one after the other.
    queue = Promise.resolve();
    isSearching = false;

    /** @param {HTMLElement} element */
    constructor(element) {
      this.element = element;
      /** @type {Setting} */
      this.setting = JSON.parse(element.dataset.board ?? "");
      this.program = new Program(this.setting.module);
      // Whoever clicks a node of a board's saved run wants to play.
      this.record = make("div", { onclick: () => this.setting.isView || this.open() }, ...element.children);
      this.start = button(this.setting.isView ? "Run this experiment" : "Play this board", () => this.open());
      this.start.className = "book-start";
      this.said = make("p", { className: "book-said", role: "status" });
      this.verdict = make("div", { className: "book-verdict", role: "status" });
      this.picture = make("div");
      this.news = make("div", { hidden: true });
      const move = make("input", { onchange: () => this.play({ value: move.value }) });
      const moves = make("div", { className: "pillars-play-move", hidden: true }, move);

      const options = this.setting.versions.map(({ label }) => new Option(label));
      this.version = make("select", { onchange: () => this.open(this.last?.schedule) }, ...options);
      this.search = button("Let the checker search", () => this.toggleSearch());
      this.search.hidden = this.setting.isView;
      this.link = make("a", {}, "Link to this run");
      const code = make("label", { hidden: options.length < 2 }, "Code ", this.version);
      const tools = make("div", { className: "book-tools" }, code, this.search, button("Start again", () => this.open()), this.link);
      this.live = make("div", { className: "pillars-play-board", hidden: true }, this.verdict, this.picture, this.news, moves, tools);
      element.append(this.start, this.record, this.live, this.said);
    }

    /** @param {string} [schedule] */
    opening(schedule) {
      const { program } = this.setting.versions[this.version.selectedIndex];
      return { open: program, schedule, turn: (this.last?.news.turn ?? -1) + 1 };
    }

    /**
     * @param {string} [schedule]
     * @param {string} [ifRefused]
     */
    open(schedule, ifRefused) {
      if (this.isSearching) this.program.stop("you have stopped it");
      if (!this.last) this.said.textContent = "Loading …";
      this.later(async () => {
        try {
          this.show(await this.program.ask(this.opening(schedule), PATIENCE));
        } catch (error) {
          this.show(await this.program.ask(this.opening(), PATIENCE));
          this.said.textContent = ifRefused ?? `With this code the run fails, so it starts again: ${reason(error)}.`;
        }
      });
    }

    /**
     * Makes a move or a search. After a failure, the board goes on from where it was.
     * @param {object} request
     */
    play(request) {
      const isSearch = "search" in request;
      this.later(async () => {
        try {
          this.show(await this.program.ask(request, isSearch ? undefined : PATIENCE));
        } catch (error) {
          this.show(await this.program.ask(this.opening(this.last?.schedule), PATIENCE));
          this.said.textContent = `${isSearch ? "The search has ended" : "The move is not made"}: ${reason(error)}.`;
        } finally {
          if (isSearch) this.setSearching(false);
        }
      });
    }

    /** @param {() => Promise<void>} work */
    later(work) {
      this.queue = this.queue.then(work).catch((error) => {
        const why = location.protocol === "file:" ? "the book must come from a web server" : reason(error);
        this.said.textContent = `The board cannot play: ${why}.`;
      });
    }

    toggleSearch() {
      if (this.isSearching) return this.program.stop("you have stopped it");
      this.setSearching(true);
      this.said.textContent = "The checker is searching …";
      this.play({ search: true });
    }

    /** @param {boolean} isSearching */
    setSearching(isSearching) {
      this.isSearching = isSearching;
      this.search.textContent = isSearching ? "Stop the search" : "Let the checker search";
    }

    /** @param {Answer} answer */
    show(answer) {
      this.last = answer;
      this.verdict.innerHTML = answer.verdict;
      this.said.textContent = answer.said;
      const news = make("span");
      news.dataset.news = JSON.stringify(answer.news);
      this.news.replaceChildren(news);
      const { id, versions } = this.setting;
      const code = versions[this.version.selectedIndex].label;
      this.link.href = `#${new URLSearchParams({ board: id, code, run: answer.schedule })}`;
      if (!this.live.hidden) return;

      const hadFocus = document.activeElement === this.start;
      this.picture.append(document.createRange().createContextualFragment(answer.picture ?? ""));
      this.live.hidden = false;
      this.start.remove();
      this.record.remove();
      if (hadFocus) Object.assign(this.verdict, { tabIndex: -1 }).focus({ preventScroll: true });
    }

    /** @param {URLSearchParams} link */
    follow(link) {
      for (let fold = this.element.closest("details"); fold; fold = fold.parentElement?.closest("details") ?? null) fold.open = true;
      this.element.scrollIntoView();
      const run = link.get("run");
      const version = this.setting.versions.findIndex(({ label }) => label === link.get("code"));
      const isSound = run !== null && version >= 0 && run.length <= LONGEST && run.split("\n").length <= MOST_STEPS;
      this.version.selectedIndex = isSound ? version : 0;
      this.open(isSound ? run : undefined, DAMAGED);
      if (!isSound) this.later(async () => void (this.said.textContent = DAMAGED));
    }
  }

  /** @type {(error: unknown) => string} */
  const reason = (error) => (error instanceof Error ? error.message : String(error)).slice(0, 300).replace(/\.$/, "");

  const boards = [...document.querySelectorAll(".book-board")].map((it) => new Board(/** @type {HTMLElement} */ (it)));
  const followLink = () => {
    if (!location.hash.startsWith("#board=")) return;
    const link = new URLSearchParams(location.hash.slice(1));
    const board = boards.find((it) => it.setting.id === link.get("board"));
    // The board's own link leads to where it is.
    if (board?.link.hash === location.hash) return;
    (board ?? boards[0])?.follow(board ? link : new URLSearchParams());
  };
  addEventListener("hashchange", followLink);
  followLink();
}
