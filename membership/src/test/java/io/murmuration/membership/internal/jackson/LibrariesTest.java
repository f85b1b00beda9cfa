package io.murmuration.membership.internal.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static scala.jdk.javaapi.CollectionConverters.asScala;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Range;
import com.google.protobuf.Timestamp;
import java.math.BigDecimal;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.xml.datatype.DatatypeFactory;
import javax.xml.namespace.QName;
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

    /** As an object of Kotlin. */
    static class Open {
        static final Open INSTANCE = new Open();
    }

    static class Step {
        static final Step EMPTY = new Step();
        static Step latest;
    }

    @SuppressWarnings("ArrayRecordComponent") // its equals is what is tested
    record Digest(byte[] bytes) {
        static final Digest NONE = new Digest(new byte[0]);
    }

    record Level(int value) {
        static final Level LOW = new Level(1);
    }

    /** Its initializer fails, as for a setting that is missing. */
    static final class Service {
        static final Object LOCK = Integer.valueOf("unset");

        static final class State {}
    }

    private static Set<String> sortedBy(Function<String, Character> key) {
        Set<String> sorted = new TreeSet<>(Comparator.comparing(key));
        sorted.addAll(List.of("az", "by"));
        return sorted;
    }

    static final class Money {
        final BigDecimal amount;

        Money(String amount) {
            this.amount = new BigDecimal(amount);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Money money && money.amount.compareTo(amount) == 0;
        }

        @Override
        public int hashCode() {
            return amount.intValue();
        }
    }

    record Loans(ArrayListMultimap<String, String> value) {}

    record Times(Set<Timestamp> value) {}

    private static scala.collection.immutable.Map<Integer, Object> scalaMap(Object value) {
        return new scala.collection.immutable.Map.Map1<>(1, value);
    }

    private static Object calendar(String text) {
        return DatatypeFactory.newDefaultInstance().newXMLGregorianCalendar(text);
    }

    private static final Ticket NOTED = new Ticket("call back");
    private static final Ticket BARE = new Ticket("");

    private static Copies copies(SimpleModule module) {
        for (Class<?> type : List.of(
                Ticket.class,
                Money.class,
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
                Arguments.of(NOTED, BARE, "@JsonIgnore"),
                Arguments.of(new Hiding("call back"), new Hiding(""), ".note"),
                Arguments.of(new Urgent(), BARE, "@JsonSubTypes"),
                Arguments.of(new Price(), BigDecimal.ONE, "with its class"),
                Arguments.of(new Page(), new ArrayList<>(List.of("a")), "plain collection"),
                Arguments.of(new Dated(5), Map.entry("a", "b"), "plain collection"),
                Arguments.of(new Dated(5), new Dated(0), ".millis"),
                Arguments.of(new Versioned(5), new Versioned(0), ".version"),
                Arguments.of(EvictingQueue.create(5), new LinkedList<>(), "plain collection"),
                Arguments.of(Range.atLeast(NOTED), Range.atLeast(BARE), ".note"),
                Arguments.of(ImmutableListMultimap.of(1, 2), ImmutableListMultimap.of(1, 2), "transient fields"),
                Arguments.of(HashBiMap.create(), new HashMap<>(), "transient fields"),
                Arguments.of(Collections.unmodifiableList(new Page()), List.of("a"), "in a wrapper"),
                Arguments.of(
                        Collections.synchronizedMap(Collections.unmodifiableMap(HashBiMap.create())),
                        Map.of(),
                        "in a wrapper"),
                Arguments.of(Open.INSTANCE, new Open(), "singleton"),
                Arguments.of(Step.EMPTY, new Step(), "constant"),
                Arguments.of(Digest.NONE, new Digest(new byte[0]), "constant"),
                Arguments.of(List.of(1), asScala(List.of(1)).toList(), "with its type"),
                Arguments.of(new HashMap<>(Map.of(1, 2)), scalaMap(2), "with its type"),
                Arguments.of(new ArrayDeque<>(List.of(1)), new ArrayList<>(List.of(1)), "with its type"),
                Arguments.of(sortedBy(text -> text.charAt(0)), sortedBy(text -> text.charAt(1)), "[0]"),
                Arguments.of(calendar("2027-03-01T00:30:00+02:00"), calendar("2027-02-28T22:30:00Z"), "not equal"),
                Arguments.of(new QName("shop", "order", "s"), new QName("shop", "order"), "prefix"),
                Arguments.of(
                        new DecimalNode(new BigDecimal("10.50")), new DecimalNode(new BigDecimal("10.5")), "not equal"),
                Arguments.of(
                        scala.collection.immutable.ListSet.from(asScala(List.of(1))),
                        asScala(List.of(1)).toSet(),
                        "ListSet"),
                Arguments.of(scala.Option.apply(NOTED), scala.Option.apply(BARE), ".note"),
                Arguments.of(
                        asScala(List.of(NOTED)).toList(), asScala(List.of(BARE)).toList(), "[0].note"),
                Arguments.of(asScala(List.of(5L)).toList(), asScala(List.of(5)).toList(), "java.lang.Long"),
                Arguments.of(scalaMap(NOTED), scalaMap(BARE), ".note"),
                Arguments.of(scalaMap(2).withDefaultValue(0), scalaMap(2), "with its class"));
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
                Arguments.of(Level.LOW, new Level(1)),
                Arguments.of(new Service.State(), new Service.State()),
                Arguments.of(ImmutableList.of(1, 2, 3).subList(1, 3), new ArrayList<>(List.of(2, 3))),
                Arguments.of(ImmutableMap.of(1, 2, 3, 4), new HashMap<>(Map.of(1, 2, 3, 4))),
                Arguments.of(Collections.unmodifiableList(ImmutableList.of(1, 2)), List.of(1, 2)),
                Arguments.of(Collections.unmodifiableList(new Page()), Collections.unmodifiableList(new Page())),
                Arguments.of(ImmutableSortedSet.of(1, 2), new TreeSet<>(List.of(1, 2))),
                Arguments.of(scala.Option.apply(new byte[] {1}), scala.Option.apply(new byte[] {1})),
                Arguments.of(new scala.Tuple2$mcII$sp(1, 2), new scala.Tuple2<>(1, 2)),
                Arguments.of(new Money("1E+1"), new Money("10")),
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
    void aSingletonThatIsCreatedAfterTheFirstCheckIsFound() {
        Copies copies = copies(new SimpleModule());
        assertThat(copies.change(new Step(), new Step())).isEmpty();

        Step.latest = new Step();

        assertThat(copies.change(Step.latest, new Step())).isPresent();
    }

    @Test
    void aStateThatJacksonWouldWriteWithoutItsElementsIsRefused() {
        Loans state = new Loans(ArrayListMultimap.create(ImmutableListMultimap.of("ann", "book")));

        assertThatThrownBy(() -> new JsonStates<>(Loans.class).write(state))
                .hasMessageContaining("Loans.value")
                .hasMessageContaining("transient fields");
    }

    @Test
    void aStateWithTheCachedHashOfProtocolBuffersIsRefused() {
        Times state = new Times(Set.of(Timestamp.newBuilder().setSeconds(5).build()));

        assertThatThrownBy(() -> new JsonStates<>(Times.class).write(state)).hasMessageContaining("store its bytes");
    }

    @Test
    void aMixInDeclaresACache() {
        SimpleModule module = new SimpleModule().setMixInAnnotation(Ticket.class, NoteIsCache.class);

        assertThat(copies(module).change(NOTED, BARE)).isEmpty();
    }
}
