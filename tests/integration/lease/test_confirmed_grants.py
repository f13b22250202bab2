"""Confirming a late grant on a real API server: what it costs, and what happens to a waiter that lives but is cut off."""
import contextlib
import json
import time

import pytest
from harness.client import end_of, kondctl, until_said
from harness.credentials import Kubeconfig
from harness.tcp_proxy import proxy_to
from harness.world import wait_for

LATE = 4  # seconds after its creation from which a grant needs a confirmation
CONFIRM_WITHIN = 45


def acquire(holder):
    return "lease", "acquire", "production", "--holder", holder, "--wait", "-o", "json"


def release(world, ns, holder):
    kondctl(world, ns, "lease", "release", "production", "--holder", holder)


def claim_of(world, ns, holder):
    [claim] = [one for one in world.api.list(ns, "leaserequests") if one["spec"]["holder"] == holder]
    return claim


def lock_production(world, ns):
    kondctl(world, ns, "lease", "create", "production", "--ttl", "4h")
    kondctl(world, ns, *acquire("first"), "--confirm-grant")


@contextlib.contextmanager
def waiter(world, ns, holder, kubeconfig=None):
    with world.start_kondctl(*acquire(holder), "-n", ns, kubeconfig=kubeconfig) as process:
        until_said(process, "waiting")
        yield process
        process.kill()


@contextlib.contextmanager
def waiter_behind_a_proxy(world, ns, holder):
    port = int(Kubeconfig(world).cluster["server"].rsplit(":", 1)[1])
    with proxy_to(port) as proxy, waiter(world, ns, holder, Kubeconfig(world).to(proxy.url)) as process:
        yield process, proxy


def grant_of(process):
    code, out, err = end_of(process, 60)
    assert code == 0, err
    return json.loads(out)


def test_only_a_late_grant_costs_a_renewal(world, operator, ns):
    lock_production(world, ns)
    assert "renewTime" not in claim_of(world, ns, "first")["spec"]
    with waiter(world, ns, "second") as second:
        time.sleep(LATE)
        assert "renewTime" not in claim_of(world, ns, "second")["spec"]
        release(world, ns, "first")
        assert grant_of(second)["ttl"] == "4h"
    assert "renewTime" in claim_of(world, ns, "second")["spec"]


@pytest.mark.waits
def test_waiters_that_were_killed_in_the_queue_do_not_block_for_their_ttl(world, operator, ns):
    lock_production(world, ns)
    kondctl(world, ns, "lease", "create", "staging", "--ttl", "4h")
    kondctl(world, ns, "lease", "acquire", "staging", "--holder", "ann")
    with waiter(world, ns, "second"), world.start_kondctl("lease", "run", "staging", "--wait", "-n", ns, "--", "true") as run:
        until_said(run, "waiting")
        run.kill()
    time.sleep(LATE)
    release(world, ns, "first")
    kondctl(world, ns, "lease", "release", "staging", "--holder", "ann")
    for name in ("production", "staging"):
        kondctl(world, ns, "lease", "acquire", name, "--wait", f"--timeout={2 * CONFIRM_WITHIN}s", timeout=3 * CONFIRM_WITHIN)


@pytest.mark.long
@pytest.mark.waits
def test_a_waiter_keeps_its_position_through_an_outage_of_two_minutes(world, operator, ns):
    lock_production(world, ns)
    with waiter_behind_a_proxy(world, ns, "second") as (second, proxy), waiter(world, ns, "third"):
        uid = claim_of(world, ns, "second")["metadata"]["uid"]
        proxy.refuses = True
        proxy.cut()
        time.sleep(120)
        proxy.refuses = False
        release(world, ns, "first")
        grant_of(second)
        time.sleep(CONFIRM_WITHIN + 5)
        claim = claim_of(world, ns, "second")
        assert (claim["metadata"]["uid"], claim["status"]["phase"]) == (uid, "Granted")


@pytest.mark.long
@pytest.mark.waits
def test_a_waiter_that_is_cut_off_at_its_turn_queues_again(world, operator, ns):
    lock_production(world, ns)
    with waiter_behind_a_proxy(world, ns, "second") as (second, proxy), waiter(world, ns, "third") as third:
        time.sleep(LATE)
        proxy.refuses = True
        proxy.cut()
        release(world, ns, "first")
        token_of_third = grant_of(third)["token"]
        proxy.refuses = False
        until_said(second, "could not confirm", "asking again")
        wait_for("it waits with a new claim", lambda: [one for one in world.api.list(ns, "leaserequests") if one.get("status", {}).get("phase") == "Pending"])
        release(world, ns, "third")
        assert grant_of(second)["token"] > token_of_third
