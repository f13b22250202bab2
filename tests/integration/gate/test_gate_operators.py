"""Gates and the operators that serve them: a timeout across restarts and changes of the leader, and the watches of many Gates."""
import contextlib
import itertools
import signal
import time
from collections.abc import Callable, Iterator

import pytest
from harness.barriers import conditions, events_since
from harness.gates import a_job, end_pods, gate, shown
from harness.replicas import holder, replicas
from harness.slowness import in_time
from harness.toys import observers
from harness.world import POOL, Operator, World, create_all, wait_for

TIMEOUT = 10  # seconds


def complete(world: World, ns: str, job: str) -> None:
    end_pods(world, ns, job)
    wait_for(f"job {job} is complete", lambda: "completionTime" in world.api.get(ns, "jobs", job)["status"])


def verdicts_depend_on_the_deadline_alone(world: World, ns: str, away: Callable[[], contextlib.AbstractContextManager]) -> None:
    """The active operator goes away before a deadline, at it, and after it. What is tested is the passing of time."""
    verdicts = {"in-time": "Open", "late": "Failed", "never": "Failed", "soon": "Failed"}
    for name in ("in-time", "late"):
        a_job(world, ns, name)
    version = world.api.request("GET", world.api.path(ns, "gates"))["metadata"]["resourceVersion"]
    for name in verdicts:
        world.api.create(ns, "gates", gate(name, {"job": name}, timeout="3s" if name == "soon" else f"{TIMEOUT}s"))
    created = time.monotonic()
    shown(world, ns, "in-time", phase="Waiting")
    time.sleep(max(0, created + 2.5 - time.monotonic()))
    with away():
        complete(world, ns, "in-time")
        in_time(time.monotonic() < created + TIMEOUT - 2, "this machine is too slow for the test")
        time.sleep(created + TIMEOUT + 2 - time.monotonic())  # objects state their times in whole seconds
        complete(world, ns, "late")
    for name, verdict in verdicts.items():
        seen = shown(world, ns, name, phase=verdict)
        assert verdict == "Open" or conditions(seen)["Failed"]["reason"] == "TimedOut", seen
    with away():
        world.api.create(ns, "gates", gate("after", {"gate": "in-time"}))
    shown(world, ns, "after", phase="Open")
    written = events_since(world, ns, version, "gates")
    for name, verdict in verdicts.items():
        phases = [one["status"]["phase"] for one in written if one["metadata"]["name"] == name and "phase" in one["status"]]
        assert [phase for phase, _ in itertools.groupby(phases)] in (["Waiting", verdict], [verdict]), (name, phases)


@pytest.mark.waits
def test_a_restart_around_the_deadline_changes_no_verdict(world: World, operator: Operator, ns: str) -> None:
    @contextlib.contextmanager
    def killed() -> Iterator[None]:
        operator.kill()
        yield
        operator.start()

    verdicts_depend_on_the_deadline_alone(world, ns, killed)


@pytest.mark.long
@pytest.mark.waits
def test_a_change_of_the_leader_around_the_deadline_changes_no_verdict(world: World, ns: str) -> None:
    with replicas(world, ns, 2) as made:
        @contextlib.contextmanager
        def replaced() -> Iterator[None]:
            leader = made[wait_for("one of them leads", lambda: holder(world, ns))]
            leader.kill(signal.SIGTERM)
            yield
            leader.start()

        verdicts_depend_on_the_deadline_alone(world, ns, replaced)


@pytest.mark.long
def test_few_watches_serve_500_gates_on_2000_objects_and_end_with_the_last_gate(world: World) -> None:
    def phases() -> list[str]:
        return [one["status"].get("phase") for one in world.api.list(ns, "gates")]

    def named_by(number: int) -> list[dict]:
        return [{"for": f"configmap/c{4 * number + one}=Exists"} for one in range(4)]

    def create_objects(numbers: range) -> None:
        create_all(world, ns, "configmaps", [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"c{one}"}} for one in numbers])

    before = observers(world)
    with world.operator(), world.namespace() as ns:
        create_objects(range(1000))
        create_all(world, ns, "gates", [gate(f"g{number:03}", *named_by(number)) for number in range(500)])
        wait_for("half of them are open", lambda: phases() == ["Open"] * 250 + ["Waiting"] * 250, 120, every=1)
        wait_for("few watches serve all", lambda: 1 <= observers(world) - before <= 9, every=1)
        create_objects(range(1000, 2000))
        wait_for("all are open", lambda: phases() == ["Open"] * 500, 120, every=1)
        list(POOL.map(lambda number: world.api.delete(ns, "gates", f"g{number:03}"), range(500)))
        wait_for("no watch is left", lambda: observers(world) == before, every=1)
        world.api.request("DELETE", world.api.path(ns, "configmaps"))  # not while the next test runs
