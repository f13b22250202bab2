"""A controller under the memory limit of its Deployment."""
from __future__ import annotations

import contextlib
import os
import pathlib
import re
from collections.abc import Iterator
from typing import Any

import cgroups
import yaml

from harness.usage import peak_rss_mb
from harness.world import Operator, World, wait_for


def limit_in(manifest: pathlib.Path) -> int:
    """In bytes."""
    deployment, = (one for one in yaml.safe_load_all(manifest.read_text()) if one and one["kind"] == "Deployment")
    container, = deployment["spec"]["template"]["spec"]["containers"]
    return int(container["resources"]["limits"]["memory"].removesuffix("Mi")) << 20


def parent_cgroup() -> pathlib.Path | None:
    """The cgroup of this process, so that its limits still apply. Version 2 gives controllers only to children of a cgroup without processes, or of the root."""
    own = dict(line.split(":", 2)[1:] for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines())
    for mount, options in cgroups.hierarchies():
        if "memory" in options:
            group = mount / next(path for names, path in own.items() if "memory" in names.split(",")).lstrip("/")
            return group if group.exists() else mount  # a container has its own cgroup at the mount point
        if options == ["cgroup2"] and "memory" in (mount / "cgroup.subtree_control").read_text().split():
            return mount
    return None


@contextlib.contextmanager
def memory_cgroup(name: str, limit: int) -> Iterator[pathlib.Path | None]:
    """A new cgroup without swap, or None if this user can make none."""
    parent = parent_cgroup()
    if parent is None or not os.access(parent, os.W_OK):
        yield None
        return
    group = parent / name
    group.mkdir()

    def is_removed() -> bool:
        with contextlib.suppress(OSError):  # the children of a killed controller end a moment later
            group.rmdir()
        return not group.exists()

    try:
        is_v2 = (group / "memory.max").exists()
        (group / ("memory.max" if is_v2 else "memory.limit_in_bytes")).write_text(str(limit))
        if (swap := group / ("memory.swap.max" if is_v2 else "memory.swappiness")).exists():
            swap.write_text("0")
        yield group
    finally:
        wait_for(f"the cgroup {group} is removed", is_removed)


class LimitedController(Operator):
    """Without a cgroup nothing kills it, and `check` judges by its peak."""

    def __init__(self, world: World, *flags: str, cgroup: pathlib.Path | None, limit: int, **options: Any) -> None:
        super().__init__(world, *flags, **options)
        self.cgroup, self.limit_mb, self.highest_mb = cgroup, limit / 1e6, 0.0

    def command(self) -> list[str]:
        enter = ["sh", "-c", 'echo $$ > "$0" && exec "$@"', str(self.cgroup / "cgroup.procs")] if self.cgroup else []
        return [*enter, *super().command()]

    def peak_mb(self) -> float:
        """The highest of all its runs in which this was called."""
        self.highest_mb = max(self.highest_mb, peak_rss_mb(self.process.pid))
        return self.highest_mb

    def check(self) -> None:
        if self.cgroup:
            events = next(file for file in (self.cgroup / "memory.events", self.cgroup / "memory.oom_control") if file.exists()).read_text()
            assert re.search(r"^oom_kill 0$", events, re.MULTILINE), f"{self.log_name}: a process was killed for its memory: {events}"
        assert self.process.poll() is None, f"{self.log_name}: exit {self.process.returncode}: {self.lines[-5:]}"
        peak = self.peak_mb()
        assert self.cgroup or peak <= self.limit_mb, f"{self.log_name}: a peak of {peak:.0f} MB"
