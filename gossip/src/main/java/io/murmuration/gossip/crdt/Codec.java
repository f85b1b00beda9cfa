package io.murmuration.gossip.crdt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.gossip.crdt.Message.Abridged;
import io.murmuration.gossip.crdt.Message.Absent;
import io.murmuration.gossip.crdt.Message.Compare;
import io.murmuration.gossip.crdt.Message.Delta;
import io.murmuration.gossip.crdt.Message.Page;
import io.murmuration.gossip.crdt.Message.PageAck;
import io.murmuration.gossip.crdt.Message.Push;
import io.murmuration.gossip.crdt.Message.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Writes or reads one message. Bytes after its end are skipped. A writer that is the same as the
 * one before it takes one byte.
 */
final class Codec {

    /** The limit for the number of writers that a context lists. */
    static final int MAX_KEEP = 65_536;

    private static final int COMPARE = 1;
    private static final int PUSH = 2;
    private static final int REQUEST = 3;
    private static final int DELTA = 4;
    private static final int PAGE = 5;
    private static final int PAGE_ACK = 6;
    private static final int ABSENT = 7;
    private static final int ABRIDGED = 8;

    /** The limit for births and the numbers of writes, far from an overflow. */
    private static final long MAX_NUMBER = 1L << 62;

    private ByteBuffer bytes;
    private Writer previous = Writer.NONE;

    private Codec(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    static ByteBuffer encode(Message message) {
        Codec codec = new Codec(ByteBuffer.allocate(128));
        codec.put(message);
        return codec.bytes.flip();
    }

    /** Throws {@link IllegalArgumentException} or {@link java.nio.BufferUnderflowException}. */
    static Message decode(ByteBuffer bytes) {
        return new Codec(bytes).message();
    }

    private void put(Message message) {
        if (message instanceof Compare compare) {
            putNumber(COMPARE)
                    .put(compare.digest())
                    .putNumber(compare.asks() ? 1 : 0)
                    .put(compare.standing());
        } else if (message instanceof Absent absent) {
            putNumber(ABSENT).putNumber(absent.members());
        } else if (message instanceof Push push) {
            putNumber(PUSH).put(push.writer()).putNumber(push.from()).putNumber(push.to());
            put(push.entries()).putNumber(push.removed().size());
            push.removed().forEach(this::put);
        } else if (message instanceof Request request) {
            putNumber(REQUEST).put(request.context());
        } else if (message instanceof Delta delta) {
            putNumber(DELTA).put(delta.context()).put(delta.digest());
            putNumber(delta.alive().size());
            delta.alive().forEach((first, last) -> put(first).putNumber(last - first.number()));
            put(delta.entries()).putNumber(delta.totals().size());
            delta.totals().forEach((name, total) -> put(name).putLong(total));
            putNumber(delta.asks() ? 1 : 0).put(delta.standing());
        } else if (message instanceof Abridged abridged) {
            putNumber(ABRIDGED).put(abridged.after()).put(abridged.upTo());
            putLong(abridged.hash()).put(abridged.rest());
        } else if (message instanceof Page page) {
            putNumber(PAGE).putLong(page.transfer()).putNumber(page.index()).putNumber(page.count());
            put(page.bytes().duplicate());
        } else if (message instanceof PageAck ack) {
            putNumber(PAGE_ACK).putLong(ack.transfer()).putNumber(ack.next());
        }
    }

    private Message message() {
        int type = (int) number(Byte.MAX_VALUE);
        return switch (type) {
            case COMPARE -> new Compare(digest(), number(1) == 1, standing());
            case ABSENT -> new Absent((int) number(Integer.MAX_VALUE));
            case PUSH -> push();
            case REQUEST -> new Request(context());
            case DELTA -> delta();
            case ABRIDGED -> abridged();
            case PAGE -> page();
            case PAGE_ACK -> new PageAck(bytes.getLong(), (int) number(Transfers.MAX_PAGES));
            default -> throw new IllegalArgumentException("unknown type of message: " + type);
        };
    }

    private Abridged abridged() {
        Writer after = writer();
        Writer upTo = writer();
        require(after.compareTo(upTo) < 0, "a range of writers is empty");
        long hash = bytes.getLong();
        long type = number(Byte.MAX_VALUE);
        require(type == REQUEST || type == DELTA, "an abridged message has no context");
        return new Abridged(after, upTo, hash, type == REQUEST ? new Request(context()) : delta());
    }

    private Push push() {
        Writer writer = writer();
        long from = number(MAX_NUMBER);
        long to = number(MAX_NUMBER);
        require(from <= to, "a push ends before it begins");
        List<Entry> entries = entries();
        for (Entry entry : entries) {
            Dot dot = entry.dot();
            require(dot.writer().equals(writer) && from < dot.number() && dot.number() <= to, "an entry is foreign");
        }
        List<Dot> removed = new ArrayList<>();
        for (int i = count(); i > 0; i--) {
            removed.add(dot());
        }
        return new Push(writer, from, to, entries, removed);
    }

    private Delta delta() {
        Context context = context();
        Digest digest = digest();
        NavigableMap<Dot, Long> alive = new TreeMap<>();
        for (int i = count(); i > 0; i--) {
            Dot first = dot();
            alive.put(first, first.number() + number(MAX_NUMBER - first.number()));
        }
        List<Entry> entries = entries();
        require(entries.stream().map(Entry::dot).allMatch(context::covers), "an entry is outside of the context");
        NavigableMap<Name, Long> totals = new TreeMap<>();
        for (int i = count(); i > 0; i--) {
            totals.put(name(), bytes.getLong());
        }
        return new Delta(context, digest, alive, entries, totals, number(1) == 1, standing());
    }

    /** Milestone 3 ends its messages before this. */
    private void put(Standing standing) {
        if (standing.isKnown()) {
            int flags = (standing.hasCopy() ? 1 : 0) | (standing.leaves() ? 2 : 0) | (standing.expands() ? 4 : 0);
            putNumber(standing.members()).putNumber(flags).putNumber(standing.apart());
        }
    }

    private Standing standing() {
        int members = bytes.hasRemaining() ? (int) number(Integer.MAX_VALUE) : 0;
        long flags = members > 0 ? number(Long.MAX_VALUE) : 0;
        int apart = members > 0 ? (int) number(Integer.MAX_VALUE) : 0;
        return new Standing((flags & 1) != 0, (flags & 2) != 0, (flags & 4) != 0, members, apart);
    }

    private Page page() {
        long transfer = bytes.getLong();
        int index = (int) number(Transfers.MAX_PAGES);
        int count = (int) number(Transfers.MAX_PAGES);
        require(index < count, "a page is after the last one");
        return new Page(transfer, index, count, ByteBuffer.wrap(array(Transfers.PAGE_BYTES)));
    }

    private Codec put(Digest digest) {
        putLong(digest.hash()).putNumber(digest.floor()).putNumber(digest.writes());
        return putNumber(digest.keep()).putNumber(digest.earliestBirth());
    }

    private Digest digest() {
        return new Digest(
                bytes.getLong(),
                number(MAX_NUMBER),
                number(Long.MAX_VALUE),
                (int) number(MAX_KEEP),
                number(MAX_NUMBER));
    }

    private Codec put(Context context) {
        put(context.floor())
                .putLong(context.totalsHash())
                .putNumber(context.seen().size());
        context.seen().forEach((writer, last) -> put(writer).putNumber(last));
        return this;
    }

    private Context context() {
        Context context = new Context(writer(), bytes.getLong(), new TreeMap<>());
        for (int i = count(); i > 0; i--) {
            context.seen().put(writer(), number(MAX_NUMBER));
        }
        return context;
    }

    private Codec put(List<Entry> entries) {
        putNumber(entries.size());
        for (Entry entry : entries) {
            put(entry.dot()).put(entry.name()).put(entry.key()).put(entry.value());
            putLong(entry.number());
        }
        return this;
    }

    private List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        Name shared = null;
        for (int i = count(); i > 0; i--) {
            Dot dot = dot();
            Name name = name();
            shared = shared != null && shared.equals(name) ? shared : name;
            String key = text(Replication.MAX_KEY_BYTES);
            entries.add(new Entry(dot, shared, key, text(Replication.MAX_VALUE_BYTES), bytes.getLong()));
        }
        return entries;
    }

    private Codec put(Name name) {
        return putNumber(name.type().number).put(name.text());
    }

    private Name name() {
        long number = number(Byte.MAX_VALUE);
        for (Name.Type type : Name.Type.values()) {
            if (type.number == number) {
                return new Name(type, text(Name.MAX_BYTES));
            }
        }
        throw new IllegalArgumentException("unknown type of shared state: " + number);
    }

    private Codec put(Dot dot) {
        return put(dot.writer()).putNumber(dot.number());
    }

    private Dot dot() {
        Dot dot = new Dot(writer(), number(MAX_NUMBER));
        require(dot.number() > 0, "a write has the number 0");
        return dot;
    }

    private Codec put(Writer writer) {
        boolean same = writer.equals(previous);
        previous = writer;
        return same ? putNumber(0) : putNumber(writer.born() + 1).putLong(writer.nonce());
    }

    private Writer writer() {
        long born = number(MAX_NUMBER) - 1;
        if (born >= 0) {
            previous = new Writer(born, bytes.getLong());
        }
        return previous;
    }

    private Codec put(String text) {
        return put(ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    private String text(int maxBytes) {
        byte[] text = array(maxBytes);
        return text.length == 0 ? "" : new String(text, UTF_8);
    }

    private Codec put(ByteBuffer array) {
        putNumber(array.remaining()).room(array.remaining()).put(array);
        return this;
    }

    private byte[] array(int maxBytes) {
        byte[] array = new byte[(int) number(Math.min(maxBytes, bytes.remaining()))];
        bytes.get(array);
        return array;
    }

    private Codec putLong(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    /** Writes seven bits a byte, lowest first. */
    private Codec putNumber(long number) {
        long rest = number;
        for (; rest >= 0x80; rest >>>= 7) {
            room(1).put((byte) (rest | 0x80));
        }
        room(1).put((byte) rest);
        return this;
    }

    private long number(long max) {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            byte next = bytes.get();
            number |= (next & 0x7fL) << shift;
            if (next >= 0) {
                require(number <= max, "a number is above its limit");
                return number;
            }
        }
        throw new IllegalArgumentException("a number has no end");
    }

    private int count() {
        return (int) number(bytes.remaining());
    }

    private ByteBuffer room(int needed) {
        if (bytes.remaining() < needed) {
            bytes = ByteBuffer.allocate(bytes.capacity() / 2 * 3 + needed).put(bytes.flip());
        }
        return bytes;
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
