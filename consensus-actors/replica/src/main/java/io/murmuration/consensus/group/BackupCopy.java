package io.murmuration.consensus.group;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.machine.HeapEstimate;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Answers {@link Request.CopyState}. It keeps one copy, for as long as that is read. */
final class BackupCopy {

    private static final int PART_BYTES = 1 << 20;
    private static final long KEPT_NANOS = 5_000_000_000L;
    private static final byte[] NONE = {};

    private final ReplicaContext context;
    private byte[] content = NONE;
    private long index;
    private long term;
    private long version;
    private long readNanos;

    BackupCopy(ReplicaContext context) {
        this.context = context;
    }

    /** Called when a majority has confirmed this leader. */
    void answer(long origin, Request.CopyState request) {
        try {
            if (request.index() == 0 && index != context.state.index()) {
                freeze();
            }
        } catch (IllegalStateException none) {
            context.refuse(
                    origin, request.id(), Refusal.notDone(Reason.UNSUPPORTED, String.valueOf(none.getMessage())));
            return;
        }
        long from = request.index() == 0 ? 0 : request.offset();
        if ((request.index() != 0 && request.index() != index) || from < 0 || from >= content.length) {
            context.refuse(origin, request.id(), Refusal.notDone(Reason.COMPACTED, "that copy is gone: begin again"));
            return;
        }
        int length = (int) Math.min(PART_BYTES, content.length - from);
        ByteBuffer body = ByteBuffer.allocate(3 * Long.BYTES + length)
                .putLong(term)
                .putLong(version)
                .putLong(content.length)
                .put(content, (int) from, length);
        context.respond(origin, new Response.Done(request.id(), index, 0, body.array()));
        readNanos = context.nowNanos();
    }

    /** Frees a copy that nobody reads any more. */
    void tick() {
        if (context.nowNanos() - readNanos > KEPT_NANOS) {
            forget();
        }
    }

    private void freeze() {
        GroupState state = context.state;
        if (state.machine().footprint() != HeapEstimate.UNWATCHED) {
            throw new IllegalStateException("the store may fill the heap, which leaves no room for a copy");
        } else if (!context.isMachineAvailable()) {
            throw new IllegalStateException("the state machine is being restored: retry soon");
        }
        forget();
        List<byte[]> parts = new ArrayList<>();
        state.freeze().writeTo((part, length) -> parts.add(Arrays.copyOf(part, length)));
        ByteBuffer all =
                ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
        parts.forEach(all::put);
        content = all.array();
        index = state.index();
        term = state.term();
        version = state.machine().version();
    }

    private void forget() {
        content = NONE;
        index = 0;
    }
}
