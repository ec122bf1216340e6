"""Prints the public API of the client in the directory that is its argument. ReleasedClientsTest explains the lines."""

from __future__ import annotations

import ast
import importlib
import inspect
import sys
from collections.abc import Callable


def alternatives(annotation: ast.expr) -> list[str]:
    """The members of a union."""
    if isinstance(annotation, ast.BinOp):
        return alternatives(annotation.left) + alternatives(annotation.right)
    return [ast.unparse(annotation)]


def print_function(name: str, function: Callable[..., object]) -> None:
    signature = inspect.signature(function)
    print(name, "resolves to" if inspect.iscoroutinefunction(function) else "returns", signature.return_annotation)
    for node in ast.walk(ast.parse(inspect.getsource(sys.modules[function.__module__]))):
        if not isinstance(node, ast.FunctionDef) or node.name != function.__name__:
            continue
        if "overload" in map(ast.unparse, node.decorator_list):
            print(name, "returns", node.returns and ast.unparse(node.returns))
    for position, each in enumerate(signature.parameters.values()):
        if each.kind in (each.VAR_POSITIONAL, each.VAR_KEYWORD):
            print(name, "takes", each.kind.name)
            continue
        if each.kind != each.KEYWORD_ONLY:
            print(name, "takes", each.name, "at position", position)
        if each.kind != each.POSITIONAL_ONLY:
            print(name, "takes", each.name, "by name")
        if each.default is each.empty:
            print(name, "requires", each.name)
        else:
            print(name, "takes", each.name, "with the default", repr(each.default))
        if isinstance(each.annotation, str):
            for accepted in alternatives(ast.parse(each.annotation, mode="eval").body):
                print(name, "takes", each.name, "as", accepted)


def print_class(name: str, exported: type) -> None:
    for base in exported.__mro__:
        if not base.__name__.startswith("_"):
            print(name, "is a", base.__name__)
        if not base.__module__.startswith("lockservice"):
            continue
        for member in vars(base):
            value = getattr(exported, member)
            is_special = member.endswith("__") and inspect.isfunction(value)
            # Programs cannot call a constructor that takes the internal class Sessions.
            is_internal = member == "__init__" and "Sessions" in value.__annotations__.values()
            if not member.startswith("_") or (is_special and not is_internal):
                print_value(f"{name}.{member}", value)
        for field, annotation in vars(base).get("__annotations__", {}).items():
            if not field.startswith("_"):
                print(f"{name}.{field} has the type {annotation}")
        for node in ast.walk(ast.parse(inspect.getsource(base))):
            if (
                isinstance(node, ast.Attribute)
                and isinstance(node.ctx, ast.Store)
                and ast.unparse(node.value) == "self"
                and not node.attr.startswith("_")
            ):
                print(f"{name}.{node.attr}")


def print_value(name: str, value: object) -> None:
    print(name)
    if isinstance(value, type):
        print_class(name, value)
    elif callable(value):
        print_function(name, value)
    elif isinstance(value, property):
        print(name, "has the type", value.fget.__annotations__["return"])
    else:
        print(name, "equals", repr(value))


sys.path.insert(0, sys.argv[1])
client = importlib.import_module("lockservice")
for public in client.__all__:
    print_value(public, getattr(client, public))
