"""A third party's plugin in a cluster, by each way that docs/plugins.md tells."""
import hashlib
import io
import json
import re
import shutil
import tarfile

import pytest
from harness.images import CLI, OPERATOR
from harness.node import BUSYBOX, IMAGE, SAFE, exit_code, is_finished, pod
from harness.node_programs import SYSTEM, in_the_cluster
from harness.pages import BLOCK
from harness.world import BUILD, ROOT, wait_for

PLUGIN = BUILD / "tests/plugins/toys/bookshelf.so"
DOCUMENTED = "registry.example.com/bookshelf"
WITH_CP, WITH_OPERATOR = f"{DOCUMENTED}:1", "registry.example.com/konductor:1"
WITH_CLI = "registry.example.com/kondctl:1"


def copied_into(world, archive, base, path, name):
    """An archive with one image: what `FROM base` and `COPY bookshelf.so path` make."""
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w") as tar:
        add(tar, path, PLUGIN.read_bytes())
    target = world.dir / f"{name.replace('/', '_')}.tar"
    with tarfile.open(world.first_dir / archive) as old, tarfile.open(target, "w") as new:
        image = next(one for one in json.load(old.extractfile("manifest.json")) if base in one["RepoTags"])
        settings = json.load(old.extractfile(image["Config"]))
        settings["rootfs"]["diff_ids"].append(f"sha256:{hashlib.sha256(layer.getvalue()).hexdigest()}")
        for file in image["Layers"]:
            add(new, file, old.extractfile(file).read())
        add(new, "plugin.tar", layer.getvalue())
        add(new, "config.json", json.dumps(settings).encode())
        manifest = [{"Config": "config.json", "RepoTags": [name], "Layers": [*image["Layers"], "plugin.tar"]}]
        add(new, "manifest.json", json.dumps(manifest).encode())
    return str(target)


def add(tar, name, data):
    entry = tarfile.TarInfo(name)
    entry.size = len(data)
    tar.addfile(entry, io.BytesIO(data))


def documented(words):
    """The one block of the page that has them."""
    block, = (block for _, block in BLOCK.findall((ROOT / "docs/plugins.md").read_text()) if words in block)
    return block


def documented_patch():
    """As it stands on the page, with a tag: without one, the node would ask a registry for the latest."""
    return documented("--patch-file bookshelf.yaml").replace(f"{DOCUMENTED} ", f"{WITH_CP} ")


def documented_image(world, base, name):
    """What the page's Dockerfile makes of that base."""
    directory, = re.fullmatch(r"FROM \S+\nCOPY --chmod=644 bookshelf.so /(\S+/)\n", documented(f"FROM {base}\n")).groups()
    return copied_into(world, "konductor.tar", base, f"{directory}bookshelf.so", name)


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
def test_a_plugin_arrives_by_an_init_container_or_in_the_operators_image(world):
    world.control("image", copied_into(world, "work.tar", BUSYBOX, "bookshelf.so", WITH_CP),
                  documented_image(world, IMAGE, WITH_OPERATOR))
    patch = world.dir / "bookshelf.yaml"
    patch.write_text(documented_patch())
    ways = {"init-container": ["patch", "deployment", "konductor", "--patch-file", str(patch)],
            "image": ["set", "image", "deployment", "konductor", f"konductor={WITH_OPERATOR}"]}
    for way, change in ways.items():
        with in_the_cluster(world), world.namespace() as ns:
            world.kubectl("-n", SYSTEM, *change)
            world.kubectl("-n", SYSTEM, "rollout", "status", "deployment", "konductor", "--timeout=90s", timeout=100)
            assert is_served(world, ns, way)


def test_an_image_from_the_cli_image_has_the_plugins_commands(world):
    world.control("image", documented_image(world, CLI, WITH_CLI))
    with world.namespace() as ns:
        assert is_served(world, ns, "shelf")
        for name, image in {"derived": WITH_CLI, "plain": CLI}.items():
            start(world, ns, name, image, "bookshelf", "borrow", "shelf", "--mode=write", "--wait", "--timeout=60s")
        with_plugin, without = result(world, ns, "derived"), result(world, ns, "plain")
        assert with_plugin[0] == 0, with_plugin
        assert without[0] == 2 and "bookshelf" in without[1], without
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
