"""A command line means what its author expects, or kondctl says how it has read it."""
import json
import shlex

import pytest
import yaml
from harness.jobs import starting_jobs
from harness.kinds import BARRIER, RATE_LIMIT, RW_LOCK, SEMAPHORE
from harness.pipelines import needing, until_reason
from harness.primitive import Primitive
from harness.python_sdk import Program, Stage


def test_a_job_and_a_command_write_a_reader_in_both_ways(world):
    with starting_jobs(world) as jobs:
        Primitive(world, jobs.ns, RW_LOCK, "data").create()
        jobs.create(needing("flag", "RWLock/data,read"), needing("field", "rwlock/data,mode=read"), needing("late", "job/flag"))
        jobs.pod("flag")
        jobs.pod("field")
        for option, code in (("read", 0), ("mode=Read", 0), ("mode=Write", 3)):
            Primitive(world, jobs.ns, SEMAPHORE).kondctl("run", f"--with=rwlock/data,{option}", "--", "true", expect=code)
        until_reason(jobs, "late", "move it to the annotation sync.konductor.io/after")


@pytest.mark.parametrize("line", [
    "semaphore --permits=2 --ttl=1d12h --priority-aging=2d", "lease --grace-period=1.5d", "ratelimit --limit=5 --per=1.5d --max-pause=1d",
    "barrier --expected=2 --timeout=1.5d", "gate --for=cronjob/load@1d --timeout=1.5d", "pool --item=no --item=1 --ttl=1.5d"])
def test_a_manifest_needs_no_cluster_and_has_days_as_hours(world, ns, line):
    kind, *flags = line.split()
    text = world.kondctl(kind, "create", "q", *flags, "--dry-run=client", "-o", "yaml", kubeconfig=world.dir / "none", check=True).stdout
    manifest = yaml.safe_load(text)
    assert manifest["metadata"] == {"name": "q"} and "36h" in manifest["spec"].values()
    world.kubectl("create", "-n", ns, "-f", "-", input=text)


def test_a_dry_run_stores_nothing_and_delete_can_ignore_that(world, ns):
    rate = Primitive(world, ns, RATE_LIMIT)
    assert json.loads(rate.kondctl("create", "--limit=1", "--dry-run", "-o", "json").stdout)["metadata"] == {"name": "q", "namespace": ns}
    assert rate.kondctl("create", "--limit=1", "--dry-run", "server").stdout == f"created ratelimit {ns}/q: limit 1 (dry run)\n"
    assert "above limit" in rate.kondctl("create", "--limit=1", "--per-key=2", "--dry-run=server", expect=5).stderr
    assert "client, server or none" in rate.kondctl("create", "--limit=1", "--dry-run=yes", expect=2).stderr
    rate.kondctl("delete", "--ignore-not-found=false", expect=4)
    ignored = rate.kondctl("delete", "--ignore-not-found", "-ojson")
    assert ignored.stdout + ignored.stderr == ""
    rate.kondctl("create", "--limit=1", "--dry-run=none")
    assert "deleted" in rate.kondctl("delete", "--ignore-not-found=true").stdout


def test_a_kind_before_the_name_is_called_a_namespace(world, ns, operator):
    for line, code in (("status", 4), ("acquire", 4), ("create --permits=1", 4), ("delete --ignore-not-found", 0)):
        assert 'took "semaphore" for a namespace' in Primitive(world, ns, SEMAPHORE, "semaphore/db").kondctl(*line.split(), expect=code).stderr
    assert "took" not in Primitive(world, ns, SEMAPHORE, "team/db").kondctl("status", expect=4).stderr


def test_a_timeout_alone_says_that_it_did_not_wait(world, ns, operator):
    note = "--timeout does not imply --wait"
    db = Primitive(world, ns, SEMAPHORE).create(permits=1)
    assert note not in db.kondctl("run", "--timeout=1d", "--", "sh", "-c", "exit 3", expect=3).stderr
    assert note not in db.kondctl("acquire", "--timeout=1d", "--wait").stderr
    assert note not in db.kondctl("acquire", expect=3).stderr
    assert note in db.kondctl("acquire", "--timeout=1m", expect=3).stderr
    assert note in db.kondctl("run", "--timeout=1m", "--conflict-exit-code=0", "--", "false").stderr
    stage = Primitive(world, ns, BARRIER)
    stage.kondctl("create", "--expected=2")
    assert note in stage.kondctl("arrive", "--timeout=1m").stderr


def test_set_warns_when_it_turns_keys_on_and_shows_the_way_back(world, ns):
    db = Primitive(world, ns, SEMAPHORE).create(permits=3)
    for flag in ("--order=turns", "--when-busy=replace"):
        warning = db.kondctl("set", flag).stderr
        assert "has turned on spec.perKey" in warning and "must then have a key" in warning
        assert "turned on" not in db.kondctl("set", flag).stderr
        world.kubectl(*shlex.split(warning.split("To turn it off: kubectl")[1].splitlines()[0]))
        assert "perKey" not in db.get()["spec"]
    assert "turned on" not in db.kondctl("set", "--order=turns", "--per-key=2").stderr


def test_a_holder_is_warned_that_it_leaves_the_namespace_of_its_pod(world, ns, operator, monkeypatch):
    stage = Stage(world, ns, monkeypatch)
    stage.semaphore("db", 9)
    monkeypatch.setenv("POD_NAMESPACE", "ci")
    words = f"db means {ns}/db in the kubeconfig's namespace, and not ci/db"
    for typed, is_warned in ((["db"], True), (["db", "-n", ns], False), ([f"{ns}/db"], False)):
        done = world.kondctl("semaphore", "acquire", *typed, "--holder=me", kubeconfig=world.dir / "kubeconfig", check=True)
        assert (words in done.stderr) == is_warned, done.stderr
    with Program("""
        for _ in range(2):
            with kondctl.semaphore("db", holder="python"):
                pass""") as python:
        assert python.end().count(words) == 1
