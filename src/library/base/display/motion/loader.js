/**
 * Unpacks the code of a picture and runs it, unless the page has it already.
 * @param {string} tag
 * @param {string} packed
 */
export async function load(tag, packed) {
  if (customElements.get(tag)) return;
  const bytes = Uint8Array.from(atob(packed), (character) => character.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"));
  const text = await new Response(stream).text();
  document.head.append(Object.assign(document.createElement("script"), { text }));
}
