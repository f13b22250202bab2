"""konductor.service as it is packaged, started by a real systemd."""
from pathlib import Path

from api_server import api_server
from booted import BootedRoot


def shown(root: BootedRoot, name: str) -> str:
    return root.run("systemctl", "show", "--value", f"--property={name}", "konductor").strip()


def it_does_not_start_without_a_kubeconfig(root: BootedRoot) -> None:
    refused = root.process("systemctl", "start", "konductor")
    assert refused.returncode != 0 and "Assertion failed" in refused.stdout, refused.stdout


def it_grants(root: BootedRoot, semaphore: str) -> None:
    root.run("kondctl", "semaphore", "create", semaphore, "--permits=1", "--ttl=1m")
    root.run("kondctl", "semaphore", "acquire", semaphore, "--wait", "--timeout=60s", "--holder=test")
    assert shown(root, "NRestarts") == "0", "the operator has ended, and systemd has started it again"


def it_is_confined(root: BootedRoot) -> None:
    """In a container systemd leaves out, without failing, what it cannot set up."""
    process = f"/proc/{shown(root, 'MainPID')}"
    status = {name: value.strip() for name, _, value in (line.partition(":") for line in root.run("cat", f"{process}/status").splitlines())}
    assert status["Name"] == "konductor" and "0" not in status["Uid"].split(), status
    assert (int(status["CapBnd"], 16), status["NoNewPrivs"], status["Seccomp"]) == (0, "1", "2"), status
    refused = root.process("touch", f"{process}/root/etc/written")
    assert "Read-only file system" in refused.stdout, f"the operator's /etc is not read-only: {refused.stdout}"


def an_upgrade_restarts_it(root: BootedRoot) -> None:
    before = shown(root, "InvocationID")
    root.run("dpkg", "--install", root.changed("konductor-operator", Version="99"))
    assert shown(root, "InvocationID") not in ("", before), "the operator of the former version still runs, or none does"
    it_grants(root, "after-the-upgrade")


def removal_stops_it(root: BootedRoot) -> None:
    root.run("apt-get", "remove", "-qq", "konductor-operator")
    assert shown(root, "ActiveState") == "inactive", shown(root, "ActiveState")


def the_service_grants_until_it_is_removed(suite: str, packages: Path) -> None:
    root = BootedRoot(suite, packages)
    with api_server(root) as server, root.booted():
        root.install("konductor-operator", "konductor-plugin-semaphore", "kondctl")
        server.apply(root.run("konductor", "manifests"))
        try:
            it_does_not_start_without_a_kubeconfig(root)
            root.run("install", "-D", "-m", "600", "/root/kubeconfig", "/etc/konductor/kubeconfig")
            root.run("systemctl", "enable", "--now", "konductor")
            it_grants(root, "api-quota")
            it_is_confined(root)
            an_upgrade_restarts_it(root)
            removal_stops_it(root)
        except AssertionError as failure:
            raise AssertionError(f"{failure}\n{root.process('journalctl', '--no-pager', '--lines=40').stdout}") from None
