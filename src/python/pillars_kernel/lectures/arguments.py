"""The arguments of `pillars slides` and `pillars handout`. As a script, it prints their help without any package."""

import argparse
from pathlib import Path

SLIDES = r"""
Presenting:
  Open NAME.slides.html in a browser. The keys that control a figure work in the
  window that the audience sees.

  Space, PageDown, →  go to the next slide, even after a click on a control
  PageUp, ←           go to the previous slide
  Enter               play or pause an animation
  D, A                move an animation one step forward or back
  1 to 9              advance that slider or menu; with Shift, move it back
  Esc                 show an overview, with a column for each section
  S                   open the speaker view

  Add ?code to the address for further slides with the code of all cells that
  are not skipped, or ?print-pdf to lay out all slides for printing. If an
  animation has logs, the slide shows them in place of the space-time diagram.
  Boards can be played only in JupyterLab or in the book.

The deck file:
  The deck of NAME.ipynb is the Markdown file slides/NAME.md beside it. --text
  starts a deck with a slide for each result. A chapter that was copied without
  its deck uses the deck that came with Pillars, and --text copies that deck for
  you to edit.

  "##" begins a slide, "#" begins a column of the overview, and "### Notes"
  begins the speaker's notes. The text may contain formulas, tables and Mermaid
  diagrams. The paths of pictures are relative to the notebook. Comments are
  ignored, and so is a line "---" between slides.

  Both --text and --confirm record the name of the deck in the notebook, so the
  notebook keeps its deck when you rename it. If you move a notebook to another
  folder, take its files in the folders "slides" and "broken" along.

What a slide shows:
  A fenced block marked "slide" selects parts of the notebook. It names cells by
  their ids, which `pillars text` prints. You may repeat set, mark and quote.

  cell: ID         the cell to which the settings below refer; a slide with no
                   other setting and no text shows the whole cell
  output: 1        that output, counted from 1
  set: load = 0.9  the output with a control at this position
  step: end        the output's animation at this step (see below)
  crop: 0 to 50    a part of the figure's height, in per cent; the explanation
                   of a verdict then goes to the speaker's notes
  from: TEXT       code, starting at the line with this text
  to: TEXT         the last line of that code (default: the end of its block)
  mark: TEXT       a highlight on the first line with this text
  quote: TEXT      the paragraph that begins with this text
  choices: yes     the choices of the cell's questions
  edit: ID         the edit that this cell proposes ("ID 2" is its second edit),
                   with the old lines struck out; together with "output", the
                   output of "cell" after the edit
  at: ID           takes the speaker's notes from the prose around this cell,
                   instead of the prose around "cell"
  given: 12, 2027  declares that these typed numbers do not come from the
                   notebook, so that they cause no warning

Choosing a step:
  end, 7
      the last step, or the step with this number
  first "node 2 times out"
      the first step of a protocol whose sentence contains these words, ignoring
      case and quotation marks
  last "commits" and time < 40
      the last step that meets all the conditions
  most waiting and idle > 0
      among the steps that meet the conditions, the step with the most waiting
      jobs

  A queue has the quantities time, present and waiting (which count jobs), and
  idle and failed (which count servers). If several queues are shown side by
  side, the quantities refer to the first.

Numbers from the run:
  {{mean wait: #}} is replaced by the number that follows these words in the
  cell's outputs, as `pillars text` prints them. Words may also follow the #,
  and a * skips a number, for example in a row of a table. If the slide has
  "set", the number comes from the chart or table at that position. Numbers are
  filled in on the slide, but not in the notes that you write in the deck file.

  Options follow semicolons. For example,
  {{share: #; in sweep; percent; round 1}} reads the cell "sweep", multiplies by
  100 and keeps one decimal place. In a formula, an argument also needs its own
  braces: \frac{{{mean wait: #}}}{n}.

  Rounding never makes a rare event look impossible, or a likely event look
  certain. With "percent; round 1", the share 0.99996 becomes 99.996 instead of
  100.0, and with "round 2", 1e-7 becomes 0.0000001 instead of 0.00. Without
  "percent", a number just below 1 or 100 gets further digits in the same way.

The title slide:
  The first slide shows the notebook's heading. In a course repository, it also
  shows the title of the course and the lecturer, which come from README.md. To
  add a date or to name a guest, begin the deck file with front matter:

    ---
    lecturer: Grace Hopper
    date: 12 April
    ---

  The keys are title, subtitle, course, lecturer (or author) and date. Their
  values are plain text and override those of the course. Other keys are ignored
  with a warning.

When a slide is outdated:
  --confirm ends the deck file with a comment that records what each slide shows
  of the notebook. `pillars check` then fails if any of the following changes:

  an output              its text, picture or recorded run, at the position that
                         the slide sets, but not the code of its player
  code, an edit, a quotation or choices
                         those lines or words, but not the rest of their cell
  a whole cell           its text, its unfolded code, or any of its results
  a number from the run  that number, after rounding

  A slide that has only your own words is never outdated, and a change to those
  words shows only in `git diff`. The outputs of a cell with the tag
  nbval-ignore-output are not watched.

  A confirmation whose comment does not say "for what the slides show" comes
  from an earlier release, which recorded whole cells. It remains valid. Until
  you confirm that deck again, any change to a cell outdates the slides that
  show lines or a quotation from it, and a picture is compared only by its
  description.

Private notes:
  A private note begins at the heading "### Private notes". The tags "private",
  "solution" and "remove-cell" make a whole cell private, "remove-input" its
  code, and "remove-output" its outputs. With --private, all of these appear in
  the speaker's notes. Where a note ends depends on where it begins:

  in a Markdown or raw cell
      at the end of the cell
  at a comment in a code cell, such as "// Private note: ..."
      at the end of the cell; if code follows the comment, that code and the
      cell's outputs are private too
  at a heading with nothing below it in its cell
      before the next cell that begins with a heading
  on a slide of a deck file
      at the next "#", "##" or "### Notes"

  A near miss also counts as the heading, for example "### Privat notes",
  "**Private note:**", "Notes (private)", "Private:", or the same words in a
  list, a quotation or HTML. In a cell, a near miss hides the note, and the
  export warns you if it may have hidden too much. In a deck file, a near miss
  fails the check, and its slide is left out. Similarly, a tag such as "privat"
  or "private-note" counts as "private".

  Other words, such as "Secret" or "Private keys", hide nothing, and neither
  does a heading inside backticks or fenced code.

Slides from cells:
  A cell's Slide Type, which you set in JupyterLab's property inspector, works
  with or without a deck file.

  Slide, Sub-Slide  begins a slide, in a new column or in the same column
  none              joins the previous slide; if there is a deck file, the cell
                    goes to the speaker's notes instead
  Fragment          appears on the previous slide at the next key press
  Notes             goes to the speaker's notes, which are public
  Skip              is left out, along with the slides placed at that cell

  Such a slide shows the cell's text, unfolded code and outputs, except for
  claims that hold. Whatever does not fit on 1280 × 720 pixels continues on the
  next slide.

  If there is no deck file and no cell begins a slide, the slides are chosen
  automatically. They show outputs, pictures, formulas, lists, tables, labelled
  theorems, and predictions with their answers. They also show unfolded code of
  up to 40 lines that is tagged "algorithm" or "example", or has none of the
  chapters' tags. A section with none of these is represented by its first
  paragraph. A typed edit is followed by its effect, and footnotes get a slide.
  Everything else goes to the speaker's notes.

  A cell's metadata can also define slides:

    "pillars": { "slides": [{ "title": "A vote is synced", "lines": ["fn vote"],
                              "mark": ["cx.sync()"], "text": "Why?" }] }

  `pillars text` prints such slides, and `pillars check` fails if one of them is
  lost. They cannot be confirmed, but --text moves them into a deck file.
"""

HANDOUT = r"""
What is printed:
  A handout is a tagged PDF on A4 paper, with bookmarks. It is printed by
  Chromium or Chrome, which must be on PATH or named by PILLARS_BROWSER.

  - A figure, including one in SVG, stays on the same page as the paragraph
    before it. After long code, it stays with the paragraph below it.
  - An animation, or a figure with sliders and menus, becomes a still at the
    initial positions. The still of a protocol has up to 20 steps.
  - A board becomes a line that refers to the notebook. A live view also gets a
    still of its recorded run.
  - The answer to a prediction is printed in place, because the text continues
    from it. --no-solutions omits the answer, along with the result.
  - Hints are printed at the end, under the bold label of their problem. A hint
    is a <details> whose summary contains "hint", but neither "solution" nor
    "answer".
  - Any other <details> is a solution, and is printed on the last pages. A cell
    with the tag "solution" is private, and joins them only with
    --all-solutions.
  - Folded code, claims that hold, cells with the tag "notebook-only" and words
    in <span class="on-screen"> are left out.

Exporting with nbconvert:
  Pillars installs exporters for nbconvert 7, which comes with JupyterLab or
  with the extra "lectures". Run this in the Python environment of Pillars:

    jupyter nbconvert --to pillars-page 01-queueing.ipynb

  With uv, install 'pillars-kernel[lectures]' with the option
  `--with-executables-from nbconvert`, and call jupyter-nbconvert instead.

  --to pillars-slides   slides, in one file
  --to pillars-page     a web page that fits phones; a button unfolds all
                        results and answers, and so does printing
  --to pillars-handout  a handout
  --to pillars-pdf      the same content through LaTeX; this PDF is not tagged
  --to pillars-latex    the LaTeX source, with PNG figures
  --output-dir DIR      where to write (default: beside the notebook)
  --no-input            hide all code
  --theme dark          make a dark page
  --execute             run the notebook first
  --Handout.solutions=omit
                        omit the solutions, with pillars-handout or pillars-pdf;
                        "all" adds the cells with the tag "solution"

  The exporters use the templates pillars-slides, pillars-page, pillars-handout
  and pillars-print, which you can name in --template or in templates of your
  own. With nbconvert's usual templates, pages load MathJax and Mermaid from the
  network, results are unfolded, all cells share one slide, and printed code
  lacks Greek letters.

  In a clone, you can use our templates without installing Pillars. The
  configuration below applies them to the formats slides, html, pdf and latex,
  and prints a handout if you give no --to. You need nbconvert, and must run npm
  once:

    npm ci --prefix notebooks/lectures
    jupyter nbconvert --config notebooks/lectures/config.py --to slides NOTEBOOK

LaTeX:
  The exporter pillars-pdf needs pandoc and LaTeX. On Debian and Ubuntu, run:

    apt-get install pandoc texlive-xetex texlive-fonts-recommended \
        texlive-plain-generic lmodern fonts-freefont-otf

  Without Chromium, it prints a Mermaid diagram as source code and replaces an
  SVG figure with a sentence.
"""


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="pillars")
    commands = parser.add_subparsers(dest="command", required=True)
    slides = commands.add_parser(
        "slides",
        description="Export each saved notebook as slides, in one file NAME.slides.html.",
        epilog=SLIDES,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    handout = commands.add_parser(
        "handout",
        description="Print each saved notebook as a file NAME.pdf.",
        epilog=HANDOUT,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    for command in (slides, handout):
        which = "notebooks, or folders of them; a folder's drafts and solutions are left out"
        command.add_argument("paths", nargs="+", type=Path, metavar="NOTEBOOK|DIR", help=which)
        command.add_argument(
            "--output-dir", type=Path, metavar="DIR", help="where to write (default: beside each notebook)"
        )
    add = handout.add_mutually_exclusive_group().add_argument
    add("--no-solutions", dest="solutions", action="store_const", const="omit", help="omit solutions and answers")
    tagged = 'also print the cells with the tag "solution", in NAME.solutions.pdf'
    add("--all-solutions", dest="solutions", action="store_const", const="all", help=tagged)
    handout.set_defaults(solutions="end", private=False, text=False, confirm=False)

    add = slides.add_mutually_exclusive_group().add_argument
    add("--private", action="store_true", help="include the private notes, in NAME.private.slides.html")
    add("--text", action="store_true", help="export nothing, and give each notebook a deck file slides/NAME.md to edit")
    add("--confirm", action="store_true", help="export nothing, and record that the deck file agrees with the notebook")
    return parser.parse_args()


if __name__ == "__main__":
    arguments()
