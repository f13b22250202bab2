#!/usr/bin/env python3
"""tests/run/repeat: which runs it plans, what it reads in the output of the runner, and how it adds that up."""
import concurrent.futures
import os
import pathlib
import runpy
import subprocess
import sys
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
repeat = runpy.run_path(str(HERE.parent / "run/repeat"))

# name, runs so far, runs in all, clusters
PLANS = [
    ("from nothing", {"a": 0, "b": 0}, 10, [("a", 5), ("b", 5), ("a", 5), ("b", 5)]),
    ("the file with the fewest runs is first", {"a": 5, "b": 2}, 10, [("b", 5), ("a", 5), ("b", 3)]),
    ("enough, and more than enough", {"a": 3, "b": 4}, 3, []),
]
OLD, NEW = "0123abcd", "4567cdef"  # digests
PASSED = "ok    test_toy.test_x (0.1 s)\nrun 1 of 1 is over\n"
FAILED = "FAIL  test_toy.test_x (0.1 s)\nrun 1 of 1 is over\n"
SUITE = """
import pathlib, sys, types, runner
here = pathlib.Path(__file__).parent
world = types.SimpleNamespace(dir=here, first_dir=here, up=list, down=list, new_dir=list, runs=0)
sys.exit(runner.main(here, "toy", lambda: world, "", worlds=2))
"""
TESTS = """
def test_fails_in_the_second_run(world):
    world.runs += 1
    assert world.runs != 2

def test_passes(world):
    assert world.runs > 0
"""


class Repeat(unittest.TestCase):
    def test_plans(self):
        for name, done, times, clusters in PLANS:
            with self.subTest(name):
                self.assertEqual(repeat["plan"](done, times), clusters)

    def test_counts_what_the_runner_says(self):
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            (folder / "run.py").write_text(SUITE)
            (folder / "test_toy.py").write_text(TESTS)
            done = subprocess.run([sys.executable, folder / "run.py", "--times", "3"], check=False, capture_output=True, text=True,
                                  env={**os.environ, "PYTHONPATH": str(HERE), "KONDUCTOR_THOROUGH": "1", "KONDUCTOR_PASSED": ""})
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), (1, "5 passed, 1 failed"), done)
        self.assertEqual(repeat["runs_in"](done.stdout), 3)
        self.assertEqual(repeat["runs_in"](done.stdout.partition("run 3 of 3")[0]), 2, "an interrupted run does not count")
        self.assertEqual(repeat["failures_in"](done.stdout), ["test_toy.test_fails_in_the_second_run"])

    def tally_after(self, outputs, at_once=1):
        """Adds up the outputs, each of the file `test_toy` with a digest, and returns the lines below the heading."""
        with tempfile.NamedTemporaryFile() as stored, concurrent.futures.ThreadPoolExecutor(at_once) as pool:
            path = pathlib.Path(stored.name)
            list(pool.map(lambda one: repeat["add_to_tally"](path, repeat["File"]("toy", "test_toy", False, (), one[0]), one[1]), outputs))
            return path.read_text().splitlines()[1:]

    def test_adds_up_runs_and_keeps_failures(self):
        self.assertEqual(self.tally_after([(OLD, FAILED), (OLD, PASSED)]), [f"toy/test_toy\t{OLD}\t2\ttest_toy.test_x"])

    def test_counts_anew_when_the_file_has_changed(self):
        self.assertEqual(self.tally_after([(OLD, FAILED), (NEW, PASSED)]), [f"toy/test_toy\t{NEW}\t1"])

    def test_loses_no_run_of_clusters_that_end_together(self):
        self.assertEqual(self.tally_after([(OLD, PASSED)] * 400, at_once=8), [f"toy/test_toy\t{OLD}\t400"])

    def test_names_a_line_that_it_cannot_read(self):
        with self.assertRaisesRegex(SystemExit, "correct or delete it: <<<<<<< HEAD"):
            repeat["parse_tally"](f"toy/test_toy {OLD} 2\r\n\n<<<<<<< HEAD\n")


if __name__ == "__main__":
    unittest.main()
