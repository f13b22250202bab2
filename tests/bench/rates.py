"""Processes that take single units of one fast rate: from a RateLimit by the Python SDK, and from a script in Redis."""
from __future__ import annotations

import array
import contextlib
import itertools
import os
import re
import subprocess
import sys
import time
from pathlib import Path

from figures import Figure
from harness.kinds import RATE_LIMIT
from harness.world import Client, wait_for
from peer_locks import has_redis, redis
from rig import Rig, scenario
from sdks import python_environment

RATE, BURST, PROCESSES, SECONDS = 5000, 1000, 4, 20
LATEST_USE = 6  # seconds after its grant: docs/sdk/python.md


@scenario()
def rates(rig: Rig) -> None:
    with rig.operator():
        ns = rig.namespace()
        rig.world.api.create(ns, RATE_LIMIT.plural, RATE_LIMIT.primitive("q", limit=RATE, burst=BURST))
        before = rig.writes()
        logs = take(rig, "konductor", ns)
        wait_for("the operator has deleted the used claims", lambda: not rig.world.api.list(ns, RATE_LIMIT.claim_plural), every=0.5)
        rig.add(*figures("rate_limit", logs, least_share=90, most_ahead=BURST + RATE * LATEST_USE),
                Figure("rates", "rate_limit: writes of the API server", (rig.writes() - before) / SECONDS, "/s", 0, 100))
    if not has_redis():
        print("Redis is not measured. Install Debian's package redis-server.")
        return
    with redis(rig.world) as port:
        logs = take(rig, "redis", port, RATE, BURST)
        stats = rig.world.run("redis-cli", "-h", "127.0.0.1", "-p", str(port), "info", "commandstats").stdout
        calls = int(re.search(r"cmdstat_evalsha:calls=(\d+)", stats)[1])
        rig.add(*figures("Redis script", logs), Figure("rates", "Redis script: calls", calls / SECONDS, "/s", 0))


def take(rig: Rig, *source: object) -> list[array.array]:
    """The times at which each process got a unit."""
    logs = [rig.world.dir / f"units-{number}" for number in range(PROCESSES)]
    with contextlib.ExitStack() as stack:
        takers = [stack.enter_context(Client([sys.executable, Path(__file__).with_name("rate_taker.py"), log, str(SECONDS), *map(str, source)],
                                             env={**os.environ, **python_environment(rig.world)}, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
                  for log in logs]
        assert all(taker.stdout.readline() for taker in takers), "a process has ended before it began"
        begin = time.monotonic()
        for taker in takers:
            print(begin, file=taker.stdin, flush=True)
        assert not any(taker.wait(SECONDS + 30) for taker in takers), "a process has failed"
    return [array.array("d", log.read_bytes()) for log in logs]


def figures(name: str, logs: list[array.array], least_share: int | None = None, most_ahead: int | None = None) -> list[Figure]:
    times = sorted(itertools.chain(*logs))
    shares = sorted(100 * len(log) / len(times) for log in logs)
    return [Figure("rates", f"{name}: units taken, of all that the rate allows", 100 * len(times) / (BURST + RATE * SECONDS), "%", 1, least_share,
                   at_least=True, note=f"{len(times):,} units; a process has {shares[0]:.0f} to {shares[-1]:.0f} %"),
            Figure("rates", f"{name}: most units above the rate, in any span", ahead_of_rate(times), "", 0, most_ahead)]


def ahead_of_rate(times: list[float]) -> float:
    """The highest `units - RATE × T` of all spans of time T."""
    ahead = [number - RATE * at for number, at in enumerate(times)]
    return 1 + max(last - first for last, first in zip(ahead, itertools.accumulate(ahead, min)))
