"""Selects the cells of a chapter that check one of its protocols.

These are the claims that depend on the protocol, and the cells that they need. A cell needs another if it uses a name
that the other defines. That errs on the side of too many cells, as long as no cell changes another's variable.
"""

import re
from dataclasses import dataclass, replace
from itertools import combinations

from tree_sitter import Node

from .names import is_definition, names_defined, names_of_statements, names_used
from .syntax import children, field, parse, text

DRAWING = re.compile(r"(display|explore|println!)\(")
CLAIM = re.compile(r"\bclaim\(")


@dataclass(frozen=True)
class Cell:
    id: str
    code: str
    # Whether it runs again for each mutant.
    is_repeated: bool = False


@dataclass(frozen=True)
class Definition:
    # The index of its cell.
    cell: int
    uses: frozenset[str]
    has_functions: bool


class Scope:
    """What the names mean after some cells. As in the kernel, older functions use the newest definition of a name."""

    def __init__(self) -> None:
        # A type has its definition and its `impl` blocks.
        self.definitions: dict[str, list[Definition]] = {}
        # The cell that has bound each variable.
        self.variables: dict[str, int] = {}

    def define(self, cell: int, item: Node) -> None:
        definition = Definition(cell, frozenset(names_used(item)), item.type in ("impl_item", "function_item"))
        if item.type == "impl_item":
            for name in names_used(field(item, "type")):
                self.definitions.setdefault(name, []).append(definition)
        for name in names_defined(item):
            self.definitions[name] = [definition]

    def reached(self, names: set[str]) -> set[Definition]:
        """The definitions of these names, and of all names that those use."""
        found: set[Definition] = set()
        while names:
            new = {definition for name in names for definition in self.definitions.get(name, [])} - found
            found |= new
            names = {name for definition in new for name in definition.uses}
        return found


def checks_of(cells: list[Cell], protocol: int, ids: set[str] | None = None) -> list[Cell]:
    """The cells that check the protocol in the cell with this index, that one included. They do not draw.

    The checks are the cells with these `ids`, or by default the claims.

    A cell is repeated if its statements depend on the protocol. If a name is redefined after the checks have begun, all
    cells that define it are repeated too, so that each mutant meets the definitions in the reader's order.
    """
    scope = Scope()
    needs: list[set[int]] = []
    defines: list[set[str]] = []
    dependent: set[int] = set()
    cells = [replace(cell, code=without_drawing(cell.code)) for cell in cells]

    for index, cell in enumerate(cells):
        parts = children(parse(cell.code))
        items = [part for part in parts if is_definition(part)]
        for item in items:
            scope.define(index, item)
        used, bound = names_of_statements([part for part in parts if not is_definition(part)])
        inputs = {scope.variables[name] for name in used if name in scope.variables}
        scope.variables |= dict.fromkeys(bound, index)

        if inputs & dependent or any(it.cell == protocol and it.has_functions for it in scope.reached(used)):
            dependent.add(index)
        direct = inputs | {definition.cell for definition in scope.reached(used.union(*map(names_used, items)))}
        needs.append({index}.union(*(needs[other] for other in direct - {index})))
        defines.append(bound.union(*map(names_defined, items)))

    claims = [index for index in dependent if (cells[index].id in ids if ids else CLAIM.search(cells[index].code))]
    needed = sorted(needs[protocol].union(*(needs[index] for index in claims)))
    first = min(dependent.intersection(needed), default=len(cells))
    rivals = [(old, new) for old, new in combinations(needed, 2) if new >= first and defines[old] & defines[new]]
    redefining = {index for pair in rivals for index in pair}
    return [replace(cells[index], is_repeated=index in dependent | redefining) for index in needed]


def without_drawing(code: str) -> str:
    """A cell without the statements that show something, and without its last expression."""

    def draws(part: Node) -> bool:
        is_last_expression = not is_definition(part) and part.type not in ("let_declaration", "expression_statement")
        return (is_last_expression or bool(DRAWING.match(text(part)))) and not CLAIM.search(text(part))

    return "\n".join(text(part) for part in children(parse(code)) if not draws(part))
