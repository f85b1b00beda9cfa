"""The scenarios that judge the arbiter: clusters are frozen, cut off and lost, and others claim the record."""

from __future__ import annotations

import http.client
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from time import monotonic as now, sleep
from typing import Any, NamedTuple

import arbiters
import kit
import network
from client import Client
from instances import SHARED_FOLDER, Instance, Order, Platform
from kit import Verdict, background, say
from witnesses import TTL, Witnesses

# Seconds. All but the first are the product's times, which --slow does not change.
TAKEOVER = 20  # until the survivor of two voters serves
LEASE = 10
WAIT_FOR_VOTERS = 20
WITHOUT_LEASE = 15  # for which a claimant watches the record
OUTAGE = 60


class Trial:
    """A deployment with an arbiter, and what its scenario has found."""

    def __init__(self, scenario: Scenario, platform: Platform, client: Client) -> None:
        self.scenario, self.platform, self.client = scenario, platform, client
        self.has_lease = not kit.options.no_lease
        self.claim = WAIT_FOR_VOTERS if self.has_lease else WITHOUT_LEASE  # the longest wait of a claimant
        self.arbiter = arbiters.KINDS[kit.options.arbiter](platform)
        self.witnesses = Witnesses(client)
        self.found: list[Verdict] = []
        platform.on_launch = self.attend
        if scenario.begins_old:
            self.configure(kit.options.old, ["--backup-dir", SHARED_FOLDER], "")
        else:
            self.use_this_release()

    def attend(self, instance: Instance) -> None:
        network.track(instance.address)
        self.witnesses.attend(instance)

    def use_this_release(self) -> None:
        if self.has_lease or kit.options.arbiter != "folder":
            settings = f"arbiter {{ lease = {LEASE * self.has_lease} s, wait-for-voters = {WAIT_FOR_VOTERS} s }}"
            self.configure(kit.program, ["--arbiter", self.arbiter.url], settings)
        else:
            self.configure(kit.program, ["--backup-dir", SHARED_FOLDER], "")

    def configure(self, program: str, arguments: list[str], settings: str) -> None:
        file = kit.folder / f"settings-{len(self.platform.all)}.conf"
        file.write_text(f"murmuration.consensus {{\n  backup.every = 2 s\n  {settings}\n}}\n")
        self.platform.program = program
        self.platform.arguments = ["--transient", "--expect", str(self.scenario.expect), "--config", str(file)]
        self.platform.arguments += arguments

    def play(self) -> None:
        self.await_holder(self.platform.serving)
        self.scenario.play(self)
        self.await_holder(self.platform.serving)

    def check(self, holds: object, claim: str, evidence: object) -> None:
        self.found.append((bool(holds), claim, str(evidence)))

    def verdicts(self) -> Iterator[Verdict]:
        yield self.witnesses.one_generation()
        yield self.witnesses.one_holder()
        yield from self.found

    def status(self, instance: Instance) -> dict[str, Any]:
        """Its answer to `GET /raft`."""
        status: dict[str, Any] = {}

        def answers() -> bool:
            status.update(instance.ask("GET", "/raft", seconds=5) or {})
            return bool(status)

        self.platform.wait(answers, lambda: f"{instance.name} shows no status")
        return status

    def generation(self, instance: Instance) -> int:
        return int(self.status(instance).get("arbiter", {}).get("generation", 0))

    def leader(self) -> Instance:
        """Waits until all instances vote, and returns their leader."""
        leaders: list[Instance] = []

        def all_vote() -> bool:
            status = self.status(self.platform.serving[0])
            voters = {each["node"] for each in status["replicas"] if each["role"] != "learner" and each["answers"]}
            leaders[:] = [each for each in self.platform.serving if each.name == status.get("leader")]
            sleep(0.25)
            return bool(leaders) and len(voters) == len(status["replicas"]) == len(self.platform.serving)

        self.platform.wait(all_vote, lambda: "not all instances vote")
        return leaders[0]

    def await_write(self, instances: Sequence[Instance], plus: float = 0) -> float:
        """Returns the time until one of them acknowledges a write that is sent from now on."""
        since = now()
        self.platform.wait(
            lambda: any(self.witnesses.has_answered(each, since) for each in instances),
            lambda: f'{instances[0].name} takes no write: {instances[0].refusals.get("/kv", "")[:300]}',
            plus,
        )
        say(f"a write is acknowledged after {now() - since:.1f} s")
        return now() - since

    def await_holder(self, instances: Sequence[Instance]) -> None:
        names = [each.name for each in instances]
        self.platform.wait(lambda: self.witnesses.holder() in names, lambda: "nobody gets the lock", TTL)

    def await_backup(self) -> int:
        """Returns a number of acknowledged writes that the record's backup has."""

        def count() -> int:
            return sum(each.log.read_text().count("backup written") for each in self.platform.serving)

        safe, before = len(self.client.writes), count()
        # The first may have begun earlier, and the record may not name the last yet.
        self.platform.wait(lambda: count() >= before + 3, lambda: "no backups are written")
        return safe

    def excuse(self, safe: int, former: Sequence[Instance]) -> None:
        """What these instances have acknowledged after the first `safe` writes may be lost."""
        self.client.excused |= {n for _, n in self.client.writes[safe:] if self.client.writers[n] in former}

    def isolate(self, instances: Sequence[Instance]) -> None:
        """Cuts them off from the other instances and from the arbiter."""
        network.cut(each.address for each in instances)
        for each in instances:
            each.mount(Path("/dev/null"))
        say(f'cut off: {", ".join(each.name for each in instances)}')

    def heal(self) -> None:
        network.heal()
        for each in self.platform.serving:
            each.mount(self.platform.volume)
        say("the network is whole")

    def await_one_cluster(self) -> None:
        """Waits until each instance takes writes, as a replica of the same cluster."""
        for each in self.platform.serving:
            self.await_write([each])
        self.leader()


def frozen(trial: Trial) -> None:
    platform, first = trial.platform, trial.platform.serving[0]
    safe = trial.await_backup()
    first.freeze()
    if not trial.has_lease:
        platform.publish(first.address, None)  # which stands in for a person's consent
    successor = platform.launch()
    trial.await_write([successor], trial.claim)
    trial.await_holder([successor])
    trial.excuse(safe, [first])
    loss = trial.status(successor).get("arbiter", {}).get("loss")
    trial.check(loss, "the successor says that writes may be lost", loss)
    first.wake()
    trial.await_one_cluster()
    kept = sorted(path.name for path in (first.folder / "data").glob("aside-*"))
    trial.check(kept, "the former instance has kept its files", kept)


def long_lock(trial: Trial) -> None:
    platform, first = trial.platform, trial.platform.serving[0]
    safe = trial.await_backup()
    # The backup does not know the lock.
    lease = first.ask("POST", "/leases?ttl_ms=60000", seconds=10)
    asked = now()
    renewed = lease and first.ask("POST", f'/leases/keep-alive?id={lease["id"]}', seconds=10)
    held = renewed and first.ask("POST", f'/locks?name=long&lease={lease["id"]}&owner=1', seconds=10)
    platform.lose(first)
    trial.check(held and held["token"], "the first instance grants a lock for 60 s", held or first.refusals)
    successor = platform.launch()
    trial.await_write([successor], trial.claim)
    trial.excuse(safe, [first])

    def grants() -> bool:
        sleep(0.5)
        own = successor.ask("POST", "/leases?ttl_ms=5000")
        return bool(own and (successor.ask("POST", f'/locks?name=long&lease={own["id"]}&owner=2') or {}).get("token"))

    platform.wait(grants, lambda: "the successor grants no lock", 60)
    trial.check(now() - asked >= 60, "nobody gets that lock sooner", f"after {now() - asked:.1f} s")


def watch(instance: Instance, key: str) -> list[str]:
    """Returns a list that gets the lines of the stream."""
    lines: list[str] = []
    connection = http.client.HTTPConnection(instance.address, 7180)
    connection.request("GET", f"/kv/watch?key={key}")
    response = connection.getresponse()

    def follow() -> None:
        try:
            for line in response:
                lines.append(line.decode())
        except (OSError, http.client.HTTPException):
            pass  # the instance has ended

    background(follow)
    return lines


def lose_one_of_two(trial: Trial) -> None:
    platform = trial.platform
    for role in ("leader", "follower"):
        leader = trial.leader()
        victim, survivor = sorted(platform.serving, key=lambda each: (each is leader) != (role == "leader"))
        lease = (survivor.ask("POST", "/leases?ttl_ms=120000", seconds=10) or {}).get("id")
        held = survivor.ask("POST", f"/locks?name={role}&lease={lease}&owner=1", seconds=10) or {}
        lines = watch(survivor, role)
        platform.lose(victim, keeps_files=True)
        pause = trial.await_write([survivor])
        trial.check(pause <= TAKEOVER * kit.options.slow, f"the store serves without its {role}", f"{pause:.1f} s")
        again = survivor.ask("POST", f"/locks?name={role}&lease={lease}&owner=1", seconds=10) or {}
        is_kept = held.get("token") and held["token"] == again.get("token")
        trial.check(is_kept, "the session and its lock live on", f'tokens {held.get("token")}, {again.get("token")}')
        survivor.ask("PUT", f"/kv?key={role}", "gone", seconds=10)
        platform.wait(lambda: any("gone" in line for line in lines), lambda: f"the watch has ended: {lines[-3:]}")
        platform.launch(Order(victim.name, victim.address))
        trial.await_one_cluster()
    trial.check(len(platform.clusters) == 1, "the cluster stays the same", ", ".join(platform.clusters))


def split_two(trial: Trial) -> None:
    platform = trial.platform
    trial.leader()
    network.cut([platform.serving[0].address], but_for=[network.ARBITER])
    say("the two are cut apart")
    pause = trial.await_write(platform.serving)
    trial.check(pause <= TAKEOVER * kit.options.slow, "the store serves again", f"{pause:.1f} s")
    since = now()
    platform.pause(since + LEASE + trial.claim)  # in which the other must not claim
    going = [each.name for each in platform.serving if trial.witnesses.has_answered(each, since)]
    trial.check(len(going) == 1, "exactly one goes on", going)
    trial.heal()
    trial.await_one_cluster()
    trial.check(len(platform.clusters) == 1, "the cluster stays the same", ", ".join(platform.clusters))


def outage(trial: Trial) -> None:
    platform, leader = trial.platform, trial.leader()
    trial.arbiter.stop()
    since = now()
    say("the arbiter has stopped")
    if trial.has_lease:
        platform.pause(since + LEASE + 5)
        late = [each.name for each in platform.serving if trial.witnesses.has_answered(each, since + LEASE)]
        trial.check(not late, "the store pauses when its lease ends", late or leader.refusals.get("/kv", "")[:300])
        platform.lose(leader)
        platform.launch()
        platform.pause(since + LEASE + WAIT_FOR_VOTERS + 5)
    else:
        for old in list(platform.serving):
            platform.surge(old)
        platform.await_ends()
        platform.lose(trial.leader())
        platform.start(1)
        platform.pause(since + OUTAGE)
        trial.client.await_service()
    trial.arbiter.start()
    say("the arbiter is back")
    trial.await_one_cluster()
    trial.await_backup()
    trial.check(len(platform.clusters) == 1, "the cluster stays the same", ", ".join(platform.clusters))


def leader_without_arbiter(trial: Trial) -> None:
    platform, leader = trial.platform, trial.leader()
    network.cut_from_arbiter(leader.address)
    leader.mount(Path("/dev/null"))
    say(f"{leader.name}, the leader, cannot reach the arbiter")
    platform.pause(now() + LEASE + 1)
    trial.await_write(platform.serving)
    trial.heal()
    trial.await_one_cluster()
    trial.check(len(platform.clusters) == 1, "the cluster stays the same", ", ".join(platform.clusters))


def cut_off(trial: Trial) -> None:
    platform, former = trial.platform, list(trial.platform.serving)
    trial.leader()
    safe = trial.await_backup()
    trial.isolate(former)
    new = [platform.launch() for _ in former]
    if trial.has_lease:
        trial.await_write(new, trial.claim)
        trial.await_holder(new)
        trial.excuse(safe, former)
    else:
        platform.wait(
            lambda: all("record" in each.why_not_ready() for each in new), lambda: "no new one names the record"
        )
        platform.pause(now() + WITHOUT_LEASE + 10)
        trial.check(not any(each.first_ready for each in new), "the new instances wait", new[0].why_not_ready())
        trial.await_write(former)
    trial.heal()
    for each in platform.serving:
        trial.await_write([each], trial.claim)
    generations = {trial.generation(each) for each in platform.serving}
    trial.check(generations == {1 + trial.has_lease}, "all six know one generation", generations)


def lose_majority(trial: Trial) -> None:
    platform, leader = trial.platform, trial.leader()
    safe, former = trial.await_backup(), list(platform.serving)
    survivor = next(each for each in former if each is not leader)
    victims = [each for each in former if each is not survivor]
    for each in victims:
        platform.lose(each, keeps_files=True)
    if not trial.has_lease:
        platform.pause(now() + WITHOUT_LEASE + 5)
        advice = trial.status(survivor).get("lost_majority", "")
        trial.check("raft recover" in advice, "the survivor waits, and names the command", advice)
        done = survivor.ask("POST", "/raft/recover?force=true", seconds=30)
        trial.check(done, "the command recovers the store", done or survivor.refusals["/raft/recover"])
    trial.await_write([survivor], trial.claim)
    trial.excuse(safe, former)
    loss = trial.status(survivor).get("arbiter", {}).get("loss")
    trial.check(loss, "the survivor says that writes may be lost", loss)
    for each in victims:
        platform.launch(Order(each.name, each.address))
    trial.await_one_cluster()


def twin(trial: Trial) -> None:
    platform, first = trial.platform, trial.platform.serving[0]
    other = platform.launch(Order(seed_name="twin-headless.test", is_stranger=True))
    platform.wait(lambda: "record" in other.why_not_ready(), lambda: f"the twin says {other.why_not_ready()[:300]}")
    platform.pause(now() + trial.claim + 10)
    trial.check(not other.first_ready, "the second deployment waits", other.why_not_ready())
    platform.stop([other])
    platform.await_ends()
    trial.await_backup()
    trial.check(trial.generation(first) == 1, "it changes nothing", f"generation {trial.generation(first)}")


def claimants(trial: Trial) -> None:
    """Each fault meets the first claimant of a closed record. Its name lets it go first."""
    platform = trial.platform
    built, claimed = "cluster founded from", "cluster claimed"
    faults: list[tuple[str, str, Callable[[Instance], None]]] = [
        ("killed", built, platform.lose),
        ("killed", claimed, platform.lose),
        ("frozen", built, Instance.freeze),
        ("cut off", built, lambda victim: trial.isolate([victim])),
    ]
    for number, (fate, line, strike) in enumerate(faults):
        platform.empty()
        safe, victim = len(trial.client.writes), platform.launch(Order(f"claimant-{number}"))
        patience = now() + kit.PATIENCE * kit.options.slow
        while not victim.has_logged(line):
            if now() > patience:
                raise kit.Stuck(f"{victim.name} does not claim: {victim.why_not_ready()[:300]}")
            sleep(0.002)
        strike(victim)
        say(f'{victim.name} was {fate} after "{line}"')
        platform.publish(victim.address, None)
        trial.await_write([platform.launch()], trial.claim)
        trial.excuse(safe, [victim])
        if fate == "frozen":
            victim.wake()
        trial.heal()
        trial.await_one_cluster()
        trial.client.read_back()


def full_disk(trial: Trial) -> None:
    platform = trial.platform
    platform.empty()
    small = 'mkdir data && mount -t tmpfs -o size=64k none data && exec "$@"'
    victim = platform.launch(Order("claimant", wrapper=["unshare", "--mount", "sh", "-c", small, "sh"]))
    platform.wait(lambda: victim.has_logged("no cluster is founded"), lambda: f"{victim.name} reports no full disk")
    say(f"{victim.name} says {victim.why_not_ready()}")
    trial.await_write([platform.launch()], trial.claim)
    platform.stop([victim])


def late_mount(trial: Trial) -> None:
    platform, bare = trial.platform, kit.folder / "mount-point"

    def backups() -> set[str]:
        return {path.name for path in platform.volume.glob("*/*.backup")}

    platform.empty()
    real = backups()
    bare.mkdir()
    misled = platform.launch(Order(volume=bare, is_stranger=True))
    platform.await_ready([misled])
    mounted = platform.launch(Order(is_stranger=True))
    platform.wait(lambda: "missing mount" in mounted.why_not_ready(), lambda: f"{mounted.name} gives no advice")
    misled.mount(platform.volume)
    say("the volume is mounted")
    platform.wait(lambda: "another store" in misled.why_not_ready(), lambda: f"{misled.name} does not stop")
    platform.pause(now() + 6)
    refused = misled.ask("PUT", "/kv?key=misled", "x") is None
    trial.check(refused, "the empty store stops", misled.why_not_ready())
    platform.empty()
    trial.check(real and real == backups(), "the volume keeps just its own backups", sorted(real ^ backups()))
    platform.start(1)


def upgrade_running(trial: Trial) -> None:
    platform = trial.platform
    trial.await_backup()
    trial.use_this_release()
    for old in list(platform.serving):
        platform.surge(old)
    platform.await_ends()
    leader = trial.leader()
    platform.wait(lambda: trial.generation(leader) > 0, lambda: "the cluster creates no record")
    trial.check(len(platform.clusters) == 1, "the cluster stays the same", ", ".join(platform.clusters))
    upgrade_stopped(trial)


def upgrade_stopped(trial: Trial) -> None:
    trial.platform.empty()
    trial.use_this_release()
    trial.platform.start(3)
    arbiter = trial.status(trial.leader()).get("arbiter", {})
    trial.check(arbiter.get("generation") and not arbiter["loss"], "the record names the next cluster", arbiter)


class Scenario(NamedTuple):
    play: Callable[[Trial], None]
    first: int  # instances at first
    expect: int
    pause: float  # seconds without a write
    pause_without_lease: float | None = None  # if it differs
    needs_folder: bool = False
    begins_old: bool = False


SCENARIOS = {
    "frozen": Scenario(frozen, 1, 1, 45),
    "long-lock": Scenario(long_lock, 1, 1, 45),
    "lose-one-of-two": Scenario(lose_one_of_two, 2, 1, TAKEOVER),
    "split-two": Scenario(split_two, 2, 1, TAKEOVER),
    "outage": Scenario(outage, 3, 3, 60, pause_without_lease=10),
    "leader-without-arbiter": Scenario(leader_without_arbiter, 3, 3, TAKEOVER, pause_without_lease=5),
    "cut-off": Scenario(cut_off, 3, 3, 45, pause_without_lease=5),
    "lose-majority": Scenario(lose_majority, 3, 3, 45),
    "twin": Scenario(twin, 1, 1, 5),
    "claimants": Scenario(claimants, 1, 1, 45),
    "full-disk": Scenario(full_disk, 1, 1, 45),
    "late-mount": Scenario(late_mount, 1, 1, 45, needs_folder=True),
    "upgrade-running": Scenario(upgrade_running, 3, 3, 5, needs_folder=True, begins_old=True),
    "upgrade-stopped": Scenario(upgrade_stopped, 3, 3, 5, needs_folder=True, begins_old=True),
}
