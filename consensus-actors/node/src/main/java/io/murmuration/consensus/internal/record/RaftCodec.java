package io.murmuration.consensus.internal.record;

import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.LogStore;
import io.murmuration.consensus.raft.RaftInput;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.AppendEntries;
import io.murmuration.consensus.raft.RaftMessage.AppendReply;
import io.murmuration.consensus.raft.RaftMessage.Heartbeat;
import io.murmuration.consensus.raft.RaftMessage.HeartbeatReply;
import io.murmuration.consensus.raft.RaftMessage.ReadIndex;
import io.murmuration.consensus.raft.RaftMessage.ReadIndexReply;
import io.murmuration.consensus.raft.RaftMessage.StorageAppended;
import io.murmuration.consensus.session.SessionInput;
import io.murmuration.membership.internal.record.BadRecordException;
import io.murmuration.membership.internal.record.RecordInput;
import io.murmuration.membership.internal.record.RecordOutput;
import io.murmuration.membership.internal.record.StateReader;
import io.murmuration.membership.internal.record.StateScope;
import io.murmuration.membership.internal.record.StateWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes and reads inputs of {@link io.murmuration.consensus.raft.Raft}. Frequent ones take a few
 * bytes: terms and indexes are differences from those before, and replicas are numbered. Of the
 * payloads of entries only the lengths are written.
 *
 * <p>One object for each part and direction, as both remember what came before.
 */
final class RaftCodec {

    /** The state of the core. */
    static final StateScope SCOPE = new StateScope(
            List.of("io.murmuration.consensus.raft.", "io.murmuration.consensus.session.", "io.murmuration.gossip."),
            List.of(LogStore.class, RaftInput.Listener.class, SessionInput.Listener.class));

    static final int TICK = 0;
    static final int TAKE = 1;
    static final int APPEND = 2;
    static final int APPEND_REPLY = 3;
    static final int HEARTBEAT = 4;
    static final int HEARTBEAT_REPLY = 5;
    static final int STORED = 6;
    static final int PROPOSE = 7;
    static final int APPLIED = 8;
    static final int READ = 9;
    static final int CHECK_LEASE = 10;
    static final int READ_INDEX = 11;
    static final int READ_INDEX_REPLY = 12;
    /** Any other input of the core. */
    static final int OTHER = 13;

    /** An input of the timers of sessions, except for the next two. */
    static final int SESSION = 14;

    static final int SESSION_RENEWED = 15;
    static final int SESSIONS_DUE = 16;

    /** The longest payload that an entry can have. */
    private static final int MAX_PAYLOAD = 1 << 26;

    private static final int MAX_ENTRIES = 1 << 22;

    private final long self;
    private long[] peers = {};
    private final Map<Integer, byte[]> blanks = new HashMap<>();
    private long term;
    private long index;

    RaftCodec(long self) {
        this.self = self;
    }

    static int kindOf(RaftInput input) {
        return switch (input) {
            case RaftInput.Step step ->
                switch (step.message().kind()) {
                    case APPEND_ENTRIES -> APPEND;
                    case APPEND_REPLY -> APPEND_REPLY;
                    case HEARTBEAT -> HEARTBEAT;
                    case HEARTBEAT_REPLY -> HEARTBEAT_REPLY;
                    case STORAGE_APPENDED -> STORED;
                    case READ_INDEX -> READ_INDEX;
                    case READ_INDEX_REPLY -> READ_INDEX_REPLY;
                    default -> OTHER;
                };
            case RaftInput.Take _ -> TAKE;
            case RaftInput.Applied _ -> APPLIED;
            case RaftInput.Propose _ -> PROPOSE;
            case RaftInput.Tick _ -> TICK;
            case RaftInput.Read _ -> READ;
            case RaftInput.CheckLease _ -> CHECK_LEASE;
            default -> OTHER;
        };
    }

    /** Writes what follows the kind of the input. */
    void write(int kind, RaftInput input, RecordOutput out) {
        if (kind == TICK || kind == TAKE || kind == CHECK_LEASE) {
            return;
        }
        if (kind == OTHER) {
            StateWriter.write(input, SCOPE, out);
        } else if (input instanceof RaftInput.Step step) {
            write(step.message(), out);
        } else if (input instanceof RaftInput.Applied applied) {
            index(applied.index(), out);
        } else if (input instanceof RaftInput.Propose propose) {
            List<byte[]> payloads = propose.payloads();
            out.number(payloads.size());
            for (int i = 0; i < payloads.size(); ) {
                int length = payloads.get(i).length;
                int first = i++;
                while (i < payloads.size() && payloads.get(i).length == length) {
                    i++;
                }
                out.number(i - first);
                out.number(length);
            }
        } else if (input instanceof RaftInput.Read read) {
            out.signed(read.context());
            out.octet(read.lease() ? 1 : 0);
        }
    }

    static int kindOf(SessionInput input) {
        if (input instanceof SessionInput.Due) {
            return SESSIONS_DUE;
        }
        return input instanceof SessionInput.Renewed ? SESSION_RENEWED : SESSION;
    }

    /** Writes what follows the kind of the input. */
    static void write(SessionInput input, long nowNanos, RecordOutput out) {
        if (input instanceof SessionInput.Renewed renewed) {
            out.fixed(renewed.session());
            out.signed(nowNanos - renewed.arrivedNanos());
        } else if (!(input instanceof SessionInput.Due)) {
            StateWriter.write(input, SCOPE, out);
        }
    }

    /** Reads an input of the timers of sessions. */
    static SessionInput readSession(int kind, long nowNanos, RecordInput in) {
        return switch (kind) {
            case SESSIONS_DUE -> new SessionInput.Due();
            case SESSION_RENEWED -> new SessionInput.Renewed(in.fixed(), nowNanos - in.signed());
            case SESSION -> StateReader.read(SessionInput.class, SCOPE, in);
            default -> throw new BadRecordException("there is no step of the kind " + kind);
        };
    }

    private void write(RaftMessage message, RecordOutput out) {
        if (message instanceof StorageAppended stored) {
            term(stored.term(), out);
            index(stored.index(), out);
            term(stored.entryTerm(), out);
            out.number(stored.snapshot());
            return;
        }
        peer(message.from(), out);
        if (message instanceof AppendReply reply) {
            term(reply.term(), out);
            index(reply.index(), out);
            out.octet(reply.reject() ? 1 : 0);
            if (reply.reject()) {
                out.signed(reply.hintIndex());
                out.signed(reply.hintTerm());
            }
        } else if (message instanceof AppendEntries append) {
            term(append.term(), out);
            index(append.prevIndex(), out);
            term(append.prevTerm(), out);
            entries(append.entries(), out);
            index(append.commit(), out);
        } else if (message instanceof Heartbeat heartbeat) {
            term(heartbeat.term(), out);
            index(heartbeat.commit(), out);
            out.number(heartbeat.round());
            out.number(heartbeat.leaseNanos());
        } else if (message instanceof HeartbeatReply reply) {
            term(reply.term(), out);
            out.number(reply.round());
            out.number(reply.heldBytes());
        } else if (message instanceof ReadIndex read) {
            out.signed(read.context());
        } else if (message instanceof ReadIndexReply reply) {
            term(reply.term(), out);
            index(reply.index(), out);
            out.signed(reply.context());
        }
    }

    /** Reads an input. */
    RaftInput read(int kind, RecordInput in) {
        return switch (kind) {
            case TICK -> new RaftInput.Tick();
            case TAKE -> new RaftInput.Take();
            case CHECK_LEASE -> new RaftInput.CheckLease();
            case APPLIED -> new RaftInput.Applied(index(in));
            case READ -> new RaftInput.Read(in.signed(), in.octet() != 0);
            case PROPOSE -> new RaftInput.Propose(payloads(in));
            case OTHER -> StateReader.read(RaftInput.class, SCOPE, in);
            default -> new RaftInput.Step(message(kind, in));
        };
    }

    private List<byte[]> payloads(RecordInput in) {
        int count = in.count(MAX_ENTRIES);
        List<byte[]> payloads = new ArrayList<>();
        while (payloads.size() < count) {
            int same = in.count((long) count - payloads.size());
            byte[] blank = blank(in);
            for (int i = 0; i < Math.max(1, same); i++) {
                payloads.add(blank);
            }
        }
        return payloads;
    }

    private RaftMessage message(int kind, RecordInput in) {
        if (kind == STORED) {
            return new StorageAppended(self, term(in), index(in), term(in), in.number());
        }
        long from = peer(in);
        return switch (kind) {
            case APPEND_REPLY -> {
                long ofTerm = term(in);
                long at = index(in);
                boolean reject = in.octet() != 0;
                yield new AppendReply(
                        from, self, ofTerm, at, reject, reject ? in.signed() : 0, reject ? in.signed() : 0);
            }
            case APPEND -> {
                long ofTerm = term(in);
                long previous = index(in);
                long previousTerm = term(in);
                List<Entry> entries = entries(previous + 1, in);
                yield new AppendEntries(from, self, ofTerm, previous, previousTerm, entries, index(in));
            }
            case HEARTBEAT -> new Heartbeat(from, self, term(in), index(in), in.number(), in.number());
            case HEARTBEAT_REPLY -> new HeartbeatReply(from, self, term(in), in.number(), in.number(), 0);
            case READ_INDEX -> new ReadIndex(from, self, in.signed());
            case READ_INDEX_REPLY -> new ReadIndexReply(from, self, term(in), index(in), in.signed());
            default -> throw new BadRecordException("there is no step of the kind " + kind);
        };
    }

    /** Writes entries that follow each other: how many have the same term, type and length. */
    void entries(List<Entry> entries, RecordOutput out) {
        int size = entries.size();
        out.number(size);
        for (int i = 0; i < size; ) {
            Entry first = entries.get(i);
            int from = i++;
            while (i < size && isAlike(first, entries.get(i))) {
                i++;
            }
            out.number(i - from);
            term(first.term(), out);
            out.octet(first.type().number());
            out.number(first.payload().length);
        }
    }

    private static boolean isAlike(Entry one, Entry other) {
        return one.term() == other.term()
                && one.payload().length == other.payload().length
                && one.type() == other.type();
    }

    /** Reads entries; the first one has the index {@code next}. */
    List<Entry> entries(long next, RecordInput in) {
        int count = in.count(MAX_ENTRIES);
        Entry[] entries = new Entry[count];
        for (int i = 0; i < count; ) {
            int end = i + Math.max(1, in.count((long) count - i));
            long ofTerm = term(in);
            EntryType type = type(in.octet());
            byte[] blank = blank(in);
            for (; i < end; i++) {
                entries[i] = new Entry(ofTerm, next + i, type, blank);
            }
        }
        return Arrays.asList(entries);
    }

    private static EntryType type(int number) {
        try {
            return EntryType.of(number);
        } catch (IllegalArgumentException e) {
            throw new BadRecordException(String.valueOf(e.getMessage()), e);
        }
    }

    private byte[] blank(RecordInput in) {
        return blanks.computeIfAbsent(in.count(MAX_PAYLOAD), byte[]::new);
    }

    private void peer(long id, RecordOutput out) {
        int place = 0;
        while (place < peers.length && peers[place] != id) {
            place++;
        }
        out.number(place);
        if (place == peers.length) {
            known(id);
            out.fixed(id);
        }
    }

    private void known(long id) {
        peers = Arrays.copyOf(peers, peers.length + 1);
        peers[peers.length - 1] = id;
    }

    private long peer(RecordInput in) {
        int place = in.count(peers.length);
        if (place == peers.length) {
            known(in.fixed());
        }
        return peers[place];
    }

    private void term(long value, RecordOutput out) {
        out.signed(value - term);
        term = value;
    }

    private long term(RecordInput in) {
        term += in.signed();
        return term;
    }

    void index(long value, RecordOutput out) {
        out.signed(value - index);
        index = value;
    }

    long index(RecordInput in) {
        index += in.signed();
        return index;
    }
}
