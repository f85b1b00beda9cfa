package io.murmuration.services.internal.dns;

import io.murmuration.security.internal.Daemons;
import io.murmuration.security.internal.OpenFiles;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens for DNS queries over UDP and TCP, and answers them from a copy of the catalogue. It has
 * one thread for UDP, and one for each of a few TCP connections. These are closed after some
 * seconds without a query, or if others need them and the client does not take its answers.
 */
public final class DnsServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DnsServer.class);
    private static final int CONNECTIONS = 128;
    private static final int IDLE_MILLIS = 5_000;
    private static final int QUERY_BYTES = 4_096;
    private static final int ATTEMPTS = 20;

    private final DnsAnswers answers;
    private final DatagramSocket datagrams;
    private final ServerSocket connections;
    private final Semaphore open;

    /** When each TCP client has sent a query or taken an answer last. */
    private final Map<Socket, Long> clients = new ConcurrentHashMap<>();

    private DnsServer(DnsAnswers answers, DatagramSocket datagrams, ServerSocket connections, int most) {
        this.answers = answers;
        this.datagrams = datagrams;
        this.connections = connections;
        open = new Semaphore(most);
    }

    /**
     * Starts to listen.
     *
     * @param ttlSeconds how long others may keep an answer
     * @throws IOException if the address cannot be bound for UDP and TCP
     */
    public static DnsServer start(CatalogSource source, InetSocketAddress address, long ttlSeconds) throws IOException {
        return start(source, address, ttlSeconds, OpenFiles.ofProcess().part(CONNECTIONS));
    }

    /** @param most TCP connections at a time */
    static DnsServer start(DnsAnswers.Source source, InetSocketAddress address, long ttlSeconds, int most)
            throws IOException {
        IOException last = new IOException("no port is free for both UDP and TCP");
        for (int i = 0; i < (address.getPort() == 0 ? ATTEMPTS : 1); i++) {
            ServerSocket connections = new ServerSocket();
            try {
                connections.setReuseAddress(true);
                connections.bind(address, CONNECTIONS);
                DatagramSocket datagrams =
                        new DatagramSocket(new InetSocketAddress(address.getAddress(), connections.getLocalPort()));
                DnsAnswers answers = new DnsAnswers(source, datagrams.getLocalAddress(), ttlSeconds);
                DnsServer server = new DnsServer(answers, datagrams, connections, most);
                Daemons.start("dns-udp", server::receive);
                Daemons.start("dns-tcp", server::accept);
                return server;
            } catch (IOException e) {
                connections.close();
                last = new IOException(
                        "cannot listen for DNS queries at " + address + " (" + e.getMessage()
                                + "): set murmuration.services.dns.bind.port to a free port, one for each node",
                        e);
            }
        }
        throw last;
    }

    /** Returns the address for UDP and TCP. */
    public InetSocketAddress address() {
        return (InetSocketAddress) datagrams.getLocalSocketAddress();
    }

    private void receive() {
        byte[] buffer = new byte[QUERY_BYTES];
        while (!datagrams.isClosed()) {
            DatagramPacket query = new DatagramPacket(buffer, buffer.length);
            try {
                datagrams.receive(query);
                SocketAddress client = query.getSocketAddress();
                answer(Arrays.copyOf(buffer, query.getLength()), true)
                        .thenAccept(response -> response.ifPresent(bytes -> send(bytes, client)));
            } catch (IOException e) {
                LOG.debug("DNS query not answered: {}", e.toString());
            }
        }
    }

    private void send(byte[] response, SocketAddress client) {
        try {
            datagrams.send(new DatagramPacket(response, response.length, client));
        } catch (IOException e) {
            LOG.debug("DNS query not answered: {}", e.toString());
        }
    }

    private CompletionStage<Optional<byte[]>> answer(byte[] query, boolean udp) {
        CompletionStage<Optional<byte[]>> answer;
        try {
            answer = answers.answer(query, udp);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedStage(e);
        }
        return answer.exceptionally(e -> {
            LOG.warn("DNS query not answered", e);
            return Optional.empty();
        });
    }

    private void accept() {
        while (!connections.isClosed()) {
            try {
                Socket client = connections.accept();
                if (open.tryAcquire() || (closeSilent() && open.tryAcquire(IDLE_MILLIS, TimeUnit.MILLISECONDS))) {
                    clients.put(client, System.nanoTime());
                    Daemons.start("dns-connection", () -> serve(client));
                } else {
                    client.close();
                }
            } catch (IOException e) {
                LOG.debug("DNS connection not accepted: {}", e.toString());
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Ends the writes that wait for clients which do not read; returns whether there was one. */
    private boolean closeSilent() throws IOException {
        long now = System.nanoTime();
        boolean found = false;
        for (Map.Entry<Socket, Long> each : clients.entrySet()) {
            if (now - each.getValue() >= TimeUnit.MILLISECONDS.toNanos(IDLE_MILLIS)) {
                each.getKey().close();
                found = true;
            }
        }
        return found;
    }

    private void serve(Socket client) {
        try (client;
                DataInputStream in = new DataInputStream(client.getInputStream());
                DataOutputStream out = new DataOutputStream(client.getOutputStream())) {
            client.setSoTimeout(IDLE_MILLIS);
            Optional<byte[]> response;
            do {
                byte[] query = new byte[in.readUnsignedShort()];
                in.readFully(query);
                clients.put(client, System.nanoTime());
                response = connections.isClosed()
                        ? Optional.empty()
                        : answer(query, false).toCompletableFuture().join();
                if (response.isPresent()) {
                    byte[] framed = new byte[2 + response.get().length];
                    framed[0] = (byte) (response.get().length >> 8);
                    framed[1] = (byte) response.get().length;
                    System.arraycopy(response.get(), 0, framed, 2, response.get().length);
                    out.write(framed);
                    clients.put(client, System.nanoTime());
                }
            } while (response.isPresent());
        } catch (IOException ended) {
            LOG.debug("DNS connection ended: {}", ended.toString());
        } finally {
            clients.remove(client);
            open.release();
        }
    }

    /** Stops to listen and to answer. */
    @Override
    public void close() {
        datagrams.close();
        try {
            connections.close();
        } catch (IOException e) {
            LOG.debug("DNS port not closed: {}", e.toString());
        }
    }
}
