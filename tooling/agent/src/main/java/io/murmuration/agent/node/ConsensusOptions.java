package io.murmuration.agent.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.membership.SettingsReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The command-line options of a node's part in consensus. Null stands for an option that was not
 * given. Without any of them the node only takes part in gossip.
 *
 * @param data the directory of the replicated data
 * @param memory whether all data is kept in memory instead
 * @param expect number of voters that bootstrap a new cluster
 * @param bind address for Raft and clients
 * @param initialMembers names of the voters that bootstrap a new cluster; empty: any
 * @param client whether the node stores nothing and does not vote, which excludes all others
 * @param isTransient whether the node never comes back after it has stopped
 * @param backups the folder for backups
 * @param arbiter the URL of the arbiter of a transient node
 */
public record ConsensusOptions(
        @Nullable Path data,
        boolean memory,
        @Nullable Integer expect,
        @Nullable HostPort bind,
        List<String> initialMembers,
        boolean client,
        boolean isTransient,
        @Nullable Path backups,
        @Nullable String arbiter) {

    /** No option was given. */
    public static final ConsensusOptions NONE = new ConsensusOptions(null, false, null, null, List.of());

    private static final String ROOT = "murmuration.consensus.";

    /** The options of a node that may vote. */
    public ConsensusOptions(
            @Nullable Path data,
            boolean memory,
            @Nullable Integer expect,
            @Nullable HostPort bind,
            List<String> initialMembers) {
        this(data, memory, expect, bind, initialMembers, false);
    }

    /** The options of a node that is expected back, and has no folder for backups. */
    public ConsensusOptions(
            @Nullable Path data,
            boolean memory,
            @Nullable Integer expect,
            @Nullable HostPort bind,
            List<String> initialMembers,
            boolean client) {
        this(data, memory, expect, bind, initialMembers, client, false, null, null);
    }

    /** The options of a node without {@code --arbiter}. */
    public ConsensusOptions(
            @Nullable Path data,
            boolean memory,
            @Nullable Integer expect,
            @Nullable HostPort bind,
            List<String> initialMembers,
            boolean client,
            boolean isTransient,
            @Nullable Path backups) {
        this(data, memory, expect, bind, initialMembers, client, isTransient, backups, null);
    }

    public ConsensusOptions {
        if (client && (isTransient || backups != null)) {
            throw new IllegalArgumentException(
                    "--client excludes --transient and --backup-dir: a client stores nothing");
        }
        if (client && arbiter != null) {
            throw new IllegalArgumentException("--client excludes --arbiter: a client stores nothing");
        }
        initialMembers = List.copyOf(initialMembers);
        if (memory && data != null) {
            throw new IllegalArgumentException("--memory and --data " + data + " exclude each other: leave one out");
        }
        if (client && (memory || data != null || expect != null || bind != null || !initialMembers.isEmpty())) {
            throw new IllegalArgumentException("--client excludes --data, --memory, --expect, --initial-member and "
                    + "--raft: a client stores nothing and does not vote");
        }
    }

    void putInto(Map<String, Object> settings) {
        if (data != null) {
            settings.put(ROOT + "data-dir", data.toAbsolutePath().normalize().toString());
        }
        if (isTransient) {
            settings.put(ROOT + "transient", true);
        }
        if (backups != null) {
            settings.put(
                    ROOT + "backup.dir", backups.toAbsolutePath().normalize().toString());
        }
        if (arbiter != null) {
            settings.put(ROOT + "arbiter.url", arbiter);
        }
        if (client) {
            settings.put(ROOT + "role", "client");
        }
        if (memory) {
            settings.put(ROOT + "storage", "memory");
        }
        if (expect != null) {
            settings.put(ROOT + "expect", expect);
        }
        if (bind != null) {
            settings.put(ROOT + "bind.host", bind.host());
            settings.put(ROOT + "bind.port", bind.port());
        }
        if (!initialMembers.isEmpty()) {
            settings.put(ROOT + "initial-members", initialMembers);
        }
    }

    /**
     * Returns small sizes for a log in memory, as defaults below the command line and the settings
     * file. A log on disk is larger because its files are allocated in advance.
     */
    static Config smallInMemory(Config mine) {
        boolean inMemory = SettingsReader.of(mine).is(ROOT + "storage", "memory");
        return inMemory
                ? ConfigFactory.parseString(
                        ROOT + "raft { segment-size = 4 MiB, snapshot-size = 16 MiB, kept-entries = 1000 }")
                : ConfigFactory.empty();
    }

    /**
     * Returns the interval of {@code --backup-dir} as a default. A transient node has its own.
     *
     * @throws IllegalArgumentException if the node has no store to back up
     */
    Config backupDefaults(Config known) {
        if (backups != null && !isEnabled(known)) {
            throw new IllegalArgumentException("--backup-dir needs a store: add --transient or --data DIR");
        }
        if (arbiter != null && !SettingsReader.of(known).onOff(ROOT + "transient")) {
            throw new IllegalArgumentException("--arbiter needs --transient: a node with a volume uses --backup-dir");
        }
        return backups == null || SettingsReader.of(known).onOff(ROOT + "transient")
                ? ConfigFactory.empty()
                : ConfigFactory.parseString(ROOT + "backup.every = 1 hour");
    }

    /** Returns whether a node with this configuration takes part in consensus. */
    static boolean isEnabled(Config config) {
        SettingsReader read = SettingsReader.of(config);
        return read.is(ROOT + "role", "client")
                || read.is(ROOT + "storage", "memory")
                || read.onOff(ROOT + "transient")
                || !read.text(ROOT + "data-dir").isEmpty();
    }
}
