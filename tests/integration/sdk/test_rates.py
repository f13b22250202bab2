"""`kondctl.rate_limit` of the Python SDK, and the claims that callers share in both SDKs.

The policy, and threads and tasks, are tested in sdk/python/tests.
"""
from __future__ import annotations

import contextlib
import os
import pathlib
import select
import signal
import subprocess
import sys
import time
from collections.abc import Iterator

import pytest
from conformance import sharing
from conformance.play import play
from conformance.scenarios import Scenario
from conformance.stage import Clients
from harness.credentials import Kubeconfig
from harness.kinds import RATE_LIMIT, phase
from harness.primitive import Primitive
from harness.tcp_proxy import proxy_to
from harness.teams import ALL, user_of
from harness.transitions import watched
from harness.world import BUILD, ROOT, Client, World, wait_for

pytestmark = pytest.mark.usefixtures("operator")

LIFETIME = 1  # of a batch, in seconds
USE_WITHIN = 5  # seconds from the request of a batch, for a caller that has waited for it
PROGRAM = """
import asyncio, os, sys, threading, kondctl

def take(*count, **options):
    try:
        kondctl.rate_limit(sys.argv[1], namespace=sys.argv[2]).take(*count, **options)
    except kondctl.Error as error:
        return f"{type(error).__name__}: {error}"
    return "taken"

def in_child(function):
    if pid := os.fork():
        return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    os._exit(function())

async def crawl(keys):
    rates = (kondctl.rate_limit(sys.argv[1], namespace=sys.argv[2], key=key) for key in range(keys))
    tasks = asyncio.gather(*(rate.take_async() for rate in rates))
    await asyncio.sleep(0)  # the tasks join their lines
    await asyncio.sleep(0)  # the lines begin to draw
    input()  # blocks the loop until the test continues
    tasks.cancel()
    return threading.active_count()

for line in sys.stdin:
    print(eval(line), flush=True)
"""


class Taker(Client):
    """A Python program, which prints the value of each expression that it gets."""

    def begin(self, expression: str) -> None:
        print(expression, file=self.stdin, flush=True)

    def has_answered(self, within: float = 0) -> bool:
        return bool(select.select([self.stdout], [], [], within)[0])

    def __call__(self, expression: str) -> str:
        self.begin(expression)
        assert self.has_answered(60), f"no answer to {expression}"
        return self.stdout.readline().strip()

    def takes(self, times: int) -> None:
        assert self(f"{{take() for _ in range({times})}}") == "{'taken'}"


@contextlib.contextmanager
def taker(world: World, ns: str, name: str = "q", kubeconfig: pathlib.Path | None = None) -> Iterator[Taker]:
    env = {"PYTHONPATH": ROOT / "sdk/python/src", "KONDCTL": BUILD / "bin/kondctl", "KONDUCTOR_PLUGIN_DIR": world.plugins,
           "KUBECONFIG": kubeconfig or world.kubeconfig}
    with Taker([sys.executable, "-c", PROGRAM, name, ns], env={**os.environ, **env}, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        yield process


def until_waiting(rate: Primitive, claims: int) -> None:
    wait_for(lambda: f"{claims} wait: {rate.claims()}", lambda: [phase(one) for one in rate.claims()].count("Pending") == claims)


def test_batches_grow_up_to_a_burst_that_cannot_be_read_and_is_lowered(world: World, ns: str) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=100_000, burst=12, allowedNamespaces=ALL)
    with world.namespace() as far, watched(world, far, RATE_LIMIT.claim_plural) as history, taker(world, far, f"{ns}/q", user_of(world, far)) as python:
        python.takes(100)
        history.catch_up()
        counts = lambda *phases: {one["spec"].get("count", 1) for _, _, one in list(history.events) if not phases or phase(one) in phases}
        assert 4 <= max(counts("Granted")) <= 12 < max(counts())
        rate.edit(burst=2)
        python.takes(70)  # more than two batches with their schedules
        assert python("take(3)").startswith("Refused: ")


def test_a_slow_rate_gives_its_last_units_and_then_nothing_is_left_waiting(world: World, ns: str) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=1, per="24h", burst=7)
    with taker(world, ns) as python:
        python.takes(7)  # four batches of 1, and one of 2; another of 2 would wait for a day
        assert python("take(6, blocking=False)").startswith("Busy: ")
        assert python("take(6, timeout=0.5)").startswith("Timeout: ")
        until_waiting(rate, 0)
        python.begin("take(6)")
        until_waiting(rate, 1)
        python.kill()
        until_waiting(rate, 0)


def test_a_pause_an_outage_and_a_deletion_give_no_unit(world: World, ns: str) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=100_000, burst=100)
    with proxy_to(world.api.host.port) as proxy, taker(world, ns, kubeconfig=Kubeconfig(world).to(proxy.url)) as python:
        python.takes(5)  # one unit is left
        rate.edit(limit=0)
        rate.shows(phase="Paused")
        time.sleep(LIFETIME)
        assert python("take(blocking=False)").startswith("Busy: ")
        proxy.refuses = True
        proxy.cut()
        rate.edit(limit=100_000)
        python.begin("take()")
        wait_for("it tries again", lambda: proxy.refused > 1)
        assert not python.has_answered()
        proxy.refuses = False
        assert python.stdout.readline() == "taken\n"
        world.api.delete(ns, RATE_LIMIT.plural, rate.name)
        assert python("take(blocking=False)").startswith("NotFound: ")


def test_a_forked_child_has_no_units_and_draws_its_own(world: World, ns: str) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=100_000, burst=100)
    with taker(world, ns) as python:
        python.takes(5)  # one unit is left
        rate.edit(limit=0)
        rate.shows(phase="Paused")
        assert python("in_child(lambda: take(blocking=False).startswith('Busy'))") == "1"
        rate.edit(limit=100_000)
        assert python("in_child(lambda: take() == 'taken')") == "1"


def test_a_frozen_process_does_not_use_the_grant_that_came_meanwhile(world: World, ns: str) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=0, per="24h")
    with taker(world, ns) as python:
        python.begin("take()")
        until_waiting(rate, 1)
        python.send_signal(signal.SIGSTOP)
        rate.edit(limit=1)
        until_waiting(rate, 0)
        time.sleep(USE_WITHIN)  # kondctl sees the grant at least a LIFETIME before this is over
        python.send_signal(signal.SIGCONT)
        until_waiting(rate, 1)
        assert not python.has_answered()
        python.kill()


def test_a_call_above_the_burst_gets_no_units_of_a_schedule(world: World, ns: str) -> None:
    Primitive(world, ns, RATE_LIMIT).create(limit=1000, burst=1)
    with taker(world, ns) as python:
        python.takes(200)
        assert python("take(2)").startswith("Refused: ")


def test_waiting_keys_share_two_threads(world: World, ns: str) -> None:
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=0, perKey={"limit": 1})
    with taker(world, ns) as python:
        python.begin("asyncio.run(crawl(20))")
        until_waiting(rate, 20)
        assert python("continue") == "3"  # with the main thread
        until_waiting(rate, 0)


@pytest.mark.parametrize("client", ["python", "asyncio", "go"])
@pytest.mark.parametrize("scenario", sharing.SCENARIOS, ids=lambda scenario: scenario.__name__)
def test_callers_share_claims(world: World, clients: Clients, client: str, scenario: Scenario) -> None:
    play(world, scenario, client, clients[client], RATE_LIMIT)
