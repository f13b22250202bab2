"""Programs that are built from sdk/go. All have the flags of tests/run/go-sdk, so that client-go is compiled once."""
import fcntl
import functools
import pathlib
import subprocess

from harness.world import ROOT

GO = ROOT / "tests/run/go-sdk"
PROGRAMS = ROOT / "build/go-sdk"


@functools.cache
def build(name: str, *command: str) -> pathlib.Path:
    """Go leaves a program alone that is up to date."""
    PROGRAMS.mkdir(parents=True, exist_ok=True)
    with open(PROGRAMS / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        done = subprocess.run([GO, *command, "-o", PROGRAMS / name, f"./internal/{name}"], stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{name} can't be built:\n{done.stdout}{done.stderr}"
    return PROGRAMS / name


def holder() -> pathlib.Path:
    """The holder program of sdk/conformance."""
    return build("holder", "build")


def cluster_tests() -> pathlib.Path:
    """The SDK's own tests that need a cluster."""
    return build("clustertest", "test", "-c")
