// The sets of nodes that a protocol has highlighted: a frame around each member, and a line of words.
import { html, svg } from "../../../../base/display/motion/elements.js";
import { hue } from "./colours.js";

// The width of a frame in pixels. A node in two sets has one frame inside the other.
const FRAME = 4;

export class Highlights {
  /** @type {import("./film.js").Highlight[] | undefined} */
  drawn;
  /** @type {import("./nodes.js").Box[] | undefined} */
  boxes;

  /** @param {import("./film.js").Run} run */
  constructor(run) {
    const most = Math.max(...run.highlights.map((sets) => sets.length));
    this.margin = FRAME * most;
    this.frames = svg("g");
    this.element = html("div", { class: "highlights", hidden: !most, style: `min-height:${32 * most - 16}px` });
  }

  /**
   * @param {import("./film.js").Highlight[]} sets
   * @param {import("./nodes.js").Box[]} boxes
   */
  draw(sets, boxes) {
    if (sets === this.drawn && boxes === this.boxes) return;
    [this.drawn, this.boxes] = [sets, boxes];
    this.frames.replaceChildren();
    sets.forEach((set, at) => {
      const lanes = [...set.lanes, ...(set.lanes.length > 2 ? [set.lanes[0]] : [])];
      const points = lanes.map((lane) => `${boxes[lane].x},${boxes[lane].y}`).join(" ");
      this.frames.prepend(svg("polyline", { class: "band", points, stroke: hue(set.colour, set.meaning) }));
      for (const lane of set.lanes) {
        const out = FRAME * (0.5 + sets.slice(0, at).filter((it) => it.lanes.includes(lane)).length);
        const [width, height] = [boxes[lane].width + 2 * out, boxes[lane].height + 2 * out];
        const place = { x: boxes[lane].x - width / 2, y: boxes[lane].y - height / 2, width, height, rx: 9 + out };
        this.frames.append(svg("rect", { ...place, stroke: hue(set.colour, set.meaning), "stroke-width": FRAME - 1, "data-meaning": set.meaning ?? undefined }));
      }
    });
    const lines = sets.map(({ colour, meaning, words }) => {
      return html("div", { style: `border-color:${hue(colour, meaning)}`, "data-meaning": meaning ?? undefined }, words);
    });
    this.element.replaceChildren(...lines);
  }
}
