// Gives the content of a slide its size.

// Waits for the sliders and the moving pictures, which unpack their figures first, and then for all pictures.
async function figuresShown() {
  const players = [...document.querySelectorAll(".jp-OutputArea div")].filter(isPlayer);
  const isPending = (player) => !player.querySelector("input, select, button");
  const isUnpacked = (film) => film.shadowRoot?.querySelector("[data-step]");
  const areShown = () => !players.some(isPending) && [...document.querySelectorAll("[data-film]")].every(isUnpacked);
  for (let tries = 0; tries < 200 && !areShown(); tries++) await new Promise((done) => setTimeout(done, 50));
  const loaded = (image) => new Promise((done) => ["load", "error"].forEach((name) => image.addEventListener(name, done)));
  await Promise.all([...document.images].filter((image) => !image.complete).map(loaded));
}

const overflows = (body) => body.scrollHeight > body.clientHeight + 1 || body.scrollWidth > body.clientWidth + 1;

// Makes the pictures as large as the slide allows. They never grow again, so that stepping through them is calm.
function fill(body) {
  let [low, high] = [0.3, Number(body.style.getPropertyValue("--zoom")) || 2.5];
  const fits = (zoom) => (body.style.setProperty("--zoom", zoom), !overflows(body));
  if (fits(high)) return;
  while (high - low > 0.02) {
    const middle = (low + high) / 2;
    if (fits(middle)) low = middle;
    else high = middle;
  }
  fits(low);
}

// Gives a slide with little text larger letters.
function enlarge(body) {
  if (!body.lastElementChild || body.matches(".figure *, .tight") || body.querySelector("pre, .player")) return;
  body.classList.add("roomy");
  const used = body.lastElementChild.getBoundingClientRect().bottom - body.getBoundingClientRect().top;
  if (overflows(body) || used > 0.85 * body.clientHeight) body.classList.remove("roomy");
}

// For slides that a lecturer has chosen: what is too high is made smaller, and scrolls if that does not do.
function shrink(slide, height) {
  for (let zoom = 0.95; slide.offsetHeight > height && zoom > 0.5; zoom -= 0.05) {
    for (const cell of slide.children) cell.style.zoom = zoom;
  }
  slide.classList.toggle("scrolls", slide.offsetHeight > height);
}
