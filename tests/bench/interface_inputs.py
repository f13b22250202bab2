"""The small and the large input of each kind, for the scenario `interfaces`."""
from __future__ import annotations

import contextlib
import dataclasses
import functools
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from harness import kinds
from harness.transitions import watched
from harness.world import World, create_all, wait_for
from peer_line import Object

NAME = "q"
PARTS = 50  # the ranges of a large Window, and the conditions of a large Gate


@dataclasses.dataclass(frozen=True)
class Input:
    create: Callable[[World, str, int], None]  # takes the namespace, and the size of the crowd, which is 0 for the small input
    blocking: kinds.Kind | None = None         # set if a member of the crowd holds the primitive
    is_only_awaited: bool = False


def primitive(kind: str, **spec: object) -> Object:
    return {"apiVersion": "sync.konductor.io/v1", "kind": kind, "metadata": {"name": NAME}, "spec": spec}


def create_queue(kind: kinds.Kind, world: World, ns: str, crowd: int, **claim_spec: object) -> None:
    """The crowd has a low priority, so that the measured claim is next."""
    world.api.create(ns, kind.plural, kind.primitive(NAME, ttl="24h"))
    create_all(world, ns, kind.claim_plural, [kind.claim(f"crowd-{number}", NAME, priority=-1, **claim_spec) for number in range(crowd)])


def create_barrier(world: World, ns: str, crowd: int) -> None:
    expected = max(crowd, 1)
    world.api.create(ns, "barriers", kinds.barrier(NAME, expected))
    create_all(world, ns, "arrivals", [kinds.arrival(f"crowd-{number}", NAME, f"p{number}") for number in range(expected)])


def create_gate(world: World, ns: str, crowd: int) -> None:
    names = [f"s{number}" for number in range(PARTS if crowd else 1)]
    create_all(world, ns, "semaphores", [kinds.semaphore(name, 1) for name in names])
    world.api.create(ns, "gates", primitive("Gate", conditions=[{"semaphore": name, "permits": 1} for name in names]))


def create_window(world: World, ns: str, crowd: int) -> None:
    closed = [f"{year}-12-24/{year}-12-26" for year in range(2040, 2040 + (PARTS if crowd else 1))]
    world.api.create(ns, "windows", primitive("Window", timeZone="Europe/Berlin", closed=closed))


def queue_of(kind: kinds.Kind, **claim_spec: object) -> Input:
    return Input(functools.partial(create_queue, kind, **claim_spec), blocking=kind)


INPUTS = {
    **{kind.word: queue_of(kind) for kind in (kinds.SEMAPHORE, kinds.LEASE, kinds.POOL, kinds.RW_LOCK)},
    "once": queue_of(kinds.ONCE, key="crowd"),
    "ratelimit": Input(functools.partial(create_queue, kinds.RATE_LIMIT, count=2)),  # the crowd waits for a larger burst
    "window": Input(create_window),
    "barrier": Input(create_barrier, is_only_awaited=True),
    "gate": Input(create_gate, is_only_awaited=True),
}


@contextlib.contextmanager
def behind_crowd(world: World, ns: str, kind: kinds.Kind) -> Iterator[None]:
    """Releases the crowd's holder as soon as a new claim waits."""
    def holders() -> list[str]:
        granted = world.api.request("GET", f"{world.api.path(ns, kind.claim_plural)}?fieldSelector=status.phase%3DGranted")["items"]
        return [name for claim in granted if (name := claim["metadata"]["name"]).startswith("crowd-")]

    holder = wait_for(f"a member of the crowd holds {kind.word}/{NAME}", holders)[0]
    with watched(world, ns, kind.claim_plural) as history, ThreadPoolExecutor(1) as beside:
        def release() -> None:
            wait_for("a new claim waits", lambda: any(kinds.phase(claim) == "Pending" and not claim["metadata"]["name"].startswith("crowd-")
                                                      for _, _, claim in list(history.events)), every=0.01)
            world.api.delete(ns, kind.claim_plural, holder)
        released = beside.submit(release)
        yield
        released.result()
