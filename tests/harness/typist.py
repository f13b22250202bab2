"""Types the commands of the manual's pages for administrators."""
import os
import re
import shlex
import tempfile
from pathlib import Path

from harness.helm import Helm
from harness.pages import commands_of
from harness.world import ROOT, World


def commands_below(page: str, heading: str) -> list[str]:
    """Up to the next heading with two hashes."""
    section, = re.findall(rf"(?ms)^##? {re.escape(heading)}\n(.*?)(?=^## |\Z)", (ROOT / "docs" / page).read_text())
    return commands_of(section)


class Typist:
    """Works in the repository. A variable that one command sets is there for the next."""

    def __init__(self, world: World, kubeconfig: Path | str) -> None:
        self.world, self.home = world, Path(tempfile.mkdtemp(dir=world.dir))
        self.environment = {"KUBECONFIG": str(kubeconfig), "PATH": f"{self.home}:{os.environ['PATH']}"}
        (self.home / "variables").touch()

    def installs_helm(self, version: int) -> None:
        (self.home / "helm").symlink_to(Helm(self.world, version).program)

    def types(self, *commands: str) -> str:
        variables = shlex.quote(str(self.home / "variables"))
        script = "\n".join(["set -aeo pipefail", f". {variables}", f"cd {shlex.quote(str(ROOT))}", *commands, f"export -p >{variables}"])
        return self.world.run("bash", "-c", script, env=self.environment, timeout=300).stdout
