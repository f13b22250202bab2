"""Several claims that are held together."""

from __future__ import annotations

import dataclasses
from typing import Any, overload

from ._claim import Claim, Once, waiting_as
from ._command import Command, Connection, Duration
from ._errors import UsageError
from ._rate import RateLimit
from ._window import Window


@overload
def all_of(*parts: Claim | RateLimit | Window, blocking: bool | None = None, timeout: Duration | None = None) -> Claim: ...  # type: ignore[overload-overlap]
@overload
def all_of(*parts: Claim | RateLimit | Window | Once, blocking: bool | None = None, timeout: Duration | None = None) -> Once: ...
def all_of(
    *parts: Claim | RateLimit | Window | Once, blocking: bool | None = None, timeout: Duration | None = None
) -> Claim | Once:
    """All these claims, or none. kondctl asks in one order for everybody, so no order of the arguments can deadlock.

    By default it has the shortest `timeout` of the parts, and waits only if all of them do.
    If one part has `on_lost="raise"` or `"kill"`, that applies to the whole block, and "kill" wins.

    Name each primitive once, and at most one Once. All parts need the same `namespace`, `context` and `kubeconfig`.
    A part without a `note` gets the first note of another part. A RateLimit needs a `count` of at least 1.
    """
    commands = [one for part in parts for one in _command_of(part).parts]
    if not commands:
        raise UsageError("all_of() needs at least one claim")
    _refuse_conflicts(commands)
    holder = next(iter(_given(commands, "holder")), None)
    note = next(iter(_given(commands, "note")), None)
    first, *others = (
        dataclasses.replace(one, flags={**one.flags, "holder": holder, "note": one.flags.get("note") or note}, others=())
        for one in commands
    )
    flags = {
        **first.flags,
        "wait": all(one.flags["wait"] for one in commands) or None,
        "timeout": min(_given(commands, "timeout"), default=None),
        "stop-grace": max(_given(commands, "stop-grace"), default=None),
    }
    kills = any(one.kills_on_loss for one in commands)
    interrupts = all(one.interrupts_on_loss for one in commands)
    joint = dataclasses.replace(first, flags=flags, kills_on_loss=kills, interrupts_on_loss=interrupts, others=tuple(others))
    joint = waiting_as(joint, blocking, timeout)
    return Once(joint) if any(one.kind == "once" for one in commands) else Claim(joint)


def _command_of(part: object) -> Command:
    if isinstance(part, RateLimit):
        return part._as_claim()
    if isinstance(part, Claim | Once | Window):
        return part._command
    raise TypeError(f'all_of() takes claims such as kondctl.lease("a"), each as an argument of its own, not {part!r}')


def _given(commands: list[Command], flag: str) -> list[Any]:
    return [one.flags[flag] for one in commands if one.flags.get(flag) is not None]


def _refuse_conflicts(commands: list[Command]) -> None:
    names = [f"{one.kind} {one.name}" for one in commands]
    if twice := next((name for name in names if names.count(name) > 1), None):
        raise UsageError(f"all_of(): {twice} is named twice; name each primitive once, with all the units that you need")
    if sum(one.kind == "once" for one in commands) > 1:
        raise UsageError("all_of() can have only one Once")
    if len(set(_given(commands, "holder"))) > 1:
        raise UsageError("all_of(): the parts have different holders; give one")
    for flag in Connection.__annotations__:
        if len({tuple(one.flag_words([flag])) for one in commands}) > 1:
            cure = '; write "NAMESPACE/NAME" for an object of another namespace' if flag == "namespace" else ""
            raise UsageError(f"all_of(): all parts need the same `{flag}`{cure}")
