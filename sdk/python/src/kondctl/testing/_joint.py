"""Plays the claims of `all_of`: one after the other, while it holds the earlier ones."""

from __future__ import annotations

import dataclasses
import functools
import threading
from collections.abc import Callable

from .._child import End, Event
from .._command import WINDOW, Command
from .._errors import Lost
from ._player import Player


def _rank(command: Command) -> tuple[object, ...]:
    return command.kind != WINDOW, command.kind != "once", command.kind == "ratelimit", command.kind, command.name


class Joint:
    def __init__(self, player: Player, serve: Callable[[Player], None], lock: threading.Condition) -> None:
        self._player, self._serve, self._lock = player, serve, lock
        self._parts = self._new_parts()
        self._asked: list[Player] = []
        self._grants: dict[Player, Event] = {}
        self._loss: str | None = None
        player.on_end = lambda: self._finish_parts("release")

    def ask_for_next(self) -> None:
        if lacking := [one for one in self._parts if one not in self._grants]:
            part = min(lacking, key=lambda one: _rank(one.command))
            part.on_say = functools.partial(self._hear, part)
            self._asked.append(part)
            return self._serve(part)
        grants = [self._grants[one] for one in self._parts]
        self._player.stop_waiting()
        self._player.on_finish = self._release
        members = {name: value for name, value in grants[0].items() if name not in ("event", "usedUp")}
        if times := [one["closesAt"] for one in grants if "closesAt" in one]:
            members["closesAt"] = min(times)
        return self._player.say("granted", **members, parts=grants)

    def _new_parts(self) -> list[Player]:
        command = self._player.command
        flags = {"wait": command.flags["wait"], "timeout": None}
        return [
            Player(dataclasses.replace(one, flags={**one.flags, **flags}, callers=command.callers, others=()), self._lock)
            for one in command.parts
        ]

    def _begin_again(self) -> None:
        """While a Window is closed, the call holds and requests nothing else."""
        self._parts = self._new_parts()
        self._finish_parts("release")
        self._asked, self._grants = [], {}
        self.ask_for_next()

    def _hear(self, part: Player, event: Event) -> None:
        if self._player.has_ended or part not in self._parts:
            return
        match event["event"]:
            case "granted":
                self._grants[part] = event
                self.ask_for_next()
            case "waiting":
                self._player.begin_waiting(f"{part.command} is not free")
            case "lost" if len(self._grants) < len(self._parts):
                self._player.fail(Lost, event["message"])
            case "lost":
                self._loss = event["message"]
                self._player.say("lost", message=self._loss)
            case "closed" if len(self._grants) < len(self._parts):
                self._begin_again()
            case "done":
                self._player.say("done", message=event["message"])
            case "ended" if part not in self._grants:
                self._player.end(event["exitCode"], event["message"], retry_after=event["retryAfter"])

    def _release(self, end: End) -> None:
        self._finish_parts("release" if self._loss else end)
        self._player.end(Lost.exit_code if self._loss else 0, self._loss or "")

    def _finish_parts(self, end: End) -> None:
        for part in reversed(self._asked):
            part.finish(end)
