"""`kondctl KIND hold` as a process."""
import contextlib
import http.client
import re

from harness.client import end_of


class Hold:
    """`kondctl KIND hold NAME` with a ready file and a probe."""

    def __init__(self, world, ns, name, *flags, kind="semaphore", verb="hold", **options):
        self.ready = world.dir / f"ready-{ns}-{name}"
        self.ready.write_text("left by an earlier life")
        self.process = world.start_kondctl(kind, verb, name, "-n", ns, "-v", "--ready-file", str(self.ready), "--probe-address", "127.0.0.1:0", *flags, **options)
        for line in self.process.stderr:
            if found := re.search(r"probes on port (\d+)", line):
                self.port = int(found.group(1))
                return
        raise AssertionError("it never said its port")

    def probe(self, path="/readyz"):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=5)
        with contextlib.closing(connection):
            connection.request("GET", path)
            answer = connection.getresponse()
            return answer.status, answer.read().decode()

    def is_held(self):
        assert self.process.poll() is None, "it ended: " + self.process.stderr.read()
        return self.probe()[0] == 200

    def end(self, expect, number=None):
        if number:
            self.process.send_signal(number)
        code, out, err = end_of(self.process, 60)
        assert code == expect, f"exit {code}, not {expect}: {err}"
        assert not self.ready.exists(), "it says no longer that it holds"
        return out + err

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait(10)
