"""`kondctl serve`, as docs/stdio.md promises it to other programs."""
import collections
import contextlib
import json
import signal
import subprocess

import pytest
from conformance.network import http_proxy, refusing
from harness.credentials import Kubeconfig, allow, user
from harness.kinds import LEASE, RATE_LIMIT, semaphore
from harness.requests_seen import requests_seen
from harness.tcp_proxy import proxy_to
from harness.world import BUILD, Client, wait_for

pytestmark = pytest.mark.timeout(120)  # reading a line has no deadline of its own


class Served(Client):
    def write(self, line):
        print(line if isinstance(line, str) else json.dumps(line), file=self.stdin, flush=True)

    def begin(self, number, *args):
        self.write({"id": number, "args": [*args, "-n", self.ns]})

    def until(self, event, number=None):
        """The next line of this event and call. Those of other calls are kept."""
        while not self.seen[event, number]:
            assert not self.seen["ended", number], f"no {event} before {self.seen['ended', number]}"
            line = json.loads(self.stdout.readline())
            self.seen[line["event"], line.get("id")].append(line)
        return self.seen[event, number].pop(0)


@contextlib.contextmanager
def serving(world, ns, kubeconfig=None):
    command = [BUILD / "bin/kondctl", "--plugin-dir", world.plugins, "--kubeconfig", kubeconfig or world.kubeconfig, "serve"]
    with Served(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        process.ns, process.seen = ns, collections.defaultdict(list)
        assert process.until("ready")["version"] == 1
        yield process


def test_wrong_lines_get_their_cause_and_disturb_no_call(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with serving(world, ns) as served:
        served.begin(1, "semaphore", "hold", "q")
        first = served.until("granted", 1)
        served.begin(2, "semaphore", "hold", "q", "--wait")
        for line, cause in (("release", "not JSON"), ("[" * 100_000, "more than 65536 bytes"), ({"id": 9, "end": "release"}, "no open call has the id 9"),
                            ({"id": 1, "args": ["semaphore", "hold", "q"]}, "higher than 2"), ({"id": 1, "end": "please"}, "end must be")):
            served.write(line)
            assert cause in served.until("rejected")["message"]
        for number, (args, cause) in enumerate([(("semaphore", "delete", "q"), "serve has only"), (("semafore", "hold", "q"), "there is no kind")], 3):
            served.begin(number, *args)
            last = served.until("ended", number)
            assert last["exitCode"] == 2 and cause in last["message"], last
        served.until("waiting", 2)
        served.send_signal(signal.SIGTERM)
        assert served.until("ended", 2)["exitCode"] == 143
        assert [one["metadata"]["name"] for one in world.api.list(ns, "permits")] == [first["claim"]]
        served.stdin.close()
        assert served.until("ended", 1)["exitCode"] == served.wait(30) == 0
    assert world.api.list(ns, "permits") == []


@pytest.mark.waits
@pytest.mark.long
def test_few_requests_are_in_flight_and_no_renewal_waits_for_them(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 100))
    with http_proxy(world, world.kubeconfig) as proxy, serving(world, ns, Kubeconfig(world).to(proxy.url)) as served:
        served.begin(1, "semaphore", "hold", "q", "--ttl=6s", "--stop-grace=0s")
        served.until("granted", 1)
        proxy.delays["POST"] = 9
        for number in range(2, 40):
            served.begin(number, "semaphore", "hold", "q", "--wait")
        served.begin(40, "semaphore", "hold", "q", "--wait", "--timeout=1s")
        assert "waiting for the earlier calls" in served.until("ended", 40)["message"]
        for _ in range(3):
            served.until("renewed", 1)
        assert proxy.asked["POST"] == 1 + 16
        proxy.delays.clear()
        assert len({served.until("granted", number)["token"] for number in range(2, 40)}) == 38
        assert not served.seen["lost", 1]


def test_a_free_lease_a_refusal_a_pause_and_a_charge_pass_400_calls_for_a_semaphore(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 0))
    world.api.create(ns, "leases", LEASE.primitive("free"))
    world.api.create(ns, "ratelimits", RATE_LIMIT.primitive("r", maxPause="1h", maxDebt=1))
    with http_proxy(world, world.kubeconfig) as proxy, serving(world, ns, Kubeconfig(world).to(proxy.url)) as served:
        proxy.delays["POST"] = 1  # of Permits
        for number in range(1, 401):
            served.begin(number, "semaphore", "hold", "q", "--wait")
        served.begin(401, "lease", "hold", "free", "--wait")
        served.begin(402, "semaphore", "hold", "q", "--timeout=1m")
        for number, header in enumerate(("2.0", "0", "soon"), 403):
            served.begin(number, "ratelimit", "pause", "r", f"--retry-after={header}", "--timeout=1m")
        served.begin(406, "ratelimit", "charge", "r", "--count=1000", "--timeout=1m")
        assert served.until("granted", 406)["remainder"] > 0
        served.until("granted", 401)
        assert [served.until("ended", number)["exitCode"] for number in range(402, 406)] == [3, 0, 0, 2]
        assert served.seen["granted", 403] and not served.seen["granted", 404]
        assert proxy.asked["POST"] < 350


def test_a_charge_counts_once_if_its_answer_is_lost(world, operator, ns):
    world.api.create(ns, "ratelimits", RATE_LIMIT.primitive("r", limit=1, per="744h", burst=10, maxDebt=100))
    with http_proxy(world, world.kubeconfig) as proxy, serving(world, ns, Kubeconfig(world).to(proxy.url)) as served:
        proxy.about, proxy.loses_answer = "/ratelimitclaims", {"POST"}
        proxy.delays["GET"] = 1  # kondctl finds its claim granted
        served.begin(1, "ratelimit", "charge", "r", "--count=117", "--timeout=1m")
        assert served.until("granted", 1)["remainder"] == 7
        assert proxy.forwarded["POST"] == 2


def test_grants_come_after_the_watch_was_cut(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 0))
    with proxy_to(world.api.host.port) as proxy, serving(world, ns, Kubeconfig(world).to(proxy.url)) as served:
        for number in (1, 2, 3):
            served.begin(number, "semaphore", "hold", "q", "--wait", f"--holder=h{number}")
            served.until("waiting", number)
        proxy.refuses = True
        proxy.cut()
        world.api.delete(ns, "permits", next(one["metadata"]["name"] for one in world.api.list(ns, "permits") if one["spec"]["holder"] == "h3"))
        world.api.patch(ns, "semaphores", "q", {"spec": {"permits": 2}})
        wait_for("kondctl has tried again", lambda: proxy.refused)
        proxy.refuses = False
        assert served.until("granted", 1)["token"] < served.until("granted", 2)["token"]
        assert "somebody deleted" in served.until("ended", 3)["message"]


def test_user_who_may_not_watch_polls_and_one_without_rights_gets_the_command(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with serving(world, ns, user(world, "poller")) as served:
        served.begin(1, "semaphore", "hold", "q")
        assert served.until("ended", 1)["exitCode"] == 5
        assert any("to allow this: kubectl" in note["message"] for note in served.seen["note", 1])
        allow(world, ns, "poller", {"verb": "get,create,patch,delete", "resource": "permits.sync.konductor.io,semaphores.sync.konductor.io"})
        served.begin(2, "semaphore", "hold", "q", "--wait")
        served.until("granted", 2)


@pytest.mark.waits
@pytest.mark.long
def test_claims_that_were_given_up_during_an_outage_are_deleted_after_it(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with proxy_to(world.api.host.port) as proxy, serving(world, ns, Kubeconfig(world).to(proxy.url)) as served:
        for number, event in ((1, "granted"), (2, "waiting")):
            served.begin(number, "semaphore", "hold", "q", "--wait")
            served.until(event, number)
        with refusing(proxy):
            for number in (1, 2):
                served.write({"id": number, "end": "release"})
            assert all("keeps trying" in served.until("ended", number)["warning"] for number in (1, 2))
            assert len(world.api.list(ns, "permits")) == 2
        wait_for("no claim is left", lambda: not world.api.list(ns, "permits"))


def test_notes_have_a_level_and_a_refusal_says_when_to_try_again(world, operator, ns):
    world.api.create(ns, "leases", LEASE.primitive("q", ttl="1m"))
    world.api.create(ns, "ratelimits", RATE_LIMIT.primitive("r", maxPause="1h"))
    with serving(world, ns) as served:
        def note(number):
            line = served.until("note", number)
            return line["level"], line.get("topic")

        served.begin(1, "lease", "hold", "q", "--ttl=1h")
        assert note(1) == ("warning", "setup")
        served.until("granted", 1)
        served.begin(2, "lease", "hold", "q", "--wait")
        assert note(2) == ("info", "waiting")
        served.begin(3, "ratelimit", "pause", "r", "--for=10m")
        assert "retryAfter" not in served.until("ended", 3)
        served.begin(4, "ratelimit", "hold", "r")
        assert note(4) == ("error", None)
        assert 480 < served.until("ended", 4)["retryAfter"] < 720
        served.begin(5, "ratelimit", "charge", "absent", "--count=0")  # sends nothing
        assert served.until("ended", 5)["exitCode"] == 0


@pytest.mark.long
@pytest.mark.timeout(300)
def test_one_survey_finds_a_deadlock_among_1000_nested_calls(world, operator, ns):
    for name, permits in (("a", 1), ("b", 1), ("outer", 1), ("full", 0)):
        world.api.create(ns, "semaphores", semaphore(name, permits))
    with requests_seen(world) as (kubeconfig, seen), serving(world, ns, kubeconfig) as served:
        held = {}
        for number, name in enumerate(("a", "b", "outer"), 1):
            served.begin(number, "semaphore", "hold", name)
            held[name] = served.until("granted", number)["uid"]
        for number, (outer, inner) in enumerate([*[("outer", "full")] * 1000, "ab", "ba"], 4):
            served.write({"id": number, "args": ["semaphore", "hold", inner, "--wait", "-n", ns], "inside": [held[outer]]})
        for number in (1004, 1005):
            while served.until("note", number).get("topic") != "deadlock":
                pass
        assert not any(line.get("topic") == "deadlock" for number in range(1004) for line in served.seen["note", number])
    assert 1 <= sum("/barriers" in path and "watch=" not in path for _, path in seen) <= 4, "only a survey lists other kinds"
