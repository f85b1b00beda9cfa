package io.murmuration.membership.internal.jackson;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import akka.actor.ExtensionIdProvider;
import akka.serialization.JSerializer;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.typesafe.config.Config;
import io.murmuration.membership.SettingsReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gives Akka's serializers the Jackson modules that an application has added to Akka's common list.
 * That list names the module for Scala types whenever Akka's jar comes first, and Akka logs an
 * error if that is missing. So {@code murmuration-jackson.conf} gives each serializer a list of its
 * own, which hides the common one.
 */
public final class AddedModules extends AbstractExtensionId<AddedModules> implements Extension, ExtensionIdProvider {

    private static final String ROOT = "akka.serialization.jackson";
    private static final List<String> BINDINGS = List.of("jackson-json", "jackson-cbor", "jackson-cbor-264");

    /** Akka tells extensions apart by the identity of this. */
    private static final AddedModules ID = new AddedModules();

    /** Adds the modules unless that is done: an application may have emptied Akka's extensions. */
    public static void addTo(ClassicActorSystemProvider system) {
        ID.get(system);
    }

    /**
     * Adds the modules before anything is serialized: Akka creates all serializers together, also
     * if the application has emptied its extensions. No class is bound to this one.
     */
    public static final class AtFirstUse extends JSerializer {

        public AtFirstUse(ExtendedActorSystem system) {
            addTo(system);
        }

        @Override
        public int identifier() {
            return 0x4d75_4a6d;
        }

        @Override
        public boolean includeManifest() {
            return false;
        }

        @Override
        public byte[] toBinary(Object message) {
            throw new IllegalArgumentException("bind no class to the serializer murmuration-jackson-modules");
        }

        @Override
        public Object fromBinaryJava(byte[] bytes, Class<?> type) {
            throw new IllegalArgumentException("the serializer murmuration-jackson-modules has no messages");
        }
    }

    @Override
    public AddedModules lookup() {
        return ID;
    }

    @Override
    public AddedModules createExtension(ExtendedActorSystem system) {
        SettingsReader read = SettingsReader.of(system.settings().config());
        for (String binding : BINDINGS) {
            List<String> own = read.texts(ROOT + "." + binding + ".jackson-modules");
            if (own.contains(OptionalScalaModule.class.getName())) {
                List<String> added = new ArrayList<>(read.texts(ROOT + ".jackson-modules"));
                added.removeAll(own);
                added.removeIf(OptionalScalaModule.SCALA::equals);
                added.forEach(name -> add(system, binding, name));
            }
        }
        return this;
    }

    private static void add(ExtendedActorSystem system, String binding, String name) {
        // The serializer may not exist yet, and then takes the mapper that is created here.
        String serializer = "akka.actor.serializers." + binding;
        Config config = system.settings().config();
        boolean cbor = config.hasPath(serializer)
                && SettingsReader.of(config).text(serializer).endsWith("CborSerializer");
        Optional<JsonFactory> format = cbor ? Optional.of(new CBORFactory()) : Optional.empty();
        try {
            Module module = Class.forName(name, true, system.dynamicAccess().classLoader())
                    .asSubclass(Module.class)
                    .getDeclaredConstructor()
                    .newInstance();
            JacksonObjectMapperProvider.get(system).getOrCreate(binding, format).registerModule(module);
        } catch (ReflectiveOperationException | ClassCastException | LinkageError e) {
            system.log().error(e, "Jackson module cannot be loaded: name={} setting={}.jackson-modules", name, ROOT);
        }
    }
}
