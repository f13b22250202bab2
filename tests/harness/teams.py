"""Namespaces that share one object, each with a user of its own."""
import contextlib
import types

from harness.client import kondctl
from harness.credentials import until_access, user

ALL = {"from": "All"}


def user_of(world, ns):
    """The kubeconfig of a user who may use Konductor in this namespace and nowhere else."""
    worker = f"worker-{ns}"
    config = user(world, worker)
    world.kubectl("create", "rolebinding", "uses", "-n", ns, "--clusterrole=konductor-user", f"--user={worker}")
    until_access(world, ns, worker, "create", "permits.sync.konductor.io")
    return config


@contextlib.contextmanager
def teams(world):
    """An operator and the namespaces of three teams, each with a user who may use Konductor there and nowhere else."""
    with contextlib.ExitStack() as stack:
        stack.enter_context(world.operator())
        names = [stack.enter_context(world.namespace()) for _ in range(3)]
        configs = {ns: user_of(world, ns) for ns in names}

        def does(ns, verb, name, *flags, **options):
            return kondctl(world, ns, "semaphore", verb, name, *flags, kubeconfig=configs[ns], **options)

        yield types.SimpleNamespace(home=names[0], near=names[1], far=names[2], all=names, configs=configs, does=does)
