"""A root whose systemd runs, as in a container. It shares the network with this machine, and can change none of its settings."""
import contextlib
import os
import signal
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from root import ENVIRONMENT, Root, output_of

BOOT_SECONDS = 60
# Of the units that set up a machine none is started: this takes the place of Debian's sysinit.target.
SYSINIT = "[Unit]\nDefaultDependencies=no\nWants=systemd-journald.service\nAfter=systemd-journald.service\n"
JOIN_CGROUP = 'echo $$ >"$0/cgroup.procs" && exec "$@"'
UNSHARE = "unshare", "--mount", "--pid", "--cgroup", "--ipc", "--uts", "--kill-child"
# What https://systemd.io/CONTAINER_INTERFACE asks for. A service's own mount namespace needs pivot_root: chroot is not enough.
BOOT = """
mount --bind "$0" "$0"
cd "$0"
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
pivot_root . mnt
umount --lazy /mnt
mount --make-rshared / # or a service gets no credentials. unshare has cut the ties to this machine's mounts.
exec setpriv --bounding-set=-net_admin,-sys_module,-sys_time,-sys_rawio,-syslog,-audit_control,-audit_read \
  env container=other NOTIFY_SOCKET=/notify /lib/systemd/systemd --unit=sysinit.target
"""


@contextlib.contextmanager
def cgroup() -> Iterator[Path]:
    """systemd takes it for the root of all cgroups."""
    mounts = output_of("findmnt", "--list", "--noheadings", "--output=FSTYPE,TARGET").splitlines()
    hierarchies = [line.split(maxsplit=1)[1] for line in mounts if line.startswith("cgroup2 ")]
    assert hierarchies, "systemd needs cgroups of version 2, and this machine has not mounted them"
    group = tempfile.mkdtemp(prefix="konductor-systemd-", dir=hierarchies[0])
    try:
        os.chmod(group, 0o755)
        yield Path(group)
    finally:
        for folder, _, _ in os.walk(group, topdown=False):
            os.rmdir(folder)


def wait_until_ready(notifications: socket.socket, log: Path) -> None:
    notifications.settimeout(BOOT_SECONDS)
    try:
        while b"READY=1" not in notifications.recv(4096).split():
            pass
    except TimeoutError:
        raise AssertionError(f"systemd has not started in {BOOT_SECONDS} s:\n{log.read_text()}") from None


def children_of(process: subprocess.Popen[bytes]) -> list[int]:
    return [int(pid) for pid in Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()]


class BootedRoot(Root):
    def __init__(self, suite: str, packages: Path) -> None:
        super().__init__(suite, packages, "systemd")
        self.systemd = 0  # its pid on this machine, while it runs
        (self.path / "etc/systemd/system/sysinit.target").write_text(SYSINIT)
        for units in ("etc", "lib"):
            for wanted in self.path.glob(f"{units}/systemd/system/sysinit.target.wants/*"):
                wanted.unlink()

    def entering(self, *command: str) -> list[str]:
        return ["nsenter", f"--target={self.systemd}", "--all", *command]

    @contextlib.contextmanager
    def booted(self) -> Iterator[None]:
        """Commands can be run only meanwhile."""
        log = self.path / "boot.log"
        with cgroup() as group, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notifications, log.open("w") as output:
            notifications.bind(str(self.path / "notify"))
            command = ["sh", "-c", JOIN_CGROUP, group, *UNSHARE, "sh", "-euc", BOOT, self.path]
            unshare = subprocess.Popen(command, env=ENVIRONMENT, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
            try:
                wait_until_ready(notifications, log)
                notifications.close()  # or systemd blocks when ten more are unread
                [self.systemd] = children_of(unshare)
                yield
            finally:
                # The kernel ends all processes of the namespace before unshare sees that its child has ended. The mounts go with them.
                for child in children_of(unshare):
                    os.kill(child, signal.SIGKILL)
                unshare.wait()
