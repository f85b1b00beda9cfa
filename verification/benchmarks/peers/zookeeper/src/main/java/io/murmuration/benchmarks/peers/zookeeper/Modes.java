package io.murmuration.benchmarks.peers.zookeeper;

import io.murmuration.benchmarks.load.Servers.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The roles of the servers, as they answer the word {@code srvr}. Thread-safe. */
final class Modes {

    private static final int ASK_MILLIS = 1_000;

    private final List<InetSocketAddress> servers;

    Modes(List<String> addresses) {
        servers = addresses.stream().map(Modes::parsed).toList();
    }

    private static InetSocketAddress parsed(String address) {
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    Role role(int server) {
        try (Socket socket = new Socket()) {
            socket.connect(servers.get(server), ASK_MILLIS);
            socket.setSoTimeout(ASK_MILLIS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return answer.contains("Mode: leader")
                    ? Role.LEADER
                    : answer.contains("Mode: follower") ? Role.FOLLOWER : Role.ABSENT;
        } catch (IOException e) {
            return Role.ABSENT;
        }
    }
}
