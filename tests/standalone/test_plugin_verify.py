"""`kondctl plugin verify` passes the good plugins of the build, and says why each bad one is bad."""
import json
import subprocess

import pytest
from harness.cases import each
from harness.world import BUILD

PRODUCT = sorted((BUILD / "lib/konductor/1").glob("*.so"))
MINIMAL = BUILD / "tests/plugins/minimal/minimal.so"
BAD = BUILD / "tests/bad-plugins"
DESKS = BUILD / "tests/plugins/desks"
NOT_BAD = {"lamp", "foreign-lamp", "prints", "runtime"}
SENTENCES = {
    "wrong-major": "has plugin ABI 7, expected 1",
    "other-draft": "has plugin ABI 1001",
    "newer-minor": "needs a host of plugin ABI 1.999",
    "two-names": "disagrees with itself",
    "misnamed": "as its file name says",
    "no-note": "without a Konductor note",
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


def verify(*words, code, says):
    done = subprocess.run([BUILD / "bin/kondctl", "plugin", "verify", *words], capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == code and says in done.stdout + done.stderr, f"exit code {done.returncode}: {done.stdout}{done.stderr}"


def test_no_plugin_of_the_build_is_left_out():
    assert PRODUCT and {file.stem for file in BAD.glob("*.so")} == {*SENTENCES, *NOT_BAD}


@pytest.mark.parametrize("name", SENTENCES)
def test_names_the_fault(name):
    verify(BAD / f"{name}.so", code=1, says=SENTENCES[name])


@pytest.mark.parametrize("file", [*PRODUCT, *(BAD / f"{name}.so" for name in sorted(NOT_BAD))], ids=lambda file: file.stem)
def test_passes(file):
    verify(file, code=0, says="passed: ")


@each("name, words, code, says", [
    ("seed", [MINIMAL, "--seed=7", "--spec", json.dumps({"pegs": 2}), "-o", "json"], 0, '"seed": 7'),
    ("no limit", [BAD / "lamp.so"], 0, "its limit was not checked"),
    ("within its limit", [DESKS / "nightdesk.so"], 0, " grants, seed 1"),
    ("beyond its limit", [DESKS / "crowdeddesk.so"], 1, "decide grants beyond its limit"),
    ("large integer", [DESKS / "hasheddesk.so"], 1,
     "in status.state.digest. This integer does not fit into an int64, so the API server rounds it to 9223372036854776000"),
    ("no grant", [DESKS / "nightdesk.so", "--spec", json.dumps({"seats": 0})], 0,
     "0 grants, seed 1\nkondctl: desk.finance.example.com granted no claim, so its limit was not checked"),
    ("no grant in JSON", [DESKS / "nightdesk.so", "--spec", json.dumps({"seats": 0}), "-o", "json"], 0, '"desk.finance.example.com": 0'),
    ("unknown spec", [MINIMAL, "--spec={}"], 1, "does not understand the spec of --spec"),
    ("spec is no object", [MINIMAL, "--spec=[]"], 2, "--spec "),
    ("seed is no number", [MINIMAL, "--seed=x"], 2, "--seed must be a whole number"),
    ("missing file", [BUILD / "missing.so"], 1, "missing.so"),
])
def test_reports(name, words, code, says):
    verify(*words, code=code, says=says)
