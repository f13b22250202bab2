"""packaging/setup with the real apt, on a database of invented packages. apt only simulates."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

import pytest

pytestmark = pytest.mark.skipif(not shutil.which("apt-get"), reason="needs apt")
SETUP = pathlib.Path(__file__).resolve().parents[2] / "packaging/setup"
# More than the packages that it names, which does no harm.
WORDS = set(re.findall(r"\b[a-z][a-z0-9.+-]*[a-z0-9+]", SETUP.read_text()))
TOOLS = "bash env grep dirname sed sort tail cut mkdir rm ln touch flock sha256sum apt-get apt-cache dpkg dpkg-query"
PYTHON = 'echo Python 3.14.0; [ "$2" != venv ] || { mkdir -p "$4/bin"; ln -s "$HOME/bin/true" "$4/bin/pip"; }'
CONDA = 'echo "$*" >>"$HOME/calls"; mkdir -p "$4/bin"'


def stanza(name, *fields):
    return "\n".join([f"Package: {name}", "Version: 1", "Architecture: all", "Maintainer: none", "Description: none", *fields, "\n"])


@pytest.fixture
def root(request):
    """The package `rival` conflicts with runc. Only runc and curl are missing."""
    folder = tempfile.TemporaryDirectory()  # another user cannot enter pytest's tmp_path
    request.addfinalizer(folder.cleanup)
    root = pathlib.Path(folder.name)
    for name in ("packaging/setup", "environment.yml"):
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(SETUP.parents[1] / name, root / name)
    for folder in ("bin", "etc/apt", "var/lib/apt/lists/partial", "var/cache/apt/archives/partial"):
        (root / folder).mkdir(parents=True)
    installed = "Status: install ok installed"
    (root / "status").write_text("".join(stanza(name, installed) for name in WORDS - {"runc", "curl"}) + stanza("rival", installed, "Conflicts: runc"))
    (root / "Packages").write_text("".join(stanza(name, f"Filename: {name}.deb", "Size: 1") for name in ("runc", "curl")))
    (root / "etc/apt/sources.list").write_text(f"deb [trusted=yes] file:{root} ./\n")
    (root / "apt.conf").write_text(f'Dir "{root}"; Dir::State::status "{root}/status"; APT::Get::Simulate "true";\n')
    for name in TOOLS.split():
        os.symlink(shutil.which(name), root / "bin" / name)
    return root


def set_up(root, task, libc="2.36", env=None, **programs):
    scripts = {"sudo": '[ "$1" != -n ] || shift; exec "$@"', "true": "", "sleep": "", "go": "echo go1.999", "uname": "echo Linux",
               "getconf": f"echo glibc {libc}", "g++": '[ "$1" = -dumpversion ] && echo 16', "cmake": "echo cmake version 4.10.0", "python3": PYTHON,
               **programs}
    for name, text in scripts.items():
        (root / "bin" / name).write_text(f"#!/bin/sh\n{text}\n")
        (root / "bin" / name).chmod(0o755)
    return subprocess.run([root / "packaging/setup", task], check=False, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          env={"PATH": root / "bin", "HOME": root, "APT_CONFIG": root / "apt.conf", "DPKG_ADMINDIR": root, **(env or {})})


def changes(root):
    return re.findall(r"^(?:Inst|Remv) \S+", (root / ".cache/konductor/setup.log").read_text(), re.MULTILINE)


def test_uses_the_program_of_another_package(root):
    done = set_up(root, "--node", runc="")
    assert (done.returncode, changes(root)) == (0, ["Inst curl"]), done.stderr


def test_adds_the_faster_compiler_if_apt_has_it_and_no_other_is_chosen(root):
    status = root / "status"
    status.write_text(status.read_text().replace("Package: clang-22", "Package: a").replace("Package: lld-22", "Package: b"))
    done = set_up(root, "--test")
    assert (done.returncode, changes(root)) == (0, ["Inst curl"]), done.stderr
    with (root / "Packages").open("a") as packages:
        packages.writelines(stanza(name, f"Filename: {name}.deb", "Size: 1") for name in ("clang-22", "lld-22"))
    for env, programs, wanted in (({}, {}, ["clang-22", "curl", "lld-22"]), ({"CXX": "g++"}, {}, ["curl"]), ({}, {"curl": ""}, ["clang-22", "lld-22"])):
        done = set_up(root, "--test", env=env, **programs)
        assert (done.returncode, sorted(changes(root))) == (0, [f"Inst {name}" for name in wanted]), done.stderr


def test_names_a_missing_home_and_a_tree_that_is_not_writable(root):
    (root / "build").mkdir(0o555)
    root.chmod(0o755)
    for env, words in (({}, "HOME is not set"), ({"HOME": root}, f"cannot write to {root}/build")):
        done = subprocess.run([root / "packaging/setup"], check=False, capture_output=True, text=True,
                              env={"PATH": os.defpath, **env}, user=os.geteuid() or 65534, cwd=root)
        assert done.returncode == 2
        assert words in done.stderr


def test_names_a_conflict_and_removes_nothing(root):
    done = set_up(root, "--node")
    assert (done.returncode, changes(root)) == (1, []), done.stderr
    assert "would remove rival" in done.stderr


def test_names_all_that_an_old_distribution_lacks_and_both_ways(root):
    done = set_up(root, "--test", libc="2.35", jq="")
    assert done.returncode == 2
    assert re.search(r"\Asetup: .* ccache .* libfmt-dev .* tmux\n  As root: .*\n  Without root: .*micromamba.*\n\Z", done.stderr), done.stderr
    assert not re.search("jq|apt-get", done.stderr), done.stderr


def test_installs_the_environment_once_and_again_after_a_failure_or_a_change(root):
    def install(conda=CONDA):
        return set_up(root, "--test", libc="2.35", conda=conda).returncode, (root / "calls").read_text().count("env create")

    assert [install(f"{CONDA}; exit 1"), install(), install()] == [(1, 1), (0, 2), (0, 2)]
    first = (root / "build/environment").resolve(strict=True)
    (root / "environment.yml").write_text("another")
    assert install() == (0, 3)
    assert (root / "build/environment").resolve(strict=True) != first


def test_refuses_an_old_compiler_cmake_or_python_unless_it_can_install_the_environment(root):
    for program, says in (("g++", "15.2.0"), ("cmake", "cmake version 3.25.1"), ("python3", "Python 3.9.2")):
        done = set_up(root, "--unit", **{program: f"echo {says}"})
        assert done.returncode == 2, program
        assert re.search(r"needs g\+\+ 16, CMake 4.4 and Python 3.14 or later.*\n.*micromamba", done.stderr), done.stderr
    done = set_up(root, "--unit", cmake="echo 3.25.1", conda=CONDA)
    assert (done.returncode, (root / "build/environment").is_dir()) == (0, True), done.stderr


def test_refuses_to_make_images_or_packages_with_the_environment(root):
    for task in ("--image", "--package"):
        done = set_up(root, task, cmake="echo 3.25.1", conda=CONDA)
        assert (done.returncode, (root / "calls").exists()) == (2, False), task
        assert "packaging/install-toolchain" in done.stderr
    assert set_up(root, "--unit", cmake="echo 3.25.1").returncode == 0
    done = set_up(root, "--image")
    assert done.returncode == 2
    assert "make clean" in done.stderr


def test_says_in_one_line_that_it_needs_linux(root):
    done = set_up(root, "--node", uname="echo Darwin")
    assert done.returncode == 2
    assert re.search(r"\Asetup: .*only on Linux.*docker run.*\n\Z", done.stderr), done.stderr
