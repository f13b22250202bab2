"""A plugin of pytest: which tests run, and in which order."""
import argparse
import os
import pathlib
import re
import subprocess

import pytest
from xdist.scheduler import LoadGroupScheduling

from harness.world import ROOT, THOROUGH

LONG_TIMEOUT = 7200  # seconds: some long tests build the product, or the previous release
MOST_WORKERS = 6  # each starts a cluster


def name_of(nodeid):
    """test_gate.test_x for integration/gate/test_gate.py::test_x."""
    file, _, function = nodeid.partition("::")
    return f"{pathlib.PurePath(file).stem}.{function}" if function else file


def shard(text):
    """Of "2/3": which part of the tests, counted from 0, and how many parts there are."""
    number, count = map(int, text.split("/"))
    if not 1 <= number <= count:
        raise ValueError(text)
    return number - 1, count


def duration(text):
    """The seconds of "45", "45s", "10m" or "2h"."""
    if not (match := re.fullmatch(r"(\d+)([smh]?)", text)):
        raise argparse.ArgumentTypeError(f"{text!r} is no duration: write 45s, 10m or 2h")
    return int(match[1]) * {"": 1, "s": 1, "m": 60, "h": 3600}[match[2]]


def pytest_addoption(parser):
    group = parser.getgroup("konductor")
    group.addoption("--only", default="", metavar="REGEX", help="only the tests whose FILE.FUNCTION or parameters match, long ones too")
    group.addoption("--shard", type=shard, metavar="I/N", help="one of N parts of the tests")
    group.addoption("--duration", type=duration, default=120, metavar="TIME", help="of tests/chaos, or of all of tests/fuzz: 45s, 10m or 2h")
    group.addoption("--times", type=int, default=1, metavar="N", help="runs the tests N times, one at a time on one cluster")


@pytest.hookimpl(hookwrapper=True)
def pytest_cmdline_main(config):
    try:
        re.compile(config.option.only)
    except re.error as error:
        raise pytest.UsageError(f"--only: {config.option.only!r} is no regular expression: {error}") from None
    if config.option.times < 1:
        raise pytest.UsageError("--times must be at least 1")
    if config.option.times > 1:
        config.option.numprocesses = 0
    yield


@pytest.fixture(autouse=True)
def repetition(request):
    """The number of the run, with --times."""
    return getattr(request, "param", 1)


def pytest_generate_tests(metafunc):
    if (times := metafunc.config.option.times) > 1:
        metafunc.parametrize("repetition", range(1, times + 1), indirect=True)


def wants_long_tests(config):
    option = config.option
    by_name = option.only or option.keyword or any("::" in argument for argument in config.args)
    return bool(THOROUGH or by_name or re.search(r"(?<!not )\b(long|previous_release)\b", option.markexpr))


def is_named(item, expression):
    """Whether the expression matches the test's FILE.FUNCTION, or its parameters."""
    return any(re.search(expression, part) for part in name_of(item.nodeid).removesuffix("]").split("[", 1))


def place_of(item):
    run = item.callspec.params.get("repetition", 1) if hasattr(item, "callspec") else 1
    return run, bool(item.get_closest_marker("alone")), not item.get_closest_marker("waits")


@pytest.hookimpl(trylast=True)  # a shard is a part of what -m and -k leave
def pytest_collection_modifyitems(config, items):
    with_long = wants_long_tests(config)
    chosen = [item for item in items if is_named(item, config.option.only) and (with_long or not item.get_closest_marker("long"))]
    if config.option.shard:
        first, step = config.option.shard
        chosen = chosen[first::step]
    config.hook.pytest_deselected(items=[item for item in items if item not in chosen])
    items[:] = sorted(chosen, key=place_of)
    for item in items:
        if item.get_closest_marker("root") and os.geteuid() != 0:
            item.add_marker(pytest.mark.skip(reason="needs root"))
        if item.get_closest_marker("long"):
            item.add_marker(pytest.mark.timeout(LONG_TIMEOUT, func_only=True))


@pytest.hookimpl(tryfirst=True)
def pytest_xdist_auto_num_workers() -> int:
    """One more than there may be compilers, because tests also wait."""
    return min(int(subprocess.check_output([ROOT / "packaging/jobs"])) + 1, MOST_WORKERS)


def pytest_xdist_make_scheduler(config, log):
    """Hands the tests out one by one. The default scheduler would give all that are marked `waits` to the first worker."""
    return LoadGroupScheduling(config, log)
