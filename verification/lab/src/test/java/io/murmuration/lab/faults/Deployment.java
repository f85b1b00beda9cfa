package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.agent.AgentMain;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Starts and stops nodes as a platform does. Each instance has a new address 127.0.0.x and an empty
 * folder. The only seed is a name that resolves to all instances, ready or not.
 */
final class Deployment implements AutoCloseable {

    /** Several JVMs start at once. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    static final Program THIS_BUILD = Program.ofThisProcess("this");

    /** Options of instances that are expected back. */
    static final Function<Instance, List<String>> LASTING =
            each -> List.of("--expect", "3", "--name", each.name(), "--data", "data");

    static final Function<Instance, List<String>> TRANSIENT =
            each -> List.of("--expect", "3", "--name", each.name(), "--transient");

    private static final String SEED = "shop.test";

    private final Path folder;
    private final List<Integer> ports = SecuredNodes.ports(3);
    private final List<Instance> instances = new ArrayList<>();
    private int created;

    Deployment(Path folder) throws IOException {
        this.folder = folder;
        Files.writeString(
                folder.resolve("no-cache"), "networkaddress.cache.ttl=0\nnetworkaddress.cache.negative.ttl=0\n");
    }

    /** Returns the instances that exist, the oldest first. */
    List<Instance> instances() {
        return List.copyOf(instances);
    }

    /** Starts new instances of this build together, and waits until they are ready. */
    List<Instance> add(int count, Function<Instance, List<String>> options) throws IOException {
        List<Instance> added = create(count);
        start(added, THIS_BUILD, options);
        return added;
    }

    /** Gives new instances their addresses and folders. */
    List<Instance> create(int count) throws IOException {
        List<Instance> added = new ArrayList<>();
        while (added.size() < count) {
            String name = "shop-" + ++created;
            String host = "127.0.0." + (created + 1);
            Path own = Files.createDirectory(folder.resolve(name));
            List<String> arguments = new ArrayList<>(List.of(
                    "-Djava.io.tmpdir=" + own,
                    "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                    "-Djava.security.properties=" + folder.resolve("no-cache")));
            arguments.addAll(List.of(AgentMain.class.getName(), "node", "--run-dir", "run"));
            arguments.addAll(List.of("--seed", SEED + ":" + ports.get(0), "--bind", host + ":" + ports.get(0)));
            arguments.addAll(List.of("--raft", host + ":" + ports.get(1), "--http", host + ":" + ports.get(2)));
            added.add(new Instance(name, host, ports.get(2), own, new JavaProcess(name, own, arguments)));
        }
        instances.addAll(added);
        publish();
        return added;
    }

    /** Starts the processes together, and waits until they are ready. */
    void start(List<Instance> some, Program program, Function<Instance, List<String>> options) throws IOException {
        for (Instance each : some) {
            each.process().start(program, options.apply(each));
        }
        for (Instance each : some) {
            await(each + " is ready")
                    .failFast(
                            each + " has ended: see " + folder,
                            () -> !each.process().isAlive())
                    .untilAsserted(() -> each.ask("GET", "/health/ready?agreement"));
        }
    }

    /** Sends SIGTERM to the processes together, and waits until they have ended. */
    void stop(List<Instance> some) throws InterruptedException {
        for (Instance each : some) {
            each.process().terminate(0);
        }
        await(some + " end")
                .until(() -> some.stream().noneMatch(each -> each.process().isAlive()));
    }

    /** Stops instances for good. */
    void remove(List<Instance> some) throws IOException, InterruptedException {
        stop(some);
        instances.removeAll(some);
        publish();
    }

    /** Returns the status of the store, as the newest instance gets it from a leader. */
    JsonNode status() {
        return await("a leader answers")
                .until(
                        () -> instances.get(instances.size() - 1).ask("GET", "/raft"),
                        status -> status.path("quorum").asBoolean());
    }

    Instance leader() {
        String name = status().path("leader").asText();
        return instances.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns for each node with a replica whether it votes. */
    Map<String, Boolean> replicas() {
        Map<String, Boolean> votes = new TreeMap<>();
        for (JsonNode replica : status().path("replicas")) {
            votes.put(
                    replica.path("node").asText(),
                    !replica.path("role").asText().equals("learner"));
        }
        return votes;
    }

    /** Waits until the instances that exist are the voters. */
    void awaitAllVote() {
        await("the instances are the voters")
                .untilAsserted(() -> assertThat(replicas().entrySet())
                        .filteredOn(Map.Entry::getValue)
                        .map(Map.Entry::getKey)
                        .containsExactlyInAnyOrderElementsOf(
                                instances.stream().map(Instance::name).toList()));
    }

    /** Begins a wait in which requests may fail. */
    ConditionFactory await(String what) {
        return Awaitility.await(what + " (logs in " + folder + ")")
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(IOException.class);
    }

    private void publish() throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName());
        instances.forEach(each -> lines.add(each.host() + " " + SEED));
        Path next = Files.write(folder.resolve("hosts.next"), lines);
        Files.move(next, folder.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() {
        instances.forEach(each -> each.process().destroy());
        await("all instances end")
                .until(() -> instances.stream().noneMatch(each -> each.process().isAlive()));
    }
}
