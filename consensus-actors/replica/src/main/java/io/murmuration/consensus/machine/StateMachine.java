package io.murmuration.consensus.machine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A replicated state machine: all replicas apply the same commands in the same order and so have
 * the same state. It must be deterministic and depend on nothing but its arguments and its state:
 * no clock, no randomness, no iteration in hash order, no floating point beyond {@link StrictMath}.
 * All calls come from one thread.
 *
 * <p>A call blocks everything else at the replica, heartbeats included, and should take no more
 * than a few milliseconds. The replica uses {@link #effort} to decide when other work goes first.
 *
 * <p>Methods must not throw. A command that is not acceptable gets an answer that says so, and
 * changes nothing. An exception stops the replica, except for {@link MachineErrorException}.
 */
public interface StateMachine {

    /**
     * Applies a command. Its feature level is not above that of the group.
     *
     * @param command valid during the call only; copy what must be kept
     * @return the answer for the client; a retry of the same request gets the same bytes
     * @throws MachineErrorException if the state may be half changed
     */
    byte[] apply(Applied at, ByteBuffer command);

    /**
     * Returns an empty state machine that replaces this one after a {@link MachineErrorException}.
     * It skips the commands that ended in an error.
     */
    default StateMachine replacement() {
        throw new UnsupportedOperationException("this state machine does not support replacement()");
    }

    /**
     * The group has this feature level from now on. Called when it rises, and after a snapshot was
     * restored.
     */
    default void runsAt(int level) {}

    /**
     * Answers a query. Does not change the state.
     *
     * @param question valid during the call only
     */
    byte[] query(ByteBuffer question);

    /**
     * These sessions have ended, all by one log entry. Deletes everything that is bound to them.
     */
    void sessionsEnded(Applied at, long[] sessions);

    /** Returns the locks and leaderships that an open session holds, for people. */
    default List<Holding> holdings(long session) {
        return List.of();
    }

    /**
     * Returns the log time of the next change that is caused by time alone, such as an expiry;
     * {@link Long#MAX_VALUE} = none.
     */
    default long dueNanos() {
        return Long.MAX_VALUE;
    }

    /**
     * Log time has reached {@link #dueNanos}. Makes the changes that are due at {@code at}, before
     * the entry that brought this time is applied.
     */
    default void elapsed(Applied at) {}

    /**
     * Validates a command before it is proposed. Checks its form and limits only, not the state.
     *
     * @return null if it is valid, otherwise the error message for the client
     */
    @Nullable
    String refuse(ByteBuffer command);

    /**
     * Returns the feature level that a group needs to apply this command. Looks only at the form of
     * the command. Unreadable commands have the first level, and {@link #refuse} rejects them.
     */
    default int levelOf(ByteBuffer command) {
        return FeatureLevel.FIRST;
    }

    /**
     * Returns what {@link #refuse}, {@link #levelOf} and {@link HeapEstimate#growth} do. A state
     * machine can parse the command once for the three.
     */
    default Assessment assess(ByteBuffer command, boolean overfull) {
        String why = refuse(command.duplicate());
        return why != null
                ? Assessment.refused(why)
                : new Assessment(null, levelOf(command.duplicate()), footprint().growth(command, overfull));
    }

    /**
     * Returns for how long a caller may rely on what this command grants, now or after it has
     * waited. The leader asks before it proposes each command, so the answer for an ordinary one
     * allocates nothing. Unreadable commands grant nothing.
     *
     * @param command its position does not change
     * @param ttlNanos of a session or lease, which may be another than that of the request; 0 if it
     *     is not open
     */
    default QuietTimes relianceOf(ByteBuffer command, LongUnaryOperator ttlNanos) {
        return QuietTimes.NONE;
    }

    /**
     * Returns whether a query only decides how a group changes its voters. A leader answers it
     * without a permit too, so that replicas can be relieved and replaced meanwhile.
     */
    default boolean isAboutVoters(ByteBuffer query) {
        return false;
    }

    /**
     * Returns whether a command only keeps the state of another group, whose node leaves. A new
     * cluster takes it before it has had its first voters, as the backup has that state too. A
     * leader without a permit takes it if it has no session.
     */
    default boolean keepsGroup(ByteBuffer command) {
        return false;
    }

    /**
     * Returns the longest time of each kind for which present holders and waiters may rely on this
     * state, and former holders on an earlier one. The leader asks every few seconds.
     *
     * @param ttlNanos of a session or lease; 0 if it is not open
     * @param logNanos the log time now, from which waits that have begun are counted
     */
    default QuietTimes reliance(LongUnaryOperator ttlNanos, long logNanos) {
        return QuietTimes.NONE;
    }

    /**
     * Returns a snapshot of the current state. Another thread may read it while this state machine
     * continues.
     */
    Chunks freeze();

    /**
     * Replaces the state by a snapshot that {@link #freeze} returned, on any replica.
     *
     * @throws IllegalArgumentException if the content is damaged or of a newer release
     */
    void restore(Chunks content);

    /**
     * Reads a snapshot step by step while the replica continues to work. The state does not change
     * until the returned {@link Runnable} is run.
     *
     * @throws IllegalArgumentException as {@link #restore}, in any step
     */
    default IncrementalTask<Runnable> restoring(Chunks content) {
        return effort -> () -> restore(content);
    }

    /**
     * Returns a version that grows as commands are applied. The store's version is its revision.
     */
    long version();

    /**
     * Returns whether replicas may reach different states, for example by an {@link Error} on one
     * node only. If so, replicas with another state install that of the majority. Otherwise a
     * replica whose state differs stops.
     */
    default boolean mayDiffer() {
        return false;
    }

    /**
     * Returns a hash of the state. Replicas that have applied the same entries return the same
     * hash.
     */
    long hash();

    /**
     * Returns the work done since this state machine was created, in units of {@link WorkBudget},
     * without the fixed cost of each call and its bytes. May differ between replicas.
     */
    default long effort() {
        return 0;
    }

    /**
     * Returns the approximate size of the state in bytes. It decides how often snapshots are taken.
     */
    long sizeBytes();

    /**
     * Returns what users may do; null if users may do nothing, but nodes only. It holds for the
     * current state, and may be another object after the next command.
     */
    default @Nullable Access access() {
        return null;
    }

    /** Returns the size of what users have stored, in bytes, which {@link #quotaBytes} limits. */
    default long storedBytes() {
        return sizeBytes();
    }

    /** Returns the largest allowed {@link #storedBytes}; 0 if there is no limit. */
    default long quotaBytes() {
        return 0;
    }

    /** Returns the heap usage of the state. By default it is not limited. */
    default HeapEstimate footprint() {
        return HeapEstimate.UNWATCHED;
    }
}
