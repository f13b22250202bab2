"""A third party's plugin in a cluster, in an image or a volume, as docs/using-plugins.md tells."""
import re
import shutil

import pytest
from harness.images import CLI, OPERATOR, image_with
from harness.node import IMAGE, SAFE, exit_code, is_finished, pod
from harness.node_programs import SYSTEM, in_the_cluster
from harness.pages import BLOCK
from harness.world import BUILD, ROOT, wait_for

PLUGIN = BUILD / "tests/plugins/toys/bookshelf.so"
WITH_OPERATOR = "registry.example.com/konductor:1"
WITH_CLI = "registry.example.com/kondctl:1"


def documented(words):
    """The one block of the page that has them."""
    block, = (block for _, block in BLOCK.findall((ROOT / "docs/using-plugins.md").read_text()) if words in block)
    return block


def documented_image(world, base, name):
    """What the page's Dockerfile makes of that base."""
    directory, = re.fullmatch(r"FROM \S+\nCOPY --chmod=644 lantern.so /(\S+/)\n", documented(f"FROM {base}\n")).groups()
    return image_with(world, name, {directory + PLUGIN.name: PLUGIN.read_bytes()}, base)


def start(world, ns, name, image, *args, directory=None):
    """A Pod that runs the image's entrypoint. It sees `directory` of the node as /plugins, read-only."""
    mounts = [{"name": "plugins", "mountPath": "/plugins", "readOnly": True}] if directory else []
    volumes = [{"name": "plugins", "hostPath": {"path": str(directory), "type": "Directory"}}] if directory else []
    main = {"name": "main", "image": image, "args": list(args), "securityContext": SAFE, "volumeMounts": mounts}
    world.api.create(ns, "pods", pod(name, [main], volumes=volumes))


def result(world, ns, name):
    """The Pod's exit code and log."""
    return exit_code(world.wait_for_pod(ns, name, "has ended", is_finished)), world.logs(ns, name)


def is_served(world, ns, name):
    world.api.create(ns, "bookshelves", {"apiVersion": "sync.konductor.io/v1", "kind": "Bookshelf", "metadata": {"name": name}, "spec": {}})
    conditions = wait_for(f"{name} is served", lambda: world.api.get(ns, "bookshelves", name).get("status", {}).get("conditions"), 60)
    return {one["type"]: one["status"] for one in conditions}["Ready"] == "True"


@pytest.mark.long
@pytest.mark.alone
def test_a_plugin_arrives_in_the_operators_image(world):
    world.control("image", documented_image(world, IMAGE, WITH_OPERATOR))
    with in_the_cluster(world), world.namespace() as ns:
        world.kubectl("-n", SYSTEM, "set", "image", "deployment", "konductor", f"konductor={WITH_OPERATOR}")
        world.kubectl("-n", SYSTEM, "rollout", "status", "deployment", "konductor", "--timeout=90s", timeout=100)
        assert is_served(world, ns, "shelf")


def test_an_image_from_the_cli_image_has_the_plugins_commands(world):
    world.control("image", documented_image(world, CLI, WITH_CLI))
    with world.namespace() as ns:
        assert is_served(world, ns, "shelf")
        for name, image in {"derived": WITH_CLI, "plain": CLI}.items():
            start(world, ns, name, image, "bookshelf", "borrow", "shelf", "--mode=write", "--wait", "--timeout=60s")
        with_plugin, without = result(world, ns, "derived"), result(world, ns, "plain")
        assert with_plugin[0] == 0, with_plugin
        assert without[0] == 2 and "lacks the plugin for the cluster's Bookshelf" in without[1], without
        loan, = world.api.list(ns, "loans")
        assert (loan["spec"]["pod"]["name"], loan["spec"]["mode"]) == ("derived", "write") and loan["status"]["grantedAt"], loan


def test_a_read_only_directory_of_root_needs_no_trust(world):
    """In place of an image volume, which the node's containerd cannot mount: the page's flags, and files as such a volume shows them."""
    flags = re.search(r"args: \[(.*)\]", documented("image: {reference:"))[1].split(", ")
    of_root, of_all = world.dir / "volume-of-root", world.dir / "volume-of-all"
    for directory, mode in ((of_root, 0o755), (of_all, 0o777)):
        directory.mkdir()
        directory.chmod(mode)
        shutil.copyfile(PLUGIN, directory / PLUGIN.name)
        (directory / PLUGIN.name).chmod(0o644)
    with world.namespace() as ns:
        assert is_served(world, ns, "shelf")
        # The role is short. Of a long text, such as the CRDs, the node's containerd can lose the end: tests/cluster/README.md.
        start(world, ns, "operator", OPERATOR, "manifests", "--jobs", "role", *flags, directory=of_root)
        start(world, ns, "kondctl", CLI, *flags, "bookshelf", "borrow", "shelf", "--wait", "--timeout=60s", directory=of_root)
        start(world, ns, "refused", CLI, *flags, "plugin", "list", directory=of_all)
        code, said = result(world, ns, "operator")
        assert code == 0 and "- loans\n" in said and "- permits\n" in said, said
        code, said = result(world, ns, "kondctl")
        assert code == 0, said
        _, said = result(world, ns, "refused")
        assert "--trust-plugin-dir /plugins" in said, said
