package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The scripts in which a claim must find the writes that another node has. */
final class ClaimRun extends GroupRun {

    ClaimRun(Platform platform, SplittableRandom random, boolean hasVolumes) {
        super(platform, random, hasVolumes);
    }

    /** The only sound disk is that of a voter that lags, or of a new instance. */
    void fillDisks() {
        fillDisks(() -> "");
    }

    /** The first instances reach the arbiter through a link, which then breaks or is empty. */
    void fillDisksAndBreak(Path link) throws IOException {
        Path arbiter = link.toRealPath();
        fillDisks(() -> {
            try {
                Files.delete(link);
                story.add(
                        random.nextBoolean()
                                ? "break " + Files.createFile(link)
                                : "unmount " + Files.createDirectory(link));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return "murmuration.consensus.arbiter.url = \"" + arbiter + "\"";
        });
    }

    /** The arbiter has no room either. No backup has the store, so it must not wait for voters. */
    void fillDisksAndArbiter(Path arbiter) {
        Instance lagging = fillTwoDisks();
        FillableArbiter.fill(arbiter);
        List<Instance> sound = random.nextBoolean()
                ? List.of(platform.restart(lagging))
                : platform.launch(3, "murmuration.consensus.expect = 3");
        Predicate<Instance> claims = each -> each.waiting.contains("this node founds a cluster");
        platform.pass(Duration.ofSeconds(5));
        platform.await("one claims", () -> sound.stream().anyMatch(claims));
        Instance claimant = sound.stream().filter(claims).findFirst().orElseThrow();
        platform.crash(sound.stream().filter(each -> each != claimant).toList());
        findWritesAt(claimant);
    }

    /** @param whenFull returns further settings for the instance with a sound disk */
    private void fillDisks(Supplier<String> whenFull) {
        Instance lagging = fillTwoDisks();
        String more = whenFull.get();
        findWritesAt(
                random.nextBoolean()
                        ? platform.restart(lagging, more)
                        : platform.launch(1, more).get(0));
    }

    /** Returns the third voter, which has crashed before the last writes. */
    private Instance fillTwoDisks() {
        List<Instance> full = threeVoters();
        full.forEach(this::run);
        platform.pass(UNTIL_GIVEN);
        Instance lagging = full.remove(random.nextInt(3));
        platform.crash(List.of(lagging));
        platform.await(full.get(0).coordination.kv().put("kept", "1"));
        write(full.get(0));
        full.forEach(each -> each.disk.fill());
        answer(full.get(0).coordination.kv().put("refused", "x".repeat(500_000)));
        return lagging;
    }

    private void findWritesAt(Instance sound) {
        note("sound", List.of(sound));
        run(sound);
        platform.pass(Duration.ofMinutes(2));
        platform.await("it writes", () -> answer(sound.coordination.kv().put("next", "1")) != null);
        assertThat(platform.await(sound.coordination.kv().get("kept"))).isPresent();
        platform.await("the group answers", () -> reads(sound));
        assertThat(acknowledged).isPositive();
    }

    void returnLate() {
        List<Instance> lost = threeVoters();
        platform.pass(UNTIL_GIVEN); // The first backup is written meanwhile.
        Instance survivor = lost.remove(random.nextInt(3));
        Instance spare = platform.start(1).get(0);
        run(spare);
        write(spare);
        platform.crash(lost);
        platform.pass(Duration.ofSeconds(random.nextInt(20)));
        platform.crash(List.of(spare));
        platform.listed.add(Links.address(spare.number));
        if (random.nextBoolean()) {
            note("restart", List.of(survivor));
            platform.crash(List.of(survivor));
            platform.restart(survivor);
        }
        platform.pass(Duration.ofSeconds(35 + random.nextInt(50)));
        Instance back = platform.restart(spare);
        run(back);
        platform.await("the group answers", () -> reads(back));
    }

    /** The claimant is a new process, and the learner's start is slow or fails once. */
    void returnToNewcomer() {
        List<Instance> lost = threeVoters();
        platform.pass(UNTIL_GIVEN); // The first backup is written meanwhile.
        Instance spare = platform.start(1).get(0);
        run(spare);
        write(spare);
        platform.await(spare.coordination.kv().put("kept", "1"));
        platform.pass(Duration.ofSeconds(1));
        platform.crash(lost);
        platform.crash(List.of(spare));
        platform.listed.add(Links.address(spare.number));
        Instance newcomer = platform.launch(1, "").get(0);
        platform.pass(Duration.ofSeconds(20 + random.nextInt(30)));
        platform.startsConsensus = false;
        Instance back = platform.restart(spare);
        platform.pass(Duration.ofSeconds(1 + random.nextInt(20)));
        if (random.nextBoolean()) {
            note("crash", List.of(back));
            platform.crash(List.of(back));
            platform.pass(Duration.ofSeconds(random.nextInt(20)));
            back = platform.restart(back);
        }
        back.coordination.start();
        run(newcomer);
        platform.pass(UNTIL_GIVEN.multipliedBy(3));
        platform.await("the group answers", () -> reads(newcomer));
        assertThat(platform.await(newcomer.coordination.kv().get("kept"))).isPresent();
    }

    /** Each process counts the wait for the other voters from its own start. */
    void returnInTurn() {
        List<Instance> lost = threeVoters();
        platform.pass(UNTIL_GIVEN); // The first backup is written meanwhile.
        platform.await(lost.get(0).coordination.kv().put("kept", "1"));
        platform.pass(Duration.ofSeconds(1));
        platform.crash(lost);
        lost.forEach(each -> platform.listed.add(Links.address(each.number)));
        Instance first = platform.launch(1, "").get(0);
        platform.pass(Duration.ofSeconds(40 + random.nextInt(70)));
        platform.restart(lost.get(random.nextInt(3)));
        platform.pass(Duration.ofMinutes(3));
        assertThat(platform.await(first.coordination.kv().get("kept"))).isPresent();
    }

    /** The survivor cannot tell that its answer was lost, so its last entry may be committed. */
    void failBeforeApplying() throws ReflectiveOperationException {
        List<Instance> lost = threeVoters();
        lost.forEach(this::run);
        platform.pass(UNTIL_GIVEN);
        Instance leader = lost.stream()
                .filter(each -> ofGroup(each).role().equals("leader"))
                .findAny()
                .orElseThrow();
        write(leader);
        List<Instance> followers = lost.stream().filter(each -> each != leader).toList();
        followers.forEach(each -> platform.links.cutOneWay(each.number, leader.number));
        leader.coordination.ask(Memo.REPLICATED).apply("" + ++written);
        platform.pass(Duration.ofMillis(50));
        Instance survivor = followers.get(random.nextInt(2));
        lost.remove(survivor);
        platform.crash(lost);
        assertThat(ofGroup(survivor).lastIndex())
                .isGreaterThan(ofGroup(survivor).appliedIndex());
        acknowledged = written;
        ReadErrors.in(survivor.disk, "store");
        ReadErrors.in(survivor.disk, "memo");
        Instance sound = platform.launch(1, "").get(0);
        run(sound);
        platform.pass(Duration.ofMinutes(3));
        platform.await("the group answers", () -> reads(sound));
    }

    private GroupStatus ofGroup(Instance at) {
        return platform.await(at.coordination.stats()).replicas().stream()
                .map(each -> each.status())
                .filter(each -> each.group().equals(Memo.REPLICATED.name()))
                .findAny()
                .orElseThrow();
    }

    /** The survivor notices nothing of its disk before its claim closes the logs. */
    void failInClaim() throws ReflectiveOperationException {
        List<Instance> lost = threeVoters();
        platform.pass(UNTIL_GIVEN); // The first backup is written meanwhile.
        Instance survivor = lost.remove(random.nextInt(3));
        run(survivor);
        write(survivor);
        platform.await(survivor.coordination.kv().put("kept", "1"));
        platform.pass(Duration.ofSeconds(1));
        platform.crash(lost);
        ReadErrors.in(survivor.disk, "store");
        ReadErrors.in(survivor.disk, "memo");
        pause();
        Instance sound = platform.launch(1, "").get(0);
        run(sound);
        platform.pass(Duration.ofMinutes(3));
        assertThat(platform.await(sound.coordination.kv().get("kept"))).isPresent();
        platform.await("the group answers", () -> reads(sound));
    }

    void fillOnlyDisk() {
        Instance only = platform.start(1).get(0);
        run(only);
        List<Instance> learner = platform.start(random.nextInt(2));
        platform.pass(UNTIL_GIVEN); // The first backup is written meanwhile.
        keep(only);
        only.disk.fill();
        answer(only.coordination.kv().put("refused", "x".repeat(500_000)));
        pause();
        findWritesAt(learner.isEmpty() ? platform.launch(1, "").get(0) : learner.get(0));
    }

    /** The only voter still writes its log, but cannot write a snapshot for new replicas. */
    void growBesideFullDisk() throws ReflectiveOperationException {
        Instance only = platform.start(1).get(0);
        run(only);
        platform.pass(UNTIL_GIVEN);
        keep(only);
        ReadErrors.refuseSnapshots(only.disk, "store");
        ReadErrors.refuseSnapshots(only.disk, "memo");
        pause();
        List<Instance> sound = platform.start(1 + random.nextInt(2));
        sound.forEach(this::run);
        platform.pass(Duration.ofSeconds(30 + random.nextInt(60)));
        for (Instance each : sound) {
            assertThat(ofGroup(each).appliedIndex()).isGreaterThan(1);
        }
        platform.stop(List.of(only));
        findWritesAt(sound.get(0));
    }

    /** The disk of a group's only voter fills up, while the store works on other instances. */
    void fillDiskOfLoneGroup() {
        List<Instance> all = threeVoters();
        Instance only = all.remove(random.nextInt(3));
        run(only);
        keep(only);
        only.disk.fill();
        answer(only.coordination.ask(Memo.REPLICATED).apply("" + ++written));
        pause();
        platform.pass(Duration.ofSeconds(5));
        switch (random.nextInt(3)) {
            case 0 -> {
                story.add("free");
                only.disk.free();
                findWritesAt(only);
            }
            case 1 -> {
                story.add("crash");
                platform.crash(List.of(only));
                findWritesAt(all.get(0));
            }
            default -> {
                findWritesAt(all.get(0));
                story.add("free and stay alone");
                only.disk.free();
                platform.pass(Duration.ofSeconds(30));
                platform.stop(all);
                findWritesAt(only);
            }
        }
        write(platform.running.stream().filter(each -> each == only).findAny().orElse(all.get(0)));
        assertThat(acknowledged).isEqualTo(written);
    }

    /** The store is full, and the other instances can write no copy of the log. */
    void stopWithoutTaker(Path arbiter) throws ReflectiveOperationException {
        List<Instance> others = threeVoters();
        Instance only = others.remove(random.nextInt(3));
        run(only);
        platform.await(only.coordination.kv().put("kept", "1"));
        fillStore(only);
        platform.pass(UNTIL_GIVEN);
        AtomicBoolean isFull = refuseCopies(others);
        Duration began = platform.elapsed();
        CompletionStage<Duration> stopped =
                only.process.leave().thenApply(done -> platform.elapsed().minus(began));
        // The group stops after 16 s. No scheduled backup has the last of these writes.
        while (platform.elapsed().minus(began).toMillis() < 15_800) {
            write(others.get(0));
            platform.pass(Duration.ofMillis(100));
        }
        if (random.nextBoolean()) {
            story.add("the arbiter is full for a while");
            FillableArbiter.fill(arbiter);
            platform.pass(Duration.ofSeconds(5));
            FillableArbiter.free(arbiter);
        }
        Duration took = platform.await(stopped);
        platform.crash(List.of(only));
        // More backups follow than are kept.
        for (int key = 0, keys = 6 * random.nextInt(2); key < keys; key++) {
            platform.await(others.get(0).coordination.kv().delete("k" + key));
            platform.await(others.get(0).coordination.kv().put("kept", "" + key));
            platform.pass(Duration.ofSeconds(15));
        }
        int ending = random.nextInt(3);
        story.add("ending " + ending);
        if (ending == 0) {
            isFull.set(false);
        } else if (ending == 1) {
            platform.stop(others);
        } else {
            platform.crash(others);
        }
        Instance heir = ending == 0 ? others.get(0) : platform.launch(1, "").get(0);
        run(heir);
        platform.pass(Duration.ofMinutes(2));
        platform.await("the group answers", () -> reads(heir));
        assertThat(acknowledged).isPositive();
        assertThat(took).as("the time to stop").isLessThan(Duration.ofSeconds(27));
    }

    /** The voters of a group stop where they reach only the arbiter. The store needs no claim. */
    void stopAwayFromStore(Path arbiter) {
        List<Instance> others = threeVoters();
        others.addAll(platform.start(2));
        List<Instance> away = new ArrayList<>(List.of(others.remove(random.nextInt(5))));
        if (random.nextBoolean()) {
            away.add(others.remove(3));
        }
        away.forEach(this::run);
        platform.await("the group answers", () -> reads(away.get(0)));
        boolean isAlone = away.size() == 1;
        platform.pass(Duration.ofSeconds(isAlone ? 20 * random.nextInt(2) : 20));
        write(away.get(0));
        int course = isAlone ? random.nextInt(4) : 0;
        story.add("course " + course);
        if (course >= 2) {
            platform.crash(away);
            away.set(0, platform.restart(away.get(0)));
            platform.await(
                    "it is back", () -> answer(away.get(0).coordination.kv().get("any")) != null);
            platform.pass(Duration.ofSeconds(2));
        }
        if (course == 3) {
            run(away.get(0));
            platform.await("the group answers after a crash", () -> reads(away.get(0)));
        }
        if (course == 1) {
            // It has left the store by then, and waits for an heir of its group.
            var _ = away.get(0).process.leave();
            platform.pass(Duration.ofSeconds(10));
        }
        note("cut off and stop", away);
        platform.cutOff(away, true);
        if (course == 0 || course == 3) {
            write(away.get(0));
        }
        assertThat(platform.stop(away)).as("the time to stop").isLessThan(Duration.ofSeconds(course == 1 ? 19 : 29));
        platform.cutOff(away, false);
        continueAt(others.get(0), away, arbiter);
    }

    /** The only voter loses the store as its replica begins. */
    void stopHavingBarelyMetStore(Path arbiter) {
        List<Instance> others = threeVoters();
        others.addAll(platform.start(2));
        List<Instance> away = new ArrayList<>(List.of(others.remove(random.nextInt(5))));
        Supplier<Memo> cutsOff = () -> {
            // The call of run tries the state machine first, when the replica has no actor yet.
            platform.cutOff(away, away.get(0).process.system().printTree().contains("group-memo"));
            return new Memo();
        };
        away.get(0).coordination.run(Replicated.of(Memo.REPLICATED.name(), cutsOff, Memo.CODEC));
        platform.await("the group answers", () -> reads(away.get(0)));
        write(away.get(0));
        platform.stop(away);
        platform.cutOff(away, false);
        continueAt(others.get(0), away, arbiter);
    }

    /** The only voter stops away from the store, whose replicas do not run its group. */
    void stopBesideClients() {
        threeVoters();
        platform.start(2);
        List<Instance> canary = platform.start(1);
        run(canary.get(0));
        platform.await("the group answers", () -> reads(canary.get(0)));
        write(canary.get(0));
        pause();
        platform.cutOff(canary, true);
        platform.stop(canary);

        // The autopilot gives the free place to an instance that has waited for longer.
        platform.start(1);
        platform.pass(Duration.ofSeconds(60));
        Instance heir = platform.start(1).get(0);
        assertThat(platform.holders()).doesNotContain(heir);
        run(heir);
        platform.await("the group answers at the heir", () -> reads(heir));
        assertThat(acknowledged).isPositive();
    }

    /** All instances stop while their arbiter fails over. */
    void stopInFailover(Path arbiter, boolean inWrite) {
        List<Instance> all = new ArrayList<>(platform.start(1));
        all.addAll(platform.start(random.nextInt(3)));
        all.forEach(this::run);
        platform.await("the group answers", () -> reads(all.get(0)));
        platform.pass(Duration.ofSeconds(20));
        write(all.get(0));
        platform.await(all.get(0).coordination.kv().put("kept", "1"));

        FillableArbiter.takeAway(arbiter, inWrite);
        for (Instance each : all) {
            var _ = each.process.leave();
        }
        platform.pass(Duration.ofMillis(random.nextInt(1_000, 15_000)));
        FillableArbiter.free(arbiter);
        platform.stop(all);

        Instance heir = platform.start(1).get(0);
        run(heir);
        platform.await("the group answers at the heir", () -> reads(heir));
        assertThat(acknowledged).isPositive();
        assertThat(platform.await(heir.coordination.kv().get("kept"))).isPresent();
    }

    /** A replica waits long to join, does so away from the store, and stops as the only voter. */
    void stopLateJoinerAwayFromStore() {
        Instance heir = threeVoters().get(0);
        stopLateJoiner(late -> {});

        run(heir);
        platform.await("the group answers at the heir", () -> reads(heir));
    }

    /** So many replicas come and go meanwhile that the store forgets the late one. */
    void restartForgottenJoiner() {
        List<Instance> store = threeVoters();
        Instance heir = store.get(0);
        Instance late = stopLateJoiner(away -> {
            // Only an instance with a replica of the store runs one of a group.
            platform.stop(List.of(store.get(2)));
            for (int i = 0; i < 9; i++) {
                platform.cutFromNext(List.of(away), 1);
                List<Instance> later = platform.start(1);
                run(later.get(0));
                platform.pass(Duration.ofSeconds(10));
                platform.stop(later);
            }
            // The leader looks at the keys once a minute.
            platform.pass(Duration.ofSeconds(65));
        });

        run(heir);
        platform.pass(Duration.ofSeconds(30));
        assertThat(reads(heir)).as("an offer counts without its key").isFalse();
        platform.cutOff(List.of(late), false);
        run(platform.restart(late));
        platform.await("the group answers at the heir", () -> reads(heir));
    }

    private Instance stopLateJoiner(Consumer<Instance> whileCutOff) {
        List<Instance> two = platform.start(2);
        Instance first = two.get(0);
        Instance late = two.get(1);
        run(first);
        platform.await("the group answers", () -> reads(first));
        write(first);
        platform.links.connections.cut(Links.endpoint(first.number), Links.endpoint(late.number));
        platform.links.connections.cut(Links.endpoint(first.number), Links.client(late.number));
        run(late);
        platform.pass(Duration.ofMillis(59_000 + random.nextInt(5_000)));

        platform.cutOff(List.of(late), true);
        whileCutOff.accept(late);
        platform.links.healOneWay(first.number, late.number);
        platform.links.healOneWay(late.number, first.number);
        platform.await("the replica has joined", () -> reads(late));
        platform.stop(List.of(first));
        write(late);
        platform.stop(List.of(late));
        assertThat(acknowledged).isPositive();
        return late;
    }

    /** A copy of the voter's directory starts and stops without reaching the cluster. */
    void stopCopyOfVoter() {
        List<Instance> others = threeVoters();
        List<Instance> voter = platform.start(1);
        run(voter.get(0));
        platform.await("the group answers", () -> reads(voter.get(0)));
        platform.pass(Duration.ofSeconds(5));
        List<Instance> copy = List.of(platform.launch(voter.get(0).disk.afterCrash()));
        platform.cutOff(copy, true);
        platform.pass(Duration.ofSeconds(5));
        platform.stop(copy);
        write(voter.get(0));

        platform.cutOff(voter, true);
        run(others.get(0));
        platform.pass(Duration.ofSeconds(30));

        assertThat(acknowledged).isPositive();
        assertThat(reads(others.get(0))).as("a second leader answers").isFalse();
        platform.cutOff(voter, false);
        platform.await("the group answers again", () -> reads(others.get(0)));
    }

    private void continueAt(Instance heir, List<Instance> away, Path arbiter) {
        platform.await("the store answers", () -> answer(heir.coordination.kv().put("kept", "1")) != null);
        if (random.nextBoolean()) {
            // The offers at the arbiter are outdated now, and these voters only look as if gone.
            note("restart", away);
            List<Instance> back = away.stream().map(platform::restart).toList();
            back.forEach(this::run);
            platform.await("the group answers again", () -> reads(back.get(0)));
            write(back.get(0));
            platform.cutOff(back, true);
            run(heir);
            for (int look = 0; look < 6; look++) {
                reads(heir);
                platform.pass(Duration.ofSeconds(5));
            }
            platform.cutOff(back, false);
        } else {
            // More backups follow than are kept.
            for (int key = 0, keys = 6 * random.nextInt(2); key < keys; key++) {
                platform.await(heir.coordination.kv().put("kept", "" + key));
                platform.pass(Duration.ofSeconds(15));
            }
            run(heir);
        }
        platform.await("the group answers at the heir", () -> reads(heir));
        assertThat(acknowledged).isPositive();
        platform.pass(Duration.ofSeconds(70));
        assertThat(arbiter).as("offers that no longer count").isDirectoryNotContaining("glob:**.offers");
    }

    /** Two of three voters of a group do so in turn. The third may have a write that they lack. */
    void stopMostAwayFromStore() {
        List<Instance> store = threeVoters();
        List<Instance> away = platform.start(2);
        Instance stays = store.get(random.nextInt(3));
        run(stays);
        write(stays);
        away.forEach(this::run);
        platform.pass(Duration.ofSeconds(30));
        write(stays);
        platform.cutOff(away, true);
        if (random.nextBoolean()) {
            story.add("a write reaches only the leader");
            answer(stays.coordination.ask(Memo.REPLICATED).apply("" + ++written));
        }
        for (Instance each : away) {
            platform.stop(List.of(each));
            platform.pass(Duration.ofSeconds(20L * random.nextInt(2)));
        }
        platform.await("the group answers", () -> reads(stays));
        assertThat(acknowledged).isPositive();
    }

    /** Each log could cost a search of the whole backup, and take the threads of the lease. */
    void takeManyFromBackup(Path arbiter) {
        List<Instance> others = threeVoters();
        List<Instance> away = List.of(others.remove(random.nextInt(3)));
        List<Replicated<String, String>> groups =
                IntStream.range(0, 20).mapToObj(each -> Memo.named("g" + each)).toList();
        groups.forEach(each -> platform.await(away.get(0).coordination.run(each).apply(each.name())));
        platform.cutOff(away, true);
        platform.stop(away);
        platform.pass(Duration.ofSeconds(20));
        int before = FillableArbiter.countBackupsRead(arbiter);

        groups.forEach(others.get(0).coordination::run);

        for (Replicated<String, String> each : groups) {
            platform.await(
                    each.name() + " answers",
                    () -> each.name()
                            .equals(answer(others.get(0).coordination.ask(each).ask("", ReadMode.LINEARIZABLE))));
        }
        assertThat(FillableArbiter.countBackupsRead(arbiter) - before)
                .as("backups that were read")
                .isBetween(1, groups.size() - 1);
    }

    /** The instance falls silent when one log is copied, and the others wait for their turn. */
    void fallSilentWhileLogsAreCopied() throws ReflectiveOperationException {
        Instance heir = platform.start(1).get(0);
        Instance only = platform.start(1).get(0);
        List<Replicated<String, String>> groups = IntStream.range(0, 12)
                .mapToObj(number -> Memo.named("memo-" + number))
                .toList();
        groups.forEach(only.coordination::run);
        groups.forEach(each -> platform.await(only.coordination.ask(each).apply(each.name())));
        fillStore(heir);
        AtomicBoolean isSilent = new AtomicBoolean();
        ReadErrors.atCreation(heir.disk, COPY + "-0", () -> {
            if (!isSilent.getAndSet(true)) {
                platform.cutOff(List.of(only), true);
            }
        });
        var _ = only.process.leave();
        platform.await("the first log is copied", isSilent::get);
        Duration began = platform.elapsed();
        groups.forEach(heir.coordination::run);
        for (Replicated<String, String> each : groups) {
            platform.await(
                    each.name() + " answers",
                    () -> each.name().equals(answer(heir.coordination.ask(each).ask("", ReadMode.LINEARIZABLE))));
        }
        assertThat(platform.elapsed().minus(began)).isLessThan(Duration.ofSeconds(30));
    }

    /** The last voter of the store ends the cluster when the other instance has had its time. */
    void stopAllWithoutTaker() throws ReflectiveOperationException {
        // It ends the cluster after four fifths of this time.
        int seconds = random.nextBoolean() ? 5 : 20;
        story.add("timeout " + seconds);
        Instance first = platform.start(1, "murmuration.consensus.shutdown.timeout = " + seconds + " s")
                .get(0);
        Instance only = platform.start(1).get(0);
        run(only);
        fillStore(first);
        refuseCopies(List.of(first));
        write(only);
        var _ = only.process.leave();
        platform.pass(Duration.ofSeconds(1));
        Duration took = platform.stop(platform.running);
        Instance next = platform.launch(1, "").get(0);
        run(next);
        platform.await("the group answers", () -> reads(next));
        assertThat(acknowledged).isOne();
        assertThat(took).as("the time to stop").isLessThan(Duration.ofSeconds(27));
    }

    /** Returns the switch of that fault. */
    private static AtomicBoolean refuseCopies(List<Instance> all) throws ReflectiveOperationException {
        AtomicBoolean isFull = new AtomicBoolean(true);
        for (Instance each : all) {
            ReadErrors.atCreation(each.disk, COPY, () -> {
                if (isFull.get()) {
                    throw new UncheckedIOException(new IOException("No space left on device"));
                }
            });
        }
        return isFull;
    }

    /** No other instance comes, and backups are due every ten seconds. */
    void fillAndFreeOnlyDisk(Path arbiter) throws IOException {
        Instance only = platform.start(1).get(0);
        run(only);
        keep(only);
        platform.await(only.coordination.kv().put("in no backup", "1"));
        only.disk.fill();
        answer(only.coordination.kv().put("refused", "x".repeat(500_000)));
        platform.pass(Duration.ofSeconds(30));
        List<Path> whileFull = backupsIn(arbiter);
        platform.pass(Duration.ofSeconds(30 + random.nextInt(60)));
        assertThat(backupsIn(arbiter)).isEqualTo(whileFull);
        only.disk.free();
        findWritesAt(only);
        platform.pass(Duration.ofSeconds(30));
        assertThat(backupsIn(arbiter)).isNotEqualTo(whileFull);
    }

    private static List<Path> backupsIn(Path arbiter) throws IOException {
        try (Stream<Path> files = Files.list(arbiter)) {
            return files.filter(each -> each.toString().endsWith(".backup"))
                    .sorted()
                    .toList();
        }
    }

    /** Only logs that were set aside then have the writes. An operator may delete all backups. */
    void loseWinnerBesideFullArbiter(Path arbiter) throws IOException {
        fillTwoDisks();
        List<Instance> full = List.copyOf(platform.running);
        FillableArbiter.fill(arbiter);
        if (random.nextBoolean()) {
            story.add("delete the backups");
            assertThat(backupsIn(arbiter))
                    .isNotEmpty()
                    .allMatch(each -> each.toFile().delete());
        }
        Instance winner = platform.launch(1, "").get(0);
        findWritesAt(winner);
        platform.crash(List.of(winner));
        if (random.nextBoolean()) {
            findWritesAt(platform.launch(1, "").get(0));
        } else {
            platform.crash(full);
            full.get(0).disk.free();
            findWritesAt(platform.restart(full.get(0)));
        }
    }

    /** The other voters have used most of their time up. */
    void loseSurvivorLate() {
        List<Instance> lost = threeVoters();
        platform.pass(UNTIL_GIVEN); // The first backup is written meanwhile.
        Instance survivor = lost.remove(random.nextInt(3));
        run(survivor);
        keep(survivor);
        platform.crash(lost);
        lost.forEach(each -> platform.listed.add(Links.address(each.number)));
        Instance newcomer = platform.launch(1, "").get(0);
        platform.pass(Duration.ofSeconds(90 + random.nextInt(25)));
        platform.crash(List.of(survivor));
        int address = List.of(survivor.number, newcomer.number + 1, lost.get(0).number)
                .get(random.nextInt(3));
        story.add("return as " + address);
        platform.listed.add(Links.address(address));
        platform.pass(Duration.ofSeconds(70 + random.nextInt(30)));
        if (address == lost.get(0).number) {
            run(platform.move(survivor, lost.get(0)));
        } else {
            run(address == survivor.number ? platform.restart(survivor) : platform.launch(survivor.disk.afterCrash()));
        }
        platform.pass(Duration.ofMinutes(1));
        findWritesAt(newcomer);
    }

    /** The group cannot start again without a majority of the store. */
    void stopInClaim() {
        List<Instance> lost = threeVoters();
        platform.pass(UNTIL_GIVEN); // The first backup is written meanwhile.
        Instance survivor = lost.remove(random.nextInt(3));
        run(survivor);
        keep(survivor);
        platform.crash(List.copyOf(platform.running));
        Instance back = platform.restart(survivor);
        run(back);
        Instance next = platform.launch(1, "").get(0);
        platform.awaitExactly(() -> back.waiting.contains("this node writes a backup"));
        platform.cutOff(List.of(next), true);
        platform.pass(Duration.ofMillis(1_000 + random.nextInt(8_000)));
        assertThat(back.waiting).contains("this node founds a cluster");
        platform.stop(List.of(back));
        findWritesAt(next);
    }

    private void keep(Instance at) {
        write(at);
        platform.await(at.coordination.kv().put("kept", "1"));
        platform.pass(Duration.ofSeconds(1));
    }
}
