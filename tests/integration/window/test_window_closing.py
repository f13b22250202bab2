"""A command learns when its Window closes, and can ask to be stopped then."""
import json
import time
import urllib.parse

import pytest
from harness.command import UNTIL_TOLD, Command, is_gone
from harness.credentials import allow, user
from harness.kinds import LEASE, ONCE
from harness.primitive import Primitive
from harness.python_sdk import kubeconfig_for
from harness.tcp_proxy import proxy_to
from harness.windows import Window, rfc3339
from harness.world import BUILD, Operator, World, load_kubeconfig

PRINTS = ("sh", "-c", "echo ${KONDUCTOR_CLOSES_AT-unset}")
STOP = ("--on-close", "stop")


def open_until(window: Window, seconds: float) -> str:
    """The Window is closed from then on."""
    until = rfc3339(seconds)
    window.world.api.patch(window.ns, "windows", window.name, {"spec": {"closed": ["00:00-24:00"], "override": {"phase": "Open", "until": until}}})
    return until


def test_command_gets_the_earliest_closing_of_its_own_windows(world: World, ns: str, operator: Operator) -> None:
    early, late, _ = (Window(world, ns, name).create(timeZone="Asia/Tokyo") for name in ("early", "late", "always"))
    lease = Primitive(world, ns, LEASE).create()
    first, second = open_until(early, time.time() + 3600), open_until(late, time.time() + 7200)
    early.shows("Open")
    late.shows("Open")
    assert json.loads(late.kondctl("pass", "-o", "json").stdout)["closesAt"] == second
    assert lease.kondctl("run", "--with=window/late,window/always,window/early", "--", *PRINTS).stdout == f"{first}\n"
    inner = (str(BUILD / "bin/kondctl"), "--plugin-dir", str(world.plugins), "--kubeconfig", str(world.kubeconfig), "-n", ns)
    for kind, name, expected in (("window", "late", second), ("window", "always", "unset"), ("lease", "q", first)):
        assert early.kondctl("run", "--", *inner, kind, "run", name, "--", *PRINTS).stdout == f"{expected}\n"


def test_time_is_that_after_the_wait(world: World, ns: str, operator: Operator) -> None:
    window, lease = Window(world, ns).create(), Primitive(world, ns, LEASE).create()
    lease.kondctl("acquire", "--holder=other")
    with Command(world, ns, "q", "--wait", "--with=window/w", kind="lease", script="echo $KONDUCTOR_CLOSES_AT > $D/closes") as command:
        command.says("waiting for lease")
        until = open_until(window, time.time() + 3600)
        time.sleep(1)  # kondctl relies on its first read for so long
        lease.kondctl("release", "--holder=other")
        command.end(0)
        assert command.text("closes") == f"{until}\n"


def test_closing_stops_only_the_command_that_asks_for_it(world: World, ns: str, operator: Operator) -> None:
    window, once = Window(world, ns).create(), Primitive(world, ns, ONCE).create()
    lease = Primitive(world, ns, LEASE).create(pauseAfterFailures=1)
    slow = f"trap 'echo > $D/term' TERM; {UNTIL_TOLD}"
    with (Command(world, ns, "q", "--with=window/w,once/q", *STOP, "--stop-grace=1m", kind="lease", script=slow) as locked,
          Command(world, ns, "w", *STOP, "--stop-grace=200ms", kind="window", script=f"trap '' TERM; timeout 60 sh -c 'trap \"\" TERM; {UNTIL_TOLD}'; true") as deaf,
          Command(world, ns, "w", kind="window", script=UNTIL_TOLD) as plain):
        _, pid, _ = (int(command.wait_for("pid")) for command in (locked, deaf, plain))
        window.kondctl("close")
        assert f"stopping the command: window {ns}/w has closed" in deaf.end(125) and is_gone(pid)
        locked.wait_for("term")
        lease.kondctl("run", "--", "true", expect=3)
        for command, code in ((locked, 125), (plain, 0)):
            command.touch("go")
            command.end(code)
    assert once.kondctl("run", "--with=lease/q", "--timeout=20s", "--", "echo", "ran").stdout == "ran\n"


@pytest.mark.waits
def test_command_is_stopped_at_the_known_time_without_operator_and_api_server(world: World, ns: str, operator: Operator) -> None:
    window = Window(world, ns).create()
    window.shows("Open")
    with proxy_to(urllib.parse.urlparse(load_kubeconfig(world.kubeconfig)["server"]).port) as proxy:
        closes = int(time.time()) + 8
        open_until(window, closes)
        with Command(world, ns, "w", *STOP, kind="window", script=UNTIL_TOLD, kubeconfig=kubeconfig_for(world, ns, proxy.url)) as command:
            command.wait_for("pid")
            operator.kill()
            proxy.refuses = True
            proxy.cut()
            assert f"window {ns}/w has closed" in command.end(125)
            assert time.time() >= closes


def test_window_of_another_namespace_needs_the_permission_to_get_it(world: World, ns: str, operator: Operator) -> None:
    kubeconfig = user(world, ns)
    allow(world, ns, ns, {"verb": "create,get,watch,patch,delete", "resource": "windowclaims.sync.konductor.io"})
    with world.namespace() as platform:
        window, name = Window(world, platform).create(allowedNamespaces={"from": "All"}), f"{platform}/w"
        for flags, code in (((), 0), (STOP, 5)):
            with Command(world, ns, name, *flags, kind="window", script="echo > $D/ran", kubeconfig=kubeconfig) as command:
                said = command.end(code)
                assert f"cannot tell when window {name} closes" in said and "to allow this" not in said, said
                assert bool(command.text("ran")) == (code == 0)
        allow(world, platform, ns, {"verb": "get", "resource": "windows.sync.konductor.io"})
        with Command(world, ns, name, *STOP, kind="window", script=UNTIL_TOLD, kubeconfig=kubeconfig) as command:
            command.says("you may not list and watch")
            window.kondctl("close")
            command.end(125)


def test_invalid_spec_is_refused_and_its_correction_counts_at_once(world: World, ns: str, operator: Operator) -> None:
    window, lease = Window(world, ns).create(closed=["2027-02-29"]), Primitive(world, ns, LEASE).create()
    for done in (window.kondctl("pass", expect=5), lease.kondctl("run", "--with=window/w", "--", "true", expect=5)):
        assert "InvalidSpec" in done.stderr and "2027-02-29" in done.stderr and "no operator" not in done.stderr, done.stderr
    world.api.patch(ns, "windows", "w", {"spec": {"closed": None}})
    window.kondctl("pass")
