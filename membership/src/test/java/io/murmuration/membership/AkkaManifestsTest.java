package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.util.ManifestInfo;
import com.typesafe.config.ConfigFactory;
import io.murmuration.membership.internal.variant.Variant;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class AkkaManifestsTest {

    private final AtomicInteger opened = new AtomicInteger();

    /** Finds the manifest of one more library, which counts its readers. */
    private final ClassLoader application = new ClassLoader(getClass().getClassLoader()) {
        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            List<URL> found = new ArrayList<>(Collections.list(super.getResources(name)));
            if (name.equals(JarFile.MANIFEST_NAME)) {
                found.add(URL.of(URI.create("jar:file:/signed.jar!/" + name), new URLStreamHandler() {
                    @Override
                    protected URLConnection openConnection(URL url) throws IOException {
                        opened.incrementAndGet();
                        throw new IOException("there is no such file");
                    }
                }));
            }
            return Collections.enumeration(found);
        }
    };

    @Test
    void akkaReadsItsOwnManifestsOnly() throws Exception {
        ActorSystem system = ActorSystem.create("versions", ConfigFactory.load(), AkkaManifests.over(application));
        try {
            assertThat(ManifestInfo.get(system).versions().contains(Variant.NAME + "-actor"))
                    .isTrue();
            assertThat(opened).hasValue(0);
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().get();
        }
    }

    @Test
    void everybodyElseFindsAll() throws IOException {
        ClassLoader loader = AkkaManifests.over(application);

        for (String name : List.of(JarFile.MANIFEST_NAME, "reference.conf")) {
            assertThat(Collections.list(loader.getResources(name)))
                    .hasSizeGreaterThan(2)
                    .hasSameSizeAs(Collections.list(application.getResources(name)));
        }
    }
}
