"""Helm 3 and Helm 4, as programs that tests run."""
import subprocess
from pathlib import Path

from go_program import go_program

from harness.manifests import objects
from harness.world import ROOT, World

SYSTEM = "konductor-system"
# Without it Helm assumes the Kubernetes that it was built for, and this build names none.
KUBERNETES = "--kube-version=1.34"
KEPT = "helm.sh/resource-policy"


class Helm:
    """One of the two programs."""

    def __init__(self, world: World, version: int) -> None:
        self.world, self.version = world, version
        self.program = str(go_program(ROOT / f"tests/integration/helm{version}"))

    def __call__(self, *arguments: str, kubeconfig: str = "/dev/null", check: bool = True) -> subprocess.CompletedProcess:
        home = {f"HELM_{name}_HOME": str(self.world.dir / "helm") for name in ("CACHE", "CONFIG", "DATA")}
        return self.world.run(self.program, *arguments, check=check, env={"KUBECONFIG": kubeconfig, **home}, timeout=120)

    def template(self, chart: Path, *flags: str, namespace: str = SYSTEM) -> str:
        return self("template", "any-name", str(chart), "--namespace", namespace, "--no-hooks", KUBERNETES, *flags).stdout

    def objects(self, chart: Path, *flags: str) -> dict[tuple[str, str], dict]:
        """Those of the template, without the annotation that Helm alone reads."""
        found = objects(self.world, self.template(chart, *flags))
        for one in found.values():
            annotations = one["metadata"].get("annotations", {})
            if annotations.pop(KEPT, None) and not annotations:
                del one["metadata"]["annotations"]
        return found


def helms(world: World) -> list[Helm]:
    return [Helm(world, version) for version in (3, 4)]
