"""`make publish`: what a registry has afterwards, and what the person hears when it refuses. The registry is Debian's, on this machine."""
import contextlib
import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from charts import charts
from go_program import go_program
from harness.images import images_of
from harness.world import ROOT, World, wait_for
from processes import free_ports
from project import version

PASSWORD = "me:$2b$04$QFqSlTEAZX/2/0Kc/ckLZ.NRzkzDdzn6X6s7f4v4/421LjCyFLKxS"  # of the user `me`: secret


class Registry:
    """One that is empty, and its user's logins."""

    def __init__(self, world: World, name: str, **settings: object) -> None:
        self.world, self.folder = world, world.dir / f"registry-{name}"
        self.folder.mkdir()
        self.host = f"127.0.0.1:{free_ports(1)[0]}"
        self.env = {"REGISTRY_AUTH_FILE": str(self.folder / "auth.json")}
        storage = {"filesystem": {"rootdirectory": str(self.folder / "data")}, "maintenance": {"readonly": {"enabled": settings.get("readonly", False)}}}
        configuration = {"version": "0.1", "log": {"level": "error", "accesslog": {"disabled": True}}, "storage": storage, "http": {"addr": self.host}}
        if "password" in settings:
            (self.folder / "htpasswd").write_text(str(settings["password"]))
            configuration["auth"] = {"htpasswd": {"realm": "test", "path": str(self.folder / "htpasswd")}}
        (self.folder / "config.yml").write_text(json.dumps(configuration))

    @contextlib.contextmanager
    def running(self) -> Iterator["Registry"]:
        program = self.world.run(str(ROOT / "packaging/setup"), "--path", "registry", timeout=300).stdout.strip()
        with (self.folder / "log").open("wb") as log:
            process = subprocess.Popen([program, "serve", str(self.folder / "config.yml")], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            wait_for("the registry answers", lambda: self.curl("/v2/").returncode == 0)
            yield self
        finally:
            process.terminate()
            process.wait(30)

    def curl(self, path: str) -> subprocess.CompletedProcess:
        return self.world.run("curl", "--silent", "--show-error", f"http://{self.host}{path}", check=False)

    def skopeo(self, command: str, *arguments: str) -> str:
        return self.world.run("skopeo", command, *arguments, env=self.env, timeout=120).stdout

    def publish(self, release: Path, path: str = "team", **options: bool) -> subprocess.CompletedProcess:
        return self.world.run(str(ROOT / "packaging/release/publish"), str(release), f"{self.host}/{path}", env=self.env, timeout=300, **options)


def release_for(registry: Registry) -> Path:
    """What `make release` leaves in dist/, as far as registries take it."""
    release = registry.folder / "dist"
    release.mkdir()
    registry.world.run(str(ROOT / "packaging/setup"), "--package", timeout=600)  # skopeo
    registry.world.make_image(f"{release}/konductor-image-{version()}-amd64.tar", "--tag", version())
    for name, chart in charts(f"{registry.host}/team", version()):
        (release / name).write_bytes(chart)
    return release


@pytest.mark.long
def test_a_published_chart_names_published_images(world: World) -> None:
    with Registry(world, "open").running() as registry:
        release = release_for(registry)
        registry.publish(release)
        helm = [str(go_program(ROOT / "tests/integration/helm4")), "template", "any", "--plain-http", "--kube-version=1.34"]
        shown = world.run(*helm, f"oci://{registry.host}/team/charts/konductor", f"--version={version()}", timeout=120).stdout
        images = set(re.findall(r"image: (\S+)", shown))
        assert images and all(image.startswith(f"{registry.host}/team/") for image in images), images
        for image in images:
            registry.skopeo("inspect", "--tls-verify=false", f"docker://{image}")


@pytest.mark.long
def test_a_pulled_image_is_the_one_that_was_pushed(world: World) -> None:
    with Registry(world, "copy").running() as registry:
        release = release_for(registry)
        registry.publish(release)
        pulled = registry.folder / "pulled.tar"
        registry.skopeo("--insecure-policy", "copy", "--src-tls-verify=false", f"docker://{registry.host}/team/cli:{version()}", f"docker-archive:{pulled}:pulled:1")
        pushed = dict(images_of(next(release.glob("*.tar"))))[f"konductor.io/cli:{version()}"]
        assert list(dict(images_of(pulled)).values()) == [pushed]
        names = json.loads(registry.curl("/v2/_catalog").stdout)["repositories"]
        assert names == [f"team/{name}" for name in ("charts/konductor", "charts/konductor-crds", "cli", "konductor", "operator")], names


@pytest.mark.long
def test_who_is_refused_hears_why_and_what_to_do(world: World) -> None:
    locked, full = Registry(world, "locked", password=PASSWORD), Registry(world, "full", readonly=True)
    release = release_for(locked)

    def refusal(registry: Registry, path: str = "team") -> str:
        done = registry.publish(release, path, check=False)
        assert done.returncode == 1, done
        return done.stderr

    said = refusal(locked)  # it does not run yet
    assert "connection refused. Check its name, and whether it is running." in said, said
    with locked.running(), full.running():
        said = refusal(locked)
        assert f"did not take {locked.host}/team/" in said and f"Log in as somebody who may write there: skopeo login {locked.host}" in said, said
        said = refusal(full)
        assert "it may be read-only" in said, said
        said = refusal(full, "Team")
        assert "REGISTRY must be a host with an optional port and path" in said, said
        locked.skopeo("login", "--tls-verify=false", "--username=me", "--password=secret", locked.host)
        locked.publish(release)
