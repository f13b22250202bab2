"""`kondctl run` beside that of the previous release and the floor: next to the API server, and from as far away as a CI runner."""
from __future__ import annotations

import collections
import contextlib
import functools
import itertools
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from figures import latency, ratio
from harness.python_sdk import kubeconfig_for
from harness.releases import PREVIOUS_VERSION, Release
from harness.tcp_proxy import TcpProxy
from latency import free_semaphore
from rig import Rig, scenario
from sdks import in_turns, kondctl_run
from spawned import kondctl

DELAY_SECONDS = 0.02  # each way


class DistantProxy(TcpProxy):
    """Delays as a network does: bytes do not wait for earlier ones, and TCP's handshake takes a round trip."""

    def __init__(self, port: int, delay: float) -> None:
        super().__init__(port)
        self.delay = delay

    def _copy(self, source: socket.socket, target: socket.socket) -> None:
        def deliver(data: bytes, at: float) -> None:
            time.sleep(max(0, at - time.monotonic()))
            target.sendall(data)

        with contextlib.suppress(OSError), ThreadPoolExecutor(1) as wire:
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            ways = 3 if source.getsockname() == self.listener.getsockname() else 1
            while data := source.recv(65536):
                wire.submit(deliver, data, time.monotonic() + ways * self.delay)
                ways = 1
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)


@scenario()
def distance(rig: Rig) -> None:
    compare(rig, "near", rig.world.kubeconfig, blocks=3, rounds=18)
    with contextlib.closing(DistantProxy(rig.world.api.host.port, DELAY_SECONDS)) as proxy:
        compare(rig, f"{DELAY_SECONDS * 1000:g} ms away", kubeconfig_for(rig.world, "default", proxy.url), blocks=1, rounds=10)


def compare(rig: Rig, where: str, kubeconfig: Path, blocks: int, rounds: int) -> None:
    """Only the clients use `kubeconfig`. The operator and its stand-in are always near."""
    former = Release(rig.world, "--optimized")
    programs = {"kondctl run": kondctl(rig.world, kubeconfig=kubeconfig),
                PREVIOUS_VERSION: (former.program, "--plugin-dir", former.plugins, "--kubeconfig", kubeconfig)}
    times: dict[str, list[list[float]]] = collections.defaultdict(list)
    for _ in range(blocks):
        times["floor"].append(rig.rounds("floor-block", rounds=rounds, client=kubeconfig))
        rig.clear()
        with rig.operator():
            ns = free_semaphore(rig)
            measured = in_turns(rounds, *(functools.partial(kondctl_run, program, ns) for program in programs.values()))
        for name, block in zip(programs, measured):
            times[name].append(block)
        rig.clear()
    for name, samples in times.items():
        rig.add(latency("distance", f"{where}: {name}", [*itertools.chain(*rig.keep(f"{where}: {name}", samples))])[0])
    for name, limit in ((PREVIOUS_VERSION, 1.0), ("floor", None)):
        rig.add(ratio("distance", f"{where}: kondctl run / {name}", times["kondctl run"], times[name], limit))
