"""The commands of CHANGELOG.md that find the objects which release 0.8.0 treats differently."""
import re
import textwrap

from harness.gates import a_job, end_pods, gate, shown
from harness.world import ROOT, World


def found_by_command_with(word: str, world: World, ns: str) -> list[str]:
    section = (ROOT / "CHANGELOG.md").read_text().partition("\n## 0.8.0\n")[2].partition("\n## ")[0]
    command, = (block for block in re.findall(r"^ *```\n(.*?)\n *```$", section, re.MULTILINE | re.DOTALL) if word in block)
    printed = world.run("bash", "-o", "pipefail", "-c", textwrap.dedent(command), env={"KUBECONFIG": str(world.kubeconfig)}).stdout
    return sorted(line.replace(f"{ns}/", "") for line in printed.splitlines() if f"{ns}/" in line)


def test_gates_with_a_replaced_job_are_found_and_judged_again(world: World) -> None:
    with world.namespace() as ns:
        with world.operator():
            for name, job in (("replaced", "load"), ("current", "other")):
                world.api.create(ns, "gates", gate(name, {"job": job}))
                a_job(world, ns, job)
                end_pods(world, ns, job)
                shown(world, ns, name, phase="Open")
        world.kubectl("delete", "job", "load", "-n", ns)
        a_job(world, ns, "load")
        as_in_0_7_0 = {"type": "Outdated", "status": "True", "reason": "JobReplaced", "message": "", "lastTransitionTime": "2027-01-01T00:00:00Z"}
        world.api.patch(ns, "gates", "replaced", {"status": {"conditions": [as_in_0_7_0]}}, "status")
        assert found_by_command_with("JobReplaced", world, ns) == ["replaced"]
        with world.operator():
            shown(world, ns, "replaced", phase="Waiting")
            shown(world, ns, "current", phase="Open")


def test_waits_without_a_state_are_found_in_gates_and_templates(world: World) -> None:
    def template(annotations: dict[str, str], **container: list[str]) -> dict[str, object]:
        return {"metadata": {"labels": {"app": "a"}, "annotations": annotations},
                "spec": {"containers": [{"name": "c", "image": "none", **container}]}}

    def deployment(name: str, pods: dict[str, object]) -> dict[str, object]:
        return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name},
                "spec": {"replicas": 0, "selector": {"matchLabels": {"app": "a"}}, "template": pods}}

    with world.namespace() as ns:
        world.api.create(ns, "gates", gate("g", {"job": "a"}, {"for": "job/b"}, {"for": "export/x+failOn=Lost"}, {"for": "export/y=Done"},
                                           {"object": {"kind": "Redis", "name": "r"}, "state": "Ready"}, {"object": {"kind": "Note", "name": "n"}}))
        for name, pods in {
            "annotated": template({"sync.konductor.io/after": "job/a@2h, postgresql/db,kafka/k:Ready"}),
            "command": template({}, command=["kondctl", "gate", "wait"], args=["--for", "mongo.example.com/db", "--for=deployment/api"]),
            "shell": template({}, command=["sh", "-c", "kondctl gate wait --for='jobrun/x' --for=export/x=Done; ./serve"]),
        }.items():
            world.api.create(ns, "deployments", deployment(name, pods))
        assert found_by_command_with("$known", world, ns) == [
            "Deployment annotated: postgresql/db", "Deployment command: mongo.example.com/db", "Deployment shell: jobrun/x",
            "Gate g: Redis", "Gate g: export/x+failOn=Lost"]
