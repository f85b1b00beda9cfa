package io.murmuration.lab.faults;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.awaitility.Awaitility;

/** A new cluster of processes with {@code --zookeeper}. */
final class ZooKeeperNodes extends PortNodes {

    private static final int ANSWER_MILLIS = 5_000;

    ZooKeeperNodes(int count, Path folder) throws IOException {
        super("--zookeeper", count, folder);
    }

    /** Waits until each node serves as a voter. */
    @Override
    void awaitAll() {
        for (String endpoint : endpoints()) {
            Awaitility.await(endpoint + " serves as a voter")
                    .atMost(START)
                    .until(() -> mode(endpoint).matches("standalone|leader|follower"));
        }
    }

    @Override
    boolean leads(String endpoint) {
        return mode(endpoint).matches("standalone|leader");
    }

    /** Returns the mode that {@code srvr} shows; empty if the node does not serve. */
    private static String mode(String endpoint) {
        String[] hostAndPort = endpoint.split(":", -1);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(hostAndPort[0], Integer.parseInt(hostAndPort[1])), ANSWER_MILLIS);
            socket.setSoTimeout(ANSWER_MILLIS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("Mode: "))
                    .map(line -> line.substring("Mode: ".length()))
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            return "";
        }
    }
}
