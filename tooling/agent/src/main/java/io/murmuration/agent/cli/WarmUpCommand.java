package io.murmuration.agent.cli;

import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeLog;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Runs a node briefly, so that the launcher can record which classes a start needs. */
@Command(name = "warm-up", hidden = true, description = "Starts a node, runs some commands and exits.")
final class WarmUpCommand implements Callable<Integer> {

    private static final String NAME = "warm-up";

    @Override
    public Integer call() throws IOException {
        NodeLog.choose(NodeLog.Form.TEXT, NAME);
        HostPort anywhere = new HostPort("127.0.0.1", 0);
        NodeOptions options = new NodeOptions(
                NAME, NAME, anywhere, null, List.of(), Map.of(), null, null, false, null, ConsensusOptions.NONE);
        Path folder = Files.createTempDirectory("murmuration-warm-up");
        try {
            NodeProcess node =
                    NodeProcess.start(options, new NodeProcess.Http(anywhere, true), new RunDirectory(folder));
            run("--help");
            run("members", "--node", NAME, "--run-dir", folder.toString());
            run("members", "--json", "--node", NAME, "--run-dir", folder.toString());
            // The node has no store: this fails, when it has loaded most of what it needs.
            run("kv", "get", "key", "--node", NAME, "--run-dir", folder.toString());
            node.leave();
            node.awaitEnd();
        } finally {
            Files.deleteIfExists(folder);
        }
        return ExitCode.OK;
    }

    private static void run(String... arguments) {
        Murmuration.commandLine(arguments).execute(arguments);
    }
}
