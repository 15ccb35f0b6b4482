// The keys that work the figure of the present slide.

/**
 * Returns whether the key has done something.
 * @type {(slide: Element, event: KeyboardEvent) => boolean}
 */
function work(slide, { key, code, shiftKey }) {
  const control = controlsIn(slide)[Number(/^(?:Digit|Numpad)(\d)$/.exec(code)?.[1]) - 1];
  if (control) {
    turn(control, shiftKey ? -1 : 1);
    return true;
  }
  /** @type {Record<string, (film: Film) => void>} */
  const actions = {
    enter: (film) => film.controls.toggle(),
    a: (film) => film.controls.by(-1),
    d: (film) => film.controls.by(1),
  };
  const films = key.toLowerCase() in actions ? filmsIn(slide) : [];
  for (const film of films) actions[key.toLowerCase()](film);
  return films.length > 0;
}

// reveal.js ignores the keyboard while a control has the focus, so controls give the focus back.
{
  const CONTROL = ".slides :is(input[type=range], button, select, summary)";
  const release = () => {
    const active = document.activeElement;
    const control = active?.matches(CONTROL) ? active : active?.shadowRoot?.activeElement;
    if (control instanceof HTMLElement) control.blur();
  };
  const isMenu = (/** @type {Event} */ event) => event.composedPath().some((it) => it instanceof HTMLSelectElement);
  let isMouse = false;
  addEventListener("pointerdown", () => (isMouse = true), true);
  // A menu needs the focus until its choice is made.
  addEventListener("click", (event) => isMouse && !isMenu(event) && release());
  addEventListener("change", () => isMouse && release());
  // This is the only event that leaves an animation.
  addEventListener("input", (event) => isMouse && isMenu(event) && release());
  // Someone who has reached a control with Tab keeps the arrow keys and Enter for it.
  addEventListener("keydown", (event) => {
    isMouse = false;
    if ([" ", "PageDown", "PageUp"].includes(event.key)) release();
    const slide = document.querySelector(".reveal:not(.overview) .present > .present");
    const isFree = document.activeElement === document.body && !event.ctrlKey && !event.metaKey && !event.altKey;
    if (slide && isFree && work(slide, event)) event.stopPropagation();
  }, true);
}
