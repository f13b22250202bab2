#!/usr/bin/env python3
"""Holds the sources against the rules that a compiler does not check; prints file:line for each breach.

Which folder may include which (docs/internals/architecture.md), its namespace, which libraries only some folders know, clocks only in os/ and http/,
no kind's name outside plugins/,
files and terminals of kondctl and all environment variables only by these two, JSON only behind its forward header, TLS and HTTP in at most four files.
No test file is imported, and no script calls Python's own functions for pidfds. No executable or archive is in git, and generated YAML says so in its first line and in .gitattributes.
"""
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from source_files import ROOT, source_files

# folder: the project folders that it may include, and with them all that these may include
USES = {
    "kube/values": [],
    "kube/config": ["kube/values"],
    "kube/client": ["kube/values"],
    "kube/os": ["kube/client", "kube/config"],
    "kube/http": ["kube/os"],
    "core/model": ["kube/client"],
    "core/history": ["core/model"],
    "core/observe": ["core/model"],
    "core/decision": ["core/model"],
    "core/manifests": ["core/history"],
    "core/crash": [],
    "core/loader": ["core/manifests", "core/crash"],
    "core/drivers": ["core/crash", "core/observe", "core/manifests", "core/history", "kube/http"],
    "jobs/workloads": ["core/model"],
    "jobs/claims": ["jobs/workloads", "core/decision"],
    "jobs/controller": ["jobs/claims"],
    "jobs/manifests": ["jobs/claims", "core/manifests"],
    "jobs/program": ["jobs/controller", "jobs/manifests", "core/drivers"],
    "operator/claims": ["core/decision"],
    "operator/history": ["core/history"],
    "operator/primitives": ["operator/claims", "core/observe"],
    "operator/policies": ["operator/primitives"],
    "operator/engine": ["operator/policies", "operator/history"],
    "operator/program": ["operator/engine", "core/loader", "jobs/program", "jobs/manifests"],
    "kondctl/protocol/machine": ["core/model"],
    "kondctl/protocol/create": ["kondctl/protocol/machine", "core/decision"],
    "kondctl/protocol/acquire": ["kondctl/protocol/create"],
    "kondctl/protocol/hold": ["kondctl/protocol/acquire"],
    "kondctl/protocol/wait": ["kondctl/protocol/acquire", "core/observe"],
    "kondctl/edits": ["core/model"],
    "kondctl/commands": ["kondctl/edits", "kondctl/protocol/hold", "kondctl/protocol/wait", "core/loader", "kube/config"],
    "kondctl/tables": ["kondctl/protocol/wait"],
    "kondctl/history": ["kondctl/commands", "kondctl/tables", "core/history"],
    "kondctl/os": ["kondctl/protocol/hold", "kube/os"],
    "kondctl/client": ["kondctl/commands", "kondctl/os", "core/drivers"],
    "kondctl/why/graph": ["kondctl/commands", "kondctl/tables", "jobs/claims"],
    "kondctl/why/advice": ["kondctl/why/graph"],
    "kondctl/why/views": ["kondctl/why/advice"],
    "kondctl/why": ["kondctl/why/views", "kondctl/client"],
    "kondctl/holding": ["kondctl/client", "kondctl/tables"],
    "kondctl/verify": ["kondctl/commands"],
    "kondctl/check": ["kondctl/why/graph", "jobs/manifests"],
    "kondctl/verbs": ["kondctl/holding", "kondctl/why", "kondctl/check", "kondctl/verify", "kondctl/history"],
    "kondctl/serve": ["kondctl/verbs"],
    "kondctl": ["kondctl/serve"],
}
NAMESPACES = {"kube": "kube", "core": "core", "operator": "engine", "jobs": "jobs", "kondctl": "kondctl"}  # by the top folder
HOST = tuple(f"{top}/" for top in NAMESPACES)


def reach(folder):
    return {folder}.union(*map(reach, USES[folder]))


PLUGINS = {path.name for path in (ROOT / "plugins").iterdir() if path.is_dir()}
MAY_INCLUDE = {folder: reach(folder) for folder in USES} | {"plugins": PLUGINS}
IO = ("kube/os/", "kube/http/", "kondctl/os/")
IMPURE = ("kube/os", "kube/http", "core/crash", "core/loader", "core/drivers", "jobs/program", "operator/program",
          "kondctl", "kondctl/os", "kondctl/client", "kondctl/why", "kondctl/holding", "kondctl/verbs", "kondctl/serve")
PURE = tuple(f"{folder}/" for folder in MAY_INCLUDE if folder not in IMPURE)
IMPURE_HEADERS = re.compile(r"<(boost/asio|boost/beast(?!/zlib/)|boost/dll|openssl/|spdlog/|fstream|thread|mutex|filesystem|unistd\.h|sys/)")
CLOCK = re.compile(r"_clock::now\(|clock_gettime\(|\btime\(nullptr\)|gettimeofday\(")
SYSTEM_HEADERS = re.compile(r"<(fstream|filesystem|fcntl\.h|poll\.h|unistd\.h|sys/|netinet/|pwd\.h)")
ENVIRONMENT = re.compile(r"\bgetenv\(|\benviron\b")
PASSES_ENVIRONMENT_ON = "core/loader/plugin_child.cpp"  # unread, to a plugin's process
# "Once", "pool", "lease", "rate limit" and "window" are also plain words, and Kubernetes has a Lease of its own. So these count in the
# forms that only a kind has: the names of their claims, their plurals, and a literal that is only the name or begins a path with it.
KINDS = re.compile(r"(?i:semaphore|permit|barrier|arrival|\bgates?\b|rwlock|ratelimit|\bonces\b|\b(leaserequest|onceclaim|poolclaim|windowclaim))|"
                   r'"([Oo]nce|[Pp]ools?|lease|[Ww]indows?)"|\b([Aa]n?|[Tt]he|kind) (Once|Pool|Window)\b|'
                   r"\bwindows?(/|\.sync\b)|(/|kondctl )windows?\b|\b([Cc]losed|[Oo]pen) Windows?\b")
KIND_WORDS_ALLOWED = re.compile(r"permitted|permits? (?:the|it|us)\b|permission|(?:scheduling|feature) gates?|--later-gates", re.I)
# In jobs/ the plain word means a Pod's scheduling gate. The kind is "Gate", or a literal or a path that begins with its name.
SCHEDULING_GATE = re.compile(r'(?<!")\bgates?\b(?!/|\.sync)')
TEST_IMPORT = re.compile(r"^\s*(?:from|import)\s.*\btest_\w+", re.M)
PIDFD_FUNCTION = re.compile(r"\b(os|signal)\.pidfd_")
# The first bytes of ELF, ar, xz, gzip, bzip2, zstd, zip and tar.
BINARY = re.compile(rb"\x7fELF|!<arch>\n|\xfd7zXZ\0|\x1f\x8b|BZh[1-9]1AY|\x28\xb5\x2f\xfd|PK\x03\x04|.{257}ustar[\0 ][0 ]", re.DOTALL)


def tracked():
    return [p for p in source_files(untracked=True) if re.search(r"\.(cpp|hpp|h|c)$", p)]


def breaches_in_git():
    listed = set(source_files(":(attr:linguist-generated)"))
    for path in source_files(":!tests/fuzz/corpus"):
        with open(ROOT / path, "rb") as file:
            start = file.read(512)
        if BINARY.match(start):
            yield path, "an executable or archive must not be in git: build it from its sources"
        if path.endswith((".yaml", ".yml")) and start.startswith(b"# Generated by ") != (path in listed):
            yield path, "generated YAML must begin with `# Generated by COMMAND` and be linguist-generated in .gitattributes"


def breaches_in_python():
    for path in source_files("tests/integration/*.py", "tests/e2e/*.py", "tests/frameworks/*.py", "tests/harness/*.py", untracked=True):
        if TEST_IMPORT.search((ROOT / path).read_text(encoding="utf-8")):
            yield path, "imports a test file: move the helper to tests/harness"
    for path in source_files("*.py", untracked=True):
        if PIDFD_FUNCTION.search((ROOT / path).read_text(encoding="utf-8")):
            yield path, "some builds of Python lack the functions for pidfds: use tests/cluster/pidfd.py instead"


def folder_of(path):
    return max((f for f in MAY_INCLUDE if path.startswith(f + "/")), key=len, default=None)


def is_forward(lines, number):
    """Whether the namespace that opens in this line only declares a type."""
    return bool(re.fullmatch(r"(class|struct) \w+;", lines[number]))


def breaches_of(path, lines):
    folder = folder_of(path)
    pure = path.startswith(PURE)
    in_host = path.startswith(HOST)
    namespace = NAMESPACES.get(path.partition("/")[0])
    for number, line in enumerate(lines, 1):
        code = line.split("//")[0]
        include = re.match(r'\s*#include\s+["<]([^">]+)[">]', line)
        if include and folder:
            name = include.group(1)
            if '"' in line and "/" in name and name.rpartition("/")[0] not in MAY_INCLUDE[folder]:
                yield number, f"{folder} must not include {name}"
            if pure and IMPURE_HEADERS.search(line):
                yield number, f"a pure folder must not include {name}"
            if path.endswith((".hpp", ".h")) and name == "nlohmann/json.hpp":
                yield number, "headers include nlohmann/json_fwd.hpp only"
        if (pure or (in_host and not path.startswith(IO))) and CLOCK.search(code):
            yield number, "clocks are read in os/ and http/ only"
        if path.startswith("kondctl/") and not path.startswith(IO) and SYSTEM_HEADERS.search(line):
            yield number, "kondctl reaches files and terminals through os/ only"
        if in_host and not path.startswith((*IO, PASSES_ENVIRONMENT_ON)) and ENVIRONMENT.search(code):
            yield number, "environment variables are read in os/ and http/ only"
        if in_host and (opened := re.match(r"namespace konductor::(\w+) \{$", line)) and opened[1] != namespace and not is_forward(lines, number):
            yield number, f"the namespace of this folder is konductor::{namespace}"
        words = SCHEDULING_GATE.sub("", line) if path.startswith("jobs/") else line
        if in_host and KINDS.search(KIND_WORDS_ALLOWED.sub("", words)) and not re.search(r"std::(counting_|binary_)?(semaphore|barrier)", line):
            yield number, "a kind's name outside of plugins/"


def names_a_kind(line):
    return any(what.startswith("a kind's name") for _, what in breaches_of("core/model/sample.cpp", [line]))


def main():
    named = ['kind == "Window"', "// a Window is closed", '"window/" + name', '"sync.konductor.io/window"', "WindowClaim", "// closed Windows"]
    plain = ["struct Window {", "// fits into the window", "// Windows line ends", "restart_window / 2", "window->rows"]
    assert list(filter(names_a_kind, named + plain)) == named, "the check itself is broken"
    found, network_files = 0, []
    for path in tracked():
        text = (ROOT / path).read_text(encoding="utf-8")
        lines = text.splitlines()
        if path.endswith(".cpp") and not path.startswith("tests/") and re.search(r"#include <(boost/beast(?!/zlib/)|boost/asio/ssl|boost/asio/impl/src|openssl/)", text):
            network_files.append(path)
        for number, what in breaches_of(path, lines):
            print(f"{path}:{number}: {what}")
            found += 1
    for path, what in (*breaches_in_git(), *breaches_in_python()):
        print(f"{path}:1: {what}")
        found += 1
    if len(network_files) > 4:
        print("HTTP or TLS in more than four .cpp files: " + ", ".join(network_files))
        found += 1
    print(f"layering: {found} breaches")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
