package io.murmuration.lab.faults;

import akka.actor.AddressFromURIString;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.remote.RemoteActorRefProvider;
import akka.remote.testkit.Blackhole;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import akka.remote.testkit.Unthrottled;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Murmuration;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The part of a process of {@link CountingNodes} that its test steers, through files. */
final class SteeredNode {

    static final String SETTINGS = "node.conf";

    /** Lists the ports of the nodes from which Akka's remoting is cut off. */
    static final String CUT = "cut";

    /** Gets the names of the voters. */
    static final String VOTERS = "voters";

    private final Murmuration node;
    private List<String> cut = List.of();

    private SteeredNode(Murmuration node) {
        this.node = node;
    }

    /** Starts a node, and waits for its cluster. */
    @SuppressWarnings("FutureReturnValueIgnored") // the test fails if a task ends
    static Murmuration start() throws InterruptedException {
        Murmuration node = Murmuration.start(ConfigFactory.parseFile(new File(SETTINGS)));
        node.awaitCluster(Deployment.PATIENCE);
        SteeredNode steered = new SteeredNode(node);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        timer.scheduleWithFixedDelay(steered::followCut, 0, 100, TimeUnit.MILLISECONDS);
        timer.scheduleWithFixedDelay(steered::tellVoters, 0, 500, TimeUnit.MILLISECONDS);
        return node;
    }

    private void followCut() {
        try {
            List<String> now = Files.readAllLines(Path.of(CUT));
            if (!now.equals(cut)) {
                cut.forEach(port -> throttle(port, false));
                now.forEach(port -> throttle(port, true));
                cut = now;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void throttle(String port, boolean lost) {
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(node.system());
        String own = classic.provider().getDefaultAddress().toString();
        ((RemoteActorRefProvider) classic.provider())
                .transport()
                .managementCommand(new SetThrottle(
                        AddressFromURIString.parse(own.replaceFirst("\\d+$", port)),
                        Direction.bothDirection(),
                        lost ? Blackhole.getInstance() : Unthrottled.getInstance()));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it asks again
    private void tellVoters() {
        node.coordination().admin().status().thenAccept(status -> {
            try {
                Files.writeString(
                        Path.of(VOTERS),
                        status.replicas().stream()
                                .filter(replica -> !replica.role().equals("learner"))
                                .map(replica -> replica.address().node())
                                .sorted()
                                .collect(Collectors.joining(" ")));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
