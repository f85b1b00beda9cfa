package io.murmuration.consensus;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Proclaim;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.internal.lock.DeadlockCheck;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.internal.lock.LockOwner;
import io.murmuration.consensus.internal.lock.RecipeClient;
import io.murmuration.consensus.lock.Deadlock;
import io.murmuration.consensus.lock.DeadlockQuery;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.lock.LockWait;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Locks of the whole cluster. Names have 1 to 256 bytes, without {@code #} and control characters.
 * Thread-safe.
 *
 * <p>A lock is held by a session and an owner. Each thread that uses the same {@code Locks} is a
 * different owner, unless the owner has a name ({@link #as}). An owner that requests a lock that it
 * already holds gets it at once, and has to release it as often as it acquired it. {@code
 * docs/guides/locks.md} states what is guaranteed, and what no lock can guarantee.
 *
 * <p>A callback on the future of a lock counts as the thread that made that request, unless it runs
 * on another executor.
 */
public final class Locks {

    private final RecipeClient client;
    private final @Nullable Session session;
    private final LockOwner owner;

    Locks(RecipeClient client) {
        this(client, null, LockOwner.drawn());
    }

    private Locks(RecipeClient client, @Nullable Session session, LockOwner owner) {
        this.client = client;
        this.session = session;
        this.owner = owner;
    }

    /** Returns a random name that no other process has. */
    private static String randomName() {
        return UUID.randomUUID().toString();
    }

    /** Returns the locks for this session instead of the node's own. */
    public Locks in(Session named) {
        return new Locks(client, named, owner);
    }

    /**
     * Returns the locks for a named owner within the session, which is the same on every thread.
     *
     * @param name 1 to 64 bytes
     */
    public Locks as(String name) {
        return new Locks(client, session, LockOwner.named(name));
    }

    /** Returns a lock that one owner can hold at a time. */
    public Lock lock(String name) {
        return make((id, asking) -> Acquire.exclusive(name, id, asking));
    }

    /** Returns a lock that many owners can share, or one can hold exclusively. */
    public ReadWriteLock readWrite(String name) {
        return new ReadWriteLock(make((id, asking) -> Acquire.shared(name, id, asking)), lock(name));
    }

    /**
     * Returns a lock on a path and on all paths below it. Two owners exclude each other if one path
     * is the other or lies below it, and one of them writes. It is independent of other kinds of
     * locks. Requests fail with {@link io.murmuration.consensus.api.Reason#UNSUPPORTED} while a
     * replica runs an older release. {@code docs/guides/locks.md} states the order of grants.
     *
     * @param path such as {@code tenant/7}: 1 to 16 parts with slashes between them, at most 255
     *     bytes
     */
    public ReadWriteLock tree(String path) {
        return new ReadWriteLock(
                make((id, asking) -> Acquire.tree(path, LockMode.SHARED, id, asking)),
                make((id, asking) -> Acquire.tree(path, LockMode.EXCLUSIVE, id, asking)));
    }

    /**
     * Returns a semaphore.
     *
     * @param limit its number of permits, 1 to 1,000,000
     */
    public Semaphore semaphore(String name, int limit) {
        return new Semaphore((permits, hold) ->
                make((id, asking) -> Acquire.permits(name, permits, limit, id, Bytes.of(randomName()))
                        .heldFor(hold.toNanos())));
    }

    /** Returns a lock that combines at most 64 others: an owner acquires all of them or none. */
    public Lock all(String... names) {
        List<String> wanted = List.of(names);
        return make((id, asking) -> Acquire.all(wanted, id, asking));
    }

    private Lock make(Lock.Request request) {
        return new Lock(client, session, owner, request);
    }

    /**
     * Sends a request with the session or lease that it names, and returns the answer. This is for
     * applications that renew a lease themselves. To wait for the lock, watch the key that {@link
     * LockKey} makes of the ticket. When the lease ends, all its locks are released.
     */
    public CompletionStage<Grant> submit(Acquire request) {
        return client.groupClient().command(() -> LockMessages.encode(request), answer -> {
            Grant grant = LockMessages.decode(answer);
            if (grant.ticket() != 0 && !grant.isHeld()) {
                client.run(() -> client.deadlocks().submitted(request, grant.ticket()));
            }
            return grant;
        });
    }

    /**
     * Releases a lock that {@link #submit(Acquire)} requested. Rejected without any change if the
     * owner does not hold it ({@link io.murmuration.consensus.api.Reason#NOT_HOLDER}).
     */
    public CompletionStage<Grant> submit(Release request) {
        return client.groupClient()
                .send(
                        () -> LockMessages.encode(request),
                        ClientCore::release,
                        done -> LockMessages.decode(done.body()));
    }

    /** Changes the value of a candidate that {@link #submit(Acquire)} added to an election. */
    public CompletionStage<Grant> submit(Proclaim request) {
        return client.groupClient().command(() -> LockMessages.encode(request), LockMessages::decode);
    }

    /**
     * Returns holders and waiters, by name and in the order of the queue.
     */
    public CompletionStage<List<LockEntry>> list() {
        return ElectionWatch.once(new Kv(client.groupClient()), LockSpace.LOCKS.prefix());
    }

    /**
     * Returns those of one lock.
     *
     * @param name of the lock; one that ends with a slash stands for all that start with it,
     *     and for the locks on the tree at and below that path
     */
    public CompletionStage<List<LockEntry>> list(String name) {
        Bytes queue = LockKey.queue(LockSpace.LOCKS, name);
        return ElectionWatch.once(
                new Kv(client.groupClient()),
                name.isEmpty() || name.endsWith("/") ? queue : queue.concat(Bytes.of("#")));
    }

    /** Returns which owner waits for which, among those that {@link #list} returns. */
    public CompletionStage<List<LockWait>> waits() {
        return list().thenApply(LockWait::among);
    }

    /**
     * Returns the circles of owners that wait for each other's exclusive and shared locks. A user
     * needs the right to read all locks. Fails with {@link
     * io.murmuration.consensus.api.Reason#UNSUPPORTED} if a replica of an older release answers.
     */
    public CompletionStage<Deadlock.Found> deadlocks() {
        return DeadlockCheck.send(client.groupClient(), DeadlockQuery.ALL);
    }

    /** Returns the results of this node's requests. */
    public LockStats stats() {
        return client.stats();
    }
}
