package io.murmuration.agent.cli;

import io.murmuration.security.issue.Authority;
import io.murmuration.security.key.Subject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Changes that the key files of all nodes of a cluster have to say. */
final class KeyChange {

    @Option(
            names = "--new-gossip-key",
            description =
                    "With --ca and --replace: change the key of gossip, also in the file of the CA. Make new files "
                            + "for all nodes.")
    private boolean newGossipKey;

    @Option(
            names = "--revoke",
            paramLabel = "NAME",
            description = "With --ca and --replace: shut out a node or user, and change the key of gossip. Make new "
                    + "files for all other nodes. Repeatable.")
    private List<String> revoked = new ArrayList<>();

    @Option(
            names = "--new-ca",
            paramLabel = "FILE",
            description = "With --ca and --replace: make a new CA in FILE. The keys are of the old CA, and trust both. "
                    + "Make new files for all nodes and users.")
    private @Nullable Path newAuthorityFile;

    @Option(
            names = "--drop-old-ca",
            description = "With --ca and --replace: end the trust in the CA before this one. Make new files for all "
                    + "nodes and users.")
    private boolean dropOldAuthority;

    /**
     * The command that asks for the changes.
     *
     * @param authority the file of the CA
     * @param complete whether files are replaced, and those of nodes among them
     * @param plain the same command without changes, which makes files as the CA is now
     * @param made who gets new files
     */
    record Asked(Path authority, boolean complete, String plain, KeyFolder.Named made) {}

    private final Map<Path, String> changed = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();

    /** Returns the option that asks for a change; null if there is none. */
    @Nullable
    String option() {
        if (newAuthorityFile != null) {
            return "--new-ca";
        }
        if (dropOldAuthority) {
            return "--drop-old-ca";
        }
        if (newGossipKey) {
            return "--new-gossip-key";
        }
        return revoked.isEmpty() ? null : "--revoke";
    }

    /** Refuses changes of a cluster that has no CA yet. */
    void refuseWithoutAuthority() {
        if (option() != null) {
            throw new IllegalArgumentException(option() + " needs --ca FILE");
        }
    }

    /**
     * Returns the CA with the changes. Nothing is written yet.
     *
     * @param before the files that there are
     */
    Authority apply(Authority authority, Asked asked, KeyFolder before, Instant now) {
        Path file = asked.authority();
        if (option() != null && !asked.complete()) {
            throw new IllegalArgumentException(option()
                    + " needs --replace and all nodes that stay in the cluster, as in alpha=10.0.0.1, or --shared");
        }
        for (String name : revoked) {
            Subject.checkLabel("node or user", name);
            refuseMistyped(name, authority, asked.made(), before);
        }
        Authority next = before.caughtUp(authority.revoked(revoked), file);
        if (option() == null) {
            return next;
        }
        if (dropOldAuthority) {
            before.refuseEarlyDrop(next, file);
            next = next.trustingItselfOnly();
            notes.add("the file of the old CA is of no use once all nodes have these files: delete it then");
        }
        if (!revoked.isEmpty()) {
            notes.add("revoked: " + String.join(", ", revoked));
            revoked.stream()
                    .filter(name -> before.of(name) == null)
                    .forEach(name -> notes.add(name + " had no file here: check the name"));
        }
        if (newGossipKey || !revoked.isEmpty()) {
            next = withNewGossipKey(next, asked, before, now);
        }
        if (newAuthorityFile != null) {
            if (Files.exists(newAuthorityFile)) {
                throw new IllegalArgumentException("--new-ca " + newAuthorityFile + " exists: name a new file");
            }
            Authority successor = next.successor(now);
            next = next.trusting(successor);
            changed.put(file, next.toText());
            changed.put(newAuthorityFile, successor.toText());
            notes.add(newAuthorityFile + "  signs the next keys, once all nodes and users have these");
        }
        changed.putIfAbsent(file, next.toText());
        return next;
    }

    /** A mistyped name leaves the one who is meant in the cluster, and cannot be taken back. */
    private void refuseMistyped(String name, Authority authority, KeyFolder.Named made, KeyFolder before) {
        if (before.isShared(name)) {
            throw new IllegalArgumentException("--revoke " + name + ": the shared keys name no node, so they cannot be "
                    + "revoked: change the CA with --new-ca");
        }
        if (made.nodes().containsKey(name) || made.users().contains(name)) {
            throw new IllegalArgumentException("--revoke " + name + ": the same command makes new keys for " + name
                    + ": name only those that stay");
        }
        List<String> leftOut = List.copyOf(
                before.leftOut(authority.revoked(revoked), made, false).nodes().keySet());
        if (before.of(name) == null && !authority.isRevoked(name) && !leftOut.isEmpty()) {
            String others = String.join(", ", leftOut);
            throw new IllegalArgumentException("--revoke " + name + ": there are no keys of " + name + " here, but "
                    + others + " would get no new file: revoke " + leftOut.get(0) + " if that is meant, or name "
                    + others + " with those that stay");
        }
    }

    private Authority withNewGossipKey(Authority authority, Asked asked, KeyFolder before, Instant now) {
        Instant next = authority.nextGossipKeyChange(now);
        if (next.isAfter(now) && revoked.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "--new-gossip-key: the gossip key was changed less than ten minutes ago, and nodes may still use "
                            + "the one before, nothing was written: do it again from " + next + " on. For files that "
                            + "were forgotten at the last change, type `" + asked.plain() + "`");
        }
        List<String> nodes =
                revoked.stream().filter(name -> !before.isUser(name)).toList();
        if (!nodes.isEmpty()) {
            notes.add("the gossip key of " + String.join(", ", nodes) + " is accepted until the next change: do this "
                    + "again with --new-gossip-key in place of --revoke, ten minutes after all nodes have these files");
        }
        if (next.isAfter(now)) {
            notes.add("the gossip key has changed twice within ten minutes, so the ones before stay accepted, too: no "
                    + "node is cut off");
        }
        return authority.withNewGossipKey(now);
    }

    /** Returns whether all nodes and users need new files, not only the nodes. */
    boolean ofAuthority() {
        return newAuthorityFile != null || dropOldAuthority;
    }

    /** Returns the texts of the files of CAs that have changed. */
    Map<Path, String> files() {
        return Collections.unmodifiableMap(changed);
    }

    /** Returns what to tell the user about the changes. */
    List<String> notes() {
        return List.copyOf(notes);
    }
}
