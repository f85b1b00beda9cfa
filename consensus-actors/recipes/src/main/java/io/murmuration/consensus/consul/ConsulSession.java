package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import java.nio.ByteBuffer;

/**
 * A session of a client of Consul.
 *
 * @param deletes whether its end deletes the keys that it holds; else it releases them
 * @param delayMillis for which nobody gets these keys after its end
 * @param ttlMillis for which its client may go on without a word from the cluster
 * @param user who has created it; empty in a cluster without keys
 * @param description what clients see, as JSON
 */
public record ConsulSession(
        String node, boolean deletes, long delayMillis, long ttlMillis, String user, Bytes description) {

    /** A session lasts for twice its TTL, which is at most a day. */
    private static final long LONGEST_MILLIS = 2 * 86_400_000L;

    public static ConsulSession of(KeyValue entry) {
        return read(new Input(ByteBuffer.wrap(entry.value().toArray())));
    }

    static ConsulSession read(Input in) {
        ConsulSession session = new ConsulSession(in.name(), in.flag(), in.i8(), in.i8(), in.name(), in.value());
        Input.check(
                Math.min(session.delayMillis, session.ttlMillis) >= 0
                        && Math.max(session.delayMillis, session.ttlMillis) <= LONGEST_MILLIS,
                "the TTL or the delay of a session is not between 0 and 48 h");
        return session;
    }

    Output write(Output out) {
        return out.key(Bytes.of(node))
                .flag(deletes)
                .i8(delayMillis)
                .i8(ttlMillis)
                .key(Bytes.of(user))
                .value(description);
    }

    Bytes encode() {
        return write(new Output(256)).toValue();
    }

    /** Returns for how long it relies on a lock. */
    long reliedMillis() {
        return ttlMillis + delayMillis;
    }
}
