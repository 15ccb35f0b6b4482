"""Parses Rust."""

from collections.abc import Iterator

import tree_sitter_rust
from tree_sitter import Language, Node, Parser

PARSER = Parser(Language(tree_sitter_rust.language()))


def parse(source: str) -> Node:
    """A cell or a file as a block, which may also hold statements and a last expression. Its first line is row 1."""
    # A block may not begin with the documentation of a module.
    source = source.replace("//!", "// ")
    root = PARSER.parse(f"fn cell() {{\n{source}\n}}".encode()).root_node
    return field(root.children[0], "body") or root


def text(node: Node | None) -> str:
    return node.text.decode() if node and node.text else ""


def field(node: Node, name: str) -> Node | None:
    return node.child_by_field_name(name)


def children(node: Node) -> list[Node]:
    """The children that are neither punctuation nor comments."""
    return [child for child in node.named_children if not child.type.endswith("comment")]


def descendants(node: Node) -> Iterator[Node]:
    """A node and all nodes below it, in the order of the text."""
    yield node
    for child in node.children:
        yield from descendants(child)
