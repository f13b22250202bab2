"""The holder program for the Python SDK: `with`, or `async with` if --asyncio is given."""
import argparse
import asyncio
import logging
import os
import select
import signal
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, fields
from typing import Any

import kondctl

PAUSE = 0.05
CANCELLED = 128 + signal.SIGTERM
KINDS: dict[str, Any] = {"semaphore": kondctl.semaphore, "lease": kondctl.lease, "pool": kondctl.pool, "rwlock": kondctl.rwlock,
                         "once": kondctl.once}


def do_a_piece(held: kondctl.Held) -> None:
    now = time.time()
    held.check()
    print(now, held.token, ",".join(held.items), flush=True)


def stdin_has_ended() -> bool:
    return bool(select.select([0], [], [], 0)[0]) and not os.read(0, 4096)


def work(claim: kondctl.Claim, fails: bool) -> None:
    with claim as held:
        do_a_piece(held)
        while not stdin_has_ended():
            time.sleep(PAUSE)
            do_a_piece(held)
        if fails:
            raise RuntimeError("the work has failed")


async def work_in_a_task(claim: kondctl.Claim, fails: bool) -> None:
    async with claim as held:
        do_a_piece(held)
        while not stdin_has_ended():
            await asyncio.sleep(PAUSE)
            do_a_piece(held)
        if fails:
            raise RuntimeError("the work has failed")


@dataclass(frozen=True)
class Calls:
    """The arguments that only a RateLimit has."""

    times: int = 1
    pause: str | None = None
    callers: int = 1
    own_keys: bool = False
    charge: int = 0

    def rates(self, options: dict[str, Any]) -> list[kondctl.RateLimit]:
        """One for each caller."""
        return [kondctl.rate_limit(**{**options, "key": number} if self.own_keys else options) for number in range(self.callers)]


def print_call(at: float, remainder: int) -> None:
    os.write(1, f"{at} 0 {remainder}\n".encode())  # `print` would mix the lines of threads


def take(rates: list[kondctl.RateLimit], calls: Calls) -> None:
    def call(rate: kondctl.RateLimit) -> None:
        start.wait()
        for _ in range(calls.times):
            rate.take()
            print_call(time.time(), rate.charge(calls.charge))

    start = threading.Barrier(len(rates))
    if calls.pause:
        rates[0].pause(calls.pause)
    elif len(rates) == 1:
        call(rates[0])  # only the main thread gets SIGTERM
    else:
        with ThreadPoolExecutor(len(rates)) as pool:
            list(pool.map(call, rates))


async def take_in_tasks(rates: list[kondctl.RateLimit], calls: Calls) -> None:
    async def call(rate: kondctl.RateLimit) -> None:
        for _ in range(calls.times):
            await rate.take_async()
            print_call(time.time(), await rate.charge_async(calls.charge))

    if calls.pause:
        await rates[0].pause_async(calls.pause)
    else:
        await asyncio.gather(*map(call, rates))


def pass_window(window: kondctl.Window) -> None:
    window.wait()
    print(time.time(), 0, flush=True)


async def pass_window_in_a_task(window: kondctl.Window) -> None:
    await window.wait_async()
    print(time.time(), 0, flush=True)


def steps_for(kind: str, options: dict[str, Any]) -> tuple[Any, Any, tuple[object, ...]]:
    """Returns the plain and the async function, and their arguments."""
    if kind == "ratelimit":
        calls = Calls(**{field.name: options.pop(field.name) for field in fields(Calls) if field.name in options})
        return take, take_in_tasks, (calls.rates(options), calls)
    if kind == "window":
        return pass_window, pass_window_in_a_task, (kondctl.window(**options),)
    if kind in ("barrier", "gate"):
        awaited = getattr(kondctl, kind)(options["name"], namespace=options["namespace"])
        return awaited.wait, awaited.wait_async, ()
    fails = options.pop("fail", False)
    return work, work_in_a_task, (KINDS[kind](**options), fails)


async def until_sigterm(work: Any) -> None:
    task = asyncio.current_task()
    assert task
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, task.cancel)
    await work


def parse_arguments() -> dict[str, Any]:
    """Flags that are not given are left out."""
    parser = argparse.ArgumentParser(argument_default=argparse.SUPPRESS)
    for flag in ("--kind", "--namespace", "--ttl", "--timeout", "--key", "--holder", "name"):
        parser.add_argument(flag)
    parser.add_argument("--pause", "--retry-after")
    for flag in ("--permits", "--count", "--times", "--callers", "--charge"):
        parser.add_argument(flag, type=int)
    for flag in ("--fail", "--asyncio", "--own-keys"):
        parser.add_argument(flag, action="store_true")
    parser.add_argument("--wait", action="store_true", dest="blocking", default=False)
    parser.add_argument("--read", action="store_const", dest="mode", const="read")
    return vars(parser.parse_args())


def main() -> int:
    logging.basicConfig(level=logging.INFO)
    options = parse_arguments()
    kind, is_async = options.pop("kind", "semaphore"), options.pop("asyncio", False)
    try:
        plain, in_a_task, arguments = steps_for(kind, options)
        if is_async:
            asyncio.run(until_sigterm(in_a_task(*arguments)))
        else:
            signal.signal(signal.SIGTERM, lambda *_: sys.exit(CANCELLED))
            plain(*arguments)
    except asyncio.CancelledError:
        return CANCELLED
    except kondctl.AlreadyDone:
        return 0
    except kondctl.Error as error:
        print(error, file=sys.stderr)
        return error.exit_code
    return 0


if __name__ == "__main__":
    sys.exit(main())
