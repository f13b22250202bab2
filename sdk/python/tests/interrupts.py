"""interrupts.py lines|calls: raises KeyboardInterrupt at each place of a block, and then takes the Lease `l`.

`calls` are the places where Python runs signal handlers. There another thread must get the Lease too.
It is a program of its own, because an exception from a trace function can skip the end of a `with lock`.
"""

import asyncio
import inspect
import os
import sys
from concurrent.futures import ThreadPoolExecutor

import kondctl

LEASE = kondctl.lease("l", timeout=30)
seen, worked = set(), []


def block():
    with LEASE as held:
        worked.append(held.check())


def first_block():
    os.environ["NEW_CHILD"] = os.urandom(4).hex()
    block()


def failing_block():
    try:
        with LEASE:
            worked.append(True)
            raise KeyError
    except KeyError:
        pass


@LEASE
def decorated():
    worked.append(True)


def leading():
    LEASE.lead(lambda: worked.append(True))


def acquire():
    held = LEASE.acquire()
    stop_tracing()
    held.release()


async def in_task():
    async with LEASE:
        worked.append(True)


def async_block():
    asyncio.run(in_task())


def stop_tracing():
    sys.settrace(None)
    sys.setprofile(None)


def handles_signals(frame, event, function):
    if event == "call":  # it also stands for the close of a generator, and for each coroutine that an `await` passes
        return not frame.f_code.co_flags & (inspect.CO_GENERATOR | inspect.CO_COROUTINE)
    return event == "c_return" and function.__name__ != "__enter__"  # a lock's own `with` is Python's to keep safe


def interrupt_everywhere(cell, in_lines):
    """Returns the number of new places. An instruction counts before and after the work, and in a Block for each cell."""
    errors = []  # a notebook keeps the traceback too

    def interrupt(frame, event, function):
        module = frame.f_globals.get("__name__", "")
        if not module.startswith("kondctl.") and frame.f_code.co_name not in ("block", "in_task"):
            return None
        if event == "line" if in_lines else handles_signals(frame, event, function):
            place = event, id(frame.f_code), frame.f_lasti, bool(worked), module == "kondctl._block" and cell
            if place not in seen:
                seen.add(place)
                raise KeyboardInterrupt
        return interrupt

    with ThreadPoolExecutor(1) as thread:
        cell()  # imports what it needs
        while True:
            count = len(seen)
            worked.clear()
            try:
                (sys.settrace if in_lines else sys.setprofile)(interrupt)
                cell()
            except KeyboardInterrupt as error:
                errors.append(error)
                block() if in_lines else thread.submit(block).result(60)
            finally:
                stop_tracing()
            if len(seen) == count:
                return len(errors)


if __name__ == "__main__":
    for form in (block, first_block, failing_block, decorated, leading, acquire, async_block):
        print(interrupt_everywhere(form, sys.argv[1] == "lines"))
