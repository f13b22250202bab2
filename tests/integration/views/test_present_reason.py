"""A waiting claim keeps its first message while its reason stays the same. The views show the present one."""
import json

from harness.browser import dashboard
from harness.credentials import allow, user
from harness.kinds import BOOKSHELF
from harness.scenes import scene_in

FIRST, PRESENT = "someone writes on the shelf", "the shelf is recalled"
VIEWS = ("why", "holder/bob"), ("status", "--waiting"), ("status", "bookshelf", "shelf")


def test_views_show_the_present_reason_or_mark_the_stored_one(world, operator):
    with scene_in(world) as scene:
        shelf = scene.primitive("shelf", BOOKSHELF, allowedNamespaces={"from": "All"})
        holder, waiter = scene.holds(shelf, "ann"), scene.waits(shelf, "bob")
        stored = shelf.until(waiter, "Pending", "OnLoan")
        shelf.edit(recall="1h")
        shelf.until(holder, "Revoking")
        for words in VIEWS:
            text = scene.kondctl(*words).stdout
            assert PRESENT in text and FIRST not in text, text
        with dashboard(world, "-n", scene.ns) as served:
            state = json.dumps(served.get("state"))
            assert PRESENT in state and FIRST not in state, state
        # The operator has not written the claim again, and JSON has the object as it is stored.
        (listed,) = json.loads(scene.kondctl("status", "bookshelf", "shelf", "-o", "json").stdout)["waiting"]
        assert listed["status"] == stored and FIRST in str(stored)

        name = f"cy-{scene.ns}"  # cannot list the claims of other namespaces
        allow(world, scene.ns, name, {"verb": "list,get,watch", "resource": "loans.sync.konductor.io,bookshelves.sync.konductor.io"})
        kubeconfig = user(world, name)
        for words in VIEWS:
            text = scene.kondctl(*words, kubeconfig=kubeconfig).stdout
            assert f"last known reason: {FIRST}" in text and PRESENT not in text, text
