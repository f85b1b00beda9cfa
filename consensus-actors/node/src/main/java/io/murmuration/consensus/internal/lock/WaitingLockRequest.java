package io.murmuration.consensus.internal.lock;

import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.lock.LockAcquisition;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.store.StoreCodec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request in the queue of a lock or an election. Runs the effects of its {@link LockAcquisition}:
 * sends the commands to the group, and passes the results back on the thread of the acquisition.
 * Contains no rules.
 */
public abstract class WaitingLockRequest implements LockAcquisition.Effects {

    /**
     * Deadline of commands: they are repeated as long as their session lives, even if the caller no
     * longer waits.
     */
    private static final Duration ENDLESS = Duration.ofDays(3_650);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final GroupClient groupClient;
    private final Acquire request;
    private final LockAcquisition acquisition;
    private final CompletableFuture<Void> answered = new CompletableFuture<>();
    private @Nullable WatchHandle watch;

    @SuppressWarnings("this-escape") // The acquisition calls nothing before it is started.
    public WaitingLockRequest(GroupClient groupClient, Acquire request) {
        this.groupClient = groupClient;
        this.request = request;
        acquisition = new LockAcquisition(request, this);
    }

    /** Runs {@code work} on the thread of the acquisition. */
    public abstract void run(Runnable work);

    /** Runs {@code work} there after a delay. */
    public abstract void runAfter(Duration delay, Runnable work);

    public final LockAcquisition acquisition() {
        return acquisition;
    }

    public final Acquire request() {
        return request;
    }

    /** Returns a stage that is completed when the request is no longer in progress. */
    public final CompletionStage<Void> answered() {
        return answered;
    }

    private long nowNanos() {
        return groupClient.timing().nowNanos();
    }

    /** Runs a command with the session of the request, for as long as the session lives. */
    public final CompletionStage<Grant> send(Supplier<byte[]> encode) {
        return send(groupClient.within(ENDLESS), encode);
    }

    private CompletionStage<Grant> send(GroupClient client, Supplier<byte[]> encode) {
        return client.send(
                encode,
                (core, command, deadline, now) -> core.command(request.session(), command, deadline, now),
                done -> LockMessages.decode(done.body()));
    }

    @Override
    public void ask() {
        send(() -> LockMessages.encode(request))
                .whenComplete((grant, failure) -> run(() -> {
                    if (failure == null) {
                        acquisition.answered(grant, nowNanos());
                    } else {
                        acquisition.refused(GroupClient.reasonOf(failure));
                    }
                    answered.complete(null);
                }));
    }

    @Override
    public void watch(Bytes key, long fromRevision) {
        WatchSpec all = WatchSpec.of(KeyRange.single(key)).from(fromRevision);
        // The first change of a lock's key is nearly always the grant. That saves the cancellation.
        WatchSpec spec = request.space() == LockSpace.ELECTIONS ? all : all.firstOnly();
        WatchHandle handle =
                new WatchHandle(groupClient.group(), groupClient.client(), event -> run(() -> hear(event)));
        watch = handle;
        groupClient.client().accept(new ClientActor.Watch(groupClient.group(), spec, handle, true));
    }

    private void hear(WatchEvent event) {
        if (event instanceof WatchEvent.Changed changed) {
            for (WatchEvent.Change change : changed.changes()) {
                acquisition.seen(change.isDelete() ? null : LockEntry.of(change.entry()), nowNanos());
            }
        } else if (event instanceof WatchEvent.Compacted || event instanceof WatchEvent.Ended) {
            acquisition.watchEnded();
        }
    }

    @Override
    public void unwatch() {
        WatchHandle handle = watch;
        if (handle != null) {
            watch = null;
            handle.close();
        }
    }

    @Override
    public void look(Bytes key) {
        unwatch();
        groupClient
                .query(ReadMode.LINEARIZABLE, () -> StoreCodec.encode(Op.Range.of(key)), StoreCodec::decodeRange)
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        runAfter(PAUSE, acquisition::watchEnded);
                        return;
                    }
                    KeyValue entry =
                            found.entries().isEmpty() ? null : found.entries().get(0);
                    run(() -> {
                        acquisition.seen(entry == null ? null : LockEntry.of(entry), nowNanos());
                        if (acquisition.isWatching()) {
                            watch(key, found.revision() + 1);
                        }
                    });
                });
    }

    @Override
    public void time(Acquire probe) {
        long sent = nowNanos();
        send(groupClient, () -> LockMessages.encode(probe))
                .whenComplete((told, failure) ->
                        run(() -> acquisition.timed(failure == null ? told.logNanos() : -1, sent, nowNanos())));
    }

    @Override
    public void giveBack(long under) {
        Release release =
                new Release(request.space(), request.names().get(0), request.session(), request.owner(), under);
        groupClient
                .within(ENDLESS)
                .send(
                        () -> LockMessages.encode(release),
                        (core, command, deadline, now) -> core.release(request.session(), command, deadline, now),
                        done -> LockMessages.decode(done.body()))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        run(acquisition::gaveBack);
                        return;
                    }
                    CoordinationException why = GroupClient.reasonOf(failure);
                    if (why.reason() == Reason.OVERLOADED) {
                        runAfter(PAUSE, () -> acquisition.notGivenBack(why));
                    } else {
                        run(() -> acquisition.notGivenBack(why));
                    }
                });
    }
}
