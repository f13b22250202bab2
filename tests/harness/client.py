"""kondctl as a process: what it must do whatever it is asked, and how exactly it keeps its time."""
import re
import signal
import threading
import time

from harness.slowness import TIMED_OUT, TooSlow, in_time
from harness.world import wait_for

EXACT = 0.1  # seconds: how late --timeout may be


def kondctl(world, ns, *arguments, expect=0, **options):
    done = world.kondctl(*arguments, "-n", ns, **options)
    in_time(expect != 0 or done.returncode != TIMED_OUT, f"{' '.join(arguments)}: {done.stderr}")
    assert done.returncode == expect, f"{' '.join(arguments)}: exit {done.returncode}, not {expect}: {done.stdout}{done.stderr}"
    assert expect == 0 or done.stdout == "", f"nothing is a result: {done.stdout}"
    assert expect == 0 or done.stderr.startswith("kondctl: "), f"it says why: {done.stderr}"
    return done


def end_of(process, timeout=20):
    out, err = process.communicate(timeout=timeout)
    return process.returncode, out, err


def until_said(process, *words, patience=60):
    """The next line on stderr that has all these words; what comes before is not ours. Who never says them is ended."""
    end, said = threading.Timer(patience, process.kill), []
    until = time.monotonic() + patience
    end.start()
    try:
        for line in process.stderr:
            if all(word in line for word in words):
                return line
            said.append(line)
    finally:
        end.cancel()
    in_time(time.monotonic() < until, f"no word of {words} within {patience} s: {''.join(said)}")
    raise AssertionError(f"it ended without a word of {words}: {''.join(said)}")


def withdraws(done, code=124):
    """That a command whose time is over has withdrawn its claim."""
    assert done.returncode == code and "the claim is withdrawn" in done.stderr, f"exit {done.returncode}: {done.stderr}"
    return done


class Timeouts:
    """Measures that --timeout is kept, in one of six attempts: a machine that does much else is late by itself."""

    def __init__(self, world):
        self.world, self.late = world, []

    def start_time(self):
        began = time.monotonic()
        self.world.kondctl("plugin", "list")
        return time.monotonic() - began

    def measure(self, what, limit, *arguments, after=(), **options):
        for _ in range(6):
            before = self.start_time()
            began = time.monotonic()
            done = self.world.kondctl(*arguments, "--timeout", f"{limit}s", *after, **options)
            took = time.monotonic() - began
            start = max(before, self.start_time())
            assert done.returncode == 124, f"{what}: exit {done.returncode}: {done.stderr}"
            assert took >= limit, f"{what}: gave up after {took:.3f} s of {limit} s"
            if took <= limit + EXACT + start:
                self.late.append(took - limit)
                return done
        raise TooSlow(f"{what}: took {took:.3f} s of {limit} s; a start takes {start:.3f} s")

    def __str__(self):
        return (f"{len(self.late)} time-outs, late by {min(self.late) * 1000:.0f} to {max(self.late) * 1000:.0f} ms, "
                "the start of the process included")


class Lines:
    """What a process prints, as it comes."""

    def __init__(self, process):
        self.process, self.text = process, ""
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        for line in self.process.stdout:
            self.text += line

    def show(self, what):
        wait_for(lambda: f"it shows {what!r}: {self.text}", lambda: re.search(what, self.text))
        return self

    def end(self, how=signal.SIGINT):
        if self.process.poll() is None:
            self.process.send_signal(how)
        return self.process.wait(30)
