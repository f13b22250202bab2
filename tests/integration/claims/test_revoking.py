"""A claim that is asked back (Revoking) by its kind: its holder hears of it at once, has a grace to stop, and gives it back. Until then, or its deadline, nobody else holds.

A Bookshelf of the toys asks all its Loans back where its spec says `recall: GRACE`.
"""
import signal
import time

import pytest
from harness.command import LOGGING, UNTIL_TOLD, Command, is_gone, never_together, times
from harness.credentials import Kubeconfig
from harness.hold import Hold
from harness.kinds import BOOKSHELF, phase
from harness.slowness import in_time
from harness.tcp_proxy import proxy_to
from harness.world import wait_for

KIND = {"kind": "bookshelf", "verb": "work"}
WRITE = ("--mode", "write")


def loans(world, ns):
    return world.api.list(ns, "loans")


def recall(world, ns, grace):
    """When it was asked back; not before that."""
    at = time.monotonic()
    world.api.patch(ns, "bookshelves", "b", {"spec": {"recall": grace}})
    return at


def test_hold_says_so_at_once_and_gives_back_after_the_grace(world, operator, ns):
    world.api.create(ns, "bookshelves", BOOKSHELF.primitive("b"))
    with Hold(world, ns, "b", *WRITE, kind="bookshelf", verb="reserve") as hold:
        wait_for("it holds", hold.is_held)
        assert hold.ready.exists()
        grace = 12
        at = recall(world, ns, f"{grace}s")
        wait_for("it is told", lambda: phase(loans(world, ns)[0]) == "Revoking", every=0.02)
        told = time.monotonic()
        wait_for("it holds no longer, for those who rely on it", lambda: hold.probe() == (503, "asked to leave\n"), every=0.02)
        late = time.monotonic() - told
        assert not hold.ready.exists(), f"{late:.3f} s after the API server had it"
        in_time(late < 6, f"{late:.3f} s after the API server had it")
        assert hold.process.poll() is None and hold.probe("/healthz")[0] == 200, "they have their time to stop"
        loan, = loans(world, ns)
        assert phase(loan) == "Revoking" and loan["status"]["grace"] == f"{grace}s"
        said = hold.end(125)
        took = time.monotonic() - at
        assert took >= grace, f"given back after {took:.3f} s of {grace} s"
        assert loans(world, ns) == [], "given back by itself, before the operator has taken it"
        assert "asks this holder to leave" in said and "the shelf is recalled" in said, said
        print(f"      503 within {late * 1000:.0f} ms; given back after {took:.3f} s, with a grace of {grace} s")


def test_hold_that_is_told_to_end_meanwhile_gives_back_at_once(world, operator, ns):
    world.api.create(ns, "bookshelves", BOOKSHELF.primitive("b"))
    with Hold(world, ns, "b", *WRITE, kind="bookshelf", verb="reserve") as hold:
        wait_for("it holds", hold.is_held)
        at = recall(world, ns, "10m")
        wait_for("it holds no longer", lambda: hold.probe()[0] == 503, every=0.02)
        hold.end(125, signal.SIGTERM)
        assert loans(world, ns) == []
        in_time(time.monotonic() - at < 60, "it releases soon")


def test_run_ends_its_command_and_gives_back(world, operator, ns):
    world.api.create(ns, "bookshelves", BOOKSHELF.primitive("b"))
    with Command(world, ns, "b", *WRITE, script="trap 'echo TERM > $D/heard; exit 0' TERM; " + LOGGING, **KIND) as command:
        command.wait_for("times")
        with Command(world, ns, "b", "--wait", *WRITE, script=LOGGING, **KIND) as other:
            wait_for("another waits", lambda: any(phase(c) == "Pending" for c in loans(world, ns)))
            at = recall(world, ns, "10m")
            said = command.end(125)
            in_time(time.monotonic() - at < 60, "its command has ended: nothing to wait for")
            assert "asks this holder to leave: the shelf is recalled" in said and command.text("heard") == "TERM\n", said
            assert [phase(c) for c in loans(world, ns)] == ["Pending"], "given back; nobody gets it while it is recalled"
            world.api.patch(ns, "bookshelves", "b", {"spec": {"recall": None}})
            other.wait_for("times")
            never_together(command, other)


@pytest.mark.long
@pytest.mark.waits
def test_run_kills_a_command_that_does_not_stop_within_its_grace_and_within_that_of_the_claim(world, operator, ns):
    world.api.create(ns, "bookshelves", BOOKSHELF.primitive("b"))
    stubborn = "trap 'echo TERM > $D/heard' TERM; " + LOGGING
    for flags, grace, least, most in ((("--stop-grace", "5s"), "10m", 5, 60), (("--stop-grace", "1m"), "24s", 15, 24)):
        with Command(world, ns, "b", "--wait", *WRITE, *flags, script=stubborn, **KIND) as command:
            pid = int(command.wait_for("pid"))
            command.wait_for("times")
            at = recall(world, ns, grace)
            wait_for("it is asked to end first", lambda: "TERM" in command.text("heard"))
            wait_for("then it is killed", lambda: is_gone(pid), 60)
            took = time.monotonic() - at
            assert least <= took <= most, f"{flags}, {grace}: after {took:.3f} s"
            assert "asks this holder to leave" in command.end(125)
            assert loans(world, ns) == [], f"{flags}, {grace}: given back, not taken"
        world.api.patch(ns, "bookshelves", "b", {"spec": {"recall": None}})


def ending(claim):
    """Its phase, and the reason that its condition gives for it."""
    return phase(claim), claim["status"]["conditions"][0]["reason"]


def test_renewals_do_not_keep_what_is_asked_back_and_neither_does_the_grace_end_it(world):
    ttl = 8
    with world.operator(), world.namespace() as ns:
        world.api.create(ns, "bookshelves", BOOKSHELF.primitive("b"))
        world.api.create(ns, "loans", BOOKSHELF.claim("mine", "b", ttl=f"{ttl}s"))
        wait_for("it is lent", lambda: phase(world.api.get(ns, "loans", "mine")) == "Granted")
        lent = time.monotonic()
        recall(world, ns, "1s")
        wait_for("it is asked back", lambda: phase(world.api.get(ns, "loans", "mine")) == "Revoking", every=0.02)

        def renew():
            done = world.kondctl("bookshelf", "extend", "b", "-n", ns, "--claim", "mine")
            assert done.returncode == 125, done
            return phase(world.api.get(ns, "loans", "mine")) == "Revoked"
        wait_for("it is taken", renew)
        took = time.monotonic() - lent
        assert ttl - 1 <= took, f"{took:.3f} s after it was lent for {ttl} s"
        in_time(took <= ttl + 5, f"{took:.3f} s after it was lent for {ttl} s")
        assert ending(world.api.get(ns, "loans", "mine")) == ("Revoked", "TTLExpired")


def test_nothing_is_asked_back_that_is_not_recalled(world, operator, ns):
    world.api.create(ns, "bookshelves", BOOKSHELF.primitive("b"))
    world.api.create(ns, "bookshelves", BOOKSHELF.primitive("other"))
    with Command(world, ns, "other", *WRITE, script=UNTIL_TOLD, **KIND) as command:
        command.wait_for("pid")
        with Command(world, ns, "b", *WRITE, script="exec sleep 1000", **KIND) as recalled:
            wait_for("both are lent", lambda: [phase(c) for c in loans(world, ns)] == ["Granted"] * 2)
            recall(world, ns, "30s")
            recalled.end(125)
        command.touch("go")
        command.end(0)


def test_a_holder_that_is_cut_off_works_beside_nobody(world):
    """It does not hear that it is asked back, and ends at its own deadline. The next one starts after that, whatever the grace."""
    ttl = 12
    with world.operator(), world.namespace() as ns, proxy_to(world.api.host.port) as proxy:
        world.api.create(ns, "bookshelves", BOOKSHELF.primitive("b"))
        with Command(world, ns, "b", *WRITE, "--ttl", f"{ttl}s", script=LOGGING, kubeconfig=Kubeconfig(world).to(proxy.url), **KIND) as command:
            command.wait_for("times")
            proxy.refuses = True
            proxy.cut()
            cut = time.time()
            recall(world, ns, "1s")
            wait_for("it is asked back", lambda: phase(loans(world, ns)[0]) == "Revoking", every=0.02)
            world.api.patch(ns, "bookshelves", "b", {"spec": {"recall": None}})
            with Command(world, ns, "b", "--wait", *WRITE, script=LOGGING, **KIND) as other:
                other.wait_for("times", timeout=60)
                assert "could not be renewed" in command.end(125)
                assert not command.text("stderr").count("asks this holder to leave"), "it did not hear"
                assert times(command)[-1] < cut + ttl, "at the end of its time it stops by itself"
                never_together(command, other)
