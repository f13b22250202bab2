"""The programs of other projects, built once. tools/NAME/go.mod pins a project, and its `tool` lines name the programs."""
from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

from base import Failure, cached, last_lines
from go_program import find_go, go_environment, go_programs

TOOLS = Path(__file__).resolve().parent / "tools"
# These compile faster without the optimizer. No benchmark measures them.
UNOPTIMIZED = ("tekton", "argocd", "velero", "spark", "trainer", "keda")
# A Go module has no symbolic links. By the name in tools/: the module, a link that it needs, and the link's target.
LOST_LINKS = {"argo": ("github.com/argoproj/argo-workflows/v4", "workflow/executor/osspecific/signal_linux.go", "signal_darwin.go")}


def folder_of(name: str) -> Path:
    """The folder with the programs of tools/NAME. Builds them if need be."""
    flags = ["-gcflags=all=-N -l -dwarf=false"] if name in UNOPTIMIZED else []
    if name in LOST_LINKS:
        restored = cached(f"go/{name}-source", (TOOLS / name / "go.mod").read_text(), lambda folder: restore_link(name, folder))
        flags.append(f"-modfile={restored}/go.mod")
    return go_programs(TOOLS / name, ["tool"], flags)


def restore_link(name: str, folder: Path) -> None:
    """Copies the module into the folder and adds its link. Beside it, writes a go.mod that takes this copy."""
    module, link, target = LOST_LINKS[name]
    copy = shutil.copytree(source_of(name, module), folder / "source")
    (copy / link).parent.chmod(0o755)
    (copy / link).symlink_to(target)
    shutil.copyfile(TOOLS / name / "go.sum", folder / "go.sum")
    (folder / "go.mod").write_text(f'{(TOOLS / name / "go.mod").read_text()}\nreplace {module} => "{copy}"\n')


def source_of(name: str, module: str) -> Path:
    """The sources of a module that tools/NAME requires, in Go's cache: they have the CRDs and the other manifests."""
    go = find_go(name)
    for command in (["mod", "download", module], ["list", "-m", "-f", "{{.Dir}}", module]):
        done = subprocess.run([go, *command], cwd=TOOLS / name, env=go_environment(), capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Failure(f"go {' '.join(command)} in {TOOLS / name} failed.\n{last_lines(done.stderr)}")
    return Path(done.stdout.strip())


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        print(folder_of(argument))
