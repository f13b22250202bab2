"""Each Pod can read the metrics of the Deployments, so they name no object until monitoring is turned on."""
import pytest
from harness.jobs import LABEL, Jobs, job
from harness.kinds import permit, semaphore
from harness.manifests import kustomized, loaded
from harness.world import wait_for

pytestmark = pytest.mark.usefixtures("job_policies")


def flags_of(world, *components):
    """By Deployment, the flags that say how many objects the metrics name."""
    commands = {name: one["spec"]["template"]["spec"]["containers"][0]["command"]
                for (kind, name), one in loaded(kustomized(world, "jobs", "pods", *components)).items() if kind == "Deployment"}
    return {name: [word for word in command if word.startswith("--metrics-objects")] for name, command in commands.items()}


@pytest.mark.parametrize("components", [(), ("monitoring",)], ids=["default", "monitoring"])
def test_the_metrics_name_objects_only_with_monitoring(world, ns, components):
    flags = flags_of(world, *components)
    assert flags["konductor-pods"] == flags["konductor-jobs"]
    world.api.create(ns, "semaphores", semaphore("secret-plan", 1))
    world.api.create(ns, "permits", permit("p", "secret-plan"))
    Jobs(world, ns).create(job("secret-job", {LABEL: "secret-typo"}))
    with world.operator(*flags["konductor"]) as operator, world.operator("jobs", *flags["konductor-jobs"], log_name="jobs.log") as jobs:
        for program, series in ((operator, "konductor_holding{"), (jobs, "konductor_jobs_blocked{")):
            def is_counted(program=program, series=series):
                found = program.metrics()
                has_names = any(ns in one for one in found)
                return any(one.startswith(series) and found[one] > 0 for one in found) and (has_names or not components)
            wait_for(f"there is {series}", is_counted)
            text = program.probe("/metrics")[1]
            assert (ns in text, "secret" in text) == (bool(components), bool(components)), text
