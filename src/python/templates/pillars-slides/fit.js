// Gives the content of a slide its size.
/* exported fit */

// An animation that is narrower than this puts its parts above each other.
const NARROWEST_FILM = 720;
// Below this factor, the back row cannot read its labels.
const SMALLEST_FILM = 15 / 13;
// A slide is wide and low. So the sentence stands beside the controls, and logs take the place of the space-time diagram.
// The words of later steps would answer the question that the room is asked.
const FILM_STYLE = new CSSStyleSheet();
FILM_STYLE.replaceSync(`
  :host { max-width: none; font-family: inherit }
  .picture > .title, .details, .lanes:has(.track ~ .track) .tally, .lanes:has(.track ~ .track) ~ .note, .bar > :is(select, button:not(.play)) { display: none }
  slot { display: none } /* the still, which print would show */
  .picture { display: grid !important; grid-template-columns: 170px minmax(0, 1fr); column-gap: 12px }
  .picture > :last-child { grid-column: span 2 }
  .bar { display: grid; grid-template-columns: auto minmax(0, 1fr); gap: 0 4px; align-content: start }
  .bar .play { grid-row: span 2 }
  .bar input { height: 16px; margin: 0 }
  .place { font-size: 11px; text-align: left }
  .sentence { height: 2.5em; font-size: 13px; margin: 0; line-height: 1.25 }
  .row[data-now] ~ .row .words { visibility: hidden }
  .lane, .head { margin: 0; padding: 0 }
  .legend, .curve { margin-top: 2px }
  .highlights { min-height: 56px !important; margin-top: 4px }
  .run:has(.logs td) {
    .columns > :first-child { display: contents }
    .diagram { display: none }
    .logs { margin-bottom: 90px; &:not(:has(td:nth-child(8))) { zoom: 1.4 } }
    .legend { position: absolute; bottom: 22px; left: 56% }
  }
  :host(:not([data-without=""])) .run :is(.highlights, .legend) { display: none }
  :host([data-without=stage]) .run:not(:has(.logs td)) .columns {
    grid-template-columns: 65% !important;
    justify-content: center;
    > :first-child { display: none }
  }
`);

/** @param {HTMLElement} body */
const overflows = (body) => body.scrollHeight > body.clientHeight + 1 || body.scrollWidth > body.clientWidth + 1;

/**
 * Makes the content as large as the slide allows, and returns whether it is then whole and legible.
 * @param {HTMLElement} body
 */
function fit(body) {
  const hasFigure = body.querySelector(":scope > .figure") !== null;
  if (!hasFigure) return ["roomy", "", "tight"].some((layout) => ((body.dataset.layout = layout), !overflows(body)));

  // A run with many nodes gives up its legends, and then all but its space-time diagram.
  const films = filmsIn(body);
  let zoom = 0;
  for (const without of ["", "legends", "stage"]) {
    for (const film of films) film.dataset.without = without;
    zoom = arrange(body);
    if (zoom >= SMALLEST_FILM || !films.length || !body.closest(".at-step")) break;
  }
  return zoom >= 0.8;
}

/**
 * Puts the text beside the figure or below it, and returns the factor by which the figure is then enlarged.
 * @param {HTMLElement} body
 */
function arrange(body) {
  const canStandBeside = body.matches(":has(> .text)") && within(body, ":scope > :not(.text)").length === 1;
  const zoomWith = (/** @type {string} */ layout) => ((body.dataset.layout = layout), fill(body));
  const beside = canStandBeside ? zoomWith("beside") : 0;
  const below = zoomWith("below");
  return beside > 1.05 * below ? zoomWith("beside") : below;
}

/**
 * Enlarges the pictures as far as they fit, and returns the factor.
 * @param {HTMLElement} body
 */
function fill(body, most = 2) {
  const films = filmsIn(body).filter((film) => film.shadowRoot);
  for (const { shadowRoot } of films) if (shadowRoot) shadowRoot.adoptedStyleSheets = [FILM_STYLE];
  // A drawing in the page takes whatever width there is, unless it is given its own.
  for (const drawing of body.querySelectorAll("svg")) {
    if (drawing.matches(".figure :not(mjx-container, svg, svg *) > svg[viewBox]")) drawing.style.width = `${drawing.viewBox.baseVal.width}px`;
  }
  const fits = (/** @type {number} */ zoom) => {
    body.style.setProperty("--zoom", String(zoom));
    if (films.some((film) => film.clientWidth < NARROWEST_FILM)) return false;
    films.forEach((film) => film.fit());
    return !overflows(body) && within(body, ":scope > *").every((block) => block.scrollWidth <= block.clientWidth + 1);
  };
  if (fits(most)) return most;
  let [low, high] = [0.1, most];
  while (high - low > 0.02) {
    const middle = (low + high) / 2;
    if (fits(middle)) low = middle;
    else high = middle;
  }
  fits(low);
  return low;
}
