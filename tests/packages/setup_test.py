"""packaging/setup with the real apt, on a database of invented packages. apt only simulates."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

SETUP = pathlib.Path(__file__).resolve().parents[2] / "packaging/setup"
# More than the packages that it names, which does no harm.
WORDS = set(re.findall(r"\b[a-z][a-z0-9.+-]*[a-z0-9+]", SETUP.read_text()))
TOOLS = "bash env grep dirname sed sort tail cut mkdir rm ln touch flock sha256sum apt-get apt-cache dpkg dpkg-query"
PYTHON = 'echo Python 3.14.0; [ "$2" != venv ] || { mkdir -p "$4/bin"; ln -s "$HOME/bin/true" "$4/bin/pip"; }'
CONDA = 'echo "$*" >>"$HOME/calls"; mkdir -p "$4/bin"'


def stanza(name, *fields):
    return "\n".join([f"Package: {name}", "Version: 1", "Architecture: all", "Maintainer: none", "Description: none", *fields, "\n"])


@unittest.skipUnless(shutil.which("apt-get"), "needs apt")
class Setup(unittest.TestCase):
    def setUp(self):
        """The package `rival` conflicts with runc. Only runc and curl are missing."""
        self.root = root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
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

    def set_up(self, task, libc="2.36", env=None, **programs):
        scripts = {"sudo": '[ "$1" != -n ] || shift; exec "$@"', "true": "", "sleep": "", "go": "echo go1.999", "uname": "echo Linux",
                   "getconf": f"echo glibc {libc}", "g++": '[ "$1" = -dumpversion ] && echo 16', "cmake": "echo cmake version 4.10.0", "python3": PYTHON,
                   **programs}
        root = self.root
        for name, text in scripts.items():
            (root / "bin" / name).write_text(f"#!/bin/sh\n{text}\n")
            (root / "bin" / name).chmod(0o755)
        return subprocess.run([root / "packaging/setup", task], check=False, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              env={"PATH": root / "bin", "HOME": root, "APT_CONFIG": root / "apt.conf", "DPKG_ADMINDIR": root, **(env or {})})

    def changes(self):
        return re.findall(r"^(?:Inst|Remv) \S+", (self.root / ".cache/konductor/setup.log").read_text(), re.MULTILINE)

    def test_uses_the_program_of_another_package(self):
        done = self.set_up("--node", runc="")
        self.assertEqual((done.returncode, self.changes()), (0, ["Inst curl"]), done.stderr)

    def test_adds_the_faster_compiler_if_apt_has_it_and_no_other_is_chosen(self):
        status = self.root / "status"
        status.write_text(status.read_text().replace("Package: clang-22", "Package: a").replace("Package: lld-22", "Package: b"))
        done = self.set_up("--test")
        self.assertEqual((done.returncode, self.changes()), (0, ["Inst curl"]), done.stderr)
        with (self.root / "Packages").open("a") as packages:
            packages.writelines(stanza(name, f"Filename: {name}.deb", "Size: 1") for name in ("clang-22", "lld-22"))
        for env, programs, wanted in (({}, {}, ["clang-22", "curl", "lld-22"]), ({"CXX": "g++"}, {}, ["curl"]), ({}, {"curl": ""}, ["clang-22", "lld-22"])):
            done = self.set_up("--test", env=env, **programs)
            self.assertEqual((done.returncode, sorted(self.changes())), (0, [f"Inst {name}" for name in wanted]), done.stderr)

    def test_names_a_missing_home_and_a_tree_that_is_not_writable(self):
        (self.root / "build").mkdir(0o555)
        self.root.chmod(0o755)
        for env, words in (({}, "HOME is not set"), ({"HOME": self.root}, f"cannot write to {self.root}/build")):
            done = subprocess.run([self.root / "packaging/setup"], check=False, capture_output=True, text=True,
                                  env={"PATH": os.defpath, **env}, user=os.geteuid() or 65534, cwd=self.root)
            self.assertEqual(done.returncode, 2)
            self.assertIn(words, done.stderr)

    def test_names_a_conflict_and_removes_nothing(self):
        done = self.set_up("--node")
        self.assertEqual((done.returncode, self.changes()), (1, []), done.stderr)
        self.assertIn("would remove rival", done.stderr)

    def test_names_all_that_an_old_distribution_lacks_and_both_ways(self):
        done = self.set_up("--test", libc="2.35", jq="")
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stderr, r"\Asetup: .* ccache .* libfmt-dev .* tmux\n  As root: .*\n  Without root: .*micromamba.*\n\Z")
        self.assertNotRegex(done.stderr, "jq|apt-get")

    def test_installs_the_environment_once_and_again_after_a_failure_or_a_change(self):
        def install(conda=CONDA):
            return self.set_up("--test", libc="2.35", conda=conda).returncode, (self.root / "calls").read_text().count("env create")

        self.assertEqual([install(f"{CONDA}; exit 1"), install(), install()], [(1, 1), (0, 2), (0, 2)])
        first = (self.root / "build/environment").resolve(strict=True)
        (self.root / "environment.yml").write_text("another")
        self.assertEqual(install(), (0, 3))
        self.assertNotEqual((self.root / "build/environment").resolve(strict=True), first)

    def test_refuses_an_old_compiler_cmake_or_python_unless_it_can_install_the_environment(self):
        for program, says in (("g++", "15.2.0"), ("cmake", "cmake version 3.25.1"), ("python3", "Python 3.9.2")):
            done = self.set_up("--unit", **{program: f"echo {says}"})
            self.assertEqual(done.returncode, 2, program)
            self.assertRegex(done.stderr, r"needs g\+\+ 16, CMake 4.4 and Python 3.14 or later.*\n.*micromamba")
        done = self.set_up("--unit", cmake="echo 3.25.1", conda=CONDA)
        self.assertEqual((done.returncode, (self.root / "build/environment").is_dir()), (0, True), done.stderr)

    def test_refuses_to_make_images_or_packages_with_the_environment(self):
        for task in ("--image", "--package"):
            done = self.set_up(task, cmake="echo 3.25.1", conda=CONDA)
            self.assertEqual((done.returncode, (self.root / "calls").exists()), (2, False), task)
            self.assertIn("packaging/install-toolchain", done.stderr)
        self.assertEqual(self.set_up("--unit", cmake="echo 3.25.1").returncode, 0)
        done = self.set_up("--image")
        self.assertEqual(done.returncode, 2)
        self.assertIn("make clean", done.stderr)

    def test_says_in_one_line_that_it_needs_linux(self):
        done = self.set_up("--node", uname="echo Darwin")
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stderr, r"\Asetup: .*only on Linux.*docker run.*\n\Z")


if __name__ == "__main__":
    unittest.main()
