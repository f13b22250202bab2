"""A proxy that notes each request to the API server."""
import asyncio
import contextlib
import threading

import fault_proxy


@contextlib.contextmanager
def requests_seen(world):
    """Gives a kubeconfig, and the growing list of (method, path) of all requests that are made with it."""
    seen, folder, loop = [], world.dir / "requests", asyncio.new_event_loop()

    class Noting(fault_proxy.Proxy):
        def fault_of(self, number, method, path):
            seen.append((method, path))
            return fault_proxy.Fault()

        def log(self, *_):
            pass

    def in_loop(coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, loop).result(60)

    threading.Thread(target=loop.run_forever, daemon=True).start()
    arguments = fault_proxy.parse_arguments(["--kubeconfig", str(world.kubeconfig), "--out", str(folder)])
    proxy, server = in_loop(fault_proxy.listen(arguments, Noting))
    try:
        yield folder / "kubeconfig", seen
    finally:
        in_loop(fault_proxy.end(proxy, server))
        loop.call_soon_threadsafe(loop.stop)
