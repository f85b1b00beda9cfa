package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The lock of a key. No write of the key changes it, whichever port it comes through. As in Consul,
 * it goes with the key, but its delay stays.
 *
 * @param index how often it was granted
 * @param holder a session; empty if it is free
 * @param closedUntil the log time at which its delay ends; 0 = it has none
 */
record KeyLock(long index, String holder, long closedUntil) {

    static final KeyLock NONE = new KeyLock(0, "", 0);
    static final int BYTES = 2 * Long.BYTES + 2 + SessionKeys.ID_BYTES;

    static KeyLock of(@Nullable KeyValue beside) {
        if (beside == null) {
            return NONE;
        }
        Input in = new Input(ByteBuffer.wrap(beside.value().toArray()));
        return new KeyLock(in.i8(), in.text(), in.i8());
    }

    KeyLock freed(long until) {
        return new KeyLock(index, "", until);
    }

    Bytes encode() {
        return new Output(BYTES).i8(index).text(holder).i8(closedUntil).toValue();
    }
}
