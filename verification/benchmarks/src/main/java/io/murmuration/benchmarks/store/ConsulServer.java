package io.murmuration.benchmarks.store;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** One process that answers Consul's HTTP API, and stores its data in a folder. */
record ConsulServer(String name, Process process, int port) {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Starts a node with {@code --consul}. */
    static ConsulServer ours(Path launcher, Path folder, FreePorts ports, Children children) throws IOException {
        int port = ports.take(1).get(0);
        List<String> command = Stream.concat(
                        Stream.of(launcher.toAbsolutePath().toString()),
                        Stream.of(("node --name server --expect 1 --data data --run-dir run --bind 127.0.0.1:0"
                                        + " --http 127.0.0.1:0 --consul 127.0.0.1:" + port)
                                .split(" ", -1)))
                .toList();
        return new ConsulServer(Contenders.OURS, children.start(command, folder, false), port);
    }

    /** Starts a server of Consul with its fastest timing, and room for all connections. */
    static ConsulServer consul(Path folder, FreePorts ports, Children children) throws IOException {
        List<Integer> own = ports.take(3);
        Files.writeString(
                Files.createDirectories(folder).resolve("server.hcl"),
                String.join(
                        "\n",
                        "server = true",
                        "bootstrap_expect = 1",
                        "node_name = \"server\"",
                        "data_dir = \"data\"",
                        "bind_addr = \"127.0.0.1\"",
                        "log_level = \"warn\"",
                        "disable_update_check = true",
                        "performance { raft_multiplier = 1 }",
                        "limits { http_max_conns_per_client = 100000 }",
                        "ports { dns = -1, serf_wan = -1, http = " + own.get(0) + ", server = " + own.get(1)
                                + ", serf_lan = " + own.get(2) + " }"));
        List<String> command = List.of(ConsulRun.PEER, "agent", "-config-file=server.hcl");
        return new ConsulServer(ConsulRun.PEER, children.start(command, folder, false), own.get(0));
    }

    HttpConnection connect() throws IOException {
        return new HttpConnection(port);
    }

    /** Waits until a list has so many elements, for as long as their number changes. */
    void await(String request, int elements) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        String last = "";
        while (process.isAlive() && System.nanoTime() - begun < PATIENCE.toNanos()) {
            try (HttpConnection connection = connect()) {
                connection.ask(request, "");
                int found = elements(connection);
                if (found == elements) {
                    return;
                }
                begun = last.equals(found + " elements") ? begun : System.nanoTime();
                last = found + " elements";
            } catch (IOException e) {
                last = String.valueOf(e.getMessage());
            }
            Thread.sleep(100);
        }
        throw new IOException(name + " does not answer " + request + " with " + elements + " elements: " + last);
    }

    /** Returns the length of the list in the last answer. */
    static int elements(HttpConnection connection) throws IOException {
        return JSON.readTree(connection.text()).size();
    }

    /** Returns the threads of the process, which Linux tells. */
    long threads() throws IOException {
        try (Stream<Path> all = Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            return all.count();
        }
    }
}
