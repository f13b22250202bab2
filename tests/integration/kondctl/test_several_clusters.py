"""docs/commands.md: workers of several clusters share a Semaphore of the hub, which is the cluster of `world`."""
import sys
import uuid

import pytest
from harness.command import Command
from harness.credentials import Kubeconfig, until_access
from harness.guards import guarded
from harness.kinds import SEMAPHORE
from harness.pods import pod
from harness.primitive import Primitive
from harness.python_sdk import SOURCE
from harness.tcp_proxy import proxy_to
from harness.world import BUILD, Api

UNSET = "unset POD_NAME, POD_NAMESPACE and POD_UID"


def account_on_hub(world, ns, server=None):
    """The kubeconfig of one cluster's workers."""
    world.kubectl("create", "serviceaccount", "workers", "-n", ns)
    world.kubectl("create", "rolebinding", "workers", "-n", ns, "--clusterrole=konductor-user", f"--serviceaccount={ns}:workers")
    until_access(world, ns, f"system:serviceaccount:{ns}:workers", "create", "permits.sync.konductor.io")
    config = Kubeconfig(world)
    config.cluster["server"] = server or config.cluster["server"]
    file = config.with_token(world.kubectl("create", "token", "workers", "-n", ns).stdout.strip())
    world.run("kubectl", "--kubeconfig", str(file), "config", "set-context", "--current", "--namespace", ns)
    return file


@pytest.fixture
def quota(world, ns, operator):
    Primitive(world, ns, SEMAPHORE).create(permits=1, allowedNamespaces={"from": "All"}, fairness="Namespace")
    return f"{ns}/q"


@pytest.mark.waits
def test_work_stops_before_the_other_cluster_begins_if_the_link_is_cut(world, quota):
    folder = world.dir / "east"
    with world.another_cluster(folder, timeout=180), world.namespace() as east, world.namespace() as west, proxy_to(world.api.host.port) as link:
        from_east, from_west = account_on_hub(world, east, link.url), account_on_hub(world, west)
        own = Api(folder / "kubeconfig")
        own.create("default", "serviceaccounts", {"metadata": {"name": "worker"}})
        uid = own.create("default", "pods", pod("worker", serviceAccountName="worker"))["metadata"]["uid"]
        inside = {"POD_NAME": "worker", "POD_NAMESPACE": "default", "POD_UID": uid, "KUBECONFIG": str(folder / "kubeconfig")}
        assert UNSET in world.kondctl("semaphore", "run", quota, "--", "true", kubeconfig=from_east, env=inside).stderr

        unset = ("env", "-u", "POD_NAME", "-u", "POD_NAMESPACE", "-u", "POD_UID")
        work = "trap '' TERM; kubectl get pod worker -o name > $D/own; while :; do date +%s.%N >> $D/times; sleep 0.05; done"
        with Command(world, east, quota, "--wait", "--ttl", "6s", script=work, kubeconfig=from_east, env=inside, prefix=unset) as first:
            first.wait_for("times")
            assert first.text("own") == "pod/worker\n", "the command talks to its own cluster"
            assert ["pod" in one["spec"] for one in world.api.list(east, "permits")] == [False]
            with Command(world, west, quota, "--wait", script="date +%s.%N > $D/times", kubeconfig=from_west) as rival:
                rival.says("waiting for")
                assert first.process.poll() is None
                link.refuses = True
                link.cut()
                rival.end(0)
                first.end(125)
                assert float(first.text("times").split()[-1]) < float(rival.text("times"))
        with Command(world, east, quota, "--wait", script="true", kubeconfig=from_east) as again:
            again.says("trying again")
            link.refuses = False
            again.end(0)


def test_says_to_unset_the_variables_of_a_pod_that_the_hub_lacks(world, quota):
    def inside(ns):
        return {"POD_NAME": "runner", "POD_NAMESPACE": ns, "POD_UID": str(uuid.uuid4())}

    def refusal(ns, kubeconfig, name=quota):
        done = world.kondctl("semaphore", "run", name, "--", "sleep", "20", kubeconfig=kubeconfig, env=inside(ns))
        print(done.stderr)
        assert done.returncode != 0 and UNSET in done.stderr, done
        return done.stderr

    with world.namespace() as east:
        account = account_on_hub(world, east)
        assert "rolebinding" not in refusal("ci", account).lower()
        refusal("ci", world.kubeconfig, "q")
        refusal("ci", world.kubeconfig)
        refusal(east, account)
        with guarded(world):
            assert "names Pod runner" in refusal(east, account)
            world.kondctl("semaphore", "run", quota, "--wait", "--", "true", kubeconfig=account, check=True)

        env = {"KUBECONFIG": str(account), "KONDCTL": str(BUILD / "bin/kondctl"), "KONDUCTOR_PLUGIN_DIR": str(world.plugins), "PYTHONPATH": str(SOURCE)}
        program = (sys.executable, "-c", f"import kondctl\nwith kondctl.semaphore({quota!r}): pass")
        raised = world.run(*program, env=env | inside("ci"), check=False).stderr.splitlines()[-1]
        assert "Refused" in raised and UNSET in raised
        world.run(*program, env=env)
