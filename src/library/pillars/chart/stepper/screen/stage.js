// The stage: the cards, the links between them, and the messages that travel.
import { between, button, clamp, html, set, svg } from "../../../../base/display/motion/elements.js";
import { TURN, arrow } from "./film.js";
import { Traffic } from "./flights.js";
import { Highlights } from "./highlights.js";
import { Card, cardSize, link, overlap } from "./nodes.js";
import { bottomOf, ellipse, groupsOf, islandShapes, rifts, ring, seat } from "./seating.js";

/** @typedef {import("./film.js").Flight} Flight */
/** @typedef {import("./nodes.js").Box} Box */
/** @typedef {import("./seating.js").Seating} Seating */
/** @typedef {{element: HTMLElement, label: HTMLElement, trail: SVGElement, width: number, side: number}} Token */

const LABEL_HEIGHT = 18;
// The height of a client's card, and the room above it for a call or an answer.
const [CLIENT, ABOVE_CLIENT] = [34, 30];
// The sides of a message on which its label may stand, the best first.
const SIDES = [[1, 0], [-1, 0], [0, -1], [0, 1], [1, -1], [-1, -1], [1, 1], [-1, 1], [0, -2], [0, 2], [1, 2], [-1, 2], [1, -2], [-1, -2]];

export class Stage {
  /** @type {Box[]} */
  boxes = [];
  /** @type {Map<Flight, Token>} */
  tokens = new Map();
  /** @type {Map<[number, number][], Seating>} the places of all cards for each set of cut links */
  seatings = new Map();
  /** @type {Seating} */
  seating = { boxes: [], sides: [], islands: [] };
  /** @type {Seating | number | undefined} where the cards stand, or the position for which they are placed while they move */
  placed;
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
    this.ground = svg("g");
    this.links = svg("g");
    this.trails = svg("g");
    this.highlights = new Highlights(run);
    const lines = svg("svg", { class: "lines", "aria-hidden": true }, this.ground, this.highlights.frames, this.links, this.trails);
    this.element = html("div", { class: "stage" }, lines, ...this.cards.map((card) => card.element));
    const length = (/** @type {Flight} */ flight, /** @type {number} */ step) => this.route(flight, this.seatingAt(step).boxes).length;
    this.traffic = new Traffic(run, length, isBoard);
  }

  /** @param {number} step */
  seatingAt(step) {
    return this.seatings.get(this.run.cuts[step]) ?? this.seating;
  }

  /**
   * The straight line of a message. A call begins above the middle of its client, and an answer ends there, because a line
   * to the side of the card would cross the client next to it.
   * @param {Flight} flight
   * @param {Box[]} boxes
   */
  route({ from, to }, boxes) {
    const { nodes } = this.run.film;
    /** @type {(client: Box, aside: number) => Box} */
    const above = ({ x, y }, aside) => ({ x: x + aside, y: y - CLIENT / 2 - 8, width: 0, height: 0 });
    if (from >= nodes) return link(above(boxes[from], -10), boxes[to], 0);
    return to >= nodes ? link(boxes[from], above(boxes[to], 10), 0) : link(boxes[from], boxes[to]);
  }

  /**
   * The line of a message. If it crosses a partition, the middle of its way is at the first rift.
   * @param {Flight} flight
   */
  link(flight) {
    const line = this.route(flight, this.boxes);
    const [[start], [end]] = [line.at(0), line.at(1)];
    const crossings = rifts(this.seating).map((x) => (x - start) / (end - start));
    const isBetweenNodes = Math.max(flight.from, flight.to) < this.run.film.nodes;
    const rift = Math.min(...crossings.filter((part) => isBetweenNodes && part > 0 && part < 1));
    if (rift === Infinity) return line;
    return { ...line, at: (/** @type {number} */ part) => line.at(part < 0.5 ? 2 * part * rift : between(rift, 1, 2 * part - 1)) };
  }

  /**
   * @param {number} width
   * @param {number} height which the stage exceeds only if its cards would be too close
   */
  layout(width, height) {
    const { lanes, nodes } = this.run.film;
    const states = [...new Set(this.run.states.flatMap((states) => states.slice(0, nodes)))];
    const most = nodes > 6 ? width / 4.2 : width / (nodes > 4 ? 3.5 : 2.9);
    const card = cardSize(states, lanes.slice(0, nodes), Math.min(most, 170));
    const margin = Math.max(6, this.highlights.margin);
    const below = lanes.length > nodes ? ABOVE_CLIENT + CLIENT + 4 : margin;
    const room = { width: width - 2 * margin, height: height - margin - below };
    const roomy = ring(ellipse(nodes), room, card, nodes > 6 ? 16 : nodes > 5 ? 50 : 22);
    // Five large cards move closer together before the picture grows.
    const whole = nodes === 5 && bottomOf(roomy) > room.height ? ring(ellipse(nodes), room, card, 7) : roomy;

    this.seatings.clear();
    for (const cuts of new Set(this.run.cuts)) {
      const groups = groupsOf(nodes, (from, to) => cuts.some((cut) => cut[0] === from && cut[1] === to));
      const seating = seat(groups, whole, width);
      const shift = seating.islands.length ? 0 : margin;
      seating.boxes = seating.boxes.map((box) => ({ ...box, x: box.x + shift, y: box.y + margin }));
      this.seatings.set(cuts, seating);
    }
    const bottom = bottomOf([...this.seatings.values()].flatMap((seating) => seating.boxes));
    [this.width, this.height] = [width, bottom + Math.max(below, nodes < 3 ? 36 : 0)];
    this.seatings.forEach((seating) => seating.boxes.push(...this.clientBoxes(seating, bottom + ABOVE_CLIENT + CLIENT / 2)));

    this.element.style.height = `${this.height}px`;
    this.traffic.known.clear();
    this.tokens.forEach((token) => (token.width = 0));
    this.placed = undefined;
  }

  /**
   * The clients stand in a row. During a partition, each stands below the island of the node that it calls first.
   * @param {Seating} seating
   * @param {number} y
   */
  clientBoxes({ islands, sides }, y) {
    const { lanes, nodes, flights } = this.run.film;
    const clients = [...lanes.keys()].slice(nodes);
    const homes = clients.map((lane) => islands[sides[flights.find((it) => it.from === lane)?.to ?? -1]]);
    const shares = homes.map((home) => (home ? (home.right - home.left) / homes.filter((it) => it === home).length : Infinity));
    const pitch = Math.min(136, this.width / clients.length, Math.max(96, Math.min(...shares)));
    const wanted = homes.map((home, at) => {
      const neighbours = [...homes.keys()].filter((other) => homes[other] === home);
      const middle = home ? (home.left + home.right) / 2 : this.width / 2;
      return middle + (neighbours.indexOf(at) - (neighbours.length - 1) / 2) * pitch;
    });

    // From left to right, each keeps clear of the one before it, and leaves room for the rest.
    const boxes = wanted.map((x) => ({ x, y, width: pitch - 8, height: CLIENT }));
    let least = pitch / 2;
    [...boxes].sort((one, other) => one.x - other.x).forEach((box, at) => {
      box.x = clamp(box.x, least, this.width - (boxes.length - at - 0.5) * pitch);
      least = box.x + pitch;
    });
    return boxes;
  }

  /**
   * In a step that cuts or heals the network, the cards glide to their new places.
   * @param {number} position
   */
  placeCards(position) {
    const [from, to] = [this.seatingAt(Math.floor(position)), this.seatingAt(Math.ceil(position))];
    const placed = from === to ? to : position;
    if (placed === this.placed) return;
    this.placed = placed;

    const part = (1 - Math.cos(Math.PI * (position % 1))) / 2;
    this.boxes = to.boxes.map((box, lane) => {
      const [x, y, width] = /** @type {const} */ (["x", "y", "width"]).map((it) => between(from.boxes[lane][it], box[it], part));
      return { ...box, x, y, width };
    });
    this.boxes.forEach((box, lane) => this.cards[lane].place(box));

    const seen = this.run.seen(position);
    this.seating = this.seatingAt(seen);
    this.ground.replaceChildren(...islandShapes(this.seating, 0, this.height));
    this.drawLinks(this.run.cuts[seen]);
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
    this.placeCards(position);
    this.highlights.draw(this.run.highlights[seen], this.boxes);

    const places = this.traffic.at(position);
    for (const [flight, token] of this.tokens) {
      if (places.has(flight)) continue;
      [token.element, token.trail].forEach((part) => part.remove());
      this.tokens.delete(flight);
    }
    const hasEnded = position - step + 1 >= TURN;
    const placed = [...places].map(([flight, place]) => this.drawFlight(flight, place, step, hasEnded));
    // No label may hide a message, or the arrowhead of one that arrives.
    const points = placed.flatMap(({ x, y, tip, rank }) => (rank === 0 ? [[x, y], tip] : [[x, y]]));
    const taken = [...this.boxes, ...points.map(([x, y]) => ({ x, y, width: 12, height: 12 }))];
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
   * No link joins two islands. Any other link that is cut has a bar across its middle.
   * @param {[number, number][]} cuts
   */
  drawLinks(cuts) {
    const { nodes } = this.run.film;
    this.links.replaceChildren();
    for (let one = 0; one < nodes; one++) {
      for (let other = one + 1; other < nodes; other++) {
        if (this.seating.sides[one] !== this.seating.sides[other]) continue;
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
    return { token, x, y, tip, rank };
  }

  /** @param {Flight} flight */
  addToken(flight) {
    const label = html("span", { class: "label" }, flight.label ?? "");
    /** @type {HTMLElement} */
    const element = button({ class: "token", title: flight.text ?? flight.label }, (event) => this.click(flight, element, event));
    element.append(this.run.sign(flight.kind), label);
    element.style.setProperty("--kind", this.run.ink(flight.kind));
    const token = { element, label, trail: svg("path", { class: "trail", stroke: this.run.ink(flight.kind) }), width: 0, side: 0 };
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
