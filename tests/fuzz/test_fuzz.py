"""Runs each fuzz target of build/fuzz on its corpus, and then on what the fuzzer makes of it. See README.md."""
import os
import re
import shutil
import subprocess

import pytest
from base import xdg
from harness.world import ROOT

HERE = ROOT / "tests/fuzz"
CACHE = xdg("XDG_CACHE_HOME", ".cache") / "konductor/fuzz"  # gets what is found; the next run starts there

# Beside a dictionary of the target's own name.
DICTIONARIES = {"claim": "claim", "primitive": "claim", "decide": "claim",
                **dict.fromkeys(("check", "declarations", "elector", "exec_credential", "jwt", "object_meta", "plugin_json", "response",
                                 "served_schema", "sink", "table", "watch_event", "watch_machine", "yaml_printer"), "json")}


def surroundings():
    """addr2line, which comes with binutils, names the functions of a stack."""
    options = [os.environ.get("ASAN_OPTIONS", ""), "external_symbolizer_path=" + (shutil.which("addr2line") or "")]
    return dict(os.environ, ASAN_OPTIONS=":".join(filter(None, options)), UBSAN_OPTIONS="print_stacktrace=1")


def complaint(said):
    """What a failed program said, without libFuzzer's own noise."""
    told = re.search(r"^.*(?:does not hold|runtime error|ERROR: (?:Addr|Leak|libFuzzer)).*$", said, re.MULTILINE)
    noise = re.compile(r"stat::|^#\d|^0x|fuzzer::|^NOTE|Combine lib|^Base64|^$")
    lines = said[told.start() if told else -3000:].splitlines()
    return "\n".join("    " + line for line in lines if not noise.search(line))


@pytest.mark.timeout(0)
@pytest.mark.parametrize("name", sorted(path.name.removesuffix("_fuzz.cpp") for path in HERE.glob("*_fuzz.cpp")))
def test_fuzz(name, request):
    total, workers = request.config.option.duration, int(os.environ.get("PYTEST_XDIST_WORKER_COUNT", "1"))
    until = f"-max_total_time={max(1, total * workers // len(request.session.items))}" if total else "-runs=0"
    found, crashes, dictionary = CACHE / "corpus" / name, CACHE / "crashes" / name, HERE / "dict" / f"{DICTIONARIES.get(name, name)}.dict"
    for folder in (found, crashes):
        folder.mkdir(parents=True, exist_ok=True)
    command = [f"build/fuzz/fuzz/{name}_fuzz", f"-artifact_prefix={crashes}/", "-print_final_stats=1", "-timeout=25", "-rss_limit_mb=2048", until,
               *([f"-dict={dictionary}"] if dictionary.exists() else []), str(found), str(HERE / "corpus" / name)]
    done = subprocess.run(command, cwd=ROOT, check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", env=surroundings())
    edges = [int(each) for each in re.findall(r"(?m)^#\d+\s+(?:INITED|NEW|REDUCE|pulse|DONE).* cov: (\d+)", done.stdout)] or [0]
    runs = re.findall(r"(?m)^stat::number_of_executed_units: (\d+)", done.stdout) or [0]
    print(f"      {runs[0]} runs, {edges[-1]} edges (+{edges[-1] - edges[0]})")
    if done.returncode != 0:
        kept = re.findall(r"Test unit written to (\S+)", done.stdout)
        again = f"{command[0]} {kept[-1]}" if kept else " ".join(command)
        pytest.fail(f"exit code {done.returncode}; to repeat it: {again}\n{complaint(done.stdout)}", pytrace=False)
