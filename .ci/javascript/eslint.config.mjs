import js from "@eslint/js";

export default [
  // This file is older than the check.
  { ignores: ["src/library/pillars/display/player.js"] },
  js.configs.recommended,
  // tsc knows the browser's names, and reports those that are not defined.
  { rules: { "no-undef": "off", eqeqeq: "error", "prefer-const": "error" } },
];
