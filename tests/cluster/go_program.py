"""Small programs in Go that tests use: each is built or installed once into the cache, keyed by its sources."""
import hashlib
import os
import pathlib
import platform
import subprocess
import tempfile

import conda_forge
from base import Failure, last_lines, lock, say, xdg
from programs import find_go, go_environment, interrupt_with_parent

BUILD_LOCK_SECONDS = 900


def cache_folder(sources: pathlib.Path) -> pathlib.Path:
    digest = hashlib.sha256()
    for file in sorted([*sources.glob("*.go"), *sources.glob("go.*")]):
        digest.update(file.name.encode() + b"\0" + file.read_bytes())
    key = f"{sources.name}-{platform.machine()}-{conda_forge.version_for(sources.name) or digest.hexdigest()[:12]}"
    return xdg("XDG_CACHE_HOME", ".cache") / "konductor" / sources.parent.name / key


def go_program(sources: pathlib.Path) -> pathlib.Path:
    """The path of the program, which is named as its folder and built first if need be."""
    program = cache_folder(sources) / sources.name
    if not program.exists():
        program.parent.mkdir(parents=True, exist_ok=True)
        with open(program.parent / "lock", "w") as lock_file:
            lock(lock_file.fileno(), f"another build of {program} is under way", BUILD_LOCK_SECONDS)
            if not program.exists():
                build(sources, program)
    return program


def build(sources: pathlib.Path, program: pathlib.Path) -> None:
    if conda_forge.version_for(sources.name):
        conda_forge.install(sources.name, program.parent / "conda", {sources.name.rstrip("0123456789"): program})
        return
    go = find_go(sources)
    say(f"building {sources.name}: once, up to a few minutes")
    package = "." if any(sources.glob("*.go")) else "tool"  # without sources of its own, the folder's go.mod names the program
    with tempfile.TemporaryDirectory(prefix="partial-", dir=program.parent) as partial:
        made = pathlib.Path(partial, program.name)
        command = [go, "build", "-buildvcs=false", "-trimpath", "-ldflags", "-s -w", "-o", made, package]
        done = subprocess.run(command, check=False, cwd=sources, env=go_environment(), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, preexec_fn=interrupt_with_parent)
        if done.returncode != 0:
            raise Failure(f"{sources} can't be built:\n{last_lines(done.stdout)}")
        os.replace(made, program)
