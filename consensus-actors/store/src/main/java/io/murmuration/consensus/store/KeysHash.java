package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.command.StoreQuery;

/**
 * A hash of the keys that are not reserved, at one revision: the same on all replicas, whatever
 * they have compacted. One query hashes as many entries as a response holds; the next one goes on.
 *
 * @param revision the newest one of the replica
 * @param compactedBelow the oldest revision that is kept; 1 = nothing was compacted
 * @param hash of the keys before {@code next}
 * @param next the key where the next query goes on; empty = the hash is complete
 */
public record KeysHash(long revision, long compactedBelow, long hash, Bytes next) {

    private static final long SPREAD = 0x9e3779b97f4a7c15L;

    /** Returns the query that goes on from here. */
    public byte[] encodeNext(long asOf) {
        TxnValidation.checkRevision(asOf);
        return StoreFormat.encode(StoreCodec.HASH, out -> out.i8(asOf).i8(hash).key(next));
    }

    public static KeysHash decode(byte[] answer) {
        return StoreFormat.decode(answer, in -> new KeysHash(in.i8(), in.i8(), in.i8(), in.key()));
    }

    static StoreQuery read(Input in, KeySpace keys, Sight sight) {
        long asOf = in.i8();
        Part part = new Part(in.i8());
        KeyRange range = new KeyRange(in.key(), null);
        in.end();
        TxnValidation.checkRevision(asOf);
        return new StoreQuery(() -> new RequiredRights("hash keys").read(range), out -> {
            Search.checkKept(asOf, keys);
            KeyView.withoutReserved(keys, sight).scan(range, asOf, false, part);
            out.i8(keys.compactedBelow()).i8(part.hash).key(part.next);
        });
    }

    private static final class Part implements TreeNode.Visitor<Version> {

        private long hash;
        private int entries;
        private long bytes;
        private Bytes next = Bytes.EMPTY;

        Part(long hash) {
            this.hash = hash;
        }

        @Override
        public boolean visit(Version entry) {
            if (entries++ == Limits.ENTRIES || bytes >= Limits.ANSWER_BYTES) {
                next = entry.key();
                return false;
            }
            bytes += entry.entryBytes();
            mix(entry.key().fingerprint());
            mix(entry.value().fingerprint());
            mix(entry.createRevision);
            mix(entry.modRevision);
            mix(entry.version);
            mix(entry.session);
            return true;
        }

        private void mix(long more) {
            long mixed = (hash ^ more) * SPREAD;
            hash = mixed ^ (mixed >>> 32);
        }
    }
}
