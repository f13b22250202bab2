"""`kondctl KIND hold` for what runs beside it, `renew` as a single command, and the same verbs of a kind with other words."""
import json
import signal

import pytest
from harness.client import kondctl
from harness.command import UNTIL_TOLD, Command
from harness.credentials import Kubeconfig
from harness.hold import Hold
from harness.kinds import BOOKSHELF, permit, phase, semaphore
from harness.tcp_proxy import proxy_to
from harness.world import wait_for

pytestmark = pytest.mark.main


def permits(world, ns):
    return world.api.list(ns, "permits")


def test_hold_says_whether_it_holds_and_gives_back(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    taken = json.loads(kondctl(world, ns, "semaphore", "acquire", "q", "-o", "json").stdout)
    with Hold(world, ns, "q", "--wait", "-o", "json") as hold:
        wait_for("it waits", lambda: len(permits(world, ns)) == 2)
        assert hold.probe() == (503, "waiting\n") and hold.probe("/healthz")[0] == 200 and hold.probe("/")[0] == 404
        assert not hold.ready.exists()
        kondctl(world, ns, "semaphore", "release", "q", "--claim", taken["claim"])
        wait_for("it holds", hold.is_held)
        claim, = permits(world, ns)
        assert hold.ready.read_text() == claim["metadata"]["name"] + "\n" and phase(claim) == "Granted"
        said = hold.end(0, signal.SIGTERM)
        assert json.loads(said[:said.index("}") + 1])["token"] == claim["status"]["token"], said
    assert permits(world, ns) == []


def test_hold_renews_and_is_one_process_of_its_claim(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with Hold(world, ns, "q", "--ttl", "9s", "--stop-grace", "1s", "--holder", "me") as hold:
        wait_for("it holds", hold.is_held)
        kondctl(world, ns, "semaphore", "hold", "q", "--holder", "me", expect=2)
        said = kondctl(world, ns, "semaphore", "hold", "q", "--holder", "you", "--ready-file", str(hold.ready), expect=2).stderr
        assert "belongs to another process" in said and hold.ready.exists(), "one that is refused takes nothing from who holds: " + said
        done = world.kondctl("semaphore", "run", "q", "-n", ns, "--holder", "me", "--", "true")
        assert done.returncode == 2 and "--slot NAME" in done.stderr
        seen = set()

        def renewed():
            claim, = permits(world, ns)
            assert phase(claim) == "Granted" and hold.is_held()
            seen.add(claim["spec"].get("renewTime"))
            return len(seen) > 4
        wait_for("it is renewed again and again", renewed)
        hold.end(0, signal.SIGINT)


def test_hold_leaves_the_claim_where_it_is_told_to(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with Hold(world, ns, "q", "--keep") as hold:
        wait_for("it holds", hold.is_held)
        hold.end(0, signal.SIGTERM)
    assert [phase(c) for c in permits(world, ns)] == ["Granted"]


def test_hold_ends_when_the_claim_is_lost(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with Hold(world, ns, "q") as hold:
        wait_for("it holds", hold.is_held)
        world.api.delete(ns, "permits", permits(world, ns)[0]["metadata"]["name"])
        assert "the claim is lost" in hold.end(125)
    with proxy_to(world.api.host.port) as proxy:
        with Hold(world, ns, "q", "--ttl", "9s", kubeconfig=Kubeconfig(world).to(proxy.url)) as hold:
            wait_for("it holds", hold.is_held)
            proxy.refuses = True
            proxy.cut()
            wait_for("it says that it may lose it", lambda: hold.probe()[1].startswith("held, but"), every=0.02)
            assert not hold.ready.exists()
            assert [phase(c) for c in permits(world, ns)] == ["Granted"], "before the operator gives its place away"
            hold.end(125)


def test_renew_keeps_what_was_acquired(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    grant = json.loads(kondctl(world, ns, "semaphore", "acquire", "q", "--ttl", "6s", "--holder", "me", "-o", "json").stdout)
    tokens = set()

    def renew():
        renewed = json.loads(kondctl(world, ns, "semaphore", "renew", "q", "--holder", "me", "-o", "json").stdout)
        assert renewed["claim"] == grant["claim"] and renewed["uid"] == grant["uid"] and renewed["ttl"] == "6s"
        tokens.add(renewed["token"])
        return world.api.get(ns, "permits", grant["claim"])["spec"]["renewTime"]

    first = renew()
    seconds = lambda text: int(text[17:19]) + 60 * int(text[14:16])
    wait_for("more than two times to live have passed", lambda: (seconds(renew()) - seconds(first)) % 3600 > 12)
    assert tokens == {grant["token"]} and phase(world.api.get(ns, "permits", grant["claim"])) == "Granted"
    assert f"token {grant['token']}, for 6s" in kondctl(world, ns, "semaphore", "renew", "q", "--claim", grant["claim"]).stdout
    kondctl(world, ns, "semaphore", "renew", "other", "--claim", grant["claim"], expect=2)
    wait_for("unrenewed it expires", lambda: phase(world.api.get(ns, "permits", grant["claim"])) == "Expired")
    assert "is Expired" in kondctl(world, ns, "semaphore", "renew", "q", "--holder", "me", expect=125).stderr
    kondctl(world, ns, "semaphore", "renew", "q", "--holder", "you", expect=4)
    assert "--claim" in kondctl(world, ns, "semaphore", "renew", "q", expect=2).stderr
    kondctl(world, ns, "semaphore", "acquire", "q", "--holder", "one")
    world.api.create(ns, "permits", permit("two", "q"))
    wait_for("it waits", lambda: phase(world.api.get(ns, "permits", "two")) == "Pending")
    assert "still waits" in kondctl(world, ns, "semaphore", "renew", "q", "--claim", "two", expect=3).stderr


def test_a_command_may_give_back_by_itself_and_renew(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    again = f"kondctl semaphore renew $KONDUCTOR_PRIMITIVE -n $KONDUCTOR_NAMESPACE --claim $KONDUCTOR_CLAIM --plugin-dir {world.plugins} --kubeconfig {world.kubeconfig}"
    with Command(world, ns, "q", script=f"{again} > $D/out && " + UNTIL_TOLD) as command:
        command.wait_for("pid")
        assert command.text("out").startswith("renewed semaphore"), command.text("out")
        command.touch("go")
        command.end(0)


def test_a_kind_with_other_words_has_the_same(world, operator, ns):
    world.api.create(ns, "bookshelves", BOOKSHELF.primitive("b"))
    with Command(world, ns, "b", "--mode", "write", kind="bookshelf", verb="work", script=UNTIL_TOLD) as command:
        command.wait_for("pid")
        loan, = world.api.list(ns, "loans")
        assert loan["spec"]["mode"] == "write" and phase(loan) == "Granted"
        kondctl(world, ns, "bookshelf", "extend", "b", "--claim", loan["metadata"]["name"])
        kondctl(world, ns, "bookshelf", "reserve", "b", "--mode", "read", expect=3)
        command.touch("go")
        command.end(0)
    with Hold(world, ns, "b", "--mode", "read", kind="bookshelf", verb="reserve") as hold:
        wait_for("it holds", hold.is_held)
        hold.end(0, signal.SIGTERM)
    assert [c for c in world.api.list(ns, "loans") if phase(c) != "Denied"] == []
    assert "has no command" in kondctl(world, ns, "faucet", "run", "f", expect=2).stderr


def test_run_keeps_an_acquired_claim_and_says_so(world, operator, ns):
    def step(*words):
        return world.kondctl("semaphore", "run", "q", "-n", ns, "--holder=pipeline", *words)

    world.api.create(ns, "semaphores", semaphore("q", 1))
    grant = json.loads(kondctl(world, ns, "semaphore", "acquire", "q", "--holder=pipeline", "-o", "json").stdout)
    for command, code in (("true", 0), ("false", 1), ("no-such-command", 127)):
        kept = step("--keep", "--", command)
        assert kept.returncode == code and "releases" not in kept.stderr, kept.stderr
        assert [(phase(one), one["metadata"]["uid"]) for one in permits(world, ns)] == [("Granted", grant["uid"])]
    assert "--keep cannot be used" in step("--keep", "--with=lease/l", "--", "true").stderr
    assert "records at the release" in kondctl(world, ns, "semaphore", "hold", "q", "--keep", "--with=once/o", expect=2).stderr
    said = step("--", "true").stderr
    assert f"uses the claim {ns}/{grant['claim']} of this holder, and leaves it held" in said
    kondctl(world, ns, "semaphore", "release", "q", "--holder=pipeline")
    kondctl(world, ns, "semaphore", "acquire", "q", "--holder=pipeline", "--ttl=3s")
    wait_for("it expires", lambda: [phase(one) for one in permits(world, ns)] == ["Expired"])
    said = step("--", "true").stderr
    assert f"lost its earlier claim on semaphore {ns}/q" in said and "took over" not in said


def test_hold_with_is_ready_only_while_it_has_all_claims(world, operator, ns):
    for name in "ab":
        world.api.create(ns, "semaphores", semaphore(name, 1))
    kondctl(world, ns, "semaphore", "acquire", "b", "--holder=other")
    with Hold(world, ns, "b", "--wait", "--with=semaphore/a", "-o", "json") as hold:
        wait_for("it holds a, and waits for b", lambda: len(permits(world, ns)) == 3)
        assert not hold.is_held()
        kondctl(world, ns, "semaphore", "release", "b", "--holder=other")
        wait_for("it holds", hold.is_held)
        a, b = sorted(one["metadata"]["name"] for one in permits(world, ns))
        assert hold.ready.read_text() == b + "\n"
        world.api.delete(ns, "permits", a)
        grant, _ = json.JSONDecoder().raw_decode(hold.end(125))
    assert [part["claim"] for part in grant["parts"]] == [b, a] and permits(world, ns) == []
    assert "hold --stdio" in kondctl(world, ns, "semaphore", "hold", "a", "--with=once/o", expect=2).stderr
