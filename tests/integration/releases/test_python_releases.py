"""The Python package of the previous release with today's kondctl, and today's package with the previous kondctl."""
import pytest
from harness.python_sdk import Program, Stage
from harness.releases import (
    PREVIOUS,
    Release,
    files_of,
    needs_release,
)
from harness.world import ROOT, wait_for

USES = """
    import contextlib, logging
    logging.basicConfig(level=logging.INFO)
    print(kondctl.__path__[0])

    def error_of(claim):
        try:
            with claim:
                pass
        except kondctl.Error as error:
            return error

    with kondctl.pool("p") as held:
        print(held.item)
    print(*(type(error_of(kondctl.semaphore("q", **how))).__name__ for how in ({"blocking": False}, {"timeout": 3})))
    with contextlib.suppress(ZeroDivisionError), kondctl.once("o"):
        1 / 0
    print(*(kondctl.once("o")(lambda: "ran")() for _ in range(2)))
    kondctl.barrier("b").arrive("a", timeout=60)
    kondctl.rate_limit("r").take()
    print(error_of(kondctl.rate_limit("r", blocking=False)).retry_after > 3000)

    kondctl.rate_limit("paused").pause("1800")
    print(type(error_of(kondctl.rate_limit("paused", blocking=False))).__name__)

    async def until_lost():
        async with kondctl.lease("l"):
            print("held")
            await asyncio.sleep(600)
    asyncio.run(until_lost())
"""


@needs_release
@pytest.mark.parametrize("previous", ["package", "kondctl"])
def test_package_works_with_kondctl_of_another_release(world, ns, operator, monkeypatch, previous):
    stage = Stage(world, ns, monkeypatch)
    source = (files_of(world, PREVIOUS, "sdk/python/src") if previous == "package" else ROOT) / "sdk/python/src"
    if previous == "package":
        monkeypatch.setenv("PYTHONPATH", str(source))
    else:
        release = Release(world)
        monkeypatch.setenv("KONDCTL", str(release.program))
        monkeypatch.setenv("KONDUCTOR_PLUGIN_DIR", str(release.plugins))
    lease, pool, paused = stage.lease("l"), stage.pool("p", ["item"]), stage.semaphore("q", permits=0)
    stage.once("o")
    stage.barrier("b", expected=1)
    stage.rate_limit("r", limit=1, per="1h")
    stage.rate_limit("paused", limit=1, per="1h", max_pause="1h")
    with Program(USES) as program:
        for line in (source / "kondctl", "item", "Busy Timeout", "ran None", True, "Busy", "held"):
            program.says(str(line))
        lease.lose()
        said = program.end(1)
    assert "INFO:kondctl:waiting for semaphore" in said and "Lost: lease l" in said
    wait_for("no claim is left", lambda: not pool.claims() and not paused.claims())
