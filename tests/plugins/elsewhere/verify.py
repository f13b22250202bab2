#!/usr/bin/env python3
"""verify.py BUILD: `kondctl plugin verify` passes the good plugins of a build tree, and says why each bad one is bad."""
import concurrent.futures
import json
import subprocess
import sys
from pathlib import Path

BUILD = Path(sys.argv[1])
BAD = BUILD / "tests/bad-plugins"
DESKS = BUILD / "tests/plugins/desks"
NOT_BAD = {"lamp", "foreign-lamp", "prints", "runtime"}
SENTENCES = {
    "wrong-major": "has plugin ABI 7, expected 1",
    "other-draft": "has plugin ABI 1001",
    "newer-minor": "needs a host of plugin ABI 1.999",
    "two-names": "disagrees with itself",
    "misnamed": "as its file name says",
    "no-note": "note",
    "no-symbol": "does not export konductor_plugin_v1",
    "small-kind": "struct_size",
    "throws": "has a static constructor that throws",
    "exits": "has a static constructor that ends",
    "crashes": "has a static constructor that crashes",
    "hoards": "has a static constructor that runs out of memory",
    "needs-aborting": "a library that the plugin needs",
    "slow": "more than 1",
    "spins": "more than 1 s of processor time",
    "endless": "hangs: it slept",
    "overflow": "crashed",
    "null-pointer": "crashed",
    "quits": "ended its process with exit code 0",
    "out-of-range": "gives a verdict on claim 1000000000",
    "facts-crash": "describe crashed",
    "both-crash": "crashed",
    "facts-quit": "describe ended its process",
    "facts-starved": "describe ran out of memory",
    "facts-spin": "describe hangs",
    "generous": "decide grants beyond its limit",
    "leaks": "may leak memory",
    "greedy": "ran out of memory",
    "starved": "ran out of memory",
    "garbage": "breaks the contract: state",
}


def mistake(expected: tuple[int, str], *words: str | Path) -> str:
    """Returns what is wrong with the exit code or the output, or an empty text."""
    done = subprocess.run([BUILD / "bin/kondctl", "plugin", "verify", *words], capture_output=True, text=True, timeout=120, check=False)
    said = done.stdout + done.stderr
    if done.returncode == expected[0] and expected[1] in said:
        return ""
    return f"verify {' '.join(map(str, words))}: expected {expected}, got exit code {done.returncode}: {said}"


def main() -> int:
    product = sorted((BUILD / "lib/konductor/1").glob("*.so"))
    bad = [file for file in sorted(BAD.glob("*.so")) if file.stem not in NOT_BAD]
    assert product and {file.stem for file in bad} == set(SENTENCES), {file.stem for file in bad} ^ set(SENTENCES)
    if "-fsanitize=" in (BUILD / "CMakeCache.txt").read_text():  # a child has no limit of memory there
        bad = [file for file in bad if file.stem not in ("leaks", "greedy", "hoards", "starved", "facts-starved")]
    minimal = BUILD / "tests/plugins/minimal/minimal.so"
    cases = [
        *(((1, SENTENCES[file.stem]), file) for file in bad),
        *(((0, "passed: "), file) for file in [*product, *(BAD / f"{name}.so" for name in NOT_BAD)]),
        ((0, '"seed": 7'), minimal, "--seed=7", "--spec", json.dumps({"pegs": 2}), "-o", "json"),
        ((0, "its limit was not checked"), BAD / "lamp.so"),
        ((0, " grants, seed 1"), DESKS / "nightdesk.so"),
        ((1, "decide grants beyond its limit"), DESKS / "crowdeddesk.so"),
        ((1, "in status.state.digest. This integer does not fit into an int64, so the API server rounds it to 9223372036854776000"),
         DESKS / "hasheddesk.so"),
        ((0, "0 grants, seed 1\nkondctl: desk.finance.example.com granted no claim, so its limit was not checked"),
         DESKS / "nightdesk.so", "--spec", json.dumps({"seats": 0})),
        ((0, '"desk.finance.example.com": 0'), DESKS / "nightdesk.so", "--spec", json.dumps({"seats": 0}), "-o", "json"),
        ((1, "does not understand the spec of --spec"), minimal, "--spec={}"),
        ((2, "--spec "), minimal, "--spec=[]"),
        ((2, "--seed must be a whole number"), minimal, "--seed=x"),
        ((1, "missing.so"), BUILD / "missing.so"),
    ]
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        mistakes = [one for one in pool.map(lambda case: mistake(*case), cases) if one]
    print(*mistakes, f"{len(cases) - len(mistakes)} passed, {len(mistakes)} failed", sep="\n")
    return 1 if mistakes else 0


if __name__ == "__main__":
    sys.exit(main())
