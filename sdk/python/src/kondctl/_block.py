"""One claim, from asking for it to its release."""

from __future__ import annotations

import dataclasses
import threading
from collections.abc import Callable
from types import FrameType
from typing import TYPE_CHECKING, Self

from . import _interrupter, _nesting
from ._call import Call
from ._child import End, Event, log
from ._command import Command
from ._errors import Lost, UsageError
from ._held import Held
from ._outcome import end_after
from ._with_statement import never_skipped

if TYPE_CHECKING:
    from ._canceller import Canceller


class Block:
    """Is entered once: by `with`, by `async with`, or by one of the `acquire`s."""

    def __init__(self, command: Command, *, reports_outcome: bool = True) -> None:
        self.has_begun = False
        self._call = Call(_nesting.with_callers(dataclasses.replace(command, reports_outcome=reports_outcome)))
        self._canceller: Canceller | None = None
        self._interrupter: _interrupter.Interrupter | None = None

    @property
    def is_lost(self) -> bool:
        return self.has_begun and not self._call.is_inherited and self._call.loss() is not None

    @property
    def is_over(self) -> bool:
        return self._call.is_finishing

    def acquire(self, frame: FrameType | None = None) -> Event:
        """Returns the grant. `frame` is that of `_nesting.remember`."""
        grant = self._call.answer()
        while self._call.has_stale_grant():
            self._call.end()
            self._call = self._call.repeated()
            grant = self._call.answer()
        try:
            self._begin(grant, frame)
        except BaseException:
            self._call.end()
            raise
        return grant

    async def acquire_async(self, frame: FrameType | None = None) -> Event:
        grant = await self._call.answer_async()
        while self._call.has_stale_grant():
            await self._call.end_async()
            self._call = self._call.repeated()
            grant = await self._call.answer_async()
        try:
            self._begin(grant, frame)
        except BaseException:
            await self._call.end_async()
            raise
        return grant

    def cancel_task_at_loss(self) -> None:
        from ._canceller import Canceller  # imports asyncio

        self._canceller = Canceller(self._call)
        self._canceller.start()

    def interrupt_at_loss(self) -> None:
        """Only `__enter__` may call it."""
        if self._interrupter is None and not self.is_over:
            self._interrupter = _interrupter.for_block(self._call)
            if self._interrupter:
                self._interrupter.start()

    def release(self, error: BaseException | None, end: End) -> None:
        """Raises Lost if the claim was lost, unless the work ends with `error`."""
        self._stop_interrupting()
        _nesting.forget(self)
        if self._call.is_inherited:
            return
        if self._canceller:
            self._canceller.stop(error)
        self._call.end(end)
        if error is None and (loss := self._call.loss()):
            raise Lost(loss)
        if self._interrupter and self._interrupter.has_raised(error):
            raise Lost(self._call.loss()) from error

    async def release_async(self, error: BaseException | None, end: End) -> None:
        self._stop_interrupting()
        _nesting.forget(self)
        if self._call.is_inherited:
            return
        is_cancelled_by_loss = self._canceller and self._canceller.stop(error)
        await self._call.end_async(end)
        if (error is None or is_cancelled_by_loss) and (loss := self._call.loss()):
            raise Lost(loss) from error

    def abandon(self) -> None:
        """Completes an entry or a release that an exception has interrupted at any line. It does not wait."""
        self._stop_interrupting()
        _nesting.forget(self)
        if self._canceller and not self._call.is_inherited:
            self._canceller.stop_watching()
        self._call.close()

    def _stop_interrupting(self) -> None:
        if self._interrupter:
            self._interrupter.stop()

    def _fallback(self, _frame: FrameType) -> Callable[[], None]:
        return self.abandon

    def __enter__(self) -> Held:
        grant = self.acquire(_nesting.frame_of_block())
        self.interrupt_at_loss()
        return Held(self._call, grant)

    @never_skipped
    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        self.release(error, end_after(error))

    async def __aenter__(self) -> Held:
        grant = await self.acquire_async(_nesting.frame_of_block())
        self.cancel_task_at_loss()
        return Held(self._call, grant)

    @never_skipped
    async def __aexit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        await self.release_async(error, end_after(error))

    def _begin(self, grant: Event, frame: FrameType | None) -> None:
        held = Held(self._call, grant)
        held._raise_if_over()  # this process may have been frozen since the grant
        _nesting.remember(self, self._call.command, held._parts, frame)
        self.has_begun = True


class Acquired(Held):
    """A claim that is held until `release`, or until the process ends.

    Only `check` and `sleep` report its loss, unless you use it in a `with` statement.
    """

    def __init__(self, block: Block, grant: Event) -> None:
        super().__init__(block._call, grant)
        self._block = block
        self._is_released = threading.Lock()  # the first release takes it for ever

    def release(self, *, succeeded: bool | None = None) -> None:
        """Raises Lost if the claim was lost before. Only a Once records `succeeded`, and records nothing for None."""
        try:
            self._block.release(None, self._claim_release(succeeded))
        except BaseException as error:
            self._abandon_after(error)
            raise

    async def release_async(self, *, succeeded: bool | None = None) -> None:
        try:
            await self._block.release_async(None, self._claim_release(succeeded))
        except BaseException as error:
            self._abandon_after(error)
            raise

    def __enter__(self) -> Self:
        self._block.interrupt_at_loss()
        return self

    @never_skipped
    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        if self._is_released.acquire(blocking=False):
            self._block.release(error, end_after(error))

    async def __aenter__(self) -> Self:
        self._block.cancel_task_at_loss()
        return self

    @never_skipped
    async def __aexit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        if self._is_released.acquire(blocking=False):
            await self._block.release_async(error, end_after(error))

    def _fallback(self, _frame: FrameType) -> Callable[[], None]:
        return self._block.abandon

    def _abandon_after(self, error: BaseException) -> None:
        if not isinstance(error, UsageError):  # after a second release, the first one may still be under way
            self._block.abandon()

    def _claim_release(self, succeeded: bool | None) -> End:
        command = self._call.command
        if self._call.is_inherited:
            raise UsageError(f"{command} is held by the process that forked this one: call release() there")
        if not self._is_released.acquire(blocking=False):
            raise UsageError(f"{command}: the claim {self.claim} is released already: call release() only once")
        if succeeded is not None:
            return "succeeded" if succeeded else "failed"
        if any(one.kind == "once" for one in command.parts):
            log.warning("%s: release() without `succeeded` records no success, so the work will run again", command)
        return "release"
