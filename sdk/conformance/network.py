"""Ways from a holder to the API server that a scenario can break."""
import argparse
import asyncio
import contextlib
import pathlib
import ssl
import tempfile
import threading
from collections.abc import Iterator

import fault_proxy
from harness.tcp_proxy import TcpProxy
from harness.world import World


@contextlib.contextmanager
def refusing(proxy: TcpProxy) -> Iterator[None]:
    """All connections break, and new ones are closed at once."""
    proxy.refuses = True
    proxy.cut()
    yield
    proxy.refuses = False


@contextlib.contextmanager
def silent(proxy: TcpProxy) -> Iterator[None]:
    """Connections stay open, and nothing passes."""
    proxy.delay = 120
    yield
    proxy.delay = 0
    proxy.cut()


class ForgetfulProxy(fault_proxy.Proxy):
    """Passes the first creation of a Permit on, and breaks the connection instead of answering."""

    url, has_lost = "", False

    def fault_of(self, number: int, method: str, path: str) -> fault_proxy.Fault:
        loses = method == "POST" and path.endswith("/permits") and not self.has_lost
        self.has_lost |= loses
        return fault_proxy.Fault(drop_response=loses)

    def log(self, *_: object) -> None:
        pass


@contextlib.contextmanager
def forgetful_proxy(world: World, kubeconfig: pathlib.Path) -> Iterator[ForgetfulProxy]:
    """It asks as the user of `kubeconfig`, and shows the API server's own certificate."""
    with tempfile.TemporaryDirectory() as folder:
        upstream = fault_proxy.read_kubeconfig(kubeconfig, pathlib.Path(folder))
    proxy = ForgetfulProxy(argparse.Namespace(count_events=False, count_leases=False), fault_proxy.Faults(set(), set(), {}, {}, ""), upstream)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(world.cluster_dir / "pki/server.crt", world.cluster_dir / "pki/server.key")
    with contextlib.closing(asyncio.new_event_loop()) as loop:
        server = loop.run_until_complete(asyncio.start_server(proxy.serve, "127.0.0.1", 0, ssl=tls))
        proxy.url = f"https://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        thread = threading.Thread(target=loop.run_forever, daemon=True)
        thread.start()
        try:
            yield proxy
        finally:
            loop.call_soon_threadsafe(loop.stop)
            thread.join()
            loop.run_until_complete(fault_proxy.end(proxy, server))
