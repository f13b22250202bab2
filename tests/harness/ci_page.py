"""A project that has followed docs/ci.md: its lock, its kubeconfig and its repository."""
import hashlib
import re
import tarfile
from pathlib import Path

from harness.credentials import until_access
from harness.pages import BLOCK
from harness.typist import commands_below
from harness.world import BUILD, ROOT, World, wait_for

PAGE = "ci.md"
GITHUB_ONE, GITHUB_SEVERAL = "Lock one GitHub job", "Lock several GitHub jobs"
GITLAB_ONE, GITLAB_SEVERAL = "Lock one GitLab job", "Lock several GitLab jobs"
# Stands in for deploy, plan and apply. A test steers it by files: NAME.waits, NAME.fails, and `deaf`, which makes it ignore signals.
PROGRAM = """#!/bin/sh
cd '{folder}' || exit
name=${{0##*/}}
trap 'echo "$name got INT" >>log; [ -e deaf ] || exit 130' INT
trap 'echo "$name got TERM" >>log; [ -e deaf ] || exit 143' TERM
echo $$ >pid
echo "$name" >>log
while [ -e "$name.waits" ]; do sleep 0.05; done
[ ! -e "$name.fails" ]
"""


def file_below(heading: str) -> tuple[str, str]:
    """The name and the text of the first block below a heading. Its first line is a comment with the name."""
    _, rest = re.split(rf"(?m)^#+ {re.escape(heading)}\n", (ROOT / "docs" / PAGE).read_text())
    text = BLOCK.search(rest)[2]
    return text.splitlines()[0].removeprefix("# "), text


def pack_release(archive: Path) -> Path:
    """The tested kondctl and its plugin for Leases, where a release's konductor-*.tar.gz has them."""
    with tarfile.open(archive, "w:gz", compresslevel=0, dereference=True) as tar:
        for file in ("bin/kondctl", "lib/konductor/1/lease.so"):
            tar.add(BUILD / file, f"konductor-0.0.0-linux-x86_64/{file}")
    return archive


class Project:
    """The test's namespace takes the place of the page's."""

    def __init__(self, world: World, ns: str, archive: Path) -> None:
        self.world, self.ns = world, ns
        self.repository, self.kubeconfig = world.dir / "repository", world.dir / "lock.kubeconfig"
        self.variables = {"KONDUCTOR_URL": archive.as_uri(), "KONDUCTOR_SHA256": hashlib.sha256(archive.read_bytes()).hexdigest()}
        setup = "Create the lock and a kubeconfig"
        name, manifest = file_below(setup)
        (world.dir / name).write_text(manifest)
        _create_namespace, *commands = commands_below(PAGE, setup)
        self.types(*commands)
        until_access(world, ns, f"system:serviceaccount:{ns}:ci", "create", "leaserequests.sync.konductor.io")
        self.add("GitHub Actions")
        for program in ("deploy", "plan", "apply"):
            (self.repository / program).write_text(PROGRAM.format(folder=world.dir))
            (self.repository / program).chmod(0o755)
        (world.dir / "log").touch()

    def types(self, *commands: str) -> str:
        """As an administrator."""
        script = "\n".join(['cd "$0"', *commands]).replace("ci-locks", self.ns)
        return self.world.run("bash", "-eo", "pipefail", "-c", script, str(self.world.dir), env={"KUBECONFIG": str(self.world.kubeconfig)}).stdout

    def add(self, heading: str) -> Path:
        name, text = file_below(heading)
        file = self.repository / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def flag(self, name: str) -> Path:
        """Creates a file that steers PROGRAM."""
        (self.world.dir / name).touch()
        return self.world.dir / name

    def log(self) -> list[str]:
        return (self.world.dir / "log").read_text().splitlines()

    def claims(self) -> list[dict]:
        return self.world.api.list(self.ns, "leaserequests")

    def until_runs(self, program: str) -> None:
        wait_for(f"{program} runs", lambda: program in self.log(), 60)

    def until_one_waits(self) -> None:
        wait_for("a pipeline waits", lambda: self.world.api.get(self.ns, "leases", "production").get("status", {}).get("waiting") == 1, 60)

    def person(self, verb: str) -> None:
        """Acquires or releases the lock as a user other than the pipelines'."""
        self.world.kondctl("lease", verb, "production", "-n", self.ns, "--holder", "a-person", check=True)
