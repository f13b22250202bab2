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
TOOLS = "bash", "env", "grep", "dirname", "sed", "sort", "tail", "uname", "apt-get", "dpkg", "dpkg-query"


def stanza(name, *fields):
    return "\n".join([f"Package: {name}", "Version: 1", "Architecture: all", "Maintainer: none", "Description: none", *fields, "\n"])


@unittest.skipUnless(shutil.which("apt-get"), "needs apt")
class Setup(unittest.TestCase):
    def set_up_node(self, *programs, system="Linux"):
        """The package `rival` conflicts with runc. Only runc and curl are missing."""
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ("bin", "etc/apt", "var/lib/apt/lists/partial", "var/cache/apt/archives/partial"):
            (root / folder).mkdir(parents=True)
        installed = "Status: install ok installed"
        (root / "status").write_text("".join(stanza(name, installed) for name in WORDS - {"runc", "curl"}) + stanza("rival", installed, "Conflicts: runc"))
        (root / "Packages").write_text("".join(stanza(name, f"Filename: {name}.deb", "Size: 1") for name in ("runc", "curl")))
        (root / "etc/apt/sources.list").write_text(f"deb [trusted=yes] file:{root} ./\n")
        (root / "apt.conf").write_text(f'Dir "{root}"; Dir::State::status "{root}/status"; APT::Get::Simulate "true";\n')
        scripts = {"sudo": '[ "$1" != -n ] || shift; exec "$@"', "true": "", "sleep": "", "go": "echo go1.999", "uname": f"echo {system}",
                   **dict.fromkeys(programs, "")}
        for name, text in scripts.items():
            (root / "bin" / name).write_text(f"#!/bin/sh\n{text}\n")
            (root / "bin" / name).chmod(0o755)
        for name in set(TOOLS) - set(scripts):
            os.symlink(shutil.which(name), root / "bin" / name)
        return subprocess.run([SETUP, "--node"], check=False, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              env={"PATH": root / "bin", "HOME": root, "APT_CONFIG": root / "apt.conf", "DPKG_ADMINDIR": root})

    def test_uses_the_program_of_another_package(self):
        done = self.set_up_node("runc")
        self.assertEqual((done.returncode, re.findall(r"^(?:Inst|Remv) \S+", done.stderr, re.MULTILINE)), (0, ["Inst curl"]), done.stderr)

    def test_names_a_conflict_and_removes_nothing(self):
        done = self.set_up_node()
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("would remove rival", done.stderr)
        self.assertNotRegex(done.stderr, "Inst |Remv ")

    def test_says_in_one_line_that_it_needs_linux(self):
        done = self.set_up_node(system="Darwin")
        self.assertEqual(done.returncode, 2)
        self.assertRegex(done.stderr, r"\Asetup: .*only on Linux.*docker run.*\n\Z")


if __name__ == "__main__":
    unittest.main()
