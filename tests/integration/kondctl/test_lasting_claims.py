"""With default settings, a claim lasts as long as its work, and a command releases only what it has taken."""
import contextlib
import json
import os
import shlex
import signal
from pathlib import Path

import pytest
from harness.client import kondctl
from harness.command import UNTIL_TOLD, Command, permits
from harness.kinds import phase, semaphore
from harness.pods import pod, pod_exists
from harness.releases import Release, needs_release
from harness.world import BUILD, wait_for

AS_CONTAINER = ("unshare", "--pid", "--fork", "--kill-child", "--mount-proc")
# A shell is process 1, as the container `pause` is in a Pod with shareProcessNamespace. The container has its own mounts.
AS_CONTAINER_WITH_SHARED_PROCESSES = (*AS_CONTAINER, "sh", "-c", 'unshare --mount "$@"; exit $?', "pause")
AS_SCRIPT_IN_CONTAINER = (*AS_CONTAINER, "sh", "-c", '"$@"; exit $?', "script")


def as_pod(world, ns, name="worker"):
    """Creates the Pod, and returns the environment of its processes."""
    pod_exists(world, ns)
    uid = world.api.create(ns, "pods", pod(name))["metadata"]["uid"]
    return {"POD_NAME": name, "POD_NAMESPACE": ns, "POD_UID": uid}


def acquire(world, ns, name, *flags, **options):
    return json.loads(kondctl(world, ns, "semaphore", "acquire", name, "-o", "json", *flags, **options).stdout)


def kondctl_below(pid):
    while Path(f"/proc/{pid}/comm").read_text() != "kondctl\n":
        pid = int(Path(f"/proc/{pid}/task/{pid}/children").read_text().split()[0])
    return pid


@pytest.mark.main
def test_acquire_in_a_pod_holds_until_the_pod_has_ended(world, operator, ns):
    worker = as_pod(world, ns)
    for name, spec in {"lasts": {}, "expires": {}, "forbids": {"lifetime": "TTL"}}.items():
        world.api.create(ns, "semaphores", semaphore(name, 1, **spec))
    assert acquire(world, ns, "lasts", "--ttl=1s", env=worker)["lifetime"] == "Pod"
    assert acquire(world, ns, "expires", "--ttl=2s", "--lifetime=ttl", env=worker)["lifetime"] == "TTL"
    said = kondctl(world, ns, "semaphore", "acquire", "forbids", "--ttl=2s", env=worker).stderr
    assert "the claim ends at" in said and "asked for" not in said, said
    for name in ("expires", "forbids"):
        acquire(world, ns, name, "--wait", "--timeout=30s")
    kondctl(world, ns, "semaphore", "acquire", "lasts", expect=3)
    said = kondctl(world, ns, "semaphore", "renew", "lasts", env=worker).stderr
    assert "renew has no effect" in said and "--lifetime ttl" in said, said
    world.api.end_pod(ns, "worker")
    acquire(world, ns, "lasts", "--wait", "--timeout=30s")


@pytest.mark.root
@pytest.mark.parametrize("prefix, flags, number, lifetime, stays", [
    (AS_CONTAINER, (), signal.SIGTERM, "Pod", True),
    (AS_CONTAINER, (), signal.SIGINT, "Pod", False),
    (AS_CONTAINER, ("--stop-grace=5s",), signal.SIGTERM, "TTL", True),
    (AS_CONTAINER_WITH_SHARED_PROCESSES, (), signal.SIGTERM, "Pod", True),
    (AS_SCRIPT_IN_CONTAINER, (), signal.SIGTERM, "TTL", False),
], ids=["sidecar", "ctrl-c", "stop-grace", "shared-processes", "script"])
def test_only_a_sidecar_leaves_its_claim_to_the_pod(world, operator, ns, prefix, flags, number, lifetime, stays):
    for name in ("q", "with"):
        world.api.create(ns, "semaphores", semaphore(name, 1))
    ready = world.dir / f"ready-{ns}"
    with Command(world, ns, "q", "--with=semaphore/with", f"--ready-file={ready}", *flags, verb="hold", words=None, prefix=prefix,
                 env=as_pod(world, ns), preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as hold:
        wait_for(lambda: f"it holds: {hold.text('stderr')}", ready.exists)
        assert [one["spec"]["lifetime"] for one in permits(world, ns)] == [lifetime] * 2
        os.kill(kondctl_below(hold.pid), number)
        hold.end(0)
    assert [phase(one) for one in permits(world, ns)] == (["Granted"] * 2 if stays else [])


@pytest.mark.main
def test_run_leaves_the_reservation_under_which_it_runs(world, operator, ns):
    for name in ("staging", "db"):
        world.api.create(ns, "semaphores", semaphore(name, 1))
    held = lambda: [one["spec"]["semaphore"] for one in permits(world, ns) if phase(one) == "Granted"]
    run = "semaphore", "run", "staging", "--holder=ann", "--with=semaphore/db", "-n", ns, "--", "true"
    for flags in ((), ("--lifetime=ttl",)):
        acquire(world, ns, "staging", "--holder=ann", *flags)
        assert "leaves it held" in world.kondctl(*run, check=True).stderr
        assert held() == ["staging"]
        acquire(world, ns, "db", "--holder=bob")
        assert world.kondctl(*run).returncode == 3
        kondctl(world, ns, "semaphore", "release", "db", "--holder=bob")
        assert held() == ["staging"]
        kondctl(world, ns, "semaphore", "release", "staging", "--holder=ann")
    with Command(world, ns, "staging", "--holder=ann", script=UNTIL_TOLD) as killed:
        killed.wait_for("pid")
    assert held() == ["staging"]
    assert "releases it at the end" in world.kondctl(*run, check=True).stderr
    assert held() == []


def test_run_releases_a_reservation_that_is_handed_over(world, operator, ns):
    kondctl(world, ns, "lease", "create", "staging")
    kondctl(world, ns, "lease", "acquire", "staging", "--holder=ann")
    with Command(world, ns, "staging", "--holder=ann", kind="lease", script=UNTIL_TOLD) as command:
        command.wait_for("pid")
        with Command(world, ns, "staging", "--wait", kind="lease", script="true") as successor:
            successor.says("waiting")
            kondctl(world, ns, "lease", "step-down", "staging", "--holder=ann")
            command.end(125)
            successor.end(0)


@contextlib.contextmanager
def script_that_acquires(world, ns, env):
    """The script lives until the block ends. It repeats its `acquire`, and also lets a child script acquire."""
    call = shlex.join([str(BUILD / "bin/kondctl"), "--plugin-dir", str(world.plugins), "--kubeconfig", str(world.kubeconfig), "semaphore", "acquire", "q"])
    text = f"timeout 60 {call} && sh -c {shlex.quote(call + '; exit $?')} && {call} && {UNTIL_TOLD}"
    with Command(world, ns, "q", words=None, prefix=("sh", "-c", text), env=env) as script:
        script.wait_for("pid")
        yield script
        script.touch("go")
        script.end(0)


def test_a_second_script_of_a_container_does_not_share_the_claim(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    worker = as_pod(world, ns)
    for _ in ("the first script creates the claim", "the next script takes it over"):
        with script_that_acquires(world, ns, worker) as script:
            for verb in (("acquire", "q"), ("hold", "q"), ("run", "q", "--", "true")):
                done = world.kondctl("semaphore", *verb, env=worker)
                assert done.returncode == 2 and f"another script of this container, process {script.pid}" in done.stderr, done.stderr
        assert [phase(one) for one in permits(world, ns)] == ["Granted"]


def test_a_second_acquire_fails_if_it_cannot_give_the_longer_ttl(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 3, ttl="1h"))
    acquire(world, ns, "q", "--holder=ann", "--ttl=5m")
    said = kondctl(world, ns, "semaphore", "acquire", "q", "--holder=ann", "--ttl=8h", expect=1).stderr
    assert "a ttl of 5m" in said and "raised to 1h" in said, said
    worker = as_pod(world, ns)
    for flags, env in ((("--holder=ann", "--ttl=5m"), {}), (("--holder=bob", "--ttl=2h"), {}), (("--holder=bob", "--ttl=8h"), {}),
                       (("--ttl=5m",), worker), (("--ttl=30m",), worker)):
        acquire(world, ns, "q", *flags, env=env)
    assert [phase(one) for one in permits(world, ns)] == ["Granted"] * 3


@pytest.mark.parametrize("prefix", [(), pytest.param(AS_CONTAINER, marks=pytest.mark.root)], ids=["process", "process-1"])
def test_each_fatal_signal_cancels_a_wait(world, operator, ns, prefix):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    acquire(world, ns, "q")
    for number in (signal.SIGUSR1, signal.SIGALRM, signal.SIGRTMIN + 3):
        with Command(world, ns, "q", "--wait", script=UNTIL_TOLD, prefix=prefix) as command:
            command.says("waiting")
            os.kill(kondctl_below(command.pid), number)
            command.end(143)
        assert len(permits(world, ns)) == 1, "the waiting claim is withdrawn"
    with Command(world, ns, "--for=job/load", kind="gate", verb="wait", script=UNTIL_TOLD, prefix=prefix) as command:
        command.says("waiting")
        os.kill(kondctl_below(command.pid), signal.SIGUSR1)
        command.end(143)


def test_a_cancelled_script_in_a_pod_leaves_the_queue(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    acquire(world, ns, "q")
    with Command(world, ns, "q", "--wait", verb="acquire", words=None, env=as_pod(world, ns)) as command:
        command.says("waiting")
        command.signal(signal.SIGTERM)
        command.end(143)
    assert [phase(one) for one in permits(world, ns)] == ["Granted"]


@needs_release
def test_the_previous_kondctl_shares_a_pod_with_this_one(world, operator, ns):
    old, worker = Release(world), as_pod(world, ns)
    for name in ("by-old", "by-new"):
        world.api.create(ns, "semaphores", semaphore(name, 1))
    old.kondctl("semaphore", "acquire", "by-old", "--ttl=10m", env=worker)
    again = acquire(world, ns, "by-old", "--ttl=10m", env=worker)
    assert (again["adopted"], again["lifetime"], again["ttl"]) == (True, "TTL", "10m")
    assert "no effect" not in kondctl(world, ns, "semaphore", "renew", "by-old", env=worker).stderr
    kondctl(world, ns, "semaphore", "release", "by-old", env=worker)
    acquire(world, ns, "by-new", "--ttl=10m", env=worker)
    for verb in (("acquire", "--ttl=10m"), ("renew",), ("release",)):
        old.kondctl("semaphore", verb[0], "by-new", *verb[1:], env=worker)
    assert permits(world, ns) == []
