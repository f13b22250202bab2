"""What `kondctl check` says of rules on a real API server. The unit tests have the table of its judgements."""
import json

import pytest
from harness.credentials import default_token, user
from harness.gated_pods import gated_pod, pods_account
from harness.imposed import (
    ADMISSION,
    admission_version,
    enforcing,
    imposing,
    printed_policies,
)
from harness.kinds import semaphore
from harness.world import World, wait_for


def rule_lines(world: World, **options) -> str:
    done = world.kondctl("check", "-o", "json", **options)
    assert not done.stderr
    return "\n".join(f"{line['status']} {line['message']}" for line in json.loads(done.stdout)["checks"] if line["name"] == "rules")


def test_check_leads_from_a_new_rule_to_one_that_works(world: World, ns: str) -> None:
    def until_says(text: str) -> None:
        wait_for(lambda: f"check says {text!r}: {rule_lines(world)}", lambda: text in rule_lines(world))

    default_token(world, ns)
    assert rule_lines(world) == ""
    selected = "--selector=app in (mover),!urgent", f"--namespace-selector=kubernetes.io/metadata.name in ({ns},default)"
    rule = printed_policies(world, "--impose=backups", *selected, f"--for=semaphore/{ns}/shared,ratelimit/own", "--key-from=label:repo")
    with enforcing(world, rule + printed_policies(world, "--pod-label")):
        assert rule_lines(world) == ("Failed backups and label konductor.io/pod-gate: no Pod is limited, "
                                     "because the ClusterRole konductor-pods does not exist")
        assert rule_lines(world, kubeconfig=user(world, "stranger")) == ""
        with pods_account(world):
            until_says(f"semaphore {ns}/shared does not exist")
            assert "`konductor pods` is not running" in rule_lines(world)
            world.api.create(ns, "semaphores", semaphore("shared", 1))
            assert "does not allow namespace default," in rule_lines(world)
            world.kubectl("patch", "semaphore/shared", "-n", ns, "--type=merge", "-p", '{"spec":{"allowedNamespaces":{"from":"All"}}}')
            assert world.kondctl("ratelimit", "create", "own", "-n", "default", "--limit=1").returncode == 0
            try:
                with world.operator("pods", "--allow-unconfined", "--leader-elect", "--leader-elect-namespace=konductor-system", log_name="pods.log"):
                    until_says("Passed backups")
                    assert rule_lines(world).splitlines() == [
                        (f"Passed backups: semaphore/{ns}/shared, ratelimit/own, key from label:repo; "
                        "ratelimit own exists in 1 of 2 selected namespaces"),
                        "Passed label konductor.io/pod-gate: it becomes a scheduling gate"]
                    assert "kondctl-check" not in world.kubectl("get", "pods", "-A", "-o", "name").stdout
                    pod = gated_pod("mover", restartPolicy="Never")
                    pod["metadata"]["labels"] = {"app": "mover", "repo": "a"}
                    world.api.create(ns, "pods", pod)
                    assert f"Failed backups: ratelimit own does not exist in namespace {ns}," in rule_lines(world)
            finally:
                world.kubectl("delete", "ratelimit/own", "-n", "default")
                world.kubectl("delete", "--ignore-not-found", "leases.coordination.k8s.io/konductor-pods", "-n", "konductor-system")
            world.kubectl("delete", "mutatingadmissionpolicy/konductor-imposed-backups")
            assert "backups: no Pod is limited, because the MutatingAdmissionPolicy is missing" in rule_lines(world)


@pytest.mark.long
@pytest.mark.alone
def test_check_finds_an_api_server_that_ignores_rules(world: World) -> None:
    flags = world.cluster_dir / "apiserver-flags.json"

    def restart_with(changed: dict[str, str]) -> None:
        flags.write_text(json.dumps(changed))
        world.run(world.cluster, "restart", "apiserver", "--dir", str(world.cluster_dir), timeout=120)

    cases = [({"disable-admission-plugins": "MutatingAdmissionPolicy"}, "does not apply the policy")]
    if admission_version(world) == "v1beta1":  # later releases have no such switches
        gate = {"feature-gates": "MutatingAdmissionPolicy=false"}
        cases += [(gate, "does not apply the policy"), ({**gate, "runtime-config": f"{ADMISSION}/v1beta1=false"}, "does not serve")]
    with pods_account(world), imposing(world, "backups", "--selector=app=mover", "--for=semaphore/a"):
        try:
            for changed, text in cases:
                restart_with(changed)
                wait_for(lambda: rule_lines(world), lambda text=text: f"because the API server {text}" in rule_lines(world))
        finally:
            restart_with({})
