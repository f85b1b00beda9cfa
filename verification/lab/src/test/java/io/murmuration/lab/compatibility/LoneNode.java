package io.murmuration.lab.compatibility;

import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A cluster of one node in this process, with its data in memory. It is started for the first test
 * that has it as a parameter, and stopped after the last test.
 *
 * @param folder directory of its run file
 */
record LoneNode(NodeProcess process, Path folder) implements AutoCloseable {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);

    /** Gives the one node to each test that has a parameter for it. */
    static final class Resolver implements ParameterResolver {

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == LoneNode.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot()
                    .getStore(Namespace.create(LoneNode.class))
                    .computeIfAbsent(LoneNode.class, first -> start(), LoneNode.class);
        }
    }

    /** Starts a node and returns when its store answers. */
    private static LoneNode start() {
        ConsensusOptions alone = new ConsensusOptions(null, true, 1, ANYWHERE, List.of());
        NodeOptions options = new NodeOptions(
                "alpha", "compatibility", ANYWHERE, null, List.of(), Map.of(), "fast", null, false, null, alone);
        try {
            Path folder = Files.createTempDirectory("murmuration-compatibility");
            NodeProcess process =
                    NodeProcess.start(options, new NodeProcess.Http(ANYWHERE, false), new RunDirectory(folder));
            process.coordination()
                    .orElseThrow()
                    .kv()
                    .within(Duration.ofSeconds(60))
                    .put("ready", "yes")
                    .toCompletableFuture()
                    .orTimeout(60, TimeUnit.SECONDS)
                    .join();
            return new LoneNode(process, folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the base URL of the management endpoint. */
    String http() {
        return process.run().http();
    }

    @Override
    public void close() throws IOException {
        process.leave();
        process.awaitEnd();
        Files.deleteIfExists(folder);
    }
}
