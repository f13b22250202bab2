"""The commands that only read send their requests together, over a few connections."""
import math
import re

import pytest
from harness import kinds
from harness.credentials import user
from harness.primitive import Primitive
from harness.rounds import Counting, OneAtATime, through


@pytest.mark.parametrize(("command", "connections", "rounds_in_series"),
                         [("status", 8, 1), ("why", 8, 1), ("top --once", 8, 1), ("check", 16, 6)])
def test_requests_share_rounds_and_connections(world, ns, command, connections, rounds_in_series):
    with through(Counting, world) as (kubeconfig, proxy):
        done = world.kondctl(*command.split(), "-n", ns, kubeconfig=kubeconfig)
    assert done.returncode == 0 or command == "check", done
    assert proxy.opened <= connections
    assert proxy.rounds <= math.ceil(len(proxy.requests) / (connections - 1)) + rounds_in_series
    assert len(set(proxy.requests)) == len(proxy.requests), "a request was sent twice"


@pytest.mark.parametrize("command", ["status", "check"])
def test_each_request_that_is_sent_early_is_used(world, ns, command):
    with through(Counting, world) as (kubeconfig, proxy):
        used = re.findall(r"^kondctl: (?:GET|POST) /", world.kondctl(command, "-v", "-n", ns, kubeconfig=kubeconfig).stderr, re.MULTILINE)
    not_printed = 2 if command == "status" else 0  # the API groups and the operator's Lease
    assert len(proxy.requests) == len(used) + not_printed


def test_no_get_precedes_the_report_of_an_outcome(world, ns, operator):
    Primitive(world, ns, kinds.ONCE).create()
    with through(Counting, world) as (kubeconfig, proxy):
        world.kondctl("once", "run", "q", "-n", ns, "--", "true", kubeconfig=kubeconfig, check=True)
    methods = [start.split()[0] for start, _ in proxy.requests]
    assert methods[:methods.index(b"PATCH")] == [b"GET", b"POST", b"POST", b"GET"], "the primitive, the user, the claim and its watch"


def test_check_stops_its_reviews_when_they_are_forbidden(world, ns):
    with through(Counting, world, user(world, "stranger")) as (kubeconfig, proxy):
        world.kondctl("check", "-n", ns, "--service-account", "default", kubeconfig=kubeconfig)
    assert 0 < sum(b"/localsubjectaccessreviews" in start for start, _ in proxy.requests) <= 32


@pytest.mark.parametrize("command", ["status -o name", "why", "check"])
def test_output_is_the_same_if_overlapping_requests_are_throttled(world, ns, command):
    def output(kubeconfig):
        done = world.kondctl(*command.split(), "-n", ns, kubeconfig=kubeconfig, env={"KONDUCTOR_OPERATOR_NAMESPACE": ns})
        return done.returncode, re.sub(r"127\.0\.0\.1:\d+|\b\d+s\b", "", done.stdout + done.stderr)

    for kind in (kinds.LEASE, kinds.POOL, kinds.SEMAPHORE):
        Primitive(world, ns, kind).create()
    with world.operator(), through(OneAtATime, world) as (kubeconfig, proxy):
        throttled = output(kubeconfig)
        assert throttled == output(world.kubeconfig)
    assert proxy.throttled > 0
