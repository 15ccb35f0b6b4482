// The sets of nodes that a protocol has highlighted: a frame around each member, and a line of words.
import { colour, html, svg } from "../../../display/motion/elements.js";

// The width of a frame in pixels. A node in two sets has one frame inside the other.
const FRAME = 6;

export class Highlights {
  /** @type {import("./film.js").Highlight[] | undefined} */
  drawn;

  /** @param {import("./film.js").Run} run */
  constructor(run) {
    const most = Math.max(...run.highlights.map((sets) => sets.length));
    this.margin = FRAME * most;
    this.frames = svg("g");
    this.element = html("div", { class: "highlights", hidden: !most, style: `min-height:${34 * most - 15}px` });
  }

  /**
   * @param {import("./film.js").Highlight[]} sets
   * @param {import("./nodes.js").Box[]} boxes
   */
  draw(sets, boxes) {
    if (sets === this.drawn) return;
    this.drawn = sets;
    this.frames.replaceChildren();
    sets.forEach((set, at) => {
      const lanes = [...set.lanes, ...(set.lanes.length > 2 ? [set.lanes[0]] : [])];
      const points = lanes.map((lane) => `${boxes[lane].x},${boxes[lane].y}`).join(" ");
      this.frames.prepend(svg("polyline", { class: "band", points, stroke: colour(set.colour) }));
      for (const lane of set.lanes) {
        const out = FRAME * (0.5 + sets.slice(0, at).filter((it) => it.lanes.includes(lane)).length);
        const [width, height] = [boxes[lane].width + 2 * out, boxes[lane].height + 2 * out];
        const place = { x: boxes[lane].x - width / 2, y: boxes[lane].y - height / 2, width, height, rx: 9 + out };
        this.frames.append(svg("rect", { ...place, stroke: colour(set.colour), "stroke-width": FRAME - 1 }));
      }
    });
    this.element.replaceChildren(...sets.map((set) => html("div", { style: `border-color:${colour(set.colour)}` }, set.words)));
  }
}
