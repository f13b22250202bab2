"""Python processes that nest their blocks in opposite orders."""
import pytest
from harness.python_sdk import Program, Stage

NESTS = """
    import logging, sys
    logging.basicConfig(stream=sys.stdout, level=logging.WARNING, force=True)
    with kondctl.semaphore("{}"):
        print("holds")
        input()
        with kondctl.semaphore("{}", timeout=100):
            pass
"""


@pytest.mark.long
@pytest.mark.waits
def test_two_python_processes_are_warned_of_their_deadlock(world, ns, operator, monkeypatch):
    stage = Stage(world, ns, monkeypatch)
    for name in "ab":
        stage.semaphore(name, permits=1)
    with Program(NESTS.format(*"ab")) as one, Program(NESTS.format(*"ba")) as two:
        for program in (one, two):
            program.says("holds")
        for program in (one, two):
            program.go_on()
        for program in (one, two):
            cycle = program.lines.get(timeout=100).partition("deadlock: ")[2]
            assert "semaphore a" in cycle and "semaphore b" in cycle
