package io.murmuration.lab.faults;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.ShardedWorker;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Compare;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in an election, in a singleton and in a sharded worker, and logs their events. All end
 * with the node.
 */
final class ElectionClient implements ElectionListener {

    private static final int SLOTS = 3;

    private static final String ELECTION = "chair";
    private static final String MESSAGE = "do it";
    private static final SingletonWorker<String> SINGLETON =
            SingletonWorker.of("clerk", String.class, token -> Behaviors.empty());
    private static final ShardedWorker<String> SHARDED =
            ShardedWorker.of("desks", String.class, SLOTS, (slot, token) -> Behaviors.empty());

    private final LockEventLog notes;
    private final GuardedWrites writes;
    private final ActorRef<String> singleton;
    private final Shards<String> shards;
    private volatile @Nullable Leadership leading;

    ElectionClient(String name, Coordination coordination, LockEventLog notes) {
        this.notes = notes;
        writes = new GuardedWrites(coordination.kv(), notes);
        coordination.election(ELECTION).campaign(name, this);
        singleton = coordination.singleton(
                SingletonWorker.of(SINGLETON.name(), String.class, token -> work(SINGLETON.guard(token)))
                        .withListener(this::onEvent));
        shards = coordination.sharded(
                ShardedWorker.of(SHARDED.name(), String.class, SLOTS, (slot, token) -> work(SHARDED.guard(slot, token)))
                        .withListener(this::onEvent));
    }

    private static String queue(Compare guard) {
        return guard.range().from().utf8();
    }

    private Behavior<String> work(Compare guard) {
        String queue = queue(guard);
        return Behaviors.receiveMessage(message -> {
            notes.note(LockEvent.What.HANDLES, queue, 0, guard.number(), 0);
            if (ThreadLocalRandom.current().nextInt(8) == 0) {
                writes.write(queue, 0, guard.number());
            }
            return Behaviors.same();
        });
    }

    private void onEvent(WorkerEvent event) {
        if (event instanceof WorkerEvent.Started started) {
            notes.note(LockEvent.What.HOLDS, queue(started.worker(), started.token()), 0, started.token(), 0);
        } else if (event instanceof WorkerEvent.Stopped ended) {
            notes.note(LockEvent.What.LEAVES, queue(ended.worker(), ended.token()), 0, ended.token(), 0);
        }
    }

    private static String queue(String worker, long token) {
        int slot = worker.indexOf('/');
        return queue(
                slot < 0 ? SINGLETON.guard(token) : SHARDED.guard(Integer.parseInt(worker.substring(slot + 1)), token));
    }

    @Override
    public void started(Leadership leadership) {
        notes.note(
                LockEvent.What.HOLDS, queue(leadership.guard()), 0, leadership.epoch(), leadership.validUntilNanos());
        leading = leadership;
    }

    @Override
    public void stopped(String why) {
        Leadership ended = leading;
        if (ended != null) {
            notes.note(LockEvent.What.LEAVES, queue(ended.guard()), 0, ended.epoch(), 0);
            leading = null;
        }
    }

    /** Sends a message to each worker, and writes with the epoch if this client is the leader. */
    void step() {
        singleton.tell(MESSAGE);
        for (int slot = 0; slot < SLOTS; slot++) {
            shards.slot(slot).tell(MESSAGE);
        }
        Leadership now = leading;
        if (now != null && now.isValid()) {
            notes.note(LockEvent.What.COUNTS, queue(now.guard()), 0, now.epoch(), now.validUntilNanos());
            writes.write(queue(now.guard()), 0, now.epoch());
        }
    }
}
