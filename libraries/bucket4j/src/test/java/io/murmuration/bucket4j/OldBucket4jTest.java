package io.murmuration.bucket4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import io.github.bucket4j.Bucket;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.junit.MurmurationTest;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("slow")
class OldBucket4jTest {

    /** Loads Bucket4j and this module itself, and leaves all else to the test's loader. */
    private static final class Application extends URLClassLoader {

        Application(URL... path) {
            super(path, OldBucket4jTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.contains(".bucket4j.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    /** Maven keeps both jars, as their names differ. The old one hides only some new classes. */
    @Test
    @MurmurationTest(nodes = 1)
    void anOldJarBeforeTheNewOneIsNamedByTheBuilder(Cluster cluster, @TempDir Path old) throws Exception {
        Path source = Files.writeString(
                old.resolve("ClientSideConfig.java"),
                "package io.github.bucket4j.distributed.proxy; public class ClientSideConfig {}");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", old.toString(), source.toString()))
                .isZero();

        try (Application application =
                new Application(old.toUri().toURL(), origin(Bucket.class), origin(Bucket4jMurmuration.class))) {
            Method builder =
                    application.loadClass(Bucket4jMurmuration.class.getName()).getMethod("builder", ActorSystem.class);

            assertThatThrownBy(() -> builder.invoke(null, cluster.leader().system()))
                    .cause()
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("needs Bucket4j 8.14 or newer", ".jar", "named bucket4j-core")
                    .hasCauseInstanceOf(NoSuchMethodError.class);
        }
    }

    private static URL origin(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
