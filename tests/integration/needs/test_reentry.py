"""A claim inside a claim on the same object."""
import os
import sys

import pytest
from harness.kinds import LEASE, ONCE, POOL, RW_LOCK, SEMAPHORE
from harness.primitive import Primitive
from harness.world import BUILD, ROOT

pytestmark = pytest.mark.usefixtures("operator")
REPLACE = {"permits": 9, "perKey": {"whenBusy": "Replace"}}


def test_an_inner_claim_ends_at_once_if_its_caller_leaves_no_room(world, ns):
    cases = [(LEASE, {}, "", "run --wait -- true", 2), (LEASE, {}, "", "acquire", 3), (LEASE, {}, "", "hold --wait --timeout=1h", 124),
             (LEASE, {}, "--holder=me", "run --holder=me -- true", 2), (POOL, {}, "", "run --wait -- true", 2),
             (ONCE, {}, "--key=a", "run --key=b -- true", 2),
             (RW_LOCK, {}, "--read", "run --wait -- true", 2), (RW_LOCK, {}, "--read", "run --read --wait -- true", 0),
             (SEMAPHORE, {"permits": 2}, "", "run --wait -- true", 0), (SEMAPHORE, {"permits": 2}, "", "run --permits=2 --wait -- true", 2),
             (SEMAPHORE, REPLACE, "--key=a", "run --key=a --wait -- true", 2), (SEMAPHORE, REPLACE, "--key=a", "run --key=b --wait -- true", 0)]
    for number, (kind, spec, outer, inner, code) in enumerate(cases):
        it = Primitive(world, ns, kind, f"it-{number}").create(**spec)
        verb, *flags = inner.split()
        said = it.kondctl("run", *outer.split(), "--", str(BUILD / "bin/kondctl"), f"--plugin-dir={world.plugins}", f"--kubeconfig={world.kubeconfig}",
                          "-n", ns, kind.word, verb, it.name, *flags, expect=code).stderr
        assert ("its own caller holds" in said) == (code != 0) and "--slot" not in said, said


def test_a_python_block_does_not_wait_for_the_blocks_around_it(world, ns):
    Primitive(world, ns, SEMAPHORE).create(permits=2)
    program = f"import kondctl\nq = kondctl.semaphore('q', namespace='{ns}')\nwith q, q:\n print('two')\n with kondctl.semaphore('{ns}/q', namespace='{ns}'): pass"
    env = {"PYTHONPATH": str(ROOT / "sdk/python/src"), "PATH": f"{BUILD / 'bin'}:{os.environ['PATH']}", "KUBECONFIG": str(world.kubeconfig)}
    done = world.run(sys.executable, "-c", program, env=env, check=False)
    assert done.stdout == "two\n" and "UsageError" in done.stderr and "its own caller holds" in done.stderr, done.stderr
