"""What happened to objects, as a watch tells it: tests judge by every transition, and not only by looks."""
import contextlib
import http.client
import json
import socket
import threading
import time

from harness.slowness import in_time
from harness.world import wait_for


class History(threading.Thread):
    """Every transition of the objects of one kind in one namespace, in the order of their resourceVersions."""

    def __init__(self, world, ns, plural):
        super().__init__(daemon=True)
        self.list = lambda: world.api.list(ns, plural)
        self.events, self.changed, self.error = [], threading.Condition(), None
        self.heard = {}  # resourceVersion: when, by the monotonic clock
        path = world.api.path(ns, plural)
        # A kind that was just installed is answered with 429 for a moment.
        served = lambda: (answer := world.api.request("GET", path, expect_ok=False))[0] == 200 and answer[1]
        version = wait_for(f"{plural} are served", served)["metadata"]["resourceVersion"]
        self.api, self.path, self.version, self.is_closed = world.api, path, version, False
        self.connect()

    def connect(self):
        self.connection = http.client.HTTPSConnection(self.api.host.hostname, self.api.host.port, context=self.api.context)
        self.connection.request("GET", f"{self.path}?watch=1&resourceVersion={self.version}&timeoutSeconds=10000")
        self.socket = self.connection.sock
        self.answer = self.connection.getresponse()

    def read(self):
        """Reads one stream to its end, and returns whether it had an event."""
        before = len(self.events)
        while not self.is_closed and (line := self.answer.readline()):
            event = json.loads(line)
            self.version = int(event["object"]["metadata"]["resourceVersion"])
            with self.changed:
                self.heard[self.version] = time.monotonic()
                self.events.append((self.version, event["type"], event["object"]))
                self.changed.notify_all()
        return len(self.events) > before

    def run(self):
        try:
            # The API server ends a watch that falls behind in a burst. A new watch from the last version misses nothing.
            while self.read() and not self.is_closed:
                self.connection.close()
                self.connect()
        except (OSError, ValueError, KeyError, http.client.HTTPException) as error:
            self.error = error
        with self.changed:
            self.error = self.error or "the stream ended"
            self.changed.notify_all()

    def catch_up(self):
        """Hears of all that is there now: another watch may have told sooner what came of it."""
        versions = {int(made["metadata"]["resourceVersion"]) for made in self.list()}
        in_time(self.wait(lambda: not versions or (self.events and self.events[-1][0] >= max(versions)), 30), "the watch is behind")

    def close(self):
        self.is_closed = True
        # Closing the connection would wait for the reader.
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)

    def of(self, primitive, claim=""):
        return [event for event in list(self.events) if event[2]["metadata"]["name"].startswith(f"{primitive}-{claim}")]

    def wait(self, condition, timeout):
        """True once `condition` is; looks again after each event, and after `timeout` at the latest."""
        with self.changed:
            assert self.error is None, f"the watch of the claims: {self.error}"
            return self.changed.wait_for(condition, timeout)


@contextlib.contextmanager
def watched(world, ns, plural):
    history = History(world, ns, plural)
    history.start()
    try:
        yield history
    finally:
        history.close()
