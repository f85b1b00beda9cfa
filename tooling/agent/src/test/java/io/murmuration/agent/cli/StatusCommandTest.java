package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.membership.Membership;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The status does not say that all is well while it is not, and does so again afterwards. */
@Tag("real-time")
@Tag("operation")
class StatusCommandTest {

    @TempDir
    private Path folder;

    private ActorSystem<Void> service;

    private Kv start(String consensus) {
        service = ActorSystem.create(
                Behaviors.empty(),
                "service",
                ConfigFactory.parseString("""
                        murmuration.management { enabled = on, bind.port = 0, run-dir = "%s" }
                        murmuration.membership { name = shop, bind.port = 0 }
                        murmuration.consensus { storage = memory, expect = 1, bind.port = 0, %s }
                        """.formatted(folder, consensus)).withFallback(ConfigFactory.load()));
        Membership.get(service).join();
        Coordination.get(service).start();
        await(ExitCode.OK, "All is well");
        return Coordination.get(service).kv();
    }

    @AfterEach
    void stop() {
        service.terminate();
        service.getWhenTerminated().toCompletableFuture().join();
    }

    private void await(int exitCode, String text) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            StringWriter out = new StringWriter();
            CommandLine line = Murmuration.commandLine();
            line.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(out, true));

            assertThat(line.execute("status", "--run-dir", folder.toString()))
                    .as(out::toString)
                    .isEqualTo(exitCode);
            assertThat(out.toString()).contains(text);
        });
    }

    @Test
    void aFullStore() {
        Kv kv = start("store.quota = 1 MiB");

        int keys = 0;
        while (kv.put("key/" + keys++, "x".repeat(10_000))
                .handle((done, full) -> full == null)
                .toCompletableFuture()
                .join()) {
            assertThat(keys).isLessThan(1_000);
        }
        await(ExitCode.FAILED, "The store is full");

        for (int key = 0; key < keys; key++) {
            kv.delete("key/" + key);
        }
        await(ExitCode.OK, "All is well");
    }

    @Test
    void backupsThatFail() throws IOException {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        Kv kv = start("backup { dir = \"" + backups + "\", every = 1 s }");

        // The leader may create the folder again between the two steps.
        Awaitility.await().ignoreExceptions().until(() -> {
            if (Files.isDirectory(backups)) {
                Files.move(backups, Files.createTempDirectory(folder, "away").resolve("again"));
            }
            return Files.createFile(backups) != null;
        });
        kv.put("key", "value");
        await(ExitCode.FAILED, "the last backup has failed");

        Files.delete(backups);
        await(ExitCode.OK, "All is well");
    }
}
