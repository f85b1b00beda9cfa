package io.murmuration.benchmarks.store;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/**
 * A client of HTTP/1.1 on one connection. It takes little from the processors that it shares with
 * the servers, and no thread while a request waits. Not thread-safe.
 */
final class HttpConnection implements AutoCloseable {

    private static final int PATIENCE_MILLIS = 120_000;

    private final Socket socket;
    private final InputStream in;
    private final StringBuilder line = new StringBuilder();
    private String asked = "";
    private byte[] body = new byte[0];
    private int size;

    HttpConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(PATIENCE_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Sends a request such as {@code GET /path}, with a body in ASCII. */
    void send(String request, String content) throws IOException {
        asked = request;
        String all = request + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + content.length() + "\r\n\r\n";
        socket.getOutputStream().write((all + content).getBytes(StandardCharsets.US_ASCII));
    }

    /** Sends a request, and does what {@link #receive} does. */
    long ask(String request, String content) throws IOException {
        send(request, content);
        return receive();
    }

    /** Returns whether an answer has begun to arrive. */
    boolean isAnswered() throws IOException {
        return in.available() > 0;
    }

    /**
     * Reads a whole answer, and returns its {@code X-Consul-Index}; 0 if it has none.
     *
     * @throws IOException also if its status is not 200
     */
    long receive() throws IOException {
        String status = line();
        long index = 0;
        int length = -1;
        for (String header = line(); !header.isEmpty(); header = line()) {
            int colon = header.indexOf(':');
            String value = header.substring(colon + 1).strip();
            switch (header.substring(0, colon).toLowerCase(Locale.ROOT)) {
                case "content-length" -> length = Integer.parseInt(value);
                case "x-consul-index" -> index = Long.parseLong(value);
                default -> {}
            }
        }
        size = 0;
        if (length >= 0) {
            read(length);
        } else {
            readChunks();
        }
        if (!status.startsWith("HTTP/1.1 200")) {
            throw new IOException(asked + ": " + status + ": " + text());
        }
        return index;
    }

    /** Returns the body of the last answer. */
    String text() {
        return new String(body, 0, size, StandardCharsets.UTF_8);
    }

    private void readChunks() throws IOException {
        int length;
        do {
            length = Integer.parseInt(line(), 16);
            read(length);
            line();
        } while (length > 0);
    }

    private void read(int length) throws IOException {
        if (size + length > body.length) {
            body = Arrays.copyOf(body, 2 * (size + length));
        }
        if (in.readNBytes(body, size, length) < length) {
            throw new EOFException(asked + ": the answer is cut off");
        }
        size += length;
    }

    private String line() throws IOException {
        line.setLength(0);
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException(asked + ": the server has closed the connection");
            } else if (next != '\r') {
                line.append((char) next);
            }
        }
        return line.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
