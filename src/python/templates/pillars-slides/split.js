// Splits a block that is too much for one slide: code at lines, a list at items, a table at rows, a paragraph at sentences.

// The parts of a block that is laid out on a slide. The first part may be `first` pixels high, the others `room`.
function split(node, first, room) {
  const cut = (heights, cost = () => 0, around = 0) => ranges(heights, cost, first - around, room - around);
  const pre = node.matches("pre") ? node : node.querySelector(":scope.highlight > pre");
  if (pre) return splitCode(node, pre, cut);
  if (node.matches("ul, ol")) return splitList(node, cut);
  if (node.matches("table") && node.tBodies.length === 1) return splitTable(node, cut);
  if (node.matches("p")) return splitParagraph(node, cut);
  return [node];
}

// Cuts a row of items into [from, to) ranges: few, of similar height, and where `cost(item)` of a cut before the item is low.
function ranges(heights, cost, first, room) {
  const best = [{ cost: 0, ranges: [] }];
  for (let to = 1; to <= heights.length; to++) {
    let height = 0;
    for (let from = to - 1; from >= 0; from--) {
      height += heights[from];
      const limit = from ? room : first;
      if (height > limit && from < to - 1) continue;
      const total = best[from].cost + 1 + (1 - height / limit) ** 2 + (from ? cost(from) : 0);
      if (!best[to] || total < best[to].cost) best[to] = { cost: total, ranges: [...best[from].ranges, [from, to]] };
    }
  }
  return best.at(-1).ranges;
}

const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

function splitCode(node, pre, cut) {
  const lines = pre.innerHTML.trimEnd().split("\n").map((html) => Object.assign(element("div", ""), { innerHTML: html || " " }));
  pre.replaceChildren(...lines);
  const texts = lines.map((line) => line.textContent);
  const indent = (at) => texts[at].search(/\S/);
  const cost = (at) => {
    const [before, line] = [texts[at - 1].trim(), texts[at].trim()];
    if (!line || /^[})\].]/.test(line) || /^(\/\/|#\[)/.test(before)) return 8;
    if (!before) return indent(at) / 6;
    const code = before.replace(/\s*\/\/.*/, "");
    if (code.endsWith("{")) return 6;
    const endsBlock = /^}[,;]?$/.test(code) || /^(\/\/|fn |impl )/.test(line);
    return indent(at) / 6 + (endsBlock ? 0.3 : /[;}]$/.test(code) ? 1.5 : 4);
  };
  // A part that begins inside a function repeats the function's first line.
  const enclosing = (at) => {
    let depth = indent(at);
    for (let above = at - 1; above >= 0; above--) {
      if (indent(above) < 0 || indent(above) >= depth) continue;
      if (/^\s*(pub )?(async )?fn /.test(texts[above])) return [element("div", "enclosing", texts[above])];
      if (!/^\s*\)/.test(texts[above])) depth = indent(above);
    }
    return [];
  };
  const heights = lines.map((line) => line.getBoundingClientRect().height);
  const around = node.offsetHeight - sum(heights) + Math.min(...heights);
  return cut(heights, cost, around).map(([from, to]) => {
    const part = element("pre", "", ...enclosing(from), ...lines.slice(from, texts[to - 1].trim() ? to : to - 1));
    return node === pre ? part : element("div", node.className, part);
  });
}

function splitList(list, cut) {
  const items = [...list.children];
  const heights = items.map((item) => item.offsetHeight + parseFloat(getComputedStyle(item).marginBottom));
  return cut(heights).map(([from, to]) => {
    const part = list.cloneNode();
    part.append(...items.slice(from, to));
    if (list.matches("ol")) part.start = list.start + from;
    return part;
  });
}

function splitTable(table, cut) {
  const rows = [...table.tBodies[0].rows];
  const heights = rows.map((row) => row.getBoundingClientRect().height);
  const parts = cut(heights, undefined, table.offsetHeight - sum(heights));
  table.tBodies[0].replaceChildren();
  return parts.map(([from, to]) => {
    const part = table.cloneNode(true);
    part.tBodies[0].append(...rows.slice(from, to));
    return part;
  });
}

function splitParagraph(paragraph, cut) {
  const sentences = [element("span", "")];
  for (const child of [...paragraph.childNodes]) {
    const pieces = child instanceof Text ? child.data.split(/(?<=\S\S[.?!]”? )(?=[A-Z“])/) : [child];
    pieces.forEach((piece, at) => (at ? sentences.push(element("span", "", piece)) : sentences.at(-1).append(piece)));
  }
  paragraph.replaceChildren(...sentences);
  const bottoms = sentences.map((sentence) => sentence.getBoundingClientRect().bottom);
  const heights = bottoms.map((bottom, at) => bottom - (bottoms[at - 1] ?? paragraph.getBoundingClientRect().top));
  // A sentence that moves to the start of a line may need one line more.
  const line = parseFloat(getComputedStyle(paragraph).lineHeight);
  return cut(heights, undefined, line).map(([from, to]) => element("p", paragraph.className, ...sentences.slice(from, to)));
}
