"""The kinds whose claims are held. These functions only describe a claim: entering a block asks for it."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any, Literal, Unpack

from ._child import log
from ._claim import Claim, Once
from ._command import (
    Command,
    Connection,
    Duration,
    Key,
    KeyFunction,
    duration,
    note_of,
    refuse_unknown,
    timeout_of,
)
from ._errors import UsageError
from ._work_created import work_time

_NO_KEY: Any = object()  # unlike None, it cannot come from a variable that is not set


class Options(Connection, total=False):
    """The keyword arguments that all kinds have."""

    blocking: bool
    """False: raise Busy if nothing is free now."""
    timeout: Duration | None
    """Raise Timeout if the claim is not granted within this time. With 0, if it is not free now."""
    ttl: Duration | None
    """How long the claim lives without a renewal."""
    stop_grace: Duration | None
    """How long before its end a claim that cannot be renewed counts as lost."""
    priority: int | None
    holder: str | None
    """The name that people see outside of a Pod. Blocks with the same holder do not share a claim."""
    note: str | None
    """Tells other people why you have the claim; at most 256 bytes."""
    on_lost: Literal["interrupt", "raise", "kill"]
    """What stops a `with` block or a decorated function whose claim is lost. Async code is always cancelled.

    "interrupt", the default: as "raise". But a block of the main thread that has never called `Held.check` or
    `Held.sleep` gets Lost at any line, as it would get KeyboardInterrupt, halfway between the loss and the time at
    which another holder can start. This does not reach other threads, greenlets, or a long call of C code.

    "raise": only `Held.check`, `Held.sleep` and the end of the block raise Lost.

    "kill": as "raise", and the process is killed if it has not left the block before another holder can start.
    """


def semaphore(
    name: str,
    *,
    permits: int | None = None,
    key: Key | KeyFunction | None = None,
    work_created: datetime | float | str | None = None,
    **options: Unpack[Options],
) -> Claim:
    """Takes `permits` permits of a Semaphore, by default one. The limit is set in the Semaphore object, not here.

    `key` is for a Semaphore with `perKey`.

    If newer work of a key displaces older work, give `work_created`, such as the time of a commit.
    A retry then does not count as newer, and raises Refused.
    """
    created = None if work_created is None else work_time(work_created, datetime.now(UTC))
    if created and key is None:
        raise UsageError("work_created orders the work of one key: give the key too")
    return Claim(_hold("semaphore", name, {"permits": permits, "key": key, "work-created": created}, options))


def lease(name: str, *, preemptible: bool = True, **options: Unpack[Options]) -> Claim:
    """A Lease, which has one holder at a time. With `preemptible=False`, no higher priority takes it away."""
    return Claim(_hold("lease", name, {"preemptible": None if preemptible else False}, options))


def pool(name: str, *, count: int | None = None, **options: Unpack[Options]) -> Claim:
    """Items of a Pool; by default one. They are in `Held.item` or `Held.items`."""
    return Claim(_hold("pool", name, {"count": count}, options))


def rwlock(name: str, *, mode: Literal["read", "write"] = "write", **options: Unpack[Options]) -> Claim:
    """An RWLock, together with other readers or alone."""
    if mode not in ("read", "write"):
        raise UsageError(f'mode must be "read" or "write", not {mode!r}')
    return Claim(_hold("rwlock", name, {mode: True}, options))


def once(name: str, *, key: Key | KeyFunction | None = _NO_KEY, **options: Unpack[Options]) -> Once:
    """The turn to try a piece of work. A success is recorded if the work ends without an exception."""
    if key is None:
        log.warning("once %s: key is None, so all such calls count as the same work; if you mean that, omit it", name)
    return Once(_hold("once", name, {"key": None if key is _NO_KEY else key}, options))


def claim(
    kind: str, name: str, *, flags: Mapping[str, str | int | bool] | None = None, **options: Unpack[Options]
) -> Claim:
    """A claim of any kind that kondctl has a plugin for. `flags` are that kind's own, without `--`."""
    return Claim(_hold(kind, name, flags or {}, options))


def _hold(kind: str, name: str, own_flags: Mapping[str, object], options: Options) -> Command:
    refuse_unknown(options, Options)
    on_lost = options.get("on_lost", "interrupt")
    if on_lost not in ("interrupt", "raise", "kill"):
        raise UsageError(f'on_lost must be "interrupt", "raise" or "kill", not {on_lost!r}')
    flags = {
        **{flag: options.get(flag) for flag in (*Connection.__annotations__, "priority", "holder")},
        "note": note_of(options.get("note")),
        "wait": True if options.get("blocking", True) else None,
        "timeout": timeout_of(options.get("timeout")),
        "ttl": duration("ttl", options.get("ttl")),
        "stop-grace": duration("stop_grace", options.get("stop_grace")),
        **own_flags,
    }
    return Command(kind, "hold", name, flags, kills_on_loss=on_lost == "kill", interrupts_on_loss=on_lost == "interrupt")
