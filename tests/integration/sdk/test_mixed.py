"""Holders of all clients on one Semaphore, which are killed, frozen and cut off. Their own lines are the judge."""
import collections
import concurrent.futures
import functools
import os
import pathlib
import random
import signal
import sys
import time

import pytest
from conformance.holder import PATIENCE, Holder
from conformance.network import refusing, silent
from conformance.scenarios import KILLED, LOST
from conformance.stage import stage_for
from harness.kinds import phase
from harness.python_sdk import SOURCE, kondctls_of
from harness.world import wait_for

LIMIT, TTL = 4, 4
AT_ONCE = 7  # holder programs: some always wait, and take a place as soon as it is free


def freed(stage, holder):
    """Waits until its place is free, and says when that was seen. It then leaves the holder time to show that it still works."""
    tokens = lambda: [claim["status"]["token"] for claim in stage.claims() if phase(claim) == "Granted"]
    wait_for(lambda: f"the place of {holder} is free", lambda: holder.token not in tokens(), PATIENCE, every=0.2)
    seen = time.time()
    time.sleep(0.3)
    return seen


def finishes(stage, holder, proxy):
    time.sleep(0.5)
    holder.finish(LOST)  # a busy machine may be too slow for this TTL


def is_killed(stage, holder, proxy):
    holder.process.kill()
    assert freed(stage, holder) > holder.exits(KILLED, LOST).last, f"{holder} has worked without its place"


def is_frozen(stage, holder, proxy):
    with holder.frozen():
        at = freed(stage, holder)
    assert at > holder.exits(LOST).last, f"the first check of {holder} did not report the loss"


def is_cut_off(how, stage, holder, proxy):
    with how(proxy):
        at = freed(stage, holder)
        assert at > holder.last, f"{holder} has worked without its place"
    holder.exits(LOST)


gets_no_answer, is_refused = functools.partial(is_cut_off, silent), functools.partial(is_cut_off, refusing)


def take_turn(stage, client, fate, permits, after):
    """Asks again if the machine was too slow for the TTL before the work began."""
    proxy = stage.proxy()
    for _ in range(5):
        holder = stage.start("--wait", ttl=TTL, permits=permits, server=proxy.url, client=client)
        wait_for(lambda one=holder: f"{one} works", lambda one=holder: one.has_ended() or one.lines(), 5 * PATIENCE, every=0.1)
        if holder.lines():
            time.sleep(after)
            fate(stage, holder, proxy)
            return proxy.close()
    raise AssertionError(f"{holder} exited with {holder.process.returncode} before it worked")


def most_at_once(sections):
    return max(sum(other.units for other in sections if other.start <= one.start < other.end) for one in sections)


def contend(world, clients, fates, weights, latest):
    """Each client meets each fate, at most `latest` seconds after its grant. Returns the most permits that were at work at once."""
    source = random.Random(48)
    turns = [(client, fate, source.choice(weights), source.uniform(0, latest)) for client in clients for fate in fates]
    source.shuffle(turns)
    with stage_for(world, clients) as stage:
        stage.semaphore(LIMIT)
        with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
            list(pool.map(lambda turn: take_turn(stage, *turn), turns))
    codes, most = collections.Counter(holder.process.returncode for holder in stage.holders), most_at_once(stage.sections())
    print(f"{len(stage.holders)} holders, by exit code {dict(codes)}; at most {most} of {LIMIT} permits were at work")
    return most


@pytest.mark.waits
def test_python_go_and_kondctl_never_exceed_the_limit(clients, world, operator):
    three = {name: clients[name] for name in ("python", "go", "run")}
    contend(world, three, (finishes, finishes, is_killed, is_frozen, gets_no_answer), weights=(1,), latest=0.5)


@pytest.mark.long
def test_all_clients_never_exceed_the_limit_for_minutes(clients, world, operator):
    fates = (finishes, finishes, is_killed, is_frozen, gets_no_answer, is_refused) * 3
    assert contend(world, clients, fates, weights=(1, 1, 2), latest=TTL / 2) == LIMIT


Span = collections.namedtuple("Span", "start end units")


def spans_of(holder):
    times = collections.defaultdict(list)
    for at, token in holder.lines():
        times[token].append(at)
    return [Span(min(one), max(one) + 1e-6, 1) for one in times.values()]


@pytest.mark.long
@pytest.mark.alone  # its 200 claims renew 60 times a second, which takes half a core of the API server
def test_a_hundred_holders_in_one_process_never_exceed_the_limit(clients, world, operator):
    """During each fault of the first process a second one, and holders of the other clients, take all its permits."""
    limit, ttl = 12, 10
    with stage_for(world, clients) as stage:
        stage.semaphore(limit)
        proxy = stage.proxy()

        def crowd(name, server=""):
            env = {**os.environ, "KUBECONFIG": str(stage.kubeconfig(server)), "KONDUCTOR_PLUGIN_DIR": str(world.plugins), "PYTHONPATH": str(SOURCE)}
            program = pathlib.Path(__file__).with_name("crowd.py")
            holder = Holder([sys.executable, "-u", str(program), stage.ns, "q", str(ttl)], env, world.dir / name, 1)
            stage.stack.callback(holder.close)
            return holder

        def is_served(holder):
            before = len(spans_of(holder))
            wait_for(lambda: f"{holder} gets more grants", lambda: len(spans_of(holder)) > before + 2 * limit, 3 * PATIENCE, every=0.5)

        def others_work():
            time.sleep(ttl + 2)  # all claims of the first process expire
            for client in ("go", "run"):
                stage.holds(client=client, ttl=ttl).finish(LOST)
            is_served(second)

        first, second = crowd("first", proxy.url), crowd("second")
        for fault in (first.frozen, lambda: silent(proxy), lambda: refusing(proxy)):
            is_served(first)
            with fault():
                others_work()
        for victim in (lambda: kondctls_of(first.process.pid)[0], lambda: first.process.pid):
            is_served(first)
            os.kill(victim(), signal.SIGKILL)
            others_work()
    spans = [*spans_of(first), *spans_of(second), *stage.sections()]
    print(f"{len(spans)} grants; at most {most_at_once(spans)} of {limit} permits were at work")
    assert limit // 2 <= most_at_once(spans) <= limit
