"""The scenarios in which a platform replaces instances."""

from __future__ import annotations

import random
from collections.abc import Callable
from time import monotonic as now

import kit
from client import Client
from instances import Instance, Platform
from judge import Scenario
from kit import say


def rolled(step: Callable[[Platform, Instance], None]) -> Callable[[Platform, Client], None]:
    def play(platform: Platform, client: Client) -> None:
        for _ in range(6):
            step(platform, platform.serving[0])

    return play


def scale(platform: Platform, client: Client) -> None:
    for size in (7, 1, 3):
        platform.scale(size)
        client.await_service()


def lose_machines(platform: Platform, client: Client) -> None:
    for victim in list(platform.serving):
        platform.crash(victim)


def recreate(platform: Platform, client: Client) -> None:
    """The store may be new: so what it holds is checked before, and excused afterwards."""
    client.read_back()
    platform.empty()
    client.excused |= {number for _, number in list(client.writes)}
    platform.start(3)


def recreate_with_backups(platform: Platform, client: Client) -> None:
    platform.pause(now() + 12)  # one scheduled backup at least, and writes after it
    platform.empty()
    platform.start(3)


def at_random(platform: Platform, client: Client) -> None:
    dice = random.Random(kit.options.seed)
    for step in range(1, 21):
        size, one = len(platform.serving), dice.choice(platform.serving)
        other_size = dice.choice([each for each in (1, 2, 3, 4, 5, 7) if each != size])
        steps = {
            "surge": (4, lambda: platform.surge(one)),
            "one-down": (4 * (size > 1), lambda: platform.one_down(one)),
            "blue-green": (2, platform.blue_green),
            f"scale to {other_size}": (4, lambda: platform.scale(other_size)),
            "crash": (3 * (size >= 3), lambda: platform.crash(one, apart=15)),
            "recreate": (1, lambda: recreate(platform, client)),
        }
        kind = dice.choices(list(steps), [weight for weight, _ in steps.values()])[0]
        say(f"step {step}: {kind}")
        steps[kind][1]()
        if kind == "recreate":
            client.await_service()


SCENARIOS = {
    "surge": Scenario(rolled(Platform.surge), 3, False, 5),
    "one-down": Scenario(rolled(Platform.one_down), 3, False, 5),
    "blue-green": Scenario(lambda platform, client: platform.blue_green(), 3, False, 5),
    "together": Scenario(lambda platform, client: None, 6, True, 5),
    "scale": Scenario(scale, 3, True, 5),
    "lose-machines": Scenario(lose_machines, 3, True, 10),
    "recreate": Scenario(recreate, 3, True, 5),
    "recreate-with-backups": Scenario(recreate_with_backups, 3, True, 5),
    "random": Scenario(at_random, 3, True, 10),
}
