"""The claims that every scenario must keep."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import NamedTuple

import kit
from client import Client
from instances import Platform
from kit import PAUSE_OF_RECREATE, Verdict


class Scenario(NamedTuple):
    play: Callable[[Platform, Client], None]
    first: int  # instances at first
    transient: bool
    pause: float  # seconds without a write


def rising(kind: str, taken: list[tuple[float, int]]) -> Verdict:
    numbers = [number for _, number in taken]
    falls = [f"{later} came after {earlier}" for earlier, later in zip(numbers, numbers[1:]) if later <= earlier]
    return bool(numbers) and not falls, f"{kind} only rose", ", ".join(falls[:3]) or f"{len(numbers)} taken"


def one_cluster_at_a_time(platform: Platform) -> Verdict:
    spans = sorted(platform.clusters.items(), key=lambda item: item[1])
    return (
        bool(spans) and all(one[1] < other[0] for (_, one), (_, other) in zip(spans, spans[1:])),
        "one cluster id at a time",
        ", ".join(f"{name} from {first - kit.began:.0f} to {last - kit.began:.0f} s" for name, (first, last) in spans)
        or "none",
    )


def judge(pause: float, platform: Platform, client: Client, stuck: str | None, played: float) -> Iterator[Verdict]:
    lost = f"{len(client.lost)} of {len(client.writes)} are lost, the first is written/{min(client.lost, default=0)}"
    count = f"{len(client.writes)} written" + (f", {len(client.excused)} excused" if client.excused else "")
    yield (
        bool(client.writes) and not client.lost and not client.unread,
        "every acknowledged write is there",
        lost if client.lost else f"{len(client.unread)} cannot be read" if client.unread else count,
    )
    yield rising("tokens", client.tokens)
    yield rising("ids", client.ids)

    times = sorted(when for when, _ in client.writes if when < played) or [kit.began]
    pauses = []
    for since, until in zip(times, times[1:] + [played]):
        nobody_ran = any(since <= when <= until for when in platform.emptied)
        pauses.append(
            (until - since, (PAUSE_OF_RECREATE if nobody_ran else pause) * kit.options.slow, since - kit.began)
        )
    longest, worst = max(pauses), max(pauses, key=lambda each: each[0] / each[1])
    yield (
        bool(client.writes) and worst[0] <= worst[1],
        "the longest time without a write",
        "; ".join(
            dict.fromkeys("{:.1f} s (limit {:g} s), from {:.1f} s on".format(*each) for each in (longest, worst))
        ),
    )

    yield not platform.killed, "no instance had to be killed", ", ".join(platform.killed) or f"{len(platform.all)} ran"
    yield (
        not stuck,
        "nobody ran a command by hand",
        (
            f"it does not go on by itself: {stuck}"
            if stuck
            else "but for the hook"
            if kit.options.pre_stop
            else "none was needed"
        ),
    )
