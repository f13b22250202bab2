"""Who holds a primitive, and who waits for it."""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ._call import run, run_async
from ._child import Event
from ._command import Command, Connection
from ._errors import Refused, UsageError

NOTE_ANNOTATION = "sync.konductor.io/note"


@dataclass(frozen=True)
class ClaimStatus:
    claim: str
    """As `Held.claim`."""
    namespace: str
    holder: str
    """The name of the Pod, the argument `holder`, or USER@HOST."""
    key: str | None
    mode: str | None
    """For an RWLock, read or write."""
    units: int
    priority: int | None
    since: datetime
    """The time of the grant; for a waiting claim, that of the request."""
    token: int | None
    items: list[str]
    reason: str
    """Why it waits, or why its holder is asked to leave; otherwise empty."""
    note: str = ""
    """The argument `note`, or `--note`."""


@dataclass(frozen=True)
class Status:
    """It is out of date at once: to get a claim, ask for it."""

    holders: list[ClaimStatus]
    waiting: list[ClaimStatus]
    """In the order in which they are served."""
    is_complete: bool
    """False if other namespaces may have claims that you may not list."""


def status(command: Command) -> Status:
    return _parse(command, run(_asking(command)))


async def status_async(command: Command) -> Status:
    return _parse(command, await run_async(_asking(command)))


def _asking(command: Command) -> Command:
    if command.others:
        raise UsageError(f"{command}: status() is about one primitive: call it for each part of all_of")
    flags = {flag: command.flags.get(flag) for flag in Connection.__annotations__}
    return Command(command.kind, "status", command.name, {**flags, "output": "json"})


def _parse(command: Command, ended: Event) -> Status:
    shown = json.loads(ended["result"])
    if "holding" not in shown:
        raise Refused(f"{command}: status() needs the permission to list the claims: {ended['message']}")
    holders, waiting = ([_claim_status(one) for one in shown[part]] for part in ("holding", "waiting"))
    return Status(holders, waiting, is_complete=not shown.get("claimsHidden"))


def _claim_status(claim: dict[str, Any]) -> ClaimStatus:
    metadata, spec, state = claim["metadata"], claim["spec"], claim.get("status", {})
    granted = [one for one in state.get("conditions", []) if one["type"] == "Granted"]
    since = state.get("grantedAt") or spec.get("requestedAt") or metadata["creationTimestamp"]
    return ClaimStatus(
        claim=metadata["name"],
        namespace=metadata["namespace"],
        holder=spec.get("holder") or spec.get("pod", {}).get("name", ""),
        key=spec.get("key"),
        mode=spec["mode"].lower() if "mode" in spec else None,
        units=state.get("units") or spec.get("permits") or spec.get("count") or 1,
        priority=spec.get("priority"),
        since=datetime.fromisoformat(since),
        token=state.get("token"),
        items=state["given"].split(",") if state.get("given") else [],
        reason=granted[0].get("message", "") if granted and state.get("phase") != "Granted" else "",
        note=metadata.get("annotations", {}).get(NOTE_ANNOTATION, ""),
    )
