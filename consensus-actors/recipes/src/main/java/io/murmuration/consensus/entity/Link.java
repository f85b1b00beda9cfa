package io.murmuration.consensus.entity;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One end of a link between two regions. The other end gets each item once and in order, over a
 * network that may lose frames.
 *
 * <p>Each end has an id, and takes items only from frames that name it. An end that is forgotten is
 * replaced by one with a higher id. So a repeated frame never passes for a new one.
 *
 * <p>No timer repeats items, as a slow connection would only get slower. Each frame has a serial
 * number, which the other end echoes. An echo of a later frame without an acknowledgement of an
 * earlier one proves a loss, as in QUIC. An echo is also the only sign that both directions work.
 *
 * <p>Pure and single-threaded.
 *
 * @param <I> items
 */
public final class Link<I> {

    /** The kind of a frame tells its receiver how to answer. */
    public enum Kind {
        PLAIN,
        /** The receiver answers at once. */
        PROBE,
        /** The sender takes in nothing more, and repeats none of its messages anywhere. */
        LAST
    }

    /**
     * What one end sends to the other.
     *
     * @param from the id of the end that sends it
     * @param to the id of the other end; 0 if that is not known yet
     * @param serial counts all frames of the sender, also repeated ones
     * @param echo the highest serial number that the sender has got
     * @param number counts the frames with items; 0 if it has none
     * @param acknowledged the number up to which the sender has got all items
     */
    public record Frame<I>(
            long from, long to, long serial, long echo, long number, long acknowledged, Kind kind, List<I> items) {}

    /** So many frames may be on their way. Akka's queue for a node has room for far more. */
    static final int WINDOW = 32;

    private static final int CONGESTED = 8;
    private static final int FULL = 128;

    /** An end that has left a question unanswered for so many ticks gets no more messages. */
    private static final int SILENT_TICKS = 3;

    /** After so many ticks without an echo, an end has to answer before it gets messages. */
    private static final int IDLE_TICKS = 6;

    private static final class Batch<I> {
        final List<I> items = new ArrayList<>();
        long bytes;
        long ownBytes;
        long number;
        long serial;
    }

    private final long id;
    private final int frameBytes;
    private final Consumer<Frame<I>> network;
    private final ArrayDeque<Batch<I>> unsent = new ArrayDeque<>();
    private final ArrayDeque<Batch<I>> unacknowledged = new ArrayDeque<>();
    private long unsentOwnBytes;
    private long other;

    private long serial;
    private long numbered;

    /** The serial number of the last frame that needs an answer. */
    private long asked;

    private long echoed;

    /** Only the echo of a frame after this one counts as an answer. */
    private long doubted;

    private long seen;
    private long received;
    private long told;
    private boolean owesAnswer;
    private boolean probes;
    private int silentTicks;
    private int idleTicks;
    private int unheardTicks;

    /**
     * @param id positive, and higher than that of each former end of this region
     * @param frameBytes that the items of a frame may have, unless it has only one
     */
    public Link(long id, int frameBytes, Consumer<Frame<I>> network) {
        this.id = id;
        this.frameBytes = frameBytes;
        this.network = network;
    }

    /** Adds an item that has asked for {@link #hasRoom}. */
    void addOwn(I item, int bytes) {
        add(item, bytes);
        unsent.getLast().ownBytes += bytes;
        unsentOwnBytes += bytes;
    }

    /** Adds an item. A frame that is full leaves at once, the last one with {@link #flush}. */
    public void add(I item, int bytes) {
        Batch<I> last = unsent.peekLast();
        if (last == null || last.bytes + bytes > frameBytes) {
            sendBatches();
            last = new Batch<>();
            unsent.add(last);
        }
        last.items.add(item);
        last.bytes += bytes;
    }

    /** Sends the items that the window admits, and any probe or answer that is due. */
    public void flush() {
        sendBatches();
        if (probes || owesAnswer) {
            send(0, List.of());
        }
    }

    private void sendBatches() {
        while (other != 0 && !unsent.isEmpty() && unacknowledged.size() < WINDOW) {
            Batch<I> batch = unsent.remove();
            unsentOwnBytes -= batch.ownBytes;
            batch.number = ++numbered;
            unacknowledged.add(batch);
            batch.serial = send(batch.number, batch.items);
        }
    }

    private long send(long number, List<I> items) {
        Kind kind = probes ? Kind.PROBE : Kind.PLAIN;
        serial++;
        asked = probes || number != 0 ? serial : asked;
        probes = false;
        owesAnswer = false;
        told = received;
        network.accept(new Frame<>(id, other, serial, seen, number, received, kind, items));
        return serial;
    }

    /** Sends the last frame. */
    void close() {
        sendBatches();
        if (other != 0) {
            network.accept(new Frame<>(id, other, ++serial, seen, 0, received, Kind.LAST, List.of()));
        }
    }

    /** Returns whether a frame shows that the other region has forgotten this link. */
    public boolean isForgotten(Frame<I> frame) {
        return other != 0 && frame.from() > other;
    }

    /** Returns whether a frame is the last one of the other end. */
    boolean isEnded(Frame<I> frame) {
        return frame.kind() == Kind.LAST && frame.from() == other && frame.to() == id;
    }

    /** Returns the items of a frame, unless they are repeated, early, or meant for a former end. */
    public List<I> receive(Frame<I> frame) {
        if (frame.from() < other) {
            return List.of();
        }
        if (frame.to() != id && frame.to() != 0) {
            owesAnswer = frame.kind() != Kind.LAST;
            return List.of();
        }
        other = frame.from();
        unheardTicks = 0;
        seen = Math.max(seen, frame.serial());
        owesAnswer |= frame.kind() == Kind.PROBE;
        if (frame.to() == 0) {
            return List.of();
        }
        boolean isNext = frame.number() == received + 1;
        received += isNext ? 1 : 0;
        owesAnswer |= received - told >= WINDOW / 4;
        answered(frame);
        return isNext ? frame.items() : List.of();
    }

    private void answered(Frame<I> frame) {
        while (!unacknowledged.isEmpty() && unacknowledged.element().number <= frame.acknowledged()) {
            unacknowledged.remove();
        }
        if (frame.echo() <= echoed) {
            return;
        }
        echoed = frame.echo();
        silentTicks = 0;
        idleTicks = 0;
        if (!unacknowledged.isEmpty() && unacknowledged.element().serial <= echoed && frame.kind() != Kind.LAST) {
            for (Batch<I> lost : unacknowledged) {
                lost.serial = send(lost.number, lost.items);
            }
        }
    }

    /** Returns whether an answer is due, or frames that are full wait for no more than a flush. */
    boolean isPressing() {
        return owesAnswer || unsent.size() > 1;
    }

    /** Asks the other end for an answer, with the next flush. */
    public void probe() {
        probes = true;
    }

    /** Does the same unless a question is open. Returns whether it has. */
    boolean probeOnce() {
        boolean isNew = !probes && asked <= Math.max(echoed, doubted);
        probes |= isNew;
        return isNew;
    }

    /** Earlier answers no longer count: the other end must echo a later frame. */
    void doubt() {
        doubted = serial;
    }

    /** Counts the silence, and asks again for what is not acknowledged. Needs a flush. */
    public void tick() {
        silentTicks += asked > echoed ? 1 : 0;
        idleTicks++;
        unheardTicks++;
        probes |= !unsent.isEmpty() || !unacknowledged.isEmpty();
        owesAnswer |= received > told;
    }

    /** Returns whether both directions have worked a moment ago. */
    boolean isAnswering() {
        return echoed > doubted && silentTicks < SILENT_TICKS && idleTicks < IDLE_TICKS;
    }

    /** Returns whether it takes a message. Answers to the other end leave a share for those. */
    boolean hasRoom() {
        return unacknowledged.size() + unsent.size() <= WINDOW || unsentOwnBytes < frameBytes;
    }

    /**
     * Returns whether so many frames wait that the other end should get no more answers for now.
     */
    boolean isCongested() {
        return unsent.size() > CONGESTED;
    }

    /** Returns whether it takes no more replies. */
    boolean isFull() {
        return unsent.size() > FULL;
    }

    /** Returns whether an echo has come since the last tick. */
    boolean hasJustAnswered() {
        return echoed > 0 && idleTicks == 0;
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** Returns for how many ticks a question has been unanswered. */
    int silentTicks() {
        return silentTicks;
    }

    boolean hasAnswered() {
        return echoed > 0;
    }

    /** Returns how many ticks ago the last frame came. */
    int unheardTicks() {
        return unheardTicks;
    }

    /** Returns the items that are not acknowledged, in order. */
    List<I> outstanding() {
        List<I> items = new ArrayList<>();
        unacknowledged.forEach(batch -> items.addAll(batch.items));
        unsent.forEach(batch -> items.addAll(batch.items));
        return items;
    }
}
