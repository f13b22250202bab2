"""What the scenarios share: clusters, operators, runs of the driver, the figures."""
import contextlib
import json
import re
import subprocess
import tempfile
import time
from typing import Any

from harness.world import NAMESPACE_NUMBERS, ROOT, World, create_all, wait_for
from base import Failure
from figures import print_table
from harness.kinds import permit, semaphore


class Installation(World):
    """What users have by default: the guards, and the system's OpenSSL settings."""

    ENVIRONMENT = ()

    def up(self):
        super().up()
        self.kubectl("apply", "-f", str(ROOT / "manifests/guards/refuse/guards.yaml"))
        self.kubectl("create", "rolebinding", "probe", "--clusterrole=konductor-user", "--user=probe")
        foreign = json.dumps(permit("probe", "none", pod={"name": "none", "uid": "none"}))
        create = "create", "--as=probe", "--dry-run=server", "--validate=false", "-f", "-"
        wait_for("the guards refuse", lambda: "konductor-claims" in self.kubectl(*create, input=foreign, check=False).stderr, every=0.5)
        return self


class Rig:
    def __init__(self, driver, claims=None):
        self.driver = driver
        self.claims = claims  # of the scenarios `scale`, `keys`, `views`, `window`, `interfaces`, `gated*`, `several-locks`, `rules`, `neighbours` and `*peers`; None: as many as their limits are for
        self.figures = []
        self.samples = {}  # name: blocks of milliseconds
        self.world: Any = None  # an Installation while a cluster is up
        self.kubernetes = None
        self.used = []  # namespaces with something in them

    # -- clusters

    def up(self):
        self.world = Installation()  # down() must also end a cluster that has come up only in part
        self.world.up()
        self.kubernetes = self.world.api.request("GET", "/version")["gitVersion"]

    def down(self):
        if self.world:
            self.world.down()
        self.world = None
        self.used = []

    @contextlib.contextmanager
    def operator(self, *flags):
        with self.world.operator(*flags) as operator:
            yield operator

    def namespace(self):
        """A new one. Nobody deletes it: that would go on in the background, through what is measured next."""
        self.world.api.request("GET", "/version")  # it may be minutes since the last request; a GET gets over a closed connection
        name = f"bench-{next(NAMESPACE_NUMBERS)}"
        self.used.append(name)
        self.world.api.create("", "namespaces", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}})
        account = self.world.api.path(name, "serviceaccounts", "default")
        wait_for("the namespace has its service account", lambda: self.world.api.request("GET", account, expect_ok=False)[0] == 200)
        return name

    def series(self, metric):
        """The labels and the value of each series of a metric of the API server."""
        return re.findall(rf'^{metric}\{{(.*)\}} (\S+)$', self.world.api.request("GET", "/metrics")["message"], re.M)

    def writes(self, *plurals):
        """How many requests the API server has answered that are no reads or dry runs: of all clients, also those that failed. Without `plurals`, of all types."""
        wanted = [f'resource="{plural}"' for plural in plurals] or [""]
        return sum(float(value) for labels, value in self.series("apiserver_request_total")
                   if re.search('verb="(POST|PUT|PATCH|APPLY|DELETE)', labels) and 'dry_run="All"' not in labels and any(one in labels for one in wanted))

    def requests(self, *plurals: str) -> float:
        """How many requests for these types the API server has answered, except watches: of all clients, also those that failed."""
        wanted = [f'resource="{plural}"' for plural in plurals]
        return sum(float(value) for labels, value in self.series("apiserver_request_total")
                   if 'verb="WATCH"' not in labels and any(one in labels for one in wanted))

    def watches(self, *plurals):
        """How many the API server serves now, of objects of these types."""
        lines = self.series("apiserver_longrunning_requests")
        wanted = [f'resource="{plural}"' for plural in plurals]
        return sum(float(value) for labels, value in lines if 'verb="WATCH"' in labels and any(one in labels for one in wanted))

    def fill(self, operator, primitives, claims, permits):
        """As many semaphores, each with so many claims, in a new namespace. Returns its name when all claims that fit hold."""
        ns = self.namespace()
        create_all(self.world, ns, "semaphores", [semaphore(f"s{i}", permits, ttl="1h") for i in range(primitives)])
        create_all(self.world, ns, "permits", [permit(f"p{i}-{j}", f"s{i}") for j in range(claims) for i in range(primitives)])

        def counts():
            metrics = operator.metrics()
            return [metrics.get(f'konductor_{state}{{kind="Semaphore"}}', -1) for state in ("holding", "waiting")]
        expected = [primitives * permits, primitives * (claims - permits)]
        wait_for("all that fit hold", lambda: counts() == expected, 120, every=0.5)
        return ns

    # -- the driver

    def drive(self, command, ns, on_line=None, **flags):
        """Runs one command of the driver and gives the lines that it printed; `on_line` sees each at once."""
        arguments = [f"--{name}={value}" for name, value in flags.items()]
        lines = []
        with tempfile.TemporaryFile("w+") as complaints:
            process = subprocess.Popen([str(self.driver), command, f"--kubeconfig={self.world.kubeconfig}", f"--namespace={ns}", *arguments],
                                       stdout=subprocess.PIPE, stderr=complaints, text=True)
            try:
                for text in process.stdout:
                    line = json.loads(text)
                    if on_line:
                        on_line(line)
                    lines.append(line)
                status = process.wait()
            finally:
                if process.poll() is None:
                    process.kill()
                    process.wait()
            if status != 0:
                complaints.seek(0)
                raise Failure(f"{command}: {complaints.read().strip()[-800:]}")
        return lines

    def rounds(self, command, on_line=None, **flags):
        """The milliseconds of a run in a namespace of its own."""
        return [line["ms"] for line in self.drive(command, self.namespace(), on_line, **flags) if "ms" in line]

    def clear(self):
        """Nothing of one run is left for the next. No operator runs meanwhile: it would hand everything on."""
        while self.used:
            self.drive("clear", self.used.pop())

    # -- figures

    def add(self, *figures):
        self.figures.extend(figures)

    def keep(self, name, blocks):
        self.samples[name] = blocks
        return blocks

    def run(self, name, scenario):
        began, before = time.monotonic(), len(self.figures)
        print(f"\n{name}", flush=True)
        if scenario.cluster == "own" or (scenario.cluster == "shared" and self.world is None):
            self.down()
            self.up()
        try:
            scenario(self)
            if scenario.cluster == "own":
                self.down()
            elif scenario.cluster == "shared":
                self.clear()
        except Exception:
            self.down()
            raise
        finally:
            print_table(self.figures[before:])
            print(f"{name}: {time.monotonic() - began:.0f} s", flush=True)


def scenario(cluster="shared", by_default=True, needs_driver=True):
    """`own`: a cluster for it alone, as it leaves much behind; `none`: it needs no cluster. Some run only when they are named."""
    def decorate(function):
        function.cluster, function.by_default, function.needs_driver = cluster, by_default, needs_driver
        return function
    return decorate
