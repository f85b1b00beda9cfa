package io.murmuration.agent.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeLog;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.agent.node.OwnKeys;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.management.internal.node.RunFile;
import io.murmuration.membership.JoinRefusedException;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.discovery.ServiceRecords;
import io.murmuration.membership.member.Address;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.key.Keys;
import io.murmuration.security.key.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Runs one node until it leaves the cluster. */
@Command(
        name = "node",
        description = "Runs a node. On SIGTERM, Ctrl-C and POST /leave it leaves the cluster and exits.",
        footer = {
            "",
            "Without --data, --memory, --transient, --client or such settings, the node only",
            "gossips, and has no access to the store. It sizes its heap by the memory of its",
            "machine. MURMURATION_JAVA_OPTS takes options for the JVM, such as -Xmx1g."
        },
        mixinStandardHelpOptions = true)
final class NodeCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--name",
            description = "The node's name, unique in the cluster (default: host:port of its gossip).")
    private @Nullable String name;

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description = "The cluster's name; nodes of other clusters are refused.")
    private @Nullable String cluster;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "Address of this machine for gossip, consensus and Akka's remoting, without a port (default: "
                    + "127.0.0.1). --bind and --raft override it; --http, --etcd, --zookeeper and --consul do "
                    + "not follow it.")
    private @Nullable String host;

    @Option(
            names = "--bind",
            paramLabel = "HOST:PORT",
            converter = ListenConverter.class,
            description = "Address for gossip; port 0 picks a free one (default: 127.0.0.1:7100).")
    private @Nullable HostPort bind;

    @Option(
            names = "--advertise",
            paramLabel = "HOST:PORT",
            converter = ListenConverter.class,
            description = "Address at which other nodes reach this one (default: that of --bind).")
    private @Nullable HostPort advertise;

    @Option(
            names = "--seed",
            paramLabel = "HOST:PORT",
            split = ",",
            converter = SeedConverter.class,
            description = "Address of a node of the cluster to join, or a name of service records in the DNS, such as "
                    + "_gossip._udp.example.com. Repeatable; this node's own is allowed.")
    private List<String> seeds = new ArrayList<>();

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            converter = ListenConverter.class,
            description = "Address of the management endpoint (default: 127.0.0.1:7180, or any free port if that "
                    + "one is taken).")
    private @Nullable HostPort http;

    @Option(
            names = "--etcd",
            paramLabel = "HOST:PORT",
            converter = ListenConverter.class,
            description = "Answer etcd's v3 API at this address, such as 127.0.0.1:2379. Needs --data, --memory, "
                    + "--transient or --client.")
    private @Nullable HostPort etcd;

    @Option(
            names = "--etcd-client-url",
            paramLabel = "URL",
            description = "Where clients reach the port of --etcd, if not at that address, such as "
                    + "http://etcd.example.com:2379.")
    private @Nullable String etcdClientUrl;

    @Option(
            names = "--zookeeper",
            converter = ListenConverter.class,
            paramLabel = "HOST:PORT",
            description =
                    "Answer ZooKeeper's protocol at this address, such as 127.0.0.1:2181. Needs --data, --memory or "
                            + "--transient.")
    private @Nullable HostPort zookeeper;

    @Option(
            names = "--consul",
            converter = ListenConverter.class,
            paramLabel = "HOST:PORT",
            description = "Answer Consul's HTTP API at this address, such as 127.0.0.1:8500. Needs --data, --memory, "
                    + "--transient or --client.")
    private @Nullable HostPort consul;

    @Option(
            names = "--consul-datacenter",
            paramLabel = "NAME",
            description = "What Consul's clients call this cluster (default: dc1); the same on every node.")
    private @Nullable String consulDatacenter;

    @Option(
            names = "--tag",
            paramLabel = "KEY=VALUE",
            description = "A tag of the node, which all nodes see. Repeatable.")
    private Map<String, String> tags = new TreeMap<>();

    @Option(names = "--profile", description = "Timing of the failure detection: lan (default), fast or wan.")
    private @Nullable String profile;

    @Option(
            names = "--crash-port",
            paramLabel = "PORT",
            arity = "0..1",
            fallbackValue = "on",
            description = "Open a TCP port by which others learn of a crash at once; any free one without PORT.")
    private @Nullable String crashPort;

    @Option(names = "--transport", description = "Transport of gossip: udp (default) or artery.")
    private @Nullable String transport;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Take part in consensus, and store the replicated data in this directory.")
    private @Nullable Path data;

    @Option(names = "--memory", description = "Take part in consensus with all data in memory, for development.")
    private boolean memory;

    @Option(
            names = "--transient",
            description = "Take part in consensus as an instance that never comes back after it has"
                    + " stopped. Needs no name and no directory; --seed must list all instances.")
    private boolean isTransient;

    @Option(
            names = "--backup-dir",
            paramLabel = "DIR",
            description = "Write backups to this folder, every hour. Transient nodes share it,"
                    + " write every minute, and continue from it after all have stopped.")
    private @Nullable Path backupDir;

    @Option(
            names = "--arbiter",
            paramLabel = "URL",
            description = "With --transient: a folder, a JDBC URL or s3://BUCKET/PREFIX that holds the backups,"
                    + " and lets the store recover by itself. Other users of this machine can see it, so put a URL"
                    + " with a password into --config.")
    private @Nullable String arbiter;

    @Option(
            names = "--client",
            description = "Use the store, locks and elections of the other nodes: store nothing, do not vote.")
    private boolean client;

    @Option(
            names = "--expect",
            paramLabel = "N",
            description = "Number of voters that bootstrap a new cluster (default: 3); the same on every node.")
    private @Nullable Integer expect;

    @Option(
            names = "--initial-member",
            paramLabel = "NAME",
            description = "Name of a node that bootstraps the cluster. Repeatable; --expect is then their number.")
    private List<String> initialMembers = new ArrayList<>();

    @Option(
            names = "--raft",
            paramLabel = "HOST:PORT",
            converter = ListenConverter.class,
            description = "Address for consensus: Raft and clients (default: 127.0.0.1, any free port).")
    private @Nullable HostPort raft;

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Encrypt all connections between nodes with these keys, which `keys` has made. They also say "
                    + "which cluster, name, address and seeds the node has. Without --memory or --client, data is "
                    + "stored in NAME.data.")
    private @Nullable Path keys;

    @Option(names = "--insecure", description = "Allow unencrypted connections from other machines.")
    private boolean insecure;

    @Option(names = "--run-dir", paramLabel = "DIR", description = "Directory of the run file (see `members`).")
    private @Nullable Path runDir;

    @Option(names = "--log", description = "Format of the log on the error stream: ${COMPLETION-CANDIDATES}.")
    private NodeLog.Form log = NodeLog.Form.TEXT;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "File with more settings, in HOCON; options override it.")
    private @Nullable Path config;

    private @Nullable Subject certified;

    @Override
    public Integer call() {
        NodeLog.choose(log, name == null ? "-" : name);
        applyKeys();
        NodeLog.choose(log, name == null ? "-" : name);
        NodeOptions options = new NodeOptions(
                name,
                cluster,
                bind,
                advertise,
                seeds,
                tags,
                profile,
                transport,
                insecure,
                config,
                keys,
                consensusOptions(),
                host,
                crashPort);
        RunDirectory directory = RunDirectory.find(runDir, System.getenv());
        refuseNameInUse(directory);
        NodeProcess process = start(options, directory);
        if (!process.isStopping()) {
            spec.commandLine().getOut().println(up(process));
            spec.commandLine().getOut().flush();
        }
        String problem = process.awaitEnd();
        if (!problem.isEmpty()) {
            throw new CommandFailure(ExitCode.FAILED, problem);
        }
        return ExitCode.OK;
    }

    /** Takes from the keys what neither the command line nor the settings say. */
    private void applyKeys() {
        if (keys == null) {
            return;
        }
        try {
            Keys own = LiveKeys.at(keys).current().keys();
            if (own.subject().kind() == Subject.Kind.USER) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "the certificate names " + own.subject()
                                + ", not a node: make keys for a node with `murmuration " + "keys "
                                + own.subject().cluster() + " NODE=ADDRESS --ca ca.keys`");
            }
            if (!own.subject().name().isEmpty()) {
                certified = own.subject();
                name = name == null ? certified.name() : name;
            }
            Config said = NodeOptions.consensusOf(config);
            if (data == null && !memory && !client && !isTransient && name != null) {
                data = usualData(Path.of(name + ".data"), said);
            }
            boolean isSaid = said.hasPath("expect") || said.hasPath("initial-members") || says(said, "role", "client");
            if (expect == null && !client && initialMembers.isEmpty() && own.voters() > 0 && !isSaid) {
                expect = own.voters();
            }
        } catch (ConfigException e) {
            throw refusal(e);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Returns the directory of a node with keys; null if the settings say where its data is.
     * Earlier releases took the usual one in any case, so a node that has it keeps it.
     */
    private @Nullable Path usualData(Path usual, Config said) {
        String named = said.hasPath("data-dir") ? SettingsReader.of(said).text("data-dir") : "";
        if (!Files.isDirectory(usual)) {
            boolean isSaid = !named.isEmpty()
                    || says(said, "storage", "memory")
                    || says(said, "role", "client")
                    || SettingsReader.of(said).isOn("transient");
            return isSaid ? null : usual;
        }
        if (!named.isEmpty()
                && !Path.of(named)
                        .toAbsolutePath()
                        .normalize()
                        .equals(usual.toAbsolutePath().normalize())) {
            spec.commandLine()
                    .getErr()
                    .println("this node uses " + usual + ", which exists, and not the data-dir of its settings, "
                            + named + ": choose with --data DIR");
        }
        return usual;
    }

    private static boolean says(Config said, String key, String value) {
        return SettingsReader.of(said).is(key, value);
    }

    private static CommandFailure refusal(ConfigException e) {
        String what = e instanceof ConfigException.IO ? "--config cannot be read: " : "invalid setting: ";
        return new CommandFailure(ExitCode.USAGE, what + e.getMessage(), e);
    }

    private ConsensusOptions consensusOptions() {
        try {
            Integer voters = expect == null && !initialMembers.isEmpty() ? (Integer) initialMembers.size() : expect;
            return new ConsensusOptions(
                    data, memory, voters, raft, initialMembers, client, isTransient, backupDir, arbiter);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    private void refuseNameInUse(RunDirectory directory) {
        if (name == null) {
            return;
        }
        try {
            Optional<RunFile> holder = directory.holder(name);
            if (holder.isPresent()) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        "a node named '" + name + "' is already running as process "
                                + holder.get().pid() + " (" + directory.fileOf(name) + "): "
                                + (certified == null
                                        ? "choose another --name or --run-dir"
                                        : OwnKeys.advice(certified)
                                                + ", or choose another --run-dir if that node is of another cluster"));
            }
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILED, "cannot read run files in " + directory.folder() + ": " + FileErrors.text(e), e);
        }
    }

    private NodeProcess start(NodeOptions options, RunDirectory directory) {
        try {
            if (etcd == null && etcdClientUrl != null) {
                throw new IllegalArgumentException("--etcd-client-url needs --etcd HOST:PORT");
            }
            return NodeProcess.start(
                    options,
                    http == null ? null : new NodeProcess.Http(http, false),
                    new NodeProcess.Ports(
                            etcd == null ? null : new NodeProcess.Etcd(etcd, etcdClientUrl),
                            zookeeper,
                            consul,
                            consulDatacenter),
                    directory);
        } catch (ConfigException e) {
            throw refusal(e);
        } catch (IllegalArgumentException | JoinRefusedException | IllegalStateException | IOException e) {
            int code = e instanceof IllegalArgumentException ? ExitCode.USAGE : ExitCode.FAILED;
            String message = String.valueOf(e.getMessage());
            throw new CommandFailure(code, "the node cannot start: " + message + optionFor(message), e);
        }
    }

    /** Returns the option that stands for a setting in this message; empty if there is none. */
    private static String optionFor(String message) {
        if (message.startsWith("murmuration.host") && message.contains("murmuration.insecure")) {
            return " (here: --keys FILE or --insecure)";
        } else if (message.startsWith("murmuration.host")) {
            return message.contains("advertise") ? " (here: --host or --advertise)" : " (here: --host HOST)";
        } else if (message.contains("murmuration.membership.bind.port")) {
            return " (here: --bind HOST:PORT)";
        } else if (message.contains("murmuration.management.bind.")) {
            return " (here: --http HOST:PORT)";
        } else if (message.contains("murmuration.etcd.bind.") && message.contains("insecure")) {
            return " (here: --keys FILE or --insecure)";
        } else if (message.contains("murmuration.zookeeper.bind.")) {
            return message.contains("insecure")
                    ? " (here: --keys FILE or --insecure)"
                    : " (here: --zookeeper HOST:PORT)";
        } else if (message.contains("murmuration.consul.bind.")) {
            return message.contains("insecure") ? " (here: --keys FILE or --insecure)" : " (here: --consul HOST:PORT)";
        } else if (message.contains("murmuration.consul.datacenter")) {
            return " (here: --consul-datacenter NAME)";
        }
        return message.contains("murmuration.etcd.bind.") ? " (here: --etcd HOST:PORT)" : "";
    }

    private static String up(NodeProcess process) {
        RunFile run = process.run();
        int live = process.view().live().size();
        String raft = run.raft().isEmpty() ? "" : ", agreement " + run.raft();
        String ports = process.etcd().map(address -> ", etcd " + address).orElse("")
                + process.zookeeper().map(address -> ", ZooKeeper " + address).orElse("")
                + process.consul().map(address -> ", Consul " + address).orElse("");
        return run.name() + " is up: gossip " + run.gossip() + raft + ", management " + run.http() + ports + ", " + live
                + (live == 1 ? " member" : " members");
    }

    /** Reads an address to listen at, whose port may be 0. */
    static final class ListenConverter implements ITypeConverter<HostPort> {

        @Override
        public HostPort convert(String text) {
            try {
                return HostPort.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Checks the address of a seed, or the name of its service records. */
    static final class SeedConverter implements ITypeConverter<String> {

        @Override
        public String convert(String text) {
            try {
                return ServiceRecords.isName(text) ? text : Address.parse(text).toString();
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }
}
