// Typesets a JSON list of [TeX, is displayed] from standard input. The argument is MathJax's folder.
const formulas = JSON.parse(require("fs").readFileSync(0, "utf8"));
require(process.argv[2])
  .init({ loader: { load: ["input/tex-full", "output/chtml", "a11y/assistive-mml"] }, chtml: { fontURL: "fonts" } })
  .then((MathJax) => {
    const { adaptor } = MathJax.startup;
    const typeset = formulas.map(([tex, display]) => adaptor.outerHTML(MathJax.tex2chtml(tex, { display })));
    console.log(JSON.stringify({ formulas: typeset, style: adaptor.textContent(MathJax.chtmlStylesheet()) }));
  })
  .catch((error) => {
    console.error(error);
    process.exit(1);
  });
