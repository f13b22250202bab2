"""What a process uses together with its children, as the kernel tells: /proc/PID. The operator has a child for each plugin."""
import os
import pathlib
import re
import time

TICKS = os.sysconf("SC_CLK_TCK")


def family(pid: int) -> list[int]:
    """The process and its children."""
    return [pid, *(int(child) for file in pathlib.Path(f"/proc/{pid}/task").glob("*/children") for child in file.read_text().split())]


def cpu_seconds(pid: int) -> float:
    """User and system time so far, also of children that have ended. Their part is known only to a hundredth of a second."""
    pids = family(pid)
    stats = [pathlib.Path(f"/proc/{one}/stat").read_text().rpartition(")")[2].split() for one in pids]
    clocks = [~one << 3 | 2 for one in pids]  # as clock_getcpuclockid(3) makes them
    return sum(map(time.clock_gettime, clocks)) + sum(int(ticks) for fields in stats for ticks in fields[13:15]) / TICKS


def memory_mb(pids: list[int], file: str, line: str) -> float:
    texts = [pathlib.Path(f"/proc/{one}/{file}").read_text() for one in pids]
    return sum(int(size) for text in texts for size in re.findall(rf"^{line}:\s+(\d+) kB", text, re.MULTILINE)) / 1000


def pss_mb(pid: int) -> float:
    """The proportional set size: a page that the processes share counts once."""
    return memory_mb(family(pid), "smaps_rollup", "Pss")


def peak_rss_mb(pid: int) -> float:
    """The sum of each process's peak. It is too high by the pages that they share."""
    return memory_mb(family(pid), "status", "VmHWM")
