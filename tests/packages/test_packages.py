"""Installs build/packages in clean roots of Debian 12 and 13, uses what is in them, and removes them again. Needs root, and `make package`.
The RPMs too are installed in a root of Debian, by an rpm that does not ask for other RPMs.
"""
import hashlib
import re
import tempfile
from collections.abc import Callable
from pathlib import Path

import pytest
from alone import (
    each_plugin_builds_alone,
    pool_is_upgraded_and_rolled_back_while_a_claim_is_held,
)
from api_server import api_server
from crash import the_manuals_command_names_the_functions_of_a_crash
from hardening import check_hardening
from root import KINDS, Root, output_of
from service import the_service_grants_until_it_is_removed
from third_party import (
    a_plugin_of_the_installed_template_is_served,
    a_plugin_that_fetches_the_api_by_git_is_served,
)

pytestmark = [pytest.mark.root, pytest.mark.timeout(0)]
SUITES = ("bookworm", "trixie")
PROJECT = Path(__file__).resolve().parents[2]
PACKAGES = PROJECT / "build/packages"
LIBRARIES = {"libc6", "libgcc-s1", "libssl3", "libstdc++6"}
# The same for RPMs, each with a version or `()` behind it. rpm itself adds the last two.
RPM_LIBRARIES = r"(ld-linux-[\w-]+|libc|libm|libgcc_s|libstdc\+\+|libssl|libcrypto)\.so\.\d+\(|rtld\(GNU_HASH\)|rpmlib\("
COMPLETE = '. "$0/share/bash-completion/completions/kondctl"; COMP_WORDS=("$0/bin/kondctl" sem); COMP_CWORD=1; __kondctl_complete; echo $COMPREPLY'
# As if the package that is unpacked in $0 was installed on this machine.
VERIFY_SERVICE = 'mount -t overlay -o "lowerdir=$0/usr:/usr" overlay /usr && systemd-analyze verify --recursive-errors=no konductor.service 2>&1'


@pytest.fixture(scope="module", autouse=True)
def packages_exist():
    assert any(PACKAGES.glob("*.deb")), f"there are no packages in {PACKAGES}: run make package"


def test_follow_debians_policy():
    said = output_of("lintian", "--allow-root", "--display-info", "--fail-on=error,warning", *PACKAGES.glob("*.deb"))
    assert "hardening-" not in said, said


def test_need_no_other_libraries():
    for package in PACKAGES.glob("*.deb"):
        names = set(re.findall(r"(?:^|, )([^ ,]+)", output_of("dpkg-deb", "--field", package, "Depends").strip()))
        libraries = {name for name in names if not name.startswith(("konductor-", "kondctl"))}
        assert libraries <= LIBRARIES, f"{package.name} needs {libraries - LIBRARIES}"


def test_provide_the_abi_by_both_of_its_names():
    for program in ("kondctl", "konductor-operator"):
        of_deb = output_of("dpkg-deb", "--field", next(PACKAGES.glob(f"{program}_*.deb")), "Provides")
        of_rpm = output_of("rpm", "--query", "--package", "--provides", next(PACKAGES.glob(f"{program}-[0-9]*.rpm")))
        for said in (of_deb, of_rpm):
            assert set(re.findall(r"konductor-abi-(\d+) \(?= \d+", said)) == {"1"}, said


def test_follow_the_rules_for_rpms():
    said = output_of("rpmlint", "--config", PROJECT / "tests/packages/rpmlint.toml", *PACKAGES.glob("*.rpm"))
    assert " 0 errors, 0 warnings" in said, said


def test_need_no_other_libraries_as_rpms():
    for package in PACKAGES.glob("*.rpm"):
        needs = output_of("rpm", "--query", "--package", "--requires", package).splitlines()
        scripts = ["/bin/sh"] if "operator" in package.name else []
        others = [one for one in needs if not re.match(rf"konductor|kondctl|{RPM_LIBRARIES}", one) and one not in scripts]
        assert not others, f"{package.name} needs {others}"


def test_are_hardened_and_need_no_newer_libraries_than_rhel_9_has():
    check_hardening(PACKAGES)


def test_have_a_service_that_systemd_understands():
    with tempfile.TemporaryDirectory() as folder:
        output_of("dpkg-deb", "--extract", next(PACKAGES.glob("konductor-operator_*.deb")), folder)
        said = output_of("unshare", "--mount", "sh", "-c", VERIFY_SERVICE, folder)
    assert "konductor" not in said, said  # a setting that it ignores is no failure for systemd


def digests() -> dict[str, str]:
    return {file.name: hashlib.sha256(file.read_bytes()).hexdigest() for file in PACKAGES.iterdir()}


def test_have_the_same_bytes_when_one_plugin_is_packed_alone():
    before = digests()
    for file in PACKAGES.glob("konductor-plugin-pool*"):
        file.unlink()
    output_of("make", "-C", PROJECT, "package", "PLUGIN=pool")
    assert digests() == before, digests().items() ^ before.items()


def test_have_the_same_bytes_when_they_are_packed_again():
    before = digests()
    # By a user with another umask, on another filesystem.
    output_of("env", "TMPDIR=/dev/shm", "bash", "-c", f"umask 077 && '{PROJECT}/packaging/release/package'")
    changed = [name for name, digest in digests().items() if before[name] != digest]
    assert not changed, changed


def plugins(root: Root, kondctl: str = "kondctl") -> list[str]:
    return root.run(kondctl, "plugin", "list", "-o", "name").split()


def manual_and_completion_work(root: Root, prefix: str = "/usr") -> None:
    for page in ("kondctl", "kondctl-gate", "konductor"):
        assert "SYNOPSIS" in output_of("man", "-M", f"{root.path}{prefix}/share/man", page), page
    assert root.run("bash", "-c", COMPLETE, prefix).strip() == "semaphore"
    root.run("grep", "konductor-why", f"{prefix}/share/k9s/plugins/konductor.yaml")


def a_package_of_another_machine_or_abi_is_refused(root: Root) -> None:
    said = root.refusal_of("konductor-plugin-gate", Architecture="s390x")
    assert "package architecture (s390x) does not match system" in said, said
    said = root.refusal_of("konductor-plugin-gate")
    assert re.search(r"depends on konductor-abi-\d+ .*\n.*konductor-abi-\d+ is not installed", said), said


def kondctl_runs_without_plugins(root: Root) -> None:
    root.install("kondctl")
    assert root.run("kondctl", "version").startswith("kondctl "), root.run("kondctl", "version")
    assert "no plugin is loaded" in root.run("kondctl", "plugin", "list")
    said = root.refusal_of("konductor-plugin-gate", Depends="konductor-abi-7")
    assert "depends on konductor-abi-7" in said, said


def one_plugin_is_installed_alone(root: Root) -> None:
    root.install("konductor-plugin-semaphore")
    assert plugins(root) == ["semaphore"], plugins(root)


def an_operator_that_is_too_old_for_a_plugin_is_refused(root: Root) -> None:
    """Although kondctl is new enough."""
    said = root.refusal_of("konductor-operator", Provides="konductor-abi-1 (= 3)")
    assert "konductor-plugin-semaphore" in said and "breaks konductor-abi-1 (<<" in said, said


def all_parts_are_installed_by_one_package(root: Root) -> None:
    root.install("konductor*", "kondctl")
    assert plugins(root) == KINDS, plugins(root)
    assert "kind: CustomResourceDefinition" in root.run("konductor", "manifests")
    assert root.run("kubectl-konductor", "version").startswith("kondctl ")
    root.run("gzip", "--test", "/usr/share/man/man1/kubectl-konductor.1.gz")
    manual_and_completion_work(root)


def one_plugin_is_upgraded_alone(root: Root) -> None:
    expected = root.installed() | {"konductor-plugin-semaphore": "99"}
    root.run("apt-get", "install", "-qq", root.changed("konductor-plugin-semaphore", Version="99"))
    assert root.installed() == expected, root.installed().items() ^ expected.items()
    assert plugins(root) == KINDS, plugins(root)


def kondctl_acquires_from_a_real_api_server(root: Root, prefix: str = "/usr") -> None:
    konductor, kondctl = f"{prefix}/bin/konductor", f"{prefix}/bin/kondctl"
    with api_server(root) as server, root.read_only_usr():
        server.apply(root.run(konductor, "manifests"))
        with root.running(konductor, "--metrics-address=off"):
            root.run(kondctl, "semaphore", "create", "api-quota", "--permits=1", "--ttl=1m")
            root.run(kondctl, "semaphore", "acquire", "api-quota", "--wait", "--timeout=60s", "--holder=test")


def a_plugin_that_is_half_installed_stops_no_other(root: Root) -> None:
    gate = root.path / "usr/lib/konductor/1/gate.so"
    whole = gate.read_bytes()
    gate.with_name("gate.so.dpkg-new").write_bytes(whole)  # so dpkg names it until the package is unpacked
    assert plugins(root) == KINDS, plugins(root)
    gate.write_bytes(whole[: len(whole) // 2])
    assert plugins(root) == [kind for kind in KINDS if kind != "gate"], plugins(root)
    assert "gate.so is truncated" in root.run("kondctl", "plugin", "list")
    gate.write_bytes(whole)
    gate.with_name("gate.so.dpkg-new").unlink()


def one_plugin_is_removed_alone(root: Root) -> None:
    root.run("apt-get", "remove", "-qq", "konductor-plugin-gate")
    assert plugins(root) == [kind for kind in KINDS if kind != "gate"], plugins(root)


def purge_leaves_nothing(root: Root) -> None:
    root.run("apt-get", "purge", "-qq", "kondctl", "konductor*")
    assert root.files() == root.pristine, sorted(root.files() ^ root.pristine)


def the_archive_runs_from_any_directory(root: Root) -> None:
    archive = next(PACKAGES.glob("konductor-*.tar.gz"))
    root.run("mkdir", "/srv/tools")
    root.run("tar", "-C", "/srv/tools", "--strip-components=1", "-xf", f"/packages/{archive.name}")
    assert plugins(root, "/srv/tools/bin/kondctl") == KINDS
    manual_and_completion_work(root, "/srv/tools")
    kondctl_acquires_from_a_real_api_server(root, "/srv/tools")


def the_bundle_runs_at_its_path(root: Root) -> None:
    root.run("tar", "-C", "/", "-xf", f"/packages/{next(PACKAGES.glob('kondctl-bundle-*')).name}")
    assert plugins(root, "/konductor/bin/kondctl") == KINDS
    assert "apt-get source glibc=" in root.run("cat", "/konductor/share/licenses/sources.txt")
    root.run("mv", "/konductor", "/srv/moved")
    assert "it works only there" in root.process("/srv/moved/bin/kondctl", "version").stdout


def rpms_bring_the_same_programs(root: Root) -> None:
    root.rpm("--install", "--nodeps", *PACKAGES.glob("*.rpm"))
    assert root.run("kondctl", "version").startswith("kondctl "), root.run("kondctl", "version")
    assert plugins(root) == KINDS, plugins(root)
    assert root.rpm("--verify", "--all", "--nodeps") == ""
    manual_and_completion_work(root)


def a_removed_rpm_leaves_no_enabled_service(root: Root) -> None:
    enabled = root.path / "etc/systemd/system/multi-user.target.wants/konductor.service"
    enabled.parent.mkdir(parents=True, exist_ok=True)
    enabled.symlink_to("/usr/lib/systemd/system/konductor.service")
    root.rpm("--upgrade", "--replacepkgs", "--nodeps", next(PACKAGES.glob("konductor-operator-*.rpm")))
    assert enabled.is_symlink()
    root.rpm("--erase", "--nodeps", "konductor-operator")
    assert not enabled.is_symlink()
    enabled.parent.rmdir()


def removed_rpms_leave_nothing(root: Root) -> None:
    root.rpm("--erase", *root.rpm("--query", "--all", "--queryformat=%{NAME}\n").split())
    changed = root.files() ^ root.pristine
    assert changed <= {"usr/lib/cmake", "usr/share/licenses"}, changed  # directories that belong to an RPM distribution


# Each begins with what the one before it left.
STORY: list[Callable[[Root], None]] = [
    a_package_of_another_machine_or_abi_is_refused,
    kondctl_runs_without_plugins,
    one_plugin_is_installed_alone,
    an_operator_that_is_too_old_for_a_plugin_is_refused,
    all_parts_are_installed_by_one_package,
    one_plugin_is_upgraded_alone,
    kondctl_acquires_from_a_real_api_server,
    the_manuals_command_names_the_functions_of_a_crash,
    a_plugin_of_the_installed_template_is_served,
    a_plugin_that_fetches_the_api_by_git_is_served,
    a_plugin_that_is_half_installed_stops_no_other,
    one_plugin_is_removed_alone,
    purge_leaves_nothing,
    the_archive_runs_from_any_directory,
    the_bundle_runs_at_its_path,
]
STORY_OF_RPMS: list[Callable[[Root], None]] = [
    rpms_bring_the_same_programs,
    kondctl_acquires_from_a_real_api_server,
    a_removed_rpm_leaves_no_enabled_service,
    removed_rpms_leave_nothing,
]


@pytest.fixture(scope="module", params=SUITES)
def root_of_debs(request):
    return Root(request.param, PACKAGES)


@pytest.fixture(scope="module")
def root_of_rpms():
    return Root(SUITES[0], PACKAGES)


@pytest.mark.parametrize("step", STORY)
def test_debs(root_of_debs, step):
    step(root_of_debs)


@pytest.mark.parametrize("suite", SUITES)
def test_the_service_grants_until_it_is_removed(suite):
    the_service_grants_until_it_is_removed(suite, PACKAGES)


@pytest.mark.parametrize("step", STORY_OF_RPMS)
def test_rpms(root_of_rpms, step):
    step(root_of_rpms)


@pytest.mark.parametrize("check", [pool_is_upgraded_and_rolled_back_while_a_claim_is_held, each_plugin_builds_alone])
def test_alone(check):
    check(Root(SUITES[0], PACKAGES))
