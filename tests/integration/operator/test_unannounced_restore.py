"""etcd is restored from a backup, or replaced, while the programs run."""
import base64
import contextlib
import json
import os
import re
import shlex
import signal
import subprocess

import pytest
import stores
from harness.command import Command
from harness.gated_pods import gated_pod
from harness.jobs import job
from harness.kinds import RATE_LIMIT, SEMAPHORE, phase
from harness.pods import pod_exists
from harness.primitive import Primitive, end_with, variables
from harness.world import create_all, wait_for

pytestmark = [pytest.mark.long, pytest.mark.waits]
NS = "default"
ELECTED = ("--leader-elect", "--leader-elect-namespace", NS)
PROGRAMS = ((), ("jobs",), ("pods", "--allow-unconfined"))


class Provider:
    """Has a cluster of its own with the Semaphore q, and copies the files of its store."""

    def __init__(self, stack, like, store):
        self.stack, self.world = stack, type(like)()
        stack.callback(self.world.down)
        self.world.up("--store", store)
        pod_exists(self.world, NS)
        self.control("stop", "controller-manager")
        self.quota = Primitive(self.world, NS, SEMAPHORE).create(permits=3)
        self.backup = self.world.dir / "backup"

    def start(self, *flags):
        return self.stack.enter_context(self.world.operator(*flags))

    def control(self, *words):
        self.world.run(self.world.cluster, *words, "--dir", str(self.world.cluster_dir), timeout=200)

    @contextlib.contextmanager
    def stopped(self):
        """Gives the files of the store."""
        self.control("stop", "apiserver", "--kill")
        self.control("stop", "etcd")
        yield [str(path) for pattern in ("etcd", "kine.db*") for path in self.world.cluster_dir.glob(pattern)]
        self.control("start", "etcd")
        self.control("start", "apiserver")
        self.world.wait_until_served()

    def back_up(self):
        self.backup.mkdir()
        with self.stopped() as files:
            self.world.run("cp", "-a", *files, str(self.backup))

    def restore(self, *etcdutl_flags):
        with self.stopped() as files:
            self.world.run("rm", "-r", *files)
            if etcdutl_flags:
                self.world.run(str(stores.tool(stores.LARGE_VERSIONS)), "snapshot", "restore", str(self.backup / "etcd/member/snap/db"),
                               "--skip-hash-check", f"--data-dir={self.world.cluster_dir}/etcd", *etcdutl_flags)
            else:
                self.world.run("cp", "-a", *map(str, self.backup.iterdir()), str(self.world.cluster_dir))

    def move_keys(self):
        """Puts each key into an empty etcd, as k3s does when it leaves SQLite."""
        env = {**os.environ, **self.world.etcd_environment()}
        self.control("stop", "apiserver", "--kill")
        stored = json.loads(self.world.run("etcdctl", "get", "--prefix", "/registry/", "-w", "json", env=env).stdout)["kvs"]
        self.control("stop", "etcd")
        self.world.run("rm", "-r", str(self.world.cluster_dir / "etcd"))
        self.control("start", "etcd")
        for one in stored:
            subprocess.run(["etcdctl", "put", base64.b64decode(one["key"])], input=base64.b64decode(one["value"]), env=env, check=True, capture_output=True)
        self.control("start", "apiserver")
        self.world.wait_until_served()

    def write(self, times):
        create_all(self.world, NS, "configmaps", [{"metadata": {"generateName": "filler-"}}] * times)

    def ask(self):
        self.quota.ask("next")
        self.world.api.create(NS, "jobs", job("next"))
        self.world.api.create(NS, "pods", gated_pod("next", "semaphore.sync.konductor.io/q"))

    def served(self):
        permit, a_job, a_pod = (self.world.api.get(NS, plural, "next") for plural in ("permits", "jobs", "pods"))
        return [phase(permit) == "Granted", not a_job["spec"]["suspend"], "schedulingGates" not in a_pod["spec"]]

    def until_served(self):
        wait_for(lambda: f"all are served: {self.served()}", lambda: all(self.served()), 120, every=0.5)


@pytest.fixture
def provider(world, store):
    with contextlib.ExitStack() as stack:
        yield Provider(stack, world, store)


def until_halted(*programs):
    for one in programs:
        wait_for(lambda one=one: f"it halts: {one.lines[-5:]}", lambda one=one: one.port and one.metrics()["konductor_etcd_restored"], 90, every=0.5)
        assert (one.probe("/healthz")[0], one.probe("/readyz")[0]) == (200, 503)
        one.says("error", "etcd was restored", "longest TTL")


def resume(world, *programs):
    """Types the commands that the programs name, and starts them again as Kubernetes would."""
    for command in {re.search("`kubectl (.*)`", one.probe("/readyz")[1])[1] for one in programs}:
        world.kubectl(*shlex.split(command))
    for one in programs:
        assert one.process.wait(30) == 0
        one.start(ready=False)


@pytest.mark.parametrize("store", [stores.LARGE_VERSIONS, stores.KINE])
def test_all_replicas_halt_until_an_administrator_acts(provider):
    world = provider.world
    elected = [provider.start(*words, *ELECTED) for words in (*PROGRAMS, ())]
    unelected = provider.start()
    provider.back_up()
    provider.write(300)
    wait_for("an outage is no restore", lambda: all(one.is_ready() for one in (*elected, unelected)), 120, every=0.5)
    with Command(world, NS, "q", "--wait", script="sleep 3; echo > $D/began; exec sleep 1000") as forgotten:
        forgotten.wait_for("began", timeout=60)
        provider.restore()
        forgotten.end(125)
    provider.ask()
    until_halted(*elected, unelected)

    provider.write(600)  # the versions catch up
    for one, how in ((elected[0], signal.SIGTERM), (elected[3], signal.SIGKILL)):
        one.kill(how)
        one.start(ready=False)
    until_halted(*elected, unelected)
    why = world.kondctl("why", "semaphore/q", "-n", NS, env={"KONDUCTOR_OPERATOR_NAMESPACE": NS})
    print(why.stdout)
    assert "etcd was restored" in " ".join(why.stdout.split()), why
    assert not any(provider.served())
    assert len(provider.quota.claims()) == 1

    resume(world, *elected)
    provider.until_served()


@pytest.mark.parametrize("store", [stores.ETCD])
def test_only_the_operator_halts_after_the_documented_bump(provider):
    operator, *others = (provider.start(*words, *ELECTED) for words in PROGRAMS)
    provider.back_up()
    provider.ask()
    provider.until_served()
    provider.restore("--bump-revision=1000000000", "--mark-compacted")
    provider.ask()
    until_halted(operator)
    wait_for("the Job and the Pod have asked", lambda: len(provider.quota.claims()) == 3, 120, every=0.5)
    assert not any(provider.served())
    resume(provider.world, operator)
    provider.until_served()
    assert not any(one.metrics()["konductor_etcd_restored"] for one in others)


@pytest.mark.parametrize("store", [stores.LARGE_VERSIONS])
def test_holders_keep_their_claims_when_all_keys_move_to_an_empty_etcd(provider):
    quota = provider.quota
    programs = [provider.start(*words, *ELECTED) for words in PROGRAMS]
    paused, _ = (Primitive(provider.world, NS, RATE_LIMIT, name).create(limit=limit) for name, limit in (("a", 0), ("b", 1)))
    with (quota.run("holder", "--permits=3", "--ttl=5m") as holder,
          paused.run("reserver", "--with=ratelimit/b", "--wait", script="true") as reserver):
        reserver.says("paused")
        token = int(variables(holder)["KONDUCTOR_TOKEN"])
        with quota.run("waiter", "--permits=3", "--ttl=5m", "--wait") as waiter:
            waiter.says("waiting")
            provider.ask()
            wait_for("all have asked", lambda: len(quota.claims()) == 5)
            provider.move_keys()
            until_halted(*programs)
            resume(provider.world, *programs)
            wait_for("the ledger is rebased", lambda: len(quota.get()["status"]["ledger"]["seen"]) < 19, 60)
            assert [one["spec"]["holder"] for one in quota.claims() if phase(one) == "Granted"] == ["holder"]
            end_with(holder, 0)
            assert int(variables(waiter)["KONDUCTOR_TOKEN"]) > token
            assert not any(provider.served())
            end_with(waiter, 0)
        paused.edit(limit=1000)
        reserver.end(0)
    provider.until_served()
