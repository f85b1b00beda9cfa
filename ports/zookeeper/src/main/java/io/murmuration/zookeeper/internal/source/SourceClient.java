package io.murmuration.zookeeper.internal.source;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.zookeeper.internal.server.ByteQueue;
import io.murmuration.zookeeper.internal.server.JuteReader;
import io.murmuration.zookeeper.internal.server.JuteWriter;
import io.murmuration.zookeeper.internal.server.Types;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** One session at one server of ZooKeeper. It blocks, and does not survive its connection. */
public final class SourceClient implements AutoCloseable {

    private static final int CONNECT_MILLIS = 5_000;

    /** The longest time-out that a ZooKeeper grants by default. */
    private static final int SESSION_MILLIS = 40_000;

    private static final int AUTH_XID = -4;
    private static final int MAX_GREETING_BYTES = 256;

    /** Enough for the names of a million children. */
    private static final int MAX_ANSWER_BYTES = 64 << 20;

    /**
     * Of the requests under way. They fit the buffers of the socket, so that sending never waits
     * for a server that waits until its answers are read.
     */
    private static final int WINDOW_BYTES = 32 << 10;

    /** An answer. One with an error has no body. */
    public record Answer(long zxid, int error, JuteReader body) {}

    private final Socket socket;
    private final DataInputStream in;
    private final ByteQueue unsent = new ByteQueue(grown -> {});
    private final JuteWriter out = new JuteWriter(unsent);
    private int lastSent;
    private int lastAnswered;

    private SourceClient(Socket socket) throws IOException {
        this.socket = socket;
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
    }

    /**
     * Opens a session at the first server that grants one.
     *
     * @param servers may be unresolved
     * @param digests each a user's name, a colon and a password
     * @throws IOException with the reason for each server
     */
    public static SourceClient open(List<InetSocketAddress> servers, List<String> digests) throws IOException {
        List<String> failures = new ArrayList<>();
        for (InetSocketAddress server : servers) {
            Socket socket = new Socket();
            try {
                socket.connect(new InetSocketAddress(server.getHostString(), server.getPort()), CONNECT_MILLIS);
                SourceClient client = new SourceClient(socket);
                client.greet(digests);
                return client;
            } catch (IOException | ZnodeError.Thrown e) {
                socket.close();
                String why = e instanceof UnknownHostException ? "the host is unknown" : e.getMessage();
                failures.add(server.getHostString() + ":" + server.getPort() + ": " + why);
            }
        }
        throw new IOException(String.join("; ", failures));
    }

    private void greet(List<String> digests) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(SESSION_MILLIS);
        out.begin()
                .i4(0)
                .i8(0)
                .i4(SESSION_MILLIS)
                .i8(0)
                .buffer(Bytes.wrap(new byte[16]))
                .flag(false)
                .end();
        flush();
        JuteReader greeting = receive(MAX_GREETING_BYTES);
        greeting.i4();
        if (greeting.i4() <= 0) {
            throw new IOException("the server grants no session");
        }
        for (String digest : digests) {
            out.begin()
                    .i4(AUTH_XID)
                    .i4(Types.AUTH)
                    .i4(0)
                    .text("digest")
                    .text(digest)
                    .end();
            flush();
            if (answer(AUTH_XID).error() != 0) {
                throw new IOException("the server takes no digest passwords, or not so many");
            }
        }
    }

    /** Sends a request, and waits for its answer. */
    public Answer ask(int type, Consumer<JuteWriter> body) throws IOException {
        queue(type, body);
        flush();
        return answer(++lastAnswered);
    }

    /** Waits until the server has all that its leader has, and returns its zxid. */
    long sync() throws IOException {
        Answer answer = ask(Types.SYNC, request -> request.text("/"));
        if (answer.error() != 0) {
            throw new IOException("the server has answered sync with the error " + answer.error());
        }
        return answer.zxid();
    }

    /** Reads each of these znodes, without a watch and with many requests under way. */
    void readAll(int type, List<String> paths, BiConsumer<Integer, Answer> reader) throws IOException {
        ArrayDeque<Integer> sizes = new ArrayDeque<>();
        int window = 0;
        for (int answered = 0; answered < paths.size(); answered++) {
            boolean refills = window < WINDOW_BYTES / 2;
            while (refills && window < WINDOW_BYTES && answered + sizes.size() < paths.size()) {
                String path = paths.get(answered + sizes.size());
                int before = unsent.size();
                queue(
                        type,
                        type == Types.GET_ACL
                                ? body -> body.text(path)
                                : body -> body.text(path).flag(false));
                sizes.add(unsent.size() - before);
                window += sizes.getLast();
            }
            flush();
            window -= sizes.remove();
            reader.accept(answered, answer(++lastAnswered));
        }
    }

    private void queue(int type, Consumer<JuteWriter> body) {
        body.accept(out.begin().i4(++lastSent).i4(type));
        out.end();
    }

    private void flush() throws IOException {
        if (unsent.size() > 0) {
            byte[] bytes = new byte[unsent.size()];
            unsent.peek().get(bytes);
            unsent.skip(bytes.length);
            socket.getOutputStream().write(bytes);
        }
    }

    private Answer answer(int xid) throws IOException {
        JuteReader message = receive(MAX_ANSWER_BYTES);
        if (message.i4() != xid) {
            throw new IOException("the server has answered out of order");
        }
        return new Answer(message.i8(), message.i4(), message);
    }

    private JuteReader receive(int maxBytes) throws IOException {
        try {
            int length = in.readInt();
            if (length < 0 || length > maxBytes) {
                throw new IOException(
                        maxBytes == MAX_GREETING_BYTES
                                ? "the server does not speak ZooKeeper's protocol without TLS"
                                : "the server has sent an answer of more than 64 MiB");
            }
            byte[] bytes = new byte[length];
            in.readFully(bytes);
            return new JuteReader(ByteBuffer.wrap(bytes));
        } catch (EOFException e) {
            throw new IOException("the server has closed the connection", e);
        }
    }

    /** Ends the session. */
    @Override
    public void close() {
        try (socket) {
            if (lastAnswered == lastSent) {
                socket.setSoTimeout(CONNECT_MILLIS);
                ask(Types.CLOSE_SESSION, body -> {});
            }
        } catch (IOException e) {
            // The session expires by itself.
        }
    }
}
