"""The images, and what kondctl says in pods that may not, or cannot, ask."""
import json
import re

from harness.images import CLI, OPERATOR, SHORT, images_of
from harness.kinds import semaphore
from harness.node import (
    IMAGE,
    SAFE,
    acquire,
    container,
    exit_code,
    is_finished,
    pod,
    status_of,
)
from harness.world import BUILD, ROOT

LIMIT = 30_000_000
PARTS = {"usr/lib/konductor/1/semaphore.so", "etc/passwd", "etc/group", "tmp", "etc/ssl/certs/ca-certificates.crt", "usr/lib/ssl/cert.pem"}
FOR_SCANNERS = {"etc/os-release", "usr/lib/os-release",
                *(f"var/lib/dpkg/status.d/{name}" for name in ("base-files", "ca-certificates", "libc6", "libssl3"))}
PROGRAMS = {IMAGE: {"konductor", "kondctl"}, OPERATOR: {"konductor"}, CLI: {"kondctl"}, SHORT: {"kondctl"}}


def is_release(world):
    """Debug information is not what is shipped."""
    return ".debug_info" not in world.run("readelf", "--section-headers", "--wide", str(BUILD / "bin/kondctl")).stdout


def test_the_images_are_small_and_have_no_shell(world):
    images = dict(images_of(world.first_dir / "konductor.tar"))
    assert images.keys() == PROGRAMS.keys(), images.keys()
    for image, files in images.items():
        assert PARTS <= files.keys(), PARTS - files.keys()
        assert {"libgcc_s.so.1", "libstdc++.so.6"} <= {name.rpartition("/")[2] for name in files if name.startswith("lib/")}, "plugins of others need them"
        assert {name.removeprefix("usr/bin/") for name in files if name.startswith("usr/bin/")} == PROGRAMS[image], files.keys()
        assert not [name for name in files if name.rpartition("/")[2] in ("sh", "bash", "dash", "busybox")] and "bin" not in files, files.keys()
        bundle = sum(size for name, size in files.items() if name.startswith("konductor/"))
        assert bool(bundle) == (image == IMAGE)
        size = sum(files.values())
        print(f"      {image}: {size / 1e6:.1f} MB unpacked" + ("" if is_release(world) else " in a debug build: the limit is for a release build"))
        assert max(bundle, size - bundle) < LIMIT or not is_release(world)


def test_each_image_has_the_records_that_scanners_read(world):
    """tests/packages/test_scan.py gives them to a real scanner."""
    missing = {image: FOR_SCANNERS - files.keys() for image, files in images_of(world.first_dir / "konductor.tar")}
    assert missing == {image: set() for image in PROGRAMS}


def test_a_list_in_spdx_names_what_is_in_the_images(world):
    world.run(str(ROOT / "packaging/release/spdx"), str(world.first_dir / "konductor.tar"))
    document = json.loads((world.first_dir / "konductor.spdx.json").read_text())
    names = {package["SPDXID"]: package["name"] for package in document["packages"]}
    contents = {names[one["relatedSpdxElement"]] for one in document["relationships"]
                if one["relationshipType"] == "CONTAINS" and names[one["spdxElementId"]] == CLI}
    assert {"konductor", "libc6", "libssl3", "libstdc++6", "ca-certificates"} <= contents, contents
    static = {names[one["relatedSpdxElement"]] for one in document["relationships"] if one["relationshipType"] == "STATIC_LINK"}
    assert static & {"libstdc++6", "libgcc-s1"} == {"libstdc++6"}, static
    compiled_in = next(package for package in document["packages"] if package["name"] == "libyaml-cpp-dev")
    assert re.search(r"&distro=\w+-[\d.]+&upstream=yaml-cpp$", compiled_in["externalRefs"][0]["referenceLocator"]), compiled_in


def test_they_run_as_any_user_on_a_read_only_root(world):
    with world.namespace(users=False) as ns:
        anybody = {**SAFE, "runAsUser": 1234567, "runAsGroup": 7654321}
        pods = {  # its image, what it runs, and a word of what that prints
            "version": (IMAGE, {"command": ["kondctl", "version"]}, "kondctl"),
            "plugins": (CLI, {"command": ["kondctl", "plugin", "list"]}, "semaphore"),
            "short": (SHORT, {"args": ["version"], "imagePullPolicy": "Never"}, "kondctl"),
            "operator": (OPERATOR, {"args": ["manifests"]}, "CustomResourceDefinition"),
        }
        for name, (image, runs, _) in pods.items():
            world.api.create(ns, "pods", pod(name, [{"name": "main", "image": image, "securityContext": anybody, **runs}]))
        for name, (_, _, word) in pods.items():
            assert exit_code(world.wait_for_pod(ns, name, "has ended", is_finished)) == 0, world.describe(ns)
            assert word in world.logs(ns, name), world.logs(ns, name)
        world.api.create(ns, "pods", pod("shell", [container("main", "sh", "-c", "true", image=IMAGE)]))
        shell = world.wait_for_pod(ns, "shell", "has ended", is_finished)
        assert "executable file not found" in str(status_of(shell)["state"]), status_of(shell)


def test_who_has_no_rights_hears_which_are_missing(world):
    with world.namespace(users=False) as ns:
        world.api.create(ns, "semaphores", semaphore("q", 1))
        world.kubectl("-n", ns, "create", "serviceaccount", "reader")
        world.kubectl("-n", ns, "create", "role", "reader", "--verb=get", "--resource=semaphores.sync.konductor.io")
        world.kubectl("-n", ns, "create", "rolebinding", "reader", "--role=reader", f"--serviceaccount={ns}:reader")
        missing = {"default": ("get", "semaphores"), "reader": ("create", "permits")}
        for account in missing:
            world.api.create(ns, "pods", pod(account, [container("main", "true")], [acquire("acquire", "--wait")], serviceAccountName=account))
        for account, (verb, resource) in missing.items():
            ended = world.wait_for_pod(ns, account, "has ended", is_finished)
            said = world.logs(ns, account, "acquire")
            assert exit_code(ended, "acquire") == 5, said
            for words in (f"system:serviceaccount:{ns}:{account}", f'cannot {verb} resource "{resource}"',
                          f"ask for a Role that allows {verb} on {resource} of API group sync.konductor.io in namespace {ns}"):
                assert words in said, said


def test_without_a_token_it_says_so(world, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    world.api.create(ns, "pods", pod("silent", [container("main", "true")], [acquire("acquire", "--wait")], automountServiceAccountToken=False))
    ended = world.wait_for_pod(ns, "silent", "has ended", is_finished)
    said = world.logs(ns, "silent", "acquire")
    assert exit_code(ended, "acquire") == 2, said
    assert "this pod has no usable service account token" in said and "/var/run/secrets/kubernetes.io/serviceaccount/token" in said, said
