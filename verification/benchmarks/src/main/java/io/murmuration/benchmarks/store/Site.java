package io.murmuration.benchmarks.store;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The folder and ports of a cluster of three.
 *
 * @param ports those of the first server, then of the second, then of the third
 */
public record Site(Path folder, List<Integer> ports) {

    static final int SERVERS = 3;
    static final String HOST = "127.0.0.1";

    Path folder(int server) {
        return folder.resolve("server" + (server + 1));
    }

    int port(int server, int which) {
        return ports.get(server * (ports.size() / SERVERS) + which);
    }

    /** The address of this server for clients. */
    String address(int server) {
        return HOST + ":" + port(server, 0);
    }

    List<String> addresses() {
        return IntStream.range(0, SERVERS).mapToObj(this::address).toList();
    }
}
