"""The cluster has a kind for which kondctl has no plugin."""
import json

import pytest
from harness.browser import dashboard
from harness.credentials import allow, user
from harness.jobs import job
from harness.plugin_dirs import folder, put
from harness.replicas import holder
from harness.scenes import elected, scene_in
from harness.world import BUILD, wait_for

PREFIX = "sync.konductor.io/"
CRDS = "budgets.finance.example.com", "expenses.finance.example.com"
LACK = "this kondctl lacks the plugin budget 1.0.0 for the cluster's Budget (finance.example.com)"


@pytest.fixture(scope="module")
def plugins(cluster):
    cluster.new_dir()
    path = folder(cluster, "with-budget")
    put(BUILD / "tests/plugins/finance/budget.so", path)
    cluster.apply_manifests(path)
    wait_for("discovery has it", lambda: "budgets" in cluster.kubectl("api-resources", "--api-group=finance.example.com").stdout)
    yield path
    cluster.kubectl("delete", "crd", *CRDS)
    cluster.apply_manifests()


@pytest.fixture
def scene(plugins, world):
    with scene_in(world) as made:
        yield made


def test_why_does_not_blame_a_correct_job(scene, world, plugins):
    scene.create(job("label", {PREFIX + "budget": "b"}), job("typo", {PREFIX + "budgte": "b"}),
                 job("list", {PREFIX + "wait": "true"}, {PREFIX + "for": "semaphore/q, budget.finance.example.com/b=2"}))
    for name in ("label", "list"):
        assert "edit" not in scene.why(f"job/{name}", "PluginMissing").says(LACK).text
    assert {"job/label", "job/list"} <= scene.waiting().keys()
    with world.operator("jobs", plugin_dir=plugins):
        # No operator runs, and `konductor jobs` says that only after 30 s.
        wait_for("it quotes the controller", lambda: "`konductor jobs` says: " in scene.why("job/label", "PluginMissing").text, 60)
        scene.why("job/typo", "InvalidRequest")


def test_lists_and_commands_name_the_plugin(scene, world):
    assert LACK in scene.kondctl("top", "--once").stdout and LACK in scene.kondctl("status", "--waiting").stderr
    done = scene.kondctl("status", "-o", "json")
    assert LACK in done.stderr and json.loads(done.stdout)
    with dashboard(world, "-n", scene.ns) as served:
        assert LACK in served.get("state")["hidden"]
    for line in ("budget run b -- true", "status budgets", "why budget/b", "explain budget.spec", "semaphore run q --with budget/b=2 -- true"):
        done = world.kondctl("-n", scene.ns, *line.split())
        assert done.returncode == 2 and LACK in done.stderr, done
    assert LACK in scene.kondctl("gate", "wait", "--for", "budget/b", "--timeout", "1s", expect=124).stderr
    assert "there is no kind" in scene.kondctl("budgte", "list", expect=2).stderr
    assert "lacks" not in scene.kondctl("semaphore", "list").stderr


def test_a_wait_does_not_end_because_a_plugin_is_missing(world, ns, plugins):
    fewer = folder(world, "without-once")
    (fewer / "once.so").unlink()
    with world.operator(plugin_dir=plugins):
        world.kondctl("once", "create", "schema", "-n", ns, check=True)
        world.api.request("POST", f"/apis/finance.example.com/v1/namespaces/{ns}/budgets",
                          {"apiVersion": "finance.example.com/v1", "kind": "Budget", "metadata": {"name": "b"}, "spec": {"total": 1}})
        world.kubectl("wait", "--for=jsonpath={.status.observedGeneration}=1", "once/schema", "budget/b", "-n", ns)
    for awaited in ("once/schema", "budget/b"):
        done = world.run(str(BUILD / "bin/kondctl"), "--plugin-dir", str(fewer), "--kubeconfig", str(world.kubeconfig), "-n", ns,
                         "gate", "wait", "--for", awaited, "--timeout=2s", check=False)
        assert done.returncode != 0 and "this kondctl lacks its plugin. Install it" in done.stderr, done


def test_a_user_who_may_read_no_crd_gets_the_name_from_the_operator(scene, world, plugins):
    name = f"ann-{scene.ns}"
    allow(world, scene.ns, name, {"verb": "get", "resource": "leases.coordination.k8s.io"})
    kubeconfig = user(world, name)
    said = lambda: scene.kondctl("budget", "list", expect=2, kubeconfig=kubeconfig).stderr
    assert "lacks the plugin for the cluster's Budget (finance.example.com); ask the cluster's administrator" in said()
    with world.operator(*elected(scene.ns), plugin_dir=plugins):
        wait_for("the operator leads", lambda: holder(world, scene.ns))
        assert LACK in said()
