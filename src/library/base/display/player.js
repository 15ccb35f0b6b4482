async function (root, packed) {
  // A figure for each combination of the controls' positions.
  const bytes = Uint8Array.from(atob(packed), (character) => character.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"));
  const { controls, figures } = await new Response(stream).json();
  const figure = root.firstElementChild;
  const at = controls.map((control) => control.at);
  const BUTTON = "font:inherit;min-width:2.2em;margin-right:.3em";

  const add = (parent, name, values = {}) => {
    const element = Object.assign(document.createElement(name), values);
    // JupyterLab leaves the arrow keys to an element that has this itself.
    element.dataset.lmSuppressShortcuts = "true";
    parent.append(element);
    return element;
  };
  const panel = document.createElement("div");
  // Dollar signs in labels and choices are not formulas.
  panel.className = "tex2jax_ignore mathjax_ignore";
  panel.style.cssText = "display:flex;flex-wrap:wrap;gap:.4em 1.5em;align-items:center;margin:.5em 0";
  root.prepend(panel);

  const current = () => figures[controls.reduce((number, control, i) => number * control.texts.length + at[i], 0)];
  // A button that does something again and again, until it says that it is done or is pressed again.
  const player = (parent, title, next, milliseconds) => {
    let timer = null;
    const stop = () => {
      clearInterval(timer);
      timer = null;
      button.textContent = "▶ play";
    };
    const start = () => {
      button.textContent = "■ stop";
      timer = setInterval(() => (root.isConnected && next() ? null : stop()), milliseconds);
    };
    const onclick = () => (timer ? stop() : start());
    const button = add(parent, "button", { type: "button", textContent: "▶ play", title, onclick });
    button.style.cssText = BUTTON;
    return stop;
  };
  const drawing = (text) => "data:image/svg+xml," + encodeURIComponent(text);
  const show = () => {
    // The page must not jump while a picture is loaded.
    figure.style.minHeight = figure.offsetHeight + "px";
    figure.innerHTML = current().replace(/\u0001([^]*?)\u0002/g, (_, text) => drawing(text));
  };

  controls.forEach((control, i) => {
    const label = add(panel, "label", { textContent: control.label + " " });
    if (!control.slides) {
      const choice = add(label, "select");
      control.texts.forEach((text) => add(choice, "option", { textContent: text }));
      choice.selectedIndex = at[i];
      choice.onchange = () => ((at[i] = choice.selectedIndex), show());
      return;
    }
    const range = add(label, "input", { type: "range", min: 0, max: control.texts.length - 1, value: at[i] });
    range.style.cssText = "vertical-align:middle;width:12em";
    range.setAttribute("aria-valuetext", control.texts[at[i]]);
    const value = add(label, "output", { textContent: " " + control.texts[at[i]] });
    const go = (to) => {
      range.value = at[i] = to;
      value.textContent = " " + control.texts[to];
      range.setAttribute("aria-valuetext", control.texts[to]);
      show();
      return true;
    };
    const next = () => go((at[i] + 1) % control.texts.length);
    const stop = control.play ? player(panel, "all positions, one after the other", next, control.play) : () => {};
    range.oninput = () => (stop(), go(Number(range.value)));
  });
  show();
}
