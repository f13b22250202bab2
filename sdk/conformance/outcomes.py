"""What a client must do that reports the outcome of its work. Both SDKs and `kondctl run` play these scenarios."""
from typing import Any

from conformance.holder import PATIENCE
from conformance.kinds import FAILED
from conformance.scenarios import BUSY, CANCELLED, follows
from conformance.stage import Stage
from harness.world import wait_for


def status_of(stage: Stage) -> dict[str, Any]:
    status: dict[str, Any] = stage.world.api.get(stage.ns, stage.kind.plural, "q")["status"]
    return status


def counts(stage: Stage, failures: int) -> None:
    count = lambda: status_of(stage).get("failures", {}).get("count", 0)
    wait_for(lambda: f"{failures} failures are counted, not {count()}", lambda: count() == failures, PATIENCE, every=0.1)


def fails(stage: Stage) -> None:
    stage.holds("--fail").finish(FAILED).exits(FAILED)


def pauses_after_three_failures(stage: Stage) -> None:
    stage.for_one_holder(pauseAfterFailures=3)
    for _ in range(2):
        fails(stage)
    last, waiter = stage.holds("--fail"), stage.waits()
    last.finish(FAILED)
    counts(stage, 3)
    stage.start().is_refused(BUSY)
    assert not waiter.lines(), f"{waiter} works during the pause"
    stage.world.kondctl(stage.kind.word, "resume", "q", "-n", stage.ns)
    follows(waiter, last)


def resets_the_count_by_a_success_without_a_further_write(stage: Stage) -> None:
    stage.for_one_holder()
    fails(stage)
    counts(stage, 1)
    proxy = stage.http_proxy()
    holder = stage.holds(server=proxy.url)
    before = proxy.asked["PATCH"]  # a busy machine may have made it confirm its grant
    holder.finish()
    counts(stage, 0)
    assert (proxy.asked["PATCH"] - before, proxy.asked["DELETE"]) == (0, 1), f"{holder} has sent {proxy.asked}"


def counts_nothing_if_it_is_cancelled(stage: Stage) -> None:
    """A success would leave one failure at the end, and a failure would leave three."""
    stage.for_one_holder()
    fails(stage)
    holder = stage.holds()
    holder.process.terminate()
    holder.exits(CANCELLED)
    fails(stage)
    stage.has_claims(0)
    assert status_of(stage)["failures"]["count"] == 2


SCENARIOS = (pauses_after_three_failures, resets_the_count_by_a_success_without_a_further_write, counts_nothing_if_it_is_cancelled)
