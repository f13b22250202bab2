"""A proxy that notes each request to the API server."""
import contextlib

import fault_proxy

from harness.rounds import through


@contextlib.contextmanager
def requests_seen(world):
    """Gives a kubeconfig, and the growing list of (method, path) of all requests that are made with it."""
    seen = []

    class Noting(fault_proxy.Proxy):
        def fault_of(self, number, method, path):
            seen.append((method, path))
            return fault_proxy.Fault()

        def log(self, *_):
            pass

    with through(Noting, world) as (kubeconfig, _):
        yield kubeconfig, seen
