"""tests/run/plugin-versions, on small repositories."""
import subprocess
import sys
from pathlib import Path

from harness.cases import each

CHECK = Path(__file__).resolve().parents[1] / "run/plugin-versions"
ENTRY, CHANGELOG, PRESETS = "plugins/pool/entry.cpp", "plugins/pool/CHANGELOG.md", "plugins/pool/CMakePresets.json"


def at(version):
    return {ENTRY: f'KONDUCTOR_PLUGIN("pool", "{version}", 4, &pool);', CHANGELOG: f"## {version}"}


COMMON = {"CMakeLists.txt": "project(konductor VERSION 2.0.0 )", "plugin-api/template/CMakePresets.json": "{}", PRESETS: "{}",
          "plugins/pool/CMakeLists.txt": "", "plugins/pool/decide.cpp": "old", "plugins/order/line.cpp": "old"}
OLD, EDIT, SHARED = at("0.9.0"), {"plugins/pool/decide.cpp": "new"}, {"plugins/order/line.cpp": "new"}

# name, tag, released files, changes since, words of the fault
CASES = [
    ("only its test has changed", "v2.0.0", OLD, {"plugins/pool/pool_test.cpp": "new"}, None),
    ("a source has changed", "v2.0.0", OLD, EDIT, "decide.cpp has changed since the release v2.0.0: raise the version above 0.9.0"),
    ("a source is new", "v2.0.0", OLD, {"plugins/pool/more.hpp": "new"}, "more.hpp has changed"),
    ("the version has risen", "v2.0.0", OLD, EDIT | at("0.10.0"), None),
    ("the version has fallen", "v2.0.0", OLD, at("0.8.0"), "above 0.9.0"),
    ("it was released alone", "pool-v0.9.0", OLD, EDIT, "the release pool-v0.9.0"),
    ("another one was released alone", "once-v0.9.0", OLD, EDIT, None),
    ("shared sources that it uses", "v2.0.0", OLD | {"plugins/pool/CMakeLists.txt": "konductor::order"}, SHARED, "line.cpp has changed"),
    ("shared sources of others", "v2.0.0", OLD, SHARED, None),
    ("its package had Konductor's version", "v2.0.0", {ENTRY: OLD[ENTRY]}, at("1.0.0"), "above 2.0.0"),
    ("the changelog lags", "v2.0.0", OLD, {ENTRY: at("1.0.0")[ENTRY]}, "must be `## 1.0.0`"),
    ("other presets", "v2.0.0", OLD, {PRESETS: "[]"}, "differs from"),
]


def write(folder, files):
    for name, text in files.items():
        Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
        Path(folder, name).write_text(text)


@each("name, tag, released, changes, fault", CASES)
def test_each_case(tmp_path, name, tag, released, changes, fault):
    write(tmp_path, COMMON | released)
    git = "git", "-C", tmp_path, "-c", "user.name=test", "-c", "user.email=test@localhost"
    for command in (["init"], ["add", "."], ["commit", "--no-gpg-sign", "--message=Release"], ["tag", "--no-sign", tag]):
        subprocess.run([*git, *command], check=True, capture_output=True)
    write(tmp_path, changes)
    done = subprocess.run([sys.executable, CHECK, tmp_path], check=False, capture_output=True, text=True)
    assert (fault or "0 faults in 1 plugins") in done.stdout, done.stderr
    assert done.returncode == (1 if fault else 0)
