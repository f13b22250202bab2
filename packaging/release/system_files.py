"""What images and the bundle take from this machine: shared libraries, CAs, and its compiler."""

import os
import platform
import re
import shlex
import ssl
import subprocess
import tempfile
from pathlib import Path

ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}  # the names of Debian and of images, by those of `uname -m`
GCC_RUNTIME = ("libgcc_s.so.1", "libstdc++.so.6")
CA_DIRECTORY = Path("/usr/share/ca-certificates/mozilla")


class Failure(Exception):
    """What happened, and what to do."""


def output_of(*command: str | Path) -> str:
    try:
        done = subprocess.run([str(part) for part in command], check=False, capture_output=True, text=True)
    except FileNotFoundError:
        raise Failure(f"there is no {command[0]} on PATH. packaging/setup --image installs what making images needs.") from None
    if done.returncode != 0:
        raise Failure(f"{' '.join(map(str, command))} failed:\n{(done.stderr or done.stdout).strip()}")
    return done.stdout


def machine_of(program: Path) -> str:
    """As `uname -m` says it."""
    with program.open("rb") as file:
        number = file.read(20)[18:]
    return {b"\x3e\0": "x86_64", b"\xb7\0": "aarch64"}.get(number, platform.machine())


def libraries(programs: list[Path]) -> dict[str, Path]:
    """The shared libraries of all programs, by the names that the loader looks for. Those of gcc_runtime() are left out."""
    machine = machine_of(programs[0])
    # ldd asks the loader too, but only that of this machine.
    loader = ["ldd"] if machine == platform.machine() else [f"qemu-{machine}", f"/lib/ld-linux-{machine}.so.1", "--list"]
    found = {}
    for program in programs:
        text = output_of(*loader, program)
        if absent := re.findall(r"^\s*(\S+) => not found", text, re.MULTILINE):
            raise Failure(f"{program} needs {', '.join(absent)}, which this machine does not have.")
        for path in re.findall(r"^\s*(?:\S+ => )?(/\S+) \(0x", text, re.MULTILINE):
            if Path(path).name not in GCC_RUNTIME:
                found[path] = Path(path).resolve()
    return found


def authorities() -> bytes:
    """The CAs for a kubeconfig that names none. On Debian, those that only this machine trusts are left out."""
    if files := sorted(CA_DIRECTORY.glob("*.crt")):
        return b"".join(file.read_bytes() for file in files)
    if of_python := ssl.get_default_verify_paths().cafile:
        return Path(of_python).read_bytes()
    raise Failure("this machine has no CAs: packaging/setup --image installs them (package ca-certificates).")


def tool_for(machine: str, name: str) -> str:
    """The name of this program of GCC or binutils, for a build for that machine."""
    return name if machine == platform.machine() else f"{machine}-linux-gnu-{name}"


def gcc_version(machine: str) -> str:
    return output_of(tool_for(machine, "g++"), "-dumpfullversion").strip()


def gcc_runtime(machine: str) -> dict[str, bytes]:
    """The compiler's shared libraries by their names, stripped. A release loads only libgcc, but plugins of others may load both."""
    # If asked for libstdc++.so.6, a compiler that also searches Debian's directories names Debian's older file.
    link = Path(output_of(tool_for(machine, "g++"), "-print-file-name=libstdc++.so").strip())
    directory = link.resolve().parent
    found = {}
    with tempfile.TemporaryDirectory() as folder:
        for name in GCC_RUNTIME:
            output_of(tool_for(machine, "strip"), "-o", Path(folder, name), directory / name)
            found[name] = Path(folder, name).read_bytes()
    return found


def static_program(source: Path, machine: str) -> bytes:
    """Compiles one file of C."""
    compiler = shlex.split(os.environ.get("CC") or "cc") if machine == platform.machine() else [tool_for(machine, "gcc")]
    with tempfile.TemporaryDirectory() as folder:
        program = Path(folder, source.stem)
        output_of(*compiler, "-static", "-Os", "-s", "-Wall", "-Wextra", "-Werror", "-Wl,--build-id=none", "-o", program, source)
        return program.read_bytes()
