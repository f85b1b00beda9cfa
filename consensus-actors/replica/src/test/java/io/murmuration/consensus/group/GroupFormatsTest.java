package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.format.FormatList;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.session.SessionTable;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The formats of a group's log entries and of its snapshot header, byte by byte. */
class GroupFormatsTest {

    private static final List<ReplicaAddress> FIRST = List.of(
            new ReplicaAddress(1, "alpha", "127.0.0.1:7100", FeatureLevel.FIRST),
            new ReplicaAddress(2, "bêta", "[::1]:7101", FeatureLevel.FIRST));
    private static final List<ReplicaAddress> MIXED =
            List.of(FIRST.get(0), FIRST.get(1).atLevel(2));

    private final FormatList list = FormatList.stored("group");

    @TestFactory
    Stream<DynamicTest> entriesAndSnapshotsAreStoredAsReleasedVersionsDo() {
        byte[] session = ByteBuffer.allocate(9).putLong(60_000).put((byte) 1).array();
        byte[] level = ByteBuffer.allocate(4).putInt(2).array();
        byte[] expired = ByteBuffer.allocate(16).putLong(5).putLong(6).array();
        byte[] hash = ByteBuffer.allocate(16).putLong(2).putLong(0xbad).array();
        byte[] told = StateComparison.hashOf(2, 4, 0xbad, true);
        byte[] replica = ByteBuffer.allocate(8).putLong(2).array();
        byte[] moved = AddressCodec.encode(List.of(new ReplicaAddress(2, "bêta", "elsewhere:1", 2)));
        String alpha = "alpha 127.0.0.1:7100 1";
        String beta = "bêta [::1]:7101 1";
        entry(Envelope.COMMAND, CounterMachine.number(41), "sum 42, sessions [5], level 1", alpha, beta);
        entry(Envelope.COMMAND_IN_ORDER, CounterMachine.number(41), "sum 42, sessions [5], level 1", alpha, beta);
        entry(Envelope.OPEN_SESSION, session, "sum 1, sessions [5, 9 lease 60000 ms], level 1", alpha, beta);
        entry(Envelope.CLOSE_SESSION, new byte[0], "sum 1, sessions [5], level 1", alpha, beta);
        entry(Envelope.EXPIRE_SESSIONS, expired, "sum 1, sessions [], level 1", alpha, beta);
        entry(Envelope.CHECK_HASH, hash, "sum 1, sessions [5], level 1, diverged at 2", alpha, beta);
        entry(Envelope.LEVEL, level, "sum 1, sessions [5], level 2", alpha, beta);
        entry(Envelope.REPLICA_ADDRESS, moved, "sum 1, sessions [5], level 1", alpha, "bêta elsewhere:1 2");
        entry(Envelope.TIME, new byte[0], "sum 1, sessions [5], level 1", alpha, beta);
        entry(Envelope.COMPARE_STATES, new byte[0], "sum 1, sessions [5], level 1", alpha, beta);
        entry(Envelope.STATE_HASH, told, "sum 1, sessions [5], level 1", alpha, beta);
        entry(Envelope.SNAPSHOT_WANTED, replica, "sum 1, sessions [5], level 1", alpha, beta);
        return list.format(
                        "addresses", FIRST, AddressCodec::encode, bytes -> AddressCodec.decode(ByteBuffer.wrap(bytes)))
                .format(
                        "addresses with levels",
                        MIXED,
                        AddressCodec::encode,
                        bytes -> AddressCodec.decode(ByteBuffer.wrap(bytes)))
                .format(
                        "snapshot",
                        "log time 70, sum 1, sessions [5], level 1, " + alpha + ", " + beta,
                        value -> bytes(begun().freeze()),
                        GroupFormatsTest::restored)
                .tests();
    }

    /** Adds an entry of session 9, or a command of session 5, and the state after it. */
    private void entry(byte kind, byte[] body, String facts, String alpha, String beta) {
        long session = kind == Envelope.COMMAND || kind == Envelope.COMMAND_IN_ORDER ? 5 : 9;
        list.format(
                "entry of kind " + kind,
                "log time 80, " + facts + ", " + alpha + ", " + beta,
                value -> Envelope.name(Envelope.of(kind, 80, 1_700_000_000_123L, body), session, 2, 1),
                payload -> {
                    GroupState state = begun();
                    state.apply(new Entry(1, 4, EntryType.NORMAL, payload));
                    return facts(state);
                });
    }

    /** Returns a group with open session 5, which has added 1. */
    private static GroupState begun() {
        GroupState state = new GroupState(new CounterMachine(), new SessionTable(), 2, FeatureLevel.NEWEST);
        state.restore(GroupReplica.initialSnapshot(FIRST), 1, 1);
        byte[] ttl = ByteBuffer.allocate(9).putLong(60_000).array();
        byte[] open = Envelope.name(Envelope.of(Envelope.OPEN_SESSION, 70, 1, ttl), 5, 0, 0);
        byte[] add = Envelope.name(Envelope.of(Envelope.COMMAND, 70, 1, CounterMachine.number(1)), 5, 1, 1);
        state.apply(new Entry(1, 2, EntryType.NORMAL, open));
        state.apply(new Entry(1, 3, EntryType.NORMAL, add));
        return state;
    }

    private static String restored(byte[] content) {
        GroupState state = new GroupState(new CounterMachine(), new SessionTable(), 2, FeatureLevel.NEWEST);
        boolean[] given = {false};
        state.restore(
                () -> {
                    byte[] part = given[0] ? null : content;
                    given[0] = true;
                    return part;
                },
                3,
                1);
        return facts(state);
    }

    private static String facts(GroupState state) {
        List<String> sessions = Arrays.stream(state.sessions().ids())
                .mapToObj(id -> state.sessions().isLease(id)
                        ? id + " lease " + state.sessions().ttlMillis(id) + " ms"
                        : Long.toString(id))
                .toList();
        GroupState.Divergence divergence = state.divergence();
        StringBuilder facts = new StringBuilder("log time " + state.logNanos())
                .append(", sum ")
                .append(((CounterMachine) state.machine()).sum())
                .append(", sessions ")
                .append(sessions)
                .append(", level ")
                .append(state.level())
                .append(divergence == null ? "" : ", diverged at " + divergence.index());
        state.addresses()
                .forEach(each -> facts.append(", ")
                        .append(each.node())
                        .append(' ')
                        .append(each.endpoint())
                        .append(' ')
                        .append(each.level()));
        return facts.toString();
    }

    private static byte[] bytes(Chunks chunks) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (byte[] part = chunks.next(); part != null; part = chunks.next()) {
            bytes.writeBytes(part);
        }
        return bytes.toByteArray();
    }
}
