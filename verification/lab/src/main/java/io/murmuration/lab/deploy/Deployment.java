package io.murmuration.lab.deploy;

import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.life.NodeLife;
import io.murmuration.lab.raft.VirtualDisk;
import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.PlannedCluster;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Timeline;
import io.murmuration.lab.simulation.Violation;
import io.murmuration.membership.member.Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Plays a {@link DeployPlan}: starts and stops pods like an orchestrator, and injects faults. */
final class Deployment extends PlannedCluster<DeployPlan> {

    private static final long MILLI = DeployPlan.MILLI;
    private static final long SECOND = DeployPlan.SECOND;
    private static final long PATIENCE = 180 * SECOND;
    private static final int WRITERS = 2;
    private static final int MAX_INSTANCES = 8;

    /** The writers and the lockers have the first places on the network. */
    static final int CLIENTS = 4;

    final Judge judge = new Judge(this);
    final MemoryArbiter arbiter = new MemoryArbiter(judge::recorded, this::nowNanos);

    /** The folder under the mount point. An instance uses it while the volume is away. */
    final MemoryArbiter mountPoint = new MemoryArbiter(judge::recordedAstray, this::nowNanos);

    final Troubles troubles = new Troubles(this);
    final List<Locker> lockers = new ArrayList<>();

    private final SplittableRandom random = simulation().random("deployment");
    private final List<Writer> writers = new ArrayList<>();
    private final List<Pod> pods = new ArrayList<>();
    private final Map<String, Pod> byName = new HashMap<>();
    private final Map<String, Pod> byEndpoint = new HashMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private int starting;
    private long stepNanos;
    private @Nullable Pod unheard;
    private @Nullable Violation broken;

    Deployment(DeployPlan plan, Timeline timeline) {
        super(plan, timeline);
        for (int i = 0; i < WRITERS; i++) {
            writers.add(new Writer(this, i));
        }
        for (int i = WRITERS; i < CLIENTS && plan.hasArbiter(); i++) {
            lockers.add(new Locker(this, i));
        }
    }

    @Override
    protected void run() {
        try {
            tally().add(Count.LASTING_RUNS, plan().isTransient() ? 0 : 1);
            tally().add(Count.LEASED_RUNS, plan().hasLease() ? 1 : 0);
            writers.forEach(Writer::work);
            lockers.forEach(Locker::work);
            for (Fault<Action> action : plan().faults()) {
                if (action.kind().needsArbiter() && !plan().hasArbiter()) {
                    note("deployment", "has no arbiter for " + action.kind());
                } else if (action.kind().isFault()) {
                    troubles.arm(action);
                } else if (!step(action)) {
                    return;
                }
            }
            settle();
            if (plan().has(DeployPlan.Feature.REPLACED_IN_PAUSE)) {
                replaceInPause();
            } else if (plan().has(DeployPlan.Feature.LAST_UNHEARD)) {
                stopBesideUnheard();
            } else if (plan().has(DeployPlan.Feature.JOINED_TOO_LATE)) {
                joinTooLate();
            } else if (plan().has(DeployPlan.Feature.STOPPED_IN_OUTAGE)) {
                stopInOutage();
            } else if (plan().has(DeployPlan.Feature.RESTORED)) {
                restore();
            } else if (plan().has(DeployPlan.Feature.UNMOUNTED)) {
                unmount();
            }
        } finally {
            tally().add(Tally.Common.EVENTS, simulation().events());
        }
    }

    /** Returns false if the run is over, because lasting nodes have lost their majority. */
    private boolean step(Fault<Action> step) {
        stepNanos = nowNanos();
        note("deployment", pods.isEmpty() ? "begins" : step.kind().name());
        if (pods.isEmpty()) {
            start(plan().instances());
        } else {
            tally().add(step.kind());
            change(step);
        }
        awaitReady();
        troubles.strikeAll();
        simulation().runUntil(nowNanos() + step.atNanos());
        return repair();
    }

    private void change(Fault<Action> step) {
        List<Pod> old = staying();
        int size = old.size() + starting;
        boolean patient = step.isOfLeader();
        switch (step.kind()) {
            case SURGE -> {
                for (Pod pod : old) {
                    if (pod.exists() && !isLost()) {
                        start(1);
                        awaitReady();
                        retire(List.of(pod), patient);
                    }
                }
            }
            case ONE_DOWN -> {
                for (Pod pod : old) {
                    if (pod.exists() && !isLost()) {
                        retire(List.of(pod), patient);
                        start(1);
                        awaitReady();
                    }
                }
            }
            case BLUE_GREEN -> {
                start(size);
                awaitReady();
                retire(old, patient);
            }
            case SCALE -> {
                int most = plan().has(DeployPlan.Feature.SHRINKS) ? 2 : MAX_INSTANCES;
                scale(1 + (int) (step.strength() * step.strength() * most));
            }
            case RECREATE -> recreate(patient);
            case RETURN -> crashAndReturn(step);
            default -> lose(step);
        }
    }

    private void replaceInPause() {
        List<Pod> old = staying();
        long cluster = old.get(0).known;
        troubles.setArbiterAway(true);
        simulation().runUntil(nowNanos() + plan().lease().toNanos() + random.nextLong(10 * SECOND));
        for (List<Pod> batch :
                random.nextBoolean() ? List.of(old) : old.stream().map(List::of).toList()) {
            start(batch.size());
            simulation().runUntil(nowNanos() + SECOND + random.nextLong(3 * SECOND));
            retire(batch, true);
        }
        troubles.setArbiterAway(false);
        Invariant.HANDED_OVER.require(judge.lives(cluster), () -> "the store has ended with " + old);
        settle();
    }

    private void stopBesideUnheard() {
        List<Pod> old = staying();
        Pod last = old.remove(random.nextInt(old.size()));
        long cluster = last.known;
        unheard = last;
        simulation().runUntil(nowNanos() + 10 * SECOND + random.nextLong(15 * SECOND));
        old.forEach(this::stop);
        simulation().runUntil(nowNanos() + 30 * SECOND);
        Invariant.GRACE.require(old.stream().noneMatch(Pod::exists), () -> old + " wait for " + last);
        Invariant.HANDED_OVER.require(judge.lives(cluster), () -> "the store has ended beside " + last);
        unheard = null;
        settle();
    }

    /** T-7. Once the seeds list only new instances, those need no person. */
    private void joinTooLate() {
        List<Pod> old = staying();
        old.stream().filter(pod -> pod.node != null && pod.node.replica != null).forEach(this::remove);
        start(1 + random.nextInt(3));
        simulation().runUntil(nowNanos() + SECOND + random.nextLong(15 * SECOND));
        retire(old, true);
        await(this::isReady, () -> staying() + " wait for a cluster that has never answered them");
        settle();
    }

    private void stopInOutage() {
        List<Pod> voters =
                new ArrayList<>(staying().stream().filter(judge::isVoter).toList());
        voters.remove(random.nextInt(voters.size()));
        voters.forEach(this::remove);
        simulation().runUntil(nowNanos() + SECOND);
        if (plan().has(DeployPlan.Feature.UNMOUNTED)) {
            note("arbiter", "is unmounted");
            troubles.unmount(_ -> true);
            staying().forEach(this::stop);
            simulation().runUntil(nowNanos() + random.nextLong(20 * SECOND));
            note("arbiter", "is mounted");
            troubles.unmount(_ -> false);
        }
        recreate(true);
        await(this::isReady, () -> staying() + " do not continue from the last backups");
        settle();
    }

    private void restore() {
        simulation().runUntil(nowNanos() + 12 * SECOND);
        Saved chosen =
                Objects.requireNonNull(Objects.requireNonNull(arbiter.record).backup());
        byte[] backup = arbiter.bytesOf(chosen.file());
        simulation().runUntil(nowNanos() + 3 * SECOND + random.nextLong(40 * SECOND));
        List<Pod> old = staying();
        if (random.nextBoolean()) {
            retire(old, true);
        } else {
            old.forEach(this::kill);
        }
        simulation().runUntil(nowNanos() + SECOND);
        note("deployment", "restores " + chosen.file());
        judge.restores(arbiter.backups.revisionOf(chosen));
        Pod first = newPod();
        long cluster = random.nextLong(1, Long.MAX_VALUE);
        PodFiles.restore(this, first, cluster, backup, arbiter.backups.timeOf(chosen));
        launch(first);
        await(() -> Objects.requireNonNull(arbiter.record).cluster() == cluster, () -> first + " does not claim");
        simulation().runUntil(nowNanos() + random.nextLong(5 * SECOND));
        switch (random.nextInt(4)) {
            case 0 -> stop(first);
            case 1 -> note("deployment", "keeps " + first);
            default -> remove(first);
        }
        // The former instances return with their files.
        old.stream().filter(Pod::exists).forEach(this::launch);
        start(1);
        after(60 * SECOND, () -> importIfAwaited(backup));
        settle();
    }

    /** Without a lease, a newcomer cannot know of the record, so none starts. */
    private void unmount() {
        boolean isEmpty = random.nextBoolean();
        boolean isCopy = !isEmpty && random.nextBoolean();
        boolean isClaimed = isCopy && random.nextInt(3) == 0;
        if (!isEmpty) {
            leaveOtherStore(isCopy, isClaimed);
        }
        List<Pod> old = staying();
        int spared = random.nextInt(6);
        note("arbiter", "is unmounted, and uncovers " + (isEmpty ? "nothing" : "another store"));
        troubles.unmount(place -> place % 3 != spared);
        simulation().runUntil(nowNanos() + random.nextLong(50 * SECOND));
        int step = random.nextInt(3);
        if (step == 0) {
            old.forEach(this::stop);
        } else if (step == 1 && plan().hasLease()) {
            for (Pod pod : old) {
                start(1);
                simulation().runUntil(nowNanos() + 2 * SECOND + random.nextLong(10 * SECOND));
                retire(List.of(pod), true);
            }
        }
        if (step != 0 && isEmpty && random.nextBoolean()) {
            // Beside another store, a restart would wait for a person.
            staying().forEach(this::kill);
            staying().forEach(this::launch);
        }
        // The last voter waits with an open log for three fifths of its grace, and then tries on.
        long most = step == 0 ? plan().graceNanos() * 7 / 10 : 50 * SECOND;
        simulation().runUntil(nowNanos() + random.nextLong(most));
        note("arbiter", "is mounted");
        troubles.unmount(_ -> false);
        if (step == 0) {
            recreate(true);
        }
        awaitReady();
        settle();
    }

    /**
     * Another deployment runs under the mount point, perhaps on a copy of this store, and ends.
     *
     * @param isClaimed whether the copy names the cluster that goes on here
     */
    private void leaveOtherStore(boolean isCopy, boolean isClaimed) {
        Deployment other = new Deployment(DeployPlan.single(random.nextLong(Long.MAX_VALUE)), Timeline.NONE);
        if (isClaimed) {
            note("arbiter", "is copied while its cluster runs");
            other.arbiter.copy(arbiter);
            simulation().runUntil(nowNanos() + 20 * SECOND);
        } else if (isCopy) {
            int size = staying().size();
            retire(staying(), true);
            other.arbiter.copy(arbiter);
            start(size);
            awaitReady();
            if (random.nextBoolean()) {
                recreate(true);
            }
            settle();
        }
        for (int runs = 1 + random.nextInt(2); runs > 0; runs--) {
            other.start(1);
            other.awaitReady();
            other.retire(other.staying(), true);
        }
        mountPoint.copy(other.arbiter);
    }

    /** Follows the advice of instances that find nothing of a restored cluster. */
    private void importIfAwaited(byte[] backup) {
        if (Objects.requireNonNull(arbiter.record).sourceMillis() != 0) {
            note("deployment", "imports the restored backup");
            arbiter.importBackup(backup);
        }
    }

    private void scale(int wanted) {
        List<Pod> old = staying();
        start(wanted - old.size() - starting);
        while (old.size() > wanted) {
            stop(old.remove(random.nextInt(old.size())));
        }
    }

    private void lose(Fault<Action> step) {
        if (step.kind() == Action.LOSE_ONE_OF_TWO) {
            scale(2);
            awaitReady();
        }
        // Meanwhile there are writes after the last backup, and holders.
        simulation().runUntil(nowNanos() + random.nextLong(12 * SECOND));
        List<Pod> victims = staying();
        if (step.kind() != Action.LOSE_ALL) {
            victims.removeIf(pod -> !judge.isVoter(pod));
            int lost = step.kind() == Action.LOSE_MAJORITY ? victims.size() / 2 + 1 : 1;
            while (victims.size() > lost) {
                victims.remove(random.nextInt(victims.size()));
            }
        }
        troubles.lose(victims, step);
        if (random.nextInt(4) == 0) {
            // A person does not wait for the cluster, and may be wrong about it.
            after(random.nextLong(40 * SECOND), this::recover);
        }
        simulation().runUntil(nowNanos() + 3 * SECOND);
    }

    /** T-8 and T-9. The platform takes the crashed instances for lost, unless they return soon. */
    private void crashAndReturn(Fault<Action> step) {
        await(
                () -> isLost() || (!troubles.areUnderWay() && unsettled().isEmpty()),
                () -> "faults or instances do not end");
        if (isLost() || plan().hasArbiter() || !plan().isTransient()) {
            return;
        }
        List<Pod> old = staying();
        long former = old.get(0).known;
        note("deployment", "crashes " + old);
        old.forEach(this::kill);
        if (step.strength() < 0.25) {
            troubles.bringBack(old, 0);
            return;
        }
        judge.givenUp(former);
        old.forEach(pod -> pod.unlistedNanos = nowNanos());
        start(Math.max(old.size(), plan().expect()));
        awaitReady();
        // The rules trust the seeds, so even a late list has to show the successors.
        simulation().runUntil(nowNanos() + 3 * SECOND);
        troubles.bringBack(old, step.isOfLeader() ? 0 : 3 * step.lengthNanos());
        await(() -> !judge.lingerIn(former, old) && !troubles.areUnderWay(), () -> old + " do not give way");
        tally().add(Count.RETURNS_TO_SUCCESSORS);
        retire(old, true);
    }

    private void recover() {
        if (!nodes.isEmpty()) {
            Node asked = nodes.get(random.nextInt(nodes.size()));
            asked.run(asked::recover);
        }
    }

    /** If the former cluster goes on after a recovery, the person replaces that instance. */
    void recovered(Pod pod) {
        after(90 * SECOND, () -> {
            if (pod.stays() && GenerationNote.isRestored(pod.note)) {
                remove(pod);
                start(1);
            }
        });
    }

    /** Stops pods. One that has crashed meanwhile was replaced, and its replacement stays. */
    private void retire(List<Pod> old, boolean patient) {
        old.forEach(this::stop);
        if (patient) {
            await(() -> old.stream().noneMatch(Pod::exists), () -> old + " do not end");
        }
    }

    private void recreate(boolean patient) {
        await(() -> starting == 0, () -> "instances do not start");
        List<Pod> old = staying();
        retire(old, patient);
        simulation().runUntil(nowNanos() + random.nextLong(500 * MILLI));
        start(Math.min(MAX_INSTANCES, Math.max(old.size(), plan().expect())));
    }

    private boolean hasCluster() {
        return pods.stream().anyMatch(pod -> pod.exists() && pod.known != 0 && judge.lives(pod.known));
    }

    /**
     * Returns whether an instance waits for a cluster that faults have ended. The judge has checked
     * that no orderly stop did.
     */
    private boolean isLost() {
        if (plan().hasArbiter()) {
            return !plan().hasLease() && staying().stream().anyMatch(pod -> judge.needsPerson(pod.known));
        }
        for (Pod pod : pods) {
            if (pod.stays() && pod.known != 0 && !judge.lives(pod.known)) {
                if (!judge.hasEnded(pod.known) || troubles.wereSince(stepNanos)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Recovers a cluster that is lost, or replaces all its instances, as its operator would. */
    private boolean repair() {
        while (isLost()) {
            note("deployment", "has lost its majority");
            tally().add(Count.MAJORITIES_LOST);
            if (!plan().isTransient()) {
                return false;
            }
            await(() -> !troubles.areUnderWay() && !isAnyStopping(), () -> "faults or instances do not end");
            stepNanos = nowNanos();
            for (int tries = plan().hasArbiter() && random.nextBoolean() ? 5 : 0; tries > 0 && isLost(); tries--) {
                recover();
                simulation().runUntil(nowNanos() + 8 * SECOND);
            }
            if (isLost() || !plan().hasArbiter()) {
                recreate(true);
            }
            awaitReady();
        }
        return true;
    }

    private void awaitReady() {
        await(() -> isLost() || isReady(), () -> staying() + " do not get ready");
        // The orchestrator probes from time to time.
        simulation().runUntil(nowNanos() + 100 * MILLI + random.nextLong(200 * MILLI));
    }

    private boolean isReady() {
        List<Pod> staying = staying();
        if (staying.size() + starting < plan().expect() && (!hasCluster() || judge.isForming())) {
            // Too few instances are left to found a cluster.
            start(1);
        }
        return starting == 0 && staying.stream().allMatch(Pod::isReady);
    }

    /** Lets the faults end. Then the cluster must be complete, and have all that it owes. */
    private void settle() {
        troubles.disarm();
        if (pods.isEmpty()) {
            start(plan().instances());
        }
        await(() -> !troubles.areUnderWay(), () -> "faults do not end");
        do {
            if (!repair()) {
                return;
            }
            await(() -> isLost() || unsettled().isEmpty(), this::unsettled);
        } while (isLost());
        long written = tally().get(Count.WRITES);
        await(() -> tally().get(Count.WRITES) > written, () -> "no write succeeds");
        long since = nowNanos();
        writers.get(0).read(() -> {});
        await(() -> judge.hasReadSince(since), () -> "no read succeeds");
        long locks = tally().get(Count.LOCKS);
        await(
                () -> lockers.isEmpty()
                        || tally().get(Count.LOCKS) > locks
                        || lockers.stream().anyMatch(each -> each.holds() && judge.isAble(each.identity)),
                () -> "nobody gets the lock");
    }

    private String unsettled() {
        boolean calm = isReady() && !isAnyStopping();
        return calm ? judge.unsettled(staying()) : staying() + " do not get ready";
    }

    /** Founds a cluster, scales it up, and returns how many messages its leader sends per write. */
    LongSummaryStatistics messagesOfLeader(int instances, int writes) {
        for (int size : List.of(plan().instances(), instances)) {
            start(size - pods.size());
            await(() -> unsettled().isEmpty(), this::unsettled);
        }
        Writer writer = writers.get(0);
        // The first write finds the leader, and opens a session.
        writer.write(() -> {});
        simulation().runUntil(nowNanos() + 3 * SECOND);
        Node leader = Objects.requireNonNull(leader());
        LongSummaryStatistics messages = new LongSummaryStatistics();
        for (int i = 0; i < writes; i++) {
            long before = leader.sent;
            writer.write(() -> {});
            simulation().runUntil(nowNanos() + 20 * MILLI);
            messages.accept(leader.sent - before);
        }
        return messages;
    }

    private void await(BooleanSupplier condition, Supplier<String> failure) {
        long until = nowNanos() + PATIENCE;
        while (!condition.getAsBoolean()) {
            checkBroken();
            Invariant.PROGRESS.require(nowNanos() < until || troubles.wereSince(nowNanos() - PATIENCE), failure);
            simulation().runUntil(nowNanos() + 100 * MILLI);
        }
    }

    private List<Pod> staying() {
        List<Pod> staying = new ArrayList<>(pods);
        staying.removeIf(pod -> !pod.stays());
        return staying;
    }

    void start(int count) {
        for (int i = 0; i < count; i++) {
            starting++;
            after(random.nextLong(1 + plan().spreadNanos()), () -> {
                starting--;
                launch(newPod());
            });
        }
    }

    private Pod newPod() {
        Pod pod = new Pod(simulation(), CLIENTS + pods.size(), plan());
        pods.add(pod);
        byName.put(pod.name, pod);
        byEndpoint.put(pod.endpoint, pod);
        tally().add(Count.INSTANCES);
        return pod;
    }

    void launch(Pod pod) {
        Node node = new Node(this, pod, random.split());
        pod.node = node;
        nodes.add(node);
        node.start();
    }

    void stop(Pod pod) {
        if (pod.exists() && !pod.stopping) {
            pod.stopping = true;
            pod.heirs = staying().stream().filter(Pod::isReady).toList();
            if (pod.node == null) {
                remove(pod);
            } else {
                pod.node.stop();
            }
        }
    }

    void kill(Pod pod) {
        Node node = pod.node;
        if (node != null) {
            if (node.replica != null) {
                node.replica.disconnect();
            }
            node.running = false;
            nodes.remove(node);
            pod.node = null;
            // The real log keeps all in memory that it has not synced.
            pod.disk.crash(VirtualDisk.Loss.UNSYNCED);
        }
    }

    /** Ends a pod with its disk. */
    void remove(Pod pod) {
        note(pod.name, "is gone");
        kill(pod);
        pod.goneNanos = nowNanos();
    }

    /** A node is in a founding, a claim or a handover. Faults and writes are aimed here. */
    void moment(Node node, Count during) {
        if (random.nextInt(4) == 0 || node.life.state() == NodeLife.State.STOPPED) {
            Writer writer = writers.get(random.nextInt(WRITERS));
            writer.after(0, () -> writer.write(() -> {}));
        }
        troubles.moment(node, during);
    }

    @Nullable
    Node leader() {
        return nodes.stream()
                .filter(node -> node.replica != null && node.replica.pilot.leads())
                .findFirst()
                .orElse(null);
    }

    /** Returns the addresses that the seeds listed at that time. */
    List<Address> seeds(long atNanos) {
        List<Address> listed = new ArrayList<>();
        for (Pod pod : pods) {
            if (pod.startNanos <= atNanos && atNanos < Math.min(pod.goneNanos, pod.unlistedNanos)) {
                listed.add(pod.address);
            }
        }
        return listed;
    }

    List<String> replicaEndpoints() {
        return nodes.stream()
                .filter(node -> node.replica != null)
                .map(node -> node.pod.endpoint)
                .toList();
    }

    boolean isPaused() {
        return plan().has(DeployPlan.Feature.PAUSED) && isAnyStopping();
    }

    boolean lacksGossip(Node node) {
        return node.pod == unheard || (plan().has(DeployPlan.Feature.ISOLATED) && isAnyStopping());
    }

    boolean isAnyStopping() {
        return pods.stream().anyMatch(pod -> pod.exists() && pod.stopping);
    }

    List<Node> nodes() {
        return nodes;
    }

    Pod podAt(String endpoint) {
        return Objects.requireNonNull(byEndpoint.get(endpoint), endpoint);
    }

    Pod podNamed(String name) {
        return Objects.requireNonNull(byName.get(name), name);
    }

    boolean isFounder(Pod pod) {
        return pod.place < CLIENTS + plan().instances();
    }

    long wallMicros() {
        return 1_700_000_000_000_000L + nowNanos() / 1_000;
    }

    void after(long nanos, Runnable work) {
        simulation().at(nowNanos() + nanos, (kind, value) -> work.run(), 0, 0);
    }

    /** Notes a violation within a turn of a replica, which would catch an exception. */
    void broke(Violation violation) {
        broken = broken == null ? violation : broken;
    }

    void checkBroken() {
        if (broken != null) {
            throw broken;
        }
    }
}
