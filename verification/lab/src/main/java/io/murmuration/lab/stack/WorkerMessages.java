package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.QueueView;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.consensus.worker.ProxyBuffer;
import io.murmuration.consensus.worker.WorkerLocation;

/**
 * The worker's proxy on a client between two restarts: runs the product's {@link ProxyBuffer} and
 * {@link WorkerLocation}. It follows the queue of the worker's election to find the node where the
 * worker runs.
 */
final class WorkerMessages implements WorkerLocation.Listener {

    private static final long PAUSE_NANOS = 200 * StackPlan.MILLI;
    private static final KeyRange QUEUE = KeyRange.prefix(
            LockKey.queue(LockSpace.ELECTIONS, WorkerWorkload.ELECTION).concat(Bytes.of("#")));

    private final StackCluster cluster;
    private final ClientWorkload clientWorkload;
    private final ProxyBuffer<WorkerMessage, String> proxy;
    private final WorkerLocation workerLocation;
    private final QueueView queue = new QueueView();

    WorkerMessages(StackCluster cluster, ClientWorkload clientWorkload, int buffer) {
        this.cluster = cluster;
        this.clientWorkload = clientWorkload;
        proxy = new ProxyBuffer<>(buffer);
        workerLocation = new WorkerLocation(clientWorkload.clientName(), this);
    }

    private StackClient client() {
        return clientWorkload.client();
    }

    /** Sends a message through this node's proxy. */
    void send(WorkerMessage workerMessage) {
        long before = proxy.dropped();
        String place = proxy.route(workerMessage);
        if (place != null) {
            transmit(workerMessage, place);
        } else if (proxy.dropped() > before) {
            cluster.tally().add(Count.LETTERS_DROPPED);
        }
    }

    private void transmit(WorkerMessage workerMessage, String place) {
        StackClient there = cluster.clientNamed(place);
        if (there == null) {
            cluster.tally().add(Count.LETTERS_LOST);
        } else if (there == client()) {
            client().later(0, () -> clientWorkload.workers().arrives(workerMessage));
        } else {
            int life = there.life();
            cluster.network().sendToClient(client(), there, () -> {
                if (there.life() == life) {
                    there.later(0, () -> there.clientWorkload().workers().arrives(workerMessage));
                }
            });
        }
    }

    @Override
    public void at(LockEntry holder) {
        located(holder.token(), holder.value().utf8());
    }

    @Override
    public void nowhere(long token) {
        proxy.gone(token);
    }

    /** Called when the worker is known to run at {@code place}. */
    void located(long token, String place) {
        proxy.located(token, place).forEach(workerMessage -> transmit(workerMessage, place));
    }

    /** Reads the queue of the election, then follows it. */
    void follow() {
        byte[] question = StoreCodec.encode(new Op.Range(QUEUE, 0, 0, false, false, false));
        clientWorkload.lockRequests().query(question, new LockRequests.Reply() {
            @Override
            public void done(byte[] body) {
                RangeResult whole = StoreCodec.decodeRange(body);
                queue.read(whole.entries());
                workerLocation.look(queue.entries());
                WatchSpec spec = WatchSpec.of(QUEUE).from(whole.revision() + 1);
                client().later(0, () -> clientWorkload.lockRequests().watch(spec, WorkerMessages.this::onEvent));
            }

            @Override
            public void failed(CoordinationException why) {
                client().later(PAUSE_NANOS, WorkerMessages.this::follow);
            }
        });
    }

    private void onEvent(WatchEvent event) {
        if (event instanceof WatchEvent.Changed changed) {
            queue.changed(changed);
            workerLocation.look(queue.entries());
        } else if (event instanceof WatchEvent.Compacted || event instanceof WatchEvent.Ended) {
            client().later(PAUSE_NANOS, this::follow);
        }
    }
}
