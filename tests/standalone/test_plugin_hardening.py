"""Builds a plugin with konductor_add_plugin under several settings, and checks which protections it has."""
import os
import re
import subprocess
import tempfile
from pathlib import Path

from harness.cases import each
from harness.world import ROOT

CMAKE = """cmake_minimum_required(VERSION 3.25)
project(lamp LANGUAGES C CXX)
add_subdirectory("{project}" konductor)
konductor_add_plugin(lamp SOURCES lamp.cpp)
target_compile_options(lamp PRIVATE -Wall -Werror)
{more}
"""
SOURCE = """#include <stdio.h>
#ifdef _GLIBCXX_ASSERTIONS
#error "RHEL 9 could not load this plugin"
#endif
#define QUOTED(text) #text
#define VALUE_OF(macro) QUOTED(macro)
extern "C" __attribute__((visibility("default"))) int konductor_plugin_v1(int number) {
  char text[64];
  snprintf(text, sizeof text, "level=" VALUE_OF(_FORTIFY_SOURCE) " %d", number);
  return puts(text);
}
"""
# Some distributions harden by default. These flags undo that, so that only our function can have added a protection.
PLAIN = {"CXXFLAGS": "-U_FORTIFY_SOURCE -fno-stack-protector", "LDFLAGS": ""}
RELEASE = "-DCMAKE_BUILD_TYPE=Release"
HARDENED = {"canary", "stack clash", "BIND_NOW"}

# name, arguments for CMake, more lines in CMakeLists.txt, protections
CASES = [
    ("an optimized build", [RELEASE], "", HARDENED | {"level=2"}),
    ("a build that is not optimized", ["-DCMAKE_BUILD_TYPE=Debug"], "", HARDENED),
    ("a target that is optimized by its own option", [], "target_compile_options(lamp PRIVATE -O2)", HARDENED | {"level=2"}),
    ("the author's own level", [RELEASE], "target_compile_options(lamp PRIVATE -D_FORTIFY_SOURCE=1)", HARDENED | {"level=1"}),
    ("the author's own option", [RELEASE], "target_compile_options(lamp PRIVATE -fno-stack-protector)", HARDENED - {"canary"} | {"level=2"}),
    ("the option is off", [RELEASE, "-DKONDUCTOR_HARDEN_PLUGINS=OFF"], "", set()),
]


def protections(arguments, more):
    with tempfile.TemporaryDirectory() as folder:
        def run(*command):
            return subprocess.check_output(command, cwd=folder, env={**os.environ, **PLAIN, "LC_ALL": "C"}, text=True)

        Path(folder, "CMakeLists.txt").write_text(CMAKE.format(project=ROOT, more=more))
        Path(folder, "lamp.cpp").write_text(SOURCE)
        run("cmake", "-B", "build", *arguments)
        commands = run("cmake", "--build", "build", "--verbose")
        plugin = Path(folder, "build/lib/konductor/1/lamp.so")
        shown = run("readelf", "--wide", "--dynamic", "--dyn-syms", plugin)
        found = {"canary": "__stack_chk_fail" in shown, "stack clash": "-fstack-clash-protection" in commands, "BIND_NOW": "BIND_NOW" in shown}
        levels = {level.decode() for level in re.findall(rb"level=\d", plugin.read_bytes())}
        return {name for name, is_found in found.items() if is_found} | levels


@each("name, arguments, more, expected", CASES)
def test_a_plugin_has_the_protections_that_its_settings_allow(name, arguments, more, expected):
    assert protections(arguments, more) == expected
