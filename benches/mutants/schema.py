"""Finds the mutants of a source, and writes its schema: one program with all of them, of which a static selects one.

Every expression statement is deleted, including an `if`, a `match` or a loop as a whole. So is an expression that
serves as a statement: at the end of a block without a value, in an arm of such a `match`, or after the `return` of a
function without a result. An `if` or a loop around a single statement is left, because deleting that statement does the
same. Every comparison is altered once. The arguments of macros are not parsed, so nothing in them is mutated.
"""

import hashlib
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass

from tree_sitter import Node

from .syntax import children, descendants, field, parse, text

ALTERED = {"<": "<=", "<=": "<", ">": ">=", ">=": ">", "==": "!=", "!=": "=="}
LOOPS = {"for_expression", "while_expression", "loop_expression"}
JUMPS = {"return_expression", "break_expression", "continue_expression"}

# A function with one of these types in its signature assembles the system or states a promise.
HARNESS = re.compile(r"\b(System|Rules|RulesCheck|States|Lab)\b")

SWITCH = """
static PLANTED: std::sync::atomic::AtomicUsize = std::sync::atomic::AtomicUsize::new(0);
fn plant(number: usize) { PLANTED.store(number, std::sync::atomic::Ordering::Relaxed) }
#[inline]
fn is_planted(number: usize) -> bool { PLANTED.load(std::sync::atomic::Ordering::Relaxed) == number }
"""


@dataclass(frozen=True)
class Mutant:
    # The subject, the function, the change and, from the second on, its occurrence in that function.
    id: str
    # The value of the switch that selects it. With 0 the subject is not mutated.
    number: int
    file: str
    node: Node
    is_deletion: bool


def is_held_out(mutant_id: str) -> bool:
    return int(hashlib.sha256(mutant_id.encode()).hexdigest(), 16) % 3 == 0


def mutants_of(subject: str, sources: dict[str, str]) -> list[Mutant]:
    mutants: list[Mutant] = []
    occurrences: Counter[str] = Counter()
    for file, source in sources.items():
        for function in protocol_functions(parse(source)):
            for node, is_deletion, change in changes(function):
                name = f"{subject} {path_of(function)}: {change}"
                occurrences[name] += 1
                mutant_id = name if occurrences[name] == 1 else f"{name} ({occurrences[name]})"
                mutants.append(Mutant(mutant_id, len(mutants) + 1, file, node, is_deletion))
    return mutants


def protocol_functions(source: Node) -> Iterator[Node]:
    for item in children(source):
        body = field(item, "body")
        for function in children(body) if body and item.type in ("impl_item", "trait_item") else [item]:
            if function.type == "function_item" and not is_harness(function):
                yield function


def is_harness(function: Node) -> bool:
    signature = text(field(function, "parameters")) + text(field(function, "return_type"))
    is_label = text(field(function, "name")) == "label"
    return is_label or bool(HARNESS.search(signature)) or "Rules::new" in text(function)


def path_of(function: Node) -> str:
    name, block = text(field(function, "name")), function.parent and function.parent.parent
    return f"{text(field(block, 'type'))}::{name}" if block and block.type == "impl_item" else name


def changes(function: Node) -> Iterator[tuple[Node, bool, str]]:
    """For each mutant of a function: the node, whether it is deleted, and the change in words."""
    for node in descendants(function):
        if is_statement(node) and not guards_one_statement(node) and not must_jump(node):
            yield node, True, f"delete `{heading(node)}`"
        operator = text(field(node, "operator"))
        if node.type == "binary_expression" and operator in ALTERED:
            yield node, False, f"`{ALTERED[operator]}` in `{one_line(text(node))}`"


def is_statement(node: Node) -> bool:
    """Whether a node is an expression, other than a block, that is evaluated only for its effect."""
    if not node.parent or not node.type.endswith(("_expression", "compound_assignment_expr", "macro_invocation")):
        return False
    return node.type != "unit_expression" and node.parent.type != "else_clause" and is_discarded(node)


def is_discarded(node: Node) -> bool:
    """Whether the place of an expression or a block shows that its value is unused, or has the type `()`."""
    parent = node.parent
    if parent is None:
        return False
    match parent.type:
        case "expression_statement":
            return text(parent).endswith(";") or is_discarded(parent)
        case "block":
            return node != children(parent)[-1] or is_discarded(parent)
        case "function_item":
            return field(parent, "return_type") is None
        case "if_expression":
            return node != field(parent, "condition") and (not field(parent, "alternative") or is_discarded(parent))
        case "match_arm":
            return node == field(parent, "value") and is_discarded(parent)
        case "match_expression":
            return node == field(parent, "body") and is_discarded(parent)
        case "else_clause" | "match_block":
            return is_discarded(parent)
        case "return_expression":
            return returns_nothing(parent)
        case _:
            return parent.type in LOOPS and node == field(parent, "body")


def returns_nothing(node: Node) -> bool:
    """Whether the function around a node has no result. A closure may have one without saying so."""
    while node.parent and node.type not in ("function_item", "closure_expression"):
        node = node.parent
    return node.type == "function_item" and field(node, "return_type") is None


def guards_one_statement(node: Node) -> bool:
    is_guard = node.type in LOOPS or (node.type == "if_expression" and not field(node, "alternative"))
    body = field(node, "consequence") or field(node, "body")
    return is_guard and body is not None and len(children(body)) == 1


def must_jump(node: Node) -> bool:
    """Whether a node is the jump that ends a block with a value, or the `else` of a `let`. Both need it."""
    statement = node.parent
    if node.type not in JUMPS or not statement or statement.type != "expression_statement" or not statement.parent:
        return False
    return statement == children(statement.parent)[-1] and not is_discarded(statement.parent)


def heading(node: Node) -> str:
    """The text of a statement. That of an `if`, a `match` or a loop ends before its body."""
    body = field(node, "consequence") or field(node, "body")
    if body is None:
        return one_line(text(node))
    return one_line(text(node).encode()[: body.start_byte - node.start_byte].decode()) + " { .. }"


def one_line(code: str) -> str:
    """Code without the comments, line breaks and last commas that depend on its format."""
    code = " ".join(re.sub(r"//.*", "", code).split())
    code = re.sub(r",? (?=[)\]])|,(?= \})", "", code)
    return re.sub(r"(?<=[(\[]) | (?=\.\w)", "", code)


def schema(source: str, mutants: list[Mutant]) -> str:
    """The source with these of its mutants."""
    at = {(mutant.node.byte_range, mutant.node.type): mutant for mutant in mutants}

    def written(node: Node) -> str:
        mutant = at.get((node.byte_range, node.type))
        code = with_children_written(node)
        if mutant is None:
            return code
        if mutant.is_deletion:
            return f"if !is_planted({mutant.number}) {{ {code}; }}"
        left, operator, right = (written(child) for child in node.children if not child.is_extra)
        return f"(if is_planted({mutant.number}) {{ {left} {ALTERED[operator]} {right} }} else {{ {code} }})"

    def with_children_written(node: Node) -> str:
        code = text(node).encode()
        for child in reversed(node.children):
            start, end = child.start_byte - node.start_byte, child.end_byte - node.start_byte
            code = code[:start] + written(child).encode() + code[end:]
        return code.decode()

    return written(parse(source)).removeprefix("{\n").removesuffix("}")
