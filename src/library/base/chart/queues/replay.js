// Reads a film: which job is where after a step. Nothing is simulated; each change is a move of the record.

/**
 * @typedef {object} Film
 * @property {string} title
 * @property {string} note
 * @property {number[]} gaps the ticks from each step to the next
 * @property {number} perUnit the ticks in a unit of time
 * @property {number} places the decimal places with which times are shown
 * @property {number} top the upper end of the curves' axis
 * @property {boolean} isTopFixed
 * @property {Lane[]} lanes
 */

/**
 * @typedef {object} Lane one run
 * @property {string} name
 * @property {boolean} isDispatched whether the stations are the servers behind a dispatcher
 * @property {string[]} classes
 * @property {Site[]} sites
 * @property {[number, number][]} rushes
 * @property {[number, number, number, Change, number, number, number | null, number | null][]} moves the job, the steps
 *   since the move before, the station, the change, the class, the ticket, the server, and the remaining work in ticks
 * @property {Count[]} curves
 */

/**
 * @typedef {object} Site a station
 * @property {string} name
 * @property {"servers" | "shared" | "unlimited" | "backoff"} service
 * @property {number} servers
 * @property {number} seats the servers that are drawn one by one
 * @property {number | null} room the places for waiting
 * @property {string} next the stations to which jobs go from here
 */

/**
 * @typedef {object} Count the jobs at the stations from `from` to before `to`
 * @property {string} name
 * @property {number} from
 * @property {number} to
 * @property {number | null} formula
 * @property {[number, number][]} later the arrivals and the mean so far, after the last step
 */

/**
 * @typedef {"joins" | "starts" | "interrupted" | "finishes" | "rejected" | "gives up" | "breaks" | "repaired"} Change
 */

/**
 * @typedef {object} Move
 * @property {number} step
 * @property {Change} change
 * @property {number} site
 * @property {number} job
 * @property {number} kind the class of the job
 * @property {string} key names the visit of the job to the station
 * @property {number | null} server
 * @property {number | null} work
 */

/**
 * @typedef {object} Visit
 * @property {Move} joined
 * @property {Move} [started] the start of the service that is under way
 * @property {number} [whole] the work that the job brought
 * @property {number} [stopped] the time at which its server failed
 */

/** @param {Change} change */
export const gain = (change) => (change === "joins" ? 1 : change === "finishes" || change === "gives up" ? -1 : 0);

/** @param {Film} film */
export function timesOf(film) {
  let ticks = 0;
  return [0, ...film.gaps.map((gap) => (ticks += gap) / film.perUnit)];
}

export class Replay {
  step = 0;
  /** @type {Map<string, Visit>[]} the visits to each station, in their order of arrival */
  visits = [];
  /** @type {Set<number | null>} the servers that have failed */
  down = new Set();
  /** @type {Map<Change, number>} how often each change has happened in the system */
  tally = new Map();

  /**
   * @param {Lane} lane
   * @param {number[]} times
   * @param {number} perUnit
   */
  constructor(lane, times, perUnit) {
    this.lane = lane;
    this.times = times;
    /** @type {Move[][]} the moves of each step */
    this.steps = times.map(() => []);
    let step = 0;
    for (const [job, steps, site, change, kind, ticket, server, ticks] of lane.moves) {
      step += steps;
      const work = ticks === null ? null : ticks / perUnit;
      this.steps[step].push({ step, change, site, job, kind, key: `${site} ${job} ${ticket}`, server, work });
    }
    this.rewind();
  }

  rewind() {
    this.step = 0;
    this.visits = this.lane.sites.map(() => new Map());
    this.down.clear();
    this.tally.clear();
  }

  /** @param {number} step */
  go(step) {
    if (step < this.step) this.rewind();
    while (this.step < step) this.steps[++this.step].forEach((move) => this.make(move));
  }

  /** @param {Move} move */
  make(move) {
    const { change, key, server } = move;
    const visits = this.visits[move.site];
    const visit = visits.get(key);
    if (this.lane.sites[move.site].service !== "backoff") this.tally.set(change, (this.tally.get(change) ?? 0) + 1);
    if (change === "joins") visits.set(key, { joined: move });
    else if (change === "repaired") this.down.delete(server);
    else if (change === "breaks") {
      this.down.add(server);
      for (const it of visits.values()) if (it.started?.server === server) it.stopped = this.times[move.step];
    } else if (gain(change) < 0) visits.delete(key);
    else if (visit) {
      visit.started = change === "starts" ? move : undefined;
      visit.stopped = undefined;
      visit.whole ??= move.work ?? undefined;
    }
  }

  /**
   * The share of its work that a job in service has left at a time, or 0 if the record does not tell.
   * @param {Visit} visit
   * @param {number} time
   */
  left({ started, whole, stopped }, time) {
    if (!started?.work || !whole) return 0;
    return Math.max(0, started.work - ((stopped ?? time) - this.times[started.step])) / whole;
  }
}
