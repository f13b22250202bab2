"""rate_taker.py LOG SECONDS (konductor NAMESPACE | redis PORT RATE BURST): takes one unit after the other.

Prints a line when it is ready, and reads the time to begin at. LOG gets the time of each unit, as doubles of the monotonic clock.
"""
from __future__ import annotations

import array
import socket
import sys
import time
from collections.abc import Callable
from pathlib import Path

import kondctl

# A token bucket in one key (GCRA). Returns 0 for a unit, or the microseconds until there is one.
SCRIPT = """
local clock, interval, burst = redis.call('time'), 1e6 / ARGV[1], ARGV[2]
local now = clock[1] * 1e6 + clock[2]
local full_at = math.max(tonumber(redis.call('get', KEYS[1]) or 0), now) + interval
local wait = full_at - burst * interval - now
if wait > 0 then return math.ceil(wait) end
redis.call('set', KEYS[1], string.format('%.0f', full_at))
return 0
"""


def from_konductor(namespace: str) -> Callable[[], object]:
    return lambda: kondctl.rate_limit("q", namespace=namespace).take()


def from_redis(port: str, rate: str, burst: str) -> Callable[[], object]:
    server = socket.create_connection(("127.0.0.1", int(port)))
    answers = server.makefile("rb")

    def request(*words: str) -> bytes:
        return (f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode()

    server.sendall(request("script", "load", SCRIPT))
    answers.readline()  # the length of the hash
    call = request("evalsha", answers.readline().decode().strip(), "1", "q", rate, burst)

    def take() -> None:
        while True:
            server.sendall(call)
            if not (wait := int(answers.readline().removeprefix(b":"))):
                return
            time.sleep(wait / 1e6)
    return take


def main(log: str, seconds: str, source: str, *arguments: str) -> None:
    take, times = {"konductor": from_konductor, "redis": from_redis}[source](*arguments), array.array("d")
    print("ready", flush=True)
    end = float(input()) + float(seconds)
    while True:
        take()
        if (now := time.monotonic()) > end:
            break
        times.append(now)
    Path(log).write_bytes(times.tobytes())


if __name__ == "__main__":
    main(*sys.argv[1:])
