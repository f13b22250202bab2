"""One Semaphore with 10,000 keys that are all held: what a handoff takes, and what the operator writes for it.

Also with keys that take turns, and an RWLock with 10,000 readers.
"""
from __future__ import annotations

import itertools
import json
import time

from figures import RATIO, Figure, latency, ratio
from harness.kinds import SEMAPHORE, permit
from harness.primitive import Primitive
from harness.transitions import History, watched
from harness.usage import pss_mb
from harness.world import create_all, wait_for
from latency import SETTLE_SECONDS
from rig import Rig, scenario

KEYS = 10_000
FEW = 30            # keys, to compare with: enough to fill the holders that a status shows
REMEMBERED = 1000   # keys whose turn a Semaphore remembers; each grant writes them all
LIMIT = 1.5         # times the floor
WATCHED_ROUNDS = 5
WARM_UP = 3         # rounds that the driver adds


@scenario(cluster="own")
def keys(rig: Rig, blocks: int = 3, rounds: int = 20) -> None:
    """A claim waits for every tenth key. The floor takes turns with an operator, and both run beside all these claims."""
    number = rig.claims or KEYS
    rounds = min(rounds, (number - WARM_UP - WATCHED_ROUNDS) // (2 * blocks) - WARM_UP)  # each round uses up a holder
    with rig.operator() as operator:
        few = written(rig, held_keys(rig, FEW))
        ns = held_keys(rig, number)
        many = written(rig, ns)
        memory = pss_mb(operator.process.pid)
    floor, ours = [], []
    for _ in range(blocks):
        floor.append(floor_of(rig, "floor-handoff", rounds))
        with rig.operator():
            ours.append(hand_on(rig, ns, rounds))
    compare(rig, f"handoff: {number:,} keys, {number // 10:,} wait", ours, "keys: floor of a handoff", floor)
    rig.add(*(Figure("keys", f"largest {kind} written: {number:,} keys / {FEW}", many[kind][0] / few[kind][0], RATIO, 2, 1.1,
                     note=f"{many[kind][0]} bytes; {many[kind][1]:.1f} writes a handoff, {few[kind][1]:.1f} with {FEW} keys") for kind in many),
            Figure("keys", f"operator: memory, {number:,} keys", memory, "MB", 1, 100))
    turns_and_readers(rig, ns, number, blocks, rounds)


def turns_and_readers(rig: Rig, ns: str, number: int, blocks: int, rounds: int) -> None:
    """Readers do not wait for each other, so they have no handoff. One more reader needs as many writes, and is measured in its place."""
    lock = rig.namespace()
    with rig.operator():
        take_turns(rig, ns, min(number, REMEMBERED))
        rig.drive("readers", lock, holders=number)
    handoff_floor, acquire_floor, turns, reads = [], [], [], []
    for _ in range(blocks):
        handoff_floor.append(floor_of(rig, "floor-handoff", rounds))
        acquire_floor.append(floor_of(rig, "floor-acquire", rounds))
        with rig.operator():
            turns.append(hand_on(rig, ns, rounds))
            reads.append([line["ms"] for line in rig.drive("read", lock, rounds=rounds)])
    compare(rig, f"handoff: {number:,} keys take turns, {number // 10:,} wait", turns, "turns: floor of a handoff", handoff_floor)
    compare(rig, f"acquire: an RWLock with {number:,} readers", reads, "readers: floor of an acquire", acquire_floor)


def take_turns(rig: Rig, ns: str, served: int) -> None:
    """Sets perKey.order, and lets so many other keys come and go. So the state is as large as that of a Semaphore in long use."""
    semaphore = Primitive(rig.world, ns, SEMAPHORE)
    held = semaphore.get()["status"]["inUse"]
    in_use = lambda wanted: wait_for(f"{wanted} permits are in use", lambda: semaphore.get()["status"]["inUse"] == wanted, 300, 0.5)
    semaphore.edit(perKey={"order": "Turns"})
    names = [f"t{i:05d}" for i in range(served)]
    create_all(rig.world, ns, "permits", [permit(name, "q", key=name) for name in names])
    in_use(held + served)
    semaphore.release(*names)
    in_use(held)


def floor_of(rig: Rig, command: str, rounds: int) -> list[float]:
    beside = rig.namespace()
    samples = [line["ms"] for line in rig.drive(command, beside, rounds=rounds, holders=10) if "ms" in line]
    rig.drive("clear", beside)
    return samples


def compare(rig: Rig, what: str, ours: list[list[float]], floor_name: str, floor: list[list[float]]) -> None:
    for name, samples in ((floor_name, floor), (what, ours)):
        rig.add(*latency("keys", name, [*itertools.chain(*rig.keep(name, samples))]))
    rig.add(ratio("keys", f"{what} / floor", ours, floor, LIMIT))


def held_keys(rig: Rig, number: int) -> str:
    ns = rig.namespace()
    rig.drive("claims", ns, keys="true", holders=number, waiting=number // 10)
    return ns


def hand_on(rig: Rig, ns: str, rounds: int) -> list[float]:
    time.sleep(SETTLE_SECONDS)
    return [line["ms"] for line in rig.drive("hand-on", ns, keys="true", rounds=rounds) if "ms" in line]


def written(rig: Rig, ns: str) -> dict[str, tuple[int, float]]:
    """By kind: the bytes of the largest object that some handoffs changed, and the changes for one handoff."""
    def measure(history: History) -> tuple[int, float]:
        history.catch_up()
        sizes = [len(json.dumps(one, separators=(",", ":"))) for _, what, one in history.events if what == "MODIFIED"]
        return max(sizes), len(sizes) / (WARM_UP + WATCHED_ROUNDS)

    time.sleep(SETTLE_SECONDS)
    with watched(rig.world, ns, "semaphores") as primitives, watched(rig.world, ns, "permits") as claims:
        hand_on(rig, ns, WATCHED_ROUNDS)
        return {"Semaphore": measure(primitives), "Permit": measure(claims)}
