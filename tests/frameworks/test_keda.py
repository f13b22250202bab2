"""The ScaledJob of the manual, run by KEDA's own operator. A server of the test stands in for the list in Redis."""
import contextlib
import json
import shutil
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
import yaml
from frameworks import on_host
from frameworks.programs import folder_of, source_of
from frameworks.runs import UNTIL_TOLD, job, manifest_of
from harness.workloads import merged

pytestmark = pytest.mark.usefixtures("keda")
PAUSED = "autoscaling.keda.sh/paused"


@pytest.fixture(scope="module")
def keda(cluster):
    """Only the operator. A ScaledJob needs neither KEDA's metrics server nor its webhooks."""
    cluster.new_dir()
    crds = (source_of("keda", "github.com/kedacore/keda/v2") / "config/crd/bases").glob("*.yaml")
    on_host.apply(cluster, [yaml.load(file.read_text(), yaml.CSafeLoader) for file in crds])
    on_host.until_established(cluster)
    keys, probes, log = on_host.certificate(cluster, "keda"), on_host.free_port(), cluster.dir / "keda.log"
    shutil.copyfile(keys / "tls.crt", keys / "ca.crt")
    command = [folder_of("keda") / "operator", "--enable-prometheus-metrics=false", "--enable-opentelemetry-metrics=false", f"--cert-dir={keys}",
               f"--health-probe-bind-address=127.0.0.1:{probes}", "--metrics-service-bind-address=127.0.0.1:0"]
    env = {"KUBECONFIG": str(cluster.kubeconfig), "WATCH_NAMESPACE": "", "POD_NAMESPACE": "default", "KEDA_CLUSTER_OBJECT_NAMESPACE": "default"}
    with on_host.process(command, log, env) as running:
        on_host.until(running, log, "KEDA is ready", lambda: on_host.is_ready(probes))
        yield


class Queue(BaseHTTPRequestHandler):
    """Tells KEDA's scaler `metrics-api` how many messages there are."""

    def do_GET(self):
        self.server.polls += 1
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"length": self.server.length}).encode())

    def log_message(self, *_):
        pass


class ScaledJob:
    """That of the page, with another image, command and trigger. KEDA polls its queue each second."""

    def __init__(self, runs, queue):
        self.runs, self.queue = runs, queue
        self.semaphore, self.manifest = manifest_of("others.md", "## KEDA")
        self.name, spec = self.manifest["metadata"]["name"], self.manifest["spec"]
        self.most = spec["maxReplicaCount"]
        spec["jobTargetRef"]["template"]["spec"].update(job("", UNTIL_TOLD)["spec"]["template"]["spec"])
        source = {"url": f"http://127.0.0.1:{queue.server_port}", "valueLocation": "length", "targetValue": "1"}
        spec.update(pollingInterval=1, triggers=[{"type": "metrics-api", "metadata": source}])

    def apply(self, messages, permits=None, **spec):
        """kubectl adds an annotation with the whole manifest, which KEDA copies to the Jobs."""
        self.manifest = merged(self.manifest, {"spec": spec})
        if permits is not None:
            self.semaphore["spec"]["permits"] = permits
        self.kubectl("apply", "-f", "-", input=yaml.safe_dump_all([self.semaphore, self.manifest]))
        # KEDA starts the loop of a new ScaledJob twice, and the second loop may miss Jobs that the first has just created.
        self.let_keda_poll()
        self.queue.length = messages

    def kubectl(self, *words, **options):
        return self.runs.world.kubectl("-n", self.runs.ns, *words, **options)

    def jobs(self):
        """The names of those that have not finished: the started Jobs, and the suspended Jobs."""
        own = [one for one in self.runs.api.list(self.runs.ns, "jobs") if one["metadata"]["labels"].get("scaledjob.keda.sh/name") == self.name
               and not on_host.has_condition(one, "Complete") and not on_host.has_condition(one, "Failed")]
        return tuple(sorted(self.runs.know({**one, "apiVersion": "batch/v1", "kind": "Job"}) for one in own if one["spec"]["suspend"] is suspended)
                     for suspended in (False, True))

    def until_jobs(self, started, waiting, without=()):
        """Returns as jobs() does, when each of these Jobs has a Permit and no other Permit is left."""
        def look():
            found = self.jobs()
            is_so = [*map(len, found), len(self.runs.permits())] == [started, waiting, started + waiting]
            return is_so and set(without).isdisjoint(found[0] + found[1]) and found
        return self.runs.until(f"{started} Jobs have started and {waiting} wait", look)

    def let_keda_poll(self, times=3):
        """KEDA has then acted on all but the last of these polls."""
        before = self.queue.polls
        self.runs.until("KEDA has polled", lambda: self.queue.polls >= before + times)


@pytest.fixture
def scaled(runs):
    with ThreadingHTTPServer(("127.0.0.1", 0), Queue) as queue, contextlib.ExitStack() as stack:
        queue.length = queue.polls = 0
        threading.Thread(target=queue.serve_forever, daemon=True).start()
        stack.callback(queue.shutdown)
        made = ScaledJob(runs, queue)
        stack.callback(made.kubectl, "delete", "scaledjobs.keda.sh", "--all")  # only KEDA removes its finalizer
        yield made


def test_the_jobs_of_the_page_wait_without_a_pod_and_free_their_permits_after_success_failure_and_deletion(runs, scaled):
    scaled.apply(messages=7, jobTargetRef={"backoffLimit": 0})
    (succeeds, fails, deleted), waiting = scaled.until_jobs(3, 4)
    scaled.queue.length = 0
    scaled.let_keda_poll()
    assert scaled.jobs()[1] == waiting, "KEDA keeps waiting Jobs when the queue is empty"
    assert not any(runs.pods(name) for name in waiting)

    runs.end(succeeds)
    runs.succeed(succeeds)
    scaled.until_jobs(3, 3)
    runs.end(fails, 1)
    assert runs.finished(fails) == "Failed"
    scaled.until_jobs(3, 2)
    runs.delete(deleted)
    started, _ = scaled.until_jobs(3, 1)

    runs.at_work(started[0])
    scaled.kubectl("delete", "scaledjobs.keda.sh", scaled.name)
    runs.until_no_permit_is_left()


@pytest.mark.parametrize("strategy", ["default", "accurate", "eager"])
def test_waiting_jobs_count_for_max_replica_count(scaled, strategy):
    scaled.apply(messages=100, permits=1, scalingStrategy={"strategy": strategy})
    before = scaled.until_jobs(1, scaled.most - 1)
    scaled.runs.at_work(before[0][0])
    scaled.let_keda_poll()
    assert scaled.jobs() == before


def test_the_strategy_eager_counts_a_waiting_job_twice(scaled):
    scaled.apply(messages=1, permits=0, scalingStrategy={"strategy": "eager"})
    before = scaled.until_jobs(0, scaled.most // 2)
    scaled.let_keda_poll()
    assert scaled.jobs() == before


@pytest.mark.parametrize(("share", "times"), [("1", 1), ("0.5", 2), ("0", None)])
def test_the_strategy_custom_exceeds_max_replica_count_unless_it_counts_each_job(runs, scaled, share, times):
    scaled.apply(messages=100, permits=0, maxReplicaCount=2, scalingStrategy={"strategy": "custom", "customScalingRunningJobPercentage": share})
    if times is None:
        runs.until("Jobs pile up", lambda: len(scaled.jobs()[1]) >= 10)
    else:
        before = scaled.until_jobs(0, 2 * times)
        scaled.let_keda_poll()
        assert scaled.jobs() == before


def test_a_rollout_replaces_all_jobs_and_the_new_ones_start_after_the_old_pods(runs, scaled):
    scaled.apply(messages=2, permits=1)
    [old], [old_waiting] = scaled.until_jobs(1, 1)
    with runs.follow(old) as log:
        scaled.apply(messages=2, jobTargetRef={"backoffLimit": 1})
        [new], _ = scaled.until_jobs(1, 1, without=[old, old_waiting])
        runs.at_work(new)
        assert log.all_times()[-1] < runs.times(new, runs.pods(new)[0])[0]


def test_a_gradual_rollout_keeps_running_and_waiting_jobs(runs, scaled):
    scaled.apply(messages=2, permits=1, rollout={"strategy": "gradual"})
    [first], [second] = scaled.until_jobs(1, 1)
    scaled.apply(messages=2, jobTargetRef={"backoffLimit": 1})
    scaled.let_keda_poll()
    runs.end(first)
    started, [new] = scaled.until_jobs(1, 1, without=[first])
    assert started == [second]
    assert [runs.get(name)["spec"]["backoffLimit"] for name in (second, new)] == [6, 1]


def test_waiting_jobs_of_a_paused_scaledjob_still_start(runs, scaled):
    scaled.apply(messages=2, permits=1)
    [first], [second] = scaled.until_jobs(1, 1)
    scaled.kubectl("annotate", "scaledjobs.keda.sh", scaled.name, f"{PAUSED}=true")
    scaled.kubectl("wait", "scaledjobs.keda.sh", scaled.name, "--for=condition=Paused")
    runs.end(first)
    runs.at_work(second)
    scaled.until_jobs(1, 0)

    scaled.kubectl("annotate", "scaledjobs.keda.sh", scaled.name, f"{PAUSED}-")
    assert scaled.until_jobs(1, 1)[0] == [second]


def test_a_scaledjob_without_suspend_gets_no_job_and_an_event_says_why(runs, scaled):
    scaled.apply(messages=1, jobTargetRef={"suspend": None})
    events = runs.until("KEDA reports the error", lambda: [one for one in runs.api.list(runs.ns, "events") if one["reason"] == "KEDAJobCreateFailed"])
    assert "suspend: true" in events[0]["message"]
    assert scaled.jobs() == ([], [])
