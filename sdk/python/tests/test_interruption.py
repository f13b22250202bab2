"""A block of the main thread that never checks its claim gets Lost at any line."""

import _thread
import asyncio
import contextlib
import os
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

import kondctl
from kondctl import _interrupter
from kondctl._child import now

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="uses real-time signals and /proc")

LEASE = kondctl.lease("l")
PATIENCE = 5  # seconds of work that must be interrupted
MOMENT = 0.3  # seconds of work that must not be interrupted: many periods of the watcher


@pytest.fixture(autouse=True)
def lease(fake, monkeypatch):
    _interrupter._stop_all()  # other tests leave blocks open on purpose
    monkeypatch.setattr(_interrupter, "_PERIOD", 0.01)
    monkeypatch.setattr(_interrupter, "_LATE_GRACE", 0.05)
    return fake.lease("l")


def work(wait=time.sleep):
    wait(PATIENCE)
    pytest.fail("the work was not interrupted")


def compute(seconds):
    limit = now() + seconds
    while now() < limit:
        pass


def tell(held, event, **members):
    """Plays a line of kondctl that the fake does not print."""
    player = held._call._child
    with player._lock:
        player.say(event, message="it is told to leave", **members)


def by_statement(inner):
    with LEASE:
        inner()


def by_acquire(inner):
    with LEASE.acquire():
        inner()


def by_all_of(inner):
    with kondctl.all_of(LEASE):
        inner()


@contextlib.contextmanager
def wrapped(claim):
    with claim:
        yield


def by_wrappers(inner):
    with wrapped(wrapped(LEASE)):
        inner()


def beside_an_exit_stack(inner):
    with LEASE, contextlib.ExitStack() as stack:
        stack.enter_context(contextlib.nullcontext())
        inner()


def in_a_generator(inner):
    def parts():
        with LEASE:
            yield
            inner()

    list(parts())


def in_a_handler_of_ctrl_c(inner):
    try:
        raise KeyboardInterrupt
    except KeyboardInterrupt:
        by_statement(inner)


FORMS = [by_statement, LEASE(lambda inner: inner()), by_acquire, by_all_of, by_wrappers, wrapped(LEASE)(lambda inner: inner()),
         beside_an_exit_stack, in_a_generator, in_a_handler_of_ctrl_c]


@pytest.mark.parametrize("hold", FORMS)
def test_each_form_of_block_is_interrupted(lease, hold):
    with pytest.raises(kondctl.Lost, match="lease l: the claim is lost"):
        hold(lambda: (lease.lose(), work()))
    assert not _interrupter._blocks()


@pytest.mark.parametrize(
    "wait",
    [compute, threading.Event().wait, lambda seconds: asyncio.run(asyncio.sleep(seconds)),
     lambda seconds: kondctl.gate("g").wait(timeout=seconds), lambda seconds: kondctl.semaphore("full").acquire(timeout=seconds)],
    ids=["computing", "lock", "event-loop", "gate", "other-claim"],
)
def test_each_kind_of_work_is_interrupted(fake, lease, wait):
    fake.gate("g")
    full = fake.semaphore("full", permits=0)
    with pytest.raises(kondctl.Lost), LEASE:
        threading.Timer(MOMENT, lease.lose).start()
        work(wait)
    assert full.waiting == 0


def test_command_of_subprocess_run_is_killed(lease):
    with pytest.raises(kondctl.Lost) as raised, LEASE:
        threading.Timer(MOMENT, lease.lose).start()
        work(lambda seconds: subprocess.run(["sleep", str(seconds)], check=True))
    (process,) = [entry.locals["process"] for entry in raised.traceback if "process" in entry.locals]
    assert process.returncode == -signal.SIGKILL


def test_leader_that_never_checks_is_interrupted_and_asks_again(lease):
    tokens = []

    def lead(held):
        tokens.append(held.token)
        if len(tokens) == 1:
            lease.lose()
            work()

    LEASE.lead(lead)
    assert tokens[0] < tokens[1]


def test_lost_comes_halfway_to_the_deadline():
    with pytest.raises(kondctl.Lost), LEASE as held:
        began = now()
        tell(held, "revoking", deadline=began + 2)
        work()
    assert 1 <= now() - began < 2


def test_short_block_finishes_at_a_handover_until_the_deadline_moves(lease):
    with pytest.raises(kondctl.Lost), LEASE as held:
        tell(held, "revoking", deadline=now() + 600)
        time.sleep(MOMENT)
        has_worked = True
        lease.lose()
        work()
    assert has_worked


def test_silent_kondctl_interrupts_halfway_between_the_last_times_that_it_gave():
    with pytest.raises(kondctl.Lost, match="no renewal in time"), LEASE as held:
        began = now()
        tell(held, "renewed", stopAt=began + 0.2, deadline=began + 1.8)
        work()
    assert 1 <= now() - began < 1.8


def finishes(claim, lease, first=lambda _: None):
    """Whether the block works to its end after a loss."""
    has_finished = False
    with pytest.raises(kondctl.Lost), claim as held:
        first(held)
        lease.lose()
        time.sleep(MOMENT)
        has_finished = True
    return has_finished


@pytest.mark.parametrize("check", [lambda held: held.check(), lambda held: held.sleep(0), lambda held: held.parts[0].check()])
def test_block_that_has_checked_is_not_interrupted(lease, check):
    assert finishes(LEASE, lease, check)


@pytest.mark.parametrize("on_lost", ["raise", "kill"])
def test_other_values_of_on_lost_do_not_interrupt(fake, lease, on_lost):
    fake.lease("other")
    assert finishes(kondctl.lease("l", on_lost=on_lost), lease)
    assert finishes(kondctl.all_of(kondctl.lease("other"), kondctl.lease("l", on_lost=on_lost)), lease)


def test_loss_in_another_thread_interrupts_no_thread(lease):
    with ThreadPoolExecutor(1) as thread:
        assert thread.submit(finishes, LEASE, lease).result()


def test_block_that_no_with_statement_has_entered_is_not_interrupted(lease):
    with pytest.raises(kondctl.Lost), contextlib.ExitStack() as stack:
        stack.enter_context(LEASE)
        lease.lose()
        time.sleep(MOMENT)
        has_finished = True
    assert has_finished


def test_suspended_generator_is_interrupted_only_when_it_runs_again(lease):
    def parts():
        with LEASE:
            yield
            work()

    next(generator := parts())
    lease.lose()
    time.sleep(MOMENT)
    with pytest.raises(kondctl.Lost):
        next(generator)


def test_cleanup_is_not_interrupted_again_also_if_two_claims_are_lost(fake):
    queue, cleaned = fake.semaphore("q", permits=2), []
    with pytest.raises(kondctl.Lost), kondctl.semaphore("q"), kondctl.semaphore("q"):
        try:
            queue.lose()
            work()
        finally:
            with contextlib.suppress(KeyError):
                try:
                    raise KeyError
                finally:
                    time.sleep(MOMENT)
            cleaned.append(True)
    assert cleaned


@pytest.mark.parametrize("error", [SystemExit, KeyboardInterrupt])
def test_program_that_is_exiting_still_exits(lease, error):
    with pytest.raises(error), LEASE:
        try:
            raise error
        finally:
            lease.lose()
            time.sleep(MOMENT)


def test_loop_that_swallows_every_exception_is_stopped_and_releases_its_inner_claim(fake, lease):
    inner, swallowed = fake.lease("inner"), []
    with pytest.raises(kondctl.Lost, match="lease l"), LEASE, kondctl.lease("inner"):
        lease.lose()
        while True:
            try:
                work()
            except Exception as error:  # noqa: BLE001 (it is the subject of the test)
                swallowed.append(type(error))
    assert (swallowed, inner.holders) == ([kondctl.Lost], 0)


def test_outer_block_continues_after_the_loss_of_an_inner_one_until_its_own_loss(fake, lease):
    inner = fake.lease("inner")
    with pytest.raises(kondctl.Lost, match="lease l"), LEASE:
        try:
            with kondctl.lease("inner"):
                inner.lose()
                work()
        except kondctl.Lost:
            time.sleep(MOMENT)
            lease.lose()
            work()


def test_release_of_an_inner_block_is_not_interrupted(fake, lease):
    fake.once("o")
    with pytest.raises(kondctl.Lost), LEASE:
        with kondctl.once("o") as held:
            finish = held._call._child.finish
            held._call._child.finish = lambda end: (end == "succeeded" and (lease.lose(), time.sleep(MOMENT)), finish(end))
        work()
    with pytest.raises(kondctl.AlreadyDone):
        kondctl.once("o").acquire()


@pytest.mark.parametrize("wrap", [lambda claim: claim, wrapped])
def test_signal_at_any_call_releases_the_claim_and_raises_nothing_after_the_block(lease, wrap):
    def signal_at(place):
        """Returns whether the block has that many places."""
        places = iter(range(place, -1, -1))

        def handle(frame, event, _):
            if event in ("call", "c_return") and (blocks := list(_interrupter._blocks())) and next(places, None) == 0:
                blocks[0]._loss, blocks[0]._due = "lost", 0
                _interrupter._handle(0, frame)

        try:
            with contextlib.suppress(kondctl.Lost):
                sys.setprofile(handle)
                with wrap(LEASE):
                    os.getpid()
        finally:
            sys.setprofile(None)
        assert (lease.holders, _interrupter._blocks()) == (0, {}), place
        return next(places, None) is None

    assert next(place for place in range(1000) if not signal_at(place)) > 10


def run(program):
    """In a process of its own, which has no other thread and has not chosen a signal yet."""
    start = """if True:
        import ctypes, os, signal, sys, threading, time, kondctl, kondctl.testing
        lease = kondctl.testing.Fake().__enter__().lease("l")
        def outcome(first=lambda: None, seconds=5):
            try:
                with kondctl.lease("l"):
                    first()
                    lease.lose()
                    time.sleep(seconds)
                    raise TimeoutError
            except Exception as error:
                return "interrupted" if isinstance(error, kondctl.Lost) else repr(error)
    """
    env = {**os.environ, "PYTHONPATH": os.path.dirname(kondctl.__path__[0])}
    done = subprocess.run([sys.executable, "-W", "always", "-c", start + program], env=env, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0 and "Warning" not in done.stderr and "Traceback" not in done.stderr, done.stderr
    return done.stdout.split()


def test_fork_in_a_block_gives_no_warning_and_both_processes_are_interrupted_for_their_own_claims():
    assert run("""
        def fork():
            for _ in range(20):
                os.waitpid(os.fork() or os._exit(0), 0)
            if os.fork() == 0:
                lease.lose()
                time.sleep(0.3)
                print(outcome(), flush=True)
                os._exit(0)
            os.wait()
        print(outcome(fork))
    """) == ["interrupted"] * 2


def test_signals_that_the_program_uses_are_left_alone():
    assert run("""
        signal.signal(49, print)
        libc = ctypes.CDLL(None)
        libc.signal(48, libc._exit)
        signal.pthread_sigmask(signal.SIG_BLOCK, [47])
        print(outcome(), signal.getsignal(49) is print, signal.getsignal(48) == signal.SIG_DFL, signal.sigpending() == set())
    """) == ["interrupted", "True", "True", "True"]


@pytest.mark.parametrize("reset", ["signal.signal(49, signal.SIG_DFL)", "ctypes.CDLL(None).signal(49, None)"])
def test_program_that_resets_the_handler_is_not_killed(reset):
    assert run(f"""
        print(outcome(lambda: {reset}, seconds=0.5), outcome())
    """) == ["TimeoutError()", "interrupted"]


def test_watcher_takes_no_signal_of_the_program_and_nobody_joins_it():
    assert run("""
        def wait_for_sigterm():
            time.sleep(0.3)
            signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
            os.kill(os.getpid(), signal.SIGTERM)
            time.sleep(0.1)
            print(signal.sigwait([signal.SIGTERM]).name, len(threading.enumerate()))
        print(outcome(wait_for_sigterm))
    """) == ["SIGTERM", "1", "interrupted"]


def test_signal_handler_can_check_while_the_code_that_it_interrupts_has_the_shared_lock():
    assert run("""
        signal.alarm(20)
        with kondctl.lease("l") as held, lease._lock:
            time.sleep(0.3)
            print(held.check())
    """) == ["None"]


def test_no_thread_is_left_after_the_block():
    assert run("""
        with kondctl.lease("l"):
            pass
        print(len(os.listdir("/proc/self/task")))
    """) == ["1"]


def test_program_exits_normally_while_a_suspended_block_is_lost():
    assert run("""
        def parts():
            with kondctl.lease("l"):
                yield
        next(generator := parts())
        lease.lose()
        time.sleep(0.3)
    """) == []


def test_block_works_in_a_subinterpreter():
    assert run("""
        from concurrent import interpreters
        other = interpreters.create()
        other.exec('''if True:
            import kondctl.testing
            with kondctl.testing.Fake() as fake:
                fake.lease("l")
                print(kondctl.lease("l")(lambda: "ran")(), flush=True)''')
        other.close()
    """) == ["ran"]


def test_block_works_if_no_thread_can_be_started(lease, monkeypatch, caplog):
    def refuse(*_):
        raise RuntimeError("can't start new thread")

    monkeypatch.setattr(_thread, "start_new_thread", refuse)
    monkeypatch.setattr("kondctl._watcher.inspect.isbuiltin", lambda _: True)
    assert finishes(LEASE, lease)
    assert "cannot start a thread" in caplog.text
