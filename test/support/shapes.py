"""Compares answers with their declared shapes, more strictly than the master does."""

from _cmha.master.answers import SHAPES
from _cmha.questions.shapes import TIME, EachOf, Lately, Text

NEEDS = SHAPES["cmha_host.health"]["needs"][0]


def undeclared(value, shape, path=""):
    """The paths of the keys that the shape doesn't have, at any depth."""
    shape = _bare(shape)
    if isinstance(shape, list):
        return {found for each in value or () for found in undeclared(each, shape[0], path)}
    if isinstance(shape, EachOf):
        return undeclared((value or {}).values(), [shape.shape], path)
    found = set()
    for key, each in value.items() if value and isinstance(shape, dict) else ():
        found |= undeclared(each, shape[key], f"{path}{key}:") if key in shape else {path + key}
    return found


def example(shape):
    """A value with every field of the shape."""
    shape = _bare(shape)
    if isinstance(shape, dict):
        return {field: example(each) for field, each in shape.items()}
    if isinstance(shape, list):
        return [example(shape[0])]
    if isinstance(shape, EachOf):
        return {"cms1": example(shape.shape)}
    if isinstance(shape, Text):
        return next(filter(shape.form.fullmatch, ("a", "/a", "1.0", "out")))
    return 0 if shape is TIME else shape()


def _bare(shape):
    shape = shape.shape if isinstance(shape, Lately) else shape
    return shape[0] if isinstance(shape, tuple) else shape
