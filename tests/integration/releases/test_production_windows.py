"""A Window that 0.7.0 has stored may have a range that today's CRD refuses."""
import json

from harness.releases import crds_as_before
from harness.windows import Window
from harness.world import World, wait_for

PATTERN = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/closed/items/pattern"
TYPO = {"apiVersion": "sync.konductor.io/v1", "kind": "Window", "metadata": {"name": "w"}, "spec": {"closed": ["11/26/2037"]}}


def test_a_stored_bad_range_takes_a_status_an_override_and_its_correction(world: World, ns: str) -> None:
    def is_created(*flags: str, name: str = "w") -> bool:
        manifest = json.dumps({**TYPO, "metadata": {"name": name}})
        return world.kubectl("create", "-n", ns, *flags, "-f", "-", input=manifest, check=False).returncode == 0

    with crds_as_before(world):
        world.kubectl("patch", "crd", "windows.sync.konductor.io", "--type=json", "-p", json.dumps([{"op": "remove", "path": PATTERN}]))
        wait_for("the typo is stored", is_created)
    wait_for("the typo is refused", lambda: not is_created("--dry-run=server", name="other"))
    window = Window(world, ns)
    with world.operator():
        wait_for("the status names the mistake", lambda: "a date has the form 2027-12-24" in json.dumps(window.get().get("status")))
        window.kondctl("close", "--until=2h")
        window.kondctl("set", "--closed=2037-11-26")
        window.shows("Closed")
        window.kondctl("resume")
        window.shows("Open")
