"""Keys that a function takes from the arguments of a decorated call."""

from __future__ import annotations

import contextlib
import dataclasses
import inspect
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ._command import Command, KeyFunction
from ._errors import UsageError

_REST = (inspect.Parameter.VAR_POSITIONAL, inspect.Parameter.VAR_KEYWORD)


def with_keys(command: Command, function: Callable[..., Any], args: Sequence[Any], kwargs: Mapping[str, Any]) -> Command:
    """Returns the command for this call of `function`."""
    if not any(one.has_key_function for one in command.parts):
        return command
    call = inspect.signature(function).bind(*args, **kwargs)  # a wrong call raises TypeError, as without a decorator
    call.apply_defaults()

    def keyed(part: Command) -> Command:
        if not part.has_key_function:
            return part
        about = f"{part.kind} {part.name}: the key function of {getattr(function, '__qualname__', function)}"
        try:
            key = _ask(part.flags["key"], call)
        except Exception as error:
            raise UsageError(f"{about} raised {type(error).__name__}: {error}") from error
        if key is None or callable(key):
            raise UsageError(f"{about} returned {key!r}, and must return a key such as a str")
        try:
            return dataclasses.replace(part, flags={**part.flags, "key": key})
        except UsageError as error:
            raise UsageError(f"{about} returned {key!r}: {error}") from None

    first, *others = map(keyed, command.parts)
    return dataclasses.replace(first, others=tuple(others))


def _ask(key_function: KeyFunction, call: inspect.BoundArguments) -> object:
    """Passes arguments by their names if the call has all that the key function names, and otherwise by position."""
    given = dict(call.arguments)
    for one in call.signature.parameters.values():
        if one.kind is one.VAR_KEYWORD:
            given = {**given.pop(one.name), **given}
    named = []
    with contextlib.suppress(ValueError):  # built-in functions may have no signature
        named = [one for one in inspect.signature(key_function).parameters.values() if one.kind not in _REST]
    found = {one.name: given[one.name] for one in named if one.name in given and one.kind is not one.POSITIONAL_ONLY}
    if found and all(one.name in found or one.default is not one.empty for one in named):
        return key_function(**found)
    return key_function(*call.args, **call.kwargs)
