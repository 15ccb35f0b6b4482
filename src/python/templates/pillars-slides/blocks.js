// Takes exported cells apart into blocks: paragraphs, lists, figures, tables, code.
/* exported blocksOf */

/** @typedef {{node: HTMLElement, kind: "heading" | "text" | "figure" | "code" | "output" | "note"}} Block */

const PICTURE = "img, svg:not(mjx-container *), .pillars-motion";

/**
 * @param {string} name
 * @param {string} className
 * @param {(Node | string)[]} children
 */
function element(name, className, ...children) {
  const made = Object.assign(document.createElement(name), { className });
  made.append(...children);
  return made;
}

/** @type {(parent: ParentNode, selector: string) => HTMLElement[]} */
const within = (parent, selector) => /** @type {HTMLElement[]} */ ([...parent.querySelectorAll(selector)]);

/** @param {Element} node */
const hasPicture = (node) => node.matches(PICTURE) || node.querySelector(PICTURE) !== null;

/**
 * Whether this is a figure with sliders or menus.
 * @param {Element} node
 */
const isPlayer = (node) =>
  within(node, ":scope > script:not(.pillars-projector)").some((script) => script.innerHTML.includes("DecompressionStream"));

/** @type {(cell: HTMLElement) => Block[]} */
function blocksOf(cell) {
  if (!cell.matches(".jp-Cell")) return [textBlock(cell)]; // the HTML of a raw cell
  const texts = within(cell, ":scope.jp-MarkdownCell .jp-RenderedMarkdown").flatMap(childrenOf).map(textBlock);
  /** @type {Block[]} */
  const code = within(cell, ".jp-InputArea-editor .highlight").map((node) => ({ node, kind: "code" }));
  const outputs = within(cell, ".jp-OutputArea-child > *").flatMap(outputBlocks);
  const hasContent = (/** @type {Block} */ { node, kind }) => node.textContent?.trim() || (kind !== "code" && !node.matches(":is(div, p):empty"));
  return [...texts, ...code, ...outputs].filter(hasContent);
}

/**
 * The child elements. Text between them becomes a paragraph.
 * @type {(parent: Element) => HTMLElement[]}
 */
function childrenOf(parent) {
  return [...parent.childNodes].flatMap((node) => {
    if (node instanceof HTMLElement) return node.matches("style, script, br") ? [] : [node];
    return node instanceof Element || (node instanceof Text && node.data.trim()) ? [element("p", "", node)] : [];
  });
}

/** @type {(node: HTMLElement) => Block} */
function textBlock(node) {
  // An answer is revealed by going to its slide.
  if (node instanceof HTMLDetailsElement) node.open = true;
  return { node, kind: node.matches("h1, h2, h3") ? "heading" : hasPicture(node) ? "figure" : "text" };
}

/**
 * What an output says below its figure, such as the steps of a counterexample, is for the speaker.
 * So is the explanation between a verdict and a cropped figure, because it is about the whole figure.
 * @type {(output: HTMLElement) => Block[]}
 */
function outputBlocks(output) {
  if (output.matches(".jp-Mermaid")) return [{ node: output, kind: "figure" }];
  const blocks = shownBlocks(output);
  const figure = blocks.findIndex((block) => block.kind === "figure");
  const lastShown = output.closest(".cropped") ? 0 : figure;
  return blocks.map(({ node, kind }, at) => ({ node, kind: figure >= 0 && at > lastShown && kind === "output" ? "note" : kind }));
}

/** @type {(parent: Element) => Block[]} */
function shownBlocks(parent) {
  return childrenOf(parent).flatMap((node) => {
    if (node.matches("details")) return [{ node, kind: "note" }];
    const isWrapper = node.matches("div:not([style])") && node.querySelector(":scope > :is(div, figure, table, ol, p)");
    if (isPlayer(node) || node.matches(".pillars-motion")) node.classList.add("player");
    else if (isWrapper) return shownBlocks(node);
    return [{ node, kind: hasPicture(node) ? "figure" : "output" }];
  });
}
