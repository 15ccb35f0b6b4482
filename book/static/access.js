// Whatever scrolls can take the focus, so that the arrow keys reach it. Nothing else is a stop for the Tab key.
{
  const SCROLLING = "pre, div.math, .table-wrapper, .output, figure, .book-switch div, .cell_output div";
  const mark = () => {
    for (const element of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(SCROLLING))) {
      const overflows = element.scrollWidth > element.clientWidth + 1 || element.scrollHeight > element.clientHeight + 1;
      if (overflows && /auto|scroll/.test(getComputedStyle(element).overflow)) element.tabIndex = 0;
    }
  };
  // The page changes its size when a fold opens, a figure is replaced, or the window changes.
  new ResizeObserver(mark).observe(document.querySelector("article, main") ?? document.body);
}
