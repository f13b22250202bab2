"""The real programs write a report when they crash. tests/crash checks the handler itself."""
import re
import signal
import subprocess
import sys

import pytest
from harness.command import UNTIL_TOLD, Command, is_gone
from harness.kinds import semaphore
from harness.plugin_dirs import folder, lamp, lamps
from harness.world import BUILD, wait_for

SHOW_SIGNALS = "import signal; print(signal.getsignal(signal.SIGBUS).name, signal.getsignal(signal.SIGILL).name)"


def addresses_in(log, file):
    return re.findall(rf"frame \d+: (0x\w+) \w+ {re.escape(file.name)}\b", log)


def addresses_of_main(program):
    """Reads only the symbol table. On a busy machine, addr2line needs 20 seconds for the operator's debug information."""
    symbols = subprocess.check_output(["nm", "--print-size", "--no-sort", program], text=True)
    start, size = (int(number, 16) for number in re.search(r"(?m)^(\w+) (\w+) [Tt] main$", symbols).groups())
    return range(start, start + size)


def functions_in(log, file):
    addresses = addresses_in(log, file)
    assert addresses, log
    return subprocess.run(["addr2line", "-fC", "-e", file, *addresses], check=True, capture_output=True, text=True).stdout.splitlines()[::2]


@pytest.mark.main
def test_the_operator_logs_its_stack_and_dies_by_the_signal(world):
    with world.operator() as operator:
        assert operator.kill(signal.SIGSEGV) == -signal.SIGSEGV
        operator.says("konductor ", " crashed with SIGSEGV")
        main = addresses_of_main(BUILD / "bin/konductor")

        def has_whole_stack():
            """The signal may find the operator deep in a call, and a report ends after 48 frames."""
            log = "\n".join(operator.lines)
            return "frame 47: " in log or any(int(address, 16) in main for address in addresses_in(log, BUILD / "bin/konductor"))

        wait_for(lambda: f"the stack reaches main: {operator.lines[-50:]}", has_whole_stack)


def test_the_operator_logs_the_stack_of_a_plugin_that_crashes(world):
    plugins = folder(world, "crash-report", "null-pointer")
    with lamps(world, plugins), world.operator("--log-format=json", plugin_dir=plugins) as operator, world.namespace() as ns:
        world.api.create(ns, "lamps", lamp("desk"))
        operator.says("a plugin printed: The process of plugin null-pointer 1.0.0 in konductor ", " crashed with SIGSEGV")
        operator.says("frame 0: ")
        assert functions_in("\n".join(operator.lines), plugins / "null-pointer.so")[0] == "decide_through_null"


def test_a_crash_of_kondctl_is_reported_and_stops_its_command(world, ns, operator):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    with Command(world, ns, "q", script=UNTIL_TOLD) as running:
        command = int(running.wait_for("pid"))
        running.signal(signal.SIGBUS)
        assert re.search(r"(?m)^kondctl \S+ crashed with SIGBUS", running.end(-signal.SIGBUS))
        wait_for("the command is gone", lambda: is_gone(command))


def test_a_command_inherits_an_ignored_signal_of_a_crash(world, ns, operator):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    before = signal.signal(signal.SIGBUS, signal.SIG_IGN)
    try:
        done = world.kondctl("semaphore", "run", "q", "-n", ns, "--", sys.executable, "-c", SHOW_SIGNALS)
    finally:
        signal.signal(signal.SIGBUS, before)
    assert done.stdout == "SIG_IGN SIG_DFL\n"
