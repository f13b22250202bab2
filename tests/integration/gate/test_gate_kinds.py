"""A Gate lets each kind say when a wait for one of its objects is over."""
import pytest
from harness.gates import gate, shown, status
from harness.jobs import starting_jobs
from harness.kinds import BOOKSHELF, ONCE, POOL, RATE_LIMIT, RW_LOCK
from harness.pipelines import follower, until_reason
from harness.plugin_dirs import folder, lamp, lamps
from harness.primitive import Primitive
from harness.teams import ALL
from harness.world import wait_for


def until_message(world, ns, name, words):
    wait_for(lambda: f"{name} says {words}: {status(world, ns, name)}", lambda: words in status(world, ns, name).get("message", ""))
    assert status(world, ns, name)["phase"] == "Waiting"


def passes(world, ns, condition):
    return world.kondctl("gate", "wait", "--for", condition, "--timeout", "30s", "-n", ns, check=True)


def succeed(world, ns, *flags):
    world.kondctl("once", "run", "q", *flags, "-n", ns, "--", "true", check=True)


@pytest.mark.main
def test_waits_for_the_success_of_one_key(world):
    with starting_jobs(world) as jobs, world.namespace() as guest:
        ns = jobs.ns
        Primitive(world, ns, ONCE).create(allowedNamespaces=ALL)
        jobs.create(follower("web", "once/q=sha256:V8"))
        world.api.create(guest, "gates", gate("far", {"for": f"once/{ns}/q=sha256:V8"}))
        world.api.create(ns, "gates", gate("bare", {"for": "once/q"}, latch=False))
        world.api.create(ns, "gates", gate("long", {"object": {"kind": "Once", "name": "q"}, "value": "Done"}))
        for form in (":Ready", "=Exists", "=Idle"):
            passes(world, ns, "once/q" + form)

        succeed(world, ns, "--key", "v7")
        for form in ("=v7", "=Done"):
            assert "warning" not in passes(world, ns, "once/q" + form).stderr
        until_message(world, ns, "bare", "only runs with a key have succeeded")
        until_message(world, ns, "long", "v7")
        until_message(world, guest, "far", "v7")
        until_reason(jobs, "web", "Waiting")
        assert not jobs.pods("web")

        for flags in (("--key", "sha256:V8"), ("--key", "Done"), ()):
            succeed(world, ns, *flags)
        jobs.pod("web")
        for where, name in ((guest, "far"), (ns, "long"), (ns, "bare")):
            shown(world, where, name, phase="Open")
        world.kondctl("once", "reset", "q", "-n", ns, check=True)
        until_message(world, ns, "bare", "has not succeeded yet")


@pytest.mark.parametrize(("kind", "words"), [(POOL, "0 of 1 items are free"), (RW_LOCK, "it is held")], ids=["pool", "rwlock"])
def test_waits_until_the_holder_has_left(world, ns, operator, kind, words):
    held = Primitive(world, ns, kind).create()
    held.ask("ann")
    held.until("ann", "Granted")
    world.api.create(ns, "gates", gate("g", {"for": f"{kind.word}/q"}))
    until_message(world, ns, "g", words)
    held.release("ann")
    shown(world, ns, phase="Open")
    passes(world, ns, f"{kind.word}/q")


def test_opens_when_time_alone_has_brought_a_unit(world, ns, operator):
    rate = Primitive(world, ns, RATE_LIMIT).create(limit=1, per="1h")
    world.kondctl("ratelimit", "take", "q", "--wait", "-n", ns, check=True)
    world.api.create(ns, "gates", gate("g", {"for": "ratelimit/q"}))
    until_message(world, ns, "g", "too few units")
    rate.edit(per="3s")
    passes(world, ns, "ratelimit/q")
    shown(world, ns, phase="Open")


def test_names_a_value_that_the_kind_does_not_take(world, ns, operator):
    for kind, value, words in ((RW_LOCK, "eu", "takes no value"), (POOL, "gpu-0", "how many items"), (ONCE, "$RELEASE", "$RELEASE"), (RATE_LIMIT, "2", "burst")):
        Primitive(world, ns, kind).create()
        world.api.create(ns, "gates", gate(kind.word, {"for": f"{kind.word}/q={value}"}))
        assert words in shown(world, ns, kind.word, notReady="InvalidCondition")["message"]
        done = world.kondctl("gate", "wait", "--for", f"{kind.word}/q={value}", "--timeout", "30s", "-n", ns)
        assert done.returncode == 2 and words in done.stderr, done


def test_warns_of_a_kind_that_cannot_answer(world, ns, operator):
    Primitive(world, ns, BOOKSHELF).create()
    assert "its plugin does not say when a wait ends" in passes(world, ns, "bookshelf/q").stderr


@pytest.mark.long
def test_a_plugin_that_crashes_when_it_is_asked_still_decides(world, ns):
    plugins = folder(world, "facts", "facts-crash")
    with lamps(world, plugins), world.operator(plugin_dir=plugins):
        world.api.create(ns, "lamps", lamp("one"))
        world.api.create(ns, "gates", gate("g", {"for": "lamp/one"}))
        assert "describe crashed" in shown(world, ns, notReady="PluginFailed")["message"]
        world.api.create(ns, "lamps", lamp("two"))
        decided = lambda: world.api.get(ns, "lamps", "two")["status"]
        wait_for(lambda: f"the second one is decided: {decided()}", lambda: decided()["observedGeneration"] == 1 and not decided().get("notReady"))
