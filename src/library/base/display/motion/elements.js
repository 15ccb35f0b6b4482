// The parts that pictures are made of. Text is always added as text, never as HTML.

/** @typedef {Record<string, string | number | boolean | undefined>} Attributes */
/** @typedef {Node | string} Child */

/**
 * Sets attributes, and removes those that are false or undefined.
 * @template {Element} E
 * @param {E} element
 * @param {Attributes} attributes
 */
export function set(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === false || value === undefined) element.removeAttribute(name);
    else element.setAttribute(name, String(value));
  }
  return element;
}

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Attributes} attributes
 * @param {Child[]} children
 */
export function html(tag, attributes = {}, ...children) {
  const element = set(document.createElement(tag), attributes);
  element.append(...children);
  return element;
}

/**
 * @param {string} tag
 * @param {Attributes} attributes
 * @param {Child[]} children
 */
export function svg(tag, attributes = {}, ...children) {
  const element = set(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes);
  element.append(...children);
  return element;
}

/**
 * @param {Attributes} attributes
 * @param {(event: MouseEvent) => void} click
 * @param {Child[]} children
 */
export function button(attributes, click, ...children) {
  const made = html("button", { type: "button", ...attributes }, ...children);
  made.onclick = click;
  return made;
}

// The colours of the charts (Okabe and Ito, 2008).
const COLOURS = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9"];

// Outlines around the origin, about 12 pixels wide.
const SHAPES = [
  "M-5.5 0a5.5 5.5 0 1 0 11 0a5.5 5.5 0 1 0-11 0",
  "M-5-5H5V5H-5Z",
  "M0-7L7 0L0 7L-7 0Z",
  "M0-7L6.5 5H-6.5Z",
  "M0 7L6.5-5H-6.5Z",
  "M-2.5-6.5h5v4h4v5h-4v4h-5v-4h-4v-5h4Z",
  "M-3.5-6h7L7 0L3.5 6h-7L-7 0Z",
];

/** @param {number} kind */
export const colour = (kind) => COLOURS[kind % COLOURS.length];

/**
 * Each kind has a shape besides its colour. The first 42 kinds differ in one of the two.
 * @param {number} kind
 */
export const shape = (kind) => SHAPES[kind % SHAPES.length];

/**
 * @param {number} value
 * @param {number} least
 * @param {number} most
 */
export const clamp = (value, least, most) => Math.max(least, Math.min(most, value));

/**
 * The number that lies a part of the way from one to another.
 * @param {number} from
 * @param {number} to
 * @param {number} part
 */
export const between = (from, to, part) => from + (to - from) * clamp(part, 0, 1);
