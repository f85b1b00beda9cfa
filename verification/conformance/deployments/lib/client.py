"""The client, whose answers are judged."""

from __future__ import annotations

import itertools
import random
from collections.abc import Callable
from time import monotonic as now, sleep
from typing import Any

import kit
from instances import Instance, Platform
from kit import READING, background


class Client:
    """Writes, and takes tokens and ids, at any instance whose last probe was good: also just after its SIGTERM."""

    def __init__(self, platform: Platform) -> None:
        self.platform, self.numbers, self.ended = platform, itertools.count(), False
        self.writes: list[tuple[float, int]]
        self.tokens: list[tuple[float, int]]
        self.ids: list[tuple[float, int]]
        self.writes, self.tokens, self.ids = [], [], []  # (when, number), in the order of the answers
        self.writers: dict[int, Instance] = {}  # which acknowledged each write
        self.excused: set[int]
        self.lost: set[int]
        self.unread: set[int]
        self.excused, self.lost, self.unread = set(), set(), set()
        # Two writers, so that one request that hangs is not taken for a pause of the store.
        self.threads = [
            background(lambda work=work: self.repeat(work))
            for work in (self.write, self.write, self.take_token, self.take_id)
        ]

    def repeat(self, work: Callable[[Instance], object]) -> None:
        while not self.ended:
            ready = [each for each in self.platform.all if each.ready and not each.is_stranger]
            if ready:
                work(random.choice(ready))
            sleep(0.1)

    def write(self, instance: Instance) -> Any:
        """The answer, if it acknowledges the write."""
        number = next(self.numbers)
        answer = instance.ask("PUT", f"/kv?key=written/{number}", f"value {number}")
        if not (answer or {}).get("succeeded"):
            return None
        self.writers[number] = instance
        self.writes.append((now(), number))
        return answer

    def take_token(self, instance: Instance) -> None:
        lease = instance.ask("POST", f"/leases?ttl_ms={round(2000 * kit.options.slow)}")
        if lease:
            lock = instance.ask("POST", f'/locks?name=fence&lease={lease["id"]}&owner=1')
            if lock and int(lock["token"]):
                self.tokens.append((now(), int(lock["token"])))
            instance.ask("DELETE", f'/leases?id={lease["id"]}')

    def take_id(self, instance: Instance) -> None:
        block = instance.ask("POST", "/ids?name=orders")
        if block:
            self.ids.append((now(), int(block["first"])))

    def await_service(self) -> None:
        """Waits for ten more of each kind, so that no verdict rests on nothing."""
        kinds = {"writes": self.writes, "tokens": self.tokens, "ids": self.ids}
        wanted = {kind: len(got) + 10 for kind, got in kinds.items()}

        def lacking() -> list[str]:
            return [kind for kind, got in kinds.items() if len(got) < wanted[kind]]

        self.platform.wait(lambda: not lacking(), lambda: f'the client gets no {", no ".join(lacking())}')

    def read_back(self) -> None:
        """Compares what was acknowledged until now with a linearizable reading."""
        due = {number for _, number in list(self.writes)} - self.excused
        there: dict[str, str | None]
        limit, there, after = now() + READING * kit.options.slow, {}, ""
        while due and self.platform.serving and now() < limit:
            page = random.choice(self.platform.serving).ask("GET", f"/kv?key=written/&prefix&limit=1000{after}")
            if not page:
                sleep(0.2)
                continue
            there.update((entry["key"], entry.get("value")) for entry in page["entries"])
            if not page["more"]:
                self.lost |= {number for number in due if there.get(f"written/{number}") != f"value {number}"}
                return
            after = f'&after={page["entries"][-1]["key"]}'
        self.unread |= due
