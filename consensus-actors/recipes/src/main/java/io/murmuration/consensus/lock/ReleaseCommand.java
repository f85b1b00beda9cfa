package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;

/** Releases a lock or a leadership, or leaves its queue. */
public record ReleaseCommand(Release request, LockTable locks) implements StoreCommand {

    public ReleaseCommand(Input in, LockTable locks) {
        this(LockMessages.readRelease(in), locks);
    }

    @Override
    public int level() {
        return request.space() == LockSpace.TREES ? FeatureLevel.TREE_LOCKS : FeatureLevel.LOCKS;
    }

    @Override
    public RequiredRights needs() {
        return new RequiredRights("release").session(request.session());
    }

    @Override
    public Growth growth(boolean overfull) {
        return Growth.NONE;
    }

    @Override
    public void apply(Applied at, Output answer) {
        LockMessages.write(locks.release(at, request), answer);
    }
}
