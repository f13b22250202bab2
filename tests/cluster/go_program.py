"""The programs in Go that tests use. Each is built once into the cache, unless conda-forge has it."""
import functools
import os
import re
import shlex
import signal
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path

from base import (
    PACKAGING,
    Failure,
    cached,
    ending,
    interrupt_with_parent,
    last_lines,
    say,
)

SETUP = PACKAGING / "setup"
# The modules that have a row in the table of packaging/setup. A download takes seconds, and a build takes minutes.
ON_CONDA_FORGE = ("kubernetes", "kubernetes-1.31", "helm3", "helm4", "etcd")
NETWORK_ERROR = r"dial tcp|i/o timeout|reading https?:|TLS handshake|connection reset"


@functools.cache
def is_packaged(module: str) -> bool:
    if module not in ON_CONDA_FORGE or os.environ.get("KONDUCTOR_FROM_SOURCE"):
        return False
    return subprocess.run([SETUP, "--path", "conda"], check=False, stdout=subprocess.DEVNULL).returncode == 0


def path_of(tool: str, advice: str) -> Path:
    found = subprocess.run([SETUP, "--path", tool], check=False, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
    if found.returncode != 0:
        raise Failure(f"packaging/setup cannot provide {tool} (its message is above). {advice}")
    return Path(found.stdout.strip())


def packaged(module: str) -> Path:
    return path_of(module, "Set KONDUCTOR_FROM_SOURCE=1 to build it from source instead.")


def find_go(what: str | Path) -> Path:
    return path_of("go", f"It is needed to build {what}.")


def go_environment() -> dict[str, str]:
    """This process's environment, without variables that choose another target or another Go."""
    # A compiler lives for seconds: all of Kubernetes takes a third less time if it collects no garbage while memory lasts.
    share = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") // ((os.cpu_count() or 1) + 2)
    collecting = {"GOGC": "off", "GOMEMLIMIT": str(min(share, 2 << 30))}
    kept = {key: value for key, value in os.environ.items() if key not in ("GOOS", "GOARCH", "GOEXPERIMENT")}
    flags = "-mod=readonly -gcflags=all=-dwarf=false"  # the linker drops what debuggers need, so the compiler need not write it
    return {**collecting, **kept, "CGO_ENABLED": "0", "GOFLAGS": flags, "GOTOOLCHAIN": "local", "GOWORK": "off"}


def go_program(module: Path) -> Path:
    """The module's only program. If the module has no sources, the line `tool` in its go.mod names the program."""
    if is_packaged(module.name):
        return packaged(module.name)
    return next(go_programs(module, ["." if any(module.glob("*.go")) else "tool"]).iterdir())


def go_programs(module: Path, packages: Sequence[str], flags: Sequence[str] = ()) -> Path:
    """The directory with the programs of these packages."""
    arguments = ["-ldflags=-s -w", *flags, *packages]
    sources = [file.read_text() for file in sorted([*module.glob("go.*"), *module.rglob("*.go")])]
    return cached(f"go/{module.name}", repr([arguments, sources]), lambda directory: build(module, arguments, directory)) / "bin"


def build(module: Path, arguments: list[str], directory: Path) -> None:
    """Go's own cache keeps what was compiled, so a build that is interrupted continues later."""
    command = [str(find_go(module.name)), "build", "-v", "-buildvcs=false", "-trimpath", "-o", f"{directory}/bin/", *arguments]
    say(f"building {module.name} into {directory}: once, up to 10 minutes on two cores")
    log_path = directory / "log"
    for attempt in range(1, 4):
        with open(log_path, "wb") as log:
            process = subprocess.Popen(command, cwd=module, env=go_environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                       preexec_fn=interrupt_with_parent)  # noqa: PLW1509
            status = wait_telling(process, module.name, log_path)
        if status == 0:
            return
        errors = "\n".join(line for line in log_path.read_text(errors="replace").splitlines() if " " in line)  # the others name packages
        if attempt == 3 or not re.search(NETWORK_ERROR, errors):
            break
        say(f"downloading failed (attempt {attempt} of 3), trying again in {5 * attempt} s")
        time.sleep(5 * attempt)
    raise Failure(f"building {module.name} failed: {shlex.join(command)} in {module} ended {ending(status)}.\n"
                  f"{last_lines(errors)}\nRun the same command again when the cause is gone.")


def wait_telling(process: subprocess.Popen[bytes], name: str, log_path: Path) -> int:
    """Go names each package that it has compiled in its log."""
    start = time.monotonic()
    try:
        while True:
            try:
                return process.wait(timeout=20)
            except subprocess.TimeoutExpired:
                packages = log_path.read_bytes().count(b"\n")
                say(f"  still building {name}: {time.monotonic() - start:.0f} s, {packages} packages so far")
    except BaseException:
        process.send_signal(signal.SIGINT)
        process.wait()
        raise
