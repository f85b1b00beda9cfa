package io.murmuration.membership.swim;

import io.murmuration.gossip.view.ViewDigest;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Evidence;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The merged updates about all members, and what is derived from them: the view and its versions,
 * the digest, and the rings of observers. The record of a member never goes back in the order of
 * {@link MemberRecord}.
 */
final class MemberTable {

    /** The limit of names in the table. Updates about further names are dropped and counted. */
    static final int MAX_MEMBERS = 65_536;

    private final Node node;
    private final Map<String, Entry> byName = new LinkedHashMap<>();
    private final List<Entry> others = new ArrayList<>();
    private final ViewDigest digest = new ViewDigest();
    private final ObserverRings rings;

    /** The live members that are not suspected and answer this node's probes. */
    private final ObserverRings answering;

    private final Entry self;
    private final int[] newestVersions = new int[256];
    private final long epoch;
    private final GroupTable groups;
    private long version;
    private long changes;
    private boolean isolated;

    MemberTable(Node node) {
        this.node = node;
        this.rings = new ObserverRings(node.settings.probe().observers());
        this.answering = new ObserverRings(node.settings.probe().observers());
        this.epoch = node.id.uid();
        this.groups = new GroupTable(node, this, digest);
        this.self = new Entry(new MemberRecord(node.id, 0, MemberState.ALIVE, node.attributes));
        byName.put(self.name(), self);
        updateLive(self);
    }

    GroupTable groups() {
        return groups;
    }

    Entry self() {
        return self;
    }

    @Nullable
    Entry find(String name) {
        return byName.get(name);
    }

    /** Returns the entry of exactly that process, if it is the known one. */
    @Nullable
    Entry find(NodeId id) {
        Entry entry = byName.get(id.name());
        return entry != null && entry.id().uid() == id.uid() ? entry : null;
    }

    /** Returns the sender of a packet: a member, or another live node with the name of a member. */
    @Nullable
    Entry findSpeaker(NodeId id) {
        Entry entry = byName.get(id.name());
        if (entry != null && entry.namesake != null && entry.namesake.id().equals(id)) {
            return entry.namesake;
        }
        return find(id);
    }

    /** Returns whether a member has or had that address. */
    boolean knows(Address address) {
        for (Entry entry : byName.values()) {
            if (entry.address().isSameAs(address)) {
                return true;
            }
        }
        return false;
    }

    Collection<Entry> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    /** Returns the live members except this node. The order has no meaning. */
    List<Entry> others() {
        return others;
    }

    /** Returns the number of live members, this node included. */
    int size() {
        return rings.size();
    }

    ObserverRings rings() {
        return rings;
    }

    /**
     * Returns the observers of {@code subject} that answer. An observer that does not answer is
     * replaced by the next member on its ring that does. If many members die at the same time,
     * observers are among them.
     */
    List<Entry> answeringObserversOf(Entry subject) {
        return answering.successorsOf(subject);
    }

    /**
     * Returns the members that this node observes, also in place of observers that do not answer.
     */
    Collection<Entry> subjects() {
        return rings.subjectsOf(self, answering);
    }

    /** Sets whether a member does not answer this node's own probes. */
    void silent(Entry entry, boolean nowSilent) {
        if (entry.silent != nowSilent) {
            entry.silent = nowSilent;
            updateAnswering(entry);
        }
    }

    private void updateAnswering(Entry entry) {
        boolean answers = entry.state() == MemberState.ALIVE && !entry.silent;
        if (answers != entry.answering) {
            entry.answering = answers;
            if (answers) {
                answering.add(entry);
            } else {
                answering.remove(entry);
            }
            changes++;
        }
    }

    /**
     * Returns a number that changes when the set of live members or of answering members changes.
     */
    long changes() {
        return changes;
    }

    ViewDigest digest() {
        return digest;
    }

    MembershipView view() {
        SortedMap<String, Member> members = new TreeMap<>();
        for (Entry entry : byName.values()) {
            members.put(entry.name(), entry.record.toMember());
        }
        return new MembershipView(epoch, version, self.name(), members, isolated);
    }

    /**
     * Merges an update into the table, and publishes the changes.
     *
     * @param evidence why the member is suspected or dead
     * @param evidenceAt when it was suspected or declared dead, on this node's clock
     * @return whether anything has changed
     */
    boolean join(MemberRecord claim, @Nullable Evidence evidence, long evidenceAt) {
        Entry entry = byName.get(claim.id().name());
        if (entry == null) {
            return enter(claim, evidence, evidenceAt);
        }
        boolean sameProcess = entry.id().uid() == claim.id().uid();
        if (!sameProcess && (claim.id().uid() < entry.id().uid() || claim.attributes() == null)) {
            return false; // An old process, or a new one without attributes.
        }
        MemberRecord before = entry.record;
        MemberRecord after = before.join(claim);
        boolean stateChanged = after.compareVerdict(before) != 0;
        if (!stateChanged && Objects.equals(after.attributes(), before.attributes())) {
            return false;
        }
        uncount(entry);
        entry.record = after;
        if (!sameProcess) {
            entry.silent = false;
            entry.namesake = null;
            entry.replaced(before.id());
        }
        if (stateChanged) {
            entry.evidence =
                    after.state() == MemberState.SUSPECT || after.state() == MemberState.DEAD ? evidence : null;
            entry.evidenceAt = evidenceAt;
            updateTimes(entry, before);
        }
        updateLive(entry);
        if (!sameProcess) {
            changes++;
            groups.forget(before.id());
        }
        groups.onOwnerChanged(entry);
        publish(entry, before, stateChanged);
        return true;
    }

    private boolean enter(MemberRecord claim, @Nullable Evidence evidence, long evidenceAt) {
        // An unknown member is not entered as dead. Nodes would otherwise hand expired records back
        // to each other, and never forget them.
        if (claim.attributes() == null || !claim.state().isLive()) {
            return false;
        }
        if (byName.size() >= MAX_MEMBERS) {
            node.counters.packetsIgnored++;
            return false;
        }
        Entry entry = new Entry(claim);
        entry.evidence = claim.state() == MemberState.SUSPECT ? evidence : null;
        entry.evidenceAt = evidenceAt;
        entry.heardAt = node.runningNanos();
        entry.aliveSince = node.runningNanos();
        byName.put(entry.name(), entry);
        updateLive(entry);
        Member alive = entry.record.with(MemberState.ALIVE).toMember();
        emit(new MembershipEvent.MemberUp(++version, alive));
        if (claim.state() == MemberState.SUSPECT) {
            emit(new MembershipEvent.MemberSuspected(++version, entry.record.toMember(), evidenceOf(entry)));
        }
        return true;
    }

    /** Updates the times of an entry after a new process, a recovery or an end. */
    private void updateTimes(Entry entry, MemberRecord before) {
        MemberState now = entry.state();
        boolean sameProcess = before.id().uid() == entry.id().uid();
        if (now == MemberState.ALIVE && (before.state() != MemberState.ALIVE || !sameProcess)) {
            entry.aliveSince = node.runningNanos();
        }
        if (now.isLive() && (!before.state().isLive() || !sameProcess)) {
            // The silence of the former process, or that before the refutation, must not count
            // against the member.
            entry.heardAt = node.runningNanos();
            entry.heard = false;
        }
        entry.wasSuspected =
                (sameProcess && entry.wasSuspected) || now == MemberState.SUSPECT || now == MemberState.DEAD;
        if (!now.isLive()) {
            entry.endedAt = node.nowNanos();
        }
    }

    private void publish(Entry entry, MemberRecord before, boolean stateChanged) {
        Member member = entry.record.toMember();
        boolean sameProcess = before.id().uid() == entry.id().uid();
        boolean newAttributes = !Objects.equals(before.attributes(), entry.record.attributes());
        if (stateChanged) {
            if (sameProcess && newAttributes) {
                // Each event contains one change: first the new state, with the old attributes.
                member = entry.record.withAttributes(before.attributes()).toMember();
            }
            emit(stateEvent(entry, before, member));
        }
        if (sameProcess && newAttributes) {
            emit(new MembershipEvent.TagsChanged(++version, entry.record.toMember()));
        }
    }

    private MembershipEvent stateEvent(Entry entry, MemberRecord before, Member member) {
        boolean sameProcess = before.id().uid() == entry.id().uid();
        if (!sameProcess && entry.isLive()) {
            return before.state() == MemberState.LEFT
                    ? new MembershipEvent.MemberUp(++version, member)
                    : new MembershipEvent.MemberRestarted(++version, before.id(), member);
        }
        return switch (entry.state()) {
            case ALIVE ->
                before.state() == MemberState.ALIVE
                        ? new MembershipEvent.MemberReaffirmed(++version, member)
                        : new MembershipEvent.MemberRecovered(++version, member);
            case SUSPECT -> new MembershipEvent.MemberSuspected(++version, member, evidenceOf(entry));
            case DEAD ->
                before.state() == MemberState.DEAD && sameProcess
                        ? new MembershipEvent.MemberReaffirmed(++version, member)
                        : new MembershipEvent.MemberFailed(++version, member, evidenceOf(entry));
            case LEFT ->
                before.state() == MemberState.LEFT && sameProcess
                        ? new MembershipEvent.MemberReaffirmed(++version, member)
                        : new MembershipEvent.MemberLeft(++version, member);
        };
    }

    private static Evidence evidenceOf(Entry entry) {
        Evidence evidence = entry.evidence;
        return evidence != null ? evidence : new Evidence(List.of(), Duration.ZERO, 0, 0);
    }

    /** Publishes new attributes of this node. */
    void updateSelf(Attributes attributes) {
        node.attributes = attributes;
        join(self.record.withAttributes(attributes), null, 0);
    }

    /** Changes the uid of this node before it is up. */
    void renewSelf(NodeId id) {
        digest.remove(self.bucket(), self.digestItem());
        node.id = id;
        self.record = new MemberRecord(id, node.incarnation, MemberState.ALIVE, node.attributes);
        updateLive(self);
        changes++;
    }

    /** Changes the uid of this node while it is a member. Its group entries get the new uid too. */
    void replaceSelf(NodeId id) {
        List<Rumour.GroupEntry> entries = groups.of(self);
        node.id = id;
        join(new MemberRecord(id, node.incarnation, MemberState.ALIVE, node.attributes), null, 0);
        for (Rumour.GroupEntry entry : entries) {
            groups.join(new Rumour.GroupEntry(id, entry.number(), entry.key(), entry.ref(), false));
        }
    }

    /** Removes a member that is dead or has left. */
    void forget(Entry entry) {
        byName.remove(entry.name());
        groups.forget(entry.id());
        emit(new MembershipEvent.MemberRemoved(++version, entry.id()));
    }

    void isolated(boolean nowIsolated) {
        isolated = nowIsolated;
        node.isolated = nowIsolated;
        emit(nowIsolated ? new MembershipEvent.ViewIsolated(++version) : new MembershipEvent.ViewConnected(++version));
    }

    void superseded(NodeId by) {
        emit(new MembershipEvent.SelfSuperseded(++version, by));
    }

    private void emit(MembershipEvent event) {
        node.effects().publish(event);
    }

    /**
     * Sets the newest version that all live members understand. Suspected members are live. Members
     * that are dead or have left do not count.
     */
    private void updateVersion() {
        int version = node.attributes.oldestVersion();
        while (version < node.attributes.newestVersion() && newestVersions[version] == 0) {
            version++;
        }
        if (version != node.writeVersion) {
            node.writeVersion = version;
            node.effects().note(new Effects.Note.VersionWritten(version));
        }
    }

    /**
     * Returns a live member that has no protocol version in common with a new node of that name.
     */
    @Nullable
    Entry findWithoutCommonVersion(String newcomer, Versions versions) {
        for (Entry entry : others) {
            if (!entry.name().equals(newcomer) && !versions.overlaps(Versions.of(entry.attributes()))) {
                return entry;
            }
        }
        return null;
    }

    private void count(Entry entry) {
        if (entry.isCounted()) {
            digest.add(entry.bucket(), entry.digestItem());
        }
    }

    private void uncount(Entry entry) {
        if (entry.isCounted()) {
            digest.remove(entry.bucket(), entry.digestItem());
        }
    }

    /** Sets the other live node with the name of this member, or null if there is none. */
    void namesake(Entry entry, @Nullable Entry other) {
        uncount(entry);
        groups.uncount(entry);
        entry.namesake = other;
        count(entry);
        groups.count(entry);
    }

    /**
     * Adds a live entry to the digest, the list and the rings. Removes another entry from the list
     * and the rings.
     */
    private void updateLive(Entry entry) {
        updateAnswering(entry);
        if (entry.isLive()) {
            count(entry);
            if (entry.liveIndex < 0) {
                entry.liveIndex = others.size();
                if (entry != self) {
                    others.add(entry);
                }
                rings.add(entry);
                changes++;
            } else {
                newestVersions[entry.liveVersion]--;
            }
            entry.liveVersion = entry.attributes().newestVersion();
            newestVersions[entry.liveVersion]++;
            updateVersion();
        } else if (entry.liveIndex >= 0) {
            if (entry != self) {
                Entry last = others.remove(others.size() - 1);
                if (last != entry) {
                    others.set(entry.liveIndex, last);
                    last.liveIndex = entry.liveIndex;
                }
            }
            entry.liveIndex = -1;
            newestVersions[entry.liveVersion]--;
            rings.remove(entry);
            changes++;
            updateVersion();
        }
    }
}
