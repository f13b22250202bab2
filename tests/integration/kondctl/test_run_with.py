"""`kondctl KIND run NAME --with ...`: several claims for one command, and a `run` inside a `run`."""
import concurrent.futures
import contextlib
import re
import shlex
import signal

import pytest
from harness.command import Command, is_gone
from harness.jobs import Jobs, job
from harness.kinds import (
    BOOKSHELF,
    LEASE,
    ONCE,
    POOL,
    RATE_LIMIT,
    RW_LOCK,
    SEMAPHORE,
    barrier,
    held,
    phase,
)
from harness.pipelines import PREFIX
from harness.pods import pod_exists
from harness.primitive import (
    UNTIL_CODE,
    Primitive,
    end_with,
    holders_over_time,
    variables,
)
from harness.teams import ALL, user_of
from harness.transitions import watched
from harness.world import BUILD, wait_for

pytestmark = pytest.mark.usefixtures("operator")
WITH = ("--with", "lease/b", "--with", "semaphore/db=2")


class Three:
    """Leases a and b, and semaphore db of three permits."""

    def __init__(self, world, ns):
        self.a, self.b = (Primitive(world, ns, LEASE, name).create() for name in "ab")
        self.db = Primitive(world, ns, SEMAPHORE, "db").create(permits=3)

    def claims(self):
        """Those of kondctl that hold or wait."""
        return [one for one in (*self.a.open_claims(), *self.db.open_claims()) if one["metadata"]["name"] != "other"]

    def until_one_waits(self):
        wait_for("a claim waits", lambda: "Pending" in map(phase, self.claims()))


@pytest.fixture
def three(world, ns):
    return Three(world, ns)


@contextlib.contextmanager
def taken(primitive, **spec):
    primitive.ask("other", **spec)
    primitive.until("other", "Granted")
    yield
    primitive.release("other")


def test_reads_the_user_and_each_primitive_once(three):
    log = three.a.kondctl("run", "-v", *WITH, "--", "true").stderr
    requests = re.findall(r"\b(?:GET|POST) \S*/(selfsubjectreviews|leases/\w+|semaphores/db)$", log, re.MULTILINE)
    assert requests == ["leases/a", "selfsubjectreviews", "leases/b", "semaphores/db"], log


@pytest.mark.main
def test_holds_all_while_the_command_runs_and_gives_it_all_tokens(three):
    with taken(three.b), taken(three.db):
        pass  # now their next tokens are not that of a
    with three.a.run("me", *WITH) as command:
        env = variables(command)
        claims = {one["spec"].get("lease") or one["spec"]["semaphore"]: one for one in three.claims()}
        assert [phase(one) for one in claims.values()] == ["Granted"] * 3 and held([claims["db"]]) == 2
        for name, variable in (("a", "TOKEN"), ("a", "TOKEN_LEASE_A"), ("b", "TOKEN_LEASE_B"), ("db", "TOKEN_SEMAPHORE_DB")):
            assert env[f"KONDUCTOR_{variable}"] == str(claims[name]["status"]["token"]), env
        assert (env["KONDUCTOR_PRIMITIVE"], env["KONDUCTOR_CLAIM"]) == ("a", claims["a"]["metadata"]["name"])
        end_with(command, 42)
    assert three.claims() == []


@pytest.mark.parametrize("lost", ["a", "db"])
def test_the_loss_of_one_stops_the_command_and_frees_the_others(three, lost):
    primitive = getattr(three, lost)
    with three.a.run("me", *WITH, script=f"echo $$ > $D/pid; {UNTIL_CODE}") as command:
        variables(command)
        primitive.release(next(one["metadata"]["name"] for one in three.claims() if one["spec"].get(primitive.kind.field) == lost))
        said = command.end(125)
        assert f"{primitive.kind.word} {primitive.ns}/{lost}" in said, said
        assert is_gone(int(command.text("pid")))
    assert three.claims() == []


@pytest.mark.parametrize("busy", ["a", "db"], ids=["first", "last"])
def test_leaves_nothing_if_it_does_not_get_all(three, busy):
    primitive = getattr(three, busy)
    with taken(primitive, **({"permits": 2} if busy == "db" else {})):
        said = three.a.kondctl("run", *WITH, "--", "echo", "ran", expect=3)
        assert said.stdout == "" and f"{primitive.ns}/{busy}" in said.stderr and three.claims() == [], said
        for number in (signal.SIGINT, signal.SIGTERM):
            with three.a.run("me", *WITH, "--wait") as command:
                three.until_one_waits()
                command.signal(number)
                command.end(128 + number)
                assert command.text("env") == "" and three.claims() == []


def test_a_timeout_leaves_nothing(three):
    with taken(three.db, permits=2):
        said = three.a.kondctl("run", *WITH, "--wait", "--timeout=2s", "--", "echo", "ran", expect=124)
        print(said.stderr)
        assert said.stdout == ""
        # A busy API server may execute the last deletions after kondctl has ended.
        wait_for(lambda: f"no claim is left: {three.claims()}; it said {said.stderr}", lambda: not three.claims())


def test_leaves_nothing_after_a_refusal(three):
    for more, code, words in ((["semaphore/none"], 4, "none"), (["semaphore/db=4", "--wait"], 5, "db")):
        said = three.a.kondctl("run", "--with", "lease/b", "--with", *more, "--", "echo", "ran", expect=code)
        assert said.stdout == "" and words in said.stderr and three.claims() == [], said
    three.a.kondctl("run", *WITH, "--", "/no/such/program", expect=127)
    assert three.claims() == []


def test_does_not_start_with_a_claim_that_it_lost_while_it_waited(three):
    with taken(three.db, permits=2), three.a.run("me", "--with", "semaphore/db=2", "--wait") as command:
        wait_for("it waits for db", lambda: "Pending" in map(phase, three.db.claims()))
        three.a.release(*(one["metadata"]["name"] for one in three.a.claims()))
        command.end(125)
        assert command.text("env") == "" and three.claims() == []


def test_takes_each_kind_with_its_flags(world, ns, three):
    pool = Primitive(world, ns, POOL, "test-accounts").create(items=["x", "y", "z"])
    cache, shelf = Primitive(world, ns, RW_LOCK, "cache").create(), Primitive(world, ns, BOOKSHELF, "atlas").create()
    Primitive(world, ns, RATE_LIMIT, "api").create(burst=5)
    with world.namespace() as far:
        keyed = Primitive(world, far, SEMAPHORE, "regions").create(permits=5, perKey={"permits": 2}, allowedNamespaces=ALL)
        more = ("pool/test-accounts=2", "rwlock/cache,read", "bookshelf/atlas,mode=write", "ratelimit/api=3", f"semaphore/{far}/regions=2,key=eu")
        with three.a.run("me", "--wait", *(f"--with={one}" for one in more)) as command:
            env = variables(command)
            assert env["KONDUCTOR_GIVEN_POOL_TEST_ACCOUNTS"] == pool.claims()[0]["status"]["given"] and "," in env["KONDUCTOR_GIVEN_POOL_TEST_ACCOUNTS"]
            assert cache.claims()[0]["spec"]["mode"].lower() == "read" and shelf.claims()[0]["spec"]["mode"] == "write"
            permit = three.db.claims()[0]
            assert (permit["spec"]["key"], permit["spec"]["namespace"]) == ("eu", far)
            assert env[f"KONDUCTOR_TOKEN_SEMAPHORE_{far.upper().replace('-', '_')}__REGIONS"] == str(permit["status"]["token"])
            keyed.shows(inUse=2)
            end_with(command, 0)
    assert three.claims() == pool.claims() == cache.claims() == shelf.claims() == []


def test_a_once_records_the_success_and_then_skips_the_command(world, ns, three):
    once = Primitive(world, ns, ONCE, "schema").create()
    beside = lambda *words, **options: three.a.kondctl("run", "--with", "once/schema,key=v1", "--", *words, **options)
    beside("false", expect=1)
    assert beside("echo", "ran").stdout == "ran\n"
    assert beside("echo", "ran").stdout == ""
    with taken(three.b):
        assert once.kondctl("run", "--key=v1", "--with", "lease/b", "--", "echo", "ran").stdout == "", "work that is done needs nothing else"
    assert once.kondctl("run", "--key=v2", "--with", "lease/b", "--", "echo", "ran").stdout == "ran\n"
    assert three.claims() == []


def test_wrong_words_are_refused_before_anything_is_claimed(world, ns, three):
    world.api.create(ns, "barriers", barrier("start", 2))
    wrong = {("lease/a",): "twice", ("lease/b", f"lease/{ns}/b"): "twice", ("barrier/start",): "barrier", ("gate/g",): "gate", ("b",): "KIND/",
             ("laese/b",): "laese", ("lease/",): "lease/", ("lease/b=2",): "lease/b", ("semaphore/db=two",): "two", ("semaphore/db=0",): "0",
             ("semaphore/db,colour=red",): "colour", tuple(f"lease/l{number}" for number in range(33)): "32"}
    with watched(world, ns, "leaserequests") as history:
        for more, words in wrong.items():
            said = three.a.kondctl("run", *(f"--with={one}" for one in more), "--", "true", expect=2).stderr
            print(said)
            assert words in said, said
        with taken(three.b):
            history.catch_up()
    assert {claim["metadata"]["name"] for _, _, claim in history.events} == {"other"}


# ---- opposite orders

ORDERS = (("lease", "run", "a", *WITH), ("lease", "run", "b", "--with=semaphore/db=2", "--with=lease/a"),
          ("semaphore", "run", "db", "--permits=2", "--with=lease/b", "--with=lease/a"))


@contextlib.contextmanager
def never_over_a_limit(world, ns):
    def check_leases(holders):
        names = [one["spec"]["lease"] for one in holders]
        assert len(set(names)) == len(names), holders

    def check_permits(holders):
        assert held(holders) <= 3, holders

    with watched(world, ns, "leaserequests") as requests, watched(world, ns, "permits") as permits:
        yield
    assert holders_over_time(requests.events, check_leases) and holders_over_time(permits.events, check_permits)


def run_in_all_orders(world, ns, count, at_once):
    """The command fails if another one is at work."""
    def run(number):
        alone = f"mkdir {world.dir}/working && sleep 0.02 && rmdir {world.dir}/working"
        return world.kondctl(*ORDERS[number % len(ORDERS)], "-n", ns, "--wait", f"--holder=h{number}", "--", "sh", "-c", alone, timeout=600, check=True)

    with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
        list(pool.map(run, range(count)))


def test_opposite_orders_do_not_deadlock(world, ns, three):
    """All wait before the first one gets anything. In the written order each would then get its first claim."""
    with never_over_a_limit(world, ns), concurrent.futures.ThreadPoolExecutor(1) as pool:
        for primitive, name, spec in ((three.a, "other", {}), (three.b, "other-b", {}), (three.db, "other", {"permits": 3})):
            primitive.ask(name, **spec)
            primitive.until(name, "Granted")
        runs = pool.submit(run_in_all_orders, world, ns, 6, 6)
        wait_for("all wait", lambda: runs.done() or [*map(phase, three.claims())].count("Pending") == 6, 60)
        three.a.release("other", "other-b")
        three.db.release("other")
        runs.result()
    assert three.claims() == []


@pytest.mark.long
def test_a_hundred_runs_in_opposite_orders_finish_beside_jobs(world, ns, three):
    names = [f"job-{number}" for number in range(20)]
    needs = ("lease/a, lease/b, semaphore/db=2", "semaphore/db=2, lease/b, lease/a")
    pod_exists(world, ns)
    jobs = Jobs(world, ns)

    def play_the_kubelet():
        for one in jobs.pods():
            (world.dir / "working").mkdir()
            (world.dir / "working").rmdir()
            jobs.end(one)
        return sum(one["status"].get("succeeded", 0) for one in world.api.list(ns, "jobs")) == len(names)

    with world.operator("jobs", log_name="jobs.log"), never_over_a_limit(world, ns), concurrent.futures.ThreadPoolExecutor(1) as pool:
        runs = pool.submit(run_in_all_orders, world, ns, 100, 12)
        jobs.create(*(job(name, {PREFIX + "wait": "true"}, {PREFIX + "for": needs[number % 2]}) for number, name in enumerate(names)))
        wait_for("all Jobs are complete", play_the_kubelet, 600, every=0.2)
        runs.result()
        wait_for("no claim is left", lambda: not three.claims())


# ---- a run inside a run


@pytest.mark.long
@pytest.mark.waits
def test_a_run_inside_a_run_says_that_it_is_in_a_deadlock(world, ns, three):
    kubeconfig = user_of(world, ns)
    Primitive(world, ns, LEASE, "c").create()

    def nested(outer, *inner):
        words = shlex.join((str(BUILD / "bin/kondctl"), "--plugin-dir", str(world.plugins), "--kubeconfig", str(kubeconfig), "-n", ns, *inner))
        script = f"echo > $D/holds; while [ ! -e $D/go ]; do sleep 0.05; done; exec {words} --wait -- true"
        return Command(world, ns, outer, kind="lease", kubeconfig=kubeconfig, script=script)

    with (taken(three.db, permits=3), nested("c", "semaphore", "run", "db") as patient,
          nested("a", "lease", "run", "b") as one, nested("b", "lease", "run", "a") as two):
        for command in (patient, one, two):
            command.wait_for("holds")
        patient.touch("go")
        three.until_one_waits()
        for command in (one, two):
            command.touch("go")
        for command in (one, two):
            command.says("kondctl: deadlock: ", 90)
            said = command.text("stderr").partition("deadlock: ")[2]
            print(command.text("stderr"))
            assert "lease a" in said and "lease b" in said, said
        assert "deadlock" not in patient.text("stderr").lower() and patient.process.poll() is None, patient.text("stderr")
        one.signal(signal.SIGTERM)
        two.end(0)
