// The stage: the cards, the links between them, and the messages that travel.
import { button, html, set, svg } from "../../../display/motion/elements.js";
import { TURN, arrow, ink, sign } from "./film.js";
import { Traffic } from "./flights.js";
import { Highlights } from "./highlights.js";
import { Card, cardSize, link, overlap, ring } from "./nodes.js";

/** @typedef {import("./film.js").Flight} Flight */
/** @typedef {import("./nodes.js").Box} Box */
/** @typedef {{element: HTMLElement, label: HTMLElement, trail: SVGElement, width: number, side: number}} Token */

const LABEL_HEIGHT = 18;
// The sides of a message on which its label may stand, the best first.
const SIDES = [[1, 0], [-1, 0], [0, -1], [0, 1], [1, -1], [-1, -1], [1, 1], [-1, 1], [0, -2], [0, 2], [1, 2], [-1, 2], [1, -2], [-1, -2]];

export class Stage {
  /** @type {Box[]} */
  boxes = [];
  /** @type {Map<Flight, Token>} */
  tokens = new Map();
  /** @type {unknown} */
  cuts;
  width = 0;
  height = 0;

  /**
   * @param {import("./film.js").Run} run
   * @param {(what: number | Flight, element: HTMLElement, event: MouseEvent) => void} click on a lane or a message
   * @param {boolean} isBoard on which a message that never arrives may still be delivered
   */
  constructor(run, click, isBoard) {
    this.run = run;
    this.click = click;
    this.isBoard = isBoard;
    /** @type {Card[]} */
    this.cards = run.film.lanes.map((name, lane) => {
      return new Card(name, lane >= run.film.nodes, (event) => click(lane, this.cards[lane].element, event));
    });
    this.links = svg("g");
    this.trails = svg("g");
    this.highlights = new Highlights(run);
    const lines = svg("svg", { class: "lines", "aria-hidden": true }, this.highlights.frames, this.links, this.trails);
    this.element = html("div", { class: "stage" }, lines, ...this.cards.map((card) => card.element));
    this.traffic = new Traffic(run, (flight) => this.link(flight).length, isBoard);
  }

  /** @param {Flight} flight */
  link({ from, to }) {
    return link(this.boxes[from], this.boxes[to]);
  }

  /** @param {number} width */
  layout(width) {
    const { lanes, nodes, steps } = this.run.film;
    const changes = steps.flatMap((step) => step.states ?? []);
    const states = changes.filter(([lane]) => lane < nodes).map(([, state]) => state);
    const most = nodes > 6 ? width / 4.2 : width / (nodes > 4 ? 3.3 : 2.9);
    const { margin } = this.highlights;
    const boxes = ring(nodes, width - 2 * margin, cardSize(states, lanes.slice(0, nodes), Math.min(most, 170)));
    this.boxes = boxes.map((box) => ({ ...box, x: box.x + margin, y: box.y + margin }));
    const bottom = () => Math.max(0, ...this.boxes.map((box) => box.y + box.height / 2));
    const [clients, y] = [lanes.length - nodes, bottom() + 72];
    const pitch = Math.min(150, width / clients);
    for (let at = 0; at < clients; at++) {
      this.boxes.push({ x: width / 2 + (at - (clients - 1) / 2) * pitch, y, width: pitch - 8, height: 58 });
    }
    [this.width, this.height] = [width, bottom() + (nodes < 3 && !clients ? 36 : 6)];
    this.element.style.height = `${this.height}px`;
    this.boxes.forEach(({ x, y, width, height }, lane) => {
      const place = { left: x - width / 2, top: y - height / 2, width, height };
      for (const [name, value] of Object.entries(place)) this.cards[lane].element.style.setProperty(name, `${value}px`);
    });
    this.traffic.known.clear();
    this.tokens.forEach((token) => (token.width = 0));
    this.cuts = this.highlights.drawn = undefined;
  }

  /** @param {number} position */
  draw(position) {
    const [step, seen] = [Math.ceil(position), this.run.seen(position)];
    const { lanes = [], isAlarm } = this.run.film.steps[seen];
    this.cards.forEach((card, lane) => {
      const [state, before] = [this.run.states[seen][lane], this.run.states[seen - 1]?.[lane]];
      card.draw(state, before === state || seen < step ? undefined : before, this.run.time(position));
      set(card.element, { "data-framed": this.run.highlights[seen].some((it) => it.lanes.includes(lane)) });
      set(card.element, { "data-acts": seen === step && lanes.includes(lane) && (isAlarm ? "alarm" : "now") });
    });
    this.drawLinks(this.run.cuts[seen]);
    this.highlights.draw(this.run.highlights[seen], this.boxes);

    const places = this.traffic.at(position);
    for (const [flight, token] of this.tokens) {
      if (places.has(flight)) continue;
      [token.element, token.trail].forEach((part) => part.remove());
      this.tokens.delete(flight);
    }
    const hasEnded = position - step + 1 >= TURN;
    const placed = [...places].map(([flight, place]) => this.drawFlight(flight, place, step, hasEnded));
    const taken = [...this.boxes, ...placed.map(({ x, y }) => ({ x, y, width: 12, height: 12 }))];
    /** @type {(string | null)[]} */
    const written = [];
    for (const { token, x, y, rank } of placed.sort((one, other) => one.rank - other.rank)) {
      // Of many equal messages, two have a label.
      const isWanted = rank < 3 && written.filter((text) => text === token.label.textContent).length < 2;
      const isPlaced = this.placeLabel(token, x, y, isWanted ? taken : undefined, rank === 0 ? SIDES.length : 8);
      if (isPlaced) written.push(token.label.textContent);
    }
  }

  /**
   * A link that is cut has a bar across its middle.
   * @param {[number, number][]} cuts
   */
  drawLinks(cuts) {
    if (cuts === this.cuts) return;
    this.cuts = cuts;
    const { nodes } = this.run.film;
    this.links.replaceChildren();
    for (let one = 0; one < nodes; one++) {
      for (let other = one + 1; other < nodes; other++) {
        const ways = cuts.filter((cut) => cut.includes(one) && cut.includes(other));
        const line = link(this.boxes[one], this.boxes[other], 0);
        if (ways.length || nodes <= 6) {
          this.links.append(svg("path", { class: ways.length ? "link cut" : "link", d: arrow(line.at(0), line.at(1), "none") }));
        }
        for (const [from, to] of ways) {
          const side = link(this.boxes[from], this.boxes[to], 14);
          const [middle, [x, y], [toX, toY]] = [line.at(0.5), side.at(0), side.at(1)];
          const outer = [middle[0] - (14 * (toY - y)) / side.length, middle[1] + (14 * (toX - x)) / side.length];
          this.links.append(svg("path", { class: "wall", d: arrow(middle, outer, "none") }));
        }
      }
    }
  }

  /**
   * Returns its place, and its rank in the competition for room: what ends or begins now comes first.
   * @param {Flight} flight
   * @param {number} place
   * @param {number} step
   * @param {boolean} hasEnded whether the messages that end in this step have done so
   */
  drawFlight(flight, place, step, hasEnded) {
    const token = this.tokens.get(flight) ?? this.addToken(flight);
    const line = this.link(flight);
    const [x, y] = line.at(place);
    const isStuck = flight.end === undefined && flight.sent < step && !this.isBoard;
    const rank = flight.end === step ? 0 : flight.sent === step ? 1 : isStuck ? 3 : 2;
    const fate = rank === 0 && hasEnded && flight.isLost ? "lost" : ["ends", "flies", "flies", "stuck"][rank];
    const { lanes } = this.run.film;
    const words = { lost: "lost", ends: "arrives", flies: "in flight", stuck: "in flight" }[fate];
    // The label of a message that ends is bold, and so wider.
    if (token.element.dataset.fate !== fate) token.width = 0;
    set(token.element, { "data-fate": fate, "aria-label": `${flight.label}, from ${lanes[flight.from]} to ${lanes[flight.to]}, ${words}` });
    token.element.style.translate = `${x}px ${y}px`;
    const tip = line.at(Math.min(1, place + (fate === "lost" ? 0 : 17 / line.length)));
    set(token.trail, { "data-fate": fate, d: arrow(line.at(0), tip, fate === "lost" ? "none" : "head") });
    return { token, x, y, rank };
  }

  /** @param {Flight} flight */
  addToken(flight) {
    const label = html("span", { class: "label" }, flight.label ?? "");
    /** @type {HTMLElement} */
    const element = button({ class: "token", title: flight.text ?? flight.label }, (event) => this.click(flight, element, event));
    element.append(sign(flight.kind), label);
    element.style.setProperty("--kind", ink(flight.kind));
    const token = { element, label, trail: svg("path", { class: "trail", stroke: ink(flight.kind) }), width: 0, side: 0 };
    this.element.append(element);
    this.trails.append(token.trail);
    this.tokens.set(flight, token);
    return token;
  }

  /**
   * Puts a label where it hides nothing, if possible on the side where it was. Without such a place it is not shown.
   * @param {Token} token
   * @param {number} x
   * @param {number} y
   * @param {Box[] | undefined} taken
   * @param {number} sides how many to try
   */
  placeLabel(token, x, y, taken, sides) {
    const width = (token.width ||= token.label.offsetWidth);
    for (const side of taken && token.label.textContent ? [token.side, ...SIDES.slice(0, sides).keys()] : []) {
      const [across, down] = SIDES[side];
      const wanted = x + across * (width / 2 + (down ? 3 : 9));
      const inside = Math.max(width / 2, Math.min(this.width - width / 2, wanted));
      const box = { x: inside, y: y + down * (LABEL_HEIGHT - 1), width, height: LABEL_HEIGHT };
      if (box.y < LABEL_HEIGHT / 2 || box.y > this.height - LABEL_HEIGHT / 2 || taken?.some((it) => overlap(it, box))) continue;
      taken?.push(box);
      token.side = side;
      token.label.style.cssText = `translate:${box.x - x - width / 2}px ${box.y - y - LABEL_HEIGHT / 2}px`;
      return true;
    }
    // A hidden label can still be measured, and on the left it cannot widen the page.
    token.label.style.cssText = "visibility:hidden;translate:-100%";
    return false;
  }
}
