"""Where the API server keeps its objects. Each store stands for clusters that users have."""

import os
import platform
import shutil
import subprocess
from pathlib import Path

from base import HERE, Failure, last_lines
from go_program import go_program, is_packaged

ETCD, LARGE_VERSIONS, KINE, PACKAGED = STORES = "etcd", "large-versions", "kine", "packaged-etcd"
TOOLS = {LARGE_VERSIONS: "etcdutl", KINE: "kine", PACKAGED: "etcd"}
FIRST_LARGE_VERSION = 1_789_445_152_000_000_000  # GKE's resourceVersions look like a time in nanoseconds


def has_packaged_etcd() -> bool:
    return is_packaged("etcd") and platform.machine() == "x86_64" and not os.environ.get("KUBEBUILDER_ASSETS")


def tool(store: str) -> Path:
    """The program that this store needs. It is built first if it is missing."""
    if store == PACKAGED and not has_packaged_etcd():
        raise Failure(f"--store {PACKAGED} needs micromamba, mamba or conda on amd64. Use --store {ETCD}.")
    return go_program(HERE / "tools" / TOOLS[store])


def raise_versions(data: Path) -> None:
    """`data` is the directory of a stopped etcd."""
    before = data.rename(data.with_suffix(".small"))
    command = [str(tool(LARGE_VERSIONS)), "snapshot", "restore", str(before / "member/snap/db"), "--skip-hash-check",
               f"--data-dir={data}", f"--bump-revision={FIRST_LARGE_VERSION}", "--mark-compacted"]
    done = subprocess.run(command, check=False, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode != 0:
        raise Failure(f"etcdutl cannot raise the revision of {data}:\n{last_lines(done.stdout)}")
    shutil.rmtree(before)


def kine_command(folder: Path, port: int) -> list[str]:
    """With SQLite, as in k3s. `folder` is the cluster's."""
    return [str(tool(KINE)), f"--endpoint=sqlite://{folder}/kine.db?_journal_mode=WAL&_busy_timeout=30000&_txlock=immediate",
            f"--listen-address=127.0.0.1:{port}", "--metrics-bind-address=0", f"--trusted-ca-file={folder}/pki/etcd-ca.crt",
            f"--server-cert-file={folder}/pki/etcd.crt", f"--server-key-file={folder}/pki/etcd.key"]
