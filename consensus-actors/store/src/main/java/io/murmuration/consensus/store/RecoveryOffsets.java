package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.NamedKeys;
import io.murmuration.consensus.config.ConfigKeys;
import io.murmuration.consensus.config.RolloutVersions;
import io.murmuration.consensus.number.NumberCommand;
import io.murmuration.consensus.topic.TopicKeys;

/**
 * Moves the numbers of a store that follows another one: see {@link RevisionContinuation}. All kept
 * revisions move by the same offset, so their order stays. Revisions before the move count as
 * compacted.
 *
 * @param startMicros the wall clock at the move
 * @param revision the newest one after the move
 * @param revisions the offset of revisions, and of the versions of keys
 * @param numbers the offset of sequential keys
 * @param documents the offset of the versions of documents
 * @param ids the offset of all id generators, also of those that do not exist yet
 */
record RecoveryOffsets(long startMicros, long revision, long revisions, long numbers, long documents, long ids) {

    /** No offset. */
    static final RecoveryOffsets NONE = new RecoveryOffsets(0, 0, 0, 0, 0, 0);

    /**
     * Is added to a number that is ahead of the clock. 2^40 revisions are ten months at 43,000
     * revisions a second. 6,000 such steps stay below 2^53, up to which JSON numbers are exact in
     * all languages.
     */
    static final long STEP = 1L << 40;

    /** In place of the offset of ids: each generator moves to the clock by itself. */
    private static final long EACH_ALONE = -1;

    /** Sequential keys have ten digits, which the clock does not fit. */
    private static final long SEQUENTIAL_KEYS = TopicKeys.RESTORE_JUMP;

    /**
     * Returns the offsets of a store with these keys. Every version of a key or document takes a
     * revision, so an offset that suffices for revisions suffices for them.
     */
    static RecoveryOffsets of(KeySpace keys, RevisionContinuation succession) {
        long newest = keys.revision();
        long micros = succession.startMicros();
        long offset = newest < micros ? micros - newest : STEP;
        // Ids move by the time since the former store began: that many may have been handed out.
        long ids = offset + Math.max(0, newest - keys.beforeFirstId());
        if (succession.withOlder()) {
            long others = succession.complete() ? 0 : offset;
            return new RecoveryOffsets(
                    micros, newest + offset, offset, succession.complete() ? 0 : SEQUENTIAL_KEYS, others, EACH_ALONE);
        } else if (succession.complete()) {
            return new RecoveryOffsets(micros, newest + offset, offset, 0, 0, ids);
        }
        // A generator that is ahead of the clock may be faster than it.
        long step = newest < micros && highestId(keys) >= micros ? STEP : 0;
        return new RecoveryOffsets(micros, newest + offset, offset, SEQUENTIAL_KEYS, offset, ids + step);
    }

    private static long highestId(KeySpace keys) {
        long highest = keys.beforeFirstId();
        for (Version generator : keys.live(KeyRange.prefix(Bytes.of(NamedKeys.IDS.prefix())))) {
            highest = Math.max(highest, NumberCommand.numberOf(generator.entry()));
        }
        return highest;
    }

    long revision(long before) {
        return before + revisions;
    }

    /** Moves the last id of a generator. One that would overflow has no ids left. */
    private long id(long last) {
        return ids == EACH_ALONE ? item(last) : last + Math.min(ids, Long.MAX_VALUE - last);
    }

    /** Moves the last number of an item. */
    private long item(long last) {
        return Math.max(revision, last < startMicros ? 0 : last + Math.min(STEP, Long.MAX_VALUE - last));
    }

    /** Returns the numbering after the move of a store that is at revision {@code newest}. */
    Numbering numbering(Numbering before, long newest) {
        return revisions == 0
                ? before
                : new Numbering(
                        ids == EACH_ALONE ? revision : id(before.beforeFirstId(newest)), item(before.lastItem(newest)));
    }

    /** Moves the entry of a key. A deletion has no create revision and no version to move. */
    KeyValue entry(KeyValue entry) {
        if (revisions == 0) {
            return entry;
        }
        boolean live = entry.version() > 0;
        Bytes key = ConfigKeys.isOurs(entry.key()) ? ConfigKeys.ahead(entry.key(), documents) : entry.key();
        return new KeyValue(
                key,
                live ? value(entry) : entry.value(),
                live ? revision(entry.createRevision()) : entry.createRevision(),
                revision(entry.modRevision()),
                live ? entry.version() + revisions : entry.version(),
                entry.session());
    }

    private Bytes value(KeyValue entry) {
        if (ConfigKeys.isOurs(entry.key())) {
            return ConfigKeys.valueAhead(entry.value(), documents, revisions);
        } else if (NamedKeys.IDS.has(entry.key())) {
            return NumberCommand.valueOf(id(NumberCommand.numberOf(entry)));
        }
        return RolloutVersions.isOurs(entry.key()) ? RolloutVersions.ahead(entry.value(), documents) : entry.value();
    }

    /** Moves a counter by at most half of its remaining numbers. */
    long number(long next) {
        return next + Math.min(numbers, (Counter.NUMBERS - next) / 2);
    }
}
