// Lays out each slide: a title, and its blocks below. What does not fit goes on to further slides.
/* exported layOutDeck */

/** @type {(root: HTMLElement, showsAllCode: boolean) => Promise<void>} */
async function layOutDeck(root, showsAllCode) {
  document.head.append(...within(root, "style:not(svg *, .pillars-explored *)"));
  within(root, ".anchor-link").forEach((link) => link.remove());
  for (const section of within(root, ":scope > section > section")) {
    /** @type {View} */
    const view = JSON.parse(decodeURIComponent(section.dataset.view ?? "{}"));
    if (view.isOptional && !showsAllCode) section.remove();
    else layOut(section, await showView(section, view));
  }
  within(root, ":scope > section:not(:has(section))").forEach((column) => column.remove());
}

/** @type {(section: HTMLElement, mistakes: string[]) => void} */
function layOut(section, mistakes) {
  const prose = within(section, ".notes .jp-RenderedMarkdown");
  within(section, ".notes").forEach((notes) => notes.remove());
  const all = childrenOf(section).flatMap((part, at) => (part.matches(".fragment") ? fragmentBlocks(part, at) : blocksOf(part)));
  const notes = element("aside", "notes", ...prose, ...all.filter((block) => block.kind === "note").map((block) => block.node));
  // The speaker's window lacks MathJax's style, and would show each formula as a drawing and again as MathML.
  within(notes, "mjx-container:has(math) > svg").forEach((drawing) => drawing.remove());
  const blocks = all.filter((block) => block.kind !== "note");
  for (const mistake of mistakes) blocks.push({ node: element("p", "mistake", mistake), kind: "text" });
  // Such as code, in an export without input.
  if (blocks.every((block) => block.kind === "heading") && section.querySelector(".jp-CodeCell")) return section.remove();

  // A cell's own heading replaces that of its section.
  if (blocks[1]?.kind === "heading") blocks.shift();
  const title = blocks[0]?.kind === "heading" ? blocks.splice(0, 1)[0].node : element("h2", "");
  for (const { node, kind } of blocks) node.classList.add(kind);
  const frames = [new Frame(section, title)];
  if (!frames[0].takes(blocks.map((block) => block.node))) blocks.forEach((block) => flow(block, frames));
  frames.forEach((frame) => frame.finish(notes));
}

/** @type {(fragment: HTMLElement, index: number) => Block[]} */
function fragmentBlocks(fragment, index) {
  const blocks = childrenOf(fragment).flatMap(blocksOf);
  for (const { node } of blocks.filter((block) => block.kind !== "note")) {
    node.classList.add("fragment");
    node.dataset.fragmentIndex = String(index);
  }
  return blocks;
}

/**
 * Adds a block to the last frame, or to new ones.
 * @type {(block: Block, frames: Frame[]) => void}
 */
function flow({ node, kind }, frames) {
  const last = () => frames[frames.length - 1];
  if (kind === "heading") return void frames.push(last().next(node));
  // Once there are several slides anyway, a figure has one to itself.
  if (kind !== "figure" && !last().body.querySelector(".figure") && last().takes([node])) return;
  if (last().body.children.length) frames.push(last().next());
  const { body } = last();
  body.append(node);
  if (fit(body) || kind === "figure") return;
  split(node, body.clientHeight, body.clientHeight).forEach((part, at) => {
    if (at) frames.push(last().next());
    last().body.replaceChildren(part);
  });
}

class Frame {
  body = element("div", "body jp-RenderedHTMLCommon");
  isFitted = false;

  /**
   * @param {HTMLElement} section
   * @param {Node} title
   */
  constructor(section, title) {
    this.section = section;
    this.title = title;
    section.replaceChildren(element("div", "frame", element("header", "", title), this.body));
  }

  /**
   * Adds the nodes if they fit.
   * @param {HTMLElement[]} nodes
   */
  takes(nodes) {
    this.body.append(...nodes);
    this.isFitted = fit(this.body);
    if (!this.isFitted) nodes.forEach((node) => node.remove());
    return this.isFitted;
  }

  next(title = this.title.cloneNode(true)) {
    const section = element("section", "continued");
    this.section.after(section);
    return new Frame(section, title);
  }

  /** @param {HTMLElement} notes */
  finish(notes) {
    const { body } = this;
    if (!this.isFitted) fit(body);
    if (filmsIn(body).length) body.after(element("footer", "", "Enter plays; A, D step"));
    this.section.append(notes.cloneNode(true));
    // Another position may have a larger figure. It never grows again, so that moving a slider is calm.
    body.addEventListener("input", async () => {
      await new Promise(requestAnimationFrame);
      await figuresShown(body);
      if (body.clientHeight) fill(body, Number(body.style.getPropertyValue("--zoom")) || 1);
    });
  }
}
