package io.murmuration.consensus.group;

import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.HeapEstimate;
import io.murmuration.consensus.machine.IncrementalTask;
import io.murmuration.consensus.machine.MachineErrorException;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.machine.Reserve;
import io.murmuration.consensus.machine.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** A state machine that adds numbers and returns the sum. */
final class CounterMachine implements StateMachine {

    /** A command that makes the state machine throw an exception. */
    static final long POISON = Long.MIN_VALUE;

    /** A command with a different result on each replica, to test divergence. */
    static final long OWN_WAY = Long.MIN_VALUE + 1;

    /**
     * A command that ends in an error after half of it is applied, unless {@link #deepStack} is
     * set.
     */
    static final long ERROR = Long.MIN_VALUE + 2;

    /** What {@link #ERROR} adds if the stack is deep enough. */
    static final long DEEP = 1_000_000;

    /** A command of the second feature level. */
    static final long SECOND_LEVEL = 2_000;

    /** A command that counts as a lock command. */
    static final long LOCK = 7;

    final Weight footprint = new Weight();
    final List<Long> ended = new ArrayList<>();
    final List<Long> logTimes = new ArrayList<>();
    final List<Integer> levels = new ArrayList<>();
    final List<Long> elapsed = new ArrayList<>();
    boolean deepStack;

    long sizeBytes = 16;
    boolean mayDiffer;
    /** Receives the state machine that replaces this one. */
    Consumer<CounterMachine> successor = next -> {};

    private final Set<Long> passedOver;
    long ownWay = 1;
    long dueNanos = Long.MAX_VALUE;

    /** Number of entries by which it makes the changes that are due. */
    int dueEntries = 1;

    /** The effort of each command and each query. */
    long callEffort;

    /** The number of steps in which a snapshot is restored. */
    int restoringSteps = 3;

    private long effort;
    private long sum;
    private long version;

    CounterMachine() {
        this(new TreeSet<>());
    }

    private CounterMachine(Set<Long> passedOver) {
        this.passedOver = passedOver;
    }

    @Override
    public CounterMachine replacement() {
        CounterMachine next = new CounterMachine(passedOver);
        next.successor = successor;
        next.deepStack = deepStack;
        next.mayDiffer = mayDiffer;
        next.ownWay = ownWay;
        next.callEffort = callEffort;
        successor.accept(next);
        return next;
    }

    static byte[] number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long number(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    long sum() {
        return sum;
    }

    @Override
    public byte[] apply(Applied at, ByteBuffer command) {
        long number = command.getLong();
        if (number == POISON) {
            throw new IllegalStateException("poison");
        }
        if (number == ERROR && !deepStack) {
            if (passedOver.contains(at.index())) {
                version++;
                return number(ERROR);
            }
            sum += DEEP / 2;
            passedOver.add(at.index());
            throw new MachineErrorException("played", new StackOverflowError());
        }
        sum += number == OWN_WAY ? ownWay : number == ERROR ? DEEP : number;
        version++;
        effort += callEffort;
        logTimes.add(at.logNanos());
        levels.add(at.level());
        return number(sum);
    }

    @Override
    public byte[] query(ByteBuffer question) {
        effort += callEffort;
        return number(sum);
    }

    @Override
    public void sessionsEnded(Applied at, long[] sessions) {
        for (long session : sessions) {
            ended.add(session);
        }
        version++;
    }

    @Override
    public long dueNanos() {
        return dueNanos;
    }

    @Override
    public void elapsed(Applied at) {
        elapsed.add(at.logNanos());
        dueEntries--;
        dueNanos = dueEntries > 0 ? dueNanos : Long.MAX_VALUE;
    }

    @Override
    public @Nullable String refuse(ByteBuffer command) {
        return command.remaining() == Long.BYTES ? null : "a number has 8 bytes";
    }

    @Override
    public int levelOf(ByteBuffer command) {
        return command.getLong(command.position()) == SECOND_LEVEL ? FeatureLevel.LOCKS : FeatureLevel.FIRST;
    }

    /** A lock command grants for the TTL of the session whose id is {@link #LOCK}. */
    @Override
    public QuietTimes relianceOf(ByteBuffer command, LongUnaryOperator ttlNanos) {
        return command.getLong(command.position()) == LOCK
                ? QuietTimes.of(QuietTimes.Kind.LOCKS, ttlNanos.applyAsLong(LOCK) / 1_000_000)
                : QuietTimes.NONE;
    }

    @Override
    public Chunks freeze() {
        return GroupSnapshot.single(
                ByteBuffer.allocate(16).putLong(sum).putLong(version).array());
    }

    @Override
    public void restore(Chunks content) {
        byte[] only = content.next();
        if (only == null || content.next() != null) {
            throw new IllegalArgumentException("one part is expected");
        }
        ByteBuffer bytes = ByteBuffer.wrap(only);
        sum = bytes.getLong();
        version = bytes.getLong();
    }

    @Override
    public IncrementalTask<Runnable> restoring(Chunks content) {
        int[] left = {restoringSteps};
        return turn -> {
            turn.spend(Long.MAX_VALUE / 2);
            return --left[0] > 0 ? null : () -> restore(content);
        };
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public boolean mayDiffer() {
        return mayDiffer;
    }

    @Override
    public long hash() {
        return sum * 31 + version;
    }

    @Override
    public long effort() {
        return effort;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public HeapEstimate footprint() {
        return footprint;
    }

    /** The size of the state in bytes is the sum. */
    final class Weight implements HeapEstimate {

        /** The value that the method returns. */
        long frozenBytes;

        /** The size of an answer as estimated by the leader. */
        long answerBytes;

        /** The value of the last call. */
        long heldBytes;

        /** The configured quota. */
        long quotaBytes = Long.MAX_VALUE;

        boolean isSure;

        boolean isOverfull;
        boolean isDiscarded;

        @Override
        public long takenBytes() {
            return sum;
        }

        @Override
        public long reservedBytes(Reserve reserve) {
            return 0;
        }

        @Override
        public Growth growth(ByteBuffer command, boolean overfull) {
            isOverfull = overfull;
            long number = command.getLong(command.position());
            return new Growth(number, number == LOCK ? Reserve.LOCKS : Reserve.NONE, answerBytes);
        }

        @Override
        public long quotaBytes(long held) {
            return Math.min(quotaBytes, held);
        }

        @Override
        public String remedy() {
            return "subtract something";
        }

        @Override
        public byte @Nullable [] fit(long held, boolean sure, long pending) {
            heldBytes = held;
            isSure = sure;
            return null;
        }

        @Override
        public long frozenBytes() {
            return frozenBytes;
        }

        @Override
        public void discard() {
            isDiscarded = true;
            sum = 0;
        }
    }
}
