// reveal.js ignores the keyboard while a control has the focus, so controls give the focus back.
{
  const CONTROL = ".slides :is(input[type=range], button, select, summary)";
  const release = () => {
    const active = document.activeElement;
    (active.matches(CONTROL) ? active : active.shadowRoot?.activeElement)?.blur();
  };
  let isMouse = false;
  addEventListener("pointerdown", () => (isMouse = true), true);
  // A menu needs the focus until its choice is made.
  addEventListener("click", (event) => isMouse && !event.composedPath()[0].closest("select") && release());
  addEventListener("change", () => isMouse && release());
  // Of a moving picture's events, only this one leaves it.
  addEventListener("input", (event) => isMouse && event.composedPath()[0].matches("select") && release());
  // Someone who has reached a control with Tab keeps the arrow keys and Enter for it.
  addEventListener("keydown", (event) => {
    isMouse = false;
    if ([" ", "PageDown", "PageUp"].includes(event.key)) release();
  }, true);
}
