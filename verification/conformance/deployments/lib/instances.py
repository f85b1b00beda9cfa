"""The platform, which starts, stops and crashes instances."""

from __future__ import annotations

import http.client
import itertools
import json
import os
import random
import shutil
import signal
import subprocess
import threading
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from time import monotonic as now, sleep
from typing import Any, NamedTuple

import kit
import network
from kit import GRACE, PATIENCE, PLAY, Stuck, background, say

SEED_NAME = "shop-headless.test"
# The same text for all instances, though each has a mount of its own.
SHARED_FOLDER = "/proc/self/cwd/mount/backups"


class Order(NamedTuple):
    """What sets an instance apart."""

    name: str = ""
    address: str = ""
    seed_name: str = SEED_NAME
    wrapper: Sequence[str] = ()  # a command that runs the node
    volume: Path | None = None  # in place of the shared one
    is_stranger: bool = False  # to the store that is judged, so no client asks it


class Instance:
    """One process of `node`, with its probe."""

    def __init__(self, platform: Platform, order: Order) -> None:
        self.platform, self.name, self.address = platform, order.name, order.address
        self.is_stranger = order.is_stranger
        self.folder, self.log = kit.folder / self.name, kit.folder / f"{self.name}.log"
        self.first_ready: float | None
        self.refusals: dict[str, str]  # the last one of each route
        self.ready, self.first_ready, self.refusals = False, None, {}
        self.stopper: threading.Thread | None
        self.ended: float | None
        self.stopper, self.ended = None, None
        self.folder.mkdir(exist_ok=True)
        self.mount(order.volume or platform.volume)
        command: list[str | Path] = [*order.wrapper, platform.program, "node", "--name", self.name]
        command += ["--data", self.folder / "data", "--run-dir", self.folder / "run"]
        command += ["--bind", f"{self.address}:7100", "--raft", f"{self.address}:7300"]
        command += ["--http", f"{self.address}:7180", "--seed", f"{order.seed_name}:7100", *platform.arguments]
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(
                command,
                cwd=self.folder,
                env=platform.environment,
                group=network.group_of(self.address),
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )
        background(self.probe)

    def mount(self, volume: Path) -> None:
        (self.folder / "mount.next").symlink_to(volume)
        (self.folder / "mount.next").replace(self.folder / "mount")

    def has_logged(self, text: str) -> bool:
        return text in self.log.read_text()

    def why_not_ready(self) -> str:
        self.ask("GET", "/health/ready?agreement")
        return self.refusals.get("/health/ready", "no answer")

    def freeze(self) -> None:
        self.process.send_signal(signal.SIGSTOP)
        say(f"{self.name} is frozen")

    def wake(self) -> None:
        self.process.send_signal(signal.SIGCONT)
        say(f"{self.name} wakes")

    def ask(self, method: str, path: str, body: str | None = None, seconds: float = 2) -> Any:
        """The answer, if its status is 200; else None."""
        connection = http.client.HTTPConnection(self.address, 7180, timeout=seconds * kit.options.slow)
        try:
            connection.request(method, path, body)
            response = connection.getresponse()
            text = response.read().decode()
            if response.status == 200:
                return json.loads(text)
            self.refusals[path.partition("?")[0]] = f"{response.status} {text.strip()}"
        except (OSError, ValueError, http.client.HTTPException) as error:
            self.refusals[path.partition("?")[0]] = str(error)
        finally:
            connection.close()
        return None

    def probe(self) -> None:
        for turn in itertools.count():
            if self.process.poll() is not None:
                break
            self.ready = self.ask("GET", "/health/ready?agreement") is not None
            if self.ready and not self.first_ready:
                self.first_ready = now()
                say(f"{self.name} is ready")
            if turn % 2 == 0:
                self.note_cluster()
            sleep(0.25)
        self.ready = False

    def note_cluster(self) -> None:
        """Reads the node's own endpoint `raft` (docs/operation/production.md), which needs no majority."""
        asked = now()
        for member in (self.ask("GET", "/members") or {}).get("members", []):
            fields = member["endpoints"].get("raft", "").split(";")
            if member["name"] == self.name and fields[1:2] == ["i"]:
                seen = self.platform.clusters.setdefault(fields[4], [now(), asked])
                seen[1] = max(seen[1], asked)

    def stop(self) -> None:
        """The hook, SIGTERM, and the kill. The hook's time is part of the grace, and its failure stops nothing."""
        ordered, grace = now(), GRACE * kit.options.slow
        try:
            if kit.options.pre_stop:
                hook = subprocess.run(
                    [kit.program, "raft", "decommission", self.name, "--http", f"{self.address}:7180"],
                    env=self.platform.environment,
                    capture_output=True,
                    text=True,
                    timeout=grace,
                )
                if hook.returncode:
                    say(f"the hook of {self.name} failed: {hook.stderr.strip()[:160]}")
            self.process.terminate()
            self.process.wait(max(0, ordered + grace - now()))
            say(f"{self.name} has ended after {now() - ordered:.1f} s")
        except subprocess.TimeoutExpired:
            say(f"{self.name} is killed after {grace:g} s")
            self.platform.killed.append(self.name)
        self.remove()

    def kill(self) -> None:
        """Ends the process. Its files and its entry in the seeds stay."""
        self.process.kill()
        self.process.wait()
        self.ready, self.ended = False, now()

    def remove(self) -> None:
        if kit.options.silent:
            network.silence(self.address)
        self.kill()
        self.platform.publish(self.address, None)
        shutil.rmtree(self.folder, ignore_errors=True)


class Platform:
    """Starts, stops and crashes instances. It knows nothing of the product but the probe."""

    def __init__(self, arguments: list[str]) -> None:
        self.program, self.arguments = kit.program, arguments
        self.volume = kit.folder / "volume"
        self.volume.mkdir()
        self.on_launch: Callable[[Instance], None] = lambda instance: None
        self.all: list[Instance]
        self.serving: list[Instance]
        self.all, self.serving = [], []  # all that ever were; those that are meant to run, the oldest first
        self.killed: list[str]
        self.clusters: dict[str, list[float]]
        self.killed, self.clusters = [], {}  # cluster id: when it was seen first and last
        self.addresses: dict[str, str]  # with their seed names
        self.addresses, self.lock = {}, threading.Lock()
        self.names = random.Random(kit.options.seed)
        self.emptied: list[float]
        self.last_launch = kit.began
        self.last_crash, self.emptied = float("-inf"), []  # the times at which no instance existed
        (kit.folder / "no-cache").write_text("networkaddress.cache.ttl=0\nnetworkaddress.cache.negative.ttl=0\n")
        java = f"-Djdk.net.hosts.file={kit.folder}/hosts -Djava.security.properties={kit.folder}/no-cache"
        self.environment: dict[str, str] = dict(
            os.environ,
            MURMURATION_RUN=str(kit.folder / "run"),
            MURMURATION_JAVA_OPTS=f'{java} {os.environ.get("MURMURATION_JAVA_OPTS", "")}',
        )

    def publish(self, address: str, seed_name: str | None) -> None:
        """The seed name has all instances that exist, ready or not."""
        with self.lock:
            self.addresses[address] = seed_name
            lines = [f"127.0.0.1 localhost {os.uname().nodename}"]
            lines += [f"{each} {name}" for each, name in self.addresses.items() if name]
            (kit.folder / "hosts.next").write_text("\n".join(lines) + "\n")
            (kit.folder / "hosts.next").replace(kit.folder / "hosts")

    def wait(self, condition: Callable[[], bool], complaint: Callable[[], str] | None = None, plus: float = 0) -> None:
        """Gives up when the scenario's time is over; with a complaint, when the patience is, plus some seconds."""
        patience, whole, since = PATIENCE * kit.options.slow + plus, PLAY * kit.options.slow, now()
        while True:
            for each in self.serving:
                if each.process.poll() is not None:
                    last = " ".join(each.log.read_text().splitlines()[-2:])
                    raise Stuck(f"{each.name} ended by itself with code {each.process.returncode}: {last[:200]}")
            if condition():
                return
            if complaint and now() > since + patience:
                raise Stuck(f"after {patience:g} s, {complaint()}")
            if now() > self.last_launch + whole:
                raise Stuck(f"the scenario was not over {whole:g} s after the last start; try --slow")
            sleep(0.05)

    def pause(self, until: float) -> None:
        self.wait(lambda: now() >= until)

    def launch(self, order: Order = Order()) -> Instance:
        """Starts one, and does not wait. Names have no order, as those of pods."""
        name = "shop-" + "".join(self.names.choices("bcdfghjklmnpqrstvwxz", k=4)) + str(len(self.all) + 1)
        order = order._replace(name=order.name or name, address=order.address or f"127.0.0.{len(self.all) + 2}")
        self.publish(order.address, order.seed_name)
        self.last_launch = now()  # a scenario that starts instances makes progress
        instance = Instance(self, order)
        self.all.append(instance)
        self.serving.append(instance)
        say(f"{order.name} starts at {order.address}")
        self.on_launch(instance)
        return instance

    def start(self, count: int) -> None:
        """Starts so many at once, and waits until each has been ready."""
        for _ in range(count):
            self.launch()
        self.await_each(self.serving, lambda each: bool(each.first_ready))

    def await_ready(self, instances: Sequence[Instance], plus: float = 0) -> None:
        self.await_each(instances, lambda each: each.ready, plus)

    def await_each(self, instances: Sequence[Instance], is_ready: Callable[[Instance], bool], plus: float = 0) -> None:
        def complaint() -> str:
            late = next((each for each in instances if not is_ready(each)), instances[0])
            return f"{late.name} is not ready: {late.why_not_ready()[:300]}"

        self.wait(lambda: all(map(is_ready, instances)), complaint, plus)

    def lose(self, victim: Instance, keeps_files: bool = False) -> None:
        """Kills it now. With its files, it also stays in the seeds."""
        say(f"{victim.name} crashes")
        self.serving.remove(victim)
        (victim.kill if keeps_files else victim.remove)()

    def stop(self, instances: Iterable[Instance]) -> None:
        """Orders all of them to stop at once, and does not wait."""
        for each in list(instances):
            say(f"{each.name} is to stop")
            self.serving.remove(each)
            each.stopper = background(each.stop)

    def await_ends(self) -> None:
        self.wait(lambda: not any(each.stopper and each.stopper.is_alive() for each in self.all))

    def surge(self, old: Instance) -> None:
        self.start(1)
        self.stop([old])  # as in a Deployment, the next one starts while this one ends

    def one_down(self, old: Instance) -> None:
        self.stop([old])
        self.await_ends()
        self.start(1)

    def blue_green(self) -> None:
        old = list(self.serving)
        self.start(3)
        self.stop(old)
        self.await_ends()

    def scale(self, size: int) -> None:
        """The oldest stop, which are likely to be the voters."""
        self.start(max(0, size - len(self.serving)))
        self.stop(self.serving[:-size])
        self.await_ends()

    def crash(self, victim: Instance, apart: float = 0) -> None:
        """Comes 10 s after the last instance became ready or ended. The replacement starts 2 s later."""
        self.await_ends()
        self.pause(max(self.last_crash + apart, *((each.ended or each.first_ready) + 10 for each in self.all)))
        self.lose(victim)
        self.last_crash = now()
        self.pause(now() + 2)
        self.start(1)

    def empty(self) -> None:
        self.stop(self.serving)
        self.await_ends()
        self.pause(now() + 0.2)  # the client has the last answers by then
        self.emptied.append(now())
