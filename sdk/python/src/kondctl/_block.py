"""One claim, from entering a block to leaving it."""

from __future__ import annotations

from typing import TYPE_CHECKING

from . import _nesting
from ._call import Call
from ._command import Command
from ._errors import Lost
from ._held import Held

if TYPE_CHECKING:
    from ._canceller import Canceller


class Block:
    """Is entered once, by `with` or by `async with`."""

    _call: Call
    _canceller: Canceller

    def __init__(self, command: Command) -> None:
        self._command = command

    def __enter__(self) -> Held:
        self._call = Call(_nesting.with_callers(self._command))
        grant = self._call.answer()
        try:
            held = Held(self._call, grant)
            held.check()  # this process may have been frozen since the grant
        except BaseException:
            self._call.end()
            raise
        _nesting.remember(self, self._command, held.claim)
        return held

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        _nesting.forget(self)
        if self._call.is_inherited:
            return
        self._call.end(succeeded=error is None)
        if error is None and (loss := self._call.loss()):
            raise Lost(loss)

    async def __aenter__(self) -> Held:
        from ._canceller import Canceller  # imports asyncio

        self._call = Call(_nesting.with_callers(self._command))
        grant = await self._call.answer_async()
        try:
            held = Held(self._call, grant)
            held.check()
            self._canceller = Canceller(self._call)
        except BaseException:
            await self._call.end_async()
            raise
        _nesting.remember(self, self._command, held.claim)
        return held

    async def __aexit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        _nesting.forget(self)
        if self._call.is_inherited:
            return
        is_cancelled_by_loss = self._canceller.stop(error)
        await self._call.end_async(succeeded=error is None)
        if (error is None or is_cancelled_by_loss) and (loss := self._call.loss()):
            raise Lost(loss) from error
