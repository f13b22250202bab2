"""The clients of sdk/conformance."""
import json
import os
import sys

import pytest
from harness.world import ROOT

sys.path.append(str(ROOT / "sdk"))
pytest.register_assert_rewrite("conformance")


@pytest.fixture(scope="session")
def clients():
    """The command of each holder program, by the name of its client. sdk/conformance/run names another one instead."""
    if command := os.environ.get("CONFORMANCE_HOLDER"):
        return {"holder": json.loads(command)}
    from harness import go_sdk
    holders = ROOT / "sdk/conformance/holders"
    python = ["env", f"PYTHONPATH={ROOT / 'sdk/python/src'}", sys.executable, str(holders / "python.py")]
    go = ["env", "GORACE=atexit_sleep_ms=0", str(go_sdk.holder())]
    return {"python": python, "asyncio": [*python, "--asyncio"], "go": go, "run": [str(holders / "kondctl-run")],
            "perl": [str(ROOT / "docs/examples/hold.pl")]}
