"""Prints as JSON the mutants that Cosmic Ray makes of a file, which stays as it is.

It runs in the environment of ``test/mutants/cosmic-ray-venv``, and so apart from the tests.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator
from pathlib import Path

import dropped_conditions
from cosmic_ray import plugins
from cosmic_ray.ast import ast_nodes, get_ast
from cosmic_ray.mutating import mutate_code
from cosmic_ray.operators.operator import Operator
from parso.tree import NodeOrLeaf


def check_examples(operator: Operator) -> None:
    """The operator's own test. It is here because no other make target installs Cosmic Ray."""
    for example in operator.examples():
        made = mutate_code(example.pre_mutation_code, operator, example.occurrence)
        if made != example.post_mutation_code:
            sys.exit(f"mutants: the operator makes {made!r} of {example}")


def mutants(path: Path, operator: Operator) -> Iterator[dict[str, object]]:
    source = path.read_text(encoding="utf-8")
    tree = get_ast(source)
    nodes = list(ast_nodes(tree))
    for node in nodes:
        if node.type in ("error_node", "error_leaf"):  # its parser would pass over these lines
            sys.exit(f"mutants: Cosmic Ray can't parse {path}:{node.start_pos[0]}")
    for node in nodes:
        for index, drop in enumerate(dropped_conditions.drops(node)):
            mutated = code_with(tree, node, operator.mutate(node, index))
            compile(mutated, str(path), "exec")  # any test would notice a syntax error
            yield {
                "line": drop.condition.start_pos[0],
                "condition": " ".join(dropped_conditions.code(drop.condition).split()),
                "how": drop.how,
                "source": mutated,
            }


def code_with(tree: NodeOrLeaf, node: NodeOrLeaf, replacement: NodeOrLeaf) -> str:
    """``mutate_code`` would parse and walk the whole file again for each mutant, which takes minutes."""
    siblings = node.parent.children
    place = siblings.index(node)
    siblings[place] = replacement
    code = tree.get_code()
    siblings[place] = node
    return code


def main(path: str) -> None:
    operator = plugins.get_operator("cmha/DropCondition")()
    check_examples(operator)
    json.dump(list(mutants(Path(path), operator)), sys.stdout)


if __name__ == "__main__":
    main(sys.argv[1])
