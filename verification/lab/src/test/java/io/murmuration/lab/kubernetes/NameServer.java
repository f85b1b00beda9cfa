package io.murmuration.lab.kubernetes;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;

/** A name server over UDP whose records a test changes. */
public final class NameServer implements AutoCloseable {

    private static final int TTL_SECONDS = 5;

    private final DatagramSocket socket;
    private final Map<String, List<Record>> records = new ConcurrentHashMap<>();
    private volatile boolean silent;

    /** The names that were asked for, in lower case and without the last dot. */
    public final List<String> asked = new CopyOnWriteArrayList<>();

    public NameServer(InetSocketAddress address) throws IOException {
        socket = new DatagramSocket(address);
        Thread thread = new Thread(this::serve, "name-server");
        thread.setDaemon(true);
        thread.start();
    }

    public int port() {
        return socket.getLocalPort();
    }

    /** Sets whether questions get no answer. */
    public void silent(boolean wanted) {
        silent = wanted;
    }

    public void set(String name, List<Record> all) {
        records.put(name, all);
    }

    public void remove(String name) {
        records.remove(name);
    }

    public static Record address(String name, String ip) {
        try {
            return new ARecord(name(name), DClass.IN, TTL_SECONDS, InetAddress.getByName(ip));
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    public static Record service(String name, int priority, int port, String target) {
        return new SRVRecord(name(name), DClass.IN, TTL_SECONDS, priority, 1, port, name(target));
    }

    private static Name name(String text) {
        try {
            return Name.fromString(text + ".");
        } catch (TextParseException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private void serve() {
        byte[] buffer = new byte[4_096];
        while (!socket.isClosed()) {
            DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
            try {
                socket.receive(packet);
                byte[] question = new byte[packet.getLength()];
                System.arraycopy(buffer, 0, question, 0, question.length);
                Message message = new Message(question);
                asked.add(key(message));
                if (!silent) {
                    byte[] answer = answer(message).toWire();
                    socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
                }
            } catch (SocketException e) {
                return;
            } catch (IOException e) {
                // A malformed question gets no answer.
            }
        }
    }

    private static String key(Message message) {
        return message.getQuestion().getName().toString(true).toLowerCase(Locale.ROOT);
    }

    private Message answer(Message question) {
        Message answer = new Message(question.getHeader().getID());
        answer.getHeader().setFlag(Flags.QR);
        answer.getHeader().setFlag(Flags.AA);
        answer.getHeader().setFlag(Flags.RA);
        answer.addRecord(question.getQuestion(), Section.QUESTION);
        List<Record> known = records.get(key(question));
        if (known == null) {
            answer.getHeader().setRcode(Rcode.NXDOMAIN);
            return answer;
        }
        for (Record record : known) {
            if (record.getType() == question.getQuestion().getType()) {
                answer.addRecord(record, Section.ANSWER);
            }
        }
        return answer;
    }

    @Override
    public void close() {
        socket.close();
    }
}
