// Typesets a JSON list of [TeX, is displayed] from standard input. The argument is the folder with npm's packages.
const formulas = JSON.parse(require("fs").readFileSync(0, "utf8"));
const packages = process.argv[2];

// MathJax loads the other packages of TeX when a formula uses them.
const TEX = ["cases", "centernot", "colortbl", "empheq", "gensymb", "mathtools", "textcomp", "upgreek"];

require(`${packages}/mathjax/node-main.cjs`)
  .init({
    loader: {
      load: ["input/tex", "output/chtml", "a11y/assistive-mml", ...TEX.map((name) => `[tex]/${name}`)],
      paths: { mathjax: `${packages}/mathjax`, fonts: `${packages}/@mathjax` },
      require,
    },
    tex: { packages: { "[+]": TEX } },
    output: { font: "mathjax-tex", linebreaks: { inline: false } },
  })
  .then(async (MathJax) => {
    const { adaptor } = MathJax.startup;
    const typeset = [];
    for (const [tex, display] of formulas) {
      const markup = adaptor.outerHTML(await MathJax.tex2chtmlPromise(tex, { display }));
      // Each part of a formula would repeat its TeX.
      typeset.push(markup.replaceAll(/ data-latex(-item)?="[^"]*"/g, ""));
    }

    // The book has all fonts in one folder.
    const style = adaptor.cssText(MathJax.chtmlStylesheet()).replaceAll(/url\("[^"]*\//g, 'url("fonts/');
    console.log(JSON.stringify({ formulas: typeset, style }));
  })
  .catch((error) => {
    console.error(error);
    process.exit(1);
  });
