package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets one key. The most frequent command: its value is copied once, when it is applied. */
final class PutCommand implements StoreCommand {

    private final Store store;
    private final boolean wantPrevious;
    private final long session;
    private final Bytes key;
    private final byte[] source;
    private final int valueAt;
    private final int valueBytes;

    PutCommand(Input in, Store store) {
        this.store = store;
        wantPrevious = in.flag();
        session = in.i8();
        key = in.key();
        valueBytes = in.skipValue();
        source = in.array();
        valueAt = in.position() - valueBytes;
        in.end();
        TxnValidation.checkWritable(key);
    }

    Bytes key() {
        return key;
    }

    long session() {
        return session;
    }

    @Override
    public int level() {
        return FeatureLevel.FIRST;
    }

    @Override
    public RequiredRights needs() {
        KeyRange range = KeyRange.single(key);
        RequiredRights needs = new RequiredRights("put").session(session).write(range);
        return wantPrevious ? needs.read(range) : needs;
    }

    @Override
    public Growth growth(boolean overfull) {
        Version before = store.keys().get(key);
        return new Growth(
                stateBytes(before, key, valueBytes, session, overfull),
                KeyUsage.reserveOf(key, valueBytes, session),
                wantPrevious && before != null ? before.valueBytes() : 0);
    }

    /** Returns by how much the state grows when a key is set. */
    static long stateBytes(@Nullable Version before, Bytes key, int valueBytes, long session, boolean overfull) {
        if (before == null || (overfull && valueBytes > before.valueBytes() / 2)) {
            return Growth.ofKey(key.size(), valueBytes, session != 0);
        }
        boolean isBoundNow = session != 0 && before.session == 0;
        return valueBytes - before.valueBytes() + (isBoundNow ? Growth.BOUND_BYTES : 0);
    }

    @Override
    public void apply(Applied at, Output answer) {
        if (session == 0 && !wantPrevious && valueBytes <= Version.PART_BYTES) {
            // Of all checks of a transaction, only the quota can reject such a put.
            KeySpace keys = store.keys();
            Transaction.checkQuota(Transaction.growthOf(keys.get(key), key, valueBytes), keys);
            keys.put(key, source, valueAt, valueBytes);
            Transaction.writePut(key, null, answer.flag(true).i4(1));
            return;
        }
        Bytes value = Bytes.wrap(Arrays.copyOfRange(source, valueAt, valueAt + valueBytes));
        List<Op> put = List.of(new Op.Put(key, value, session, wantPrevious));
        store.quiet().checkBindings(at, put);
        Transaction.run(true, put, store.recipeKeys(), answer);
    }
}
