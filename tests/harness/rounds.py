"""Proxies that show how a command sends its requests: in how many rounds, and over how many connections."""
import asyncio
import contextlib

import fault_proxy

from harness.loop_thread import LoopThread

QUIET_SECONDS = 0.3


class Counting(fault_proxy.Proxy):
    """Holds the requests until the client sends no more, and then forwards them together. That is one round."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.opened, self.rounds, self.requests = 0, 0, []
        self.round_over = asyncio.Event()

    async def serve(self, reader, writer):
        self.opened += 1
        await super().serve(reader, writer)

    async def exchange(self, request, writer, up):
        self.requests.append((request.start, request.body))
        round_over = self.round_over
        asyncio.get_running_loop().call_later(QUIET_SECONDS, self.end_round, len(self.requests))
        await round_over.wait()
        return await super().exchange(request, writer, up)

    def end_round(self, requests_so_far):
        if requests_so_far == len(self.requests):
            self.rounds += 1
            self.round_over.set()
            self.round_over = asyncio.Event()

    def log(self, *_):
        pass


class OneAtATime(fault_proxy.Proxy):
    """Responds with 429 to each request that overlaps with another one, as an API server with a single seat does."""

    is_busy, throttled = False, 0

    async def exchange(self, request, writer, up):
        if self.is_busy:
            self.throttled += 1
            writer.write(fault_proxy.refusal(429, 1))
            return True
        self.is_busy = True
        try:
            await asyncio.sleep(0 if self.throttled else QUIET_SECONDS)  # so that the first requests certainly overlap
        finally:
            self.is_busy = False
        return await super().exchange(request, writer, up)

    def log(self, *_):
        pass


@contextlib.contextmanager
def through(kind, world, kubeconfig=None):
    """Gives a kubeconfig that leads through a proxy of this class, and the proxy."""
    folder = world.dir / kind.__name__
    arguments = fault_proxy.parse_arguments(["--kubeconfig", str(kubeconfig or world.kubeconfig), "--out", str(folder)])
    with contextlib.closing(LoopThread()) as background:
        proxy, server = background.run(fault_proxy.listen(arguments, kind))
        try:
            yield folder / "kubeconfig", proxy
        finally:
            background.run(fault_proxy.end(proxy, server))
