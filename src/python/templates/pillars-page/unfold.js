// A button that unfolds all results, answers and hints. A printed page has them unfolded, too.
// The book uses it as well.
{
  const folds = document.querySelectorAll(".pillars-fold, .jp-MarkdownCell details");
  const unfold = () => folds.forEach((fold) => (fold.open = true));
  if (folds.length) {
    const button = document.createElement("button");
    Object.assign(button, { className: "pillars-unfold", textContent: "Unfold all results and answers", onclick: unfold });
    document.querySelector("main, .pillars-controls").prepend(button);
  }
  addEventListener("beforeprint", unfold);
}
