// Predictions: their choices, the saved answers, the run of the experiment, and the veil over what would give it away.
import { Sides, box, copiesOf, element, errorsOf, keepPlace, runWatched } from "./comparison.js";

/**
 * @typedef {{ name?: string, choices: unknown[], answer: unknown }} Question
 * @typedef {{ choice: unknown, answer: unknown }} Saved the reader's choice (null for a skip), and what was right at the time
 */

/** The key of a cell's metadata for the reader's own state, in which `answers` has each `Saved` under its question's name. */
const STATE = "pillars_state";

/** A player does not start by itself in a cell with this attribute. */
const HELD = "data-pillars-held";

/** A heading, a task or another invitation ends the discussion of a prediction. The roles are those of src/lecture/role.rs. */
const NEW_TOPICS = ["heading", "task", "edit", "prediction"];

/** The same for the cells without a role, which were not made from a text. */
const NEW_TOPIC = /^(#{1,6} |\*\*(\d+\. |Break it|Predict))/m;

export const STYLE = `
  .pillars-invitation > form { display: flex; flex-wrap: wrap; align-items: baseline; column-gap: 8px; }
  .pillars-invitation > form label { display: inline-block; margin-right: 16px; }
  .pillars-veiled :is(.jp-Cell-outputWrapper, .jp-RenderedMarkdown > *) { display: none !important; }
  .pillars-veil-note.jp-MarkdownCell .jp-RenderedMarkdown::before, .pillars-veil-note.jp-CodeCell::after {
    content: "This part appears when you check or skip the prediction above.";
    display: block; padding: 4px 10px; color: var(--jp-content-font-color2); border: 1px dashed var(--jp-border-color1); border-radius: 4px;
  }
  .pillars-veil-note.jp-CodeCell::after { margin: 4px 0 0 72px; }`;

/** @param {any} cell @returns {Question[]} */
function questionsOf(cell) {
  if (cell.model.type !== "markdown") return [];
  return [cell.model.getMetadata("pillars")?.questions].flat().filter((it) => Array.isArray(it?.choices));
}

/** The name under which each question's answer is saved. Questions with the same name are numbered. @param {Question[]} questions */
function keysOf(questions) {
  const names = questions.map(({ name = "Your prediction" }) => String(name));
  return names.map((name, at) => {
    const earlier = names.slice(0, at).filter((it) => it === name).length;
    return earlier ? `${name} (${earlier + 1})` : name;
  });
}

/**
 * The reader's choice for each question: null if it was skipped, and undefined if it is open. An update may have changed a
 * question, so a choice counts only while it is still offered and the right answer is still the same.
 * @param {any} cell
 */
function choicesOf(cell) {
  const [questions, answers] = [questionsOf(cell), cell.model.getMetadata(STATE)?.answers];
  return keysOf(questions).map((key, at) => {
    /** @type {Saved | undefined} */
    const saved = answers?.[key];
    const fits = saved?.answer === questions[at].answer && [null, ...questions[at].choices].includes(saved?.choice);
    return fits ? saved?.choice : undefined;
  });
}

/** @param {any} cell @param {unknown[]} choices as `choicesOf` gives them */
function saveChoices(cell, choices) {
  const questions = questionsOf(cell);
  const entries = keysOf(questions).map((key, at) => [key, { choice: choices[at], answer: questions[at].answer }]);
  const answers = Object.fromEntries(entries.filter((_, at) => choices[at] !== undefined));
  cell.model.setMetadata(STATE, { ...cell.model.getMetadata(STATE), answers });
}

/** @type {(cell: any, tag: string) => boolean} */
const hasTag = (cell, tag) => [cell.model.getMetadata("tags")].flat().includes(tag);

/** @param {any} cell */
function beginsTopic(cell) {
  const role = cell.model.getMetadata("pillars")?.role;
  if (role) return NEW_TOPICS.includes(role);
  return cell.model.type === "markdown" && NEW_TOPIC.test(cell.model.sharedModel.getSource());
}

/**
 * The cells after a prediction: those that prepare its experiment, the experiment, and those that discuss the result.
 * The experiment has the tag `result`. Without that tag, it is the last of the code cells right below the prediction.
 * The `results` are the experiment and any later cells with that tag.
 * @param {any} notebook @param {any} cell
 */
function partsAfter(notebook, cell) {
  /** @type {any[]} */
  const section = [];
  for (const next of notebook.widgets.slice(notebook.widgets.indexOf(cell) + 1)) {
    if (beginsTopic(next) || questionsOf(next).length || hasTag(next, "exercise")) break;
    section.push(next);
  }

  const isCode = (/** @type {any} */ it) => it?.model.type === "code";
  const tagged = section.findIndex((it) => isCode(it) && hasTag(it, "result"));
  const at = tagged >= 0 ? tagged : [...section, null].findIndex((it) => !isCode(it)) - 1;
  if (at < 0) return { setup: [], experiment: undefined, discussion: [], results: [] };
  const [experiment, ...discussion] = section.slice(at);
  const results = [experiment, ...discussion.filter((it) => isCode(it) && hasTag(it, "result"))];
  return { setup: section.slice(0, at), experiment, discussion, results };
}

/** The execution count that each cell had in the file. @type {WeakMap<object, number | null>} */
const savedCounts = new WeakMap();

/** The cells that have run since the notebook was opened. @type {WeakSet<object>} */
const everRun = new WeakSet();

/** @param {any} cell */
function noteRun(cell) {
  const { executionCount, executionState } = cell.model;
  if (!savedCounts.has(cell)) savedCounts.set(cell, executionCount);
  if (executionState === "running" || executionCount !== savedCounts.get(cell)) everRun.add(cell);
}

/**
 * Holds the result and the discussion of each open prediction, and veils them while the result is collapsed. Code stays
 * visible, and so does the folded answer. A reader who runs a cell or expands the result has asked to see it.
 * @param {any} notebook
 */
export function holdResults(notebook) {
  const [held, veiled, noted] = [new Set(), new Set(), new Set()];
  notebook.widgets.forEach(noteRun);
  for (const cell of notebook.widgets) {
    if (!questionsOf(cell).length || !choicesOf(cell).includes(undefined)) continue;
    const { experiment, discussion } = partsAfter(notebook, cell);
    if (!experiment) continue;
    for (const it of [experiment, ...discussion]) held.add(it);
    if (!experiment.outputHidden) continue;

    const isFolded = (/** @type {any} */ it) => /^<details>[^]*<\/details>\s*$/.test(it.model.sharedModel.getSource());
    const telling = discussion.filter((it) => !isFolded(it) && !everRun.has(it) && !errorsOf(it).length);
    for (const it of [experiment, ...telling]) veiled.add(it);
    noted.add(telling.find((it) => it.model.type === "markdown" || (copiesOf(it).length && !hasTag(it, "claims"))));
  }

  for (const cell of notebook.widgets) {
    cell.node.toggleAttribute(HELD, held.has(cell));
    cell.toggleClass("pillars-veiled", veiled.has(cell));
    cell.toggleClass("pillars-veil-note", noted.has(cell));
  }
}

/** @param {Question} question @param {(choice: unknown, button: HTMLElement) => void} onCheck */
function questionForm({ name = "Your prediction", choices, answer }, onCheck) {
  const verdict = element("output", {});
  const radios = choices.map(() => element("input", { type: "radio", name: "choice", onchange: () => (verdict.value = "") }));
  const labels = radios.map((radio, at) => element("label", {}, radio, ` ${choices[at]}`));
  const group = element("div", { role: "radiogroup", ariaLabel: name }, `${name}: `, ...labels);
  const button = element("button", {}, "Check");

  /** @type {unknown} */
  let shown;
  /** @param {unknown} choice */
  function show(choice) {
    shown = choice;
    radios.forEach((radio, at) => (radio.checked = choices[at] === choice));
    if (!choices.includes(choice)) verdict.value = "";
    else verdict.value = choice === answer ? "✓ Right." : "✗ No.";
  }

  button.onclick = () => {
    const chosen = radios.findIndex((radio) => radio.checked);
    if (chosen < 0) return void (verdict.value = "Choose one.");
    show(choices[chosen]);
    onCheck(choices[chosen], button);
  };
  // A choice that is not checked yet stays until the saved one changes.
  const update = (/** @type {unknown} */ saved) => saved === shown || show(saved);
  return { node: element("form", {}, group, button, verdict), button, update };
}

/**
 * The box with the questions of a cell, if it has any.
 * @param {any} notebook @param {any} cell @param {import("./comparison.js").Run} run
 */
export function predictionsOf(notebook, cell, run) {
  const forms = questionsOf(cell).map((question, at) => questionForm(question, (choice, button) => check(at, choice, button)));
  if (!forms.length) return [];
  const [status, sides] = [element("span", { role: "status" }), new Sides(notebook)];
  const skip = element("button", { onclick: skipOpenQuestions }, "Skip and show the result");
  const node = box(...forms.map((form) => form.node), element("div", {}, skip, status), sides.node);
  const tell = (/** @type {string} */ text) => void (status.textContent = text);
  let [isRunning, isDone] = [false, false];

  /** @param {number} at @param {unknown} choice @param {HTMLElement} button */
  function check(at, choice, button) {
    const choices = choicesOf(cell);
    choices[at] = choice;
    saveChoices(cell, choices);
    if (choices.includes(undefined)) tell("The experiment runs when you have checked every question.");
    else runExperiment(button);
  }

  function skipOpenQuestions() {
    saveChoices(cell, choicesOf(cell).map((choice) => choice ?? null));
    runExperiment(forms[0].button);
  }

  /** @param {HTMLElement} button */
  async function runExperiment(button) {
    const { setup, experiment, results } = partsAfter(notebook, cell);
    if (!experiment) return tell("");
    for (const result of results) result.outputHidden = false;
    const isCurrent = isDone && results.every((it) => copiesOf(it).length && !it.hasClass("pillars-outdated"));
    if (isRunning || isCurrent) return;

    const comeBack = keepPlace(node);
    isRunning = true;
    sides.clear();
    const { ran, failed } = await runWatched(notebook, results.map((it) => it.model.id), run, tell);
    isRunning = false;
    if (cell.isDisposed || experiment.isDisposed) return tell("");
    isDone = results.every((it) => ran.has(it.model?.id) && !errorsOf(it).length);

    // Open code or another figure may stand between the question and its result. Then the box shows a copy.
    const isNear = setup.every((it) => it.inputHidden && !copiesOf(it).length);
    if (isDone) {
      tell("The experiment has run. Here is its result.");
      if (!isNear) await sides.add("The result", copiesOf(experiment), "The result is in the experiment's cell below.");
    } else if (failed) {
      tell("The experiment has stopped. Fix the error, then press Check again.");
      await sides.add(results.includes(failed) ? "The experiment failed" : "A cell that the experiment needs failed", copiesOf(failed));
    } else {
      tell("The experiment did not run. Make sure that the notebook has a kernel, then press Check again.");
    }
    await comeBack(button, isDone && isNear ? experiment.node : node);
  }

  function update() {
    const choices = choicesOf(cell);
    forms.forEach((form, at) => form.update(choices[at]));
    skip.hidden = !choices.includes(undefined) || !partsAfter(notebook, cell).experiment;
  }
  update();
  return [{ node, update }];
}
