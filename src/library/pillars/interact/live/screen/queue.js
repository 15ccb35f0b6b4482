// A queue under load: a dot for each job that waits, and a box for each server.
import { html } from "../../../../base/display/motion/elements.js";
import { frameAt, roundedLoad, written } from "./film.js";

// The rows of waiting jobs, and the pixels that each takes.
const [ROWS, PITCH] = [5, 13];

export class QueueStage {
  step = -1;
  room = 0;

  /** @param {import("./film.js").Lane} lane */
  constructor(lane) {
    this.lane = lane;
    this.waiting = html("div", { class: "waiting" });
    this.servers = html("div", { class: "servers" });
    this.counts = [html("span"), html("span")];
    this.element = html("div", { class: "shop" }, ...this.counts, this.waiting, this.servers);
  }

  /** @param {number} width */
  layout(width) {
    this.room = ROWS * Math.floor((width - 170) / PITCH);
    this.step = -1;
  }

  /** @param {number} position */
  draw(position) {
    const frame = frameAt(this.lane, Math.floor(position));
    if (!frame || this.step === Math.floor(position)) return;
    this.step = Math.floor(position);

    const [present, servers] = [frame.present[0], frame.servers ?? 1];
    const waiting = Math.max(0, present - servers);
    this.counts[0].textContent = `${written(waiting)} waiting${waiting > this.room ? `, ${this.room} shown` : ""}`;
    const load = this.lane.offeredLoad ? `, load ${roundedLoad((this.lane.offeredLoad * frame.load) / servers)}` : "";
    this.counts[1].textContent = (servers === 1 ? "1 server" : `${servers} servers`) + load;
    this.waiting.replaceChildren(...Array.from({ length: Math.min(waiting, this.room) }, () => html("i")));
    this.servers.replaceChildren(...Array.from({ length: servers }, (_, at) => html("span", {}, at < present ? html("i") : "")));
  }
}
