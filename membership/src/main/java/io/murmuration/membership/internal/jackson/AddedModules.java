package io.murmuration.membership.internal.jackson;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import akka.actor.ExtensionIdProvider;
import akka.serialization.SerializationExtension;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import com.fasterxml.jackson.databind.Module;
import com.typesafe.config.Config;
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

    @Override
    public AddedModules lookup() {
        return ID;
    }

    @Override
    public AddedModules createExtension(ExtendedActorSystem system) {
        Config jackson = system.settings().config().getConfig(ROOT);
        for (String binding : BINDINGS) {
            List<String> own = jackson.getStringList(binding + ".jackson-modules");
            if (own.contains(OptionalScalaModule.class.getName())) {
                List<String> added = new ArrayList<>(jackson.getStringList("jackson-modules"));
                added.removeAll(own);
                added.removeIf(OptionalScalaModule.SCALA::equals);
                added.forEach(name -> add(system, binding, name));
            }
        }
        return this;
    }

    private static void add(ExtendedActorSystem system, String binding, String name) {
        SerializationExtension.get(system); // Its serializers create their mappers.
        try {
            Module module = Class.forName(name, true, system.dynamicAccess().classLoader())
                    .asSubclass(Module.class)
                    .getDeclaredConstructor()
                    .newInstance();
            JacksonObjectMapperProvider.get(system)
                    .getOrCreate(binding, Optional.empty())
                    .registerModule(module);
        } catch (ReflectiveOperationException | ClassCastException | LinkageError e) {
            system.log().error(e, "Jackson module cannot be loaded: name={} setting={}.jackson-modules", name, ROOT);
        }
    }
}
