// Plays a picture from its start when it first comes into view.
import { reducedMotion } from "./controls.js";

// A cell has this attribute while its result belongs to a prediction that has not been answered.
const HELD_CELL = "data-pillars-held";
// Nothing starts by itself on a slide, in a handout, on a board or its saved run, or in such a cell.
const NO_AUTOPLAY = `.reveal, [data-pillars-handout], .pillars-play-board, .pillars-play-record, [${HELD_CELL}]`;
// Only one picture of a page plays by itself at a time. Each kind of picture has its own copy of this code, so they take
// turns through the page: the one that plays in view has this attribute, and an event of this name reports each change.
const AUTOPLAY_TURN = "data-pillars-turn";
const printing = matchMedia("print");

export class Autoplay {
  /** @type {"waiting" | "playing" | "over"} */
  state = "waiting";
  isInView = false;
  // The step that the picture showed before it started.
  opensAt = 0;
  update = () => this.decide();
  holds = new MutationObserver(this.update);

  /**
   * @param {HTMLElement} host
   * @param {import("./controls.js").Controls} controls
   */
  constructor(host, controls) {
    this.host = host;
    this.controls = controls;
    // The controls are in the middle of a change when they report it.
    controls.onChange = () => queueMicrotask(this.update);
  }

  connect() {
    document.addEventListener(AUTOPLAY_TURN, this.update);
    this.holds.observe(document, { subtree: true, attributeFilter: [HELD_CELL] });
  }

  disconnect() {
    document.removeEventListener(AUTOPLAY_TURN, this.update);
    this.holds.disconnect();
    this.isInView = false;
    this.decide();
  }

  /**
   * A picture is in view if half of it is seen, or if it fills half of the window.
   * @param {IntersectionObserverEntry} seen
   */
  see({ isIntersecting, intersectionRect, boundingClientRect }) {
    this.isInView = isIntersecting && 2 * intersectionRect.height >= Math.min(boundingClientRect.height, innerHeight);
    this.decide();
  }

  decide() {
    const { host, controls } = this;
    const isAllowed = !host.closest(NO_AUTOPLAY) && !reducedMotion.matches && !printing.matches;
    const isOthersTurn = [...document.querySelectorAll(`[${AUTOPLAY_TURN}]`)].some((it) => it !== host);

    if (controls.isUsed || (this.state === "playing" && !controls.isPlaying)) {
      this.state = "over";
    } else if (this.state === "playing" && (!isAllowed || isOthersTurn)) {
      // A picture that has to give way shows its telling step again, instead of a half-played run.
      this.state = isAllowed ? "over" : "waiting";
      controls.moveTo(this.opensAt);
    } else if (this.state === "waiting" && controls.scene && this.isInView && isAllowed && !isOthersTurn) {
      [this.state, this.opensAt] = ["playing", controls.target];
      controls.playFrom(0);
    }

    const hasTurn = this.state === "playing" && this.isInView;
    if (hasTurn === host.hasAttribute(AUTOPLAY_TURN)) return;
    host.toggleAttribute(AUTOPLAY_TURN, hasTurn);
    document.dispatchEvent(new Event(AUTOPLAY_TURN));
  }
}
