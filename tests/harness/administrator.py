"""Follows the procedures of docs/backup.md."""
import shlex

from go_program import go_program

from harness.credentials import Kubeconfig, until_access
from harness.typist import Typist
from harness.world import ROOT, Operator, World


class Administrator(Typist):
    """Has installed the operator with a private image: by kubectl, or by Helm into a namespace of its own."""

    def __init__(self, world: World, with_helm: bool) -> None:
        super().__init__(world, world.kubeconfig)
        self.ns = "locks" if with_helm else "konductor-system"
        self.environment.update(world.etcd_environment())
        if with_helm:
            self.installs_helm(4)
            self.types("helm install konductor packaging/helm/konductor -n locks --create-namespace --take-ownership --force-conflicts "
                       "--set registry=registry.example.com,replicas=3")
        else:
            self.types("sed s,konductor.io/,registry.example.com/, manifests/deploy/operator.yaml | kubectl apply --server-side -f -")
        self.until_the_operator_has_rights()

    def deployment(self) -> dict:
        return self.world.api.get(self.ns, "deployments", "konductor")["spec"]

    def control(self, action: str, *processes: str) -> None:
        for process in processes:
            self.world.run(self.world.cluster, action, process, "--dir", str(self.world.cluster_dir), timeout=200)

    def until_the_operator_has_rights(self) -> None:
        until_access(self.world, "default", f"system:serviceaccount:{self.ns}:konductor", "list", "permits.sync.konductor.io")

    def operator(self) -> Operator:
        """What runs in the Pods of the Deployment: there is no node, so it is a process with the same rights and flags."""
        token = self.world.kubectl("create", "token", "konductor", "-n", self.ns).stdout.strip()
        container = self.deployment()["template"]["spec"]["containers"][0]
        flags = [flag for flag in container["command"][1:] if not flag.startswith("--metrics-address")]
        return Operator(self.world, *flags, "--leader-elect-namespace", self.ns, kubeconfig=Kubeconfig(self.world).with_token(token))

    def restores(self, backup: str, command: str) -> None:
        (self.home / "etcdutl").symlink_to(go_program(ROOT / "tests/cluster/tools/etcdutl"))
        self.control("stop", "controller-manager", "apiserver", "etcd")
        data = self.world.cluster_dir / "etcd"
        data.rename(data.with_name("etcd-before"))
        self.types(command.replace("BACKUP", shlex.quote(backup)).replace("DIR", shlex.quote(str(data))))
        self.control("start", "etcd")
