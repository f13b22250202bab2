"""What the scripts here print: a line for each check, and one for all."""
from collections.abc import Callable


def passes(name: str, check: Callable[[], object]) -> bool:
    try:
        check()
    except AssertionError as failure:
        print(f"FAIL  {name}\n{failure}", flush=True)
        return False
    print(f"ok    {name}", flush=True)
    return True


def summed_up(results: list[bool]) -> int:
    """The exit code."""
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1
