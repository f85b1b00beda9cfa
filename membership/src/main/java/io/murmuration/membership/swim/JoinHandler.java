package io.murmuration.membership.swim;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests to join. Rules for a name that another process has or had:
 *
 * <ul>
 * <li>If both have the same address, or if the old process is dead or has left, the higher uid
 * replaces the lower one at once.
 * <li>Otherwise the old process is probed first. If it answers, the new one is refused.
 * </ul>
 *
 * <p>A node gets no answer that is larger than its request until it has sent back a cookie, which
 * shows that it receives packets at its address.
 */
final class JoinHandler {

    private static final int MAX_CHECKS = 64;
    /**
     * With a longer detail, an answer could be larger than the request. All details here are ASCII.
     */
    private static final int MAX_DETAIL = 120;

    private static final int CHECKS = 4;
    private static final long CHECK_NANOS = 300_000_000;

    /** A request to join with the name of a live member at another address, which is probed. */
    private static final class NameCheck {
        final Address from;
        final Packet.Header header;
        final SwimMessage.Join join;
        final Entry holder;
        final NodeId holderId;
        final long heardBefore;
        int asked;
        long nextAt;

        NameCheck(Address from, Packet.Header header, SwimMessage.Join join, Entry holder) {
            this.from = from;
            this.header = header;
            this.join = join;
            this.holder = holder;
            this.holderId = holder.id();
            this.heardBefore = holder.heardAt;
        }
    }

    private final Node node;
    private final MemberTable table;
    private final MemberUpdates memberUpdates;
    private final Joining joining;
    private final BiConsumer<Entry, Long> onMet;
    private final Map<String, NameCheck> checks = new LinkedHashMap<>();

    /** The halves of the key of cookies. */
    private long keyLow;

    private long keyHigh;

    /**
     * Creates the handler.
     *
     * @param onMet called with each node that has joined and its digest
     */
    JoinHandler(
            Node node, MemberTable table, MemberUpdates memberUpdates, Joining joining, BiConsumer<Entry, Long> onMet) {
        this.node = node;
        this.table = table;
        this.memberUpdates = memberUpdates;
        this.joining = joining;
        this.onMet = onMet;
        this.keyLow = node.random.nextLong();
    }

    void keyCookies(long low, long high) {
        keyLow = low;
        keyHigh = high;
    }

    /** Returns the cookie for an address. A node that knows it receives packets there. */
    private long cookie(Address address) {
        long cookie = SipHash.of(keyLow, keyHigh, address.toString().getBytes(StandardCharsets.UTF_8));
        return cookie == 0 ? 1 : cookie;
    }

    void onJoin(Address from, Packet.Header header, SwimMessage.Join join) {
        NodeId id = join.self().id();
        boolean valid = join.self().attributes() != null
                && join.self().state() == MemberState.ALIVE
                && id.equals(header.sender());
        boolean active = joining.stage() == Joining.Stage.JOINING || joining.stage() == Joining.Stage.UP;
        if (!valid || !active) {
            node.counters.packetsIgnored++;
            return;
        }
        Entry entry = table.find(id.name());
        boolean known =
                entry != null && entry.id().equals(id) && entry.address().equals(from);
        boolean member = entry != null && entry.id().equals(id) && entry.isLive();
        // The source address of a datagram can be forged. Without the cookie, a small request could
        // direct a welcome and a whole view at a third party.
        if (!known && join.cookie() != cookie(from)) {
            giveCookie(from, header, join.request());
        } else if (!member && hasNoVersionForAll(from, header, join)) {
            return;
        } else if (entry == null || entry.id().uid() == id.uid()) {
            admit(join, from);
        } else if (entry == table.self()) {
            onOwnName(from, header, join);
        } else if (entry.hasNamesake(id)) {
            welcome(join.self(), null, from, join.request()); // Both nodes are known to be alive.
        } else {
            onTakenName(from, header, join, entry);
        }
    }

    /**
     * Asks the sender of a request to join to send it again with a cookie. The header of this
     * answer shows which versions this node understands.
     */
    void giveCookie(Address from, Packet.Header header, long request) {
        node.send(
                from, header.sender().uid(), Versions.of(header), null, new SwimMessage.Cookie(cookie(from), request));
    }

    /**
     * Refuses a node that has a protocol version in common with this node, but not with every live
     * member.
     */
    private boolean hasNoVersionForAll(Address from, Packet.Header header, SwimMessage.Join join) {
        Entry other = table.findWithoutCommonVersion(header.sender().name(), Versions.of(header));
        if (other == null) {
            return false;
        }
        String detail = Versions.of(other.attributes()).noneInCommon(other.name(), header);
        refuse(from, header, new SwimMessage.Refuse(RefuseReason.NO_COMMON_VERSION, 0, detail, join.request()));
        return true;
    }

    /** Handles a request to join with this node's own name. */
    private void onOwnName(Address from, Packet.Header header, SwimMessage.Join join) {
        boolean sameAddress = from.isSameAs(node.attributes.address());
        boolean first = joining.stage() == Joining.Stage.UP
                || node.id.uid() < header.sender().uid();
        if (!sameAddress && first) {
            refuse(from, header, inUse(table.self(), node.id, join.request()));
        }
    }

    /** Handles a request to join with a name that another process has or had. */
    private void onTakenName(Address from, Packet.Header header, SwimMessage.Join join, Entry holder) {
        NodeId id = join.self().id();
        boolean free = !holder.isLive() || holder.address().isSameAs(joinAddress(join));
        if (free && holder.id().uid() < id.uid()) {
            admit(join, from);
        } else if (free) {
            // The clock of the new process was probably set back. Its record would lose every
            // merge, so the refusal names the uid that it has to exceed.
            refuse(from, header, stale(holder, join.request()));
        } else if (checks.size() < MAX_CHECKS && !checks.containsKey(from.toString())) {
            checks.put(from.toString(), new NameCheck(from, header, join, holder));
        }
    }

    private static Address joinAddress(SwimMessage.Join join) {
        Attributes attributes = join.self().attributes();
        if (attributes == null) {
            throw new IllegalStateException("a join request has no attributes");
        }
        return attributes.address();
    }

    private void admit(SwimMessage.Join join, Address from) {
        MemberRecord record = join.self();
        if (table.join(record, null, node.nowNanos())) {
            Entry entry = table.find(record.id().name());
            if (entry != null) {
                memberUpdates.enqueue(entry);
                memberUpdates.rounds().sendToAll();
            }
        }
        Entry entry = table.find(record.id());
        if (entry == null) {
            return;
        }
        // A member that returns after a partition stays dead in this view until it refutes, so the
        // welcome tells it of the verdict. One that has left and still asks was removed as dead.
        MemberState verdict = entry.isLive() ? entry.state() : MemberState.DEAD;
        Packet.@Nullable Accusation accusation =
                verdict != MemberState.ALIVE ? new Packet.Accusation(entry.record.incarnation(), verdict) : null;
        welcome(entry.record, accusation, from, join.request());
        onMet.accept(entry, join.digest());
    }

    private void welcome(MemberRecord to, Packet.@Nullable Accusation accusation, Address from, long request) {
        Attributes attributes = Objects.requireNonNull(to.attributes());
        node.send(
                from,
                to.id().uid(),
                Versions.of(attributes),
                accusation,
                new SwimMessage.Welcome(table.self().record, table.digest().value(), request));
    }

    void refuse(Address from, Packet.Header header, SwimMessage.Refuse refuse) {
        NodeId id = header.sender();
        String detail = refuse.detail();
        String brief = detail.substring(0, Math.min(detail.length(), MAX_DETAIL));
        node.send(
                from,
                id.uid(),
                Versions.of(header),
                null,
                new SwimMessage.Refuse(refuse.reason(), refuse.uid(), brief, refuse.request()));
        node.effects().note(new Effects.Note.JoinRefused(from, id, refuse.reason(), detail));
    }

    private static SwimMessage.Refuse inUse(Entry holder, NodeId named, long request) {
        String detail = "name '" + holder.name() + "' is in use by a live member at " + holder.address();
        return new SwimMessage.Refuse(RefuseReason.NAME_IN_USE, named.uid(), detail, request);
    }

    private static SwimMessage.Refuse stale(Entry holder, long request) {
        String detail = "a higher uid of this name is known";
        return new SwimMessage.Refuse(RefuseReason.STALE_UID, holder.id().uid(), detail, request);
    }

    void tick() {
        Iterator<NameCheck> due = checks.values().iterator();
        while (due.hasNext()) {
            NameCheck check = due.next();
            if (node.nowNanos() < check.nextAt) {
                continue;
            }
            boolean answered = check.asked > 0 && check.holder.isLive() && check.holder.heardAt > check.heardBefore;
            if (!check.holder.id().equals(check.holderId)) {
                // Another member has accepted it meanwhile, or another process has the name.
                due.remove();
                onJoin(check.from, check.header, check.join);
                return;
            } else if (answered) {
                due.remove();
                NodeId asker = check.join.self().id();
                NodeId named = check.holder.hasReplaced(asker) ? asker : check.holderId;
                refuse(check.from, check.header, inUse(check.holder, named, check.join.request()));
            } else if (check.asked < CHECKS && check.holder.isLive()) {
                check.asked++;
                check.nextAt = node.nowNanos() + CHECK_NANOS;
                node.send(
                        check.holder,
                        new SwimMessage.Ping(
                                node.nextSeq(), false, table.digest().value(), node.pauseProfile(), List.of()));
            } else {
                due.remove();
                if (check.join.self().id().uid() > check.holder.id().uid()) {
                    admit(check.join, check.from);
                } else {
                    refuse(check.from, check.header, stale(check.holder, check.join.request()));
                }
            }
        }
    }

    long nextAt() {
        long next = Node.NEVER;
        for (NameCheck check : checks.values()) {
            next = Math.min(next, check.nextAt);
        }
        return next;
    }
}
