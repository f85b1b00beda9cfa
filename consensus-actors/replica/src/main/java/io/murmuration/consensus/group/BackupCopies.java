package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.machine.HeapEstimate;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Answers {@link Request.CopyState}. It keeps each copy for as long as that is read. */
final class BackupCopies {

    private static final int PART_BYTES = 1 << 20;
    private static final int MOST_COPIES = 3;
    private static final long KEPT_NANOS = 5_000_000_000L;

    private static final class Copy {
        final long index;
        final long term;
        final long version;
        final byte[] content;
        int readers;
        long readNanos;

        Copy(GroupState state) {
            index = state.index();
            term = state.term();
            version = state.machine().version();
            List<byte[]> parts = GroupImage.parts(state.freeze());
            ByteBuffer all = ByteBuffer.allocate(
                    parts.stream().mapToInt(part -> part.length).sum());
            parts.forEach(all::put);
            content = all.array();
        }
    }

    private final ReplicaContext context;

    /** By their index. */
    private final TreeMap<Long, Copy> copies = new TreeMap<>();

    BackupCopies(ReplicaContext context) {
        this.context = context;
    }

    /** Called when a majority has confirmed this leader. */
    void answer(long origin, Request.CopyState request) {
        Refusal refusal = request.index() == 0 ? begin() : null;
        Copy copy = copies.get(request.index() == 0 ? context.state.index() : request.index());
        long from = request.index() == 0 ? 0 : request.offset();
        if (refusal != null || copy == null || from < 0 || from >= copy.content.length) {
            context.refuse(
                    origin,
                    request.id(),
                    refusal != null ? refusal : Refusal.notDone(Reason.COMPACTED, "that copy is gone: begin again"));
            return;
        }
        int length = (int) Math.min(PART_BYTES, copy.content.length - from);
        ByteBuffer body = ByteBuffer.allocate(3 * Long.BYTES + length)
                .putLong(copy.term)
                .putLong(copy.version)
                .putLong(copy.content.length)
                .put(copy.content, (int) from, length);
        context.respond(origin, new Response.Done(request.id(), copy.index, 0, body.array()));
        copy.readNanos = context.nowNanos();
        if (from + length == copy.content.length && --copy.readers <= 0) {
            copies.remove(copy.index);
        }
    }

    /** Adds a reader to the copy of the present state. Returns null unless that fails. */
    @SuppressWarnings("ReferenceEquality") // UNWATCHED is a marker.
    private @Nullable Refusal begin() {
        GroupState state = context.state;
        if (state.machine().footprint() != HeapEstimate.UNWATCHED) {
            return Refusal.notDone(Reason.UNSUPPORTED, "the store may fill the heap, which leaves no room for a copy");
        } else if (!copies.containsKey(state.index())
                && (copies.size() >= MOST_COPIES || !context.isMachineAvailable())) {
            return Refusal.OVERLOADED;
        }
        try {
            copies.computeIfAbsent(state.index(), index -> new Copy(state)).readers++;
            return null;
        } catch (IllegalStateException noSnapshot) {
            return Refusal.notDone(Reason.UNSUPPORTED, String.valueOf(noSnapshot.getMessage()));
        }
    }

    /** Frees the copies whose readers have gone. */
    void tick() {
        if (!copies.isEmpty()) {
            copies.values().removeIf(copy -> context.nowNanos() - copy.readNanos > KEPT_NANOS);
        }
    }
}
