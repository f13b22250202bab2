"""`kondctl top` in tmux."""
import os
import re
import signal
import time

import pytest
from harness.credentials import Kubeconfig, closed_port
from harness.kinds import BOOKSHELF, LEASE
from harness.requests_seen import requests_seen
from harness.scenes import AGE, ASCII_ESCAPES, ESCAPES, MARKUP, elected, scene_in
from harness.tcp_proxy import proxy_to
from harness.tmux import terminal_with
from harness.world import wait_for

COLOUR = re.compile(r"\x1b\[(?:\d+;)*(?:3[0-8]|4[0-8]|9[0-7])[;m]")


@pytest.fixture(scope="module")
def system(cluster):
    cluster.new_dir()
    with cluster.namespace() as name, cluster.operator(*elected(name)):
        yield name


@pytest.fixture
def scene(system, world):
    """Semaphore db has the longest queue, lease deploy the second one. Semaphore q is free."""
    with scene_in(world, system) as made:
        made.db, deploy = made.primitive("db", permits=2), made.primitive("deploy", LEASE)
        for primitive, holders, waiters in ((made.db, ("ann", "bob"), ("cyd", "dan")), (deploy, ("fay",), ("gus",))):
            for name in holders:
                made.holds(primitive, name)
            for name in waiters:
                made.waits(primitive, name)
        yield made


@pytest.fixture
def terminal(scene):
    with terminal_with(scene.world, scene.env) as made:
        yield made


def start(terminal, scene, *flags, kubeconfig=None, env=""):
    world = scene.world
    terminal.enter(f"{env} kondctl --plugin-dir {world.plugins} --kubeconfig {kubeconfig or world.kubeconfig} -n {scene.ns} top {' '.join(flags)}")
    return terminal.shows("lease/deploy")


def row(screen, name):
    return next(line for line in screen.splitlines() if f"{name} " in line)


@pytest.mark.main
def test_shows_bars_and_the_queue_of_the_chosen_primitive_as_they_change(scene, terminal):
    screen = start(terminal, scene)
    assert screen.index("semaphore/db") < screen.index("lease/deploy") < screen.index("semaphore/q"), "the longest queue is first"
    assert "█" in row(screen, "semaphore/db") and "█" not in row(screen, "semaphore/q")
    terminal.shows("2 of 2 in use", "holder/ann", "holder/bob", rf"holder/cyd +1 +{AGE} +\w+", rf"holder/dan +2 +{AGE} +its turn has not come",
                   without=["holder/gus"])
    for keys, shown, gone in ((["Down"], "gus", "dan"), (["k"], "dan", "gus"), (["End", "Up"], "gus", "dan"), (["Home"], "dan", "gus")):
        terminal.press(*keys)
        terminal.shows(f"holder/{shown}", without=[f"holder/{gone}"])
    terminal.press("w")
    terminal.shows("Semaphore db is in use")
    terminal.press("w")
    terminal.shows("holder/dan", without=["Semaphore db is in use"])

    scene.db.release("db-ann", "db-cyd")
    scene.waits(scene.db, "hal")
    scene.primitive("atlas", BOOKSHELF)
    terminal.shows("bookshelf/atlas", "holder/hal +1 ", without=["holder/ann", "holder/cyd"])
    scene.api.delete(scene.ns, "bookshelves", "atlas")
    terminal.shows("semaphore/db", without=["bookshelf/atlas"])


def test_filters_by_name_and_by_waiter(scene, terminal):
    start(terminal, scene, "--filter", "lease")
    terminal.shows("holder/gus", without=["semaphore/"])
    terminal.press("Escape")
    terminal.shows("semaphore/db", "semaphore/q")
    terminal.press("/", "d", "a", "q", "BSpace", "n", "Enter")  # here q does not quit
    terminal.shows("semaphore/db", "holder/dan", without=["lease/deploy", "semaphore/q"])
    terminal.press("/", "z", "z", "Enter", "Down", "w", "w")
    terminal.shows("zz", without=["semaphore/db"])
    terminal.press("Escape")
    terminal.shows("semaphore/db", "lease/deploy")


def test_follows_the_size_of_the_window(scene, terminal):
    for number in range(20):
        scene.primitive(f"spare-{number:02}")
    start(terminal, scene)
    terminal.resize(160, 60)
    terminal.shows("spare-19", "its turn has not come")
    terminal.resize(50, 20)
    screen = terminal.shows("semaphore/db", "holder/cyd", "q quit", without=["spare-19"])
    assert terminal.screen("-J").count("\n") == screen.count("\n") == 20, "no line is wrapped"
    terminal.press("End")
    terminal.shows("spare-19")
    terminal.resize(3, 2)
    terminal.press("Home")
    terminal.resize(120, 30)
    terminal.shows("semaphore/db", "its turn has not come")


def test_has_no_colours_with_no_color(scene, terminal):
    for env, has_colours in (("", True), ("NO_COLOR=1", False)):
        start(terminal, scene, env=env)
        assert bool(COLOUR.search(terminal.screen("-e"))) == has_colours, terminal.screen("-e")
        terminal.press("q")
        terminal.shows(r"^ready>$", without=["lease/deploy"])


def test_prints_one_frame_with_once_or_without_a_terminal(scene, terminal):
    before = terminal.state()
    start(terminal, scene, "--once")
    terminal.shows(r"^ready>$", "semaphore/db", "semaphore/q")
    assert terminal.state() == before
    for flags in ((), ("--once",), ("-A",)):
        text = scene.kondctl("top", *flags).stdout
        assert "\x1b" not in text and all(name in text for name in ("db", "deploy", "2 of 2 in use")), text
    assert "semaphore/" not in scene.kondctl("top", "--filter", "gus").stdout


def test_restores_the_terminal(scene, terminal):
    before = terminal.state()

    def is_restored(words):
        terminal.shows(r"ready>$", without=["lease/deploy"])
        terminal.enter("echo code=$?")
        terminal.shows(words)
        assert terminal.state() == before

    for end, code in ((lambda: terminal.press("q"), 0), (lambda: terminal.press("C-c"), "(0|130)"),
                      (lambda: os.kill(terminal.program(), signal.SIGTERM), 143), (lambda: os.kill(terminal.program(), signal.SIGHUP), 143)):
        terminal.clear()
        start(terminal, scene)
        during = terminal.state()
        assert (during["alternate_on"], during["cursor_flag"]) == ("1", "0") and during["modes"] != before["modes"]
        end()
        is_restored(f"^code={code}$")

    terminal.clear()
    start(terminal, scene)
    terminal.press("C-z")
    is_restored("Stopped")
    terminal.enter("fg")
    terminal.shows("lease/deploy")
    assert terminal.state() == during
    terminal.press("q")
    is_restored("^code=0$")


def test_names_of_holders_do_not_command_the_terminal(scene, terminal):
    title = terminal.variable("pane_title")
    keyed = scene.primitive("keyed", permits=2, perKey={"permits": 1})
    scene.holds(keyed, "markup", holder=MARKUP, key=ASCII_ESCAPES)
    scene.waits(keyed, "escapes", holder=ESCAPES, key=ASCII_ESCAPES)
    start(terminal, scene)
    terminal.enter("/keyed")
    terminal.shows("semaphore/keyed", re.escape(MARKUP), "eve.*2;title")
    terminal.press("w")
    terminal.shows("Semaphore keyed is in use", re.escape(MARKUP))
    assert terminal.variable("pane_title") == title


def test_says_that_its_data_is_old_and_recovers(scene, terminal):
    with proxy_to(scene.api.host.port) as proxy:
        start(terminal, scene, kubeconfig=Kubeconfig(scene.world).to(proxy.url))
        terminal.press("Home")  # the choice now stays when the order changes
        proxy.refuses = True
        proxy.cut()
        terminal.shows(r"\A.*OLD DATA", "holder/ann")
        scene.db.release("db-ann")
        proxy.refuses = False
        terminal.shows("holder/dan +1 ", without=["OLD DATA", "holder/ann"])


@pytest.mark.long  # kondctl retries for 10 s
def test_ends_if_the_api_server_is_away_at_the_start(scene):
    done = scene.kondctl("top", "--once", kubeconfig=Kubeconfig(scene.world).to(closed_port()), expect=6)
    assert done.stdout == "" and "127.0.0.1" in done.stderr, done


@pytest.mark.waits
@pytest.mark.parametrize("seconds", [3, pytest.param(40, marks=pytest.mark.long)])
def test_makes_no_request_while_nothing_changes(scene, terminal, seconds):
    with requests_seen(scene.world) as (kubeconfig, seen):
        start(terminal, scene, kubeconfig=kubeconfig)
        # Each list is followed by its watch.
        wait_for(lambda: f"it watches all that it has listed: {seen}", lambda: all(seen.count(one) >= 2 for one in seen if "sync.konductor.io" in one[1]))
        scene.waits(scene.db, "hal")
        terminal.shows("holder/hal")
        before = list(seen)
        time.sleep(seconds)
        assert seen == before
