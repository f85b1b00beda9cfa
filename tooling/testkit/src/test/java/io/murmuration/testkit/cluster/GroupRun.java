package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.membership.Membership;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The scripts of {@link GroupsSimulationTest}, and the judge of their reads. */
class GroupRun {

    private static final int STEPS = 14;
    private static final int MOST_INSTANCES = 5;

    /** Among them are the times after which a log is given, and a leaving voter gives up. */
    private static final int[] PAUSES_MILLIS = {0, 100, 1_000, 6_000, 15_000, 31_000};

    static final Duration UNTIL_GIVEN = Duration.ofSeconds(30);

    static final String COPY = "aside-copy/groups/memo";

    final List<String> story = new ArrayList<>();
    final Platform platform;
    final SplittableRandom random;
    private final Set<Instance> withGroup = new HashSet<>();
    private final boolean hasVolumes;
    int written;
    int acknowledged;

    GroupRun(Platform platform, SplittableRandom random, boolean hasVolumes) {
        this.hasVolumes = hasVolumes;
        this.platform = platform;
        this.random = random;
    }

    void play() {
        Instance first = platform.start(hasVolumes ? 3 : 1).get(0);
        run(first);
        write(first);
        for (int step = 0; step < STEPS; step++) {
            step();
            pause();
            some().stream().filter(withGroup::contains).forEach(this::write);
        }
        Instance last = some().get(0);
        run(last);
        platform.pass(UNTIL_GIVEN);
        platform.await("one that runs the group reads it", () -> reads(last));
        platform.running.forEach(this::run);
        platform.await("all read the group", () -> platform.running.stream().allMatch(this::reads));
        assertThat(acknowledged).as("acknowledged writes").isPositive();
    }

    void fillStore(Instance at) {
        for (int bytes = 1 << 19, key = 0; bytes > 0; key++) {
            bytes /= answer(at.coordination.kv().put("k" + key, "x".repeat(bytes))) == null ? 2 : 1;
        }
    }

    /** Each release runs the group on other instances. */
    void moveAround() {
        Instance first = platform.start(3).get(0);
        platform.start(2);
        run(first);
        write(first);
        fillStore(first);
        for (int release = 0; release < 3; release++) {
            step();
            pause();
            List<Instance> all = List.copyOf(platform.running);
            note("release", all);
            platform.crash(all);
            all.forEach(platform::restart);
            settle();
            List<Instance> chosen = some();
            chosen.forEach(this::run);
            platform.pass(UNTIL_GIVEN.multipliedBy(2));
            platform.await("they read the group", () -> chosen.stream().allMatch(this::reads));
            chosen.forEach(this::write);
        }
        assertThat(acknowledged).isGreaterThan(1);
    }

    List<Instance> threeVoters() {
        platform.start(1);
        platform.start(2);
        platform.await("three vote", () -> platform.voters().size() == 3);
        return new ArrayList<>(platform.running);
    }

    /** All may crash while the heir has only a copy, from which it must then claim. */
    void stopBesideFullStore() throws ReflectiveOperationException {
        List<Instance> others = threeVoters();
        Instance first = others.remove(random.nextInt(3));
        platform.start(1);
        run(first);
        write(first);
        fillStore(first);
        if (random.nextBoolean()) {
            note("idle", List.of(first));
            platform.crash(List.of(first));
            first = platform.restart(first);
            settle();
        }
        CompletionStage<?> stopped = first.process.leave();
        platform.pass(Duration.ofSeconds(17));
        // The leader may have taken the log already.
        GroupStatus store = platform.await(others.get(0).coordination.admin().status());
        boolean leads = store.replicas().stream()
                .anyMatch(each -> each.address().replica() == store.leader()
                        && each.address().node().equals(others.get(0).name()));
        Instance heir = others.get(leads ? 1 : 0);
        Map<?, ?> folders = ReadErrors.folders(heir.disk);
        run(heir);
        platform.awaitExactly(() -> folders.containsKey(COPY));
        if (random.nextBoolean()) {
            note("crash", platform.running);
            platform.crash(platform.running);
            run(platform.restart(heir));
            platform.pass(UNTIL_GIVEN);
        } else {
            platform.await(stopped);
            platform.crash(List.of(first));
        }
        platform.await("the group answers", () -> reads(platform.running.get(0)));
    }

    void stopAllBesideFullStore() {
        List<Instance> all = threeVoters();
        Instance first = all.get(random.nextInt(3));
        run(first);
        write(first);
        fillStore(first);
        stop(all);
        platform.running.forEach(this::run);
        platform.await("the group answers", () -> reads(platform.running.get(0)));
    }

    /** A renewal of the former leader lands while the survivor replaces its files. */
    void loseSwap(Path folder) throws ReflectiveOperationException {
        List<Instance> lost = threeVoters();
        Instance survivor = lost.remove(random.nextInt(3));
        run(survivor);
        write(survivor);
        CompletableFuture<Boolean> renewed = new CompletableFuture<>();
        ReadErrors.atCreation(survivor.disk, "aside-1/next/groups/store", () -> renewed.complete(renew(folder)));
        platform.crash(lost);
        assertThat(platform.await(renewed)).isTrue();
        platform.pass(Duration.ofMillis(random.nextInt(3_000)));
        lost.forEach(platform::restart);
        settle();
        platform.await("the group answers", () -> reads(survivor));
        assertThat(ArbiterTest.status(survivor).loss()).isEmpty();
    }

    private static boolean renew(Path folder) {
        try (Stream<Path> files = Files.list(folder);
                Arbiter arbiter = new FolderArbiter(folder)) {
            String name = files.map(each -> String.valueOf(each.getFileName()))
                    .filter(each -> each.endsWith(".record@record"))
                    .findAny()
                    .orElseThrow()
                    .replace("@record", "");
            Arbiter.Stored stored = arbiter.read(name).orElseThrow();
            return arbiter.swap(name, stored.version(), stored.bytes()).isPresent();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void damageStore() {
        List<Instance> all = hasVolumes ? platform.start(3) : threeVoters();
        Instance first = all.get(random.nextInt(3));
        run(first);
        write(first);
        perhapsRun(all);
        platform.pass(UNTIL_GIVEN);
        platform.crash(List.of(first));
        MemoryDirectory disk = first.disk.afterCrash();
        disk.damage("store");
        run(platform.restart(first, disk));
        pause();
        platform.running.forEach(this::write);
        platform.running.forEach(this::run);
        platform.pass(UNTIL_GIVEN.multipliedBy(2));
        platform.crash(some().subList(0, 1));
        platform.await("all read the group", () -> platform.running.stream().allMatch(this::reads));
    }

    void damageSpare() {
        Instance voter = platform.start(1).get(0);
        Instance spare = platform.start(2).get(random.nextInt(2));
        run(spare);
        write(spare);
        platform.crash(List.of(spare));
        platform.start(1);
        platform.pass(UNTIL_GIVEN);
        MemoryDirectory disk = spare.disk.afterCrash();
        disk.damage("store");
        platform.restart(spare, disk);
        pause();
        run(voter);
        platform.pass(UNTIL_GIVEN.multipliedBy(2));
        platform.await("the group answers", () -> reads(voter));
    }

    void restartSlowly() {
        List<Instance> lost = threeVoters();
        Instance survivor = lost.remove(random.nextInt(3));
        Instance spare = platform.start(1).get(0);
        run(spare);
        write(spare);
        platform.crash(List.of(spare));
        platform.crash(lost);
        if (random.nextBoolean()) {
            note("restart", List.of(survivor));
            platform.crash(List.of(survivor));
            platform.restart(survivor);
        }
        Instance claimant = platform.running.get(0);
        platform.startsConsensus = false;
        Instance slow = platform.restart(spare);
        platform.pass(Duration.ofSeconds(35 + random.nextInt(15)));
        slow.coordination.start();
        run(claimant);
        platform.await("the group answers", () -> reads(claimant));
    }

    /** No instance that stays runs the group, and later ones may not either. */
    void rollBack() {
        Instance old = platform.start(1).get(0);
        platform.start(random.nextInt(3));
        List<Instance> canaries = platform.start(1 + random.nextInt(2));
        canaries.forEach(this::run);
        platform.pass(UNTIL_GIVEN);
        write(canaries.get(0));
        fillStore(old);
        stop(canaries);
        for (int rollout = random.nextInt(3); rollout > 0; rollout--) {
            pause();
            List<Instance> former = List.copyOf(platform.running);
            note("start", platform.start(1));
            former.forEach(each -> stop(List.of(each)));
        }
        pause();
        Instance next = platform.start(1).get(0);
        run(next);
        platform.await("the group answers", () -> reads(next));
        assertThat(acknowledged).isPositive();
    }

    void restartVoterSlowly() {
        List<Instance> lost = threeVoters();
        Instance lagging = lost.remove(random.nextInt(3));
        platform.pass(UNTIL_GIVEN);
        platform.crash(List.of(lagging));
        platform.await(lost.get(0).coordination.kv().put("kept", "1"));
        platform.crash(lost);
        Instance survivor = platform.restart(lagging);
        platform.startsConsensus = false;
        Instance slow = platform.restart(lost.get(random.nextInt(2)));
        platform.pass(Duration.ofSeconds(35 + random.nextInt(10)));
        slow.coordination.start();
        settle();
        assertThat(platform.await(survivor.coordination.kv().get("kept"))).isPresent();
    }

    /** Only the instances of a new release run the group, and they begin as clients. */
    void loseCanaries() {
        threeVoters();
        platform.start(2);
        platform.pass(UNTIL_GIVEN);
        List<Instance> canaries = new ArrayList<>(platform.start(4));
        run(canaries.get(0));
        platform.pass(UNTIL_GIVEN);
        canaries.forEach(this::run);
        for (int loss = 0; loss < 2; loss++) {
            platform.pass(UNTIL_GIVEN.multipliedBy(2));
            write(canaries.get(0));
            Instance lost = platform.holders().stream()
                    .filter(canaries::contains)
                    .findFirst()
                    .orElseThrow();
            canaries.remove(lost);
            platform.crash(List.of(lost));
            platform.await("the group answers", () -> reads(canaries.get(0)));
        }
        assertThat(acknowledged).isEqualTo(2);
    }

    void restartInFetch() {
        List<Instance> lost = threeVoters();
        Instance survivor = lost.remove(random.nextInt(3));
        Instance spare = platform.start(1).get(0);
        run(spare);
        write(spare);
        platform.crash(lost);
        platform.awaitExactly(() -> survivor.waiting.contains("this node founds a cluster"));
        platform.crash(List.of(spare));
        platform.pass(Duration.ofSeconds(10 + random.nextInt(15)));
        platform.restart(spare);
        run(survivor);
        platform.await("the group answers", () -> reads(survivor));
    }

    /** Three of the instances have a replica of the store. */
    void runAnywhere() {
        platform.start(1);
        platform.start(4);
        for (int release = 0; release < 3; release++) {
            platform.pass(UNTIL_GIVEN);
            List<Instance> holders = platform.holders();
            assertThat(holders).hasSize(3);
            boolean isHolder = random.nextInt(3) == 0;
            Instance only = platform.running.stream()
                    .filter(each -> holders.contains(each) == isHolder)
                    .findFirst()
                    .orElseThrow();
            run(only);
            platform.await("the group answers", () -> reads(only));
            for (int second = 0; second < 30; second++) {
                assertThat(reads(only)).as("it goes on answering").isTrue();
                platform.pass(Duration.ofSeconds(1));
            }
            write(only);
            stop(List.of(only));
            platform.start(1);
        }
        assertThat(acknowledged).isEqualTo(3);
    }

    void loseWinner() {
        List<Instance> lost = threeVoters();
        Instance winner = lost.remove(random.nextInt(3));
        Instance spare = platform.start(1).get(0);
        platform.pass(UNTIL_GIVEN);
        platform.await(spare.coordination.kv().put("kept", "1"));
        platform.pass(Duration.ofSeconds(1));
        platform.crash(lost);
        platform.awaitExactly(() -> !ArbiterTest.status(winner).loss().isEmpty());
        platform.pass(Duration.ofMillis(random.nextInt(200)));
        platform.crash(List.of(winner));
        platform.pass(UNTIL_GIVEN);
        settle();
        assertThat(platform.await(spare.coordination.kv().get("kept"))).isPresent();
    }

    /** The copy is on its disk, and the store has not answered whether it counts. */
    void interruptCopy() throws ReflectiveOperationException {
        List<Instance> others = new ArrayList<>(platform.start(3));
        Instance first = others.remove(random.nextInt(3));
        run(first);
        write(first);
        fillStore(first);
        platform.crash(List.of(first));
        Instance idle = platform.restart(first);
        Instance taker = others.get(0);
        boolean isNamed = random.nextBoolean();
        story.add(isNamed ? "the store names the copy" : "the store hears nothing");
        ReadErrors.atCreation(taker.disk, COPY, () -> platform.cutOff(List.of(taker), !isNamed));
        run(taker);
        Map<?, ?> folders = ReadErrors.folders(taker.disk);
        // The idle instance gives its log after 30 s.
        platform.pass(Duration.ofSeconds(20));
        platform.awaitExactly(() -> folders.containsKey(COPY));
        platform.crash(List.of(taker));
        platform.cutOff(List.of(taker), false);
        if (random.nextBoolean()) {
            run(idle);
        }
        platform.pass(Duration.ofSeconds(10));
        write(idle);
        perhapsRun(List.of(platform.restart(taker)));
        pause();
        platform.running.forEach(this::write);
        run(others.get(1));
        platform.pass(UNTIL_GIVEN.multipliedBy(2));
        platform.await("all read the group", () -> platform.running.stream().allMatch(this::reads));
        platform.running.forEach(this::run);
        platform.pass(UNTIL_GIVEN);
        for (Instance each : platform.running) {
            write(each);
            assertThat(acknowledged).isEqualTo(written);
            assertThat(ReadErrors.folders(each.disk).get(COPY)).isNull();
        }
        assertThat(platform.running.stream()
                        .flatMap(each -> platform.await(each.coordination.stats()).replicas().stream())
                        .map(each -> each.status())
                        .filter(each -> each.group().equals("memo"))
                        .map(each -> each.leader())
                        .distinct())
                .as("leaders")
                .hasSize(1);
    }

    /** The store keeps its majority. The group may not, and its first voter may lag. */
    void loseDisks(Path folder) throws IOException {
        Instance first = platform.start(1).get(0);
        run(first);
        write(first);
        platform.start(2);
        platform.await("three vote", () -> platform.voters().size() == 3);
        List<Instance> spares = platform.start(2);
        spares.forEach(this::run);
        platform.pass(UNTIL_GIVEN);
        platform.cutOff(List.of(first), random.nextInt(4) > 0);
        write(spares.get(0));
        List<Instance> lost =
                spares.stream().filter(each -> random.nextInt(4) > 0).toList();
        note("lose", lost);
        platform.crash(lost);
        platform.cutOff(List.of(first), false);
        settle();
        pause();
        Instance next = some().get(0);
        if (random.nextBoolean()) {
            note("seal", List.of(next));
            next = TransientGroupsTest.afterStopWithoutRecord(platform, folder, next);
        } else {
            stop(List.copyOf(platform.running));
            next = platform.running.get(0);
        }
        if (!ArbiterTest.status(next).loss().isEmpty()) {
            acknowledged = 1;
        }
        platform.running.forEach(this::run);
        platform.await("all read the group", () -> platform.running.stream().allMatch(this::reads));
    }

    /** Both keep the arbiter, and the one without the store is replaced. */
    void splitTwo() {
        Instance first = platform.start(1).get(0);
        run(first);
        write(first);
        run(platform.start(1).get(0));
        platform.pass(UNTIL_GIVEN);
        long leader =
                platform.status().replicas().get(random.nextInt(2)).address().replica();
        answer(first.coordination.admin().transfer(leader));
        platform.pass(Duration.ofMillis(3_000 + random.nextInt(1_000)));
        platform.cutOff(List.of(first), true);
        platform.pass(UNTIL_GIVEN);
        platform.running.forEach(this::write);
        platform.crash(platform.running.stream()
                .filter(each -> answer(each.coordination.kv().get("a")) == null)
                .toList());
        assertThat(platform.running).hasSize(1);
        platform.await("the group answers", () -> reads(platform.running.get(0)));
        assertThat(acknowledged).isGreaterThan(1);
    }

    void loseFirst() {
        Instance first = platform.start(1).get(0);
        run(first);
        write(first);
        List<Instance> next = platform.start(1 + random.nextInt(2));
        note("start", next);
        platform.pass(Duration.ofMillis(random.nextInt(3_000)));
        next.forEach(this::run);
        platform.await("another one votes", () -> platform.voters().size() > 1);
        platform.pass(Duration.ofMillis(random.nextInt(300)));
        platform.crash(List.of(first));
        platform.pass(UNTIL_GIVEN);
        platform.await("the group answers", () -> reads(next.get(0)));
    }

    /** The voters return from the first outage, and not from the second. */
    void failClaims() throws ReflectiveOperationException {
        List<Instance> others = threeVoters();
        Instance survivor = others.remove(random.nextInt(3));
        run(survivor);
        write(survivor);
        platform.pass(UNTIL_GIVEN);
        platform.await(survivor.coordination.kv().put("kept", "1"));
        String log = random.nextBoolean() ? "store" : Memo.REPLICATED.name();
        story.add("fail reads of " + log);
        for (int outage = 0; outage < 2; outage++) {
            platform.pass(UNTIL_GIVEN);
            Runnable repair = ReadErrors.in(survivor.disk, log);
            platform.crash(others);
            platform.pass(Duration.ofSeconds(35 + random.nextInt(10)));
            others = outage > 0
                    ? List.of()
                    : others.stream().map(platform::restart).toList();
            platform.pass(Duration.ofSeconds(10));
            repair.run();
            settle();
            assertThat(platform.await(survivor.coordination.kv().get("kept"))).isPresent();
            platform.await("the group answers", () -> reads(survivor));
        }
    }

    /** The store loses its majority while the disk with the only log of the group fails. */
    void failReads() throws ReflectiveOperationException {
        List<Instance> voters = threeVoters();
        Instance spare = platform.start(1).get(0);
        run(spare);
        write(spare);
        assertThat(acknowledged).isOne();
        Runnable repair = ReadErrors.in(spare.disk, Memo.REPLICATED.name());
        List<Instance> lost = voters.subList(0, 2 + random.nextInt(2));
        note("lose", lost);
        platform.crash(lost);
        boolean isRepaired = random.nextInt(4) > 0;
        if (isRepaired) {
            // No claim begins within the first 25 s.
            int seconds = 25 + random.nextInt(30);
            story.add("repair after " + seconds + " s");
            platform.pass(Duration.ofSeconds(seconds));
            repair.run();
        }
        platform.pass(Duration.ofSeconds(90));
        settle();
        assertThat(ArbiterTest.status(platform.running.get(0)).loss()).isNotEmpty();
        if (isRepaired) {
            platform.await("the group answers", () -> reads(spare));
        }
    }

    /** The lost voters return while the survivor waits for the disk of another instance. */
    void overtakeClaim() throws ReflectiveOperationException {
        List<Instance> lost = threeVoters();
        Instance survivor = lost.remove(random.nextInt(3));
        Instance spare = platform.start(1).get(0);
        run(spare);
        write(spare);
        Runnable repair = ReadErrors.in(spare.disk, Memo.REPLICATED.name());
        platform.crash(lost);
        platform.await("it claims", () -> survivor.waiting.contains("this node founds a cluster"));
        platform.pass(Duration.ofMillis(random.nextInt(8_000)));
        lost.forEach(platform::restart);
        platform.pass(Duration.ofSeconds(10));
        assertThat(survivor.waiting).doesNotContain("founds a cluster");
        platform.await("it has its replica", () -> platform.holders().contains(survivor));
        assertThat(ArbiterTest.status(survivor).loss()).isEmpty();
        repair.run();
        platform.await("the group answers", () -> reads(spare));
    }

    /** The instance with the log returns, does not run the group, and may leave for good. */
    void giveIdleLog() throws ReflectiveOperationException {
        List<Instance> others = new ArrayList<>(platform.start(3));
        Instance first = others.remove(random.nextInt(3));
        run(first);
        write(first);
        platform.crash(List.of(first));
        CompletionStage<String> early = random.nextBoolean() ? readPatiently(others.get(0)) : null;
        pause();
        List<Instance> idle = List.of(platform.restart(first));
        settle();
        if (early == null && random.nextBoolean()) {
            note("fail reads", idle);
            Runnable repair = ReadErrors.in(idle.get(0).disk, Memo.REPLICATED.name());
            assertThat(decommissions(idle.get(0)))
                    .as("a decommission that leaves the only log behind")
                    .isFalse();
            repair.run();
        }
        if (random.nextBoolean()) {
            note("cut off and decommission", idle);
            platform.cutOff(idle, true);
            CompletionStage<?> done = idle.get(0).coordination.decommission(Duration.ofMinutes(2));
            pause();
            platform.cutOff(idle, false);
            platform.await(done);
            platform.crash(idle);
        }
        assertThat(platform.await(early != null ? early : readPatiently(others.get(0))))
                .isEqualTo("" + acknowledged);
    }

    private CompletionStage<String> readPatiently(Instance at) {
        run(at);
        return at.coordination.ask(Memo.REPLICATED).within(Duration.ofHours(1)).ask("", ReadMode.LINEARIZABLE);
    }

    void shrink() {
        platform.start(3).forEach(this::run);
        Instance last = some().get(0);
        platform.pass(UNTIL_GIVEN);
        write(last);
        if (random.nextBoolean()) {
            decommissionBesideCrash(last);
        }
        if (random.nextBoolean()) {
            crash(List.copyOf(platform.running));
        }
        Instance stays = some().get(0);
        for (Instance each : List.copyOf(platform.running)) {
            if (each != stays) {
                remove(each, stays);
                platform.running.forEach(this::run);
                pause();
                write(stays);
            }
        }
        platform.await("the last one reads the group", () -> reads(stays));
        assertThat(acknowledged).as("acknowledged writes").isPositive();
        giveWayToNewcomer(stays);
    }

    /** The last node knows only that another member has joined, which starts consensus soon. */
    private void giveWayToNewcomer(Instance last) {
        platform.startsConsensus = false;
        Instance next = platform.launch(1, "").getFirst();
        note("decommission beside a newcomer", List.of(last, next));
        Membership seen = Membership.get(last.process.system());
        platform.awaitExactly(() -> seen.view().member(next.name()).isPresent());
        boolean isEarly = random.nextBoolean();
        if (isEarly) {
            next.coordination.start();
            run(next);
            platform.pass(Duration.ofMillis(random.nextInt(1 << random.nextInt(9))));
        }
        CompletionStage<Void> done = last.coordination.decommission(Duration.ofSeconds(6));
        if (!isEarly) {
            platform.pass(Duration.ofMillis(random.nextInt(1_000)));
            next.coordination.start();
            run(next);
        }
        if (answer(done.thenApply(none -> true)) == null) {
            // The newcomer had no replica of the group yet.
            platform.await("it is decommissioned", () -> decommissions(last));
        }
        platform.crash(List.of(last));
        platform.await("the newcomer reads the group", () -> reads(next));
        platform.await(next.coordination.kv().put("a", "1"));
    }

    /** The leader has not missed the crashed one yet. */
    private void decommissionBesideCrash(Instance stays) {
        List<Instance> others =
                platform.running.stream().filter(each -> each != stays).toList();
        note("crash and decommission", others);
        platform.crash(others.subList(0, 1));
        platform.pass(Duration.ofMillis(random.nextInt(200)));
        assertThat(decommissions(others.get(1)))
                .as("a decommission that leaves no majority")
                .isFalse();
        platform.await(
                "the others go on",
                () -> reads(stays) && answer(stays.coordination.kv().put("a", "1")) != null);
        run(platform.restart(others.get(0)));
        settle();
        platform.pass(UNTIL_GIVEN);
    }

    private void remove(Instance leaver, Instance stays) {
        if (platform.running.size() < 3 || random.nextBoolean()) {
            note("decommission", List.of(leaver));
            if (!decommissions(leaver)) {
                // A voter that does not run the group is no part of its majority.
                platform.running.forEach(this::run);
                platform.await("it is decommissioned", () -> decommissions(leaver));
            }
            platform.crash(List.of(leaver));
            return;
        }
        note("lose", List.of(leaver));
        long replica = platform.status().replicas().stream()
                .map(ReplicaStatus::address)
                .filter(each -> each.node().equals(leaver.name()))
                .findFirst()
                .orElseThrow()
                .replica();
        platform.crash(List.of(leaver));
        platform.await(
                "it is removed",
                () -> answer(stays.coordination.admin().remove(replica).thenApply(done -> true)) != null);
    }

    private boolean decommissions(Instance leaver) {
        return answer(leaver.coordination.decommission(Duration.ofSeconds(6)).thenApply(done -> true)) != null;
    }

    private void step() {
        List<Instance> chosen = some();
        switch (random.nextInt(6)) {
            case 0, 1 -> start();
            case 2 -> chosen.forEach(this::run);
            case 3 -> stop(chosen);
            case 4 -> crash(chosen);
            default -> cutOff(chosen.subList(0, 1));
        }
    }

    private void start() {
        int count = Math.min(1 + random.nextInt(2), MOST_INSTANCES - platform.running.size());
        List<Instance> started = platform.start(count);
        note("start", started);
        perhapsRun(started);
    }

    private void stop(List<Instance> chosen) {
        note("stop", chosen);
        platform.stop(chosen);
        if (hasVolumes) {
            restart(chosen);
        } else if (platform.running.isEmpty()) {
            start();
        }
    }

    private void crash(List<Instance> chosen) {
        note("crash", chosen);
        platform.crash(chosen);
        restart(chosen);
    }

    private void restart(List<Instance> chosen) {
        platform.pass(Duration.ofMillis(random.nextInt(3_000)));
        perhapsRun(chosen.stream().map(platform::restart).toList());
        settle();
    }

    private void cutOff(List<Instance> chosen) {
        note("cut off", chosen);
        platform.cutOff(chosen, true);
        pause();
        platform.running.stream().filter(withGroup::contains).forEach(this::write);
        platform.cutOff(chosen, false);
        settle();
    }

    /** An instance that stops without the store cannot give it anything. */
    private void settle() {
        platform.await(
                "all read the store",
                () -> platform.running.stream()
                        .allMatch(each -> answer(each.coordination.kv().status()) != null));
    }

    private void perhapsRun(List<Instance> instances) {
        instances.stream().filter(each -> random.nextBoolean()).forEach(this::run);
    }

    void run(Instance at) {
        if (withGroup.add(at)) {
            note("run", List.of(at));
            at.coordination.run(Memo.REPLICATED);
        }
    }

    /** Reads first, since a write would hide that the one before it is lost. */
    void write(Instance at) {
        if (reads(at) && answer(at.coordination.ask(Memo.REPLICATED).apply("" + ++written)) != null) {
            acknowledged = written;
        }
    }

    boolean reads(Instance at) {
        String last = answer(at.coordination.ask(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE));
        if (last != null) {
            assertThat(last.isEmpty() ? 0 : Integer.parseInt(last))
                    .as("the last write at " + at.name())
                    .isBetween(acknowledged, written);
        }
        return last != null;
    }

    <T> @Nullable T answer(CompletionStage<T> call) {
        return platform.await(call.exceptionally(failure -> null));
    }

    void pause() {
        int millis = PAUSES_MILLIS[random.nextInt(PAUSES_MILLIS.length)];
        story.add(millis + " ms");
        platform.pass(Duration.ofMillis(millis));
    }

    /** Returns one running instance or more. */
    private List<Instance> some() {
        List<Instance> left = new ArrayList<>(platform.running);
        List<Instance> chosen = new ArrayList<>();
        do {
            chosen.add(left.remove(random.nextInt(left.size())));
        } while (!left.isEmpty() && random.nextBoolean());
        return chosen;
    }

    void note(String what, List<Instance> instances) {
        story.add(what + " " + instances.stream().map(each -> each.number).toList());
    }
}
