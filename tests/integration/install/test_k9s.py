"""packaging/k9s.yaml, run as k9s runs it."""
import re

import yaml
from harness.kinds import semaphore
from harness.manifests import MANIFESTS
from harness.world import ROOT, World

PLUGIN, = yaml.safe_load((ROOT / "packaging/k9s.yaml").read_text())["plugins"].values()


def press_the_key(world: World, ns: str, plural: str, group: str, name: str) -> str:
    """k9s replaces the variables that it knows in each argument, and starts no shell."""
    context = yaml.safe_load(world.kubeconfig.read_text())["current-context"]
    known = {"KUBECONFIG": f"{world.dir}/missing:{world.kubeconfig}", "CONTEXT": context, "NAMESPACE": ns,
             "RESOURCE_NAME": plural, "RESOURCE_GROUP": group, "NAME": name}
    arguments = [re.sub(r"\$([\w-]+)", lambda found: known[found[1]], argument) for argument in PLUGIN["args"]]
    done = world.run(PLUGIN["command"], *arguments, input="\n", env={"KONDUCTOR_PLUGIN_DIR": str(world.plugins)})
    assert done.stdout.endswith("Press Enter to go back to k9s. "), done
    return done.stdout + done.stderr


def test_the_key_asks_why_about_the_selected_object(world: World, ns: str) -> None:
    world.api.create(ns, "semaphores", semaphore("db", 2))
    assert press_the_key(world, ns, "semaphores", "sync.konductor.io", "db").startswith("semaphore db")
    assert re.search(rf"there is no pod .web-0. in namespace {ns}", press_the_key(world, ns, "pods", "", "web-0"))


def test_a_name_is_no_shell_text(world: World, ns: str) -> None:
    assert "$(echo a)" in press_the_key(world, ns, "pods", "", "$(echo a)")


def test_the_key_works_on_all_kinds_and_types_of_workloads() -> None:
    kinds = re.findall(r"^ +plural: (\w+)$", (MANIFESTS / "konductor.yaml").read_text(), re.MULTILINE)
    workloads = [row["resource"].rpartition("/")[2] for row in yaml.safe_load((ROOT / "jobs/workloads/workload_types.yaml").read_text())]
    assert kinds and {*kinds, *workloads} - {"historychunks"} <= {*PLUGIN["scopes"]}
