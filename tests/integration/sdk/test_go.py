"""The SDK for Go on a real API server. Most tests are written in Go, in sdk/go/internal/clustertest."""
import re
import shlex

import pytest
from harness import go_sdk
from harness.guards import guarded
from harness.kinds import RATE_LIMIT, semaphore
from harness.pages import commands_of, first_block
from harness.seats import three_seats
from harness.world import ROOT

PAGE = ROOT / "docs/sdk/go.md"


def run_go_tests(world, *flags):
    """They run at the same time, under the guards, as a Pod and as a user."""
    program = go_sdk.cluster_tests()
    with guarded(world) as cast, world.namespace() as other:
        env = {"KUBECONFIG": str(world.kubeconfig), "TEST_NAMESPACE": cast.ns, "TEST_OTHER_NAMESPACE": other,
               "TEST_USER_TOKEN": cast.tokens["ci"], "TEST_POD_TOKEN": cast.tokens["pod-a"]}
        done = world.run(str(program), "-test.v", "-test.parallel=12", "-test.timeout=8m", *flags, env=env, check=False, timeout=600)
    print(done.stdout, done.stderr)
    assert done.returncode == 0, re.findall(r"--- FAIL.*|DATA RACE|panic:.*", done.stdout + done.stderr)
    assert "--- PASS" in done.stdout
    assert "--- SKIP" not in done.stdout


@pytest.mark.waits
def test_go_sdk_on_a_cluster(world, operator):
    run_go_tests(world, "-test.skip=^Test(Long|ThreeSeats|WithoutOperator)")


@pytest.mark.long
def test_go_sdk_over_a_long_time(world, operator):
    run_go_tests(world, "-test.run=^TestLong")


@pytest.mark.long
@pytest.mark.alone
def test_go_sdk_with_three_seats(world, operator):
    with three_seats(world):
        run_go_tests(world, "-test.run=^TestThreeSeats")


@pytest.mark.long
def test_go_sdk_gives_up_without_an_operator(world):
    run_go_tests(world, "-test.run=^TestWithoutOperator")


def main_go(heading):
    """The page's first program. With a heading, the first example below it follows the lines that create the client."""
    page = PAGE.read_text()
    program = first_block(page, "go")
    if not heading:
        return program
    return program[:program.index("\t// Takes 1 permit")] + first_block(page[page.index(heading):], "go") + "}\n"


@pytest.mark.long
@pytest.mark.parametrize(("heading", "output"), [("", r"working with token \d+\n"), ("## Rate limits", "one\ntwo\nthree\n")], ids=["go", "go-rates"])
def test_first_go_example_runs_from_another_directory(world, ns, operator, heading, output):
    """The commands of go.md are typed as they stand, but for the path of the clone."""
    page = PAGE.read_text().partition("\n## ")[0]
    (world.dir / "main.go").write_text(main_go(heading))
    kubeconfig = world.dir / "kubeconfig"
    kubeconfig.write_text(world.kubectl("config", "view", "--raw").stdout)
    world.run("kubectl", "--kubeconfig", str(kubeconfig), "config", "set-context", "--current", f"--namespace={ns}")
    world.api.create(ns, "semaphores", semaphore("api-quota", 5))
    world.api.create(ns, "ratelimits", RATE_LIMIT.primitive("llm"))
    go = world.run(str(ROOT / "packaging/setup"), "--path", "go").stdout.strip()
    script = [f"cd {shlex.quote(str(world.dir))}", f'PATH={shlex.quote(go.removesuffix("/go"))}:"$PATH"',
              *(line.replace("$HOME/konductor", shlex.quote(str(ROOT))) for line in commands_of(page))]
    env = {"KUBECONFIG": str(kubeconfig), "GOFLAGS": "-race -gcflags=all=-dwarf=false", "CGO_ENABLED": "1"}  # so client-go is compiled already
    done = world.run("bash", "-ec", "\n".join(script), env=env, timeout=1800)
    assert re.fullmatch(output, done.stdout), done.stdout
    assert world.api.list(ns, "permits") == []


@pytest.mark.long
@pytest.mark.parametrize("system", ["darwin", "windows"])
def test_go_clock_and_mark_compile_for(world, system):
    """No other package of the SDK depends on the system."""
    go = world.run(str(ROOT / "packaging/setup"), "--path", "go").stdout.strip()
    world.run(go, "-C", str(ROOT / "sdk/go"), "vet", "./internal/clock", "./internal/mark", env={"GOOS": system}, timeout=1800)
