"""The commands for rates with keys, pauses, orders and resets of one key."""
import concurrent.futures
import email.utils
import json
import re
import sys
import time

import pytest
from harness.jobs import starting_jobs
from harness.kinds import ONCE, POOL, RATE_LIMIT, SEMAPHORE, phase
from harness.pipelines import needing, until_reason
from harness.primitive import Primitive
from harness.world import BUILD, ROOT, wait_for

SLOW = {"limit": 9, "per": "744h", "burst": 9}
KEYED = {**SLOW, "perKey": {"limit": 1}}


def why(world, ns, claim):
    return world.kondctl("why", claim, "-n", ns).stdout


def test_create_and_set_say_what_the_spec_means(world, ns):
    api = Primitive(world, ns, RATE_LIMIT, "api")
    for typed, flags in ((["100/min"], "--limit 100 --per 1m"), (["10r/s"], "--limit 10 --per 1s"), (["5", "per", "day"], "--limit 5 --per 24h")):
        assert flags in api.kondctl("create", "--limit", *typed, expect=2).stderr
    assert "--per-key-burst needs --per-key" in api.kondctl("create", "--limit=9", "--per-key-burst=1", expect=2).stderr
    made = api.kondctl("create", "--limit=100", "--per=1m", "--lifetime=pod", "-ojson")
    assert json.loads(made.stdout)["spec"]["burst"] == 1
    assert "100 per 1m" in made.stderr and "every 600ms" in made.stderr and "Warning: --lifetime has no effect" in made.stderr
    assert "--per-key-burst needs --per-key" in api.kondctl("set", "--per-key-burst=1", expect=2).stderr
    assert api.kondctl("set", "--per-key=5", "--burst=5", "-q").stderr == ""
    assert "up to 2 at once" in api.kondctl("set", "--per-key-burst=2").stderr
    assert "order Rotate" in Primitive(world, ns, POOL).kondctl("create", "--item=a", "--order=rotate").stdout
    assert "order Turns" in Primitive(world, ns, SEMAPHORE).kondctl("create", "--permits=2", "--order=TURNS").stdout


def test_resets_of_single_keys_all_arrive(world, ns, operator):
    once = Primitive(world, ns, ONCE).create(parallel=20)
    keys = [f"t{i}" for i in range(20)]
    run = lambda key: once.kondctl("run", "--key", key, "--", "echo", "ran").stdout
    with concurrent.futures.ThreadPoolExecutor(20) as pool:
        assert list(pool.map(run, [*keys, "verbatim:$KEPT"])) == ["ran\n"] * 21
        once.shows(successes=21)
        refused = once.kondctl("reset", "--key=t0", "--key=never", expect=5).stderr
        assert '"never" has not succeeded' in refused and "resets" not in once.get()["spec"]
        once.kondctl("reset", "--key", " ", expect=2)
        list(pool.map(lambda key: once.kondctl("reset", "--key", key), keys))
    once.shows(successes=1)
    assert (run("t3"), run("verbatim:$KEPT")) == ("ran\n", "")
    once.shows(successes=2)
    once.kondctl("reset", "--key= t3 ", "--key=verbatim:$KEPT")
    assert [one["key"] for one in once.get()["spec"]["resets"]] == ["t3", "$KEPT"]
    assert run("t3") == "ran\n" and "since" not in once.get()["spec"]


def test_a_pause_takes_no_unit_and_leaves_the_holders_other_claim_alone(world, ns, operator):
    api = Primitive(world, ns, RATE_LIMIT, "api").create(**KEYED)
    assert "--max-pause" in api.kondctl("pause", "--for=30s", expect=5).stderr
    api.edit(maxPause="1h")
    for length, code, words in (("2h", 5, "at most 1h"), ("0", 2, "from 1ms"), ("0s", 2, "from 1ms"), ("30", 2, '"30s"')):
        assert words in api.kondctl("pause", "--for", length, expect=code).stderr
    assert "after a comma" in api.kondctl("run", "--with=ratelimit/other,for=30s", "--", "true", expect=2).stderr
    api.kondctl("take", "--holder=me", "--key=a")
    with api.run("me", "--key=a", "--wait") as waiter:
        waiter.says("its key")
        said = api.kondctl("pause", "--holder=me", "--key=a", "--for=30m").stdout
        assert said == f"accepted by ratelimit {ns}/api: pause 30m, key a\n"
        api.kondctl("take", "--holder=me", "--key=b")
        facts = json.loads(api.kondctl("pause", "--holder=me", "--for=1h", "-ojson").stdout)
        assert facts["spec"] == {"pause": "1h"} and "units" not in facts
        assert "paused" in api.kondctl("take", "--key=c", expect=3).stderr
        waiting, = (one["metadata"]["name"] for one in api.claims() if phase(one) == "Pending")
        answer = why(world, ns, f"ratelimitclaim/{waiting}")
        assert "paused" in answer and "its turn comes in" in answer and "held by" not in answer, answer


def test_a_pause_takes_the_value_of_retry_after(world, ns, operator):
    api = Primitive(world, ns, RATE_LIMIT, "api").create(**KEYED, maxPause="1h")
    assert "nothing to do" in api.kondctl("pause", "--retry-after", "Sun Nov  6 08:49:37 1994").stderr
    assert json.loads(api.kondctl("pause", "--retry-after=0", "-ojson").stdout) == {}
    assert "use --for" in api.kondctl("pause", "--retry-after", "", expect=2).stderr
    assert api.claims() == []
    assert "pause 30m" in api.kondctl("pause", "--key=a", "--retry-after", " 1800.0\r").stdout
    api.kondctl("pause", "--key=b", "--retry-after", email.utils.formatdate(time.time() + 1800, usegmt=True))
    assert "paused its key" in api.kondctl("take", "--key=b", expect=3).stderr


def test_only_a_retry_after_above_max_pause_pauses_for_max_pause(world, ns, operator):
    api = Primitive(world, ns, RATE_LIMIT, "api").create(**KEYED, maxPause="1h")
    for key, *flags in (("a", "--retry-after=7200"), ("b", "--retry-after=Fri, 31 Dec 9999 23:59:59 GMT", "--wait")):
        said = api.kondctl("pause", f"--key={key}", *flags, expect=5).stderr
        assert "at most 1h" in said and "accepted instead" in said, said
        assert re.search(r"paused its key; try again in 3[56]\d\ds", api.kondctl("take", f"--key={key}", expect=3).stderr)
    assert "instead" not in api.kondctl("pause", "--key=c", "--for=2h", expect=5).stderr
    api.kondctl("take", "--key=c")


def test_python_takes_with_a_key_and_pauses(world, ns, operator):
    api = Primitive(world, ns, RATE_LIMIT, "api").create(**KEYED, maxPause="1h")
    program = f"import kondctl; rate = lambda key: kondctl.rate_limit('api', key=key, namespace='{ns}'); rate('a').take(); rate('b').pause('60')"
    env = {"PYTHONPATH": ROOT / "sdk/python/src", "KONDCTL": BUILD / "bin/kondctl", "KONDUCTOR_PLUGIN_DIR": world.plugins, "KUBECONFIG": world.kubeconfig}
    world.run(sys.executable, "-c", program, env=env)
    assert "used up" in api.kondctl("take", "--key=a", expect=3).stderr
    assert "paused its key" in api.kondctl("take", "--key=b", expect=3).stderr


def test_an_item_of_with_that_lacks_its_key_is_told_how_to_write_it(world, ns, operator):
    rate = Primitive(world, ns, RATE_LIMIT).create(**KEYED)
    permits = Primitive(world, ns, SEMAPHORE).create(perKey={"permits": 1})
    for first, other in ((rate, "semaphore"), (permits, "ratelimit")):
        assert f"{other}/NAME,key=KEY" in first.kondctl("run", "--key=a", f"--with={other}/q", "--", "true", expect=5).stderr


@pytest.mark.long
def test_a_key_goes_only_to_the_needs_that_take_one(world):
    with starting_jobs(world, permits=9) as jobs:
        make = lambda kind, name, **spec: Primitive(world, jobs.ns, kind, name).create(**spec)
        once, keyed = make(ONCE, "o"), make(RATE_LIMIT, "keyed", **KEYED)
        make(SEMAPHORE, "each", permits=9, perKey={})
        for name in ("a", "z"):
            make(RATE_LIMIT, name, **SLOW)
        once.kondctl("run", "--key=k", "--with=ratelimit/a", "--with=ratelimit/keyed,key=k", "--", "true")
        cases = {"once": "once/o, ratelimit/a", "each": "semaphore/each, ratelimit/a, ratelimit/z",
                 "plain": "semaphore/q, ratelimit/keyed", "rates": "ratelimit/a, ratelimit/keyed, ratelimit/z"}
        jobs.create(*(needing(name, items, key=name) for name, items in cases.items()), needing("own", "ratelimit/keyed,key=own"),
                    needing("idle", "ratelimit/a", key="k"), needing("stray", "semaphore/q, ratelimit/a", key="k"),
                    needing("pausing", "ratelimit/a,pause=30s"))
        for name in (*cases, "own", "idle"):
            jobs.pod(name)
        for key in ("k", "plain", "rates", "own"):
            keyed.kondctl("take", "--key", key, expect=3)
        jobs.until_event("idle", "sync.konductor.io/key has no effect")
        until_reason(jobs, "stray", "has no perKey")
        until_reason(jobs, "pausing", "takes only key")


def test_why_blames_no_holder_of_another_key(world, ns, operator):
    tenants = Primitive(world, ns, SEMAPHORE).create(permits=1, perKey={"overrides": [{"key": "off", "permits": 0}]})
    once = Primitive(world, ns, ONCE).create(parallel=3)
    for primitive, claim, key in ((tenants, "works", "on"), (once, "first", "a"), (once, "beside", "b")):
        primitive.ask(claim, key=key, holder=claim)
        primitive.until(claim, "Granted")
    tenants.ask("paused", key="off", holder="paused")
    once.ask("second", key="a", holder="second")
    tenants.until("paused", "Pending", "KeyPaused")
    once.until("second", "Pending", "KeyBusy")
    answer = why(world, ns, "permit/paused")
    assert "No holder is in its way" in answer and "works" not in answer, answer
    answer = why(world, ns, "onceclaim/second")
    assert "held by holder/first" in answer and "beside" not in answer, answer


def test_work_of_a_paused_key_delays_no_other_key_and_why_names_the_pause(world):
    with starting_jobs(world, permits=9) as jobs:
        make = lambda kind, name, **spec: Primitive(world, jobs.ns, kind, name).create(**spec)
        common, hosts = make(RATE_LIMIT, "all", limit=100), make(RATE_LIMIT, "hosts", **KEYED, maxPause="1h")
        make(SEMAPHORE, "tenants", permits=9, perKey={"overrides": [{"key": "off", "permits": 0}]})
        hosts.kondctl("pause", "--key=a", "--for=1h")
        jobs.create(needing("paused", "ratelimit/all, ratelimit/hosts", key="a"), needing("other", "semaphore/q"),
                    needing("off1", "semaphore/q, semaphore/tenants,key=off"))
        wait_for("off1 gives q back, so later Jobs do not ask",
                 lambda: "sync.konductor.io/gave-back" in world.api.get(jobs.ns, "jobs", "off1")["metadata"]["annotations"])
        jobs.create(needing("off2", "semaphore/q, semaphore/tenants,key=off"))
        until_reason(jobs, "paused", "has paused its key")
        with hosts.run("command", "--key=a", "--wait", "--with=ratelimit/all"):
            hosts.shows(waiting=2)
            common.kondctl("take")
        until_reason(jobs, "off2", "it waits behind other Jobs")
        wait_for("why blames the key", lambda: "its key is paused" in why(world, jobs.ns, "job/off2"))
        assert "job other" not in why(world, jobs.ns, "job/off2")


def test_a_failure_beside_another_run_gets_its_warning(world, ns, operator):
    once = Primitive(world, ns, ONCE).create(parallel=2)
    once.ask("goes-on", key="a")
    once.until("goes-on", "Granted")
    once.kondctl("run", "--key=b", "--", "false", expect=1)
    wait_for("the Warning", lambda: "RunFailed" in world.kubectl("get", "events", "-n", ns).stdout)


@pytest.mark.long
def test_older_crds_drop_no_flag_in_silence(world, ns):
    crd = lambda plural: f"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{plural}.sync.konductor.io"
    once, api = Primitive(world, ns, ONCE).create(), Primitive(world, ns, RATE_LIMIT, "api").create(**SLOW, maxPause="1h")
    with world.operator():
        once.kondctl("run", "--key=a", "--", "true")
        once.shows(successes=1)
    root = "/spec/versions/0/schema/openAPIV3Schema"
    try:
        for plural, field in (("onces", "resets"), ("ratelimitclaims", "pause")):
            schema = world.api.request("GET", crd(plural))["spec"]["versions"][0]["schema"]["openAPIV3Schema"]
            del schema["properties"]["spec"]["properties"][field]
            for part in (schema, schema["properties"]["spec"]):
                part["x-kubernetes-validations"] = [one for one in part.get("x-kubernetes-validations", []) if field not in json.dumps(one)]
            world.api.request("PATCH", crd(plural), [{"op": "replace", "path": root, "value": schema}], "application/json-patch+json")
        tried = lambda plural, body: world.api.request("POST", f"{world.api.path(ns, plural)}?dryRun=All", body)["spec"]
        wait_for("the fields are dropped", lambda: "resets" not in tried("onces", ONCE.primitive("t", resets=[]))
                 and "pause" not in tried("ratelimitclaims", RATE_LIMIT.claim("t", "api", pause="1s")))
        assert "CRDs are older" in once.kondctl("reset", "--key=a", expect=5).stderr
        assert "CRDs are older" in api.kondctl("pause", "--for=30s", expect=5).stderr
        assert once.get()["metadata"]["generation"] == 1 and api.claims() == []
    finally:
        world.apply_manifests()
        wait_for("the fields are back", lambda: "resets" in once.try_to_create(resets=[])[1]["spec"])
