"""The programs of the cluster: found, or installed or built once."""

import ctypes
import hashlib
import os
import platform
import re
import shlex
import shutil
import signal
import subprocess
import tempfile
import time
from pathlib import Path

import conda_forge
from base import HERE, PACKAGING, Failure, ending, last_lines, lock, say, stage, xdg

SETUP = PACKAGING / "setup"
BUILD_LOCK_SECONDS = 3600

# program: (what it belongs to, Go package)
PROGRAMS = {
    "etcd": ("etcd", "go.etcd.io/etcd/server/v3"),
    "etcdctl": ("etcd", "go.etcd.io/etcd/etcdctl/v3"),
    "kube-apiserver": ("kubernetes", "k8s.io/kubernetes/cmd/kube-apiserver"),
    "kube-controller-manager": ("kubernetes", "k8s.io/kubernetes/cmd/kube-controller-manager"),
    "kubectl": ("kubernetes", "k8s.io/kubernetes/cmd/kubectl"),
}

# Built only when a node is asked for.
NODE_PROGRAMS = {
    "kube-scheduler": ("kubernetes", "k8s.io/kubernetes/cmd/kube-scheduler"),
    "kubelet": ("kubernetes", "k8s.io/kubernetes/cmd/kubelet"),
    "kube-proxy": ("kubernetes", "k8s.io/kubernetes/cmd/kube-proxy"),
}


def version(folder):
    """The pinned version of what is built in a folder below tools/; the go.mod files are the one place where it stands."""
    module = "go.etcd.io/etcd/server/v3" if folder == "etcd" else "k8s.io/kubernetes"
    text = (HERE / "tools" / folder / "go.mod").read_text()
    return re.search(rf"^(?:require)?\s+{re.escape(module)} (v\S+)$", text, re.M).group(1)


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
    flags = ["-s", "-w"]
    if folder != "etcd":
        full = version(folder)
        major, minor = full.lstrip("v").split(".")[:2]
        for package in ("k8s.io/component-base/version", "k8s.io/client-go/pkg/version"):
            for name, value in (("gitVersion", full), ("gitMajor", major), ("gitMinor", minor)):
                flags.append(f"-X {package}.{name}={value}")
    return " ".join(flags)


def cache_folder(kubernetes):
    """Keyed by what makes the programs what they are: the versions that we require and replace, and the flags.

    The other modules follow from those, so a program that is added to tools.go, and its go.sum, rebuild nothing.
    """
    digest = hashlib.sha256()
    for folder in (kubernetes, "etcd"):
        lines = (HERE / "tools" / folder / "go.mod").read_text().splitlines()
        ours = [line for line in lines if not line.endswith("// indirect") and not line.startswith("//")]
        digest.update("\n".join([*ours, link_flags(folder)]).encode())
    release = f"conda-{packaged}" if (packaged := conda_forge.version_for(kubernetes)) else version(kubernetes)
    key = f"kubernetes-{release}-etcd-{version('etcd')}-{platform.machine()}-{digest.hexdigest()[:8]}"
    return xdg("XDG_CACHE_HOME", ".cache") / "konductor" / "cluster" / key


def runnable(path):
    return path.is_file() and os.access(path, os.X_OK)


def programs_folder(minor="", node=False, etcd=True):
    """The folder with all programs: the user's, or one in the cache, built first if need be. `minor`: see kubernetes_folder()."""
    wanted = {name: source for name, source in {**PROGRAMS, **(NODE_PROGRAMS if node else {})}.items() if etcd or source[0] != "etcd"}
    given = os.environ.get("KUBEBUILDER_ASSETS", "")
    if given:
        folder = Path(given).absolute()
        absent = [name for name in wanted if not runnable(folder / name)]
        if absent:
            raise Failure(
                f"KUBEBUILDER_ASSETS={given} lacks {', '.join(absent)}.\n"
                "Put what is missing there, or unset KUBEBUILDER_ASSETS: then everything is installed or built, once."
            )
        return folder
    kubernetes = kubernetes_folder(minor)
    cache = cache_folder(kubernetes)
    folder = cache / "bin"
    if not all(runnable(folder / name) for name in wanted):
        folder.mkdir(parents=True, exist_ok=True)
        with open(cache / "lock", "w") as lock_file:
            lock(lock_file.fileno(), f"another build of {folder} is under way", BUILD_LOCK_SECONDS)
            build(cache, kubernetes, wanted, lock_file.fileno())
    return folder


def must_compile_kubernetes(minor=""):
    kubernetes = kubernetes_folder(minor)
    is_given = os.environ.get("KUBEBUILDER_ASSETS") or conda_forge.version_for(kubernetes)
    return not is_given and not runnable(cache_folder(kubernetes) / "bin/kube-apiserver")


def find_go(what):
    """The path of `go`, to build `what` with."""
    found = subprocess.run([SETUP, "--print-go"], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    if found.returncode != 0:
        raise Failure(f"no Go to build {what} with.\n{found.stderr.strip()}")
    return found.stdout.strip()


def go_environment():
    """This process's environment, without variables that choose another target or another Go."""
    # A compiler lives for seconds: all of Kubernetes takes a third less time if it collects no garbage while memory lasts.
    share = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") // ((os.cpu_count() or 1) + 2)
    collecting = {"GOGC": "off", "GOMEMLIMIT": str(min(share, 2 << 30))}
    kept = {key: value for key, value in os.environ.items() if key not in ("GOOS", "GOARCH", "GOEXPERIMENT")}
    flags = "-mod=readonly -gcflags=all=-dwarf=false"  # the linker drops what debuggers need, so the compiler need not write it
    return {**collecting, **kept, "CGO_ENABLED": "0", "GOFLAGS": flags, "GOTOOLCHAIN": "local", "GOWORK": "off"}


def build(cache, kubernetes, wanted, lock_fd):
    """Builds what is absent. What was compiled stays in Go's cache, so a build that is cut off goes on later."""
    for left_over in cache.glob("partial-*"):  # of a build that was killed: we hold the lock
        shutil.rmtree(left_over)
    packaged = {name: cache / "bin" / name for name, (module, _) in {**PROGRAMS, **NODE_PROGRAMS}.items() if module == "kubernetes"}
    if conda_forge.version_for(kubernetes) and not all(map(runnable, packaged.values())):
        with stage("installing Kubernetes from conda-forge"):
            conda_forge.install(kubernetes, cache / "conda", packaged)
    absent = [name for name in wanted if not runnable(cache / "bin" / name)]
    if not absent:
        return
    go = find_go("the cluster's programs")
    cost = "about 10 minutes on two cores, 4 GB of disk for Go's caches" if "kube-apiserver" in absent else "about a minute on two cores"
    say(f"building {', '.join(absent)} into {cache / 'bin'}: once, {cost}")
    with tempfile.TemporaryDirectory(prefix="partial-", dir=cache) as partial:
        for module, folder in (("etcd", "etcd"), ("kubernetes", kubernetes)):
            names = [name for name in absent if wanted[name][0] == module]
            if names:
                with stage(f"building {folder}"):
                    build_all(go, folder, [wanted[name][1] for name in names], Path(partial), lock_fd)
            for name in names:
                os.replace(Path(partial, written_as(wanted[name][1])), cache / "bin" / name)


def written_as(package):
    """How Go names the program of a package: by its folder, not by the major version behind it."""
    return re.sub(r"/v\d+$", "", package).rsplit("/", 1)[-1]


def build_all(go, folder, packages, partial, lock_fd):
    """One command for all programs of a module: it links one while it compiles the others."""
    command = [go, "build", "-v", "-buildvcs=false", "-trimpath", "-ldflags", link_flags(folder), "-o", f"{partial}/", *packages]
    log_path = partial / "log"
    for attempt in range(1, 4):
        with open(log_path, "wb") as log:
            process = subprocess.Popen(
                command, cwd=HERE / "tools" / folder, env=go_environment(), stdin=subprocess.DEVNULL,
                stdout=log, stderr=log, pass_fds=[lock_fd], preexec_fn=interrupt_with_parent,
            )
            status = wait_telling(process, folder, log_path)
        if status == 0:
            return
        text = log_path.read_text(errors="replace")
        if attempt == 3 or not re.search(r"dial tcp|i/o timeout|reading https?:|TLS handshake|connection reset", text):
            break
        say(f"downloading failed (attempt {attempt} of 3), trying again in {5 * attempt} s")
        time.sleep(5 * attempt)
    raise Failure(
        f"building {folder} failed: {shlex.join(map(str, command))} in {HERE / 'tools' / folder} ended {ending(status)}.\n"
        f"{last_lines(text)}\nWhat was built so far is kept; run the same command again when the cause is gone."
    )


def interrupt_with_parent():
    """In the child: a build must not go on for minutes after this script was killed."""
    ctypes.CDLL(None).prctl(1, signal.SIGINT)  # PR_SET_PDEATHSIG


def wait_telling(process, folder, log_path):
    """Go names each package that it has compiled in its log."""
    start = time.monotonic()
    try:
        while True:
            try:
                return process.wait(timeout=20)
            except subprocess.TimeoutExpired:
                packages = log_path.read_bytes().count(b"\n")
                say(f"  still building {folder}: {time.monotonic() - start:.0f} s, {packages} packages so far")
    except BaseException:
        process.send_signal(signal.SIGINT)
        process.wait()
        raise
