"""Jobs and Pods that hold a permit, but whose containers never start. The tests play the kubelet."""
import time

import pytest
from harness.credentials import Kubeconfig
from harness.gated_pods import Pods, opening_gates
from harness.jobs import Jobs, job, jobs_user, policies, starting_jobs
from harness.kinds import SEMAPHORE, semaphore
from harness.pods import pod_exists
from harness.requests_seen import requests_seen
from harness.tcp_proxy import proxy_to
from harness.world import wait_for

pytestmark = pytest.mark.usefixtures("job_policies")

TIMEOUT = "sync.konductor.io/pending-timeout"
NO_IMAGE = {"containerStatuses": [{"name": "c", "image": "none", "imageID": "", "ready": False, "restartCount": 0,
                                   "state": {"waiting": {"reason": "ImagePullBackOff", "message": "no such image"}}}]}


def set_status(jobs, pod, status):
    jobs.api.patch(jobs.ns, "pods", pod["metadata"]["name"], {"status": status}, "status")


def condition(jobs, name, kind="FailureTarget"):
    return next((one for one in jobs.api.get(jobs.ns, "jobs", name)["status"].get("conditions", []) if one["type"] == kind), None)


@pytest.mark.main
def test_a_job_fails_at_its_pending_timeout_and_the_next_starts_when_its_pod_is_gone(world):
    with starting_jobs(world) as jobs:
        jobs.create(job("stuck", annotations={TIMEOUT: "3s"}))
        set_status(jobs, jobs.pod("stuck"), NO_IMAGE)
        jobs.create(job("next"))
        assert wait_for("the Job is failing", lambda: condition(jobs, "stuck"))["reason"] == "PendingTimedOut"
        jobs.until_event("stuck", "cannot run its container c: ImagePullBackOff: no such image")
        wait_for("its Pod is terminating", lambda: "deletionTimestamp" in jobs.pod("stuck")["metadata"])
        time.sleep(2)  # the permit must not be released meanwhile
        assert jobs.running() == {"stuck"}
        jobs.kill_pods("stuck")
        jobs.pod("next")
        assert condition(jobs, "stuck", "Failed")["reason"] == "PendingTimedOut"


def test_the_default_timeout_spares_jobs_that_work_or_wait_on_purpose(world, operator, ns):
    pod_exists(world, ns)
    world.api.create(ns, "semaphores", semaphore("q", 9))
    jobs = Jobs(world, ns)
    slow_init, gated = job("slow-init"), job("gated")
    slow_init["spec"]["template"]["spec"]["initContainers"] = [{"name": "c0", "image": "none"}]
    gated["spec"]["template"]["spec"] |= {"schedulingGates": [{"name": "example.com/quota"}], "nodeName": None}
    with world.operator("jobs", "--pending-timeout", "4s", log_name="jobs.log"):
        jobs.create(slow_init, gated, job("retries", backoffLimit=3), job("never", annotations={TIMEOUT: "never"}))
        set_status(jobs, jobs.pod("slow-init"), {"initContainerStatuses": [NO_IMAGE["containerStatuses"][0] | {"name": "c0", "state": {"running": {}}}]})
        world.api.end_pod(ns, jobs.pod("retries")["metadata"]["name"], "Failed")
        for name in ("gated", "never"):
            jobs.pod(name)
        jobs.create(job("stuck"))  # its deadline comes after those of the others
        wait_for("the stuck Job is failing", lambda: condition(jobs, "stuck"))
        assert [name for name in ("slow-init", "gated", "retries", "never") if condition(jobs, name)] == []


def test_the_kubelet_can_report_after_an_outage_that_outlasts_the_timeout(world, operator, ns):
    pod_exists(world, ns)
    world.api.create(ns, "semaphores", semaphore("q", 1))
    jobs = Jobs(world, ns)
    with (proxy_to(world.api.host.port) as proxy,
          world.operator("jobs", kubeconfig=Kubeconfig(world).to(proxy.url), log_name="jobs.log") as program):
        jobs.create(job("works", annotations={TIMEOUT: "4s"}))
        pod = jobs.pod("works")
        proxy.refuses = True
        proxy.cut()
        time.sleep(5)  # the timeout expires
        proxy.refuses = False
        wait_for("the controller is in contact again", program.is_ready, 60)
        time.sleep(3)  # the kubelet is slower
        set_status(jobs, pod, {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]})
        wait_for("the Job is ready", lambda: jobs.api.get(ns, "jobs", "works")["status"].get("ready") or condition(jobs, "works"))
        assert condition(jobs, "works") is None


def test_a_job_that_starts_in_time_costs_no_list_of_pods_while_it_runs(world, operator, ns):
    pod_exists(world, ns)
    world.api.create(ns, "semaphores", semaphore("q", 2))
    jobs = Jobs(world, ns)
    with requests_seen(world) as (kubeconfig, seen), world.operator("jobs", "--pending-timeout", "4s", kubeconfig=kubeconfig, log_name="jobs.log"):
        jobs.create(job("works"))
        set_status(jobs, jobs.pod("works"), {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]})
        jobs.create(job("stuck"))
        wait_for("the stuck Job is failing", lambda: condition(jobs, "stuck"))
        assert seen.count(("GET", world.api.path(ns, "pods"))) == 1, "only the Pods of the stuck Job are listed"


@pytest.mark.long
@pytest.mark.waits
def test_a_job_and_a_gated_pod_get_a_warning_and_a_metric_after_ten_minutes(world, operator, ns):
    pod_exists(world, ns)
    jobs, pods = Jobs(world, ns), Pods(world, ns)
    pods.primitive(SEMAPHORE, "q", permits=2)
    with (policies(world), jobs_user(world, f"jobs-{ns}") as kubeconfig, opening_gates(world) as pods_program,
          world.operator("jobs", kubeconfig=kubeconfig, log_name="jobs.log") as jobs_program):
        began = time.monotonic()
        jobs.create(job("stuck"))
        pods.create("alone", "semaphore/q")
        set_status(jobs, jobs.pod("stuck"), NO_IMAGE)
        jobs.until_event("stuck", "HolderNotStarted: the Job holds semaphore q", timeout=660)
        assert time.monotonic() - began >= 600
        jobs.until_event("stuck", "ImagePullBackOff")
        pods.has_event("alone", "HolderNotStarted: the Pod holds semaphore q")
        for program, series in ((jobs_program, f'konductor_jobs_not_started_seconds{{namespace="{ns}",name="stuck",reason="ImagePullBackOff"}}'),
                                (pods_program, f'konductor_pods_not_started_seconds{{namespace="{ns}",name="alone",reason="NotScheduled"}}')):
            assert program.metrics()[series] >= 599, "the programs know the API server's time to a second"
        assert condition(jobs, "stuck") is None
