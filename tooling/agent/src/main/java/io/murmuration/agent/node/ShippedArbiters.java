package io.murmuration.agent.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.ArbiterProvider;
import java.io.File;
import java.net.MalformedURLException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * The arbiters whose jars lie in {@code lib/arbiter}, with any JDBC driver that a user puts there.
 * They are not on the class path, where each start would open them in the search for settings.
 */
public final class ShippedArbiters implements ArbiterProvider {

    /** Is loaded when the first URL is opened. */
    private static final class Jars {
        static final ClassLoader LOADER = new URLClassLoader(jars(), ShippedArbiters.class.getClassLoader());
    }

    @Override
    public boolean accepts(String url) {
        return providerOf(url).isPresent();
    }

    @Override
    public Arbiter open(String url, String schema, ActorSystem<?> system) {
        return providerOf(url).orElseThrow().open(url, schema, system);
    }

    private static Optional<ArbiterProvider> providerOf(String url) {
        return ServiceLoader.load(ArbiterProvider.class, Jars.LOADER).stream()
                .filter(each -> each.type() != ShippedArbiters.class)
                .map(ServiceLoader.Provider::get)
                .filter(each -> each.accepts(url))
                .findFirst();
    }

    private static URL[] jars() {
        try {
            URL inLib = Arbiter.class.getProtectionDomain().getCodeSource().getLocation();
            File[] files = new File(new File(inLib.toURI()).getParentFile(), "arbiter").listFiles();
            List<URL> jars = new ArrayList<>();
            for (File file : files == null ? new File[0] : files) {
                if (file.getName().endsWith(".jar")) {
                    jars.add(file.toURI().toURL());
                }
            }
            return jars.toArray(URL[]::new);
        } catch (URISyntaxException | MalformedURLException e) {
            throw new IllegalStateException("the folder lib/arbiter cannot be found: " + e.getMessage(), e);
        }
    }
}
