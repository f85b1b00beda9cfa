package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.znode.Identity;
import io.murmuration.consensus.znode.ZnodeCodec;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodeRequest;
import io.murmuration.consensus.znode.ZnodeTable;
import io.murmuration.zookeeper.internal.server.Connection.Stage;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Opens, renews and closes the sessions of a server's connections, which are leases of the store.
 *
 * <p>A client relies on its session for two thirds of the time-out after each answer or event. So
 * these are sent only within a third of the time-out after a renewal that a majority has confirmed.
 */
final class Sessions {

    private static final int PASSWORD_BYTES = 16;

    /** Of one connection. With its address and the super user, they fill a command's identities. */
    private static final int MAX_PASSWORDS = ZnodeCodec.MAX_IDENTITIES - 2;

    /** The heap that an identity takes beside its text. */
    private static final int IDENTITY_BYTES = 80;

    /** A renewal is tried for so long. Each connection has a time of its own to give up. */
    private static final Duration RENEWING = Duration.ofSeconds(5);

    private final Server.Effects effects;
    private final Connections connections;
    private final ServerSettings settings;
    private final RandomGenerator random;
    private final Map<Long, Connection> bySession = new HashMap<>();

    /** The connections from which a session has moved, by that session. */
    private final Map<Long, Connection> moved = new HashMap<>();

    private final StuckSessions stuck = new StuckSessions();
    private List<Connection> wanted = new ArrayList<>();
    private boolean isRenewing;
    private boolean isAnnouncing;

    Sessions(Server.Effects effects, Connections connections, ServerSettings settings, RandomGenerator random) {
        this.effects = effects;
        this.connections = connections;
        this.settings = settings;
        this.random = random;
    }

    /**
     * Handles the first message of a connection.
     *
     * @throws ZnodeError.Thrown if it is malformed
     */
    void connect(JuteReader in, Connection connection, long zxid) {
        in.i4();
        long seen = in.i8();
        connection.timeoutMillis =
                Math.max(settings.minTimeoutMillis(), Math.min(in.i4(), settings.maxTimeoutMillis()));
        connection.session = in.i8();
        Bytes password = in.buffer();
        connection.knowsReadOnly = in.hasMore();
        if (seen > zxid) {
            connections.close(connection, Closing.AHEAD, "");
            return;
        } else if (connection.session == 0
                && connection.isExtra
                && connections.all().size() > settings.maxConnections()) {
            connections.close(connection, Closing.CONNECTIONS, "");
            return;
        }
        connection.stage = Stage.ATTACHING;
        if (connection.session != 0) {
            connection.password = password == null || password.size() != PASSWORD_BYTES ? Bytes.EMPTY : password;
            // The session may be about to expire.
            connection.renewedNanos = effects.nowNanos() - settings.maxTimeoutMillis() * 1_000_000L;
            attach(connection, false);
            return;
        }
        byte[] drawn = new byte[PASSWORD_BYTES];
        random.nextBytes(drawn);
        connection.password = Bytes.wrap(drawn);
        connection.renewedNanos = effects.nowNanos();
        long ttlMillis = connection.timeoutMillis;
        AtomicLong lease = new AtomicLong();
        effects.call(
                (core, deadline, now) -> {
                    var opening = core.createLease(0, ttlMillis, deadline, now);
                    lease.set(opening.session());
                    return opening.call();
                },
                Duration.ofMillis(ttlMillis),
                response -> created(connection, lease.get(), response),
                why -> failed(connection, why));
    }

    private void created(Connection connection, long lease, Response response) {
        if (response instanceof Response.Done done && done.body().length > 0) {
            connections.close(connection, Closing.STORE_FAILED, "the id of the new session is in use");
        } else if (connection.stage == Stage.ATTACHING) {
            connection.session = lease;
            attach(connection, true);
        }
    }

    private void attach(Connection connection, boolean isNew) {
        Bytes hash = Bytes.wrap(hash("SHA-256", connection.password));
        byte[] command = ZnodeCodec.encode(new ZnodeRequest.Attach(connection.session, connection.number, isNew, hash));
        effects.call(
                (core, deadline, now) -> core.command(command, deadline, now),
                Duration.ofMillis(connection.timeoutMillis),
                null,
                why -> failed(connection, why));
    }

    private void failed(Connection connection, CoordinationException why) {
        if (connection.stage == Stage.ATTACHING || connection.stage == Stage.ENDING) {
            connections.close(connection, Closing.STORE_FAILED, String.valueOf(why.getMessage()));
        }
    }

    private static byte[] hash(String algorithm, Bytes bytes) {
        try {
            return MessageDigest.getInstance(algorithm).digest(bytes.toArray());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK has no " + algorithm, e);
        }
    }

    /** A connection of this or another node has asked for a session. */
    void attached(ZnodeRequest.Attach request, boolean isAccepted) {
        Connection former = isAccepted ? bySession.remove(request.session()) : null;
        if (former != null) {
            retire(former);
        }
        Connection connection = connections.find(request.connection());
        if (connection == null) {
            return;
        }
        connections.wake(connection);
        if (isAccepted) {
            connection.stage = Stage.ATTACHED;
            connection.attachedNanos = effects.nowNanos();
            connections.setReturning(connection, !request.isNew());
            bySession.put(connection.session, connection);
            if (stuck.contains(connection.session, effects.nowNanos())) {
                connection.isExpelled = true;
                connections.expelled(connection);
                end(0, connection);
            }
        } else if (request.isNew()) {
            connections.close(connection, Closing.SESSION_ENDED, "");
        } else {
            refuse(connection);
        }
    }

    /**
     * An idle connection stays open until it has a request or an event, or its session ends. Its
     * client would else take the session back at once, before the new connection can close it.
     */
    private void retire(Connection former) {
        former.hasMoved = true;
        Connection due = former.stage == Stage.OPEN ? moved.put(former.session, former) : former;
        if (due != null) {
            connections.close(due, Closing.SESSION_MOVED, "");
        }
    }

    /** Tells a client that its session has expired. It cannot tell that from a wrong password. */
    private static void refuse(Connection connection) {
        greet(connection, 0, 0, Bytes.wrap(new byte[PASSWORD_BYTES]));
        connection.stage = Stage.FINISHED;
    }

    /** Answers the first message of a connection whose session is attached and renewed. */
    void greet(Connection connection) {
        greet(connection, connection.timeoutMillis, connection.session, connection.password);
        connection.password = Bytes.EMPTY;
        connection.stage = Stage.OPEN;
    }

    private static void greet(Connection connection, int timeoutMillis, long session, Bytes password) {
        JuteWriter out =
                connection.out.begin().i4(0).i4(timeoutMillis).i8(session).buffer(password);
        (connection.knowsReadOnly ? out.flag(false) : out).end();
    }

    /** Returns whether the client may get an answer now. If not, it gets a turn when it may. */
    boolean isRenewed(Connection connection) {
        // A little less than a third, for clocks that drift.
        boolean isRenewed = effects.nowNanos() - connection.renewedNanos < connection.timeoutNanos() / 10 * 3;
        if (!isRenewed) {
            want(connection);
        }
        return isRenewed;
    }

    /**
     * The same for what waits to be sent, such as events. These renew the session of a silent
     * client, but not for ever: the server closes a connection that is silent for its time-out.
     */
    boolean mayBeTold(Connection connection) {
        return connection.stage != Stage.OPEN || isRenewed(connection);
    }

    /** Renews the session of a client that was heard, early enough that a busy one never waits. */
    void tick(Connection connection, long nowNanos) {
        if (connection.isReturning && nowNanos - connection.attachedNanos > connection.timeoutNanos()) {
            connections.setReturning(connection, false);
        }
        if (connection.wantsRenewal && nowNanos - connection.wantedNanos > connection.timeoutNanos() / 3) {
            connections.close(connection, Closing.NOT_RENEWED, "");
        } else if (connection.stage == Stage.OPEN
                && nowNanos - connection.renewedNanos >= connection.timeoutNanos() / 8) {
            wantIfHeard(connection);
        }
    }

    private void wantIfHeard(Connection connection) {
        if (connection.heardNanos - connection.renewedNanos > 0) {
            want(connection);
        }
    }

    private void want(Connection connection) {
        if (!connection.wantsRenewal) {
            connection.wantsRenewal = true;
            connection.wantedNanos = effects.nowNanos();
            wanted.add(connection);
        }
    }

    /** Sends one request for all sessions that want a renewal, unless one is under way. */
    void renew() {
        if (isRenewing || wanted.isEmpty()) {
            return;
        }
        List<Connection> asked = wanted;
        wanted = new ArrayList<>();
        isRenewing = true;
        long sentNanos = effects.nowNanos();
        long[] ids = asked.stream().mapToLong(each -> each.session).toArray();
        effects.call(
                (core, deadline, now) -> core.ask(id -> new Request.KeepAlive(id, ids, true), deadline, now),
                RENEWING,
                response -> renewed(asked, (Response.Sessions) response, sentNanos),
                why -> {
                    isRenewing = false;
                    // The next tick asks again.
                    asked.stream().filter(each -> each.stage != Stage.CLOSED).forEach(wanted::add);
                });
    }

    private void renewed(List<Connection> asked, Response.Sessions open, long sentNanos) {
        isRenewing = false;
        Map<Long, Long> ttlMillis = new HashMap<>();
        open.sessions().forEach(each -> ttlMillis.put(each.session(), each.ttlMillis()));
        for (Connection connection : asked) {
            Long ttl = ttlMillis.get(connection.session);
            connection.wantsRenewal = false;
            if (ttl == null) {
                expired(connection);
            } else if (connection.stage != Stage.CLOSED) {
                connection.renewedNanos = sentNanos;
                connection.timeoutMillis = Math.toIntExact(ttl);
                connections.wake(connection);
            }
        }
        renew();
    }

    private void expired(Connection connection) {
        if (connection.stage == Stage.ATTACHED) {
            refuse(connection);
            connections.wake(connection);
        } else if (connection.stage == Stage.OPEN) {
            connections.close(connection, Closing.SESSION_ENDED, "");
        }
    }

    /**
     * Tells the tree the longest time-out of this port, unless it knows one as long. A cluster that
     * is restored from a later backup waits for that time.
     */
    void announce(LocalTree replica) {
        int millis = settings.maxTimeoutMillis();
        if (millis <= ZnodeTable.USUAL_TIMEOUT_MILLIS
                || isAnnouncing
                || millis <= replica.tree().longestTimeoutMillis()
                || replica.status().level() < FeatureLevel.TREE_LIMITS) {
            return;
        }
        isAnnouncing = true;
        byte[] command = ZnodeCodec.encode(new ZnodeRequest.Allow(millis));
        // After a failure, the next tick asks again.
        effects.call(
                (core, deadline, now) -> core.command(command, deadline, now),
                RENEWING,
                response -> isAnnouncing = false,
                why -> isAnnouncing = false);
    }

    /** Ends the session. The answer follows when its znodes are gone here. */
    void end(int xid, Connection connection) {
        connection.stage = Stage.ENDING;
        connection.closingXid = xid;
        long session = connection.session;
        effects.call(
                (core, deadline, now) -> core.closeSession(session, deadline, now),
                Duration.ofMillis(connection.timeoutMillis),
                null,
                why -> failed(connection, why));
    }

    void ended(long session, long zxid) {
        Connection former = moved.remove(session);
        if (former != null) {
            expired(former);
        }
        Connection connection = bySession.remove(session);
        if (connection != null && connection.stage == Stage.ENDING && connection.isExpelled) {
            refuse(connection);
            connections.wake(connection);
        } else if (connection != null && connection.stage == Stage.ENDING) {
            connection.out.begin(connection.closingXid, zxid, null).end();
            connection.stage = Stage.FINISHED;
            connections.wake(connection);
        } else if (connection != null) {
            expired(connection);
        }
    }

    /** A session lasts for its time-out after its last request, also without a connection. */
    void closed(Connection connection) {
        moved.remove(connection.session, connection);
        if (bySession.remove(connection.session, connection)) {
            wantIfHeard(connection);
            if (connection.strikes > 0) {
                stuck.add(connection.session, connection.strikes, effects.nowNanos());
            }
        }
    }

    /** Adds what a client shows of itself; returns false if that ends the connection. */
    boolean authenticate(String scheme, @Nullable Bytes secret, Connection connection) {
        if (!scheme.equals(Identity.DIGEST) || secret == null) {
            return scheme.equals(Identity.IP);
        }
        String text = secret.utf8();
        String user = text.contains(":") ? text.substring(0, text.indexOf(':')) : text;
        String id = user + ":" + Base64.getEncoder().encodeToString(hash("SHA-1", Bytes.of(text)));
        Identity identity = new Identity(Identity.DIGEST, id);
        List<Identity> shown = new ArrayList<>(connection.shown);
        if (!shown.contains(identity)) {
            if (MessageDigest.isEqual(
                    Bytes.of(id).toArray(), Bytes.of(settings.superDigest()).toArray())) {
                shown.add(Identity.SUPER);
            }
            shown.add(identity);
        }
        long passwords = shown.stream()
                .filter(each -> each.scheme().equals(Identity.DIGEST))
                .count();
        boolean fits = identity.isValid() && passwords <= MAX_PASSWORDS;
        if (fits && shown.size() > connection.shown.size()) {
            connection.shown = List.copyOf(shown);
            long bytes = IDENTITY_BYTES + 2L * id.length();
            connection.identityBytes += bytes;
            connections.grown(bytes);
        }
        return fits;
    }
}
