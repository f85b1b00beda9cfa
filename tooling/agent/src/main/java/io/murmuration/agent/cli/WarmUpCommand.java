package io.murmuration.agent.cli;

import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeLog;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Runs a node briefly, so that the launcher can record which classes a start needs. */
@Command(name = "warm-up", hidden = true, description = "Starts a node, runs some commands and exits.")
final class WarmUpCommand implements Callable<Integer> {

    private static final String NAME = "warm-up";

    @Override
    public Integer call() throws IOException {
        NodeLog.choose(NodeLog.Form.TEXT, NAME);
        HostPort anywhere = new HostPort("127.0.0.1", 0);
        Path folder = Files.createTempDirectory("murmuration-warm-up");
        try {
            ConsensusOptions store = new ConsensusOptions(folder.resolve("data"), false, 1, null, List.of());
            NodeOptions options =
                    new NodeOptions(NAME, NAME, anywhere, null, List.of(), Map.of(), null, null, false, null, store);
            NodeProcess node = NodeProcess.start(
                    options,
                    new NodeProcess.Http(anywhere, true),
                    new NodeProcess.Ports(
                            NodeProcess.hasEtcd() ? new NodeProcess.Etcd(anywhere, null) : null, null, null, null),
                    new RunDirectory(folder));
            run("--help");
            run("members", "--node", NAME, "--run-dir", folder.toString());
            run("members", "--json", "--node", NAME, "--run-dir", folder.toString());
            run("kv", "put", "key", "value", "--node", NAME, "--run-dir", folder.toString());
            run("kv", "get", "key", "--node", NAME, "--run-dir", folder.toString());
            if (node.etcd().isPresent()) {
                readKey(node.etcd().get());
            }
            node.leave();
            node.awaitEnd();
        } finally {
            delete(folder);
        }
        return ExitCode.OK;
    }

    private static void run(String... arguments) {
        Murmuration.commandLine(arguments).execute(arguments);
    }

    private static void readKey(HostPort etcd) throws IOException {
        URLConnection call =
                URI.create("http://" + etcd + "/v3/kv/range").toURL().openConnection(Proxy.NO_PROXY);
        call.setDoOutput(true);
        call.getOutputStream().write("{\"key\": \"a2V5\"}".getBytes(StandardCharsets.UTF_8));
        call.getInputStream().close();
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
