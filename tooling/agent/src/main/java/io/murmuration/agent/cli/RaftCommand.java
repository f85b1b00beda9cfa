package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.consensus.ClusterRecovery;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.LogRefusedException;
import io.murmuration.consensus.log.NodeDirectory;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows and changes the replicas of the Raft group. */
@Command(
        name = "raft",
        description = "Shows and changes the replicas of the Raft group.",
        mixinStandardHelpOptions = true)
@Subcommands({
    RaftCommand.Status.class,
    RaftCommand.TransferTo.class,
    RaftCommand.Add.class,
    RaftCommand.Promote.class,
    RaftCommand.Remove.class,
    RaftCommand.Decommission.class,
    RaftAutopilotCommand.class,
    RaftCommand.Adopt.class,
    RaftCommand.Recover.class,
    RaftCommand.EndQuiet.class,
    RaftCommand.Reset.class
})
final class RaftCommand implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given: `murmuration raft --help` lists them");
    }

    /** Shows the group. */
    @Command(
            name = "status",
            description = "Shows each replica's own view: role, term, commit index, applied index, and its lag behind "
                    + "the leader.",
            footer = {
                "",
                "The status of the autopilot follows.",
                "Exit code 1 if there is no leader or no majority answers."
            })
    static final class Status extends NodeCommandOptions {

        @Override
        int ask(NodeClient client) {
            JsonNode status = client.ask("GET", "/raft");
            printAdvice(status, RaftText::status);
            return RaftText.works(status) ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    /** A change of one replica. */
    abstract static class Change extends NodeCommandOptions {

        @Parameters(paramLabel = "NODE", description = "The name of a node, or the id of its replica.")
        private String node = "";

        abstract String path();

        abstract String done(String node);

        @Override
        final int ask(NodeClient client) {
            JsonNode answer = client.ask(
                    "POST", new RequestPath(path()).with("node", node).toString());
            print(answer, json -> List.of(done(json.path("node").asText())));
            return ExitCode.OK;
        }
    }

    /** Transfers leadership. */
    @Command(name = "transfer", description = "Transfers leadership to a node.")
    static final class TransferTo extends Change {

        @Override
        String path() {
            return "/raft/transfer";
        }

        @Override
        String done(String node) {
            return "transferring leadership to " + node;
        }
    }

    /** Adds a learner. */
    @Command(
            name = "add",
            description = "Adds a live node as a learner. Nodes join by themselves when they start; this is for one "
                    + "that was removed.")
    static final class Add extends Change {

        @Override
        String path() {
            return "/raft/add";
        }

        @Override
        String done(String node) {
            return node + " is a learner";
        }
    }

    /** Promotes a learner. */
    @Command(name = "promote", description = "Makes a learner a voter, also beyond the expected number of voters.")
    static final class Promote extends Change {

        @Override
        String path() {
            return "/raft/promote";
        }

        @Override
        String done(String node) {
            return node + " is a voter";
        }
    }

    /** Removes a replica. */
    @Command(
            name = "remove",
            description = "Removes a replica for good. Refused if no live majority would be left.",
            footer = {
                "",
                "This is for a node that is gone: one that runs or starts again joins again. To",
                "retire a running node, use `raft decommission`."
            })
    static final class Remove extends Change {

        @Override
        String path() {
            return "/raft/remove";
        }

        @Override
        String done(String node) {
            return node + " is removed";
        }
    }

    /** Removes all replicas of a node that runs. */
    @Command(
            name = "decommission",
            description = "Removes the replicas of a running node from all groups, so that it can be stopped for good. "
                    + "Another replica becomes voter or leader first if that is needed.",
            footer = {
                "",
                "Exit code 0 means that the node can be stopped. Otherwise nothing is lost: repeat the command.",
                "If the node restarts, it joins again."
            })
    static final class Decommission extends Change {

        @Override
        String path() {
            return "/raft/decommission";
        }

        @Override
        String done(String node) {
            return node + " is decommissioned: it can be stopped";
        }
    }

    /** A change of the data directory of a stopped node. */
    abstract static class Stopped implements Callable<Integer> {

        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Option(names = "--data", paramLabel = "DIR", required = true, description = "The node's data directory.")
        private Path data = Path.of("");

        /** Makes the change; returns a description of it. */
        abstract String change(Path directory);

        final ParameterException usage(String why) {
            return new ParameterException(spec.commandLine(), why);
        }

        @Override
        public final Integer call() {
            return changeDirectory(data, this::change, spec.commandLine().getOut());
        }
    }

    private static int changeDirectory(Path data, Function<Path, String> change, PrintWriter out) {
        if (!Files.isDirectory(data)) {
            throw new CommandFailure(ExitCode.USAGE, data + " is not a directory: name the node's data directory");
        }
        try {
            out.println(change.apply(data));
            return ExitCode.OK;
        } catch (LogRefusedException e) {
            throw CommandFailure.of(e);
        } catch (LogException e) {
            throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        } finally {
            out.flush();
        }
    }

    /** Gives a directory to a node of another name. */
    @Command(
            name = "adopt",
            description = "Gives the directory of a stopped node to a node of another name, which takes its place in "
                    + "the cluster. The former node must never run again with a copy of the directory.",
            mixinStandardHelpOptions = true)
    static final class Adopt extends Stopped {

        @Option(names = "--name", required = true, description = "Name of the node that takes over the directory.")
        private String name = "";

        @Override
        String change(Path directory) {
            if (!name.matches("[!-~]{1,64}")) {
                throw usage("--name '" + name + "' is not a valid node name: use 1 to 64 visible ASCII characters");
            }
            return NodeDirectory.adopt(directory, name);
        }
    }

    /** Makes a new cluster of what is left: of the running nodes, or of one directory. */
    @Command(
            name = "recover",
            description = "Makes a new cluster when the majority of the voters is lost for good: with --force from the "
                    + "running nodes, with --data from the directory of a stopped node. The former files are kept.",
            footer = {
                "",
                "The newest writes may be lost. If the voters still have their directories, start them instead.",
                "--force is refused while a majority answers. It takes the most advanced log that the node reaches, "
                        + "or a backup that has more, and the other nodes follow.",
                "--data: if several directories are left, use the one whose last entry has the highest term and, among "
                        + "equal terms, the highest index: `murmuration log verify DIR` shows both. Then start this "
                        + "node, and the others with empty directories."
            })
    static final class Recover extends NodeCommandOptions {

        @Spec
        private CommandSpec command = CommandSpec.create();

        @Option(names = "--data", paramLabel = "DIR", description = "The data directory of a stopped node.")
        private @Nullable Path data;

        @Option(names = "--force", description = "Recover the cluster of a running node.")
        private boolean force;

        @Override
        void check() {
            if (data == null && !force) {
                throw usage("a recovery may lose acknowledged writes: add --force to recover at a running node, or "
                        + "--data DIR for the directory of a stopped one");
            }
            for (String option : List.of("--force", "--node", "--http", "--keys", "--run-dir", "--json")) {
                if (data != null && command.commandLine().getParseResult().hasMatchedOption(option)) {
                    throw usage(option + " is for a running node, --data for a stopped one: leave one of them out");
                }
            }
        }

        @Override
        int run() {
            return data == null ? super.run() : changeDirectory(data, Recover::recover, out());
        }

        private static String recover(Path directory) {
            return String.join(System.lineSeparator(), RaftText.recovered(ClusterRecovery.recover(directory)));
        }

        @Override
        int ask(NodeClient client) {
            printAdvice(client.askPatiently("POST", "/raft/recover?force=true"), RaftText::recoveredRunning);
            return ExitCode.OK;
        }
    }

    /** Ends the quiet times. */
    @Command(
            name = "end-quiet",
            description = "Ends the wait of a restored or recovered cluster for the holders of the former one. Locks, "
                    + "leaderships, keys with leases and sessions of ZooKeeper are granted at once.",
            footer = {"", "Stop the clients of the former cluster first: one that still runs may be a second holder."})
    static final class EndQuiet extends NodeCommandOptions {

        @Override
        int ask(NodeClient client) {
            print(client.ask("POST", "/raft/quiet/end"), RaftText::quietEnded);
            return ExitCode.OK;
        }
    }

    /** Resets a directory. */
    @Command(
            name = "reset",
            description = "Makes a stopped node forget the cluster that it accepted or belonged to, after a failed "
                    + "bootstrap. Its files are set aside, not deleted.",
            mixinStandardHelpOptions = true)
    static final class Reset extends Stopped {

        @Option(names = "--force", description = "Required if the node has accepted or belonged to a cluster.")
        private boolean force;

        @Override
        String change(Path directory) {
            return NodeDirectory.reset(directory, force);
        }
    }
}
