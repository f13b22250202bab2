"""Runs functions `test_*` of the files test_*.py of a folder, and counts."""
import argparse
import concurrent.futures
import contextlib
import importlib
import multiprocessing
import os
import re
import signal
import sys
import time
import traceback


THOROUGH = bool(os.environ.get("KONDUCTOR_THOROUGH"))  # `make verify`; other targets run a short form of each check
NOTHING_MATCHES = 5  # the exit code
MOST_AGAIN = 3  # if more fail, that is no accident


def tests_in(folder, only):
    tests = []
    for file in sorted(folder.glob("test_*.py")):
        module = importlib.import_module(file.stem)
        tests += [(f"{file.stem}.{name}", test) for name, test in vars(module).items()
                  if name.startswith("test_") and callable(test) and re.search(only, f"{file.stem}.{name}")
                  and (only or THOROUGH or not hasattr(test, "thorough"))]
    return tests


def shard(text):
    """Of "2/3": which part of the tests, counted from 0, and how many parts there are."""
    number, count = map(int, text.split("/"))
    if not 1 <= number <= count:
        raise ValueError(text)
    return number - 1, count


def chosen(tests, options, main_files):
    """Of (name, test) pairs, those that the flags other than --only leave."""
    if options.main or options.others:
        return [test for test in tests if (test[0].partition(".")[0] in main_files) == options.main]
    if options.former_releases:
        return [test for test in tests if hasattr(test[1], "needs_release")]
    if options.shard:
        first, step = options.shard
        return [test for test in tests if not hasattr(test[1], "needs_release")][first::step]
    return tests


def say(line):
    """Whole, whoever else says something."""
    sys.stdout.write(line + "\n")
    sys.stdout.flush()


def tail_of_the_log(world):
    """An operator that runs as long as its world goes on writing in the first folder."""
    logs = [log for folder in (world.dir, world.first_dir) if (log := folder / "operator.log").exists()]
    return "the operator's last lines:\n" + logs[0].read_text(errors="replace")[-4000:] if logs else ""


class Runner:
    def __init__(self, world, again):
        self.world, self.again = world, again
        self.passed, self.failed = [], []
        self.ending = False  # the world is being taken away from the tests that still run

    def run(self, named):
        name, test = named
        began = time.monotonic()
        try:
            test(self.world)
            self.passed.append(name)
            say(f"ok    {name} ({time.monotonic() - began:.1f} s)")
        except Exception:  # a test may fail in any way; the others go on
            if self.ending:
                return
            self.failed.append(name)
            say(f"FAIL  {name} ({time.monotonic() - began:.1f} s)\n{traceback.format_exc()}{tail_of_the_log(self.world)}"
                f"      again: {self.again} --only '{name}$'")


def run_again(runner, tests):
    """Runs the few that failed once more, with nothing beside them. One that passes then is named, and does not fail the run.

    `make verify` has no second run: there each failure counts.
    """
    unsteady = [test for test in tests if test[0] in runner.failed]
    if THOROUGH or len(unsteady) != len(runner.failed) or len(unsteady) > MOST_AGAIN:
        return
    runner.failed.clear()
    before = len(runner.passed)
    runner.world.new_dir()
    for test in unsteady:
        runner.run(test)
    for name in runner.passed[before:]:
        say(f"UNSTEADY {name}: failed at first (above), and passed when it ran alone. Find out why.")


def side_by_side(at_once, run, tests):
    pool = concurrent.futures.ThreadPoolExecutor(at_once)
    try:
        list(pool.map(run, tests))
    finally:
        pool.shutdown(wait=False, cancel_futures=True)  # who is told to end takes the world away from the others


class Neighbour:
    """A process with a world of its own, which takes its turns of the same tests."""

    def __init__(self, make_world, again, tests, turns):
        process = multiprocessing.get_context("fork")
        self.results, theirs = process.Pipe(duplex=False)
        self.process = process.Process(target=self._run, args=(make_world, again, tests, turns, theirs))
        self.process.start()
        theirs.close()

    @staticmethod
    def _run(make_world, again, tests, turns, results):
        def interrupted(*_):
            signal.signal(signal.SIGTERM, signal.SIG_IGN)  # by which main, too, tells it to end
            raise KeyboardInterrupt
        signal.signal(signal.SIGINT, interrupted)
        world = make_world()
        runner = Runner(world, again)
        try:
            world.up()
            take_turns(runner, tests, turns)
            results.send((runner.passed, runner.failed))
        finally:
            undisturbed()
            world.down()

    def join(self, runner):
        """When it has none left; `runner` counts what it did."""
        passed, failed = [], ["a world beside ours"]
        with contextlib.suppress(EOFError):
            passed, failed = self.results.recv()
        self.process.join()
        runner.passed += passed
        runner.failed += failed

    def end(self):
        self.process.terminate()
        self.process.join(120)
        self.process.kill()


def take_turns(runner, tests, turns):
    while True:
        with turns.get_lock():
            turn = turns.value
            turns.value += 1
        if turn >= len(tests):
            return
        runner.run(tests[turn])


def undisturbed():
    """What was begun to be taken down is taken down: an interrupt goes to all processes, and main ends its neighbours besides."""
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.SIG_IGN)


def main(folder, kind, make_world, doc, at_once=1, worlds=1, main_files=()):
    """`at_once` tests side by side in each of so many worlds, but for those that have the attribute `alone`, which come last."""
    parser = argparse.ArgumentParser(description=doc)
    parser.add_argument("--only", default="")
    parser.add_argument("--times", type=int, help="runs the tests so many times, all in one world")
    groups = parser.add_mutually_exclusive_group()
    groups.add_argument("--main", action="store_true", help="the main tests of each feature: make test")
    groups.add_argument("--others", action="store_true", help="all but the main tests")
    groups.add_argument("--former-releases", action="store_true", help="those that run the programs of former releases")
    groups.add_argument("--shard", type=shard, metavar="I/N", help="one of N parts of those that do not")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    tests = chosen(tests_in(folder, options.only or ("." if options.former_releases else "")), options, main_files)
    if not tests:
        print(f"no {kind} test matches {options.only!r}", file=sys.stderr)
        return NOTHING_MATCHES
    if options.times:
        worlds = 1
    crowd = [test for test in tests if at_once * worlds > 1 and not hasattr(test[1], "alone")]
    crowd.sort(key=lambda test: not hasattr(test[1], "slow"))
    turns = multiprocessing.Value("i", 0)
    again = f"tests/{folder.name}/run"
    neighbours = []
    world = make_world()
    runner = Runner(world, again)
    try:
        for _ in range(1, min(worlds, len(crowd))):
            neighbours.append(Neighbour(make_world, again, crowd, turns))
        began = time.monotonic()
        world.up()
        say(f"cluster up in {time.monotonic() - began:.1f} s")
        for number in range(1, (options.times or 1) + 1):
            side_by_side(at_once, lambda _: take_turns(runner, crowd, turns), range(at_once))
            while neighbours:
                neighbours[-1].join(runner)
                neighbours.pop()
            for test in tests:
                if test not in crowd:
                    runner.run(test)
            if options.times:
                say(f"run {number} of {options.times} is over")
                turns.value = 0
                world.new_dir()
        run_again(runner, tests)
    finally:
        undisturbed()
        runner.ending = True
        turns.value = len(crowd)  # who is told to end begins no more of them
        for neighbour in neighbours:
            neighbour.end()
        world.down()
    print(f"{len(runner.passed)} passed, {len(runner.failed)} failed")
    return 1 if runner.failed else 0


def alone(test):
    """No other test runs beside it."""
    test.alone = True
    return test


def thorough(test):
    """Runs in `make verify` and where --only names it: `.ci/run` has a shorter relative."""
    test.thorough = True
    return test


def slow(test):
    """It waits for long, so it begins first of those that run side by side."""
    test.slow = True
    return test
