"""An operator for Cosmic Ray, which has none that drops a condition.

- Each operand of an ``and`` or an ``or`` is removed.
- The test of each ``if``, ``elif``, ``while`` and conditional expression is made true, and is made false.
- The filter of each comprehension is made true.

A test that no longer decides is still evaluated, and so is an operand with ``:=``. Else a name would stay
unbound, and any test would notice that, and not the missing decision.
"""

from __future__ import annotations

from dataclasses import dataclass

from cosmic_ray.ast import ast_nodes
from cosmic_ray.operators.operator import Example, Operator
from parso.python.tree import PythonLeaf
from parso.tree import NodeOrLeaf

ALWAYS_TRUE, ALWAYS_FALSE, REMOVED = "always true", "always false", "removed"


@dataclass(frozen=True)
class Drop:
    """``replacement`` is the code that takes the place of the node in which the condition was found."""

    condition: NodeOrLeaf
    how: str
    replacement: str


def drops(node: NodeOrLeaf) -> list[Drop]:
    return [*_drops_of_a_test(node), *_drops_of_operands(node)]


def code(node: NodeOrLeaf) -> str:
    return node.get_code(include_prefix=False)


def _drops_of_a_test(node: NodeOrLeaf) -> list[Drop]:
    before = node.get_previous_sibling()
    if before is None or before.type != "keyword" or before.value not in ("if", "elif", "while"):
        return []
    if code(node) == "True":  # a loop that ends by other means has no condition here
        return []
    made_true = Drop(node, ALWAYS_TRUE, f"(({code(node)}) or True)")
    if node.parent.type == "comp_if":
        return [made_true]
    return [made_true, Drop(node, ALWAYS_FALSE, f"(({code(node)}) and False)")]


def _drops_of_operands(node: NodeOrLeaf) -> list[Drop]:
    if node.type not in ("and_test", "or_test"):
        return []
    operands, word = node.children[::2], node.children[1].value
    found = []
    for dropped in operands:
        left = [code(each) for each in operands if each is not dropped]
        if _binds_a_name(dropped):
            neutral = "or True" if word == "and" else "and False"
            left.insert(operands.index(dropped), f"({code(dropped)} {neutral})")
        found.append(Drop(dropped, REMOVED, f"({f' {word} '.join(left)})"))
    return found


def _binds_a_name(node: NodeOrLeaf) -> bool:
    return any(each.type == "namedexpr_test" for each in ast_nodes(node))


class DropCondition(Operator):
    def mutation_positions(self, node: NodeOrLeaf) -> list[tuple[tuple[int, int], tuple[int, int]]]:
        return [(drop.condition.start_pos, drop.condition.end_pos) for drop in drops(node)]

    def mutate(self, node: NodeOrLeaf, index: int) -> NodeOrLeaf:
        prefix = node.get_first_leaf().prefix
        return PythonLeaf(drops(node)[index].replacement, node.start_pos, prefix)

    @classmethod
    def examples(cls) -> tuple[Example, ...]:
        return (
            Example("a and b and c", "(b and c)"),
            Example("a and b and c", "(a and c)", occurrence=1),
            Example("a or b and c", "(a)", occurrence=1),
            Example("a or b and c", "a or (b)", occurrence=3),
            Example("(a := b) and a.c", "(((a := b) or True) and a.c)"),
            Example("if a: b", "if ((a) or True): b"),
            Example("if a := b: c", "if ((a := b) and False): c", occurrence=1),
            Example("if a: b\nelif c: d", "if a: b\nelif ((c) or True): d", occurrence=2),
            Example("while a: b", "while ((a) and False): b", occurrence=1),
            Example("while True: a or b", "while True: (b)"),
            Example("a if b else c", "a if ((b) and False) else c", occurrence=1),
            Example("f'{a if b else c}'", "f'{a if ((b) or True) else c}'"),
            Example("[a for a in b if c if d]", "[a for a in b if c if ((d) or True)]", 1),
        )


def provider() -> dict[str, type[Operator]]:
    return {"DropCondition": DropCondition}
