// A cluster under load: the nodes with their queues, and the flow of messages on each link.
import { Card, link, ring } from "../../../chart/stepper/screen/nodes.js";
import { html, set, svg } from "../../../display/motion/elements.js";
import { frameAt, written } from "./film.js";

// The jobs that fill the bar of a queue, and the frames in which a dot crosses its link.
const [FULL, CROSSING] = [40, 9];

export class ClusterStage {
  /** @type {import("../../../chart/stepper/screen/nodes.js").Box[]} */
  boxes = [];
  step = -1;

  /**
   * @param {import("./film.js").Lane} lane
   * @param {((node: number) => void) | undefined} choose
   */
  constructor(lane, choose) {
    this.lane = lane;
    this.cards = lane.nodes.map((name, node) => new Card(name, false, () => choose?.(node)));
    this.cards.forEach((card) => set(card.element, { disabled: !choose }));
    // A label that begins with one word, such as "Leader", names a role.
    const headings = lane.frames.flatMap((frame) => frame.labels.map((label) => label.split(", ")[0]));
    this.roles = [...new Set(headings)].filter((heading) => /^\p{L}+$/u.test(heading));
    this.paths = ["link", "link cut", "flow", "wall"].map((name) => svg("path", { class: name }));
    const lines = svg("svg", { class: "lines", "aria-hidden": true }, ...this.paths);
    this.element = html("div", { class: "stage" }, lines, ...this.cards.map((card) => card.element));
  }

  /** @param {number} width */
  layout(width) {
    const { frames, nodes } = this.lane;
    const hasFacts = frames.some((frame) => frame.labels.some((label) => label.includes(", ")));
    const height = 44 + (hasFacts ? 17 : 0) + (frames[0]?.present.length ? 19 : 0);
    const boxes = ring(nodes.length, width, { width: Math.min(120, width / (nodes.length > 6 ? 4.6 : 4)), height });

    // Dots need less room than the labelled messages for which the ring is made.
    const top = Math.min(...boxes.map((box) => box.y));
    const tall = Math.max(1, ...boxes.map((box) => box.y - top));
    const scale = nodes.length > 6 ? 1 : Math.min(1, ((nodes.length > 4 ? 2 : 1.5) * (height + 6)) / tall);
    this.boxes = boxes.map((box) => ({ ...box, y: 5 + height / 2 + scale * (box.y - top) }));
    this.element.style.height = `${scale * tall + height + 10}px`;
    this.boxes.forEach(({ x, y, width }, node) => {
      const place = { left: x - width / 2, top: y - height / 2, width, height };
      for (const [name, value] of Object.entries(place)) this.cards[node].element.style.setProperty(name, `${value}px`);
    });
  }

  /**
   * @param {number} position
   * @param {Set<number>} chosen
   */
  draw(position, chosen) {
    const frame = frameAt(this.lane, Math.floor(position));
    if (!frame) return;
    this.cards.forEach(({ element }, node) => set(element, { "aria-pressed": !element.disabled && String(chosen.has(node)) }));
    if (this.step !== Math.floor(position)) this.drawCards(frame);
    this.step = Math.floor(position);

    let [whole, cut, flow, walls] = ["", "", "", ""];
    for (const [from, one] of this.boxes.entries()) {
      for (const [to, other] of this.boxes.entries()) {
        if (from === to) continue;
        const [index, line, side] = [from * this.boxes.length + to, link(one, other, 0), link(one, other, 3)];
        const isCut = frame.cut.includes(index);
        if (isCut) {
          const [[x, y], [toX, toY]] = [line.at(0), line.at(1)];
          cut += `M${line.at(0.5)}L${toX},${toY}`;
          walls += `M${line.at(0.5)}l${(9 * (y - toY)) / line.length},${(9 * (toX - x)) / line.length}`;
        } else if (from < to) {
          whole += `M${line.at(0)}L${line.at(1)}`;
        }

        // Each further dot stands for four times as many messages.
        const dots = frame.conditions[from] === "down" ? 0 : Math.ceil(Math.log2(1 + (frame.messages[index] ?? 0)) / 2);
        for (let dot = 0; dot < dots; dot++) {
          const part = (position / CROSSING + 0.618 * dot + 0.29 * index) % 1;
          if (!isCut || part < 0.5) flow += `M${side.at(part)}h0`;
        }
      }
    }
    [whole, cut, flow, walls].forEach((d, at) => set(this.paths[at], { d }));
  }

  /** @param {import("./film.js").Frame} frame */
  drawCards({ labels, conditions, present }) {
    this.cards.forEach((card, node) => {
      const [heading, ...rest] = labels[node].split(", ");
      const condition = conditions[node] || undefined;
      const role = this.roles.includes(heading) ? this.roles.indexOf(heading) : undefined;
      const facts = rest.length ? [condition ? heading : rest.join(", ")] : [];
      card.draw({ heading, facts, condition, role }, undefined, 0);
      if (present.length === 0) return;

      const waiting = Math.max(0, present[node] - 1);
      const bar = html("i", { style: `width:${Math.min(100, (100 * waiting) / FULL)}%`, "data-full": waiting >= FULL });
      card.timer.replaceChildren(html("span", { class: "line" }, `${written(waiting)} waiting`), bar);
    });
  }
}
