package io.murmuration.consensus.internal.client;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.session.SessionState;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of a protocol core under one session, and follows the keys that concern it.
 * Used on the client's thread, where all callbacks run, too.
 */
public final class SessionRequests {

    /** Commands are repeated as long as the session lives. */
    private static final Duration ENDLESS = Duration.ofDays(3_650);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final GroupClient groupClient;
    private final Session session;
    private Consumer<SessionState> sessionListener = state -> {};
    private @Nullable WatchHandle watch;

    public SessionRequests(GroupClient groupClient, Session session) {
        this.groupClient = groupClient;
        this.session = session;
    }

    /** Calls {@code lost} when the session is lost, at once if it has been, until {@link #end}. */
    public void begin(Consumer<CoordinationException> lost) {
        sessionListener = state -> {
            if (state == SessionState.LOST) {
                lost.accept(CoordinationException.refused(
                        Reason.UNKNOWN_SESSION, "session " + Long.toHexString(session.id()) + " is lost"));
            }
        };
        session.listen(sessionListener);
        sessionListener.accept(session.state());
    }

    /** Ends the watch, and the calls about the session. */
    public void end() {
        unwatch();
        session.forget(sessionListener);
    }

    /** Returns whether the session certainly lives. */
    public boolean isValid() {
        return session.isValid();
    }

    /** Runs {@code work} on the client's thread. */
    public void run(Runnable work) {
        groupClient.client().accept(new ClientActor.Run(work));
    }

    private void later(Runnable work) {
        after(PAUSE, work);
    }

    /** Runs {@code work} on the client's thread after a delay. */
    public void after(Duration delay, Runnable work) {
        groupClient.timing().after(delay, () -> run(work));
    }

    public long nowNanos() {
        return groupClient.timing().nowNanos();
    }

    /**
     * Sends a command until it is done or refused.
     *
     * @param decode reads the response
     */
    public <T> void send(
            Supplier<byte[]> encode,
            Function<byte[], T> decode,
            Consumer<T> answered,
            Consumer<CoordinationException> refused) {
        groupClient
                .within(ENDLESS)
                .send(
                        encode,
                        (core, command, deadline, now) -> core.command(session.id(), command, deadline, now),
                        done -> decode.apply(done.body()))
                .whenComplete((answer, failure) -> {
                    if (failure == null) {
                        answered.accept(answer);
                        return;
                    }
                    CoordinationException why = GroupClient.reasonOf(failure);
                    if (why.reason() == Reason.OVERLOADED) {
                        later(() -> send(encode, decode, answered, refused));
                    } else {
                        refused.accept(why);
                    }
                });
    }

    /**
     * Watches a range in place of the former one.
     *
     * @param interrupted called when the watch has ended or missed changes: read then
     */
    public void watch(KeyRange range, long fromRevision, Consumer<WatchEvent.Changed> changed, Runnable interrupted) {
        unwatch();
        WatchHandle handle = new WatchHandle(groupClient.group(), groupClient.client(), event -> {
            if (event instanceof WatchEvent.Changed change) {
                changed.accept(change);
            } else if (event instanceof WatchEvent.Compacted || event instanceof WatchEvent.Ended) {
                interrupted.run();
            }
        });
        watch = handle;
        groupClient
                .client()
                .accept(new ClientActor.Watch(
                        groupClient.group(), WatchSpec.of(range).from(fromRevision), handle, true));
    }

    public void unwatch() {
        WatchHandle handle = watch;
        if (handle != null) {
            watch = null;
            handle.close();
        }
    }

    /** Reads a whole range, again and again until that succeeds. */
    public void read(KeyRange range, Consumer<Reading> found) {
        unwatch();
        PagedRead.read(new Kv(groupClient), range).whenComplete((result, failure) -> {
            if (failure == null) {
                found.accept(result);
            } else {
                later(() -> read(range, found));
            }
        });
    }
}
