package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.ClusterRecord.Former;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the directory of a transient node says about its cluster and the record. Files without a
 * note are those of a cluster that the node has never found in a record.
 *
 * @param place a hash of where the arbiter is
 * @param store the lasting id in that record
 * @param version of the record against which an unclaimed cluster is swapped in; empty for none
 * @param formers of a cluster that a record has named, the newest first
 * @param madeMicros the wall clock when a person restored or recovered the stopped node; else 0
 * @param sourceMillis when the backup was taken that a person has restored, until a record has that
 *     time; else 0
 */
public record GenerationNote(
        Kind kind,
        int place,
        long store,
        long generation,
        long cluster,
        String version,
        List<Former> formers,
        long madeMicros,
        long sourceMillis) {

    /** The letter is on disk. */
    public enum Kind {
        /** A record has named the cluster. */
        RECORDED('r'),
        /** The same, but it has let no command in yet, and an only voter lets none in unasked. */
        HELD('h'),
        /** The node has not seen the record, but a member has. The store is that one's mark. */
        HEARD('m'),
        /** The node has built the cluster from its replica, and no record names it yet. */
        UNCLAIMED('u'),
        /** The same for a cluster from a backup or an empty store, which can be built again. */
        UNCLAIMED_COPY('c'),
        /** A person has restored or recovered the cluster, and no record names it yet. */
        RESTORED('p'),
        /** The node was the last voter, and its replica never takes part again. */
        SEALED('s');

        private final char letter;

        Kind(char letter) {
            this.letter = letter;
        }
    }

    private static final int NUMBER_BYTES = Integer.BYTES + 5 * Long.BYTES;

    /** The note that a recovery at a running node leaves. */
    public static final GenerationNote RESTORED = restoredAt(0, 0);

    public GenerationNote(Kind kind, int place, long store, long generation, long cluster, String version) {
        this(kind, place, store, generation, cluster, version, List.of(), 0, 0);
    }

    /** Returns the note that a person leaves in the directory of a stopped node. */
    public static GenerationNote restoredAt(long wallMicros, long sourceMillis) {
        return new GenerationNote(Kind.RESTORED, 0, 0, 0, 0, "", List.of(), wallMicros, sourceMillis);
    }

    static GenerationNote of(Kind kind, int place, ClusterRecord record) {
        List<Former> formers = List.copyOf(record.formers);
        return new GenerationNote(kind, place, record.store, record.generation, record.cluster, "", formers, 0, 0);
    }

    /** Returns whether there is a note, and a person has made its cluster. */
    public static boolean isRestored(@Nullable GenerationNote note) {
        return note != null && note.kind == Kind.RESTORED;
    }

    /** Returns whether there is a note, and the node has only heard of the record. */
    public static boolean isHeard(@Nullable GenerationNote note) {
        return note != null && note.kind == Kind.HEARD;
    }

    /** Returns whether a record has named the cluster, and its replica may run. */
    public boolean isRecorded() {
        return kind == Kind.RECORDED || kind == Kind.HELD;
    }

    /** Returns whether the node has built the cluster, and has not found it in the record yet. */
    public boolean isUnclaimed() {
        return kind == Kind.UNCLAIMED || kind == Kind.UNCLAIMED_COPY;
    }

    public byte[] encode() {
        String lines = formers.stream().map(each -> "\n" + each).collect(Collectors.joining("", version, ""));
        byte[] text = lines.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + NUMBER_BYTES + text.length)
                .put((byte) kind.letter)
                .putInt(place)
                .putLong(store)
                .putLong(generation)
                .putLong(cluster)
                .putLong(madeMicros)
                .putLong(sourceMillis)
                .put(text)
                .array();
    }

    /**
     * Reads a note.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static GenerationNote decode(ByteBuffer in) {
        byte letter = in.remaining() > NUMBER_BYTES ? in.get() : 0;
        for (Kind kind : Kind.values()) {
            if (kind.letter == letter) {
                int place = in.getInt();
                long store = in.getLong();
                long generation = in.getLong();
                long cluster = in.getLong();
                long made = in.getLong();
                long source = in.getLong();
                String[] lines = StandardCharsets.UTF_8.decode(in).toString().split("\n", -1);
                List<Former> formers =
                        Stream.of(lines).skip(1).map(Former::parse).toList();
                return new GenerationNote(kind, place, store, generation, cluster, lines[0], formers, made, source);
            }
        }
        throw new IllegalArgumentException("the note of the generation has an unknown form");
    }
}
