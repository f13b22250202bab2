"""What the targets of the Makefile run, in this order. The target `ci` is that of .ci/run."""
import platform
import shutil
import subprocess

from stages import (
    CORES,
    CTEST,
    IS_ROOT,
    PYTEST,
    ROOT,
    WHOLE_SUITE,
    Row,
    Runner,
    When,
)

# What a machine may lack. Each of these is empty if this machine has it.
root = "" if IS_ROOT else "root"
root_with_micromamba = root or ("" if shutil.which("micromamba") else "micromamba")
root_on_amd64 = root_with_micromamba or ("" if platform.machine() == "x86_64" else "an amd64 machine")
has_conda = subprocess.run([ROOT / "packaging/setup", "--path", "conda"], check=False, stdout=subprocess.DEVNULL).returncode == 0
conda = "" if has_conda else "micromamba, mamba or conda"

# What rows need first: see Stages.provide().
PROGRAMS = "plugin-api/all operator/all plugins/all kondctl/all tests/plugins/all sim_differential_script window_phases"  # what tests on real servers run
BUILD_PROGRAMS = f"build dev {PROGRAMS}"
BINARIES = "tests/cluster/cluster binaries"
SERVERS = ["setup --test", BUILD_PROGRAMS, BINARIES]
NODE = [*SERVERS, "setup --node", f"{BINARIES} --node"]
CHAOS = [*SERVERS, "setup --faults"]
PREVIOUS = [*SERVERS, "tests/run/previous-release"]
PACKAGES = ["make -s package"]
SANITIZED = ["setup --sanitizers", "build asan suites"]
COUNTED = ["setup --test", f"build coverage {PROGRAMS} suites", "find build/coverage -name *.gcda -delete"]

ctest = f"ctest -j {CORES} --preset"
pytest = "tests/run/pytest"
integration = "tests/integration/run"
python_sdk = f"{pytest} --quiet --timeout=300 -p no:cacheprovider -c sdk/python/pyproject.toml sdk/python sdk/conformance"

NEWEST_PYTHON = "python3.15"  # the SDK supports it, although .python-version names an older one
COLD_LIMIT = 60 * 60  # seconds, for a part that installs and builds everything itself
SHARDS = 5  # of the tests on a real API server, so that each part keeps its limit
MINORS = sorted(folder.name.removeprefix("kubernetes-") for folder in (ROOT / "tests/cluster/tools").glob("kubernetes-*"))
PRODUCTION = r"test_(production_.*|released|removed_plugin|guards|pipelines|pod_policy|pod_hints)\.|test_chart\.test_(upgrades|adopts)"
IMPOSED = "|test_imposed"  # from Kubernetes 1.34 on
SDKS = "tests/integration/sdk"
EXAMPLES = f"{SDKS}/test_node_and_java.py"
WORKERS = f"{SDKS}/test_python_workers.py"
REAL_PROGRAMS = "tests/integration/kondctl/test_real_programs.py"
CI_RUNNERS = "tests/integration/kondctl/test_ci_runners.py"
DOCUMENTS = "tests/e2e/test_documents.py"
PYTHON_PACKAGE = "tests/e2e/test_python_package.py"

TABLE = [
    # The SDKs come first, because go vet compiles client-go for their tests on real servers too.
    Row("go vet", "sdks ci", ["setup --test"], "tests/run/go-sdk vet ./...", when=When.IDLE),
    Row("SDK for Python", "sdks ci", [], python_sdk, WHOLE_SUITE),
    Row(f"SDK for {NEWEST_PYTHON}", "sdks ci", [], f"KONDUCTOR_PYTHON={NEWEST_PYTHON} {python_sdk}", WHOLE_SUITE,
        lacks="" if shutil.which(NEWEST_PYTHON) else f"{NEWEST_PYTHON} in PATH"),
    Row("SDK for Go", "sdks ci", ["setup --test"], "tests/run/go-sdk test -count=1 ./..."),

    # Tests without a cluster
    Row("unit tests", "unit test ci", ["build dev"], f"{ctest} dev -L 'unit|sim|lint'", CTEST),
    Row("standalone tests", "unit test ci", ["build dev"], f"{pytest} tests/standalone -n auto", PYTEST),
    Row("lint", "lint ci", ["setup --lint"], "tests/run/lint ${ALL:+--all}", when=When.IDLE),
    *(Row(f"lint-{name}", "verify", ["setup --lint", BUILD_PROGRAMS], f"tests/run/lint --all {folders}") for name, folders in
      (("core", "kube core"), ("controllers", "operator jobs"), ("clients", "kondctl plugins plugin-api"), ("tests", "tests"))),
    Row("docs", "verify", ["setup --docs"], "make -s docs"),
    Row("public-apis", "verify", ["setup --cluster", "tests/run/go-sdk build ./..."], "tests/run/public-apis"),  # --cluster has Go
    Row("simulation", "faults verify", ["setup --unit --faults", "build sim"], f"{ctest} sim -L 'worlds|faults'", CTEST, When.IDLE),
    *(Row(f"soak-{number}", "verify", ["build sim sim_soak"], f"build/sim/bin/sim_soak --duration 24h --seeds 5000 --first-seed {first}")
      for number, first in ((1, 1), (2, 5001))),
    Row("model", "faults verify", ["setup --faults"], f"{pytest} tests/model -n 2", PYTEST, When.IDLE),
    Row("sanitized tests", "sanitizers", SANITIZED, f"{ctest} asan -L 'unit|sim'", CTEST),
    Row("sanitized worlds", "sanitizers", SANITIZED, f"SIM_SEED=1 {ctest} asan -L worlds", CTEST, subset="-R ^Simulation/"),  # one world of each case
    Row("address-sanitizer", "verify", ["build gcc-asan suites"], f"{ctest} gcc-asan -L 'unit|sim|worlds'", CTEST),
    Row("thread-sanitizer", "verify", ["build tsan unit_io unit_io_process"], "ctest --preset tsan -L unit_io", CTEST),
    Row("gcc", "verify", ["build gcc"], f"{ctest} gcc -L 'unit|sim|lint'", CTEST),
    Row("gcc-standalone", "verify", ["build gcc"], f"KONDUCTOR_BUILD=$PWD/build/gcc {pytest} tests/standalone -n auto", PYTEST),
    Row("fuzzing", "verify", ["setup --clang", "build fuzz"], f"{pytest} tests/fuzz -n {CORES} --duration 8m", PYTEST),

    # Coverage. gcov adds a constructor to each plugin, which the tests of SharedObject forbid.
    Row("unit tests with coverage", "coverage", COUNTED, rf"{ctest} coverage -L 'unit|sim' -E '^SharedObject\.'", CTEST),
    Row("main tests with coverage", "coverage", COUNTED,
        f"KONDUCTOR_BUILD=$PWD/build/coverage KONDUCTOR_COVERAGE=1 GCOV_ERROR_FILE=/dev/null {integration}", PYTEST, subset="-m main"),
    Row("coverage", "coverage", COUNTED, "tests/run/coverage", Runner(only="")),

    # Bare machines, packages and images
    *(Row(f"debian-13-{target}", "verify", ["setup --dockerfile"], f"tests/packages/bare debian-13 --strict 'make {target}'", lacks=root_with_micromamba)
      for target in ("image", "unit")),
    Row("bare-debian", "verify", ["setup --dockerfile"], "tests/packages/bare debian-12", lacks=root_with_micromamba, limit=COLD_LIMIT),
    Row("no-root", "verify", ["setup --dockerfile"], "tests/packages/bare no-root", lacks=root_with_micromamba, limit=COLD_LIMIT),
    Row("release", "verify", PACKAGES, "make -s release && cd dist && sha256sum --check --quiet SHA256SUMS"),
    Row("same-bytes", "verify", PACKAGES, "tests/packages/same_bytes"),
    Row("packages", "verify", PACKAGES, f"{pytest} tests/packages/test_packages.py", PYTEST, lacks=root),
    Row("image-scan", "verify", ["make -s image", "packaging/setup --path syft"], f"{pytest} tests/packages/test_scan.py", PYTEST, lacks=conda),
    Row("arm64-unit", "verify", ["setup --package"], "packaging/release/cross arm64 --test", lacks=root_on_amd64),
    Row("arm64-packages", "verify", PACKAGES, f"packaging/release/cross arm64 && {pytest} tests/packages/test_arm64.py", PYTEST, lacks=root_on_amd64),

    # Tests on a control plane. They take longest, so by now the others have found most mistakes.
    Row("main tests on real servers", "test ci", SERVERS, integration, PYTEST, When.ON_SERVERS, subset="-m main"),
    Row("other tests on real servers", "integration ci", [*SERVERS, "setup --node"] if IS_ROOT else SERVERS,
        f"KONDUCTOR_STORE=${{KONDUCTOR_STORE:-large-versions}} {integration}", PYTEST, When.ON_SERVERS, subset="-m 'not main'"),
    Row("release-build", "verify", [*SERVERS, "make -s build"],  # the plugins that only tests load are those of `dev`
        "packaging/release/install-tree build/release build/shipped && ln -sfn ../dev/tests build/shipped/tests && "
        f"KONDUCTOR_BUILD=$PWD/build/shipped {integration} -m 'main and not long'", PYTEST),
    Row("kine", "verify", [*SERVERS, f"{BINARIES} --store kine"], f"KONDUCTOR_STORE=kine {integration} -m 'main and not long'", PYTEST),
    Row("previous-release", "verify", PREVIOUS, f"{integration} -m previous_release", PYTEST),
    *(Row(f"integration-{number}", "verify", [*SERVERS, "setup --browser"],
          f"{integration} -m 'not previous_release' --ignore {SDKS} --ignore {REAL_PROGRAMS} --ignore {CI_RUNNERS} --shard {number}/{SHARDS}", PYTEST)
      for number in range(1, SHARDS + 1)),
    Row("sdks", "verify", [*SERVERS, "tests/run/go-sdk build ./..."], f"{pytest} -n auto {SDKS} --ignore {EXAMPLES} --ignore {WORKERS}", PYTEST),
    Row("python-workers", "verify", [*SERVERS, "packaging/setup --path python-workers"], f"{integration} --only test_python_workers", PYTEST),
    Row("real-programs", "verify", [*SERVERS, "setup --java", "packaging/setup --path real-programs"],
        f"{integration} --only test_real_programs", PYTEST, lacks=conda),
    Row("ci-runners", "verify", [*SERVERS, "setup --node", "packaging/setup --path ci-runners"],  # --node has the program ip
        f"{integration} --only test_ci_runners", PYTEST, lacks=root or conda),
    Row("examples", "verify", [*SERVERS, "setup --examples"], f"{integration} --only test_node_and_java", PYTEST),
    *(Row(f"kubernetes-{minor}", "verify", [*PREVIOUS, f"{BINARIES} --kubernetes {minor}"],
          f"KONDUCTOR_KUBERNETES={minor} {integration} --only '{PRODUCTION}{IMPOSED if int(minor.removeprefix('1.')) >= 34 else ''}'", PYTEST)
      for minor in MINORS),
    Row("cluster", "integration ci verify", NODE if IS_ROOT else SERVERS, "tests/cluster/test_cluster.sh", WHOLE_SUITE, When.ON_SERVERS),
    Row("dashboard in Chromium", "browser ci", [*SERVERS, "setup --browser"], f"{integration} -n 0 --only test_dashboard_page.test_overview_",
        WHOLE_SUITE, When.ON_SERVERS),

    # Tests on a node
    Row("e2e", "e2e ci", NODE, "tests/e2e/run", PYTEST, When.ON_SERVERS, lacks=root),
    Row("e2e", "verify", NODE, f"tests/e2e/run --ignore {DOCUMENTS} --ignore {PYTHON_PACKAGE}", PYTEST, lacks=root),
    Row("python-package", "verify", [*NODE, *PACKAGES], "tests/e2e/run --only test_python_package", PYTEST, lacks=root),
    Row("readme-page", "verify", [*NODE, "setup --dockerfile"], "tests/e2e/run --only test_documents.test_readme", PYTEST,
        lacks=root_with_micromamba, limit=COLD_LIMIT),
    Row("install-page", "verify", [*NODE, "setup --dockerfile --package", "packaging/setup --path syft"],  # --package has skopeo
        "tests/e2e/run --only test_documents.test_install", PYTEST, lacks=root_with_micromamba, limit=COLD_LIMIT),
    Row("frameworks", "frameworks", NODE, "tests/frameworks/run", PYTEST, When.ON_SERVERS, lacks=root),

    # Chaos
    Row("short chaos", "short-chaos ci", CHAOS, f"{pytest} tests/chaos --duration 110s --seed 6", WHOLE_SUITE, When.ON_SERVERS),
    Row("short chaos (TTL)", "short-chaos ci", CHAOS, "tests/chaos/ttl_accuracy --claims 100 --longest 8", when=When.ON_SERVERS),
    Row("late-claims", "verify", [*CHAOS, "make -s build"], "KONDUCTOR_BUILD=$PWD/build tests/chaos/ttl_accuracy --strict"),
    Row("chaos", "verify", CHAOS, f"{pytest} tests/chaos --duration 10m", PYTEST),
    Row("balanced-chaos", "verify", [*CHAOS, "setup --balancer"], f"{pytest} tests/chaos --balanced --duration 4m", PYTEST),
]


def rows_of(*targets: str) -> list[Row]:
    return [row for row in TABLE if set(targets) & set(row.targets.split())]
