package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.ChunkReader;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.IncrementalTask;
import io.murmuration.consensus.machine.StateMachine;
import io.murmuration.consensus.machine.WorkBudget;
import io.murmuration.consensus.session.SessionTable;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of a snapshot: the group's header, the sessions, and the state machine. The content
 * may be divided differently in transit; the state machine still gets its parts as it returned
 * them.
 *
 * <pre>
 *   section   parts of 4 length, bytes; then 4 zeros
 *   content   section of the group   section of the sessions   section of the state machine
 *   group     1 version, 1   8 log time   4 feature level   hashes of the state   AddressCodec
 * </pre>
 *
 * <p>The initial snapshot of a group has no section of the state machine.
 */
final class GroupSnapshot {

    private static final byte VERSION = 1;
    private static final int FIXED_BYTES = 1 + Long.BYTES + Integer.BYTES;

    /** Maximum size of a part. A larger one is damage. */
    private static final int MAX_PART_BYTES = 64 << 20;

    private GroupSnapshot() {}

    /**
     * The state of the group itself.
     *
     * @param addresses ordered by replica id
     */
    record Header(long logNanos, int level, StateHashes hashes, List<ReplicaAddress> addresses) {

        private byte[] encode() {
            byte[] encoded = AddressCodec.encode(addresses);
            ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + StateHashes.encodedBytes() + encoded.length)
                    .put(VERSION)
                    .putLong(logNanos)
                    .putInt(level);
            hashes.writeTo(bytes);
            return bytes.put(encoded).array();
        }

        private static Header decode(Chunks section) {
            byte[] head = section.next();
            if (head == null
                    || head.length < FIXED_BYTES + StateHashes.encodedBytes()
                    || head[0] != VERSION
                    || section.next() != null) {
                throw new IllegalArgumentException(
                        "snapshot has an invalid header: it is damaged, or of a newer release");
            }
            ByteBuffer bytes = ByteBuffer.wrap(head, 1, head.length - 1);
            long logNanos = bytes.getLong();
            int level = bytes.getInt();
            StateHashes hashes = new StateHashes();
            hashes.readFrom(bytes);
            return new Header(logNanos, level, hashes, AddressCodec.decode(bytes));
        }
    }

    /** Returns a snapshot with these sections after the header. Another thread may read it. */
    static Chunks of(Header header, Chunks... sections) {
        return sections(single(header.encode()), sections);
    }

    static Chunks sections(Chunks first, Chunks... sections) {
        return new Chunks() {
            private int section = -1;

            @Override
            public byte @Nullable [] next() {
                if (section == sections.length) {
                    return null;
                }
                byte[] part = (section < 0 ? first : sections[section]).next();
                if (part == null) {
                    section++;
                    return new byte[Integer.BYTES];
                }
                return ByteBuffer.allocate(Integer.BYTES + part.length)
                        .putInt(part.length)
                        .put(part)
                        .array();
            }

            @Override
            public void writeTo(Sink sink) {
                ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
                for (; section < sections.length; section++) {
                    (section < 0 ? first : sections[section]).writeTo((part, bytes) -> {
                        sink.write(length.putInt(0, bytes).array(), Integer.BYTES);
                        sink.write(part, bytes);
                    });
                    sink.write(length.putInt(0, 0).array(), Integer.BYTES);
                }
            }
        };
    }

    /** Returns a section with a single part. */
    static Chunks single(byte[] part) {
        return new Chunks() {
            private boolean given;

            @Override
            public byte @Nullable [] next() {
                boolean first = !given;
                given = true;
                return first ? part : null;
            }
        };
    }

    /** Divides a snapshot into its sections again. Each must be read to its end. */
    static final class Reader {

        private final ChunkReader content;
        private final Header header;
        private Chunks last = () -> null;
        private int sections;

        /** @throws IllegalArgumentException if it is damaged or of a newer release */
        Reader(Chunks content) {
            this.content = new ChunkReader(content);
            header = Header.decode(section());
        }

        Header header() {
            return header;
        }

        /** Returns the parts of the next section. They must be read before the next call. */
        Chunks section() {
            sections++;
            last = new Chunks() {
                private boolean ended;

                @Override
                public byte @Nullable [] next() {
                    if (ended) {
                        return null;
                    }
                    byte[] part = part();
                    ended = part == null;
                    return part;
                }
            };
            return last;
        }

        /** Skips to the entries of a {@link GroupImage}, the fourth section after the header. */
        Chunks entries() {
            while (sections <= 4) {
                last.writeTo((skipped, length) -> {});
                if (!hasMore()) {
                    return () -> null;
                }
                section();
            }
            return last;
        }

        /** Returns whether there is another section. */
        boolean hasMore() {
            return content.hasMore();
        }

        private byte @Nullable [] part() {
            int length = ByteBuffer.wrap(bytes(Integer.BYTES)).getInt();
            if (length < 0 || length > MAX_PART_BYTES) {
                throw new IllegalArgumentException("snapshot has a part of " + length + " bytes: it is damaged");
            }
            return length == 0 ? null : bytes(length);
        }

        private byte[] bytes(int count) {
            byte[] bytes = content.read(count);
            if (bytes == null) {
                throw new IllegalArgumentException("snapshot is truncated: it is damaged");
            }
            return bytes;
        }
    }

    /**
     * A snapshot that was read.
     *
     * @param machine when run, restores the state machine
     */
    record Restored(Header header, SessionTable sessions, Runnable machine) {}

    /** Reads a snapshot step by step, without changing the current state. */
    static final class Restoration implements IncrementalTask<Restored> {

        private final Reader reader;
        private final StateMachine machine;
        private final IncrementalTask<SessionTable> ofSessions;
        private @Nullable SessionTable sessions;
        private @Nullable IncrementalTask<Runnable> ofMachine;

        Restoration(Reader reader, StateMachine machine) {
            this.reader = reader;
            this.machine = machine;
            ofSessions = SessionTable.restoring(reader.section());
        }

        @Override
        public @Nullable Restored next(WorkBudget effort) {
            SessionTable table = sessions;
            if (table == null) {
                sessions = ofSessions.next(effort);
                return null;
            }
            IncrementalTask<Runnable> rest = ofMachine;
            if (rest == null) {
                // The initial snapshot of a group has no state of the state machine.
                rest = reader.hasMore() ? machine.restoring(reader.section()) : none -> () -> {};
                ofMachine = rest;
            }
            Runnable restored = rest.next(effort);
            return restored == null ? null : new Restored(reader.header(), table, restored);
        }
    }
}
