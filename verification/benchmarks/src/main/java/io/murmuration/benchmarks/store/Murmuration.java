package io.murmuration.benchmarks.store;

import io.murmuration.security.issue.Authority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Nodes of this project, started by its launcher with their defaults.
 *
 * @param authority makes the keys of all nodes; null if nothing is encrypted
 * @param isPlain whether they run in a JVM with the options of the peers, not by the launcher
 */
record Murmuration(Home home, String load, @Nullable Authority authority, boolean isPlain) implements Contender {

    private static final String CLUSTER = "bench";
    private static final int GOSSIP = 1;
    private static final String LOADS = "io.murmuration.benchmarks.coordination.";

    Murmuration(Home home) {
        this(home, "CoordinationLoad", null, false);
    }

    /** Returns the same nodes with keys. */
    Murmuration withKeys() {
        return new Murmuration(home, load, Authority.create(CLUSTER, Instant.now()), isPlain);
    }

    /** Returns the same nodes, started without the launcher. */
    Murmuration inPlainJvm() {
        return new Murmuration(home, load, authority, true);
    }

    @Override
    public Contender with(String recipe) {
        return new Murmuration(home, "Coordination" + recipe, authority, isPlain);
    }

    @Override
    public String name() {
        if (isPlain) {
            return Contenders.PLAIN;
        }
        return authority == null ? Contenders.OURS : Contenders.SECURED;
    }

    @Override
    public String version() {
        return isPlain ? "this build, java -Xmx512m" : "this build, ./murmuration node with its own JVM options";
    }

    @Override
    public String durability() {
        return "the default: the log is written with DSYNC before an entry is acknowledged, votes too";
    }

    @Override
    public String reads() {
        return "linearizable, the default: a round of the leader to a majority, shared by those that wait";
    }

    @Override
    public Optional<String> missing() {
        return home.hasLauncher() ? Optional.empty() : Optional.of("no " + home.launcher());
    }

    @Override
    public int portsPerServer() {
        return 2;
    }

    @Override
    public List<String> server(Site site, int server) throws IOException {
        List<String> command = new ArrayList<>(
                isPlain
                        ? List.of(
                                Home.java(), "-Xmx512m", "-jar", home.program().toString())
                        : List.of(home.launcher().toString()));
        command.addAll(List.of("node", "--name", "n" + (server + 1), "--cluster", CLUSTER));
        command.addAll(List.of("--data", site.folder(server).resolve("data").toString()));
        command.addAll(List.of("--expect", Integer.toString(Site.SERVERS)));
        command.addAll(List.of("--raft", site.address(server)));
        command.addAll(List.of("--bind", gossip(site, server), "--http", Site.HOST + ":0"));
        command.addAll(List.of("--run-dir", site.folder(server).resolve("run").toString()));
        for (int i = 0; i < Site.SERVERS; i++) {
            command.addAll(List.of("--seed", gossip(site, i)));
        }
        if (authority != null) {
            command.addAll(List.of("--keys", keys(site, "n" + (server + 1)).toString()));
        }
        return command;
    }

    /** Returns the key file of a node, which it writes if there is none yet. */
    Path keys(Site site, String node) throws IOException {
        Path file = Files.createDirectories(site.folder(0)).resolve(node + ".keys");
        if (authority != null && !Files.exists(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(file, authority.node(node, "", Duration.ofDays(1), Instant.now()));
        }
        return file;
    }

    private static String gossip(Site site, int server) {
        return Site.HOST + ":" + site.port(server, GOSSIP);
    }

    @Override
    public List<String> client(Site site) {
        return asking(site, LOADS + load);
    }

    @Override
    public String locks() {
        return "Coordination.locks(): all waiters in one session, each a callback";
    }

    @Override
    public List<String> lockClient(Site site) {
        return asking(site, LOADS + "CoordinationLocks");
    }

    private List<String> asking(Site site, String main) {
        List<String> options = new ArrayList<>(List.of(
                "-Xmx512m",
                "-Dakka.loglevel=WARNING",
                "-Dmurmuration.membership.name=load",
                "-Dmurmuration.membership.cluster-name=" + CLUSTER,
                "-Dmurmuration.membership.bind.port=0",
                "-Dmurmuration.consensus.role=client"));
        for (int i = 0; i < Site.SERVERS; i++) {
            options.add("-Dmurmuration.membership.seeds." + i + "=" + gossip(site, i));
        }
        if (authority != null) {
            try {
                options.add("-Dmurmuration.security.keys=" + keys(site, "load"));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot write the keys of the client", e);
            }
        }
        return home.ownJvm(options, main);
    }
}
