"""What a test process does once, and not for each test. For Salt itself, see test/lab/quicker_salt.py.

Each test has modules of its own, which Python compiles anew where it may keep no bytecode: half of what the
tests would do. Here a source is compiled once, and so is a state file, for which Salt makes a new environment
of Jinja's each time. And Salt lets every line through that it could log; here only warnings.
"""

import importlib.machinery
import logging
import os

import jinja2
import salt._logging  # noqa: F401 (which sets the level)

_compile = importlib.machinery.SourceFileLoader.source_to_code
_compiled = {}


def _compile_once(loader, data, path, *more, **options):
    key = bytes(data), os.path.basename(path)
    if key not in _compiled:
        _compiled[key] = _compile(loader, data, path, *more, **options)
    return _compiled[key]


_compile_template = jinja2.Environment.compile
_templates = {}


def _compile_template_once(environment, source, *of_it, **options):
    if not isinstance(source, str):
        return _compile_template(environment, source, *of_it, **options)
    settings = (getattr(environment, name) for name in _SYNTAX)
    words = (
        frozenset(each) for each in (environment.filters, environment.tests, environment.extensions)
    )
    key = source, of_it, tuple(options.items()), type(environment), *settings, *words
    if key not in _templates:
        _templates[key] = _compile_template(environment, source, *of_it, **options)
    return _templates[key]


_SYNTAX = (
    "block_start_string", "block_end_string", "variable_start_string", "variable_end_string",
    "comment_start_string", "comment_end_string", "line_statement_prefix", "line_comment_prefix",
    "trim_blocks", "lstrip_blocks", "newline_sequence", "keep_trailing_newline", "optimized", "autoescape",
)  # fmt: skip


def pytest_configure():
    jinja2.Environment.compile = _compile_template_once
    logging.root.setLevel(logging.WARNING)
    importlib.machinery.SourceFileLoader.source_to_code = _compile_once
