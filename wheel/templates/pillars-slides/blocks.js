// Takes exported cells apart into blocks: paragraphs, lists, figures, tables, code.
// A block is { node, kind, begins }. `begins` is "always" if the block needs a new slide, and "gladly" at a new idea.

const LESSONS = ["algorithm", "example", "exercise"];
const PLUMBING = ["parameters", "model", "experiment", "look", "claims"];
const PICTURE = "img, .jp-Mermaid svg, .pillars-motion";

function element(name, className, ...children) {
  const made = Object.assign(document.createElement(name), { className });
  made.append(...children);
  return made;
}

const hasTag = (cell, tag) => cell.classList.contains(`celltag_${tag}`);
const wordsIn = (node) => (node.textContent.match(/\S+/g) ?? []).length;
const hasPicture = (node) => node.matches(PICTURE) || node.querySelector(PICTURE) !== null;
const isPlayer = (node) => node.querySelector(":scope > script:not(.pillars-projector)")?.text.includes("DecompressionStream") ?? false;

function blocksOf(cell, showsAllCode) {
  const text = cell.querySelector(":scope.jp-MarkdownCell .jp-RenderedMarkdown");
  const blocks = text ? textBlocks(text) : [...codeBlocks(cell, showsAllCode), ...outputBlocks(cell)];
  if (blocks.length && text) blocks[0].begins ??= "gladly";
  if (blocks.length && hasTag(cell, "result")) blocks[0].begins = "always";
  return blocks;
}

// The child elements. Text between them becomes a paragraph.
function childrenOf(parent) {
  return [...parent.childNodes].flatMap((node) => {
    if (node instanceof Element) return node.matches("style, script, br") ? [] : [node];
    return node instanceof Text && node.data.trim() ? [element("p", "", node)] : [];
  });
}

function textBlocks(parent) {
  return childrenOf(parent).flatMap((node) => {
    if (node.matches("details")) return foldedBlocks(node);
    if (node.matches("h1, h2, h3")) return [{ node, kind: "heading" }];
    if (hasPicture(node)) return [{ node, kind: "figure" }];
    if (!node.textContent.trim() && !node.children.length) return [];
    // Theorems, steps of proofs and exercises begin with a bold or italic label. A proof stays with its theorem.
    const label = node.matches("p") && node.firstChild.matches?.("strong, em") ? node.firstChild.textContent : "";
    if (/^Predict\b/.test(label)) {
      node.classList.add("question");
      return [{ node, kind: "question" }];
    }
    if (label === "Proof.") return [{ node, kind: "text" }];
    const begins = /^\d+\. /.test(label) ? "always" : /[.:?]$/.test(label) ? "gladly" : undefined;
    return [{ node, kind: "text", begins }];
  });
}

// A hint is for the speaker. An answer begins a slide.
function foldedBlocks(fold) {
  const summary = fold.querySelector("summary");
  const label = element("h4", "", summary?.textContent ?? "");
  summary?.remove();
  if (/^(\w+ )?hint/i.test(label.textContent)) return [{ node: element("div", "", label, ...fold.childNodes), kind: "note" }];
  return [{ node: label, kind: "text", begins: "always" }, ...textBlocks(fold)];
}

function codeBlocks(cell, showsAllCode) {
  const node = cell.querySelector(".jp-InputArea-editor .highlight");
  const isLesson = LESSONS.some((tag) => hasTag(cell, tag)) || !PLUMBING.some((tag) => hasTag(cell, tag));
  if (!node?.textContent.trim() || !(isLesson || showsAllCode)) return [];
  return [{ node, kind: "code", begins: hasTag(cell, "exercise") ? undefined : "gladly" }];
}

function outputBlocks(cell) {
  // These only say that the starter does not solve the exercise yet.
  if (hasTag(cell, "exercise")) return [];
  return [...cell.querySelectorAll(".jp-OutputArea-child > *")].flatMap((output) => {
    const blocks = output.matches(".jp-Mermaid") ? [{ node: output, kind: "figure" }] : shownBlocks(output);
    // A remark below a figure does not deserve a slide.
    blocks.forEach((block, at) => {
      const isRemark = block.kind === "output" && block.node.matches("div, p") && wordsIn(block.node) < 25;
      if (isRemark && blocks[at - 1]?.kind === "figure") block.kind = "note";
    });
    return blocks;
  });
}

function shownBlocks(parent) {
  return childrenOf(parent).flatMap((node) => {
    // Claims repeat the text, and a game needs a kernel.
    if (node.matches(".pillars-claim") || /^\s*\(run this cell to /.test(node.textContent)) return [];
    if (node.matches("details")) return [{ node, kind: "note" }];
    if (isPlayer(node) || node.matches(".pillars-motion")) {
      node.classList.add("player");
      return [{ node, kind: hasPicture(node) ? "figure" : "output", begins: "always" }];
    }
    const isWrapper = node.matches("div:not([style])") && node.querySelector(":scope > :is(div, figure, table, ol, p)");
    if (isWrapper) return shownBlocks(node);
    if (hasPicture(node)) return [{ node, kind: "figure" }];
    return node.textContent.trim() || node.children.length ? [{ node, kind: "output" }] : [];
  });
}
