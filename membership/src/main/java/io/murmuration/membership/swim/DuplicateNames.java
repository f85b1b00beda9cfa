package io.murmuration.membership.swim;

import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.swim.Rumour.MemberClaim;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks which of two processes with the same name are alive, if they have different addresses.
 * After a restart at another address, only the newer one is. If two clusters with a node of that
 * name have met, both are. Then this node keeps the one that it knew first, until one ends.
 */
final class DuplicateNames {

    private static final int MAX_CHECKS = 64;
    private static final int MAX_REPORTED = 1_024;
    private static final int TRIES = 4;
    private static final long TRY_NANOS = 300_000_000;

    /** How long both are assumed to be alive before they are checked again. */
    private static final long RECHECK_NANOS = 600_000_000_000L;

    /** An update about another process with the name of a member that seems to be alive. */
    private static final class Check {
        final Entry known;
        final NodeId knownId;
        final MemberClaim claim;
        final Attributes other;
        final long heardBefore;
        boolean otherAnswers;
        int tries;
        long nextAt;

        Check(Entry known, MemberClaim claim, Attributes other) {
            this.known = known;
            this.knownId = known.id();
            this.claim = claim;
            this.other = other;
            this.heardBefore = known.heardAt;
        }
    }

    private record Conflict(NodeId known, NodeId other) {}

    private final Node node;
    private final MemberTable table;
    private final Consumer<MemberClaim> adopt;
    private final Map<String, Check> checks = new LinkedHashMap<>();
    private final Map<Entry, Long> conflicts = new LinkedHashMap<>();
    private final Set<Conflict> reported = new LinkedHashSet<>();

    /**
     * Creates the checks of one node.
     *
     * @param adopt accepts an update about a process that has turned out to be the only one with
     *     its name
     */
    DuplicateNames(Node node, MemberTable table, Consumer<MemberClaim> adopt) {
        this.node = node;
        this.table = table;
        this.adopt = adopt;
    }

    /**
     * Returns whether an update about another process than the known one must not be merged now.
     * That is the case while the check runs, when both are known to be alive, and when the update
     * says that the other one has ended.
     */
    boolean defers(Entry known, MemberClaim claim) {
        MemberRecord record = claim.record();
        if (known.hasNamesake(record.id())) {
            if (!record.state().isLive()) {
                conflicts.put(known, node.nowNanos());
            }
            return true;
        }
        Attributes other = record.attributes();
        if (other == null
                || !known.answering
                || known.hasReplaced(record.id())
                || other.address().isSameAs(known.address())) {
            return false;
        }
        boolean newer = record.id().uid() > known.id().uid();
        if (record.state().isLive() && checks.size() < MAX_CHECKS && !checks.containsKey(known.name())) {
            checks.put(known.name(), new Check(known, claim, other));
        }
        // The higher uid would win the merge for good, and remove a member that may be alive.
        return newer;
    }

    /** Called when a node that is not a member has answered a probe. */
    void answered(NodeId id) {
        Check check = checks.get(id.name());
        if (check != null && check.claim.record().id().equals(id)) {
            check.otherAnswers = true;
        }
    }

    void tick() {
        for (Check check : List.copyOf(checks.values())) {
            if (node.nowNanos() >= check.nextAt) {
                tick(check);
            }
        }
        Iterator<Map.Entry<Entry, Long>> old = conflicts.entrySet().iterator();
        while (old.hasNext()) {
            Map.Entry<Entry, Long> next = old.next();
            if (node.nowNanos() >= next.getValue() || !next.getKey().isLive()) {
                old.remove();
                table.namesake(next.getKey(), null);
            }
        }
    }

    private void tick(Check check) {
        boolean knownAnswers = !mayReplace(check) || check.known.heardAt > check.heardBefore;
        if (!check.known.isLive() || !check.known.id().equals(check.knownId)) {
            finish(check, true);
        } else if (check.tries > 0 && knownAnswers && check.otherAnswers) {
            finish(check, false);
            table.namesake(check.known, new Entry(check.claim.record()));
            conflicts.put(check.known, node.nowNanos() + RECHECK_NANOS);
            report(check);
        } else if (check.tries >= TRIES) {
            finish(check, !knownAnswers);
        } else {
            check.tries++;
            check.nextAt = node.nowNanos() + TRY_NANOS;
            if (mayReplace(check)) {
                node.send(check.known, ping());
            }
            NodeId other = check.claim.record().id();
            node.send(check.other.address(), other.uid(), Versions.of(check.other), null, ping());
        }
    }

    /** Reports a name conflict once, although it is checked again every ten minutes. */
    private void report(Check check) {
        Conflict conflict = new Conflict(check.knownId, check.claim.record().id());
        if (reported.add(conflict)) {
            node.effects()
                    .note(new Effects.Note.NameShared(
                            check.known.name(), check.known.address(), check.other.address()));
        }
        if (reported.size() > MAX_REPORTED) {
            reported.remove(reported.iterator().next());
        }
    }

    private void finish(Check check, boolean adopted) {
        checks.remove(check.known.name());
        if (adopted && mayReplace(check)) {
            adopt.accept(check.claim);
        }
    }

    /**
     * Returns whether the other process may replace the known one. An older process never does.
     * {@link OwnNameConflict} decides about this node's own name.
     */
    private boolean mayReplace(Check check) {
        return check.claim.record().id().uid() > check.knownId.uid() && check.known != table.self();
    }

    private SwimMessage.Ping ping() {
        return new SwimMessage.Ping(node.nextSeq(), false, table.digest().value(), node.pauseProfile(), List.of());
    }

    long nextAt() {
        long next = Node.NEVER;
        for (Check check : checks.values()) {
            next = Math.min(next, check.nextAt);
        }
        for (long until : conflicts.values()) {
            next = Math.min(next, until);
        }
        return next;
    }
}
