package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code tooling/pekko/PekkoCopy.java} on small projects. */
@Tag("pekko")
@Tag("process")
class PekkoCopyTest {

    @TempDir
    Path top;

    @Test
    void namesOfTheLibraryChangeAndOursStay() throws Exception {
        Files.writeString(top.resolve("A.java"), """
                import akka.actor.ActorRef;
                char quote = '"'; String AKKA = "akka"; akka.toString(); // akka.loglevel
                "x\\nakka.loglevel = OFF", "akka.event.Logger", "akka://shop", "Akka's port", "murmuration.akka-lease"
                getLogger("akka.remote");
                "akka://shop" // On Pekko too.
                """);

        copy();

        assertThat(top.resolve("target/pekko/A.java")).hasContent("""
                import org.apache.pekko.actor.ActorRef;
                char quote = '"'; String AKKA = "akka"; akka.toString(); // pekko.loglevel
                "x\\npekko.loglevel = OFF", "org.apache.pekko.event.Logger", "pekko://shop", "Pekko's port", \
                "murmuration.akka-lease"
                getLogger("org.apache.pekko.remote");
                "akka://shop" // On Pekko too.
                """);
    }

    @Test
    void aSecondCopyWritesOnlyChangesAndKeepsWhatWasBuilt() throws Exception {
        for (String name : List.of("pom.xml", "same.conf", "changed.conf", "gone.conf")) {
            Files.writeString(top.resolve(name), "akka { }");
        }
        copy();
        Path copy = top.resolve("target/pekko");
        Files.setLastModifiedTime(copy.resolve("same.conf"), FileTime.fromMillis(0));
        Path built =
                Files.createFile(Files.createDirectory(copy.resolve("target")).resolve("built.jar"));
        Files.writeString(top.resolve("changed.conf"), "akka.loglevel = OFF");
        Files.delete(top.resolve("gone.conf"));

        copy();

        assertThat(Files.getLastModifiedTime(copy.resolve("same.conf")).toMillis())
                .isZero();
        assertThat(copy.resolve("changed.conf")).hasContent("pekko.loglevel = OFF");
        assertThat(copy.resolve("gone.conf")).doesNotExist();
        assertThat(built).exists();
    }

    private void copy() throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String program = Programs.top().resolve("tooling/pekko/PekkoCopy.java").toString();
        Programs.run(top, List.of(java, "-XX:TieredStopAtLevel=1", program, "."), "the copy failed");
    }
}
