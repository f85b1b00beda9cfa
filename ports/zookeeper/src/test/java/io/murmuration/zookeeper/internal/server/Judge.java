package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodeRequest;
import io.murmuration.zookeeper.internal.server.SimulatedClient.Answer;
import io.murmuration.zookeeper.internal.server.SimulatedClient.Call;
import io.murmuration.zookeeper.internal.server.SimulatedClient.Watch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks a history. The replicas tell only which write, or which end of a session, has got which
 * zxid. A {@link NaiveTree} repeats these, and every answer and event must agree with it.
 */
final class Judge {
    private static final List<String> FULL = NaiveTree.failure(ZnodeError.NO_ROOM.code(), 0);

    private record Fired(NaiveTree.Event event, long zxid, Map<Watch, Long> watches) {}

    private final TreeMap<Long, ZnodeRequest.Write> writes = new TreeMap<>();
    private final TreeMap<Long, Set<Long>> ends = new TreeMap<>();
    private final Map<Long, Long> endedNanos = new HashMap<>();
    private final Map<Long, Long> trustedNanos = new HashMap<>();
    private final Set<Long> closing = new HashSet<>();
    private final Map<SimulatedSocket, List<Call>> calls = new LinkedHashMap<>();
    private final Map<Call, Answer> answers = new LinkedHashMap<>();
    private final List<Fired> events = new ArrayList<>();
    private final List<RuntimeException> failures = new ArrayList<>();
    private final TreeMap<Long, NaiveTree.Done> trees = new TreeMap<>();
    private long told;

    void written(ZnodeRequest.Write write, long zxid) {
        ZnodeRequest.Write known = writes.putIfAbsent(zxid, write);
        if (known != null && !known.equals(write)) {
            failed(new IllegalStateException("zxid " + zxid + " is that of " + known + " and of " + write));
        }
    }

    void ended(long session, long zxid, long nowNanos) {
        ends.computeIfAbsent(zxid, first -> new HashSet<>()).add(session);
        endedNanos.putIfAbsent(session, nowNanos);
    }

    void failed(RuntimeException failure) {
        failures.add(failure);
    }

    long told() {
        return told;
    }

    void sent(Call call) {
        calls.computeIfAbsent(call.socket(), first -> new ArrayList<>()).add(call);
        if (call.ask().equals(Ask.CLOSE)) {
            closing.add(call.session());
        }
    }

    void answered(Call call, Answer answer) {
        answers.put(call, answer);
        told = Math.max(told, answer.zxid());
    }

    void event(NaiveTree.Event event, long zxid, Map<Watch, Long> watches) {
        events.add(new Fired(event, zxid, watches));
    }

    /** A client that hears nothing more relies on its session until this time. */
    void trusts(long session, long untilNanos) {
        trustedNanos.put(session, untilNanos);
    }

    int countAnswers() {
        return answers.size();
    }

    long countRefusedAsFull() {
        return answers.values().stream()
                .filter(each -> each.results().equals(FULL))
                .count();
    }

    /** Checks all that has happened, and returns the tree that every replica must have. */
    NaiveTree check() {
        assertThat(failures).isEmpty();
        repeat();
        answers.forEach(this::checkAnswer);
        answers.values().forEach(this::checkWatches);
        events.forEach(this::checkEvent);
        checkConnections();
        endedNanos.forEach((session, nanos) -> {
            if (!closing.contains(session)) {
                assertThat(nanos)
                        .as("a session ends when its client relies on it no more")
                        .isGreaterThanOrEqualTo(trustedNanos.getOrDefault(session, 0L));
            }
        });
        return trees.lastEntry().getValue().tree();
    }

    private void repeat() {
        trees.put(0L, new NaiveTree.Done(NaiveTree.planted(), List.of(), List.of()));
        TreeSet<Long> zxids = new TreeSet<>(writes.keySet());
        zxids.addAll(ends.keySet());
        for (long zxid : zxids) {
            NaiveTree tree = at(zxid);
            ZnodeRequest.Write write = writes.get(zxid);
            NaiveTree.Done done = write == null
                    ? tree.without(tree.ephemerals(ends.get(zxid)), zxid)
                    : tree.apply(write.ops(), write.session(), zxid);
            assertThat(done.tree())
                    .as("%s was done, but gives %s", write, done.results())
                    .isNotSameAs(tree);
            trees.put(zxid, done);
        }
    }

    private NaiveTree at(long zxid) {
        return trees.floorEntry(zxid).getValue().tree();
    }

    private static boolean hasChanged(Call call, Answer answer) {
        return !call.ask().ops().isEmpty() && !answer.results().get(0).startsWith("error");
    }

    private void checkAnswer(Call call, Answer answer) {
        Ask ask = call.ask();
        long zxid = answer.zxid();
        long before = hasChanged(call, answer) ? zxid - 1 : zxid;
        assertThat(before)
                .as("%s is not older than what its client was told", ask)
                .isGreaterThanOrEqualTo(answer.seen());
        if (Types.isLogged(ask.type())) {
            assertThat(before)
                    .as("%s follows all that was answered before", ask)
                    .isGreaterThanOrEqualTo(call.told());
        }
        if (ask.isRead()) {
            assertThat(answer.results()).as("%s at %d", ask, zxid).isEqualTo(ask.readFrom(at(zxid)));
        } else if (ask.equals(Ask.CLOSE)) {
            assertThat(ends.get(zxid)).as("the sessions that end at %d", zxid).contains(call.session());
        } else if (!answer.results().equals(FULL) || ask.cannotFail()) {
            NaiveTree.Done done = at(before).apply(ask.ops(), call.session(), zxid);
            assertThat(answer.results()).as("%s at %d", ask, zxid).isEqualTo(done.results());
        }
    }

    private void checkWatches(Answer answer) {
        answer.watches()
                .forEach((watch, since) -> trees.subMap(since, false, answer.zxid(), true)
                        .forEach((zxid, done) -> {
                            if (done.events().stream().anyMatch(watch::isFiredBy)) {
                                throw new AssertionError("an answer shows " + answer.zxid() + " before the event of "
                                        + watch + " at " + zxid);
                            }
                        }));
    }

    /** An event that a client has missed comes without its zxid. */
    private void checkEvent(Fired fired) {
        if (fired.zxid > 0) {
            assertThat(trees.get(fired.zxid).events())
                    .as("the events at %d", fired.zxid)
                    .contains(fired.event);
            assertThat(fired.watches.keySet())
                    .as("a watch for %s", fired.event)
                    .anyMatch(each -> each.isFiredBy(fired.event));
            return;
        }
        fired.watches.forEach((watch, since) -> {
            if (watch.isFiredBy(fired.event)) {
                assertThat(trees.tailMap(since, false).values())
                        .as("a change for %s", watch)
                        .anyMatch(done -> done.events().stream().anyMatch(watch::isFiredBy));
            }
        });
    }

    /** Goes through the connections from the last, to know where the next of a session begins. */
    private void checkConnections() {
        Map<Long, ArrayDeque<Long>> done = new HashMap<>();
        writes.forEach((zxid, write) -> done.computeIfAbsent(write.connection(), first -> new ArrayDeque<>())
                .add(zxid));
        Map<Long, Long> movedAt = new HashMap<>();
        List<List<Call>> all = new ArrayList<>(calls.values());
        Collections.reverse(all);
        for (List<Call> sent : all) {
            Call first = sent.get(0);
            ArrayDeque<Long> zxids = done.getOrDefault(first.socket().number(), new ArrayDeque<>());
            long moved = movedAt.getOrDefault(first.session(), Long.MAX_VALUE);
            assertThat(zxids)
                    .as("writes of a connection whose session moved at %d", moved)
                    .allMatch(zxid -> zxid <= moved);
            checkPrefix(sent, zxids);
            if (answers.containsKey(first)) {
                movedAt.put(first.session(), answers.get(first).zxid());
            }
        }
    }

    private void checkPrefix(List<Call> sent, ArrayDeque<Long> zxids) {
        for (Call call : sent) {
            Answer answer = answers.get(call);
            boolean isNext = !zxids.isEmpty()
                    && writes.get(zxids.peek()).ops().equals(call.ask().ops());
            if (answer != null && hasChanged(call, answer)) {
                assertThat(isNext)
                        .as("%s is the next write of its connection", call.ask())
                        .isTrue();
                assertThat(zxids.remove()).as("the zxid of %s", call.ask()).isEqualTo(answer.zxid());
            } else if (answer == null && isNext) {
                zxids.remove();
            } else if (call.ask().cannotFail()) {
                assertThat(zxids)
                        .as("writes behind %s, which was not done", call.ask())
                        .isEmpty();
            }
        }
        assertThat(zxids)
                .as("writes that were done twice, out of order, or in spite of an error")
                .isEmpty();
    }
}
