"""What the work knows about its claim."""

from __future__ import annotations

from typing import NoReturn

from ._call import Call
from ._child import Event
from ._errors import Lost, UsageError


class Held:
    """A granted claim. Any thread of the process may use it."""

    def __init__(self, call: Call, grant: Event) -> None:
        self._call = call
        self.token: int = grant["token"]
        """The fencing token: pass it to what you protect, which refuses a smaller one."""
        self.units: int = grant["units"]
        """How many permits or items are held."""
        self.given: str = grant.get("given", "")
        """The value of the grant, if its kind has one."""
        self.claim: str = grant["claim"]
        """The name of the claim, as `kondctl KIND status` shows it."""

    @property
    def items(self) -> list[str]:
        """The items of a Pool."""
        return self.given.split(",") if self.given else []

    @property
    def item(self) -> str:
        """The one item of a Pool."""
        if len(self.items) != 1:
            raise UsageError(f"{self._call.command} has given {len(self.items)} items, not one: use `items`")
        return self.given

    def check(self) -> None:
        """Raises Lost if the work must stop. It takes microseconds, and sends no request."""
        if self._call.is_inherited:
            raise UsageError(f"{self._call.command} is held by the process that forked this one: call check() there")
        if loss := self._call.loss():
            raise Lost(loss)
        if self._call.is_finishing:
            raise Lost(f"{self._call.command}: the claim is released, because its block has ended")

    def __reduce__(self) -> NoReturn:
        raise UsageError(f"{self._call.command} is held by this process: give another one `token`, and check() here")

    def __repr__(self) -> str:
        return f"<Held {self._call.command}: claim {self.claim}, token {self.token}>"
