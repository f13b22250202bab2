"""block.py NAMESPACE: for each line of its input, enters and leaves a block of the Python SDK, and prints the milliseconds."""
import sys
import time

import kondctl

for _ in sys.stdin:
    began = time.monotonic()
    with kondctl.semaphore("q", namespace=sys.argv[1]):
        pass
    print((time.monotonic() - began) * 1000, flush=True)
