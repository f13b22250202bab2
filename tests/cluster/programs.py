"""The programs of the cluster: found, or installed or built once."""

import os
import re
import subprocess
from pathlib import Path

from base import HERE, Failure, cache_entry
from go_program import SETUP, go_programs, is_packaged, packaged

ETCD = {"etcd": "go.etcd.io/etcd/server/v3", "etcdctl": "go.etcd.io/etcd/etcdctl/v3"}  # the Go package of each program
CONTROL_PLANE = ("kube-apiserver", "kube-controller-manager", "kubectl")
NODE = ("kube-scheduler", "kubelet", "kube-proxy")


def version(folder):
    """The version of Kubernetes that is built in a folder below tools/."""
    text = (HERE / "tools" / folder / "go.mod").read_text()
    return re.search(r"^(?:require)?\s+k8s\.io/kubernetes (v\S+)$", text, re.M).group(1)


def kubernetes_folder(minor=""):
    """The folder below tools/ for a release such as 1.37. Without one it is the release that the tests use."""
    if not minor:
        return "kubernetes"
    folders = {version(folder.name)[1:].rpartition(".")[0]: folder.name for folder in (HERE / "tools").glob("kubernetes*")}
    if minor not in folders:
        raise Failure(f"there is no Kubernetes {minor!r} in {HERE / 'tools'}. Choose one of {', '.join(sorted(folders))}.")
    return folders[minor]


def link_flags(folder):
    """Kubernetes' own build sets its version at link time; without it, everything reports v0.0.0."""
    full = version(folder)
    major, minor = full.lstrip("v").split(".")[:2]
    return " ".join(f"-X {package}.{name}={value}" for package in ("k8s.io/component-base/version", "k8s.io/client-go/pkg/version")
                    for name, value in (("gitVersion", full), ("gitMajor", major), ("gitMinor", minor)))


def links_folder(minor=""):
    """The folder with a link to each program, keyed by the files that pin their versions."""
    kubernetes = kubernetes_folder(minor)
    name, pins = (f"{kubernetes}-conda", SETUP) if is_packaged(kubernetes) else (kubernetes, HERE / "tools" / kubernetes / "go.mod")
    return cache_entry(f"cluster/{name}", pins.read_text() + (HERE / "tools/etcd/go.mod").read_text())


def runnable(path):
    return path.is_file() and os.access(path, os.X_OK)


def provide(names, kubernetes):
    """The paths of the programs of ETCD, CONTROL_PLANE or NODE."""
    if names is ETCD:
        built = go_programs(HERE / "tools/etcd", list(ETCD.values()))
        return [built / "server", built / "etcdctl"]
    if is_packaged(kubernetes):
        built = packaged(kubernetes)
    else:
        packages = [f"k8s.io/kubernetes/cmd/{name}" for name in names]
        built = go_programs(HERE / "tools" / kubernetes, packages, [f"-ldflags=-s -w {link_flags(kubernetes)}"])
    return [built / name for name in names]


def programs_folder(minor="", node=False, etcd=True):
    """The folder with all programs: the user's, or one in the cache, filled first if need be. `minor`: see kubernetes_folder()."""
    groups = [CONTROL_PLANE, *([NODE] if node else []), *([ETCD] if etcd else [])]
    if given := os.environ.get("KUBEBUILDER_ASSETS"):
        folder = Path(given).absolute()
        if absent := [name for names in groups for name in names if not runnable(folder / name)]:
            raise Failure(
                f"KUBEBUILDER_ASSETS={given} lacks {', '.join(absent)}.\n"
                "Put what is missing there, or unset KUBEBUILDER_ASSETS: then everything is installed or built, once."
            )
        return folder
    folder = links_folder(minor)
    folder.mkdir(parents=True, exist_ok=True)
    for names in groups:
        if not all(runnable(folder / name) for name in names):
            for name, program in zip(names, provide(names, kubernetes_folder(minor)), strict=True):
                subprocess.run(["ln", "-sf", program, folder / name], check=True)  # atomic, so it needs no lock
    return folder


def must_compile_kubernetes(minor=""):
    is_given = os.environ.get("KUBEBUILDER_ASSETS") or is_packaged(kubernetes_folder(minor))
    return not is_given and not runnable(links_folder(minor) / "kube-apiserver")
