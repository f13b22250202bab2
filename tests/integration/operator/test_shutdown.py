"""Kubernetes may stop a Pod at any moment."""
import os
import signal

import pytest
from harness.world import Operator, World


@pytest.mark.parametrize("words", [(), ("jobs",)], ids=["operator", "jobs"])
def test_sigterm_during_the_start_is_a_clean_end(world: World, words: tuple[str, ...]) -> None:
    never_written = world.dir / "pipe"
    os.mkfifo(never_written)
    program = Operator(world, *words, kubeconfig=never_written).start(ready=False)
    try:
        program.says("plugin semaphore")
        program.process.send_signal(signal.SIGTERM)
        assert program.process.wait(10) == 0
    finally:
        program.process.kill()
