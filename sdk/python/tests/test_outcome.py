"""Which exceptions mean that the work has failed."""

import asyncio
import functools
import signal
import sys

import pytest

import kondctl
from kondctl._outcome import end_after


@pytest.mark.parametrize(
    ("error", "end"),
    [
        (None, "succeeded"),
        (OSError(), "failed"),
        (kondctl.Timeout(), "failed"),
        (SystemExit(1), "failed"),
        (SystemExit("no database"), "failed"),
        (BaseExceptionGroup("", [KeyboardInterrupt(), OSError()]), "failed"),
        (ExceptionGroup("", [kondctl.Lost()]), "release"),
        (SystemExit(0), "release"),
        (SystemExit(), "release"),
        (KeyboardInterrupt(), "release"),
        (asyncio.CancelledError(), "release"),
        (GeneratorExit(), "release"),
        (kondctl.Lost(), "release"),
        (kondctl.AlreadyDone(), "release"),
        (kondctl.Terminated(), "release"),
    ],
    ids=repr,
)
def test_only_an_error_of_the_work_is_a_failure(error, end):
    assert end_after(error) == end


def exit_with(code, *_):
    sys.exit(code)


def remove_itself_and_exit(number, _frame):
    signal.signal(number, signal.SIG_DFL)
    exit_with(1)


@pytest.mark.parametrize("handler", [lambda *_: sys.exit(143), functools.partial(exit_with, 1), remove_itself_and_exit])
def test_exit_is_no_failure_if_a_signal_handler_calls_it(handler):
    previous = signal.signal(signal.SIGTERM, handler)
    try:
        with pytest.raises(SystemExit) as by_signal:
            signal.raise_signal(signal.SIGTERM)
        with pytest.raises(SystemExit) as by_call:
            handler(signal.SIGTERM, None)
    finally:
        signal.signal(signal.SIGTERM, previous)
    assert (end_after(by_signal.value), end_after(by_call.value)) == ("release", "failed")
