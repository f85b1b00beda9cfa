package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.MachineErrorException;
import io.murmuration.consensus.machine.StateMachine;
import io.murmuration.consensus.machine.WorkBudget;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an application's state machine in a group. An answer is one byte, 0 to 2, and then the
 * machine's answer or the reason of the failure.
 *
 * <p>The message of an exception can differ between replicas: a JVM omits it for exceptions that
 * are thrown often, and some contain an object's identity. Therefore it is not hashed, and it has
 * the same length everywhere, because sessions count the bytes of the answers that they keep.
 */
public final class ApplicationMachine<C, R> implements StateMachine {

    /** Maximum size of a command; the group adds some bytes. */
    public static final int MAX_BYTES = 1 << 20;

    private static final byte ANSWERED = 0;
    private static final byte FAILED = 1;

    /** The command ended in an error here, but perhaps not on other replicas. */
    private static final byte UNKNOWN = 2;

    /** Length of the message of a failed command, padded with spaces. */
    private static final int MESSAGE_BYTES = 1_000;

    /** Maximum number of commands to skip: a snapshot covers older ones. */
    private static final int MAX_SKIPPED = 1_000;

    private static final int PART = 256 << 10;
    private static final int HEADER = 16;

    private static final Logger LOG = LoggerFactory.getLogger(ApplicationMachine.class);

    private final Replicated<C, R> replicated;
    private final LongSupplier nanoTime;
    /** Commands that ended in an error, by index, with the reason. */
    private final NavigableMap<Long, String> skipped;

    private Replicated.Machine<C, R> machine;
    private long version;
    private long hash;
    private long snapshotBytes;
    private long effort;

    /**
     * Creates a state machine without state.
     *
     * @param nanoTime measures the time that the application's code takes
     * @throws IllegalStateException if the application creates none
     */
    public ApplicationMachine(Replicated<C, R> replicated, LongSupplier nanoTime) {
        this(replicated, nanoTime, new TreeMap<>());
    }

    private ApplicationMachine(Replicated<C, R> replicated, LongSupplier nanoTime, NavigableMap<Long, String> skipped) {
        this.replicated = replicated;
        this.nanoTime = nanoTime;
        this.skipped = skipped;
        machine = create();
    }

    private Replicated.Machine<C, R> create() {
        try {
            return replicated.machine().get();
        } catch (Throwable e) {
            // Also catches errors: they would stop the node with all its groups.
            throw new IllegalStateException(
                    "the application has created no state machine for group '" + replicated.name() + "': " + text(e),
                    e);
        }
    }

    @Override
    public ApplicationMachine<C, R> replacement() {
        return new ApplicationMachine<>(replicated, nanoTime, skipped);
    }

    @Override
    public byte[] apply(Applied at, ByteBuffer command) {
        long began = nanoTime.getAsLong();
        byte[] bytes = bytes(command);
        String why = skipped.get(at.index());
        byte failure = why == null ? FAILED : UNKNOWN;
        byte[] answer = {};
        if (why == null) {
            try {
                answer = answered(machine.apply(replicated.codec().decode(bytes)));
            } catch (Error e) {
                throw skip(at.index(), e);
            } catch (Throwable e) {
                // Also catches checked exceptions, which Kotlin and Scala can throw anywhere.
                why = text(e);
            } finally {
                ended(began);
            }
        }
        boolean comparable = at.level() >= FeatureLevel.FAILED_COMMANDS;
        if (why != null) {
            answer = comparable ? failedAlike(failure, why) : failed(why);
        }
        version++;
        int outcome = why != null && comparable ? FAILED : Arrays.hashCode(answer);
        hash = (hash * 31 + Arrays.hashCode(bytes)) * 31 + outcome;
        return answer;
    }

    private MachineErrorException skip(long index, Error error) {
        String why = text(error);
        skipped.put(index, why);
        if (skipped.size() > MAX_SKIPPED) {
            skipped.pollFirstEntry();
        }
        LOG.error(
                "command failed, restoring the group's state without it: group={} index={}",
                replicated.name(),
                index,
                error);
        return new MachineErrorException(why, error);
    }

    @Override
    public byte[] query(ByteBuffer query) {
        long began = nanoTime.getAsLong();
        try {
            return answered(machine.answer(replicated.codec().decode(bytes(query))));
        } catch (Throwable e) {
            // Also catches errors: a query changes nothing, so the state is intact.
            return failed(text(e));
        } finally {
            ended(began);
        }
    }

    /** Called when the application's code has returned. */
    private void ended(long began) {
        // Clears an interrupt, which would close the files and sockets that this thread uses next.
        Thread.interrupted();
        effort += (nanoTime.getAsLong() - began) / WorkBudget.NANOS;
    }

    private static byte[] bytes(ByteBuffer source) {
        byte[] bytes = new byte[source.remaining()];
        source.get(bytes);
        return bytes;
    }

    private byte[] answered(R answer) {
        byte[] body = replicated.codec().encodeAnswer(answer);
        return ByteBuffer.allocate(1 + body.length).put(ANSWERED).put(body).array();
    }

    private static String text(Throwable why) {
        try {
            String message = why.getMessage();
            return message == null || why instanceof Error ? why.toString() : message;
        } catch (Throwable e) {
            // The exception's own methods throw.
            return why.getClass().getName();
        }
    }

    private static byte[] failed(String why) {
        byte[] text = why.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + text.length).put(FAILED).put(text).array();
    }

    private static byte[] failedAlike(byte failure, String why) {
        byte[] answer = new byte[1 + MESSAGE_BYTES];
        Arrays.fill(answer, (byte) ' ');
        answer[0] = failure;
        StandardCharsets.UTF_8
                .newEncoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .encode(CharBuffer.wrap(why), ByteBuffer.wrap(answer, 1, MESSAGE_BYTES), true);
        return answer;
    }

    /** Decodes an answer, on the caller's side. */
    public R decode(byte[] answer) {
        byte[] body = Arrays.copyOfRange(answer, 1, answer.length);
        if (answer[0] == ANSWERED) {
            return replicated.codec().decodeAnswer(body);
        }
        Outcome outcome = answer[0] == UNKNOWN ? Outcome.UNKNOWN : Outcome.NOT_DONE;
        throw new CoordinationException(outcome, Reason.MACHINE, message(body), 0);
    }

    private static String message(byte[] body) {
        return new String(body, StandardCharsets.UTF_8).stripTrailing();
    }

    @Override
    public void sessionsEnded(Applied at, long[] sessions) {
        // An application's state machine binds nothing to sessions.
    }

    @Override
    public @Nullable String refuse(ByteBuffer command) {
        return command.remaining() > MAX_BYTES
                ? "a command of " + command.remaining() + " bytes is too large: split it, " + MAX_BYTES + " are allowed"
                : null;
    }

    @Override
    public Chunks freeze() {
        byte[] state;
        try {
            state = machine.snapshot();
        } catch (Throwable e) {
            String why = "the state machine returned no snapshot: " + text(e);
            // Fails when it is written: the state is intact, and the snapshot is tried again later.
            return () -> {
                throw new IllegalStateException(why, e);
            };
        } finally {
            Thread.interrupted();
        }
        snapshotBytes = state.length;
        ByteBuffer content = ByteBuffer.allocate(HEADER + state.length)
                .putLong(version)
                .putLong(hash)
                .put(state)
                .flip();
        return () -> {
            if (!content.hasRemaining()) {
                return null;
            }
            byte[] part = new byte[Math.min(PART, content.remaining())];
            content.get(part);
            return part;
        };
    }

    /** A buffer that grows would take several times the size of the state. */
    private static ByteBuffer joined(Chunks content) {
        List<byte[]> parts = GroupImage.parts(content);
        ByteBuffer whole =
                ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
        parts.forEach(whole::put);
        return whole.flip();
    }

    @Override
    public void restore(Chunks content) {
        ByteBuffer bytes = joined(content);
        if (bytes.remaining() == 0) {
            return;
        }
        if (bytes.remaining() < HEADER) {
            throw new IllegalArgumentException("the snapshot of '" + replicated.name() + "' is truncated");
        }
        version = bytes.getLong();
        hash = bytes.getLong();
        machine = create();
        try {
            machine.restore(bytes(bytes));
        } catch (Throwable e) {
            throw new IllegalArgumentException(
                    "the state machine of group '" + replicated.name() + "' cannot restore its snapshot: " + text(e),
                    e);
        } finally {
            Thread.interrupted();
        }
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public boolean mayDiffer() {
        return true;
    }

    @Override
    public long hash() {
        return hash;
    }

    @Override
    public long effort() {
        return effort;
    }

    @Override
    public long sizeBytes() {
        return snapshotBytes;
    }
}
