package io.murmuration.membership.swim;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MemberState;
import java.util.List;

/**
 * Processes packets. Every packet shows that its sender is alive. The message then goes to the
 * responsible part. Of an unknown node, only requests to join, probes and updates about this node's
 * own name are processed.
 */
final class MessageHandler {

    /** The parts that process messages. */
    record Parts(
            MemberTable table,
            MemberUpdates memberUpdates,
            Prober prober,
            CrashVotes crashVotes,
            UpdateFilter updateFilter,
            IndirectProbes indirect,
            ViewExchange sync,
            Joining joining,
            JoinHandler joinHandler,
            Leaving leaving,
            Isolation isolation,
            OwnNameConflict ownName) {}

    private static final int MAX_SHORT_NAME = 14;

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
    private final Leaving leaving;
    private final Isolation isolation;
    private final OwnNameConflict ownName;
    private final Stagger stagger;

    MessageHandler(Node node, Parts parts) {
        this.node = node;
        this.table = parts.table;
        this.memberUpdates = parts.memberUpdates;
        this.prober = parts.prober;
        this.crashVotes = parts.crashVotes;
        this.updateFilter = parts.updateFilter;
        this.indirect = parts.indirect;
        this.sync = parts.sync;
        this.joining = parts.joining;
        this.joinHandler = parts.joinHandler;
        this.leaving = parts.leaving;
        this.isolation = parts.isolation;
        this.ownName = parts.ownName;
        this.stagger = new Stagger(node, table);
    }

    /**
     * Returns whether the sender belongs to another cluster or has no protocol version in common
     * with this node. Refuses it if it asks to join.
     */
    boolean refuses(Address from, Packet.Header header, SwimMessage message) {
        boolean join = message instanceof SwimMessage.Join;
        return refuses(from, header, join, message instanceof SwimMessage.Join asked ? asked.request() : 0);
    }

    /** The same for a packet of which only the header can be read. */
    boolean refuses(Address from, Packet.Header header, boolean join, long request) {
        RefuseReason reason;
        String detail;
        // Addresses are reused. Without this check, two clusters would merge when a node of one
        // gets the former address of a node of the other.
        if (header.cluster() != node.cluster) {
            reason = RefuseReason.OTHER_CLUSTER;
            detail = "this is cluster '" + node.settings.cluster() + "'";
        } else if (!node.versions().overlaps(Versions.of(header))) {
            reason = RefuseReason.NO_COMMON_VERSION;
            detail = node.versions().noneInCommon(node.id.name(), header);
        } else {
            return false;
        }
        node.counters.packetsRefused++;
        if (join) {
            joinHandler.refuse(from, header, new SwimMessage.Refuse(reason, 0, detail, request));
            return true;
        }
        node.effects().note(new Effects.Note.PacketRefused(from, reason, detail));
        if (reason == RefuseReason.NO_COMMON_VERSION && joining.stage() == Joining.Stage.JOINING) {
            // This packet may be a refusal that this node cannot read.
            joining.onRefuse(from, new SwimMessage.Refuse(reason, 0, detail));
        }
        return true;
    }

    /**
     * Processes the header of a packet of this cluster whose version this node cannot read. Its
     * sender did not know this node's versions, or knew those of an earlier process.
     */
    void receiveUnreadable(Address from, Packet.Header header, boolean join) {
        if (join) {
            joinHandler.giveCookie(from, header, 0);
        } else {
            node.counters.packetsIgnored++;
        }
    }

    /** Processes a packet of this cluster. */
    void receive(Address from, Packet.Header header, SwimMessage message) {
        Entry sender = table.findSpeaker(header.sender());
        // Packets for an earlier process at this address still arrive after a restart. Their
        // sequence numbers and accusations do not concern this process.
        boolean addressedHere = header.targetUid() == 0 || header.targetUid() == node.id.uid();
        if (sender != null) {
            crashVotes.heard(sender, message);
        }
        if (message instanceof SwimMessage.Join join) {
            onAccusation(header, addressedHere);
            joinHandler.onJoin(from, header, join);
        } else if (message instanceof SwimMessage.Cookie cookie) {
            joining.onCookie(from, Versions.of(header), cookie);
        } else if (message instanceof SwimMessage.Welcome welcome) {
            onWelcome(from, header, welcome, addressedHere);
        } else if (sender == null || sender == table.self()) {
            onUnknownSender(from, header, message, addressedHere);
        } else {
            boolean refutesRemoval = header.incarnation() > sender.record.incarnation();
            // A repeated leave is still answered, since the first answer may have been lost.
            if (sender.state() == MemberState.LEFT && !refutesRemoval && !(message instanceof SwimMessage.Leave)) {
                node.counters.packetsIgnored++;
                return;
            }
            if (addressedHere && message instanceof SwimMessage.Ack ack) {
                prober.answered(sender, ack);
            }
            heard(sender, header, addressedHere && isAnswer(message));
            if (addressedHere) {
                onAccusation(header, true);
                handle(sender, message, header.isolated());
                remindAfter(sender, message);
            } else if (message instanceof SwimMessage.Ping) {
                // The packet is meant for an earlier process at this address. Tell the sender about
                // this one.
                node.send(
                        sender,
                        new SwimMessage.Welcome(
                                table.self().record, table.digest().value()));
            }
        }
    }

    /** Records that the sender is alive at the incarnation in its header. */
    private void heard(Entry sender, Packet.Header header, boolean answered) {
        updateFilter.alive(sender, header.incarnation());
        if (header.isolated() && !answered) {
            // The sender is isolated: it sends, but may not receive. Do not count this packet, so
            // that such a one-way failure is detected. An answer shows that the sender does
            // receive. So isolated nodes find each other again.
            return;
        }
        if (node.isolated) {
            prober.onPause(0); // Probes that were missed meanwhile say nothing about other members.
        }
        isolation.heard();
        if (sender.isLive()) {
            sender.heardAt = node.runningNanos();
            sender.receivedAt = node.nowNanos();
            sender.heard = true;
            prober.heard(sender);
        }
    }

    private static boolean isAnswer(SwimMessage message) {
        return message instanceof SwimMessage.Ack
                || message instanceof SwimMessage.IndirectAck
                || message instanceof SwimMessage.Nack
                || message instanceof SwimMessage.Heard
                || message instanceof SwimMessage.LeaveAck
                || message instanceof SwimMessage.SyncAck;
    }

    private void onAccusation(Packet.Header header, boolean addressedHere) {
        Packet.Accusation accusation = header.accusation();
        // An accusation without a uid may concern an earlier process. A node that leaves does not
        // refute, since a higher incarnation would override its own leave.
        if (addressedHere && header.targetUid() != 0 && accusation != null && !leaving.isUnderWay()) {
            updateFilter.refute(accusation.incarnation(), header.sender().name());
        }
    }

    /**
     * Tells a sender that it is suspected or dead, if its packet gets no answer that would tell it.
     */
    private void remindAfter(Entry sender, SwimMessage message) {
        boolean answered = message instanceof SwimMessage.Ping || message instanceof SwimMessage.PingReq;
        if (!answered && (sender.state() == MemberState.DEAD || sender.state() == MemberState.SUSPECT)) {
            updateFilter.remind(sender);
        }
    }

    private void onUnknownSender(Address from, Packet.Header header, SwimMessage message, boolean addressedHere) {
        if (message instanceof SwimMessage.Ack && addressedHere) {
            updateFilter.namesakes().answered(header.sender());
            node.counters.packetsIgnored++;
            return;
        }
        Entry known = table.find(header.sender().name());
        if (known != null
                && known != table.self()
                && known.id().uid() > header.sender().uid()) {
            node.counters.packetsIgnored++;
            if (message instanceof SwimMessage.Ping) {
                // An old process that still runs learns that it was superseded. The answer is not
                // larger than the packet, since the sender's address is not verified.
                Rumour newer = new Rumour.MemberClaim(known.record.bare(), null, 0);
                node.send(
                        from, header.sender().uid(), Versions.of(header), null, new SwimMessage.Gossip(List.of(newer)));
            }
        } else if (message instanceof SwimMessage.Ping ping && addressedHere && mayAnswer(header)) {
            node.send(
                    from,
                    header.sender().uid(),
                    Versions.of(header),
                    null,
                    new SwimMessage.Ack(ping.seq(), 0, table.digest().value(), node.pauseProfile(), List.of()));
        } else if (message instanceof SwimMessage.Gossip gossip) {
            onGossipOfUnknownSender(gossip);
        } else {
            node.counters.packetsIgnored++;
        }
    }

    /**
     * An answer to an unknown node must not be larger than the packet. A long name could make it
     * larger.
     */
    private boolean mayAnswer(Packet.Header header) {
        int most = Math.max(MAX_SHORT_NAME, header.sender().name().length());
        return joining.stage() == Joining.Stage.UP && node.id.name().length() <= most;
    }

    /**
     * Processes updates from an unknown node. Only one about a newer process with this node's own
     * name counts.
     */
    private void onGossipOfUnknownSender(SwimMessage.Gossip gossip) {
        node.counters.packetsIgnored++;
        for (Rumour rumour : gossip.news()) {
            if (rumour instanceof Rumour.MemberClaim claim
                    && claim.record().id().name().equals(node.id.name())
                    && claim.record().id().uid() > node.id.uid()) {
                updateFilter.admitWithoutAnswer(claim);
            }
        }
    }

    private void onWelcome(Address from, Packet.Header header, SwimMessage.Welcome welcome, boolean addressedHere) {
        MemberRecord record = welcome.self();
        if (!record.id().equals(header.sender())
                || record.attributes() == null
                || !record.state().isLive()
                || !(joining.hasAsked(from, welcome.request()) || table.knows(from))) {
            node.counters.packetsIgnored++;
            return;
        }
        updateFilter.admitWithoutAnswer(new Rumour.MemberClaim(record, null, 0));
        Entry sender = table.findSpeaker(record.id());
        if (sender == null || sender == table.self()) {
            return;
        }
        heard(sender, header, addressedHere);
        onAccusation(header, addressedHere);
        joining.found(from, welcome.request(), record.id());
        if (addressedHere) {
            joining.onWelcome();
            ownName.confirmed();
        }
        if (sender.isLive()) {
            sync.views().meet(sender, welcome.digest(), node.nowNanos());
        } else {
            updateFilter.remind(sender);
        }
    }

    private void handle(Entry sender, SwimMessage message, boolean isolated) {
        if (message instanceof SwimMessage.Ping ping) {
            onPing(sender, ping);
        } else if (message instanceof SwimMessage.Ack ack) {
            indirect.onAck(sender, ack.seq());
            updateFilter.admit(sender, ack.news());
            sync.views().observe(sender, ack.digest(), node.nowNanos());
        } else if (message instanceof SwimMessage.Gossip gossip) {
            updateFilter.admit(sender, gossip.news());
        } else if (message instanceof SwimMessage.PingReq request) {
            indirect.onRequest(sender, request);
        } else if (message instanceof SwimMessage.IndirectAck ack) {
            prober.onIndirectAck(ack);
        } else if (message instanceof SwimMessage.Nack nack) {
            prober.onNack(nack);
        } else if (message instanceof SwimMessage.Accuse accusation) {
            onAccuse(sender, accusation, isolated);
        } else if (message instanceof SwimMessage.Heard heard) {
            prober.onHeard(sender, heard);
            crashVotes.onHeard(heard);
        } else if (message instanceof SwimMessage.PortRefuses vote) {
            if (!isolated && sender.isLive()) {
                crashVotes.onVote(sender, vote);
            }
        } else if (message instanceof SwimMessage.Leave leave) {
            onLeave(sender, leave);
        } else if (message instanceof SwimMessage.LeaveAck) {
            leaving.onAck(sender);
        } else if (sender.isLive()) {
            sync.handle(sender, message);
        }
    }

    private void onPing(Entry sender, SwimMessage.Ping ping) {
        prober.learnPauses(sender, ping.pauses());
        int shift = ping.routine() ? stagger.shiftMillis(sender, prober.period()) : 0;
        updateFilter.admit(sender, ping.news());
        node.send(
                sender,
                new SwimMessage.Ack(
                        ping.seq(), shift, table.digest().value(), node.pauseProfile(), memberUpdates.take()));
        if (sender.isLive()) {
            sync.views().observe(sender, ping.digest(), node.nowNanos());
        }
    }

    private void onAccuse(Entry sender, SwimMessage.Accuse accusation, boolean isolated) {
        if (accusation.subject().equals(node.id)) {
            updateFilter.refute(accusation.incarnation(), sender.name());
        } else if (!isolated && sender.isLive()) {
            // An isolated or dead sender is probably the one that is cut off, so it has no vote.
            prober.onAccuse(sender, accusation);
        }
    }

    private void onLeave(Entry sender, SwimMessage.Leave leave) {
        MemberRecord record = leave.self();
        if (record.id().equals(sender.id()) && record.state() == MemberState.LEFT) {
            if (table.find(sender.id()) == sender && table.join(record, null, node.nowNanos())) {
                memberUpdates.enqueue(sender);
            }
            node.send(sender, new SwimMessage.LeaveAck(leave.seq()));
        }
    }
}
