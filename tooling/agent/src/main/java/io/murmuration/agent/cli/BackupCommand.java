package io.murmuration.agent.cli;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Backup.Summary;
import io.murmuration.consensus.internal.backup.LatestBackup;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.LogRefusedException;
import io.murmuration.consensus.log.RealDisk;
import io.murmuration.security.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Saves and restores the replicated data of a cluster. */
@Command(
        name = "backup",
        description = "Saves the replicated data of a cluster to a file, and restores it as a new cluster.",
        mixinStandardHelpOptions = true)
@Subcommands({BackupCommand.Save.class, BackupCommand.Verify.class, BackupCommand.Restore.class})
final class BackupCommand implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no subcommand given: `murmuration backup --help` lists them");
    }

    private static Summary verify(Path file) throws IOException {
        return LatestBackup.describe(() -> new BufferedInputStream(Files.newInputStream(file), 1 << 16));
    }

    /** Saves a backup. */
    @Command(
            name = "save",
            description = "Saves the store and the groups of applications, through a node on this machine. "
                    + "The file gets its name when it is complete.")
    static final class Save extends NodeCommandOptions {

        @Parameters(paramLabel = "FILE", description = "The file to create.")
        private Path file = Path.of("");

        @Override
        void check() {
            if (Files.exists(file)) {
                throw usage(file + " already exists: name a new file");
            }
            Path folder = file.toAbsolutePath().getParent();
            if (folder == null || !Files.isDirectory(folder)) {
                throw usage("directory " + folder + " does not exist: create it first, or name another file");
            }
        }

        @Override
        int ask(NodeClient client) {
            Path aside = file.resolveSibling(file.getFileName() + ".tmp");
            try {
                Summary summary;
                try (InputStream in = open(client)) {
                    Files.deleteIfExists(aside);
                    PrivateFiles.create(aside);
                    try (FileChannel written = FileChannel.open(aside, StandardOpenOption.WRITE)) {
                        in.transferTo(Channels.newOutputStream(written));
                        written.force(true);
                    }
                    summary = verify(aside);
                    Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE);
                    Path folder = file.toAbsolutePath().getParent();
                    if (folder != null) {
                        new RealDisk(folder).syncDirectory();
                    }
                } finally {
                    Files.deleteIfExists(aside);
                }
                print(BackupText.json(summary), json -> BackupText.of(summary));
                return ExitCode.OK;
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.FAILED, "nothing was saved: " + FileErrors.text(e), e);
            }
        }
    }

    private static InputStream open(NodeClient client) {
        try {
            return client.stream("/backup");
        } catch (CommandFailure e) {
            String message = String.valueOf(e.getMessage());
            throw e.reason().equals("permission_denied")
                    ? e.saying("a backup needs role root: " + message.substring(message.indexOf(": type ") + 2))
                    : e;
        }
    }

    /** Parameter and errors of the commands that read a backup. */
    abstract static class OnFile implements Callable<Integer> {

        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Parameters(paramLabel = "FILE", description = "A file that `backup save` wrote.")
        private Path file = Path.of("");

        abstract List<String> run(Path file) throws IOException;

        @Override
        public final Integer call() {
            if (!Files.isRegularFile(file)) {
                throw new CommandFailure(ExitCode.USAGE, file + " is not a file: name one that `backup save` wrote");
            }
            PrintWriter out = spec.commandLine().getOut();
            try {
                run(file).forEach(out::println);
                return ExitCode.OK;
            } catch (LogRefusedException e) {
                throw CommandFailure.of(e);
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.FAILED, file + ": " + FileErrors.text(e), e);
            } catch (LogException e) {
                throw new CommandFailure(ExitCode.FAILED, file + ": " + e.getMessage(), e);
            } finally {
                out.flush();
            }
        }
    }

    /** Checks a backup. */
    @Command(
            name = "verify",
            description = "Checks that a backup is whole, and prints what it contains.",
            mixinStandardHelpOptions = true)
    static final class Verify extends OnFile {

        @Override
        List<String> run(Path file) throws IOException {
            return BackupText.of(verify(file));
        }
    }

    /** Restores a backup. */
    @Command(
            name = "restore",
            description = "Creates the data directory of a new one-node cluster from a backup.",
            footer = {"", "Then start a node with this directory, and the others with empty ones."},
            mixinStandardHelpOptions = true)
    static final class Restore extends OnFile {

        @Option(
                names = "--data",
                paramLabel = "DIR",
                required = true,
                description = "An empty or new directory, for `node --data`.")
        private Path data = Path.of("");

        @Override
        List<String> run(Path file) throws IOException {
            return BackupText.of(Backup.restore(file, data));
        }
    }
}
