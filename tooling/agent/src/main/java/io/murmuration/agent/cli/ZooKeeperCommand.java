package io.murmuration.agent.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.znode.ImportStep;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodePaths;
import io.murmuration.consensus.znode.ZnodeRequest;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.security.text.SavedText;
import io.murmuration.zookeeper.internal.source.SourceClient;
import io.murmuration.zookeeper.internal.source.TreeImport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Moves from ZooKeeper. */
@Command(
        name = "zookeeper",
        description = "Copies the tree of a ZooKeeper into the cluster.",
        mixinStandardHelpOptions = true)
@Subcommands(ZooKeeperCommand.Import.class)
final class ZooKeeperCommand implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "no subcommand given: `murmuration zookeeper --help` lists them");
    }

    /** Imports a tree. */
    @Command(
            name = "import",
            description = "Copies all znodes of a ZooKeeper whose clients have stopped into the empty tree of the "
                    + "cluster, with their access lists, versions and counters.",
            footer = {"", "Exit code 1 if the import is refused, 3 if the source cannot be reached."})
    static final class Import extends NodeCommandOptions {

        private static final String DIGEST_VARIABLE = "MURMURATION_ZOOKEEPER_DIGEST";

        @Option(
                names = "--from",
                paramLabel = "HOST:PORT[,...][/CHROOT]",
                description = "The servers of the source (default port: 2181). CHROOT becomes the root of the copy.")
        private String from = "";

        @Option(
                names = "--digest",
                paramLabel = "USER:PASSWORD",
                description = "A password for protected znodes; may be repeated. Other users of this machine can see "
                        + "it, but not those in $" + DIGEST_VARIABLE + ", one on each line.")
        private List<String> digests = new ArrayList<>();

        @Option(names = "--digest-file", paramLabel = "FILE", description = "A file with USER:PASSWORD on each line.")
        private @Nullable Path digestFile;

        @Option(
                names = "--abort",
                description = "Delete what an unfinished import has copied, and let clients into the empty tree.")
        private boolean abort;

        private final List<InetSocketAddress> servers = new ArrayList<>();
        private String chroot = ZnodePaths.ROOT;

        @Override
        void check() {
            if (abort == !from.isEmpty()) {
                throw usage("give either --from HOST:PORT or --abort");
            } else if (!abort) {
                readSource();
                readDigests();
            }
        }

        private void readSource() {
            int slash = from.indexOf('/');
            chroot = slash < 0 ? ZnodePaths.ROOT : from.substring(slash);
            if (!ZnodePaths.isValid(chroot) || (chroot + "/").startsWith(ZnodePaths.SYSTEM + "/")) {
                throw usage("--from: the chroot '" + chroot + "' must be the path of a znode outside /zookeeper");
            }
            for (String server : (slash < 0 ? from : from.substring(0, slash)).split(",", -1)) {
                allow(() -> {
                    HostPort at = HostPort.parse(server.strip() + (server.contains(":") ? "" : ":2181"));
                    servers.add(InetSocketAddress.createUnresolved(at.host(), at.port()));
                });
            }
        }

        private void readDigests() {
            List<String> all = new ArrayList<>(digests);
            addLines(System.getenv().getOrDefault(DIGEST_VARIABLE, ""), all);
            try {
                addLines(digestFile == null ? "" : SavedText.read(digestFile, 1 << 20), all);
            } catch (IOException e) {
                throw usage("--digest-file " + digestFile + " cannot be read: " + FileErrors.text(e));
            }
            digests = all.stream().filter(each -> !each.isBlank()).distinct().toList();
            if (!digests.stream().allMatch(each -> each.contains(":"))) {
                throw usage("a password is not of the form USER:PASSWORD");
            }
        }

        /** Blanks around a line may belong to the password or not, so both forms are shown. */
        private static void addLines(String text, List<String> all) {
            SavedText.of(text)
                    .lines()
                    .filter(line -> !line.startsWith("#") || line.contains(":"))
                    .forEach(line -> all.addAll(List.of(line, line.strip())));
        }

        @Override
        int ask(NodeClient client) {
            Cluster target = new Cluster(client);
            if (abort) {
                boolean areLeft = true;
                while (areLeft) {
                    areLeft = target.apply(new ImportStep.Abort());
                }
                print(
                        JsonNodeFactory.instance.objectNode().put("aborted", true),
                        json -> List.of("the import is aborted: the tree is empty"));
                return ExitCode.OK;
            }
            TreeImport.Summary done = copy(target);
            String zxid = "0x" + Long.toHexString(done.zxid());
            print(
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("znodes", done.znodes())
                            .put("bytes", done.bytes())
                            .put("zxid", zxid),
                    json -> List.of("imported " + done.znodes() + " znodes, which take " + done.bytes()
                            + " bytes of the store; new zxids are above " + zxid));
            note("containers and znodes with a TTL, if the source has any, are plain znodes here, which nothing"
                    + " deletes: ZooKeeper does not tell its clients which they are");
            return ExitCode.OK;
        }

        private TreeImport.Summary copy(Cluster target) {
            try (SourceClient source = SourceClient.open(servers, digests)) {
                return TreeImport.run(source, chroot, target);
            } catch (IOException e) {
                throw new CommandFailure(
                        ExitCode.UNREACHABLE, "the source cannot be read: " + e.getMessage() + target.state, e);
            } catch (TreeImport.Refused e) {
                throw new CommandFailure(ExitCode.FAILED, e.getMessage() + target.state, e);
            } catch (CommandFailure e) {
                throw e.saying(e.getMessage() + target.state);
            }
        }
    }

    /** The cluster of a node, for one import. */
    private static final class Cluster implements TreeImport.Target {

        private final NodeClient client;
        private final long number = new SecureRandom().nextLong() | 1;

        /** What follows the message of a failure. */
        private String state = "";

        Cluster(NodeClient client) {
            this.client = client;
        }

        @Override
        public boolean apply(ImportStep step) {
            if (step instanceof ImportStep.Finish) {
                state = ". Run the import again: it has finished if the tree is then said to have znodes";
            }
            byte[] command = ZnodeCodec.encode(new ZnodeRequest.Import(number, step));
            JsonNode answer;
            try {
                answer = client.send("POST", "/zookeeper/import", command);
            } catch (CommandFailure e) {
                throw e.reason().equals("permission_denied") ? e.saying("an import needs role root") : e;
            }
            if (step instanceof ImportStep.Begin) {
                state = ". The cluster takes no clients of ZooKeeper until the import is run again, or with --abort";
            }
            return answer.path("left").asBoolean();
        }

        @Override
        public int level() {
            return client.ask("GET", "/raft").path("level").asInt();
        }

        /** A store is full at 15/16 of its quota. */
        @Override
        public long freeBytes() {
            JsonNode status = client.ask("GET", "/kv/status");
            return Math.max(
                    0,
                    status.path("quota_bytes").asLong() / 16 * 15
                            - status.path("live_bytes").asLong());
        }
    }
}
