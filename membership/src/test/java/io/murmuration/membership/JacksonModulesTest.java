package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.serialization.SerializationExtension;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.membership.internal.jackson.OptionalScalaModule;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What Akka loads in an application that includes none of the recommended settings. */
@Tag("real-time")
class JacksonModulesTest {

    private static final String ROOT = "akka.serialization.jackson.";

    /** A module of an application. */
    public static final class Added extends SimpleModule {
        private static final long serialVersionUID = 1;
    }

    /**
     * Returns the class loader of an application that has the jars in this order, or in the other.
     */
    private static ClassLoader jars(boolean reversed) {
        return new ClassLoader(JacksonModulesTest.class.getClassLoader()) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                List<URL> all = Collections.list(super.getResources(name));
                if (reversed) {
                    Collections.reverse(all);
                }
                return Collections.enumeration(all);
            }
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allModulesThatAkkaLoadsComeAlongInAnyOrderOfTheJars(boolean reversed) throws ClassNotFoundException {
        for (String binding : List.of("jackson-json", "jackson-cbor", "jackson-cbor-264")) {
            List<String> modules =
                    ConfigFactory.load(jars(reversed)).getStringList(ROOT + binding + ".jackson-modules");

            assertThat(modules).hasSize(9).contains(OptionalScalaModule.class.getName());
            for (String module : modules) {
                assertThat(Class.forName(module).getName()).isEqualTo(module);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aModuleThatAnApplicationAddsIsUsedInAnyOrderOfTheJars(boolean reversed) {
        Config own = ConfigFactory.parseString(ROOT + "jackson-modules += \"" + Added.class.getName() + "\"");
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load(jars(reversed), own));
        try {
            assertThat(JacksonObjectMapperProvider.get(system)
                            .getOrCreate("jackson-cbor", Optional.empty())
                            .getRegisteredModuleIds())
                    .contains(new Added().getTypeId(), new OptionalScalaModule().getTypeId());
        } finally {
            system.terminate();
        }
    }

    @Test
    void aNodeUsesAnAddedModuleAlsoWithoutTheExtensionsOfLibraries() {
        Config own = ConfigFactory.parseString(ROOT + "jackson-modules += \"" + Added.class.getName() + "\""
                + ", akka.library-extensions = [], murmuration.membership { name = alpha, bind.port = 0 }");
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load(own));
        try {
            Membership.get(system);

            assertThat(JacksonObjectMapperProvider.get(system)
                            .getOrCreate("jackson-json", Optional.empty())
                            .getRegisteredModuleIds())
                    .contains(new Added().getTypeId());
        } finally {
            system.terminate();
        }
    }

    record Ship(Set<String> items) {}

    @Test
    void aSetOfAStateComesBackUnchangedInAMessageOfJson() throws IOException {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load());
        try {
            ObjectMapper json = JacksonObjectMapperProvider.get(system).getOrCreate("jackson-json", Optional.empty());
            Ship ship = new Ship(new LinkedHashSet<>(List.of("c", "a", "b")));

            assertThat(json.readValue(json.writeValueAsBytes(ship), Ship.class).items())
                    .isInstanceOf(LinkedHashSet.class)
                    .containsExactly("c", "a", "b");
        } finally {
            system.terminate();
        }
    }

    record Price(int cents) {}

    /** Writes a price as one text. */
    public static final class Prices extends SimpleModule {
        private static final long serialVersionUID = 1;

        public Prices() {
            addSerializer(Price.class, ToStringSerializer.instance);
        }
    }

    @ParameterizedTest
    @CsvSource({"jackson-json, 34", "jackson-cbor, 110"})
    void theFirstMessageUsesAnAddedModuleWithoutExtensionsAndWithoutANode(String binding, byte first) {
        Config own = ConfigFactory.parseString(ROOT + "jackson-modules += \"" + Prices.class.getName() + "\""
                + ", akka.library-extensions = [], akka.actor.serialization-bindings.\"" + Price.class.getName()
                + "\" = " + binding);
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load(own));
        try {
            byte[] bytes =
                    SerializationExtension.get(system).serialize(new Price(5)).get();

            assertThat(new String(bytes, StandardCharsets.ISO_8859_1)).contains("Price[cents=5]");
            assertThat(bytes[0]).as("the start of a text in this format").isEqualTo(first);
        } finally {
            system.terminate();
        }
    }
}
