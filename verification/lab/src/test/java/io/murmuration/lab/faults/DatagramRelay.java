package io.murmuration.lab.faults;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Passes the gossip of one node on, records what others send to it, and may lose packets. */
final class DatagramRelay implements AutoCloseable {

    private static final int MAX_KEPT = 200;

    private final DatagramSocket outside;
    private final int target;
    private final Map<SocketAddress, DatagramSocket> inside = new ConcurrentHashMap<>();
    private final List<byte[]> recorded = new CopyOnWriteArrayList<>();
    private final AtomicLong lost = new AtomicLong();
    private volatile int lossPercent;
    private volatile Set<Integer> ignored = Set.of();

    /**
     * @param port where others send to
     * @param target port of the node
     */
    DatagramRelay(int port, int target) throws IOException {
        this.target = target;
        outside = new DatagramSocket(port, InetAddress.getLoopbackAddress());
        new Thread(this::passIn, "relay-" + port).start();
    }

    /** Returns packets that others have sent, the oldest first. */
    List<byte[]> recorded() {
        return List.copyOf(recorded);
    }

    /** Loses this share of the packets from now on, in both directions. */
    void lose(int percent) {
        lossPercent = percent;
    }

    /** Loses all packets that come from these ports from now on. */
    void ignore(Set<Integer> ports) {
        ignored = ports;
    }

    long lost() {
        return lost.get();
    }

    private void send(DatagramSocket socket, DatagramPacket packet) throws IOException {
        if (ThreadLocalRandom.current().nextInt(100) < lossPercent) {
            lost.incrementAndGet();
        } else {
            socket.send(packet);
        }
    }

    private void passIn() {
        DatagramPacket packet = new DatagramPacket(new byte[65_535], 65_535);
        try {
            while (true) {
                packet.setLength(packet.getData().length);
                outside.receive(packet);
                if (ignored.contains(packet.getPort())) {
                    continue;
                }
                byte[] bytes = Arrays.copyOf(packet.getData(), packet.getLength());
                if (recorded.size() < MAX_KEPT) {
                    recorded.add(bytes);
                }
                DatagramSocket to = inside.get(packet.getSocketAddress());
                if (to == null) {
                    to = begin(packet.getSocketAddress());
                }
                send(to, new DatagramPacket(bytes, bytes.length, node(target)));
            }
        } catch (IOException closed) {
            inside.values().forEach(DatagramSocket::close);
        }
    }

    private static InetSocketAddress node(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Opens a socket whose answers go to that sender. */
    private DatagramSocket begin(SocketAddress sender) throws IOException {
        DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        inside.put(sender, socket);
        new Thread(() -> passOut(socket, sender), "relay-back").start();
        return socket;
    }

    private void passOut(DatagramSocket from, SocketAddress to) {
        DatagramPacket packet = new DatagramPacket(new byte[65_535], 65_535);
        try {
            while (true) {
                packet.setLength(packet.getData().length);
                from.receive(packet);
                send(outside, new DatagramPacket(packet.getData(), packet.getLength(), to));
            }
        } catch (IOException closed) {
            from.close();
        }
    }

    /** Sends bytes to a port of this machine. */
    static void send(int port, byte[] bytes) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.send(new DatagramPacket(bytes, bytes.length, node(port)));
        }
    }

    @Override
    public void close() {
        outside.close();
    }
}
