package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Newcomers read an old copy of the arbiter's folder while the real cluster runs. They found no
 * cluster while they see that one. If a partition hides it, theirs serves no more once the two have
 * met. The real cluster goes on by itself, with all its writes, when the copy is out of use.
 */
@Tag("cluster")
@Tag("slow")
@Tag("simulations")
class CopySimulationTest {

    /** In this time, gossip merges two clusters, and each leader renews its record. */
    private static final Duration MEETING = Duration.ofSeconds(45);

    private enum Copy {
        /** It names the cluster that still runs. */
        OF_RUNNING,
        /** It names one that has ended before that began. */
        OF_ENDED,
        /** A cluster that has replaced the real one there has ended. */
        CLAIMED
    }

    private enum Remedy {
        MOUNT,
        STOP,
        CRASH
    }

    @TempDir
    private Path top;

    private final List<String> acknowledged = new ArrayList<>();
    private SplittableRandom random;
    private Platform platform;
    private String setting;
    private String story;
    private List<Instance> real;
    private int keys;

    static LongStream seeds() {
        return SeedRange.oneFor(8);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void twoClustersOfOneStoreDoNotServeInSightOfEachOther(long seed) throws IOException {
        random = new SplittableRandom(seed);
        setting = random.nextInt(3) == 0 ? "backup.dir" : "arbiter.url";
        Copy copy = any(Copy.values());
        boolean isHidden = copy != Copy.CLAIMED || random.nextBoolean();
        Remedy remedy = any(Remedy.values());
        story = "seed " + seed + ", " + setting + ", " + copy + (isHidden ? ", hidden, " : ", ") + remedy;
        Files.createDirectory(top.resolve("volume"));
        mount("copy");
        platform = new Platform("transient = on\nexpect = 1\n" + folder("volume"));
        try (Platform _ = platform) {
            prepare(copy);
            List<Instance> misled = isHidden ? startHidden() : platform.launch(1 + random.nextInt(2), misleading());
            platform.pass(isHidden ? MEETING : Duration.ZERO);

            for (int round = 0; round < (isHidden ? 3 : 18); round++) {
                judgeRound(any(misled), isHidden);
            }

            boolean isIdle = isHidden && disturb(misled);

            // An idle record does not stop a cluster that finds it, as either may be the real one.
            switch (isIdle ? Remedy.STOP : remedy) {
                case MOUNT -> mount("volume");
                case STOP -> platform.stop(misled);
                case CRASH -> platform.crash(misled);
            }
            platform.pass(MEETING);
            judgeRealStore();
        }
    }

    /**
     * A replaced instance thaws in an outage, in which the real one hands over to a newcomer. That
     * must take the real cluster, whatever the platform lists and stops first.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void aReplacedInstanceDoesNotTakeTheHeirInAnOutage(long seed) throws IOException {
        random = new SplittableRandom(seed);
        setting = "arbiter.url";
        boolean isListed = seed % 2 == 0;
        story = "seed " + seed + (isListed ? ", listed" : "");
        Files.createDirectory(top.resolve("volume"));
        mount("volume");
        platform = new Platform("transient = on\nexpect = 1\nbackup.every = 1 h\n" + folder("mount"));
        try (Platform _ = platform) {
            Instance former = platform.start(1).getFirst();
            platform.pass(Duration.ofSeconds(random.nextInt(20)));
            former.process.pause();
            platform.listed.clear();
            Instance successor = platform.start(1).getFirst();
            platform.await(successor.coordination.kv().put("since the claim", "real"));
            acknowledged.add("since the claim");

            // A mount point that is empty, or a path that fails.
            if (random.nextBoolean()) {
                Files.createDirectory(top.resolve("outage"));
            } else {
                Files.createFile(top.resolve("outage"));
            }
            mount("outage");
            former.process.resume();
            platform.pass(MEETING);
            list(isListed ? List.of(former) : List.of());
            real = platform.launch(1, "");
            platform.pass(Duration.ofSeconds(2 + random.nextInt(15)));
            platform.stop(random.nextInt(3) == 0 ? List.of(former, successor) : List.of(successor));
            for (int more = random.nextInt(3); more > 0; more--) {
                List<Instance> heir = real;
                real = platform.launch(1, "");
                platform.pass(Duration.ofSeconds(2 + random.nextInt(15)));
                platform.stop(heir);
            }
            mount("volume");
            platform.pass(MEETING);

            judgeRealStore();
        }
    }

    private <T> T any(T[] values) {
        return any(List.of(values));
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private String folder(String name) {
        return setting + " = \"" + top.resolve(name) + "\"\n";
    }

    private String misleading() {
        return "murmuration.consensus." + folder("mount");
    }

    private void mount(String name) throws IOException {
        Files.deleteIfExists(top.resolve("mount"));
        Files.createSymbolicLink(top.resolve("mount"), top.resolve(name));
    }

    private void prepare(Copy copy) throws IOException {
        int size = 1 + random.nextInt(3);
        real = platform.start(size);
        if (copy == Copy.OF_ENDED) {
            platform.stop(real);
        } else {
            platform.pass(Duration.ofSeconds(20));
        }
        Path volume = top.resolve("volume");
        try (Stream<Path> files = Files.walk(volume)) {
            for (Path file : files.toList()) {
                Files.copy(file, top.resolve("copy").resolve(volume.relativize(file)));
            }
        }
        real = copy == Copy.OF_ENDED ? platform.start(size) : real;
        platform.await(real.getFirst().coordination.kv().put("since the copy", "real"));
        acknowledged.add("since the copy");
        platform.pass(Duration.ofSeconds(20 + random.nextInt(40)));
        if (copy == Copy.CLAIMED) {
            platform.cutFromNext(real, 1);
            platform.listed.clear();
            platform.stop(platform.start(1, misleading()));
            list(real);
        }
    }

    /** Starts a cluster on the copy behind a partition, which then heals. */
    private List<Instance> startHidden() {
        int size = 1 + random.nextInt(2);
        platform.cutFromNext(real, size);
        platform.listed.clear();
        List<Instance> misled = platform.start(size, misleading());
        platform.pass(Duration.ofSeconds(random.nextInt(30)));
        list(real);
        platform.cutOff(real, false);
        return misled;
    }

    private void list(List<Instance> instances) {
        instances.forEach(each -> platform.listed.add(Links.address(each.number)));
    }

    private void judgeRound(Instance misled, boolean hasFounded) {
        String key = "key " + keys++;
        CompletableFuture<?> here = any(real).coordination.kv().put(key, "real").toCompletableFuture();
        CompletableFuture<?> there =
                misled.coordination.kv().put("other " + key, "copy").toCompletableFuture();
        platform.pass(Duration.ofSeconds(10));
        if (hasSucceeded(here)) {
            acknowledged.add(key);
        }
        assertThat(hasFounded || hasSucceeded(here))
                .as("%s: the real cluster serves beside newcomers that have seen it from their start", story)
                .isTrue();
        if (hasSucceeded(there)) {
            // A newcomer may have joined the real cluster, which then has the write in the end.
            assertThat(hasFounded).as("%s: the copy serves %s", story, key).isFalse();
            acknowledged.add("other " + key);
        } else {
            assertThat(misled.waiting).as("%s: the reason", story).containsAnyOf("copy", "mount");
        }
    }

    /** Unmounts or replaces the real instances. Returns whether their cluster has ended. */
    private boolean disturb(List<Instance> misled) throws IOException {
        switch (random.nextInt(4)) {
            case 0 -> {
                story += ", outage";
                Files.move(top.resolve("volume"), top.resolve("away"));
                Files.createDirectory(top.resolve("volume"));
                platform.pass(MEETING);
                judgeRound(any(misled), true);
                Files.move(top.resolve("volume"), top.resolve("covered"));
                Files.move(top.resolve("away"), top.resolve("volume"));
                platform.pass(Duration.ofSeconds(10));
            }
            case 1 -> {
                story += ", surge";
                List<Instance> old = real;
                real = platform.launch(1, "");
                platform.pass(MEETING);
                platform.stop(old);
                platform.pass(MEETING);
                judgeRound(any(misled), true);
            }
            case 2 -> {
                story += ", recreate";
                platform.stop(real);
                real = platform.launch(1, "");
                platform.pass(MEETING);
                assertThat(real.getFirst().waiting).as(story).contains("mount the volume");
                return true;
            }
            default -> {}
        }
        return false;
    }

    private static boolean hasSucceeded(CompletableFuture<?> call) {
        return call.state() == CompletableFuture.State.SUCCESS;
    }

    private void judgeRealStore() {
        for (Instance each : real) {
            CompletableFuture<?> write =
                    each.coordination.kv().put(each.name(), "real").toCompletableFuture();
            platform.pass(Duration.ofSeconds(5));
            assertThat(write).as("%s: %s serves again", story, each.name()).isCompleted();
            acknowledged.add(each.name());
        }
        platform.stop(platform.running);
        Instance next = platform.start(1).getFirst();
        for (String key : acknowledged) {
            assertThat(platform.await(next.coordination.kv().get(key)))
                    .as("%s: the store has %s", story, key)
                    .isPresent();
        }
    }
}
