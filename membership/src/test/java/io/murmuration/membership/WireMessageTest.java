package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.concurrent.duration.FiniteDuration;

/** The bytes of applications' messages, which old and new nodes exchange. */
@Tag("real-time")
class WireMessageTest {

    enum Size {
        SMALL,
        LARGE
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({@JsonSubTypes.Type(value = Card.class, name = "card"), @JsonSubTypes.Type(value = Cash.class)})
    sealed interface Payment {}

    record Card(String number) implements Payment {}

    record Cash() implements Payment {}

    record Order(
            String id,
            Instant placed,
            LocalDate due,
            Duration patience,
            FiniteDuration pause,
            Optional<String> note,
            OptionalInt discount,
            List<Payment> payments,
            Map<String, BigDecimal> prices,
            Size size,
            UUID customer)
            implements WireMessage {}

    /** Written by a node with jackson-module-scala, which milestone 1 had. */
    private static final String WRITTEN =
            "bf62696463612d3166706c616365647818323032362d30312d30325430333a30343a30352e3637385a636475"
                    + "656a323032362d30322d30316870617469656e6365665054312e35536570617573656450543353646e6f7465"
                    + "646769667468646973636f756e74f6687061796d656e747382bf6540747970656463617264666e756d626572"
                    + "623132ffbf65407479706574576972654d657373616765546573742443617368ff66707269636573bf637465"
                    + "61c4822118faff6473697a65654c4152474568637573746f6d65725000000000000000010000000000000002"
                    + "ff";

    private final ActorSystem system = ActorSystem.create(
            "test",
            ConfigFactory.parseString("akka.actor.provider = local")
                    .withFallback(ConfigFactory.parseResourcesAnySyntax("murmuration-artery.conf"))
                    .withFallback(ConfigFactory.load()));

    @AfterEach
    void terminate() {
        system.terminate();
    }

    record Times(ZonedDateTime at, OffsetDateTime paid, Map<ZonedDateTime, String> keys) implements WireMessage {}

    @Test
    void aTimeKeepsItsZoneAndNodesOfMilestone4ExchangeItsInstant() throws IOException {
        ZonedDateTime berlin = ZonedDateTime.parse("2027-01-01T00:30+01:00[Europe/Berlin]");
        Times times = new Times(berlin, berlin.toOffsetDateTime(), Map.of(berlin, "due"));
        ObjectMapper old = new ObjectMapper(new CBORFactory())
                .registerModule(new JavaTimeModule())
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);
        Serialization serialization = SerializationExtension.get(system);

        byte[] bytes = serialization.serialize(times).get();

        assertThat(serialization.deserialize(bytes, Times.class).get()).isEqualTo(times);
        Times fromOld = serialization
                .deserialize(old.writeValueAsBytes(times), Times.class)
                .get();
        for (Times read : List.of(old.readValue(bytes, Times.class), fromOld)) {
            assertThat(List.of(read.at().toInstant(), read.paid().toInstant())).containsOnly(berlin.toInstant());
            assertThat(read.keys().keySet()).map(ZonedDateTime::toInstant).containsExactly(berlin.toInstant());
        }
    }

    @Test
    void theBytesAreThoseOfNodesWithTheScalaModuleOfJackson() {
        Order order = new Order(
                "a-1",
                Instant.parse("2026-01-02T03:04:05.678Z"),
                LocalDate.parse("2026-02-01"),
                Duration.ofMillis(1500),
                FiniteDuration.create(3, "seconds"),
                Optional.of("gift"),
                OptionalInt.empty(),
                List.of(new Card("12"), new Cash()),
                Map.of("tea", new BigDecimal("2.50")),
                Size.LARGE,
                new UUID(1, 2));
        Serialization serialization = SerializationExtension.get(system);
        Serializer serializer = serialization.findSerializerFor(order);

        byte[] bytes = serializer.toBinary(order);

        assertThat(serializer.identifier()).isEqualTo(33);
        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(WRITTEN);
        Object read = serialization
                .deserialize(bytes, serializer.identifier(), Serializers.manifestFor(serializer, order))
                .get();
        assertThat(read).isEqualTo(order);
    }
}
