package io.murmuration.lab.arbiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/** The process of a server that a test starts. */
final class LocalServer implements AutoCloseable {

    private final Process process;
    private final Path log;

    LocalServer(Path folder, List<String> command) throws IOException {
        log = Files.createTempFile(folder, "server", ".log");
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Returns the path of a program, or skips the test. */
    static String program(String name) {
        Optional<Path> found = Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent(), name + " is not installed");
        return found.orElseThrow().toString();
    }

    /** The system gives higher ports to any connection, perhaps before the server binds them. */
    static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> taken = new ArrayList<>();
        try {
            for (int tries = 1; taken.size() < count; tries++) {
                int port = 10_000 + ThreadLocalRandom.current().nextInt(10_000);
                try {
                    taken.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
                } catch (BindException inUse) {
                    if (tries > 1_000) {
                        throw inUse;
                    }
                }
            }
            return taken.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket each : taken) {
                each.close();
            }
        }
    }

    void awaitSuccess() throws IOException, InterruptedException {
        int code = process.waitFor();
        assertThat(code).as(Files.readString(log)).isZero();
    }

    /** Waits until this call no longer fails. */
    void awaitAnswer(ThrowingRunnable call) {
        await().atMost(Duration.ofMinutes(2))
                .failFast(() ->
                        assertThat(process.isAlive()).as(Files.readString(log)).isTrue())
                .ignoreExceptions()
                .untilAsserted(call);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
