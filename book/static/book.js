// Excerpts in search results leave out what is folded.
if (typeof Search !== "undefined") {
  const textOf = Search.htmlToText;
  Search.htmlToText = (html, anchor) => {
    const page = new DOMParser().parseFromString(html, "text/html");
    page.querySelectorAll("details, .cell_output, .pillars-controls").forEach((part) => part.remove());
    return textOf(page.documentElement.outerHTML, anchor);
  };
}

// A link into a folded part unfolds it.
{
  const reveal = () => {
    // The anchor of a prediction's result stands before its fold.
    const target = document.querySelector(":target + .book-result > summary") ?? document.querySelector(":target");
    if (!target?.closest("details")) return;
    for (let fold = target; (fold = fold.parentElement.closest("details")); ) fold.open = true;
    target.scrollIntoView();
  };
  addEventListener("hashchange", reveal);
  reveal();
}
