"""Made-up types with rows in a file, and types that come and go while `konductor jobs` runs."""
import contextlib

import pytest
from harness.controllers import Job
from harness.jobs import jobs_user, policies
from harness.workloads import (
    CRDS,
    MERGE,
    PATIENCE,
    Workload,
    install,
    is_served,
    let_another_pass,
    nested,
    own_semaphore,
    team,
    uninstall,
    until_guarded,
)
from harness.world import wait_for

ROW = """
- kind: {kind}
  resource: example.com/v1/{plural}
  hold: {{path: spec.schedule.state, value: Parked}}
  finished: [{{path: status.result, in: [Good, Bad]}}]
  pods: {{uidLabel: example.com/owner}}
"""


class Render(Workload):
    api_version = "example.com/v1"
    hold_path, hold_value = "spec.schedule.state", "Parked"
    while_running, succeeded, failed = (nested("result", one) for one in ("", "Good", "Bad"))

    def pod_labels(self):
        return {"example.com/owner": self.uid}


class Bake(Render):
    pass


class Brew(Render):
    pass


MADE_UP = (Render, Bake, Brew)


@pytest.fixture
def flags(world):
    """They turn on the made-up types, and a built-in one that is never installed."""
    rows = world.dir / "types.yaml"
    rows.write_text("".join(ROW.format(kind=kind.kind(), plural=kind.plural()) for kind in MADE_UP))
    return "--workloads", "sparkapplication", "--workload-types", str(rows)


@pytest.fixture
def jobs(world, flags, operator):
    with contextlib.ExitStack() as stack:
        stack.enter_context(policies(world, *flags))
        stack.callback(uninstall, world, *MADE_UP)
        yield stack.enter_context(team(world))


@pytest.fixture
def program(world, jobs):
    """Returns a context in which `konductor jobs` runs, with these flags and the rights of its role."""
    with jobs_user(world, f"jobs-{jobs.ns}") as kubeconfig:
        yield lambda *flags: world.operator("jobs", *flags, kubeconfig=kubeconfig, log_name="jobs.log")


def serve(world, kind, served):
    world.api.request("PATCH", f"{CRDS}/{kind.crd_name()}", nested("spec.versions", kind.definition(served)["spec"]["versions"]), MERGE)
    wait_for(f"{kind.crd_name()} has served: {served}", lambda: is_served(world, kind) is served, PATIENCE)


def test_a_made_up_type_is_installed_later_and_then_turned_off(world, jobs, flags, program):
    with program(*flags) as with_the_type:
        with_the_type.says("Render.example.com is turned on, but not installed")
        first = Job(jobs).create().run()
        install(world, Render)
        until_guarded(world, [Render])
        render = Render(jobs).create().until_in_line()
        assert render.refusal(Render.unhold())
        assert "must be a duration" in Render(jobs).refusal({"metadata": {"annotations": {"sync.konductor.io/timeout": "30min"}}})
        first.complete()
        permit = render.run().granted()
        assert permit and render.refusal(Render.hold())
        last = Job(jobs).create().until_in_line()

    render.complete()
    with program() as without_the_type:
        without_the_type.says("warn", render.name, "Render.example.com, and that type is not turned on")
        let_another_pass(jobs, Job)
        assert render.granted() == permit and last.is_held(), "it cannot know that the Render has finished"
    with program(*flags):
        last.run()


def test_a_place_is_free_when_the_crd_is_gone_and_not_while_it_is_only_not_served(world, jobs, flags, program):
    install(world, *MADE_UP)
    with program(*flags):
        # No Pod of the Render runs, so nothing but its own state keeps its place.
        unserved = Render(jobs).create().run().end_pods()
        removed, removed_meanwhile = (kind(jobs).create(own_semaphore(jobs)).run() for kind in (Bake, Brew))
        last = Job(jobs).create().until_in_line()
    permit = unserved.granted()

    # A program that has not started them itself frees their places without a delay of ten seconds.
    with program(*flags):
        serve(world, Render, False)
        uninstall(world, Bake)
        let_another_pass(jobs, Job)
        assert removed.granted(), "its Pod still runs"
        removed.end_pods().until_released()
        assert unserved.granted() == permit

    uninstall(world, Brew)
    removed_meanwhile.end_pods()
    with program(*flags):
        removed_meanwhile.until_released()
        let_another_pass(jobs, Job)
        assert unserved.granted() == permit and last.is_held()
        serve(world, Render, True)
        unserved.finish()
        last.run()
