import js from "@eslint/js";

export default [
  // These files are older than the check.
  { ignores: ["src/library/base/display/player.js", "book/static/book.js"] },
  { ignores: ["src/python/templates/pillars-page/unfold.js", "src/python/templates/pillars-slides/split.js"] },
  js.configs.recommended,
  // The scripts of a deck share one scope.
  { files: ["src/python/templates/**/*.js"], languageOptions: { sourceType: "script" } },
  // tsc knows the browser's names, and reports those that are not defined.
  { rules: { "no-undef": "off", eqeqeq: "error", "prefer-const": "error" } },
];
