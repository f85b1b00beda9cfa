package io.murmuration.membership.internal.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.murmuration.membership.UnreadablePayloadException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An old release saves the state of a newer one, and the other way round. */
class JsonStatesTest {

    record Line(String item, int count) {}

    record Address(String city) {}

    record Cart(String owner, Address address, List<Line> lines, Map<String, Line> gifts) {}

    @JsonIgnoreProperties(value = "former", ignoreUnknown = true)
    record Renewed(String owner) {}

    private static final String NEWER = "{'owner':'ann','address':{'city':'Rome','zip':'00100'},"
            + "'lines':[{'item':'pen','count':1,'price':1.10},{'item':'ink','count':2}],"
            + "'gifts':{'a':{'item':'mug','count':1,'wrapped':true}},'coupon':{'off':12345678901234567890.10}}";

    static <T> String save(Class<T> type, String stored, UnaryOperator<T> change) {
        JsonStates<T> states = new JsonStates<>(type);
        byte[] json = stored.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        JsonStates.Read<T> read = states.read(json);
        byte[] next = states.write(change.apply(read.state()), read);
        return new String(next, StandardCharsets.UTF_8).replace('"', '\'');
    }

    private static String withLines(UnaryOperator<List<Line>> change) {
        return save(
                Cart.class, NEWER, cart -> new Cart("ann", cart.address(), change.apply(cart.lines()), cart.gifts()));
    }

    @Test
    void fieldsThatAReleaseDoesNotKnowStayWhereTheyAre() {
        assertThat(save(Cart.class, NEWER, cart -> cart)).isEqualTo(NEWER);
        assertThat(save(Cart.class, NEWER, cart -> new Cart("bob", cart.address(), cart.lines(), cart.gifts())))
                .isEqualTo(NEWER.replace("ann", "bob"));
    }

    @Test
    void theyFollowTheirElement() {
        assertThat(withLines(lines -> List.of(new Line("new", 1), lines.get(1), lines.get(0))))
                .contains("[{'item':'new','count':1},{'item':'ink','count':2},{'item':'pen','count':1,'price':1.10}]");
    }

    @Test
    void noObjectOfAClassWithSuchAFieldGoes() {
        assertThatThrownBy(() -> withLines(lines -> lines.subList(1, 2))).hasMessageContaining("'price'");
        assertThatThrownBy(() -> withLines(lines -> lines.subList(0, 1))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> withLines(lines -> List.of())).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void objectsGoWhileTheFieldIsNullOrOfTheStateItself() {
        assertThat(save(
                        Stocks.class,
                        "{'all':[{'count':1,'for':null},{'count':1}],'newer':1}",
                        was -> new Stocks(List.of())))
                .isEqualTo("{'all':[],'newer':1}");
    }

    static final class Once {
        final Price[] all;

        @JsonCreator
        Once(@JsonProperty("all") Price[] all) {
            this.all = Stream.of(all).distinct().toArray(Price[]::new);
        }
    }

    @Test
    void aConstructorDropsNoSuchObjectFromAnArray() {
        assertThatThrownBy(() -> save(Once.class, "{'all':[{'cents':1,'in':'EUR'},{'cents':1}]}", was -> was))
                .hasMessageContaining("'in'");
    }

    @Test
    void aChangedElementWithSuchAFieldIsNotSaved() {
        assertThatThrownBy(() -> withLines(lines -> List.of(new Line("pen", 2), lines.get(1))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("'price'");
    }

    record Desk(Line current, List<Line> others) {}

    @Test
    void norIsANewObjectInThePlaceOfOneThatHasGoneOrMoved() {
        String stored = "{'current':{'item':'pen','count':1,'for':'ann'},'others':[]}";
        Line next = new Line("ink", 1);

        assertThatThrownBy(() -> save(Desk.class, stored, was -> new Desk(next, List.of())))
                .hasMessageContaining("'for'");
        assertThatThrownBy(() -> save(Desk.class, stored, was -> new Desk(next, List.of(was.current()))))
                .hasMessageContaining("'for'");
        assertThat(save(Desk.class, stored, was -> new Desk(was.current(), List.of(next))))
                .isEqualTo(stored.replace("[]", "[{'item':'ink','count':1}]"));
    }

    record Balance(int cents) {

        static final Balance ZERO = new Balance(0);

        @JsonCreator
        static Balance of(@JsonProperty("cents") int cents) {
            return cents == 0 ? ZERO : new Balance(cents);
        }
    }

    record Balances(Balance first, Balance second) {}

    @Test
    void aConstantGivesItsFieldsToNoOtherObject() {
        String stored = "{'first':{'cents':0,'in':'USD'},'second':{'cents':5,'in':'EUR'}}";

        assertThatThrownBy(() -> save(Balances.class, stored, was -> new Balances(was.first(), Balance.ZERO)))
                .hasMessageContaining("'in'");
    }

    record Distinct(Set<Price> all) {}

    @Test
    void elementsOfASetThatDifferOnlyInSuchAFieldAreNotSavedAsOne() {
        assertThatThrownBy(() -> save(Distinct.class, "{'all':[{'cents':1,'in':'EUR'},{'cents':1}]}", was -> was))
                .hasMessageContaining("'in'");
    }

    static final class Generated {
        final int cents;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Generated(Price json) {
            cents = json.cents();
        }
    }

    record AllGenerated(List<Generated> all) {}

    @Test
    void anObjectThatIsCreatedFromAnotherKeepsThoseOfThat() {
        String stored = "{'all':[{'cents':1,'in':'EUR'}]}";

        assertThat(save(AllGenerated.class, stored, was -> was)).isEqualTo(stored);
    }

    record Parcels(List<Line> open, Map<String, Line> shipped) {}

    @Test
    void theyFollowAnObjectThatMoves() {
        String stored = "{'open':[{'item':'pen','count':1,'note':'gift'}],'shipped':{}}";

        assertThat(save(
                        Parcels.class,
                        stored,
                        was -> new Parcels(List.of(), Map.of("a", was.open().get(0)))))
                .isEqualTo("{'open':[],'shipped':{'a':{'item':'pen','count':1,'note':'gift'}}}");
    }

    @Test
    void objectsThatDifferOnlyInSuchAFieldAreNotMixedUp() {
        String line = "{'item':'pen','count':%d,'for':'%s'}";
        String twins = "{'open':[" + line.formatted(1, "ann") + "," + line.formatted(1, "bob") + "],'shipped':{}}";

        assertThat(save(Parcels.class, twins, was -> was)).isEqualTo(twins);
        assertThatThrownBy(() -> save(Parcels.class, twins, was -> {
                    was.open().remove(was.open().get(1));
                    return was;
                }))
                .hasMessageContaining("'for'");
    }

    record Sold(List<Offer> open, Set<Offer> done) {

        Sold {
            open = open.stream().distinct().toList();
        }

        Sold all() {
            done.addAll(open);
            return new Sold(List.of(), done);
        }
    }

    @Test
    void norAreTheyMergedByASetOrAConstructor() {
        String plain = "{'item':'tea','price':{'cents':1}}";
        String euro = plain.replace("1", "1,'in':'EUR'");
        String sold = "{'open':[%s],'done':[%s]}";

        for (String stored : List.of(
                sold.formatted(euro, plain), sold.formatted(plain, euro), sold.formatted(euro + "," + plain, ""))) {
            assertThatThrownBy(() -> save(Sold.class, stored, Sold::all), "%s", stored)
                    .hasMessageContaining("'in'");
        }
    }

    record Pizza(Set<String> toppings) {}

    record Oven(Map<String, Pizza> shelves) {}

    @Test
    void norIsOneRemovedInPlaceOfAnEqualOne() {
        String ann = "{'toppings':['ham','egg'],'for':'ann'}";
        String stored = "{'shelves':{'a':" + ann + ",'b':{'toppings':['egg','ham'],'for':'bob'},'c':" + ann + "}}";

        assertThatThrownBy(() -> save(Oven.class, stored, was -> {
                    was.shelves().values().remove(was.shelves().get("b"));
                    return was;
                }))
                .hasMessageContaining("'for'");
    }

    @Test
    void norIsOneLostWhoseCopyASetRejects() {
        String stored =
                "{'open':[{'item':'tea','price':{'cents':2,'in':'EUR'}}],'done':[{'item':'tea','price':{'cents':1}}]}";

        assertThatThrownBy(() -> save(Sold.class, stored, was -> {
                    was.done().add(new Offer("tea", new Price(1)));
                    return new Sold(List.of(), was.done());
                }))
                .hasMessageContaining("'in'");
    }

    record Totals(int count) {

        @JsonProperty
        List<Integer> total() {
            return new ArrayList<>();
        }
    }

    static final class Summed {
        int count;

        @JsonProperty
        int total() {
            return 2 * count;
        }
    }

    record Doubled(int count) {

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        int total() {
            return 2 * count;
        }
    }

    @Test
    void aGetterThatWouldOverwriteTheFieldOfAnotherReleaseIsRefused() {
        for (Class<?> type : List.of(Summed.class, Doubled.class, Totals.class)) {
            assertThatThrownBy(() -> save(type, "{'count':1,'total':[80]}", was -> was))
                    .hasMessageContaining("[total] are written, but never read");
        }
    }

    record Chain(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXTERNAL_PROPERTY, property = "how")
            Payment payment,

            Chain next) {}

    @Test
    void aRecordThatNamesTheSubclassOfItsFieldKeepsThem() {
        String paid = "'payment':{'charged':5,'txn':7},'how':'charge'";
        String next = "'next':{" + paid + ",'next':null,'newer':2}";

        assertThat(save(Chain.class, "{'newer':1," + paid + "," + next + "}", was -> was))
                .isEqualTo("{" + paid + "," + next + ",'newer':1}");
    }

    record Price(int cents) {}

    record Offer(String item, Price price) {}

    record Offers(List<Offer> all) {}

    private static final String OFFERS = "{'all':[{'item':'tea','price':{'cents':1,'in':'EUR'}},"
            + "{'item':'mug','price':{'cents':1,'in':'USD'}}]}";

    @Test
    void equalPartsOfElementsKeepTheirOwnFields() {
        assertThat(save(
                        Offers.class,
                        OFFERS,
                        was -> new Offers(List.of(was.all().get(1), was.all().get(0)))))
                .startsWith("{'all':[{'item':'mug','price':{'cents':1,'in':'USD'}}");
        assertThatThrownBy(() -> save(
                        Offers.class,
                        OFFERS,
                        was -> new Offers(List.of(was.all().get(1), new Offer("pot", new Price(1))))))
                .hasMessageContaining("'in'");
    }

    @Test
    void aNullInARecordHindersNoChange() {
        assertThat(save(
                        Offers.class,
                        OFFERS.replaceAll("'[A-Z]+'", "null"),
                        was -> new Offers(List.of(new Offer("pot", new Price(1))))))
                .isEqualTo("{'all':[{'item':'pot','price':{'cents':1}}]}");
    }

    record Copied(List<Price> all) {

        Copied {
            all = all.stream().map(each -> new Price(each.cents())).toList();
        }
    }

    @Test
    void anObjectThatAConstructorReplacesIsNotSavedWithoutItsFields() {
        assertThatThrownBy(() -> save(Copied.class, "{'all':[{'cents':1,'in':'EUR'}]}", was -> was))
                .hasMessageContaining("'in'");
    }

    @JsonIgnoreProperties("removed")
    static class Counted {
        int count;
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonDeserialize(builder = Stock.Builder.class)
    static final class Stock extends Counted {

        @JsonPOJOBuilder
        static final class Builder {
            private final Stock stock = new Stock();

            public Builder withCount(int count) {
                stock.count = count;
                return this;
            }

            public Stock build() {
                return stock;
            }
        }
    }

    record Stocks(List<Stock> all) {}

    @Test
    void anElementThatIsChangedInPlaceKeepsThoseThatNoSuperclassNames() {
        assertThat(save(Stocks.class, "{'all':[{'count':1,'removed':1,'newer':2}]}", was -> {
                    was.all().get(0).count++;
                    return was;
                }))
                .isEqualTo("{'all':[{'count':2,'newer':2}]}");
    }

    static final class Derived {
        int count;

        @JsonIgnore
        int total;
    }

    record Secret(int count, @JsonIgnore int total) {}

    @Test
    void aFieldThatOnlyThisReleaseIgnoresStays() {
        String stored = "{'count':1,'total':80}";

        assertThat(save(Derived.class, stored, was -> was)).isEqualTo(stored);
        assertThat(save(Secret.class, stored, was -> was)).isEqualTo(stored);
        assertThat(save(Secret.class, "{'count':1}", was -> new Secret(2, 5))).isEqualTo("{'count':2}");
    }

    static final class Constructed {
        final int count;
        final transient int total;
        final transient int grandTotal;

        @JsonCreator
        Constructed(
                @JsonProperty("count") int count,
                @JsonProperty("total") int total,
                @JsonProperty("grand_total") int grandTotal) {
            this.grandTotal = grandTotal;
            this.count = count;
            this.total = total;
        }
    }

    @JsonDeserialize(builder = Assembled.Builder.class)
    static final class Assembled {
        int count;
        transient int total;

        @JsonPOJOBuilder
        static final class Builder {
            private final Assembled built = new Assembled();

            Builder withCount(int count) {
                built.count = count;
                return this;
            }

            Builder withTotal(int total) {
                built.total = total;
                return this;
            }

            @JsonIgnore
            Builder withLabel(String label) {
                return this;
            }

            public Assembled build() {
                return built;
            }
        }
    }

    @Test
    void oneThatItsConstructorOrBuilderWouldTakeIsNotRead() {
        String stored = "{'count':1,'total':null,'label':'x'}";

        for (Class<?> type : List.of(Constructed.class, Assembled.class)) {
            assertThat(save(type, stored, was -> was)).isEqualTo(stored);
            assertThatThrownBy(() -> save(type, stored.replace("null", "80"), was -> was))
                    .hasMessageContaining("'total'");
        }
        assertThatThrownBy(() -> save(Constructed.class, "{'grand_total':90}", was -> was))
                .hasMessageContaining("'grand_total'");
    }

    record Migrated(int cents, @JsonIgnore String label) {

        @JsonCreator
        static Migrated of(@JsonProperty("cents") int cents, @JsonProperty("euros") int euros) {
            return new Migrated(cents + 100 * euros, "");
        }
    }

    @JsonIgnoreProperties("former")
    @JsonDeserialize(builder = Cached.Builder.class)
    static final class Cached {
        int count;
        transient int total;

        static final class Builder {
            int count;
            int sum;
            int former;

            public Cached build() {
                Cached built = new Cached();
                built.count = count;
                built.total = sum + former;
                return built;
            }
        }
    }

    @Test
    void norIsOneThatItsFactoryOrAFieldOfItsBuilderWouldTakeUnlessItMayGo() {
        assertThatThrownBy(() -> save(Migrated.class, "{'euros':80}", was -> was))
                .hasMessageContaining("'euros'");
        assertThatThrownBy(() -> save(Cached.class, "{'sum':80}", was -> was)).hasMessageContaining("'sum'");
        assertThat(save(Cached.class, "{'count':1,'former':80}", was -> was)).isEqualTo("{'count':1}");
    }

    @JsonDeserialize(builder = Sale.Builder.class)
    interface Priced {}

    static final class Sale implements Priced {
        int cents;

        static final class Builder {
            int cents;

            public Priced build() {
                Sale built = new Sale();
                built.cents = cents;
                return built;
            }
        }
    }

    @Test
    void aBuilderMayReturnASupertypeIfTheDeclaredClassShowsItsFields() {
        String stored = "{'cents':5,'newer':1}";

        assertThat(save(Sale.class, stored, was -> was)).isEqualTo(stored);
        assertThatThrownBy(() -> new JsonStates<>(Priced.class).write(new Sale()))
                .hasMessageContaining("'cents'");
    }

    static final class Taxed {
        int net;
        transient int percent = 19;

        Taxed() {}

        Taxed(int net, int percent) {
            this.net = net;
            this.percent = percent;
        }
    }

    @Test
    void suchAFieldKeepsTheValueOfTheUsualConstructor() {
        assertThat(save(Taxed.class, "{'net':100}", was -> new Taxed(was.net + was.percent, 0)))
                .isEqualTo("{'net':119}");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    @JsonTypeName("boxed")
    record Boxed(int count, Cost cost) {}

    record Cost(@JsonValue Price price) {

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Cost {}
    }

    @Test
    void aWrapperDoesNotTakeTheFieldsOfItsContent() {
        String stored = "{'boxed':{'count':1,'cost':{'cents':1,'in':'EUR'},'newer':1}}";

        assertThat(save(Boxed.class, stored, was -> new Boxed(2, was.cost())))
                .isEqualTo(stored.replace("'count':1", "'count':2"));
    }

    @JsonFormat(shape = JsonFormat.Shape.OBJECT)
    enum Rate {
        LOW;

        final int percent = 7;
    }

    @JsonFormat(shape = JsonFormat.Shape.NUMBER)
    enum Rank {
        FIRST
    }

    @Test
    void aConstantIsNoObjectAndNoOrdinal() {
        assertThatThrownBy(() -> new JsonStates<>(Rate.class).write(Rate.LOW)).hasMessageContaining("@JsonValue");
        assertThatThrownBy(() -> new JsonStates<>(Rank.class).write(Rank.FIRST)).hasMessageContaining("@JsonValue");
    }

    enum End {
        @JsonAlias("REFUNDED")
        CLOSED
    }

    record Ends(End last, Map<End, Integer> counts) {}

    @Test
    void aConstantIsReadOnlyAsItIsWritten() {
        for (String stored : List.of("{'last':0}", "{'last':'REFUNDED'}", "{'counts':{'REFUNDED':1}}")) {
            assertThatThrownBy(() -> save(Ends.class, stored, was -> was), "%s", stored)
                    .hasMessageContaining("no constant");
        }
    }

    enum Level {
        LOW,
        HIGH;

        @JsonValue
        int code() {
            return this == LOW ? 0 : 1;
        }

        @JsonCreator
        static Level of(byte code) {
            return code <= 0 ? LOW : HIGH;
        }
    }

    @Test
    void theNearestConstantReplacesNoNewerOne() {
        assertThat(save(Level.class, "1", was -> was)).isEqualTo("1");
        assertThatThrownBy(() -> save(Level.class, "2", was -> was)).isInstanceOf(UnreadablePayloadException.class);
    }

    enum Code {
        @JsonProperty("1")
        LOW
    }

    @Test
    void aNewerCodeIsNoOrdinal() {
        assertThat(save(Code.class, "'1'", was -> was)).isEqualTo("'1'");
        assertThatThrownBy(() -> save(Code.class, "'0'", was -> was)).isInstanceOf(UnreadablePayloadException.class);
    }

    enum Status {
        OPEN,
        UNKNOWN;

        @JsonCreator
        static Status of(String text) {
            return text.equalsIgnoreCase("OPEN") ? OPEN : UNKNOWN;
        }
    }

    record Statuses(Status last, Map<Status, Integer> counts) {}

    @Test
    void theCreatorOfAnEnumReplacesNoNewerConstant() {
        String stored = "{'last':'OPEN','counts':{'UNKNOWN':1}}";

        assertThat(save(Statuses.class, stored, was -> was)).isEqualTo(stored);
        assertThatThrownBy(() -> save(Statuses.class, stored.replace("OPEN", "open"), was -> was))
                .isInstanceOf(UnreadablePayloadException.class);
        for (String known : List.of("OPEN", "UNKNOWN")) {
            assertThatThrownBy(() -> save(Statuses.class, stored.replace(known, "PAID"), was -> was))
                    .isInstanceOf(UnreadablePayloadException.class);
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Other.class)
    interface Channel {}

    record Other(int count) implements Channel {}

    @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
    enum Stage {
        @JsonEnumDefaultValue
        UNKNOWN
    }

    record Staged(Stage stage) {}

    @Test
    void noDefaultTakesThePlaceOfANewerSubclassOrConstant() {
        assertThatThrownBy(() -> save(Channel.class, "{'@type':'mail'}", was -> was))
                .isInstanceOf(UnreadablePayloadException.class);
        assertThatThrownBy(() -> save(Staged.class, "{'stage':'PAID'}", was -> was))
                .isInstanceOf(UnreadablePayloadException.class);
        assertThat(save(Channel.class, "{'count':1}", was -> was)).contains("'count':1");
    }

    record Unordered(Set<Line> lines, int saves) {

        Unordered {
            lines = lines.stream()
                    .sorted(Comparator.comparing(Line::item))
                    .collect(Collectors.toCollection(LinkedHashSet::new));
        }
    }

    @Test
    void aSetMayChangeItsOrder() {
        String stored = "{'lines':[{'item':'pen','count':1,'n':1},{'item':'ink','count':1,'n':2}],'saves':1}";

        assertThat(save(Unordered.class, stored, was -> new Unordered(was.lines(), 2)))
                .isEqualTo("{'lines':[{'item':'ink','count':1,'n':2},{'item':'pen','count':1,'n':1}],'saves':2}");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes({
        @JsonSubTypes.Type(name = "charge", value = Charge.class),
        @JsonSubTypes.Type(name = "refund", value = Refund.class)
    })
    interface Payment {}

    record Charge(int charged) implements Payment {}

    record Refund(int refunded) implements Payment {}

    record Bill(Payment payment) {}

    @Test
    void anotherSubclassThatMayHaveSuchAFieldTooIsNotSaved() {
        String stored = "{'payment':{'kind':'charge','charged':5,'txn':7}}";

        assertThatThrownBy(() -> save(Bill.class, stored, was -> new Bill(new Refund(5))))
                .hasMessageContaining("'txn'");
    }

    static final class Flat {
        @JsonUnwrapped
        Address address = new Address("Rome");
    }

    @Test
    void aClassWhoseUnknownFieldsJacksonHidesIsRefused() {
        assertThatThrownBy(() -> save(Flat.class, "{'city':'Rome','newer':1}", was -> was))
                .hasMessageContaining("@JsonUnwrapped");
        assertThatThrownBy(() -> new JsonStates<>(Flat.class).write(new Flat())).hasMessageContaining("@JsonUnwrapped");
    }

    record Aliased(@JsonAlias("name") String fullName) {}

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Point(int x) {}

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    static final class Limited {
        int limit = 100;

        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> roles;

        @JsonInclude(JsonInclude.Include.NON_NULL)
        String note;
    }

    @Test
    void noValueIsLeftToTheDefaultOfAnotherRelease() {
        for (String stored : List.of("{'limit':100,'roles':[]}", "{'limit':100,'roles':null,'newer':1}")) {
            assertThat(save(Limited.class, stored, was -> was)).isEqualTo(stored);
        }
    }

    @JsonFormat(with = JsonFormat.Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
    record Loose(int cents) {}

    static final class Reduced {
        final int cents;

        @JsonCreator
        Reduced(@JsonProperty("cents") int cents, @JsonProperty("off") int off) {
            this.cents = cents - off;
        }
    }

    @Test
    void aNewerFieldIsNotTakenForAParameterOrASimilarName() {
        assertThatThrownBy(() -> new JsonStates<>(Loose.class).write(new Loose(1)))
                .hasMessageContaining("CASE");
        assertThatThrownBy(() -> save(Reduced.class, "{'cents':9,'off':1}", was -> was))
                .hasMessageContaining("'off'");
    }

    @Test
    void aClassThatWouldLoseTheWritesOfAnotherReleaseIsRefused() {
        assertThatThrownBy(() -> new JsonStates<>(Aliased.class).write(new Aliased("ann")))
                .hasMessageContaining("@JsonAlias");
        assertThatThrownBy(() -> new JsonStates<>(Point.class).write(new Point(1)))
                .hasMessageContaining("ARRAY");
    }

    record Picked(int count) {

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Picked of(Map<String, Integer> fields) {
            return new Picked(fields.get("count"));
        }
    }

    static final class PriceReader extends JsonDeserializer<Price> {
        @Override
        public Price deserialize(JsonParser json, DeserializationContext context) throws IOException {
            JsonNode tree = context.readTree(json);
            return new Price((tree.isObject() ? tree.get("cents") : tree).asInt());
        }
    }

    static final class PriceOfTree extends StdConverter<JsonNode, Price> {
        @Override
        public Price convert(JsonNode tree) {
            return new Price(tree.get("cents").asInt());
        }
    }

    record ReadByHand(
            @JsonDeserialize(using = PriceReader.class) Price price) {}

    record Converted(
            @JsonDeserialize(contentConverter = PriceOfTree.class)
            List<Price> prices) {}

    static final class Open {
        int count;

        @JsonAnySetter
        void skip(String name, Object value) {}
    }

    @Test
    void andOneThatPicksItsFieldsItself() {
        Price price = new Price(1);

        assertThatThrownBy(() -> new JsonStates<>(Picked.class).write(new Picked(1)))
                .hasMessageContaining("created from Map");
        assertThatThrownBy(() -> new JsonStates<>(ReadByHand.class).write(new ReadByHand(price)))
                .hasMessageContaining("PriceReader");
        assertThatThrownBy(() -> new JsonStates<>(Converted.class).write(new Converted(List.of(price))))
                .hasMessageContaining("created from JsonNode");
        assertThatThrownBy(() -> new JsonStates<>(Open.class).write(new Open())).hasMessageContaining("@JsonAnySetter");
    }

    record Scores(@JsonValue Map<String, Integer> byName) {

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Scores {}
    }

    record Cents(@JsonValue int value) {}

    static final class CentsReader extends JsonDeserializer<Cents> {
        @Override
        public Cents deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return new Cents(json.readValueAs(Integer.class));
        }
    }

    record Wrapped(
            Scores scores,
            @JsonDeserialize(using = CentsReader.class) Cents cents) {}

    @Test
    void aWrapperOfAMapOrANumberIsNot() {
        String stored = "{'scores':{'ann':1},'cents':5,'newer':1}";

        assertThat(save(Wrapped.class, stored, was -> was)).isEqualTo(stored);
    }

    record Measured(Map<String, Object> values, double offset) {}

    @Test
    void numbersAndNullsKeepTheirText() {
        String stored = "{'values':{'sum':1.2345678E7},'offset':-0.0,'newer':[1.2345678E7,-0.0,1.50],'until':null}";

        assertThat(save(Measured.class, stored, was -> was)).isEqualTo(stored);
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes(@JsonSubTypes.Type(name = "card", value = Card.class))
    interface Means {}

    record Card(String type) implements Means {}

    @Test
    void aNameThatAnObjectHasTwiceStaysTwice() {
        String stored = "{'type':'card','type':'VISA','newer':{'type':'bank','type':'SEPA'}}";

        assertThat(save(Means.class, stored, was -> was)).isEqualTo(stored);
        String added = "{'kind':'charge','charged':1,'kind':1.50}";
        assertThat(save(Payment.class, added, was -> was)).isEqualTo(added);
    }

    record Plan(String kind, Payment payment) {}

    @Test
    void aPlainFieldWithTheNameOfTheIdOfASubclassMayChange() {
        String stored = "{'kind':'basic','payment':{'kind':'charge','charged':5},'newer':1}";

        assertThat(save(Plan.class, stored, was -> new Plan("gold", was.payment())))
                .isEqualTo(stored.replace("basic", "gold"));
    }

    @JsonIncludeProperties("count")
    record Listed(int count) {}

    @Test
    void aListOfTheKnownFieldsDropsNoOther() {
        assertThat(save(Listed.class, "{'count':1,'newer':2}", was -> new Listed(2)))
                .isEqualTo("{'count':2,'newer':2}");
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static final class Seat {
        String name;
    }

    record Seats(List<Seat> all) {}

    @Test
    void anUnknownFieldThatMayReferToAnObjectIsNotSaved() {
        String stored = "{'all':[{'@id':1,'name':'a'},{'@id':2,'name':'b'}],'preferred':1}";

        assertThatThrownBy(() ->
                        save(Seats.class, stored, was -> new Seats(was.all().subList(1, 2))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("'preferred'");
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "name")
    static final class Named {
        String name = "a";
    }

    @Test
    void aReleaseWithoutObjectIdsSeesThoseOfAnother() {
        String stored = "{'all':[{'cents':1,'seat':{'@id':1}},{'cents':2,'seat':1}]}";

        assertThatThrownBy(() ->
                        save(Prices.class, stored, was -> new Prices(was.all().subList(1, 2))))
                .hasMessageContaining("'seat'");
        assertThatThrownBy(() -> new JsonStates<>(Named.class).write(new Named()))
                .hasMessageContaining("IntSequenceGenerator");
    }

    record Prices(List<Price> all) {}

    @JsonIgnoreProperties("coupon")
    record AddedAgain(String coupon) {}

    @Test
    void aFieldWhoseNameTheClassDropsIsRefused() {
        assertThatThrownBy(() -> new JsonStates<>(AddedAgain.class).write(new AddedAgain("SAVE10")))
                .hasMessageContaining(".coupon");
    }

    static final class Tagged {
        @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<String> tags;
    }

    @Test
    void aFormerStateThatCouldNotBeSavedCanBeReplaced() {
        assertThat(save(Tagged.class, "{'removed':1}", was -> {
                    was.tags = List.of("a");
                    return was;
                }))
                .isEqualTo("{'tags':['a'],'removed':1}");
    }

    @Test
    void onlyAFieldThatTheClassNamesIsDropped() {
        assertThat(save(Renewed.class, "{'owner':'ann','former':1,'newer':2}", state -> state))
                .isEqualTo("{'owner':'ann','newer':2}");
    }

    @Test
    void aFieldThatTheStoredStateLacksHasItsDefault() {
        assertThat(save(Line.class, "{'item':'pen'}", line -> line)).isEqualTo("{'item':'pen','count':0}");
    }

    @Test
    void aStateOfAnotherShapeIsNotRead() {
        assertThatThrownBy(() -> save(Line.class, "{'item':'pen','count':'many'}", line -> line))
                .isInstanceOf(UnreadablePayloadException.class);
    }
}
