package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.store.Store;
import io.murmuration.testkit.history.History;
import io.murmuration.testkit.history.StoreModel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The true history of a run: the effect of each entry, recorded when the first replica applies it.
 * All later observations are compared with it. No process in the run has this knowledge.
 */
final class Oracle {

    /** The effect of an entry. */
    private record Effect(long answer, long state, long revision, long logNanos) {}

    private final StackCluster cluster;
    private final History<StoreModel.Input, TxnResult> history = new History<>(200_000);
    private final TreeMap<Long, Effect> effects = new TreeMap<>();
    private final Map<Bytes, Integer> commands = new HashMap<>();
    private final Map<Integer, Long> doneAt = new LinkedHashMap<>();
    private final Map<Long, Integer> revisionMakers = new TreeMap<>();
    private final Map<Long, StackClient> holders = new HashMap<>();
    private final List<Boolean> refused = new ArrayList<>();
    private final LockOracle locks;
    private final WorkerOracle workers;
    private final QueueOracle queues;
    private final BarrierOracle barriers;
    private final LatchOracle latches;
    private final JobOracle jobs;
    private final ConfigOracle config;
    private final ServicesOracle services;
    private final NumberOracle numbers;
    private final List<RecipeOracle> recipes;

    /** Changes caused by log time before an entry was applied, by its index. */
    private final TreeMap<Long, Effect> timed = new TreeMap<>();

    private long firstLogNanos = Long.MIN_VALUE;

    Oracle(StackCluster cluster) {
        this.cluster = cluster;
        locks = new LockOracle(cluster);
        workers = new WorkerOracle(cluster);
        queues = new QueueOracle(cluster);
        barriers = new BarrierOracle(cluster);
        latches = new LatchOracle(cluster);
        jobs = new JobOracle(cluster);
        config = new ConfigOracle(cluster);
        services = new ServicesOracle(cluster);
        numbers = new NumberOracle(cluster);
        recipes = List.of(queues, barriers, latches, jobs, config, services);
    }

    LockOracle locks() {
        return locks;
    }

    QueueOracle queues() {
        return queues;
    }

    BarrierOracle barriers() {
        return barriers;
    }

    LatchOracle latches() {
        return latches;
    }

    JobOracle jobs() {
        return jobs;
    }

    ConfigOracle config() {
        return config;
    }

    ServicesOracle services() {
        return services;
    }

    NumberOracle numbers() {
        return numbers;
    }

    List<RecipeOracle> recipes() {
        return recipes;
    }

    WorkerOracle workers() {
        return workers;
    }

    History<StoreModel.Input, TxnResult> history() {
        return history;
    }

    /** Returns the operation that made each revision, as an index in the history. */
    Map<Long, Integer> revisionMakers() {
        return revisionMakers;
    }

    long lastApplied() {
        return effects.isEmpty() ? 0 : effects.lastKey();
    }

    long lastRevision() {
        return effects.isEmpty() ? 0 : effects.lastEntry().getValue().revision;
    }

    long commands() {
        return doneAt.size();
    }

    /** Called before a client sends this unique command; returns its index in the history. */
    int sendsCommand(StackClient client, StoreModel.Input input, byte[] command) {
        int id = starts(client, input);
        Integer other = commands.put(Bytes.copyOf(command), id);
        Invariant.SOUND.require(other == null, () -> "the workload has a repeated request: " + input);
        return id;
    }

    /** Called before a client reads; returns the index in the history. */
    int starts(StackClient client, StoreModel.Input input) {
        return history.invoke(client.name(), "store", input, cluster.nowNanos());
    }

    /** Called when a client was told that its request is done. */
    void done(int id, boolean command, TxnResult result) {
        Invariant.TRUE_OUTCOME.require(
                !command || doneAt.containsKey(id),
                () -> "acknowledged but not applied: " + history.operations().get(id));
        history.ok(id, result, cluster.nowNanos());
    }

    /** Called when a client was told that its request is not done and never will be. */
    void notDone(int id, String why) {
        Invariant.TRUE_OUTCOME.require(
                !doneAt.containsKey(id) || wasRefused(id),
                () -> "reported as not done (" + why + ") but applied at index " + doneAt.get(id) + ": "
                        + history.operations().get(id));
        history.fail(id);
        refused(id);
    }

    void unknown(int id) {
        history.unknown(id);
    }

    private void refused(int id) {
        while (refused.size() <= id) {
            refused.add(false);
        }
        refused.set(id, true);
    }

    private boolean wasRefused(int id) {
        Long index = doneAt.get(id);
        return index != null && !revisionMakers.containsValue(id);
    }

    /** Called when a replica has applied a command to its store. */
    void applied(StackNode node, Applied at, byte[] command, byte[] answer, Store store) {
        long revision = store.revision();
        if (!isNew(node, at, Arrays.hashCode(answer), store)) {
            return;
        }
        Changed made = revision > revisionBefore(at.index()) ? changed(store) : null;
        locks.applied(at, command, made);
        numbers.applied(at, command, answer, made);
        recipes.forEach(recipe -> recipe.applied(command, answer, made));
        Integer id = commands.get(Bytes.wrap(command));
        if (id == null) {
            if (made != null) {
                revisionMakers.put(made.revision(), invoke(new StoreModel.ChangeLocks(made.changes(), List.of())));
            }
            return;
        }
        Long before = doneAt.put(id, at.index());
        Invariant.EXACTLY_ONCE.require(
                before == null,
                () -> "applied at index " + before + " and at index " + at.index() + ": "
                        + history.operations().get(id));
        if (made != null) {
            revisionMakers.put(revision, id);
            Invariant.TRUE_OUTCOME.require(
                    id >= refused.size() || !refused.get(id),
                    () -> "reported as not done, then applied at index " + at.index() + ": "
                            + history.operations().get(id));
        }
    }

    /** Called when a replica has ended sessions. */
    void ended(StackNode node, Applied at, long[] sessions, Store store) {
        long revision = store.revision();
        if (!isNew(node, at, Arrays.hashCode(sessions), store)) {
            return;
        }
        List<Long> ids = Arrays.stream(sessions).boxed().toList();
        Changed made = revision > revisionBefore(at.index()) ? changed(store) : null;
        locks.ended(sessions, made);
        recipes.forEach(recipe -> recipe.ended(sessions, made));
        if (made != null && made.changes().stream().anyMatch(Oracle::isOfCommands)) {
            locksMade(made, ids);
        } else if (made != null) {
            revisionMakers.put(revision, invoke(new StoreModel.EndSessions(ids)));
        }
        for (long session : sessions) {
            cluster.tally().add(Count.SESSIONS_ENDED);
            StackClient holder = holders.get(session);
            if (holder != null) {
                holder.sessionEnded(session);
            }
        }
        cluster.note(node.toString(), "ends sessions " + ids + " at " + at.index());
    }

    /** Called when a replica's log time has advanced, before it applies an entry. */
    void elapsed(StackNode node, Applied at, Store store) {
        Effect effect = new Effect(0, store.hash(), store.revision(), at.logNanos());
        long before = revisionBefore(at.index());
        Effect known = timed.putIfAbsent(at.index(), effect);
        Invariant.SAME_STATE.require(
                known == null || known.equals(effect),
                () -> node + " has " + effect + " before index " + at.index() + ", another replica had " + known);
        if (known == null && store.revision() > before) {
            Changed made = changed(store);
            locks.elapsed(at, made);
            recipes.forEach(recipe -> recipe.changed(made));
            locksMade(made, List.of());
        }
    }

    private void locksMade(Changed made, List<Long> ended) {
        List<Change> changes =
                made.changes().stream().filter(Oracle::isOfCommands).toList();
        revisionMakers.put(made.revision(), invoke(new StoreModel.ChangeLocks(changes, ended)));
    }

    private int invoke(StoreModel.Input input) {
        return history.invoke("log", "store", input, cluster.nowNanos());
    }

    private static boolean isOfCommands(Change change) {
        return StoreModel.isOfCommands(change.entry().key());
    }

    /** Returns the changes of the newest revision. */
    private static Changed changed(Store store) {
        List<Changed> newest = new ArrayList<>();
        store.read(store.revision(), 1, (revision, changes) -> newest.add(new Changed(revision, changes)));
        return newest.get(0);
    }

    private long revisionBefore(long index) {
        Map.Entry<Long, Effect> before = effects.lowerEntry(index);
        Map.Entry<Long, Effect> time = timed.floorEntry(index);
        return Math.max(before == null ? 0 : before.getValue().revision, time == null ? 0 : time.getValue().revision);
    }

    /** Records or compares the effect of an entry; returns whether it is new. */
    private boolean isNew(StackNode node, Applied at, long answer, Store store) {
        Effect effect = new Effect(answer, store.hash(), store.revision(), at.logNanos());
        Effect known = effects.putIfAbsent(at.index(), effect);
        Invariant.SAME_STATE.require(
                known == null || known.equals(effect),
                () -> node + " has " + effect + " at index " + at.index() + ", another replica had " + known);
        if (known != null) {
            return false;
        }
        Invariant.SAME_STATE.require(
                at.index() == effects.lastKey(),
                () -> node + " applies index " + at.index() + " after " + effects.lastKey());
        checkTime(node, at);
        return true;
    }

    private void checkTime(StackNode node, Applied at) {
        Map.Entry<Long, Effect> before = effects.lowerEntry(at.index());
        if (firstLogNanos == Long.MIN_VALUE) {
            firstLogNanos = at.logNanos();
        }
        long elapsed = (long) (cluster.nowNanos() * (1 + cluster.plan().driftRatio()));
        Invariant.LOG_TIME.require(
                before == null || at.logNanos() >= before.getValue().logNanos,
                () -> node + " applies " + at + " after " + before);
        Invariant.LOG_TIME.require(
                at.logNanos() - firstLogNanos <= elapsed,
                () -> node + " applies " + at + ", " + elapsed + " ns after the start at " + firstLogNanos);
    }

    /** Registers the holder of a session, who must learn of its end in time. */
    void holds(long session, StackClient client) {
        holders.put(session, client);
    }
}
