// Checks predictions and numerical answers, and opens the result of a prediction that is answered.
{
  /**
   * The number that a reader has written, also as a fraction, with a decimal comma, or with groups of digits.
   * @param {string} text
   * @returns {number[]} its possible values: "6,667" has two
   */
  const numbersIn = (text) => {
    const plain = text.replace(/[\s_%]/g, "").replace("−", "-");
    const ungrouped = /^-?[1-9]\d{0,2}(,\d{3})+(\.\d+)?$/.test(plain) ? [plain.replaceAll(",", "")] : [];
    const valueOf = (/** @type {string} */ written) => {
      const [above, below = "1", ...rest] = written.split("/");
      return above && below && !rest.length ? Number(above) / Number(below) : NaN;
    };
    return [plain.replaceAll(",", "."), ...ungrouped].map(valueOf).filter(Number.isFinite);
  };

  /** @param {HTMLElement} question */
  const verdictOn = (question) => {
    const { answer, within } = question.dataset;
    if (within === undefined) {
      const chosen = /** @type {HTMLInputElement | null} */ (question.querySelector("input:checked"));
      if (!chosen) return "Choose one.";
      return chosen.value === answer ? "✓ Right." : "✗ No.";
    }
    const text = question.querySelector("input")?.value.trim() ?? "";
    const numbers = numbersIn(text);
    if (!numbers.length) return text && "Write a number, such as 0.25 or 1/4.";
    // The margin allows for rounding in binary.
    const isRight = numbers.some((it) => Math.abs(it - Number(answer)) <= Number(within) + 1e-12);
    return isRight ? "✓ Right." : "✗ Not yet.";
  };

  /**
   * Holds what follows a prediction, so that no animation plays there before the reader has opened the result.
   * @param {Element} form
   * @returns {HTMLDetailsElement | undefined} the fold with the result
   */
  const holdResult = (form) => {
    /** @type {Element[]} */
    const following = [];
    for (let next = form.nextElementSibling; next && !next.matches("section, .book-questions"); next = next.nextElementSibling) {
      following.push(next);
    }
    const at = following.findIndex((it) => it.matches("details.book-result"));
    if (at < 0 || !form.querySelector("fieldset")) return undefined;

    const result = /** @type {HTMLDetailsElement} */ (following[at]);
    const held = following.slice(at).flatMap((it) => [it, ...it.querySelectorAll(".cell")]);
    const hold = (/** @type {boolean} */ isHeld) => held.forEach((it) => it.toggleAttribute("data-pillars-held", isHeld));
    hold(!result.open);
    result.addEventListener("toggle", () => hold(false), { once: true });
    return result;
  };

  for (const form of document.querySelectorAll("form.book-questions")) {
    form.removeAttribute("hidden");
    const result = holdResult(form);
    const questions = /** @type {NodeListOf<HTMLElement>} */ (form.querySelectorAll("[data-answer]"));
    /** @type {(question: HTMLElement, text: string) => void} */
    const tell = (question, text) => question.querySelector("output")?.replaceChildren(text);
    questions.forEach((question) => question.addEventListener("input", () => tell(question, "")));
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      questions.forEach((question) => tell(question, verdictOn(question)));
      const isAnswered = [...form.querySelectorAll("fieldset")].every((it) => it.querySelector("input:checked"));
      if (result && isAnswered) result.open = true;
    });
  }
}
