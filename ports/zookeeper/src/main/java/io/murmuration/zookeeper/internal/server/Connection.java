package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.client.Order;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.Identity;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** What a server knows about one connection. */
public final class Connection {

    /** How far a connection is. */
    enum Stage {
        /** The first message has not arrived. */
        NEW,
        /** The store opens the session, or checks its password. */
        ATTACHING,
        /** The session is this connection's. The client is told when it is renewed. */
        ATTACHED,
        OPEN,
        /** The store ends the session. */
        ENDING,
        /** The last answer is being sent. */
        FINISHED,
        CLOSED
    }

    final long number;
    final Link link;
    final ByteQueue input;
    final ByteQueue output;
    final JuteWriter out;

    /** Writes that are given to the store and not applied here yet, oldest first. */
    final ArrayDeque<Writes.Write> sent = new ArrayDeque<>(1);

    /** Writes that follow these. */
    final ArrayDeque<Writes.Write> unsent = new ArrayDeque<>(1);

    /** The paths at which it has watches. */
    final Set<String> watched = new LinkedHashSet<>();

    /** The heap that these take. */
    long watchBytes;

    /** The most that they have taken while it {@link #isReturning}. */
    long broughtBytes;

    /**
     * Whether it has resumed a session less than a time-out ago. Its client may come from a node
     * that has failed, and may use the reserves.
     */
    boolean isReturning;

    long attachedNanos;

    /** Whether it came beyond the limit of connections, where only a session can be resumed. */
    boolean isExtra;

    /** What its end counts against its session: see {@link StuckSessions}. */
    int strikes;

    /** Whether the server ends its session, because its client is stuck at a limit. */
    boolean isExpelled;

    /** Whether another connection has taken its session. Its next turn then closes it. */
    boolean hasMoved;

    Stage stage = Stage.NEW;
    List<Identity> shown;
    Order order = new Order();

    /** Whether the store has refused a write, so that those behind it are sent one by one. */
    boolean isCareful;

    long writeBytes;

    /** The heap that the passwords take that it has shown. */
    long identityBytes;

    long session;
    Bytes password = Bytes.EMPTY;
    int timeoutMillis;

    /** Whether the client's release knows the field {@code readOnly}. */
    boolean knowsReadOnly;

    /** The number of the request that closes the session. */
    int closingXid;

    /** When the client has last sent something, or has made progress with what it had sent. */
    long heardNanos;

    /** The session lives for its time-out from this time on, at least. */
    long renewedNanos;

    /** Since when a renewal is wanted, if {@link #wantsRenewal}. */
    long wantedNanos;

    boolean wantsRenewal;

    /** Whether the client has closed its side. */
    boolean isInputOver;

    /** Whether the socket has left some of the output, and since when it has taken none. */
    boolean isBlocked;

    long blockedNanos;

    boolean isReady;
    boolean isReading = true;

    /** The number of the last change that it was told of: several watches give one event. */
    long lastChange;

    private @Nullable AccessList lastList;
    private List<Identity> lastShown = List.of();
    private boolean mayReadLast;

    long received;
    long answered;

    Connection(long number, Link link, LongConsumer grown, long nowNanos) {
        this.number = number;
        this.link = link;
        input = new ByteQueue(grown);
        output = new ByteQueue(grown);
        out = new JuteWriter(output);
        heardNanos = nowNanos;
        String address = link.client().getAddress().getHostAddress();
        int scope = address.indexOf('%');
        shown = List.of(new Identity(Identity.IP, scope < 0 ? address : address.substring(0, scope)));
    }

    long timeoutNanos() {
        return timeoutMillis * 1_000_000L;
    }

    int writes() {
        return sent.size() + unsent.size();
    }

    void dropEmptyBuffers() {
        if (input.size() == 0) {
            input.clear();
        }
        if (output.size() == 0) {
            output.clear();
        }
    }

    /** Returns whether it may read a znode. The answer for a long list is worked out once. */
    @SuppressWarnings("ReferenceEquality") // the events of a transaction share their lists
    boolean mayRead(AccessList acl) {
        if (acl != lastList || shown != lastShown) {
            mayReadLast = acl.allows(AccessList.READ, shown);
            lastList = acl;
            lastShown = shown;
        }
        return mayReadLast;
    }

    long heapBytes() {
        return identityBytes + writeBytes + input.heapBytes() + output.heapBytes();
    }
}
