"""Kubernetes and Helm from conda-forge, on a machine that has micromamba, mamba or conda. They come in seconds, and a build takes minutes."""

import functools
import os
import shutil
import subprocess
from pathlib import Path

from base import PACKAGING, Failure, last_lines

# By the folder whose go.mod builds the same programs. conda-forge has no Kubernetes from 1.35 on. Its etcd is 3.4, with which
# the API server behaves otherwise than in production, so only the demo uses it.
VERSIONS = {"kubernetes": "1.34.3", "kubernetes-1.31": "1.31.4", "helm3": "3.19.0", "helm4": "4.2.0", "etcd": "3.4.16"}
PACKAGES = {"helm3": ["kubernetes-helm"], "helm4": ["kubernetes-helm"], "etcd": ["etcd"]}


@functools.cache
def installer() -> str:
    """Empty if there is none."""
    return subprocess.run([PACKAGING / "setup", "--print-conda"], check=False, stdout=subprocess.PIPE, text=True).stdout.strip()


def version_for(folder: str) -> str | None:
    """The version that conda-forge gives in place of this folder's build, or None if the programs are built from source."""
    if os.environ.get("KONDUCTOR_FROM_SOURCE") or not installer():
        return None
    return VERSIONS.get(folder)


def install(folder: str, prefix: Path, links: dict[str, Path]) -> None:
    """Installs this folder's packages in `prefix`. Then it makes each of `links` lead to the program of that name."""
    names = PACKAGES.get(folder, ["kubernetes-server", "kubernetes-node", "kubernetes-client"])
    packages = [f"{name}={VERSIONS[folder]}" for name in names]
    shutil.rmtree(prefix, ignore_errors=True)  # of an installation that was killed
    done = subprocess.run([installer(), "create", "--yes", "--prefix", prefix, "--override-channels", "--channel", "conda-forge", *packages],
                          check=False, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode != 0:
        raise Failure(f"{installer()} cannot install {' '.join(packages)}:\n{last_lines(done.stdout)}\n"
                      "Set KONDUCTOR_FROM_SOURCE=1 to build the programs from source instead.")
    for name, link in links.items():
        link.unlink(missing_ok=True)
        link.symlink_to(prefix / "bin" / name)
