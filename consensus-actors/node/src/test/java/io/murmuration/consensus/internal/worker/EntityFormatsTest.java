package io.murmuration.consensus.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Shards;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Item;
import io.murmuration.consensus.entity.Link;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.format.FormatList;
import io.murmuration.consensus.internal.worker.EntityMessage.Batch;
import io.murmuration.consensus.internal.worker.EntityMessage.Envelope;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import io.murmuration.consensus.internal.worker.EntityMessage.LinkFrame;
import io.murmuration.consensus.internal.worker.EntityMessage.Packed;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** What regions agree on with those of other releases, during an upgrade. */
class EntityFormatsTest {

    private final EntitySerializer serializer = new EntitySerializer();

    private static List<Integer> slots(int count) {
        return Stream.of("ann", "bob", "cart-17", "cart-18", "Zoë", "東京")
                .map(id -> Shards.slotOf(Bytes.of(id), count))
                .toList();
    }

    /** Otherwise an entity would run twice: in one slot for old nodes, in another for new ones. */
    @Test
    void anIdKeepsItsSlot() {
        assertThat(slots(7)).containsExactly(4, 3, 0, 6, 0, 1);
        assertThat(slots(30)).containsExactly(3, 5, 19, 2, 7, 29);
        assertThat(slots(1_000)).containsExactly(493, 105, 409, 42, 767, 759);
    }

    @Test
    void theSerializerKeepsItsIdentifier() {
        assertThat(serializer.identifier()).isEqualTo(1_734_502_114);
    }

    @TestFactory
    Stream<DynamicTest> messagesAreSentAsReleasedVersionsDo() {
        FormatList formats = FormatList.exchanged("entities");
        Packed packed = new Packed(33, "Add", new byte[] {1, 2, 3}, "asker");
        add(formats, "batch", "B", new Batch("region", false, List.of(new Envelope(5, 77, "Zoë", packed))));
        add(formats, "returned marker", "B", new Batch("region", true, List.of(Envelope.marker(5, 77))));
        for (Outcome outcome : Outcome.values()) {
            add(formats, "outcome " + outcome, "F", new Failure(new Loss(outcome, Reason.DEADLINE, "why")));
        }
        for (Reason reason : Reason.values()) {
            add(formats, "reason " + reason, "F", new Failure(Loss.dropped(reason, "why")));
        }
        Packed bare = new Packed(33, "Add", new byte[] {1, 2, 3}, "");
        List<Item<EntityMessage>> items = List.of(
                new Item.Send<>(9, 5, 77, true, "Zoë", bare),
                new Item.Settled<>(8, null),
                new Item.Settled<>(7, Loss.unknown(Reason.MACHINE, "why")),
                new Item.Returned<>(6),
                new Item.Reply<>("asker", bare),
                new Item.Leaving<>());
        add(formats, "items", "L", new LinkFrame("place", new Link.Frame<>(1, 2, 3, 4, 5, 6, Link.Kind.PLAIN, items)));
        Item<EntityMessage> traced =
                new Item.Send<>(9, 5, 77, false, "Zoë", new Packed(33, "Add", new byte[] {1}, "", "traceparent:x"));
        add(
                formats,
                "traced",
                "L",
                new LinkFrame("place", new Link.Frame<>(1, 2, 3, 4, 5, 6, Link.Kind.PLAIN, List.of(traced))));
        for (Link.Kind kind : Link.Kind.values()) {
            add(
                    formats,
                    "frame " + kind,
                    "L",
                    new LinkFrame("place", new Link.Frame<>(1, 2, 3, 4, 0, 6, kind, List.of())));
        }
        return formats.tests();
    }

    private void add(FormatList formats, String name, String manifest, Object message) {
        formats.format(
                name,
                message,
                written -> {
                    assertThat(serializer.manifest(written)).isEqualTo(manifest);
                    return serializer.toBinary(written);
                },
                bytes -> serializer.fromBinary(bytes, manifest));
    }
}
