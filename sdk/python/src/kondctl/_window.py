"""Windows: one waits until work may start, and holds nothing afterwards."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Unpack

from . import _status
from ._call import Call
from ._claim import waiting_as
from ._command import WINDOW, Command, Connection, Duration, refuse_unknown
from ._errors import Busy
from ._held import closing_time


@dataclass(frozen=True)
class Window:
    """It limits only the start of work. Each call requests a grant, because the stored phase may be out of date.

    No call uses a grant that is older than 6 s, for example after a freeze of the process. It requests a new grant.
    `all_of` then releases and requests its other parts again. A call that may not wait repeats its request only once,
    and then behaves as if the Window were closed.
    """

    _command: Command

    def wait(self, *, blocking: bool | None = None, timeout: Duration | None = None) -> datetime | None:
        """Waits until the Window is open. Start the work at once. For None the argument of `window` applies.

        It returns the time at which the Window closes, in UTC. It returns None if the Window never closes by itself,
        and also, with a warning in the log, if you may not read the Window.
        """
        call = Call(waiting_as(self._command, blocking, timeout))
        while True:
            grant = call.answer()
            call.end()
            if not call.has_stale_grant():
                return closing_time(grant)
            call = call.repeated()

    async def wait_async(self, *, blocking: bool | None = None, timeout: Duration | None = None) -> datetime | None:
        call = Call(waiting_as(self._command, blocking, timeout))
        while True:
            grant = await call.answer_async()
            await call.end_async()
            if not call.has_stale_grant():
                return closing_time(grant)
            call = call.repeated()

    def is_open(self) -> bool:
        """Whether work may start now.

        It raises Refused if the Window's spec is invalid, and Unreachable if no operator replies within 10 s.
        """
        try:
            self.wait(blocking=False, timeout=0)
        except Busy:
            return False
        return True

    async def is_open_async(self) -> bool:
        try:
            await self.wait_async(blocking=False, timeout=0)
        except Busy:
            return False
        return True

    def status(self) -> _status.Status:
        """The waiting claims. A Window has no holders."""
        return _status.status(self._command)

    async def status_async(self) -> _status.Status:
        return await _status.status_async(self._command)

    def __repr__(self) -> str:
        return f"<Window {self._command}>"


def window(
    name: str, *, blocking: bool = True, timeout: Duration | None = None, **connection: Unpack[Connection]
) -> Window:
    """A Window, which lets work start only at allowed times. It can be a part of `all_of`."""
    refuse_unknown(connection, Connection)
    return Window(waiting_as(Command(WINDOW, "hold", name, connection), bool(blocking), timeout))
