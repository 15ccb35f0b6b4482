"""The sets, in the order of the syllabus.

To change a set or add one, edit this folder in your course. A set consists of two files and an entry in `IN_ORDER`
below. For example, `queues.py` has a class with the methods `draw` and `solution`, and a method `mark_NAME` for each
answer. `hw-queues.md` is the notebook, written as a Jinja template in which the following lines begin cells:

    %% text NAME             prose
    %% code NAME             read-only code
    %% folded NAME           read-only code that is collapsed
    %% scratch NAME          code that students may change
    %% answer NAME POINTS    starter code, in which the variables of the `let` lines are graded; the value `TODO` asks
                             for a number, and `""` asks for letters
    %% written NAME POINTS   a written answer; the template contains its marking guide

`{% include "rules.md" %}` adds the rules and defines `TODO`; before it, `{% set has_figures = false %}` leaves out what
concerns numbers. `let gaps: {{ task.gaps | array }};` writes a list as an array of `f64`, and `array("usize")` as one of
whole numbers. `assign` refuses a set whose reference solution does not earn the stated points. If the marking
needs a kernel (see `Task.examine`), it tries only the first student's instance.

Change cells and points only before you assign the set. If you change the marking later, the next `grade` runs all
submissions again.
"""

from ..task import Task
from .alarms import Alarms
from .cap import Cap
from .control import Control
from .paxos import Paxos
from .queues import Queues
from .quorums import Quorums

IN_ORDER: list[type[Task]] = [Queues, Quorums, Cap, Paxos, Control, Alarms]
SETS = {it.name: it for it in IN_ORDER}
