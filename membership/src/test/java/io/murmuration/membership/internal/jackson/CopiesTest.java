package io.murmuration.membership.internal.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A state comes back as it was saved, or is refused. */
@SuppressWarnings("UnnecessaryStringBuilder") // it is one of the values
class CopiesTest {

    record Any(Object value) {}

    record Amount(Number value) {}

    record Plain(Map<Integer, String> value) {}

    record Hashed(HashSet<String> value) {}

    record Many(Collection<String> value) {}

    record Tasks(Queue<Integer> value) {}

    record Sorted(TreeMap<Integer, String> value) {}

    record Names(SortedSet<String> value) {}

    record Days(Map<DayOfWeek, String> value) {}

    record Keys(Map<Object, String> value) {}

    record Maybe(Optional<Object> value) {}

    record Renamed(@JsonProperty("v") Object value) {}

    record Rounded(@JsonFormat(pattern = "HH:mm") LocalTime value) {}

    record Article(String name) {}

    record Stock(Map<Article, Integer> value) {}

    record Shelf(@JsonValue String name) {}

    record Reversed(TreeSet<Integer> value) {
        Reversed {
            TreeSet<Integer> sorted = new TreeSet<>(Comparator.reverseOrder());
            sorted.addAll(value);
            value = sorted;
        }
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static class Ring {
        Ring next = this;
        transient long cache = System.identityHashCode(this);
    }

    static class Mutable {
        Object value = "";

        Mutable with(Object next) {
            value = next;
            return this;
        }
    }

    record Typed(
            EnumMap<DayOfWeek, Long> days,
            EnumSet<DayOfWeek> open,
            Set<String> inOrder,
            Map<Shelf, List<UUID>> shelves,
            PriorityQueue<Integer> due,
            BigDecimal money,
            Optional<ZonedDateTime> at,
            List<byte[]> bytes,
            @JsonIgnore Object own) {}

    @SuppressWarnings("serial") // only Jackson writes it
    static class Lines extends ArrayList<String> {
        String owner = "";
        transient long cache = System.identityHashCode(this);

        Lines of(String name) {
            owner = name;
            return this;
        }
    }

    record Cart(Lines value) {}

    record Headers(Map<String, String> value) {}

    record Seats(BitSet value) {}

    record Filter(Pattern value) {}

    record Options(Properties value) {}

    record Labels(@JsonValue Set<String> value) {
        @JsonCreator
        Labels {}
    }

    static class Code {
        final String text;
        int value;
        transient long cache = System.identityHashCode(this);

        Code(String text) {
            this.text = text;
        }

        Code with(int next) {
            value = next;
            return this;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    static class AsValue extends Code {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        AsValue(String text) {
            super(text);
        }

        @JsonValue
        String text() {
            return text;
        }
    }

    @JsonSerialize(using = ToStringSerializer.class)
    static final class EqualByText extends Code {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        EqualByText(String text) {
            super(text);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof EqualByText code && code.text.equals(text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    static final class Boxed {
        @JsonValue
        final String text;

        final ReentrantLock lock = new ReentrantLock();
        Object value;
        int hash;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Boxed(String text) {
            this.text = text;
            value = switch (text) {
                case "bytes" -> new byte[0];
                case "count" -> new AtomicLong();
                case "chain" ->
                    Stream.iterate(new Any(""), Any::new)
                            .skip(200_000)
                            .findFirst()
                            .orElseThrow();
                default -> new StringBuilder();
            };
        }

        Boxed with(Object next) {
            value = next;
            hash = hashCode();
            return this;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Boxed boxed && boxed.text.equals(text);
        }

        @Override
        public int hashCode() {
            hash = text.hashCode();
            return hash;
        }
    }

    static class Behind {
        final transient Object hidden;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Behind(Object hidden) {
            this.hidden = hidden;
        }

        @JsonValue
        Object value() {
            return hidden;
        }
    }

    static class Accessors {
        transient Object hidden;

        @JsonProperty
        Object getValue() {
            return hidden;
        }

        @JsonProperty
        Accessors setValue(Object next) {
            hidden = next;
            return this;
        }
    }

    static class Appending {
        @JsonIgnore
        final List<String> names = new ArrayList<>(List.of("default"));

        @JsonProperty
        List<String> getValue() {
            return names;
        }

        void setValue(List<String> more) {
            names.addAll(more);
        }
    }

    /** Its copy has a smaller table, and so another order. */
    static class Indexed {
        @JsonIgnore
        Set<Integer> index = new HashSet<>(64);

        @JsonProperty
        List<Integer> getValue() {
            return List.copyOf(index);
        }

        @JsonProperty
        void setValue(List<Integer> all) {
            index = new HashSet<>(all);
        }
    }

    static class Job {
        int number;
        String value;

        Job with(String next) {
            value = next;
            return this;
        }

        @JsonIgnore
        boolean isValue() {
            return value != null;
        }
    }

    record Secret(
            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
            String value) {}

    static class Stamp {
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        String issued = "today";
    }

    record Invoice(Stamp value) {}

    @JsonFormat(shape = JsonFormat.Shape.OBJECT)
    @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.NONE)
    @SuppressWarnings("serial") // only Jackson writes it
    static class Page extends ArrayList<String> {
        @JsonProperty
        int total;

        Page with(String element) {
            add(element);
            return this;
        }
    }

    record Result(Page value) {}

    static class Parent {
        @JsonManagedReference
        final Set<Child> value = new HashSet<>();

        Parent withChild() {
            Child child = new Child();
            child.parent = this;
            value.add(child);
            return this;
        }
    }

    static final class Child {
        @JsonBackReference
        Parent parent;

        int age;

        @Override
        @SuppressWarnings("ReferenceEquality") // Only the same object counts.
        public boolean equals(Object other) {
            return other instanceof Child child && child.parent == parent;
        }

        @Override
        public int hashCode() {
            return parent == null ? 0 : 1;
        }
    }

    /** As Lombok makes it for a field with a default. */
    @JsonDeserialize(builder = Built.Builder.class)
    static class Built {
        String value = "new";

        @JsonPOJOBuilder(withPrefix = "")
        static class Builder {
            final Built built = new Built();

            Builder value(String next) {
                built.value = next;
                return this;
            }

            Built build() {
                return built;
            }
        }
    }

    @JsonDeserialize(builder = Defaulted.Builder.class)
    static class Defaulted {
        String issued = "today";

        static class Builder {
            Defaulted build() {
                return new Defaulted();
            }
        }
    }

    @SuppressWarnings("serial") // only Jackson writes it
    static class Recent extends LinkedHashMap<Integer, String> {
        Recent() {}

        Recent(boolean inAccessOrder) {
            super(4, 1, inAccessOrder);
            putAll(TWO);
        }
    }

    record Cache(Recent value) {}

    record Top(List<Map.Entry<Integer, String>> value) {}

    record Buffered(ByteBuffer value) {}

    record Dated(Date value) {}

    record Line(Map.Entry<String, Mutable> value) {}

    static class Hiding extends Mutable {
        @SuppressWarnings("HidingField") // the mistake that is refused
        Object value = "own";
    }

    private static Map<Integer, String> inAccessOrder() {
        Map<Integer, String> recent = new LinkedHashMap<>(4, 1, true);
        recent.putAll(TWO);
        return recent;
    }

    private static Properties withDefault() {
        Properties defaults = new Properties();
        defaults.setProperty("colour", "red");
        return new Properties(defaults);
    }

    record Tags(Set<String> value) {}

    record Document(JsonNode value) {}

    record Hashes(Set<Mutable> value) {
        Hashes {
            value = new HashSet<>(value);
        }
    }

    record Copied(Set<Mutable> value) {
        Copied {
            value = Set.copyOf(value);
        }
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static class Person {
        List<Integer> marks = List.of();
        HashSet<Person> friends = new HashSet<>();
    }

    private static Set<Mutable> withoutEquals(int count, IntFunction<Object> value) {
        Set<Mutable> all = new HashSet<>();
        IntStream.range(0, count).forEach(i -> all.add(new Mutable().with(value.apply(i))));
        return all;
    }

    private static ObjectNode node() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static final Map<Integer, String> TWO = Map.of(9, "a", 3, "b");

    static Stream<Arguments> changed() {
        return Stream.of(
                Arguments.of(new Sorted(new TreeMap<>(Comparator.reverseOrder())), "comparator"),
                Arguments.of(new Names(new TreeSet<>(String.CASE_INSENSITIVE_ORDER)), "comparator"),
                Arguments.of(new Cart(new Lines().of("ann")), "only the elements"),
                Arguments.of(new Many(new Lines() {}), "plain collection"),
                Arguments.of(
                        new Headers(Collections.unmodifiableMap(new TreeMap<>(String.CASE_INSENSITIVE_ORDER))),
                        "sorted"),
                Arguments.of(new Tags(Collections.synchronizedSet(new TreeSet<>())), "sorted"),
                Arguments.of(new Document(node().put("price", new BigDecimal("0.12345678901234567890123"))), "format"),
                Arguments.of(new Document(node().putPOJO("id", new UUID(1, 2))), "format"),
                Arguments.of(new Hashes(withoutEquals(9, i -> i == 4 ? List.of(4L) : List.of(i))), "with its class"),
                Arguments.of(new Plain(new LinkedHashMap<>(4, 1, true)), "access order"),
                Arguments.of(new Plain(Collections.synchronizedMap(new LinkedHashMap<>(4, 1, true))), "wrapper"),
                Arguments.of(new Plain(Collections.unmodifiableMap(inAccessOrder())), "access order"),
                Arguments.of(new Tags(Collections.newSetFromMap(new LinkedHashMap<>(4, 1, true))), "wrapper"),
                Arguments.of(new Tags(Collections.newSetFromMap(new IdentityHashMap<>())), "identity"),
                Arguments.of(new Tasks(Collections.asLifoQueue(new ArrayDeque<>())), "wrapper"),
                Arguments.of(new Seats(BitSet.valueOf(new long[] {5})), "not equal"),
                Arguments.of(new Filter(Pattern.compile("spam", Pattern.CASE_INSENSITIVE)), "flags"),
                Arguments.of(new Options(withDefault()), "defaults"),
                Arguments.of(new Labels(new TreeSet<>(String.CASE_INSENSITIVE_ORDER)), "declare it as"),
                Arguments.of(new AsValue("tea").with(5), "not transient"),
                Arguments.of(new EqualByText("tea").with(5), "not transient"),
                Arguments.of(new Boxed("bytes").with(new byte[1]), "not equal"),
                Arguments.of(new Boxed("count").with(new AtomicLong(5)), "not equal"),
                Arguments.of(new Boxed("text").with(new StringBuilder("tea")), "not equal"),
                Arguments.of(new Behind(5L), "with its class"),
                Arguments.of(new Accessors().setValue(5L), "with its class"),
                Arguments.of(new Buffered(ByteBuffer.allocate(8).putInt(1)), "position"),
                Arguments.of(new Dated(java.sql.Date.valueOf("2027-01-01")), "with its class"),
                Arguments.of(new Appending(), "2 of its 1"),
                Arguments.of(new Hiding().with("of the superclass"), "not equal"),
                Arguments.of(new Tasks(new PriorityQueue<>()), "declare it as java.util.PriorityQueue"),
                Arguments.of(new Plain(new TreeMap<>()), "declare it as java.util.SortedMap"),
                Arguments.of(new Keys(new IdentityHashMap<>()), "identity"),
                Arguments.of(new Plain(new LinkedHashMap<>() {}), "plain collection"),
                Arguments.of(new Days(new EnumMap<>(DayOfWeek.class)), "declare it as java.util.EnumMap"),
                Arguments.of(new Hashed(new LinkedHashSet<>()), "declare it as java.util.LinkedHashSet"),
                Arguments.of(new Many(new HashSet<>()), "declare it as java.util.Set"),
                Arguments.of(new Any(Map.of("n", 5L)), "java.lang.Long is read as a java.lang.Integer"),
                Arguments.of(new Any(List.of(new UUID(1, 2))), "java.util.UUID is read as a java.lang.String"),
                Arguments.of(new Any(DayOfWeek.MONDAY), "with its class"),
                Arguments.of(new Any(new int[1]), "with its class"),
                Arguments.of(new Any(new Article("tea")), "@JsonSubTypes"),
                Arguments.of(new Renamed(5L), "with its class"),
                Arguments.of(new Mutable().with(5L), "with its class"),
                Arguments.of(new Amount(new BigDecimal("1.10")), "with its class"),
                Arguments.of(new Maybe(Optional.of(1.5f)), "with its class"),
                Arguments.of(new Keys(Map.of(1, "a")), "a key"),
                Arguments.of(new Stock(Map.of(new Article("tea"), 1)), "@JsonValue"),
                Arguments.of(new Rounded(LocalTime.of(1, 2, 3)), "format"));
    }

    static Stream<Arguments> leftOut() {
        return Stream.of(
                Arguments.of(new Job().with("failed"), "does not write this field"),
                Arguments.of(new Secret("hash"), "does not write this field"),
                Arguments.of(new Invoice(new Stamp()), "never read"),
                Arguments.of(new Result(new Page().with("a")), "0 of its 1"),
                Arguments.of(new Parent().withChild(), "does not find its elements"),
                Arguments.of(new Cache(new Recent(true)), "access order"));
    }

    @ParameterizedTest
    @MethodSource({"changed", "leftOut"})
    void aStateThatWouldChangeIsRefusedWithItsFieldAndARemedy(Object state, String remedy) {
        assertThatThrownBy(() -> json(state).write(state))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(state.getClass().getName() + ".value")
                .hasMessageContaining(remedy);
    }

    @Test
    void aFieldThatOnlyHappensToHaveItsDefaultIsRefused() {
        assertThatThrownBy(() -> new JsonStates<>(Defaulted.class).write(new Defaulted()))
                .hasMessageContaining("[issued] are written, but never read");
    }

    @Test
    void aRefusalOfJacksonNamesTheFieldButNoKey() {
        Any state = new Any(Map.of("ann", new Object()));

        assertThatThrownBy(() -> json(state).write(state))
                .hasMessageContaining("at .value[*]: ")
                .hasMessageNotContaining("\"ann\"");
    }

    @Test
    void aChainThatIsTooLongForTheStackIsRefused() {
        Boxed state = new Boxed("chain");

        assertThatThrownBy(() -> json(state).write(state))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("too deeply");
    }

    @Test
    void aGetterMayShowTheSameFieldsInAnotherOrder() {
        Indexed state = new Indexed();
        state.index.addAll(List.of(1, 16));
        JsonStates<Indexed> json = new JsonStates<>(Indexed.class);

        assertThat(json.read(json.write(state)).state().getValue()).containsExactly(16, 1);
    }

    static Stream<Object> kept() {
        return Stream.of(
                new Plain(TWO),
                new Plain(new HashMap<>(TWO)),
                new Plain(new LinkedHashMap<>(TWO)),
                new Plain(new ConcurrentHashMap<>(TWO)),
                new Sorted(new TreeMap<>(TWO)),
                new Names(new TreeSet<>(Comparator.<String>naturalOrder())),
                new Hashed(new HashSet<>(Arrays.asList("b", null, "a"))),
                new Many(List.of("b", "a")),
                new Tasks(new ArrayDeque<>(List.of(5, 1))),
                new Reversed(new TreeSet<>(List.of(1, 2))),
                new Any(Map.of("n", List.of(1, 1.5, "a", true, Long.MAX_VALUE))),
                new Maybe(Optional.empty()),
                new Ring(),
                new Built.Builder().value("paid").build(),
                new Top(List.copyOf(
                        Collections.unmodifiableMap(new TreeMap<>(TWO)).entrySet())),
                new Plain(Collections.synchronizedMap(new HashMap<>(TWO))),
                new Plain(Collections.unmodifiableMap(new LinkedHashMap<>(TWO))),
                new Tags(Collections.newSetFromMap(new ConcurrentHashMap<>())),
                new Labels(Set.of("a")),
                new AsValue("tea"),
                new Boxed("count").with(new AtomicLong()),
                new Accessors().setValue("tea"),
                new EqualByText("tea"),
                new Filter(Pattern.compile("(?i)spam")),
                new Line(Map.entry("a", new Mutable())),
                new Cart(new Lines()),
                new Document(null),
                new Document(
                        node().put("cents", 5L).set("more", node().arrayNode().add(1.5f))),
                5L,
                new Typed(
                        new EnumMap<>(Map.of(DayOfWeek.MONDAY, 1L)),
                        EnumSet.noneOf(DayOfWeek.class),
                        new LinkedHashSet<>(List.of("c", "a", "b")),
                        Map.of(new Shelf("top"), List.of(new UUID(1, 2))),
                        new PriorityQueue<>(List.of(5, 1, 3)),
                        new BigDecimal("1.10"),
                        Optional.of(ZonedDateTime.parse("2027-01-01T00:30+01:00[Europe/Berlin]")),
                        List.of(new byte[] {-1}),
                        5L));
    }

    @ParameterizedTest
    @MethodSource("kept")
    void anotherOneIsSavedAgainAndAgain(Object state) {
        JsonStates<Object> json = json(state);

        byte[] saved = json.write(state);

        assertThat(json.write(json.read(saved).state())).isEqualTo(saved);
    }

    static Stream<Object> unordered() {
        List<Person> people = Stream.generate(Person::new).limit(5).toList();
        for (int i = 0; i < people.size(); i++) {
            people.get(i).marks = List.of(i);
            people.get(i).friends.addAll(people);
        }
        return Stream.of(
                new Copied(withoutEquals(20, i -> "seat " + i)),
                new Hashes(withoutEquals(20, i -> List.of(i / 2))),
                new Hashes(withoutEquals(20_000, i -> i)),
                new Hashes(withoutEquals(20_000, i -> Map.of("n", List.of(i)))),
                people.get(0));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("unordered")
    void aSetOfObjectsWithoutEqualsIsSaved(Object state) {
        assertThat(json(state).write(state)).isNotEmpty();
    }

    @SuppressWarnings("unchecked") // it gets only this state
    private static JsonStates<Object> json(Object state) {
        return new JsonStates<>((Class<Object>) state.getClass());
    }
}
