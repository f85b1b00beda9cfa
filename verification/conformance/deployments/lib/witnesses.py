"""Clients that stay with one instance each, ready or not, and so meet a cluster that should have stopped."""

from __future__ import annotations

import bisect
import itertools
from dataclasses import dataclass
from time import monotonic as now, sleep
from typing import NamedTuple

import kit
from client import Client
from instances import Instance
from kit import Verdict, background

TTL = 15  # seconds, of the lock. That is more than the least quiet time, so the record must know it.


class Answer(NamedTuple):
    received: float
    sent: float
    revision: int
    is_write: bool
    instance: str


@dataclass
class Hold:
    """A time in which a client relied on the lock."""

    instance: str
    token: int
    since: float
    until: float


class Witnesses:
    def __init__(self, client: Client) -> None:
        self.client = client
        self.answers: list[Answer] = []
        self.holds: list[Hold] = []

    def attend(self, instance: Instance) -> None:
        if not instance.is_stranger:
            background(lambda: self.read_and_write(instance))
            background(lambda: self.contend(instance))

    def goes_on(self, instance: Instance) -> bool:
        return not self.client.ended and instance.process.poll() is None

    def read_and_write(self, instance: Instance) -> None:
        for is_write in itertools.cycle((True, False)):
            if not self.goes_on(instance):
                return
            sent = now()
            answer = self.client.write(instance) if is_write else instance.ask("GET", "/kv?key=written/0")
            if answer:
                self.answers.append(Answer(now(), sent, int(answer["revision"]), is_write, instance.name))
            sleep(0.15)

    def contend(self, instance: Instance) -> None:
        """Tries for the one lock, and keeps it for as long as its lease is renewed."""
        while self.goes_on(instance):
            lease = instance.ask("POST", f"/leases?ttl_ms={TTL * 1000}")
            hold, valid = None, now() + TTL
            while lease and self.goes_on(instance) and now() < valid:
                sent = now()
                if instance.ask("POST", f'/leases/keep-alive?id={lease["id"]}'):
                    valid = sent + TTL
                    if hold:
                        hold.until = valid
                    else:
                        hold = self.try_lock(instance, lease["id"], valid)
                elif not hold and instance.refusals.get("/leases/keep-alive", "").startswith("404"):
                    break
                sleep(0.5)
            sleep(0.5)

    def try_lock(self, instance: Instance, lease: str, valid: float) -> Hold | None:
        token = int((instance.ask("POST", f"/locks?name=stock&lease={lease}&owner=1") or {}).get("token", 0))
        if not token or now() >= valid:
            return None
        kit.say(f"a client of {instance.name} holds the lock")
        hold = Hold(instance.name, token, now(), valid)
        self.holds.append(hold)
        return hold

    def has_answered(self, instance: Instance, since: float) -> bool:
        return any(each.instance == instance.name and each.is_write and each.sent > since for each in self.answers)

    def holder(self) -> str | None:
        return next((each.instance for each in self.holds if each.until > now()), None)

    def one_generation(self) -> Verdict:
        """A later generation has higher revisions. So no answer may be behind one that came before its request."""
        answers = sorted(self.answers)
        times = [each.received for each in answers]
        highest = list(itertools.accumulate(answers, lambda one, other: max(one, other, key=lambda a: a.revision)))
        stale = []
        for each in answers:
            before = bisect.bisect_left(times, each.sent)
            if before and each.revision < highest[before - 1].revision + each.is_write:
                known = highest[before - 1]
                stale.append(
                    f"{each.instance} answered a request of {each.sent - kit.began:.1f} s"
                    f" with revision {each.revision}, after {known.revision} at {known.instance}"
                )
        evidence = f"{len(stale)} answers are behind: {stale[0]}" if stale else f"{len(answers)} answers"
        return bool(answers) and not stale, "no two generations answered", evidence

    def one_holder(self) -> Verdict:
        twice = [
            f"{later.instance} got it at {later.since - kit.began:.1f} s,"
            f" and {earlier.instance} relied on it until {earlier.until - kit.began:.1f} s"
            for earlier, later in itertools.combinations(sorted(self.holds, key=lambda each: each.since), 2)
            if later.since < earlier.until
        ]
        evidence = twice[0] if twice else f"{len(self.holds)} in turn"
        return bool(self.holds) and not twice, "the lock never had two holders", evidence
