package io.murmuration.membership.internal.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JsonPayloadsTest {

    static class Payment {
        int cents = 5;
    }

    static class Refund extends Payment {
        String reason = "broken";
    }

    record Account(Refund last, List<Payment> payments) {}

    record Box<T>(T content) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({@JsonSubTypes.Type(Opened.class), @JsonSubTypes.Type(Closed.class)})
    interface Event {}

    record Opened(BigDecimal limit) implements Event {}

    record Closed() implements Event {}

    record History(
            Set<Event> events,
            Map<String, Object> notes,
            ZonedDateTime due,
            @JsonIgnore Payment own) {}

    record Dates(
            @JsonFormat(pattern = "dd.MM.yyyy HH:mm XXX") ZonedDateTime plain,

            @JsonFormat(shape = JsonFormat.Shape.STRING, pattern = "dd.MM.yyyy HH:mm XXX")
            ZonedDateTime shaped,

            Map<ZonedDateTime, String> keys) {}

    @JsonSerialize(using = PriceWriter.class)
    record Price(BigDecimal tax) {}

    static class PriceWriter extends JsonSerializer<Price> {
        @Override
        public void serialize(Price price, JsonGenerator json, SerializerProvider provider) throws IOException {
            json.writeStartObject();
            json.writeNumberField("tax", price.tax());
            json.writeEndObject();
        }
    }

    private static final BigDecimal LONG_DECIMAL = new BigDecimal("12345678901234567.89");

    @Test
    void anObjectInsideAPayloadThatWouldLoseItsClassIsRefused() {
        Account account = new Account(new Refund(), List.of(new Payment(), new Refund()));

        assertThatThrownBy(() -> new JsonPayloads<>(Account.class).write(account))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("$Refund would not arrive");
        assertThatThrownBy(() -> new JsonPayloads<>(Box.class).write(new Box<>(new Closed())))
                .hasMessageContaining("$Closed would not arrive");
        assertThatThrownBy(() -> new JsonPayloads<>(List.class).write(List.of(new Payment())))
                .hasMessageContaining("$Payment would not arrive");
    }

    @Test
    void aDecimalThatWouldLoseDigitsIsRefused() {
        assertThatThrownBy(() -> new JsonPayloads<>(Box.class).write(new Box<>(LONG_DECIMAL)))
                .hasMessageContaining("BigDecimal would not arrive");
        assertThatThrownBy(() -> new JsonPayloads<>(Box.class).write(new Box<>(new BigDecimal("1e400"))))
                .hasMessageContaining("BigDecimal would not arrive");
    }

    @Test
    void aDateIsWrittenInThePatternOfItsFieldAndAKeyKeepsItsZone() {
        JsonPayloads<Dates> json = new JsonPayloads<>(Dates.class);
        ZonedDateTime offset = ZonedDateTime.parse("2030-03-30T09:00+01:00");
        Dates dates =
                new Dates(offset, offset, Map.of(ZonedDateTime.parse("2030-03-30T09:00+01:00[Europe/Berlin]"), "due"));

        byte[] payload = json.write(dates);

        assertThat(json.read(payload)).isEqualTo(dates);
        assertThat(new String(payload, StandardCharsets.UTF_8))
                .contains("\"plain\":\"30.03.2030 09:00 +01:00\"", "\"shaped\":\"30.03.2030 09:00 +01:00\"");
    }

    @Test
    void aSerializerOfTheApplicationMayWriteANullDecimal() {
        JsonPayloads<Price> json = new JsonPayloads<>(Price.class);

        assertThat(json.read(json.write(new Price(null)))).isEqualTo(new Price(null));
    }

    @Test
    void namedSubtypesZonesAndTheOrderOfASetArrive() {
        JsonPayloads<History> json = new JsonPayloads<>(History.class);
        Set<Event> events =
                new LinkedHashSet<>(List.of(new Opened(LONG_DECIMAL), new Opened(BigDecimal.TEN), new Closed()));
        ZonedDateTime due = ZonedDateTime.parse("2030-03-30T09:00+01:00[Europe/Berlin]");
        Map<String, Object> notes = Map.of("count", 1L, "price", new BigDecimal("1.10"));

        History arrived = json.read(json.write(new History(events, notes, due, new Refund())));

        assertThat(arrived.due().getZone()).isEqualTo(due.getZone());
        assertThat(arrived.events()).containsExactlyElementsOf(events);
        assertThat(arrived.notes()).isEqualTo(Map.of("count", 1, "price", 1.1));
    }

    record Article(String name) {}

    record Shelf(@JsonValue String name) {}

    record Stock(Map<Article, Integer> articles, Map<Shelf, Integer> shelves) {}

    @Test
    void aKeyThatWouldArriveChangedIsRefused() {
        JsonPayloads<Stock> json = new JsonPayloads<>(Stock.class);
        Stock shelves = new Stock(Map.of(), Map.of(new Shelf("top"), 1, new Shelf("low"), 2));

        assertThat(json.read(json.write(shelves))).isEqualTo(shelves);
        assertThatThrownBy(() -> json.write(new Stock(Map.of(new Article("tea"), 1), Map.of())))
                .hasMessageContaining("$Article would arrive changed");
        assertThatThrownBy(() -> new JsonPayloads<>(Box.class).write(new Box<>(shelves.shelves())))
                .hasMessageContaining("$Shelf would arrive changed");
    }
}
