"""What the work knows about its claim."""

from __future__ import annotations

from datetime import datetime
from typing import NoReturn

from ._call import Call
from ._child import Event, now
from ._command import Duration, duration
from ._errors import Lost, UsageError


def closing_time(grant: Event) -> datetime | None:
    return datetime.fromisoformat(grant["closesAt"]) if "closesAt" in grant else None


class Held:
    """A granted claim, or the first one of `all_of`. Any thread of the process may use it."""

    def __init__(self, call: Call, grant: Event) -> None:
        self._call = call
        self.token: int = grant["token"]
        """The fencing token: pass it to what you protect, which refuses a smaller one."""
        self.units: int = grant["units"]
        """How many permits or items are held."""
        self.given: str = next((one["given"] for one in grant.get("parts", [grant]) if one.get("given")), "")
        """The value of the grant, if its kind has one. For `all_of`, that of the first claim that has one."""
        self.claim: str = grant["claim"]
        """The name of the claim, as `kondctl KIND status` shows it."""
        self.closes_at: datetime | None = closing_time(grant)
        """When the first Window of `all_of` closes, as known at the grant. See `Window.wait` for None."""
        self._parts: list[Event] = grant.get("parts", [grant])

    @property
    def parts(self) -> list[Held]:
        """One for each claim of `all_of`, in the order of its arguments."""
        return [Held(self._call, one) for one in self._parts]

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
        """Raises Lost if the work must stop. It takes microseconds, and sends no request.

        After the first call of `check` or `sleep`, a loss no longer interrupts the block. So call it regularly.
        """
        self._call.is_checked = True
        self._raise_if_over()

    def _raise_if_over(self) -> None:
        if self._call.is_inherited:
            raise UsageError(f"{self._call.command} is held by the process that forked this one: call check() there")
        if loss := self._call.loss():
            raise Lost(loss)
        if self._call.is_finishing:
            raise Lost(f"{self._call.command}: the claim is released, because its block has ended or by release()")

    def sleep(self, seconds: Duration) -> None:
        """As `time.sleep`, but raises Lost as soon as the work must stop."""
        length = duration("seconds", seconds) if seconds else None
        limit = now() + (length.total_seconds() if length else 0)
        self.check()
        while now() < limit:
            self._call.sleep(limit - now())
            self.check()

    def __reduce__(self) -> NoReturn:
        raise UsageError(f"{self._call.command} is held by this process: give another one `token`, and check() here")

    def __repr__(self) -> str:
        return f"<Held {self._call.command}: claim {self.claim}, token {self.token}>"
