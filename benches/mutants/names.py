"""The names that Rust code defines and uses. In doubt, a name counts as used."""

import re

from tree_sitter import Node

from .syntax import children, descendants, field, text

IDENTIFIERS = ("identifier", "type_identifier", "shorthand_field_identifier")


def is_definition(part: Node) -> bool:
    return part.type.endswith("_item") or part.type == "use_declaration" or text(part).startswith("data!")


def names_defined(item: Node) -> set[str]:
    if item.type == "use_declaration":
        return set(re.findall(r"(\w+)\s*[,};]", text(item)))
    if text(item).startswith("data!"):
        return set(re.findall(r"\b(?:struct|enum|type) ([A-Z]\w*)", text(item)))
    name = text(field(item, "name"))
    return {name} if name else set()


def names_used(node: Node | None) -> set[str]:
    """The names that a node takes from outside, also in format strings. Of a path, only the first name counts."""
    if node is None:
        return set()
    if node.type in IDENTIFIERS:
        is_declared = text(node.prev_sibling) in ("fn", "type") or text(node.next_sibling) == ":"
        is_member = text(node.prev_sibling) in (".", "::")
        return set() if is_declared or is_member else {text(node)}
    if node.type == "string_literal":
        return set(re.findall(r"\{(\w+)", text(node)))
    if node.type == "block":
        return names_of_statements(children(node))[0]
    return {name for child in node.children for name in names_used(child)} - local_variables(node)


def local_variables(node: Node) -> set[str]:
    """The variables that a function, a closure, an arm, a `for` or an `if let` binds."""
    if node.type in ("function_item", "closure_expression"):
        return variables_in(field(node, "parameters"))
    if node.type == "match_arm":
        pattern = field(node, "pattern")
        return variables_in(pattern and pattern.children[0])
    if node.type == "for_expression":
        return variables_in(field(node, "pattern")) - names_used(field(node, "value"))
    if condition := field(node, "condition"):
        lets = [it for it in [condition, *condition.children] if it.type == "let_condition"]
        return {name for it in lets for name in variables_in(field(it, "pattern")) - names_used(field(it, "value"))}
    return set()


def names_of_statements(statements: list[Node]) -> tuple[set[str], set[str]]:
    """The names that statements take from outside, and the variables that they bind."""
    used: set[str] = set()
    bound: set[str] = set()
    for statement in statements:
        pattern = field(statement, "pattern") if statement.type == "let_declaration" else None
        if pattern is None:
            used |= names_used(statement) - bound
            continue
        for child in statement.children:
            used |= names_used(child) - (variables_in(pattern) if child == pattern else bound)
        bound |= variables_in(pattern)
    return used, bound


def variables_in(pattern: Node | None) -> set[str]:
    """The variables of a pattern. Its other names, those of types, variants and constants, begin with a capital."""
    names = {text(node) for node in descendants(pattern) if node.type in IDENTIFIERS} if pattern else set()
    return {name for name in names if not name[0].isupper()}
