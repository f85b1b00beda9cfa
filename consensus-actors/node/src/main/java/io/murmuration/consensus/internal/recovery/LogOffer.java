package io.murmuration.consensus.internal.recovery;

import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.internal.backup.FormerGroups.Copy;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.internal.backup.ReadLogs.Wanted;
import io.murmuration.consensus.internal.client.GroupClient;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the logs of this node's groups of applications to a node that builds the next cluster,
 * which asks with a {@link LogFetch}. The groups pause meanwhile, so that they acknowledge nothing
 * that the copy lacks. A running store goes into a backup. It is among the logs if that fails, as
 * is a closed one. Only the node's actor uses it.
 *
 * <pre>
 *   request   CopyState for the store: the cluster and 0, the cluster and -1 to get the store
 *             too, or the id of the offer and a part from 1
 *   answer    for 0 and -1: empty while the logs are read, and then 8 id, 4 length, why a log is
 *             unreadable, the store, and a row for each log
 *   store     8 last term   8 last index   8 applied index; all 0 if the node has none
 *   row       1 length, name   8 index   8 term   8 version   8 replica   8 last index   4 parts
 * </pre>
 */
final class LogOffer {

    static final int WITH_STORE = -1;

    private static final Logger LOG = LoggerFactory.getLogger(LogOffer.class);
    private static final int ROW_BYTES = 1 + 5 * Long.BYTES + Integer.BYTES;
    private static final int MOST_OFFERS = 4;
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final long PAUSED_NANOS = Duration.ofSeconds(10).toNanos();

    /** The other node may first wait for a slow one, or copy from it. */
    private static final long KEPT_NANOS = Duration.ofMinutes(5).toNanos();

    /** After this time, the logs that are read no longer wait for the others. */
    private static final long READ_NANOS = Duration.ofSeconds(90).toNanos();

    /** The logs of one cluster. Several nodes may copy them at once. */
    private final class Offer {

        private final long id = ++lastId;
        private final long cluster;
        private final ReadLogs logs = new ReadLogs();

        /** Null if the next request tries the disk. */
        private @Nullable CompletableFuture<String> reading;

        private long beganNanos;
        private boolean withStore;

        Offer(long cluster) {
            this.cluster = cluster;
        }

        /** Returns the answer for 0 and -1. */
        byte[] list(boolean asksForStore) {
            if (reading == null || (asksForStore && !withStore)) {
                withStore |= asksForStore;
                beganNanos = askedNanos;
                logs.store(ReadLogs.StoreEnd.NONE);
                Wanted ofStore = withStore ? Wanted.STATE : isHeld.getAsBoolean() ? Wanted.NOTHING : Wanted.END;
                reading = node.pauseAndReadGroups(cluster, logs, ofStore).toCompletableFuture();
            }
            if (!reading.isDone()) {
                return askedNanos - beganNanos < READ_NANOS ? new byte[0] : rows(id, logs, "a read has not ended");
            }
            String unreadable = reading.join();
            if (!unreadable.isEmpty()) {
                reading = null;
            }
            return rows(id, logs, unreadable);
        }

        /** Returns the parts of the copies, from 1; null beyond them. */
        byte @Nullable [] part(long number) {
            long rest = number - 1;
            for (Copy each : logs.all()) {
                if (rest >= 0 && rest < each.parts().size()) {
                    return each.parts().get((int) rest);
                }
                rest -= each.parts().size();
            }
            return null;
        }
    }

    private final NodeRecovery.Node node;
    private final Replicas replicas;
    private final BooleanSupplier isHeld;

    /** By their clusters. */
    private final Map<Long, Offer> offers = new TreeMap<>();

    private long lastId;
    private long askedNanos;
    private boolean isPaused;
    private boolean isLooking;

    /** @param isHeld whether a person's recovery is under way, for which no lease pauses a group */
    LogOffer(NodeRecovery.Node node, Replicas replicas, BooleanSupplier isHeld) {
        this.node = node;
        this.replicas = replicas;
        this.isHeld = isHeld;
        lastId = replicas.nowNanos();
    }

    Response answer(Request.CopyState request) {
        askedNanos = replicas.nowNanos();
        try {
            byte[] part = request.offset() <= 0
                    ? offerOf(request.index()).list(request.offset() == WITH_STORE)
                    : offers.values().stream()
                            .filter(each -> each.id == request.index())
                            .findAny()
                            .map(each -> each.part(request.offset()))
                            .orElse(null);
            return part == null
                    ? new Response.Failed(request.id(), Outcome.NOT_DONE, Reason.COMPACTED, "it has no such copy", 0)
                    : new Response.Done(request.id(), 0, 0, part);
        } catch (CompletionException | UncheckedIOException failure) {
            dropOffers();
            String why = GroupClient.causeOf(failure).toString();
            LOG.error("the logs of this node cannot be given to the next cluster: reason={}", why);
            return new Response.Failed(request.id(), Outcome.NOT_DONE, Reason.CHANGE_REFUSED, why, 0);
        }
    }

    private void dropOffers() {
        offers.values().forEach(each -> each.logs.clear());
        offers.clear();
    }

    private Offer offerOf(long cluster) {
        if (!isPaused) {
            // The groups have run since these were read.
            dropOffers();
            isPaused = true;
        }
        if (!isLooking) {
            isLooking = true;
            replicas.after(LOOK, this::look);
        }
        if (offers.size() == MOST_OFFERS && !offers.containsKey(cluster)) {
            dropOffers();
        }
        return offers.computeIfAbsent(cluster, Offer::new);
    }

    /** The node has entered a cluster. After a restart, that may still be the offered one. */
    void entered(long cluster) {
        if (!offers.containsKey(cluster)) {
            dropOffers();
            resume();
        }
    }

    /** The node is about to create its log in a cluster, and the copies take disk space. */
    void makeRoomFor(long cluster) {
        if (!offers.containsKey(cluster)) {
            dropOffers();
        }
    }

    private void resume() {
        if (isPaused) {
            isPaused = false;
            node.resumeGroups();
        }
    }

    private void look() {
        long idleNanos = replicas.nowNanos() - askedNanos;
        if (idleNanos >= PAUSED_NANOS && !isHeld.getAsBoolean()) {
            resume();
        }
        isLooking = isPaused || (!offers.isEmpty() && idleNanos < KEPT_NANOS);
        if (isLooking) {
            replicas.after(LOOK, this::look);
        } else {
            dropOffers();
        }
    }

    private static byte[] rows(long id, ReadLogs logs, String unreadable) {
        List<Copy> copies = logs.all();
        ReadLogs.StoreEnd store = logs.store();
        byte[] why = unreadable.getBytes(StandardCharsets.UTF_8);
        ByteBuffer rows = ByteBuffer.allocate(4 * Long.BYTES
                        + Integer.BYTES
                        + why.length
                        + copies.stream()
                                .mapToInt(each -> ROW_BYTES + each.name().length())
                                .sum())
                .putLong(id)
                .putInt(why.length)
                .put(why)
                .putLong(store.log().term())
                .putLong(store.log().index())
                .putLong(store.applied());
        for (Copy each : copies) {
            rows.put((byte) each.name().length())
                    .put(each.name().getBytes(StandardCharsets.US_ASCII))
                    .putLong(each.group().index())
                    .putLong(each.group().term())
                    .putLong(each.group().version())
                    .putLong(each.end().replica())
                    .putLong(each.end().index())
                    .putInt(each.parts().size());
        }
        return rows.array();
    }
}
