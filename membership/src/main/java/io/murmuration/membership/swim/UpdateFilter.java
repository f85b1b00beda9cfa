package io.murmuration.membership.swim;

import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Evidence;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.swim.Rumour.GroupEntry;
import io.murmuration.membership.swim.Rumour.MemberClaim;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which updates of other nodes are merged into the table. A merge cannot be undone. So an
 * update that a member is suspected or dead is checked first. It is not merged if this node has
 * received a packet of the member during the claimed silence. A death also needs observers that
 * were themselves alive during that time. In all other cases the member is informed, and only the
 * member can refute the claim.
 */
final class UpdateFilter {

    /** The limit of answers to one packet. */
    private static final int MAX_ANSWERS = 256;

    /** No node reaches this incarnation by refuting. A higher one is an error or an attack. */
    static final long MAX_INCARNATION = 1L << 40;

    /** How long after its start a node counts as new to the cluster, in running time. */
    private static final long NEWCOMER_NANOS = 10_000_000_000L;

    private static final long NOTIFY_NANOS = 500_000_000;

    private final Node node;
    private final MemberTable table;
    private final MemberUpdates memberUpdates;
    private final Prober prober;
    private final List<Rumour> answers = new ArrayList<>();
    private final Map<String, Entry> toRefute = new TreeMap<>();
    private final DuplicateNames namesakes;
    private @Nullable MemberClaim newerSelf;

    UpdateFilter(Node node, MemberTable table, MemberUpdates memberUpdates, Prober prober) {
        this.node = node;
        this.table = table;
        this.memberUpdates = memberUpdates;
        this.prober = prober;
        this.namesakes = new DuplicateNames(node, table, this::adopt);
    }

    DuplicateNames namesakes() {
        return namesakes;
    }

    /** Processes the updates of {@code sender}, and answers those that are outdated. */
    void admit(Entry sender, List<Rumour> rumours) {
        for (Rumour rumour : rumours) {
            if (rumour instanceof MemberClaim claim) {
                admit(claim);
            } else if (rumour instanceof GroupEntry entry) {
                admit(entry);
            }
        }
        if (!answers.isEmpty()) {
            memberUpdates
                    .rounds()
                    .send(sender, answers.size() > MAX_ANSWERS ? answers.subList(0, MAX_ANSWERS) : answers);
            answers.clear();
        }
        // The accusers are the nodes that will declare the death, so they get the refutation
        // directly and need not wait for gossip.
        if (!toRefute.isEmpty()) {
            toRefute.put(sender.name(), sender);
            List<Rumour> alive = List.of(memberUpdates.claim(table.self(), true));
            for (Entry accuser : toRefute.values()) {
                if (accuser != table.self()) {
                    memberUpdates.rounds().send(accuser, alive);
                }
            }
            toRefute.clear();
        }
    }

    private void admit(GroupEntry claim) {
        if (claim.owner().equals(node.id)) {
            return; // Only this node creates and ends its own entries.
        }
        if (table.groups().contradicts(claim)) {
            // The sender has missed the end of the entry, and would otherwise keep offering it.
            answers.add(claim.ended());
        } else if (table.groups().join(claim)) {
            memberUpdates.enqueue(claim);
        }
    }

    /** Processes an update of a node that is not a member yet. It gets no answer. */
    void admitWithoutAnswer(MemberClaim claim) {
        admit(claim);
        answers.clear();
        toRefute.clear();
    }

    private void admit(MemberClaim claim) {
        MemberRecord record = claim.record();
        if (record.incarnation() > MAX_INCARNATION) {
            node.counters.packetsIgnored++;
            return;
        }
        Entry entry = table.find(record.id().name());
        if (entry == null) {
            adopt(claim);
        } else if (entry == table.self()) {
            onClaimAboutSelf(claim);
        } else if (record.id().uid() != entry.id().uid() && namesakes.defers(entry, claim)) {
            return;
        } else if (record.compareVerdict(entry.record) <= 0) {
            onOutdated(claim, entry);
        } else if (entry.isLive() && record.id().uid() == entry.id().uid() && isAccusation(record.state())) {
            onAccusation(claim, entry);
        } else {
            adopt(claim);
        }
    }

    private static boolean isAccusation(MemberState state) {
        return state == MemberState.SUSPECT || state == MemberState.DEAD;
    }

    private void adopt(MemberClaim claim) {
        long age = claim.verdictAgeMillis() * 1_000_000;
        Evidence evidence = claim.evidence();
        if (evidence != null) {
            evidence = evidence.withSilence(evidence.silence()
                    .minusNanos(Math.min(age, evidence.silence().toNanos())));
        }
        if (table.join(claim.record(), evidence, node.nowNanos() - age)) {
            Entry entry = table.find(claim.record().id().name());
            if (entry != null) {
                // Only an update that has changed the table is passed on, so gossip ends once all
                // nodes know it.
                memberUpdates.enqueue(entry);
                if (entry.state() == MemberState.SUSPECT) {
                    // An observer checks the suspicion at once. Its probe also tells the member,
                    // which can then refute.
                    prober.probeNow(entry);
                }
            }
        }
    }

    /**
     * Answers an outdated update with the current state, if the update says that a member is alive
     * that is not. So updates about dead members are only sent where another node believes that
     * they are alive.
     */
    private void onOutdated(MemberClaim claim, Entry entry) {
        boolean sameProcess = claim.record().id().uid() == entry.id().uid();
        Attributes attributes = claim.record().attributes();
        if (sameProcess
                && attributes != null
                && attributes.version() > entry.attributes().version()) {
            boolean changed = table.join(entry.record.withAttributes(attributes), entry.evidence, entry.evidenceAt);
            if (changed && entry.isLive()) {
                memberUpdates.enqueue(entry);
            }
        }
        boolean claimsLife = claim.record().state().isLive();
        if (claimsLife && (!sameProcess || !entry.isLive())) {
            answers.add(memberUpdates.claim(entry, !sameProcess));
        }
    }

    private void onAccusation(MemberClaim claim, Entry entry) {
        Evidence evidence = claim.evidence();
        long silence = evidence == null ? 0 : evidence.silence().toNanos();
        boolean heardSince = entry.sinceReceived(node.nowNanos()) < silence;
        boolean dead = claim.record().state() == MemberState.DEAD;
        boolean confirmed = dead && isConfirmed(evidence, node.runningNanos() - silence);
        // After a partition, each side brings verdicts about the members of the other. Merged
        // unchecked, they would declare members dead that this side has heard all along.
        if (heardSince || (dead && !confirmed)) {
            notifySubject(entry, claim.record());
            if (dead) {
                // If the observers are trustworthy, only the packets that this node itself received
                // contradict them, and the silence counts from the last of these. Otherwise the
                // silence starts now, as after a partition: the silence that the other side has
                // observed says nothing about this side.
                boolean confirmedByOthers = heardSince && confirmed;
                long since = confirmedByOthers ? entry.heardAt : node.runningNanos();
                prober.verify(entry, evidence == null ? List.of() : evidence.observers(), since, confirmedByOthers);
            }
        } else {
            adopt(claim);
        }
    }

    /**
     * Returns whether enough of the observers were alive in this node's view during the whole
     * silence.
     */
    private boolean isConfirmed(@Nullable Evidence evidence, long since) {
        if (evidence == null) {
            return false;
        }
        int count = 0;
        for (String name : evidence.observers()) {
            Entry observer = table.find(name);
            if (observer != null && observer.state() == MemberState.ALIVE) {
                // A node that has just joined has not seen the whole silence. It trusts observers
                // that were never suspected.
                boolean neverSuspected = !observer.wasSuspected && since < NEWCOMER_NANOS;
                count += observer.aliveSince <= since || neverSuspected ? 1 : 0;
            }
        }
        return count >= Math.max(1, evidence.quorum());
    }

    /** Tells a member that it is suspected or dead, so that it can refute. */
    private void notifySubject(Entry entry, MemberRecord claim) {
        // Gossip brings the same accusation many times, and the member is probably overloaded
        // already.
        if (node.nowNanos() - entry.notifiedAt < NOTIFY_NANOS) {
            return;
        }
        entry.notifiedAt = node.nowNanos();
        node.send(
                entry,
                new Packet.Accusation(claim.incarnation(), claim.state()),
                new SwimMessage.Ping(node.nextSeq(), false, table.digest().value(), node.pauseProfile(), List.of()));
    }

    /** Tells a member that sends packets that this node considers it suspected or dead. */
    void remind(Entry entry) {
        notifySubject(entry, entry.record);
    }

    private void onClaimAboutSelf(MemberClaim claim) {
        MemberRecord record = claim.record();
        MemberRecord own = table.self().record;
        if (record.id().uid() > node.id.uid()) {
            newerSelf = claim;
        } else if (table.self().hasNamesake(record.id())) {
            namesakes.defers(table.self(), claim);
        } else if (record.id().uid() < node.id.uid()) {
            namesakes.defers(table.self(), claim);
            if (record.state().isLive()) {
                answers.add(memberUpdates.claim(table.self(), true));
            }
        } else if (record.incarnation() > own.incarnation() || record.compareVerdict(own) > 0) {
            Evidence evidence = claim.evidence();
            List<String> accusers = evidence == null ? List.of() : evidence.observers();
            refute(record.incarnation(), accusers.isEmpty() ? "gossip" : accusers.get(0));
            for (String accuser : accusers) {
                Entry entry = table.find(accuser);
                if (entry != null && entry.isLive()) {
                    toRefute.put(accuser, entry);
                }
            }
        }
    }

    /**
     * Refutes that this node is suspected or dead at {@code incarnation}, with a higher
     * incarnation.
     */
    void refute(long incarnation, String by) {
        if (!table.self().isLive() || incarnation < node.incarnation || incarnation >= MAX_INCARNATION) {
            return;
        }
        // Only the member itself raises its incarnation, so a higher one proves that it has run
        // since the accusation (SWIM §4.2).
        node.incarnation = incarnation + 1;
        node.counters.refutations++;
        // A node that others suspect has probably been slow to answer (Lifeguard §IV-A).
        node.health.failed(1);
        table.join(new MemberRecord(node.id, node.incarnation, MemberState.ALIVE, null), null, 0);
        memberUpdates.enqueue(table.self());
        memberUpdates.rounds().sendToAll();
        node.effects().note(new Effects.Note.Refuted(node.incarnation, by));
    }

    /** Records that a member has sent a packet at an incarnation, so it is alive. */
    void alive(Entry entry, long incarnation) {
        if (incarnation > entry.record.incarnation() && incarnation <= MAX_INCARNATION) {
            adopt(new MemberClaim(new MemberRecord(entry.id(), incarnation, MemberState.ALIVE, null), null, 0));
        }
    }

    /** Returns an update about a newer process with this node's name, once, if there is one. */
    @Nullable
    MemberClaim takeNewerSelf() {
        MemberClaim found = newerSelf;
        newerSelf = null;
        return found;
    }
}
