"""Commands and a Window: they start only while it is open, and hold nothing while it is closed."""
import contextlib
import json
import signal
import subprocess
import time
from collections.abc import Iterable

import pytest
from harness.client import kondctl, until_said
from harness.command import UNTIL_TOLD, Command
from harness.kinds import LEASE, ONCE, RATE_LIMIT, SEMAPHORE, phase, reason
from harness.primitive import Primitive
from harness.windows import Window, rfc3339
from harness.world import BUILD, Client, Operator, World, wait_for

STARTED = "date +%s.%N > $D/started"
GRANT_SECONDS = 5


def has_claim(window: Window, why: str) -> None:
    wait_for(lambda: f"a claim has {why}: {window.claims()}", lambda: any(reason(one) == why for one in window.claims()))


@pytest.mark.main
def test_lease_stays_free_while_a_command_waits_for_the_opening(world: World, ns: str, operator: Operator) -> None:
    window, lease = Window(world, ns).create(is_open=False), Primitive(world, ns, LEASE).create()
    with Command(world, ns, "q", "--wait", "--with=window/w", kind="lease", script=STARTED) as command:
        has_claim(window, "ClosedByOverride")
        assert lease.claims() == []
        lease.kondctl("run", "--", "true")
        assert not command.text("started")
        window.kondctl("open")
        command.end(0)
    assert lease.open_claims() == []


def test_command_gives_up_its_locks_at_the_closing_and_ignores_a_later_grant(world: World, ns: str, operator: Operator) -> None:
    window, once = Window(world, ns).create(), Primitive(world, ns, ONCE).create()
    first, second = (Primitive(world, ns, LEASE, name).create() for name in "ab")
    with Command(world, ns, "b", kind="lease", script=UNTIL_TOLD) as other:
        other.wait_for("pid")
        flags = ("--wait", "--with=lease/b", "--with=once/q", "--with=window/w")
        with Command(world, ns, "a", *flags, kind="lease", script=STARTED) as command:
            wait_for("it holds one Lease and waits for the other", lambda: len(second.claims()) == 3)
            window.kondctl("close")
            command.says(f"window {ns}/w is closed, so the claim on lease {ns}/a is given up")
            wait_for("only the other command has a claim", lambda: len(first.claims()) == 1 and not once.claims())
            other.touch("go")
            other.end(0)
            second.kondctl("run", "--", "true")
            assert not command.text("started")
            window.kondctl("resume")
            command.end(0)
            assert command.text("started")


def test_command_holds_nothing_while_the_spec_of_its_window_is_invalid(world: World, ns: str, operator: Operator) -> None:
    window, lease = Window(world, ns).create(), Primitive(world, ns, LEASE).create()
    lease.kondctl("acquire", "--holder=other")
    with Command(world, ns, "q", "--wait", "--with=window/w", kind="lease", script=STARTED) as command:
        wait_for("it waits for the Lease", lambda: len(lease.claims()) == 2)
        world.api.patch(ns, "windows", "w", {"spec": {"timeZone": "Europe/Berln"}})
        command.says(f"lease {ns}/q is given up until the operator can decide on window {ns}/w: it is not ready: InvalidSpec")
        has_claim(window, "CannotDecide")
        lease.kondctl("release", "--holder=other")
        lease.kondctl("run", "--wait", "--timeout=20s", "--", "true")
        assert not command.text("started")
        world.api.patch(ns, "windows", "w", {"spec": {"timeZone": "Europe/Berlin"}})
        command.end(0)


def test_only_the_newest_command_runs_after_a_freeze(world: World, ns: str, operator: Operator) -> None:
    window = Window(world, ns).create(is_open=False)
    deploy = Primitive(world, ns, SEMAPHORE).create(permits=10, perKey={"whenBusy": "KeepNewest"})
    with contextlib.ExitStack() as stack:
        commits: list[Command] = []
        for _ in range(4):
            commits.append(stack.enter_context(Command(world, ns, "q", "--wait", "--key=main", "--with=window/w", kind="semaphore", script=STARTED)))
            commits[-1].says("it is closed")
        assert deploy.claims() == []
        window.kondctl("open")
        for commit, code in zip(commits, (5, 5, 5, 0), strict=True):
            commit.end(code)
            assert bool(commit.text("started")) == (code == 0)


def test_refusal_uses_nothing_up(world: World, ns: str, operator: Operator) -> None:
    window = Window(world, ns).create(is_open=False)
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=1, per="744h", burst=1)
    lease = Primitive(world, ns, LEASE).create()
    flags = ("--with=ratelimit/q", "--with=window/w", "--", "echo", "ran")
    assert f"window {ns}/w is not available now: it is closed" in lease.kondctl("run", *flags, expect=3).stderr
    assert rate.claims() == lease.claims() == []
    window.kondctl("open")
    assert lease.kondctl("run", *flags).stdout == "ran\n"


def until_event(lines: Iterable[str], event: str) -> None:
    for line in map(json.loads, lines):
        if line["event"] == event:
            return
        assert line["event"] not in ("ended", "rejected"), line
    raise AssertionError(f"kondctl has exited before the event {event}")


@pytest.mark.timeout(60)  # reading a line has no deadline of its own
@pytest.mark.parametrize("served", [False, True], ids=["hold", "serve"])
def test_other_programs_hold_nothing_while_closed(world: World, ns: str, operator: Operator, served: bool) -> None:
    window, lease = Window(world, ns).create(is_open=False), Primitive(world, ns, LEASE).create()
    args = ["lease", "hold", "q", "-n", ns, "--wait"]
    program = [BUILD / "bin/kondctl", "--plugin-dir", world.plugins, "--kubeconfig", world.kubeconfig]
    with Client([*program, *(["serve"] if served else [*args, "--stdio", "--with=window/w"])], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdin and process.stdout
        if served:
            print(json.dumps({"id": 1, "args": args, "with": [["window", "hold", "w", "-n", ns]]}), file=process.stdin, flush=True)
        until_event(process.stdout, "waiting")
        has_claim(window, "ClosedByOverride")
        assert lease.claims() == []
        window.kondctl("open")
        until_event(process.stdout, "granted")
        assert [phase(one) for one in lease.claims()] == ["Granted"]
        process.stdin.close()
        assert process.wait(30) == 0


@pytest.mark.waits
@pytest.mark.long
@pytest.mark.parametrize("frozen", ["operator", "kondctl"])
def test_nothing_starts_after_a_freeze_across_the_closing(world: World, ns: str, operator: Operator, frozen: str) -> None:
    window, lease = Window(world, ns).create(is_open=False), Primitive(world, ns, LEASE).create()
    lease.kondctl("acquire", "--holder=other")
    closes = int(time.time()) + 4
    window.kondctl("set", "--closed=00:00-24:00")
    window.kondctl("open", "--until", rfc3339(closes))
    with Command(world, ns, "q", "--wait", "--with=window/w", kind="lease", script=STARTED) as command:
        wait_for("it waits for the Lease", lambda: len(lease.claims()) == 2)
        process = operator.process if frozen == "operator" else command.process
        process.send_signal(signal.SIGSTOP)
        try:
            lease.release(*(one["metadata"]["name"] for one in lease.claims() if one["spec"]["holder"] == "other"))
            time.sleep(closes + GRANT_SECONDS + 1 - time.time())
        finally:
            process.send_signal(signal.SIGCONT)
        command.says("is given up until it opens")
        wait_for("the Lease is free", lambda: not lease.claims())
        assert not command.text("started")
        window.kondctl("open")
        command.end(0)


def test_pass_takes_a_grant_and_never_trusts_the_phase(world: World, ns: str) -> None:
    with world.operator():
        window = Window(world, ns).create(is_open=False)
        window.kondctl("pass", expect=3)
        window.kondctl("open")
        window.kondctl("pass")
        window.shows("Open")
    assert "no operator" in window.kondctl("pass", "--timeout=1s", expect=124).stderr
    window.kondctl("close")
    with world.operator():
        window.kondctl("pass", expect=3)


def test_waiting_pass_says_when_the_window_opens(world: World, ns: str, operator: Operator) -> None:
    window, opens = Window(world, ns).create(), rfc3339(time.time() + 3600)
    window.kondctl("close", "--until", opens)
    window.shows("Closed")
    with world.start_kondctl("window", "pass", "w", "-n", ns, "--wait") as process:
        assert opens in until_said(process, "waiting for window")
        window.kondctl("resume")
        assert process.wait(30) == 0


def test_window_of_another_namespace(world: World, ns: str, operator: Operator) -> None:
    with world.namespace() as platform:
        window = Window(world, platform).create(is_open=False, allowedNamespaces={"from": "All"})
        lease = Primitive(world, ns, LEASE).create()
        kondctl(world, ns, "window", "pass", f"{platform}/w", expect=3)
        with Command(world, ns, "q", "--wait", f"--with=window/{platform}/w", kind="lease", script=STARTED) as command:
            command.says(f"waiting for window {platform}/w: it is closed")
            assert lease.claims() == []
            window.kondctl("open")
            command.end(0)
