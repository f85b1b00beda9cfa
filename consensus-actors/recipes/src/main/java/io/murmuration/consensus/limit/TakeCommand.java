package io.murmuration.consensus.limit;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.NamedKeys;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.Reserve;

/** Applies a {@link Take}. */
public final class TakeCommand implements StoreCommand {

    private final Take take;
    private final Bytes key;
    private final BucketTable buckets;

    public TakeCommand(Input in, BucketTable buckets) {
        take = Take.read(in);
        key = NamedKeys.LIMIT.key(take.name());
        this.buckets = buckets;
    }

    @Override
    public int level() {
        return FeatureLevel.NUMBERS;
    }

    @Override
    public RequiredRights needs() {
        return new RequiredRights("take permits").write(KeyRange.single(key));
    }

    @Override
    public Growth growth(boolean overfull) {
        // Its place among those that are due takes as much as that of a key in its session.
        return buckets.has(key)
                ? Growth.NONE
                : Growth.of(Growth.ofKey(key.size(), StoredBucket.BYTES, true), Reserve.LIMITS);
    }

    @Override
    public void apply(Applied at, Output answer) {
        Take.Taken taken = buckets.take(key, take, at);
        answer.i4(taken.waitsNanos().size());
        taken.waitsNanos().forEach(answer::i8);
        answer.i8(taken.batch()).i8(Double.doubleToLongBits(taken.missing()));
    }
}
