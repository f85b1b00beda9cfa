package io.murmuration.lab.deploy;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.store.StoreCodec;

/**
 * A client outside of the instances. It writes new keys, takes their revisions as tokens, and reads
 * all keys. It turns to any replica that it reaches, of whichever cluster.
 */
final class Writer extends Host {

    private static final long DEADLINE = 2 * DeployPlan.SECOND;
    private static final byte[] ALL = StoreCodec.encode(Op.Range.of(KeyRange.prefix(Bytes.of("w"))));

    private final Calls calls = new Calls(this);

    Writer(Deployment world, int place) {
        super(world, place, world.simulation().random("writer/" + place));
    }

    /** Writes and reads for as long as it runs. */
    void work() {
        Runnable again = () -> after(random.nextLong(DeployPlan.SECOND), this::work);
        if (random.nextInt(6) == 0) {
            read(again);
        } else {
            write(again);
        }
    }

    void write(Runnable then) {
        calls.endpoints(world.replicaEndpoints());
        Judge.Write write = world.judge.begins();
        calls.write(StoreCodec.encode(Txn.of(Op.put(write.key(), Bytes.of("v")))), DEADLINE, response -> {
            if (response instanceof Response.Done done) {
                long revision = StoreCodec.decodeTxnResult(done.body()).revision();
                world.judge.acknowledged(write, calls.answeredBy, revision);
            }
            then.run();
        });
    }

    void read(Runnable then) {
        calls.endpoints(world.replicaEndpoints());
        long began = world.nowNanos();
        calls.read(ALL, DEADLINE, response -> {
            if (response instanceof Response.Done done) {
                world.judge.read(
                        calls.answeredBy,
                        began,
                        StoreCodec.decodeRange(done.body()).entries());
            }
            then.run();
        });
    }

    @Override
    public String toString() {
        return "writer" + place;
    }
}
