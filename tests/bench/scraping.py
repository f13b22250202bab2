"""What Prometheus costs the operator, and those who wait for a grant."""
import contextlib
import threading
import time
from collections.abc import Iterator

from figures import Figure, latency, ratio
from harness.usage import cpu_seconds
from harness.world import Operator
from rig import Rig, scenario


@scenario(cluster="own")
def metrics(rig: Rig, primitives: int = 2000, claims: int = 5, permits: int = 2, scrapes: int = 100, blocks: int = 4) -> None:
    """A scrape beside 10,000 claims of 2,000 semaphores; then grants, with and without four scrapes a second."""
    with rig.operator() as operator:
        alone, beside = [], []
        rig.fill(operator, primitives, claims, permits)
        before = cpu_seconds(operator.process.pid)
        times = [scrape(operator) for _ in range(scrapes)]
        used = 1000 * (cpu_seconds(operator.process.pid) - before) / scrapes
        for _ in range(blocks):
            alone.append(rig.rounds("acquire", rounds=20))
            with scraped(operator):
                beside.append(rig.rounds("acquire", rounds=20))
    rig.keep("metrics: a scrape", [times])
    what = f"a scrape beside {primitives * claims:,} claims of {primitives:,} semaphores"
    rig.add(*latency("metrics", what, times),
            Figure("metrics", f"the slowest of {scrapes} scrapes", max(times), "ms", 1, 50),
            Figure("metrics", "operator: CPU of a scrape", used, "ms", 1),
            ratio("metrics", "acquire with four scrapes a second / without", beside, alone, 1.25))


def scrape(operator: Operator) -> float:
    began = time.monotonic()
    operator.probe("/metrics")
    return 1000 * (time.monotonic() - began)


@contextlib.contextmanager
def scraped(operator: Operator) -> Iterator[None]:
    over = threading.Event()

    def go_on() -> None:
        while not over.wait(0.25):
            scrape(operator)

    thread = threading.Thread(target=go_on)
    thread.start()
    try:
        yield
    finally:
        over.set()
        thread.join()
