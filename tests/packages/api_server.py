"""A real API server for the programs in a root."""
import contextlib
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

from root import Root, output_of

CLUSTER = Path(__file__).resolve().parents[1] / "cluster/cluster"


class ApiServer:
    def __init__(self, state: Path) -> None:
        self.state = state

    def kubectl(self, *arguments: str | Path) -> str:
        return output_of("bash", "-c", 'eval "$("$0" env --dir "$1")"; exec kubectl "${@:2}"', CLUSTER, self.state, *arguments)

    def apply(self, manifests: str) -> None:
        """Returns when the kinds in them are served."""
        file = self.state / "manifests"
        file.write_text(manifests)
        self.kubectl("apply", "--server-side", "-f", file)
        self.kubectl("wait", "--for=condition=Established", "--timeout=60s", "crd", "--all")


@contextlib.contextmanager
def api_server(root: Root) -> Iterator[ApiServer]:
    """Meanwhile /root/kubeconfig in the root leads to it."""
    kubeconfig = root.path / "root/kubeconfig"
    with tempfile.TemporaryDirectory() as state:
        try:
            output_of(CLUSTER, "up", "--dir", state)
            shutil.copy(Path(state, "kubeconfig"), kubeconfig)
            yield ApiServer(Path(state))
        finally:
            kubeconfig.unlink(missing_ok=True)
            output_of(CLUSTER, "down", "--dir", state)
