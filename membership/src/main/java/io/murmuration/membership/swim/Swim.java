package io.murmuration.membership.swim;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The membership protocol of one node. Its inputs are packets, commands and the passing of time.
 * Its outputs go to {@link Effects}. This class combines the parts of this package. It contains
 * what concerns several of them, such as the stages of the node.
 *
 * <p>Stages: idle → {@link #join} → joining → up → {@link #leave} → over; joining → over when
 * refused; up → over when superseded. After that, all input is ignored.
 *
 * <p>The owner calls {@link #tick} every few milliseconds (see {@code PauseMeter.Settings.tick}).
 * Or it calls it at {@link #nextDeadlineNanos}, and first calls {@link #ran} to confirm that the
 * process was not paused. A longer gap between two calls counts as a pause of this process. Not
 * thread-safe.
 */
public final class Swim {

    private final Node node;
    private final MemberTable table;
    private final MemberUpdates memberUpdates;
    private final Prober prober;
    private final CrashVotes crashVotes;
    private final UpdateFilter updateFilter;
    private final IndirectProbes indirect;
    private final ViewExchange sync;
    private final Joining joining;
    private final JoinHandler joinHandler;
    private final PartitionHealing partitionHealing;
    private final Leaving leaving;
    private final Isolation isolation;
    private final OwnNameConflict ownName;
    private final MessageHandler messageHandler;
    private SwimInput.Listener inputs = (input, nowNanos) -> {};

    /**
     * Creates the protocol of a node that has not joined a cluster yet.
     *
     * @param rumourBytes returns the size of an update in a packet, in bytes
     * @param random the only source of randomness, seeded by the caller
     * @param nowNanos monotonic time
     */
    public Swim(
            SwimSettings settings,
            Self self,
            ToIntFunction<Rumour> rumourBytes,
            RandomGenerator random,
            long nowNanos) {
        node = new Node(settings, self.id(), self.attributes(), random, nowNanos);
        table = new MemberTable(node);
        memberUpdates = new MemberUpdates(node, table, rumourBytes);
        prober = new Prober(node, table, memberUpdates);
        crashVotes = new CrashVotes(node, table, memberUpdates, prober);
        updateFilter = new UpdateFilter(node, table, memberUpdates, prober);
        indirect = new IndirectProbes(node, table);
        sync = new ViewExchange(node, table, memberUpdates, updateFilter);
        joining = new Joining(node, table);
        joinHandler = new JoinHandler(node, table, memberUpdates, joining, this::met);
        partitionHealing = new PartitionHealing(node, table, joining);
        leaving = new Leaving(node, table, memberUpdates);
        isolation = new Isolation(node, table);
        ownName = new OwnNameConflict(node, table, memberUpdates, joining, updateFilter.namesakes());
        messageHandler = new MessageHandler(
                node,
                new MessageHandler.Parts(
                        table,
                        memberUpdates,
                        prober,
                        crashVotes,
                        updateFilter,
                        indirect,
                        sync,
                        joining,
                        joinHandler,
                        leaving,
                        isolation,
                        ownName));
    }

    /**
     * Sets the secret key of join cookies; call it before the first input. Without it, the key
     * comes from the generator, whose state others can compute from the numbers in packets.
     */
    public void keyCookies(long low, long high) {
        joinHandler.keyCookies(low, high);
    }

    /** Passes all inputs from now on to {@code listener} too. */
    public void listen(SwimInput.Listener listener) {
        inputs = listener;
    }

    private void met(Entry entry, long digest) {
        isolation.heard();
        if (entry.isLive()) {
            sync.views().meet(entry, digest, node.nowNanos());
        }
    }

    /**
     * Starts to contact {@code seeds}. If there are none except this node, the node is up at once.
     */
    public void join(List<Address> seeds, long nowNanos, Effects effects) {
        inputs.taken(new SwimInput.Join(seeds), nowNanos);
        enter(nowNanos, effects);
        isolation.heard();
        joining.start(seeds);
        tickParts();
    }

    /** Replaces the seeds. */
    public void seeds(List<Address> seeds) {
        inputs.taken(new SwimInput.Seeds(seeds), node.lastCall());
        joining.seeds(seeds);
    }

    /** Processes a packet. */
    public void receive(Address from, Packet packet, long nowNanos, Effects effects) {
        inputs.taken(new SwimInput.Received(from, packet), nowNanos);
        enter(nowNanos, effects);
        if (joining.stage() != Joining.Stage.OVER && joining.stage() != Joining.Stage.IDLE) {
            Packet.Header header = packet.header();
            if (packet.message() instanceof SwimMessage.Refuse refuse) {
                onRefuse(from, refuse);
            } else if (!messageHandler.refuses(from, header, packet.message())) {
                messageHandler.receive(from, header, packet.message());
                followSelf();
            }
        }
        tickParts();
    }

    /**
     * Processes the header of a packet whose version this node cannot read.
     *
     * @param join whether the packet is a request to join that is large enough to be answered
     */
    public void receiveUnreadable(Address from, Packet.Header header, boolean join, long nowNanos, Effects effects) {
        inputs.taken(new SwimInput.Unreadable(from, header, join), nowNanos);
        enter(nowNanos, effects);
        if (joining.stage() != Joining.Stage.OVER && joining.stage() != Joining.Stage.IDLE) {
            if (!messageHandler.refuses(from, header, join, 0)) {
                messageHandler.receiveUnreadable(from, header, join);
            }
        }
        tickParts();
    }

    /**
     * Processes the end of a TCP connection with exactly this process, which said no goodbye.
     *
     * @param refuses whether its port has refused twice since then
     */
    public void connectionBroken(NodeId subject, boolean refuses, long nowNanos, Effects effects) {
        inputs.taken(new SwimInput.ConnectionBroken(subject, refuses), nowNanos);
        enter(nowNanos, effects);
        Entry entry = table.find(subject);
        boolean up = joining.stage() == Joining.Stage.UP && !leaving.isUnderWay();
        if (up && entry != null && entry != table.self() && entry.isLive()) {
            // A broken connection proves no death, since a proxy or a firewall can end it too.
            prober.probeNow(entry);
            if (refuses) {
                crashVotes.refused(entry);
            }
        }
        tickParts();
    }

    /** Reacts to an update about a newer process with this node's name. */
    private void followSelf() {
        Rumour.MemberClaim newer = updateFilter.takeNewerSelf();
        if (newer == null) {
            return;
        }
        if (joining.stage() == Joining.Stage.JOINING) {
            joining.renew(newer.record().id().uid());
        } else if (joining.stage() == Joining.Stage.UP && leaving.isUnderWay()) {
            superseded(newer.record().id());
        } else if (joining.stage() == Joining.Stage.UP) {
            ownName.contested(newer);
        }
    }

    private void onRefuse(Address from, SwimMessage.Refuse refuse) {
        // A refusal can change this node's uid or end it, so only the answer to a request counts.
        if (joining.stage() == Joining.Stage.UP && joining.hasAsked(from, refuse.request())) {
            if (refuse.reason() == RefuseReason.STALE_UID) {
                ownName.renew(refuse.uid());
                return;
            }
            if (refuse.reason() == RefuseReason.NAME_IN_USE) {
                ownName.refused(refuse.uid() == node.id.uid());
            }
        }
        joining.onRefuse(from, refuse);
    }

    private void superseded(NodeId newer) {
        table.superseded(newer);
        joining.over();
        node.effects().superseded(newer);
    }

    /** Does what is due. The call also shows that this process runs. */
    public void tick(long nowNanos, Effects effects) {
        inputs.taken(SwimInput.Tick.TICK, nowNanos);
        enter(nowNanos, effects);
        tickParts();
    }

    private void enter(long nowNanos, Effects effects) {
        long paused = node.enter(nowNanos, effects);
        if (paused > 0) {
            crashVotes.onPause();
        }
        // A pause shorter than every probe timeout invalidates no probe. Node.enter has already
        // subtracted it from all silences.
        if (paused >= node.settings.probe().path().minTimeout().toNanos()) {
            // Lifeguard infers a node's bad health from missing answers. A measured pause shows it
            // directly.
            node.health.failed(1);
            prober.onPause(paused);
            if (paused >= 1_000_000_000) {
                effects.note(new Effects.Note.Paused(paused / 1_000_000));
            }
        }
    }

    private void tickParts() {
        if (leaving.isUnderWay()) {
            if (joining.stage() != Joining.Stage.OVER && leaving.tick()) {
                finishLeaving();
            }
            return;
        }
        Joining.Stage stage = joining.stage();
        if (stage == Joining.Stage.IDLE || stage == Joining.Stage.OVER || node.nowNanos() < nextAt()) {
            return;
        }
        joining.tick();
        joinHandler.tick();
        if (joining.stage() == Joining.Stage.UP) {
            NodeId successor = ownName.tick();
            if (successor != null) {
                superseded(successor);
                return;
            }
            isolation.tick();
            updateFilter.namesakes().tick();
            partitionHealing.tick();
            crashVotes.tick();
            prober.tick();
        }
        indirect.tick();
        sync.views().tick(node.nowNanos());
        memberUpdates.rounds().tick(node.nowNanos());
    }

    private long nextAt() {
        if (leaving.isUnderWay()) {
            return leaving.nextAt();
        }
        long next = Math.min(joining.nextAt(), joinHandler.nextAt());
        if (joining.stage() == Joining.Stage.UP) {
            next = Math.min(next, Math.min(isolation.nextAt(), Math.min(partitionHealing.nextAt(), prober.nextAt())));
            next = Math.min(next, crashVotes.nextAt());
            next = Math.min(
                    next, Math.min(ownName.nextAt(), updateFilter.namesakes().nextAt()));
        }
        next = Math.min(
                next, Math.min(sync.views().nextAt(), memberUpdates.rounds().nextAt()));
        return Math.min(next, indirect.nextAt());
    }

    /**
     * Records that the process has run without a pause until {@code nowNanos}. Does nothing else.
     */
    public void ran(long nowNanos) {
        inputs.taken(SwimInput.Ran.RAN, nowNanos);
        node.ran(nowNanos);
    }

    /**
     * Returns the time of the next {@link #tick} that has something to do, unless other input comes
     * first. If nothing is planned, that is about 36 years ahead.
     */
    public long nextDeadlineNanos() {
        Joining.Stage stage = joining.stage();
        boolean over = stage == Joining.Stage.IDLE || stage == Joining.Stage.OVER;
        return node.toNanos(over ? Node.NEVER : nextAt());
    }

    /**
     * Leaves the cluster. {@link Effects#left} follows when members have acknowledged, or after a
     * timeout. If a newer process of this node's name appears first, {@link Effects#superseded}
     * follows instead.
     */
    public void leave(long nowNanos, Effects effects) {
        inputs.taken(new SwimInput.Leave(), nowNanos);
        enter(nowNanos, effects);
        if (joining.stage() == Joining.Stage.OVER || leaving.isUnderWay()) {
            return;
        }
        if (joining.stage() != Joining.Stage.UP || leaving.start()) {
            finishLeaving();
        }
    }

    private void finishLeaving() {
        int acknowledged = leaving.isUnderWay() ? leaving.finish() : 0;
        joining.over();
        node.effects().left(acknowledged);
    }

    /** Publishes new tags. */
    public void updateTags(Tags tags, long nowNanos, Effects effects) {
        inputs.taken(new SwimInput.UpdateTags(tags), nowNanos);
        enter(nowNanos, effects);
        publishSelf(node.attributes.withTags(tags));
    }

    /**
     * Publishes another endpoint of this node.
     *
     * @throws IllegalArgumentException if all endpoints together take too many bytes
     */
    public void updateEndpoint(String purpose, String where, long nowNanos, Effects effects) {
        inputs.taken(new SwimInput.UpdateEndpoint(purpose, where), nowNanos);
        enter(nowNanos, effects);
        publishSelf(node.attributes.withEndpoint(purpose, where));
    }

    private void publishSelf(Attributes attributes) {
        if (joining.stage() == Joining.Stage.OVER) {
            return;
        }
        table.updateSelf(attributes);
        memberUpdates.enqueue(table.self());
        memberUpdates.rounds().sendToAll();
        tickParts();
    }

    /**
     * Publishes that a dead member has left. If it still runs, it refutes this and becomes a member
     * again. An isolated node declares nobody dead, so it can remove any other member.
     *
     * @throws IllegalArgumentException if there is no such member, or if it may not be removed
     */
    public void remove(String name, long nowNanos, Effects effects) {
        inputs.taken(new SwimInput.Remove(name), nowNanos);
        enter(nowNanos, effects);
        Entry entry = table.find(name);
        if (entry == null) {
            throw new IllegalArgumentException("no member '" + name + "'");
        }
        if (entry == table.self() || (entry.isLive() && !node.isolated)) {
            throw new IllegalArgumentException(
                    "member '" + name + "' is " + entry.state().name().toLowerCase(Locale.ROOT)
                            + ": only dead members can be removed, others leave");
        }
        if (table.join(entry.record.with(MemberState.LEFT), null, node.nowNanos())) {
            memberUpdates.enqueue(entry);
            memberUpdates.rounds().sendToAll();
            tickParts();
        }
    }

    /**
     * Publishes that an actor has joined a group.
     *
     * @return the number of the entry, for {@link #leaveGroup}
     * @throws IllegalStateException if this node has too many entries
     */
    public long joinGroup(String key, String ref, long nowNanos, Effects effects) {
        inputs.taken(new SwimInput.JoinGroup(key, ref), nowNanos);
        enter(nowNanos, effects);
        Rumour.GroupEntry entry = table.groups().create(key, ref);
        memberUpdates.enqueue(entry);
        memberUpdates.rounds().sendToAll();
        tickParts();
        return entry.number();
    }

    /**
     * Publishes that entry {@code number} of this node has ended. Does nothing if there is no such
     * entry.
     */
    public void leaveGroup(long number, long nowNanos, Effects effects) {
        inputs.taken(new SwimInput.LeaveGroup(number), nowNanos);
        enter(nowNanos, effects);
        Rumour.GroupEntry entry = table.groups().find(node.id, number);
        if (entry != null) {
            table.groups().join(entry.ended());
            memberUpdates.enqueue(entry.ended());
            memberUpdates.rounds().sendToAll();
            tickParts();
        }
    }

    /**
     * Passes {@code data} to {@code out} as a packet, if {@code to} is a live member. Changes
     * nothing.
     */
    public void address(NodeId to, SwimMessage.Data data, BiConsumer<Address, Packet> out) {
        Entry entry = table.find(to);
        if (entry != null && entry.isLive() && joining.stage() != Joining.Stage.OVER) {
            Packet.Header header = node.header(to.uid(), Versions.of(entry.attributes()), null);
            out.accept(entry.address(), new Packet(header, data));
        }
    }

    /** Returns whether a live member has sent a packet with this header to this process. */
    public boolean isOfMember(Packet.Header header) {
        Entry sender = table.find(header.sender());
        return header.cluster() == node.cluster
                && header.targetUid() == node.id.uid()
                && sender != null
                && sender != table.self()
                && sender.isLive();
    }

    /**
     * Returns whether a process that knows this one has sent it, whose join has not arrived here.
     */
    public boolean isOfNewcomer(Packet.Header header) {
        Entry known = table.find(header.sender().name());
        return header.cluster() == node.cluster
                && header.targetUid() == node.id.uid()
                && (known == null
                        || (known != table.self()
                                && known.id().uid() < header.sender().uid()));
    }

    /** Returns whether this node has asked a member for its view, and has not got all of it yet. */
    public boolean awaitsView() {
        return sync.views().awaitsPages();
    }

    /** Returns this node's identity. */
    public NodeId self() {
        return node.id;
    }

    /** Returns the current view. */
    public MembershipView view() {
        return table.view();
    }

    /** Returns every group entry of a live member, sorted by key, owner and number. */
    public List<Rumour.GroupEntry> groups() {
        List<Rumour.GroupEntry> shown = new ArrayList<>(table.groups().shown());
        shown.sort(Comparator.comparing(Rumour.GroupEntry::key)
                .thenComparing(Rumour.GroupEntry::owner)
                .thenComparingLong(Rumour.GroupEntry::number));
        return shown;
    }

    /**
     * Returns the digest of the view. Nodes with equal views have equal digests. Suspicions do not
     * count.
     */
    public long digest() {
        return table.digest().value();
    }

    /** Returns the protocol version in which this node writes to its cluster. */
    public int writtenVersion() {
        return node.writeVersion;
    }

    /** Returns the names of the observers of {@code name}, in the order of the rings. */
    public List<String> observersOf(String name) {
        Entry subject = table.find(name);
        if (subject == null || !subject.isLive()) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        for (Entry observer : table.rings().observersOf(subject)) {
            names.add(observer.name());
        }
        return List.copyOf(names);
    }

    /** Returns the suspicion level φ of {@code name}, if this node observes it. */
    public OptionalDouble phiOf(String name, long nowNanos) {
        Entry subject = table.find(name);
        @Nullable ProbeTarget probeTarget = subject == null ? null : prober.find(subject);
        return probeTarget == null || !probeTarget.regular
                ? OptionalDouble.empty()
                : OptionalDouble.of(probeTarget.detector.phi(probeTarget.silence(node.runningAt(nowNanos))));
    }

    /** Returns the counters since the start. */
    public SwimStats stats() {
        Counters counted = node.counters;
        return new SwimStats(
                counted.probes,
                counted.probesMissed,
                counted.indirectAsked,
                counted.suspicions,
                counted.deaths,
                counted.refutations,
                counted.pauses,
                sync.views().begun(),
                counted.packetsRefused,
                counted.packetsIgnored,
                memberUpdates.rounds().dropped(),
                memberUpdates.rounds().waiting(),
                node.health.score());
    }
}
