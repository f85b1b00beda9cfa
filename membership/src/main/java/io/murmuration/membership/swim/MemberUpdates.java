package io.murmuration.membership.swim;

import io.murmuration.gossip.rumour.GossipRounds;
import io.murmuration.membership.member.Evidence;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.swim.Rumour.GroupEntry;
import io.murmuration.membership.swim.Rumour.MemberClaim;
import java.time.Duration;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The updates that this node spreads, and how urgent each is. {@link GossipRounds} decides which of
 * them are sent to whom.
 */
final class MemberUpdates implements GossipRounds.Owner<Entry, Rumour> {

    /** Space for the header, the digest and other fields in a packet that also carries updates. */
    static final int OVERHEAD_BYTES = 240;

    record Subject(String owner, long number) {}

    private final Node node;
    private final MemberTable table;
    private final ToIntFunction<Rumour> rumourBytes;
    private final GossipRounds<Entry, Subject, Rumour> rounds;

    MemberUpdates(Node node, MemberTable table, ToIntFunction<Rumour> rumourBytes) {
        this.node = node;
        this.table = table;
        this.rumourBytes = rumourBytes;
        SwimSettings.Spread spread = node.settings.spread();
        this.rounds = new GossipRounds<>(
                new GossipRounds.Settings(
                        spread.interval().toNanos(),
                        spread.fanout(),
                        spread.retransmit(),
                        spread.packetBytes() - OVERHEAD_BYTES,
                        spread.queue()),
                this,
                node.random);
    }

    @Override
    public List<Entry> peers() {
        return table.others();
    }

    @Override
    public int nodes() {
        return table.size();
    }

    @Override
    public int sizeBytes(Rumour update) {
        return rumourBytes.applyAsInt(update);
    }

    @Override
    public Rumour aged(Rumour update, long waitedNanos) {
        return update instanceof MemberClaim claim ? aged(claim, waitedNanos) : update;
    }

    @Override
    public void send(Entry peer, List<Rumour> updates) {
        node.send(peer, new SwimMessage.Gossip(updates));
    }

    /** Adds the state of a member to the queue, after it has changed. */
    void enqueue(Entry entry) {
        MemberRecord record = entry.record;
        // A lower number is sent first. A refutation is the most urgent, since it has to overtake
        // the suspicion before a live member is declared dead.
        int priority = switch (record.state()) {
            case ALIVE -> record.incarnation() > 0 ? 0 : 4;
            case LEFT -> 1;
            case DEAD -> 2;
            case SUSPECT -> 3;
        };
        MemberClaim claim = claim(entry, record.state() == MemberState.ALIVE);
        // A newer update replaces the waiting one of the same member, which it would override
        // anyway.
        rounds.add(new Subject(entry.name(), 0), claim, priority, node.nowNanos());
    }

    /** Adds a group entry, or its end, to the queue. */
    void enqueue(GroupEntry entry) {
        rounds.add(new Subject(entry.owner().name(), entry.number()), entry, 6, node.nowNanos());
    }

    /**
     * Returns the current state of a member as an update.
     *
     * @param full whether to include the member's attributes, for nodes that may not know it
     */
    MemberClaim claim(Entry entry, boolean full) {
        if (full && entry.state() == MemberState.SUSPECT) {
            // A node that does not know the member needs its attributes. The suspicion is sent as
            // an update of its own.
            return new MemberClaim(entry.record.with(MemberState.ALIVE), null, 0);
        }
        MemberRecord record = full ? entry.record : entry.record.bare();
        Evidence evidence = entry.evidence;
        if (evidence == null || !(entry.state() == MemberState.SUSPECT || entry.state() == MemberState.DEAD)) {
            return new MemberClaim(record, null, 0);
        }
        return aged(new MemberClaim(record, evidence, 0), node.nowNanos() - entry.evidenceAt);
    }

    private static MemberClaim aged(MemberClaim claim, long nanos) {
        Evidence evidence = claim.evidence();
        if (evidence == null || nanos <= 0) {
            return claim;
        }
        // The receiver counts the silence back from the arrival. Without the time in the queue, it
        // would miss a sign of life from the beginning of the silence.
        Duration silence = evidence.silence().plusNanos(nanos);
        return new MemberClaim(
                claim.record(), evidence.withSilence(silence), claim.verdictAgeMillis() + nanos / 1_000_000);
    }

    /**
     * Returns updates to piggyback on a probe or an ack, where they cost no packet of their own
     * (infection-style dissemination, SWIM §4.1).
     */
    List<Rumour> take() {
        return rounds.take(node.nowNanos());
    }

    GossipRounds<Entry, Subject, Rumour> rounds() {
        return rounds;
    }
}
