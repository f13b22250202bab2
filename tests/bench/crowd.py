"""crowd.py NAMESPACE TASKS: prints 0. For each line of its input, so many tasks enter and leave a block at once,
and it prints the milliseconds.
"""
import asyncio
import sys
import time

import kondctl


async def one(quota: kondctl.Claim) -> None:
    async with quota:
        pass


async def main() -> None:
    quota = kondctl.semaphore("q", namespace=sys.argv[1])
    print(0, flush=True)
    for _ in sys.stdin:
        began = time.monotonic()
        await asyncio.gather(*(one(quota) for _ in range(int(sys.argv[2]))))
        print((time.monotonic() - began) * 1000, flush=True)


asyncio.run(main())
