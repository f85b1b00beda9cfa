package io.murmuration.membership.internal.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static scala.jdk.javaapi.CollectionConverters.asScala;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Multimap;
import com.google.common.collect.Range;
import com.google.common.collect.Table;
import java.math.BigDecimal;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import scala.concurrent.duration.FiniteDuration;

/** Neither equals nor the elements of a class count for its fields, unless its library is known. */
@SuppressWarnings({"serial", "JdkObsolete"}) // only Jackson writes these, and reads a queue as a LinkedList
class LibrariesTest {

    /** A module writes it, and its equals leaves the note out. */
    static class Ticket implements Comparable<Ticket> {
        final String id = "a";
        final String note;

        Ticket(String note) {
            this.note = note;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Ticket ticket && ticket.id.equals(id);
        }

        @Override
        public int hashCode() {
            return id.hashCode();
        }

        @Override
        public int compareTo(Ticket other) {
            return id.compareTo(other.id);
        }
    }

    static class Urgent extends Ticket {
        final int level = 3;

        Urgent() {
            super("");
        }
    }

    static class Hiding extends Ticket {
        @SuppressWarnings("HidingField") // the mistake that is refused
        final String note = "own";

        Hiding(String note) {
            super(note);
        }
    }

    abstract static class NoteIsCache {
        @JsonIgnore
        String note;
    }

    static class Price extends BigDecimal {
        final String currency = "EUR";

        Price() {
            super(1);
        }
    }

    static class Page extends AbstractList<String> {
        final int total = 70;

        @Override
        public String get(int index) {
            return "a";
        }

        @Override
        public int size() {
            return 1;
        }
    }

    static class Dated extends AbstractMap.SimpleEntry<String, String> {
        final long millis;

        Dated(long millis) {
            super("a", "b");
            this.millis = millis;
        }
    }

    static class Versioned extends AtomicReference<String> {
        final int version;

        Versioned(int version) {
            this.version = version;
        }
    }

    private static final Ticket NOTED = new Ticket("call back");
    private static final Ticket BARE = new Ticket("");

    private static Copies copies(SimpleModule module) {
        for (Class<?> type : List.of(
                Ticket.class,
                Multimap.class,
                Table.class,
                Range.class,
                FiniteDuration.class,
                scala.Option.class,
                scala.math.BigDecimal.class,
                scala.collection.Iterable.class)) {
            module.addSerializer(type, ToStringSerializer.instance);
        }
        return new Copies(JsonPayloads.builder().addModule(module).build());
    }

    static Stream<Arguments> changed() {
        return Stream.of(
                Arguments.of(NOTED, BARE, ".note"),
                Arguments.of(NOTED, BARE, "mix-in"),
                Arguments.of(new Hiding("call back"), new Hiding(""), ".note"),
                Arguments.of(new Urgent(), BARE, "@JsonSubTypes"),
                Arguments.of(new Price(), BigDecimal.ONE, "with its class"),
                Arguments.of(new Page(), new ArrayList<>(List.of("a")), "plain collection"),
                Arguments.of(new Dated(5), Map.entry("a", "b"), "plain collection"),
                Arguments.of(new Dated(5), new Dated(0), ".millis"),
                Arguments.of(new Versioned(5), new Versioned(0), ".version"),
                Arguments.of(EvictingQueue.create(5), new LinkedList<>(), "plain collection"),
                Arguments.of(Range.atLeast(NOTED), Range.atLeast(BARE), ".note"),
                Arguments.of(ImmutableListMultimap.of(1, NOTED), ImmutableListMultimap.of(1, BARE), ".note"),
                Arguments.of(ImmutableSetMultimap.of(1, 2), ImmutableListMultimap.of(1, 2), "java.util.Set"),
                Arguments.of(ImmutableTable.of(1, 2, NOTED), ImmutableTable.of(1, 2, BARE), ".note"),
                Arguments.of(scala.Option.apply(NOTED), scala.Option.apply(BARE), ".note"),
                Arguments.of(
                        asScala(List.of(NOTED)).toList(), asScala(List.of(BARE)).toList(), "[0].note"),
                Arguments.of(asScala(List.of(5L)).toList(), asScala(List.of(5)).toList(), "java.lang.Long"),
                Arguments.of(asScala(Map.of(1, NOTED)), asScala(Map.of(1, BARE)), ".note"),
                Arguments.of(asScala(Map.of(1, 2)).withDefaultValue(0), asScala(Map.of(1, 2)), "plain collection"));
    }

    @ParameterizedTest(name = "{index}: {2}")
    @MethodSource("changed")
    void aLostFieldIsFound(Object original, Object copy, String said) {
        assertThat(copies(new SimpleModule()).change(original, copy))
                .hasValueSatisfying(change -> assertThat(change).contains(said));
    }

    static Stream<Arguments> kept() {
        List<Integer> many = Collections.nCopies(100_000, 1);
        return Stream.of(
                Arguments.of(NOTED, new Ticket("call back")),
                Arguments.of(ImmutableList.of(1, 2, 3).subList(1, 3), new ArrayList<>(List.of(2, 3))),
                Arguments.of(ImmutableMap.of(1, 2, 3, 4), new HashMap<>(Map.of(1, 2, 3, 4))),
                Arguments.of(
                        ImmutableListMultimap.of(1, 2, 1, 3),
                        ArrayListMultimap.create(ImmutableListMultimap.of(1, 2, 1, 3))),
                Arguments.of(ImmutableTable.of(1, 2, 3), HashBasedTable.create(ImmutableTable.of(1, 2, 3))),
                Arguments.of(Range.closed(1, 5), Range.closed(1, 5)),
                Arguments.of(asScala(many).toList(), asScala(many).toVector()),
                Arguments.of(new FiniteDuration(60, TimeUnit.SECONDS), new FiniteDuration(1, TimeUnit.MINUTES)),
                Arguments.of(scala.math.BigDecimal.exact("1.5"), scala.math.BigDecimal.exact("1.5")));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("kept")
    void theStorageOfAKnownLibraryMayDiffer(Object original, Object copy) {
        assertThat(copies(new SimpleModule()).change(original, copy)).isEmpty();
    }

    @Test
    void aMixInDeclaresACache() {
        SimpleModule module = new SimpleModule().setMixInAnnotation(Ticket.class, NoteIsCache.class);

        assertThat(copies(module).change(NOTED, BARE)).isEmpty();
    }
}
