"""crowd.py NAMESPACE NAME TTL: a hundred holders in one process, half of them threads, which ask again for ever.

Each piece of work prints the time before its check, and the token.
"""
import asyncio
import contextlib
import sys
import threading
import time

import kondctl

quota = kondctl.semaphore(sys.argv[2], namespace=sys.argv[1], ttl=float(sys.argv[3]))
PIECES, PAUSE = 5, 0.05


def do_a_piece(held):
    now = time.time()
    held.check()
    sys.stdout.write(f"{now} {held.token}\n")


def in_a_thread():
    while True:
        with contextlib.suppress(kondctl.Error), quota as held:
            for _ in range(PIECES):
                do_a_piece(held)
                time.sleep(PAUSE)


async def in_a_task():
    while True:
        with contextlib.suppress(kondctl.Error):
            async with quota as held:
                for _ in range(PIECES):
                    do_a_piece(held)
                    await asyncio.sleep(PAUSE)


async def main():
    for _ in range(50):
        threading.Thread(target=in_a_thread, daemon=True).start()
    await asyncio.gather(*(in_a_task() for _ in range(50)))


asyncio.run(main())
