package io.murmuration.membership.wire;

import io.murmuration.membership.swim.MemberRecord;
import io.murmuration.membership.swim.Rumour;
import io.murmuration.membership.swim.SwimMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the messages of version 1. A version with other bytes is a subclass, which
 * {@link PacketCodec} lists.
 */
class MessageCodec {

    // The types of messages. They are never changed or reused.
    static final int PING = 1;
    static final int ACK = 2;
    static final int PING_REQ = 3;
    static final int INDIRECT_ACK = 4;
    static final int NACK = 5;
    static final int ACCUSE = 6;
    static final int HEARD = 7;
    static final int GOSSIP = 8;
    static final int JOIN = 9;
    static final int COOKIE = 10;
    static final int WELCOME = 11;
    static final int REFUSE = 12;
    static final int SYNC_OFFER = 13;
    static final int SYNC_PAGE = 14;
    static final int SYNC_ACK = 15;
    static final int LEAVE = 16;
    static final int LEAVE_ACK = 17;
    static final int DATA = 18;
    static final int PORT_REFUSES = 19;

    private static final int BUCKETS = 64;
    private static final int MAX_DETAIL_BYTES = 255;

    private final ValueCodec values;
    private final RumourCodec rumours;

    MessageCodec(ValueCodec values) {
        this.values = values;
        this.rumours = new RumourCodec(values);
    }

    /** Writes the type, the length of the body, and the body. */
    void write(SwimMessage message, PacketWriter out) {
        if (message instanceof SwimMessage.Ping ping) {
            writePing(ping, out);
        } else if (message instanceof SwimMessage.Ack ack) {
            writeAck(ack, out);
        } else if (message instanceof SwimMessage.Gossip gossip) {
            int start = begin(GOSSIP, out);
            RumourCodec.write(gossip.news(), out);
            out.end(start);
        } else if (message instanceof SwimMessage.Data data) {
            int start = begin(DATA, out);
            out.u1(data.channel());
            out.bytes(data.body());
            out.end(start);
        } else if (!writeSuspicion(message, out) && !writeJoinOrLeave(message, out)) {
            writeSync(message, out);
        }
    }

    /** Reads a message up to the end of the bytes. Returns null if its type is unknown. */
    @Nullable
    SwimMessage read(int type, PacketReader in) {
        int outer = in.open();
        SwimMessage message = switch (type) {
            case PING -> readPing(in);
            case ACK ->
                new SwimMessage.Ack(in.varint(), (short) in.u2(), in.fixed8(), in.fixed4(), rumours.readAll(in));
            case PING_REQ -> new SwimMessage.PingReq(in.varint(), values.readNodeId(in), in.smallCount());
            case INDIRECT_ACK ->
                new SwimMessage.IndirectAck(in.varint(), values.readNodeId(in), in.count(PacketReader.MAX_COUNT));
            case NACK -> new SwimMessage.Nack(in.varint(), values.readNodeId(in), in.span() - 1);
            case ACCUSE ->
                new SwimMessage.Accuse(values.readNodeId(in), in.count(PacketReader.MAX_COUNT), in.span(), in.flag());
            case HEARD -> new SwimMessage.Heard(values.readNodeId(in), in.count(PacketReader.MAX_COUNT), in.span());
            case GOSSIP -> new SwimMessage.Gossip(rumours.readAll(in));
            case JOIN -> readJoin(in);
            case COOKIE -> new SwimMessage.Cookie(in.fixed8(), readRequest(in));
            case WELCOME -> new SwimMessage.Welcome(rumours.readRecord(in), in.fixed8(), readRequest(in));
            case REFUSE -> readRefuse(in);
            case SYNC_OFFER -> new SwimMessage.SyncOffer(in.varint(), readBuckets(in));
            case SYNC_PAGE ->
                new SwimMessage.SyncPage(
                        in.varint(), in.smallCount(), in.flag(), in.flag(), in.fixed8(), rumours.readAll(in));
            case SYNC_ACK -> new SwimMessage.SyncAck(in.varint(), in.smallCount(), in.flag());
            case LEAVE -> new SwimMessage.Leave(in.varint(), rumours.readRecord(in));
            case LEAVE_ACK -> new SwimMessage.LeaveAck(in.varint());
            case DATA -> readData(in);
            case PORT_REFUSES -> new SwimMessage.PortRefuses(values.readNodeId(in), in.count(PacketReader.MAX_COUNT));
            default -> null;
        };
        in.close(outer);
        return message;
    }

    private static SwimMessage readData(PacketReader in) {
        int channel = in.u1();
        int length = in.smallCount();
        int at = in.take(length);
        return new SwimMessage.Data(channel, ByteBuffer.wrap(Arrays.copyOfRange(in.bytes(), at, at + length)));
    }

    private static int begin(int type, PacketWriter out) {
        out.u1(type);
        return out.begin();
    }

    private static void writePing(SwimMessage.Ping ping, PacketWriter out) {
        int start = begin(PING, out);
        out.varint(ping.seq());
        out.flag(ping.routine());
        out.fixed8(ping.digest());
        out.fixed4(ping.pauses());
        RumourCodec.write(ping.news(), out);
        pad(PacketCodec.MIN_PING_BYTES, out);
        out.end(start);
    }

    private SwimMessage readPing(PacketReader in) {
        PacketReader.check(in.total() >= PacketCodec.MIN_PING_BYTES, "ping is smaller than its answer");
        long seq = in.varint();
        boolean routine = in.flag();
        long digest = in.fixed8();
        int pauses = in.fixed4();
        List<Rumour> news = rumours.readAll(in);
        in.take(in.u1());
        return new SwimMessage.Ping(seq, routine, digest, pauses, news);
    }

    private static void writeAck(SwimMessage.Ack ack, PacketWriter out) {
        int start = begin(ACK, out);
        PacketWriter.check(ack.shiftMillis() == (short) ack.shiftMillis(), "shift", ack.shiftMillis());
        out.varint(ack.seq());
        out.u2(ack.shiftMillis());
        out.fixed8(ack.digest());
        out.fixed4(ack.pauses());
        RumourCodec.write(ack.news(), out);
        out.end(start);
    }

    private static boolean writeSuspicion(SwimMessage message, PacketWriter out) {
        int start;
        switch (message) {
            case SwimMessage.PingReq request -> {
                start = begin(PING_REQ, out);
                out.varint(request.seq());
                ValueCodec.write(request.target(), out);
                out.count(request.budgetMillis(), "budget");
            }
            case SwimMessage.IndirectAck ack -> {
                start = begin(INDIRECT_ACK, out);
                out.varint(ack.seq());
                ValueCodec.write(ack.target(), out);
                out.count(ack.incarnation(), "incarnation");
            }
            case SwimMessage.Nack nack -> {
                start = begin(NACK, out);
                out.varint(nack.seq());
                ValueCodec.write(nack.target(), out);
                out.count(nack.heardAgoMillis() + 1, "time since a member was heard");
            }
            case SwimMessage.Accuse accuse -> {
                start = begin(ACCUSE, out);
                ValueCodec.write(accuse.subject(), out);
                out.count(accuse.incarnation(), "incarnation");
                out.count(accuse.silenceMillis(), "silence");
                out.flag(accuse.lethal());
            }
            case SwimMessage.Heard heard -> {
                start = begin(HEARD, out);
                ValueCodec.write(heard.subject(), out);
                out.count(heard.incarnation(), "incarnation");
                out.count(heard.agoMillis(), "time since a member was heard");
            }
            case SwimMessage.PortRefuses vote -> {
                start = begin(PORT_REFUSES, out);
                ValueCodec.write(vote.subject(), out);
                out.count(vote.incarnation(), "incarnation");
            }
            default -> {
                return false;
            }
        }
        out.end(start);
        return true;
    }

    private static boolean writeJoinOrLeave(SwimMessage message, PacketWriter out) {
        int start;
        switch (message) {
            case SwimMessage.Join join -> {
                start = begin(JOIN, out);
                RumourCodec.writeRecord(join.self(), out);
                out.fixed8(join.cookie());
                out.fixed8(join.digest());
                pad(PacketCodec.MIN_JOIN_BYTES, out);
                writeRequest(join.request(), out);
            }
            case SwimMessage.Cookie cookie -> {
                start = begin(COOKIE, out);
                out.fixed8(cookie.cookie());
                writeRequest(cookie.request(), out);
            }
            case SwimMessage.Welcome welcome -> {
                start = begin(WELCOME, out);
                RumourCodec.writeRecord(welcome.self(), out);
                out.fixed8(welcome.digest());
                writeRequest(welcome.request(), out);
            }
            case SwimMessage.Refuse refuse -> {
                start = begin(REFUSE, out);
                out.u1(refuse.reason().number());
                out.fixed8(refuse.uid());
                out.text(refuse.detail(), MAX_DETAIL_BYTES, "detail of a refusal");
                writeRequest(refuse.request(), out);
            }
            case SwimMessage.Leave leave -> {
                start = begin(LEAVE, out);
                out.varint(leave.seq());
                RumourCodec.writeRecord(leave.self(), out);
            }
            case SwimMessage.LeaveAck ack -> {
                start = begin(LEAVE_ACK, out);
                out.varint(ack.seq());
            }
            default -> {
                return false;
            }
        }
        out.end(start);
        return true;
    }

    private SwimMessage readJoin(PacketReader in) {
        PacketReader.check(in.total() >= PacketCodec.MIN_JOIN_BYTES, "join is smaller than its answer");
        MemberRecord self = rumours.readRecord(in);
        long cookie = in.fixed8();
        long digest = in.fixed8();
        in.take(in.u1());
        return new SwimMessage.Join(self, cookie, digest, readRequest(in));
    }

    /**
     * Writes the number of a request to join at the end of the message, where nodes of the first
     * release skip it.
     */
    private static void writeRequest(long request, PacketWriter out) {
        if (request != 0) {
            out.fixed8(request);
        }
    }

    private static long readRequest(PacketReader in) {
        return in.remaining() >= Long.BYTES ? in.fixed8() : 0;
    }

    private SwimMessage readRefuse(PacketReader in) {
        return new SwimMessage.Refuse(
                WireNumbers.reason(in.u1()), in.fixed8(), values.readText(in, MAX_DETAIL_BYTES), readRequest(in));
    }

    private static void writeSync(SwimMessage message, PacketWriter out) {
        int start;
        switch (message) {
            case SwimMessage.SyncOffer offer -> {
                PacketWriter.check(
                        offer.buckets().size() == BUCKETS,
                        "number of buckets",
                        offer.buckets().size());
                start = begin(SYNC_OFFER, out);
                out.varint(offer.session());
                for (long bucket : offer.buckets()) {
                    out.fixed8(bucket);
                }
            }
            case SwimMessage.SyncPage page -> {
                start = begin(SYNC_PAGE, out);
                out.varint(page.session());
                out.count(page.page(), "page");
                out.flag(page.last());
                out.flag(page.answer());
                out.fixed8(page.mask());
                RumourCodec.write(page.items(), out);
            }
            case SwimMessage.SyncAck ack -> {
                start = begin(SYNC_ACK, out);
                out.varint(ack.session());
                out.count(ack.page(), "page");
                out.flag(ack.answer());
            }
            default -> throw new IllegalStateException("no encoding for " + message);
        }
        out.end(start);
    }

    private static List<Long> readBuckets(PacketReader in) {
        PacketReader.check(in.remaining() >= BUCKETS * Long.BYTES, "packet is truncated");
        List<Long> buckets = new ArrayList<>(BUCKETS);
        for (int i = 0; i < BUCKETS; i++) {
            buckets.add(in.fixed8());
        }
        return Collections.unmodifiableList(buckets);
    }

    /**
     * Adds padding to a request, so that no answer is larger. Otherwise an attacker could use a
     * node to multiply its traffic.
     */
    private static void pad(int minBytes, PacketWriter out) {
        int missing = Math.max(0, minBytes - out.size() - 1);
        out.u1(missing);
        out.zeros(missing);
    }
}
