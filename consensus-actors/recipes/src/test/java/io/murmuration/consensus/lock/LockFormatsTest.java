package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.LockState;
import io.murmuration.consensus.format.FormatList;
import io.murmuration.consensus.machine.Applied;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Checks the bytes of keys and values in the queues of locks and elections. */
class LockFormatsTest {

    private static final LockEntry HELD = new LockEntry(
            LockSpace.LOCKS,
            List.of("left", "right"),
            0,
            0x17,
            LockState.HELD,
            LockMode.EXCLUSIVE,
            0,
            0,
            2,
            0x18,
            0x5e55,
            Bytes.of("owner"),
            "alpha",
            1_000_000_007,
            1_700_000_000_123L,
            60_000_000_000L,
            5_000_000_000L,
            Bytes.EMPTY);
    private static final LockEntry WAITING = new LockEntry(
            LockSpace.LOCKS,
            List.of("pool"),
            0,
            0x19,
            LockState.WAITING,
            LockMode.PERMITS,
            2,
            5,
            1,
            0,
            0x5e55,
            Bytes.of("owner"),
            "",
            8,
            9,
            0,
            0,
            Bytes.EMPTY);
    private static final LockEntry CANDIDATE = new LockEntry(
            LockSpace.ELECTIONS,
            List.of("scheduler"),
            7,
            0x1a,
            LockState.HELD,
            LockMode.SHARED,
            0,
            0,
            1,
            0x1b,
            0x5e56,
            Bytes.of("candidate"),
            "beta",
            10,
            11,
            0,
            0,
            Bytes.of("shown to all"));

    private static final LockEntry PASSING = LockEntry.waiting(
                    Acquire.tree("tenant/7", LockMode.SHARED, 0x5e55, Bytes.of("owner")), 0x1c, new Applied(1, 2, 3, 4))
            .withValue(Bytes.wrap(new byte[] {0, 0, 0, 0, 0, 0, 0, 0x1b}));

    @TestFactory
    Stream<DynamicTest> queuesAreStoredAsReleasedVersionsDo() {
        FormatList list = FormatList.stored("lock");
        request("lock that is held with another", HELD, list);
        request("permits that are waited for", WAITING, list);
        request("office that is held", CANDIDATE, list);
        request("request in a tree that passes another", PASSING, list);
        return list.format(
                        "delay",
                        12L,
                        until -> LockCodec.delay(until, 13).toArray(),
                        bytes -> LockCodec.delay(new KeyValue(Bytes.EMPTY, Bytes.wrap(bytes), 1, 1, 1, 0)))
                .tests();
    }

    private static void request(String name, LockEntry entry, FormatList list) {
        LockKey key = new LockKey(entry.space(), entry.names().get(0), entry.priority(), entry.ticket());
        list.format(
                name + ", its key",
                key,
                value -> value.bytes().toArray(),
                bytes -> Objects.requireNonNull(LockKey.of(Bytes.wrap(bytes))));
        list.format(
                name,
                entry,
                value -> LockCodec.encode(value).toArray(),
                bytes -> LockEntry.of(new KeyValue(key.bytes(), Bytes.wrap(bytes), 1, 1, 1, entry.session())));
    }
}
