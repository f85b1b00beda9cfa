package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.Reserve;

/** Acquires a lock or a leadership, or joins its queue. */
public record AcquireCommand(Acquire request, int sizeBytes, LockTable locks) implements StoreCommand {

    /** Bytes of a request in its queue, in addition to those of any key. */
    public static final long REQUEST_BYTES = 768;

    /** Bytes of the key and value of a request in addition to the bytes of its command. */
    private static final long ENTRY_BYTES = 64;

    /** Bytes that the key and value of a request in a tree may have beyond those of another. */
    private static final long PLACE_BYTES = 32;

    /** Bytes of a request in {@link TreeIndex}, and those for each part of its path. */
    private static final long TREE_BYTES = 768;

    private static final long INTENT_BYTES = 96;

    /** Returns the bytes that a key of locks or elections takes in addition to those of any key. */
    public static long requestBytes(Bytes key) {
        LockKey inTree = LockKey.isOfTree(key) ? LockKey.of(key) : null;
        return REQUEST_BYTES + (inTree == null ? 0 : treeBytes(inTree.name()));
    }

    private static long treeBytes(String path) {
        return TREE_BYTES + INTENT_BYTES * LockValidation.depthOf(path);
    }

    public AcquireCommand(Input in, LockTable locks) {
        this(LockMessages.readAcquire(in), in.size(), locks);
    }

    @Override
    public int level() {
        return request.space() == LockSpace.TREES ? FeatureLevel.TREE_LOCKS : FeatureLevel.LOCKS;
    }

    @Override
    public RequiredRights needs() {
        RequiredRights needs = new RequiredRights("acquire").session(request.session());
        for (String name : request.names()) {
            // A lock on a tree keeps others from all paths below it.
            needs.write(
                    request.space() == LockSpace.TREES
                            ? KeyRange.prefix(LockSpace.LOCKS.queue(LockSpace.TREES.listed(name)))
                            : LockKey.requests(request.space(), name));
        }
        return needs;
    }

    @Override
    public Growth growth(boolean overfull) {
        long each = Growth.ofKey(ENTRY_BYTES, sizeBytes, true) + REQUEST_BYTES;
        if (request.space() == LockSpace.TREES) {
            each += PLACE_BYTES + treeBytes(request.names().get(0));
        }
        return Growth.of(
                request.names().size() * each,
                request.space() == LockSpace.ELECTIONS ? Reserve.ELECTIONS : Reserve.LOCKS);
    }

    @Override
    public void apply(Applied at, Output answer) {
        LockMessages.write(locks.acquire(at, request), answer);
    }
}
