"""A clean Debian in a directory, in which packages are installed."""
import contextlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "cluster"))
from base import cached

KINDS = ["barrier", "gate", "lease", "once", "pool", "ratelimit", "rwlock", "semaphore", "window"]  # each has a package
# What dpkg and apt leave where packages come and go.
STATE = ("proc", "packages", "var/cache", "var/lib/apt", "var/lib/dpkg", "var/lib/rpm", "var/log")
# What is mounted here is gone with the command, because the command has a mount namespace of its own.
ENTER = 'mount -t proc proc "$0/proc" && exec chroot "$0" "$@"'
ENTER_WITH_READ_ONLY_USR = 'mount --bind -o ro "$0/usr" "$0/usr" && ' + ENTER

ENVIRONMENT = {
    "PATH": "/usr/sbin:/usr/bin:/sbin:/bin",
    "LC_ALL": "C",
    "HOME": "/root",
    "KUBECONFIG": "/root/kubeconfig",
    "DEBIAN_FRONTEND": "noninteractive",
}


def output_of(*command: str | Path) -> str:
    done = subprocess.run(list(map(str, command)), check=False, capture_output=True, text=True)
    assert done.returncode == 0, f"{' '.join(map(str, command))} ends with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout


def debian_archive(suite: str, *options: str) -> Path:
    """What mmdebstrap makes with these options."""
    return cached(f"roots/{suite}", repr(options), lambda folder: output_of("mmdebstrap", *options, suite, folder / "root.tar")) / "root.tar"


def archive_of(suite: str, *more: str) -> Path:
    """Debian's smallest system that has apt, with the libraries that the packages may need, and no other packages but `more`."""
    return debian_archive(suite, "--variant=apt", "--include=" + ",".join(["libssl3", "libstdc++6", *more]))


class Root:
    def __init__(self, suite: str, packages: Path, *more: str) -> None:
        self.folder = tempfile.TemporaryDirectory(prefix=f"konductor-{suite}-")
        self.path = Path(self.folder.name)
        output_of("tar", "-C", self.path, "-xf", archive_of(suite, *more))
        self.path.chmod(0o755)
        output_of("cp", "-r", packages, self.path / "packages")
        self.pristine = self.files()
        self.enter = ENTER

    def process(self, *command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(self.entering(*command), env=ENVIRONMENT, check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def entering(self, *command: str) -> list[str]:
        return ["unshare", "--mount", "sh", "-c", self.enter, str(self.path), *command]

    @contextlib.contextmanager
    def read_only_usr(self) -> Iterator[None]:
        """For all commands that begin meanwhile."""
        self.enter = ENTER_WITH_READ_ONLY_USR
        try:
            yield
        finally:
            self.enter = ENTER

    @contextlib.contextmanager
    def running(self, *command: str) -> Iterator[None]:
        process = subprocess.Popen(self.entering(*command), env=ENVIRONMENT, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            yield
        finally:
            process.terminate()
            process.wait()

    def run(self, *command: str) -> str:
        done = self.process(*command)
        assert done.returncode == 0, f"{' '.join(command)} ends with {done.returncode}:\n{done.stdout}"
        return done.stdout

    def install(self, *packages: str) -> None:
        files = [f"/packages/{file.name}" for package in packages for file in self.path.glob(f"packages/{package}_*.deb")]
        self.run("apt-get", "install", "-qq", "--no-install-recommends", *files)

    def installed(self) -> dict[str, str]:
        """The version of each package."""
        return dict(line.split("\t") for line in self.run("dpkg-query", "--show").splitlines())

    def rpm(self, *arguments: str | Path) -> str:
        """This machine's rpm, which works on the root from outside. Debian's asks to be told that this is meant."""
        return output_of("rpm", "--root", self.path, "--dbpath=/var/lib/rpm", "--force-debian", *arguments)

    def changed(self, package: str, **fields: str) -> str:
        """The path, in this root, of the package with other fields."""
        with tempfile.TemporaryDirectory() as folder:
            output_of("dpkg-deb", "--raw-extract", next(self.path.glob(f"packages/{package}_*.deb")), folder)
            control = Path(folder, "DEBIAN/control")
            text = control.read_text()
            for name, value in fields.items():
                text = re.sub(rf"(?m)^{name}: .*$", f"{name}: {value}", text)
            control.write_text(text)
            output_of("dpkg-deb", "--build", folder, self.path / "packages/changed.deb")
        return "/packages/changed.deb"

    def refusal_of(self, package: str, **fields: str) -> str:
        """The reason why dpkg does not install the package with these fields."""
        refused = self.process("dpkg", "--install", self.changed(package, **fields))
        assert refused.returncode != 0, refused.stdout
        self.run("dpkg", "--purge", package)
        return refused.stdout

    def files(self) -> set[str]:
        names = {str(path.relative_to(self.path)) for path in self.path.rglob("*")}
        return {name for name in names if not name.startswith(STATE)}
