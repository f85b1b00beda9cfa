package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.config.ConfigService;
import io.murmuration.config.rollout.Rollout;
import io.murmuration.config.rollout.Target;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.Published;
import io.murmuration.services.Services;
import io.murmuration.services.api.ServiceView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The scenarios of queues, barriers, services and configuration with a real process: it uses all of
 * them, and is killed.
 */
@Tag("real-time")
@Tag("faults")
class RecipeUserDiesTest {

    private static final long PATIENCE_SECONDS = 150;
    private static final Duration PATIENCE = Duration.ofSeconds(PATIENCE_SECONDS);

    private final FaultTimeline timeline = new FaultTimeline(moment -> {});

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path folder;

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private static String log(JavaProcess process) {
        try {
            return Files.readString(process.log());
        } catch (IOException e) {
            return "";
        }
    }

    private void awaitLine(JavaProcess process, String wanted) throws InterruptedException {
        boolean came = timeline.await(
                TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS),
                () -> RecipeUser.said(log(process).lines().toList()).contains(wanted));
        assertThat(came)
                .as(() -> "the process prints '" + wanted + "'; its log:\n" + log(process))
                .isTrue();
    }

    private static <T> T next(BlockingQueue<T> from, String what) throws InterruptedException {
        T next = from.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(next).as(what).isNotNull();
        return next;
    }

    @Test
    void othersTakeOverAndAreTold() throws Exception {
        try (Voters voters = new Voters(1, folder, new Links(), new SplittableRandom(System.nanoTime()))) {
            voters.start(0);
            Path own = Files.createDirectories(folder.resolve(RecipeUser.NAME));
            String port = voters.gossipPorts().get(0).toString();
            JavaProcess user =
                    new JavaProcess(RecipeUser.NAME, own, List.of(RecipeUser.class.getName(), own.toString(), port));
            user.start();
            try (ClientNode node = ClientNode.start("b", folder, voters.gossipPorts(), 30)) {
                changeConfiguration(user, ConfigService.get(node.system()));
                kill(user, node.coordination(), Services.get(node.system()));
            } finally {
                user.kill();
            }
        }
    }

    /** A flag changes on both nodes; a prepared change is active on one, then on both. */
    private void changeConfiguration(JavaProcess user, ConfigService config) throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        get(config.publish(ConfigEdit.set("flag", "false"), ConfigEdit.set("limits", "old")));
        config.follow("flag", now -> seen.add(RecipeUser.text(now)));
        Published flag = get(config.publish(ConfigEdit.set("flag", "true")));
        String changed = "flag true at " + flag.revision();
        awaitLine(user, changed);
        while (!next(seen, "the flag is seen").equals(changed)) {
            // The nodes have seen it before the change, or when it was missing.
        }

        Rollout rollout = get(config.rollouts()
                .start(Target.nodes(RecipeUser.NAME), "test", List.of(ConfigEdit.set("limits", "new"))));
        boolean early = timeline.await(
                TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS), () -> log(user).contains("limits new"));
        assertThat(early).as("the rollout reaches the named node").isTrue();
        config.follow("limits", now -> seen.add(RecipeUser.text(now)));
        assertThat(next(seen, "the limits are seen")).startsWith("limits old");
        Published promoted = get(config.rollouts().promote(rollout.name(), "test"));
        assertThat(next(seen, "the limits change")).isEqualTo("limits new at " + promoted.revision());
        awaitLine(user, "limits new at " + promoted.revision());
    }

    /** A worker dies with task 1, a party of a barrier dies, and an instance vanishes. */
    private void kill(JavaProcess user, Coordination coordination, Services services) throws Exception {
        BlockingQueue<ServiceView> views = new LinkedBlockingQueue<>();
        services.watch(RecipeUser.SERVICE, views::add);
        get(coordination.queue(RecipeUser.QUEUE).put("task 1"));
        awaitLine(user, "has task 1");
        awaitLine(user, "offers " + RecipeUser.SERVICE);
        while (next(views, "the instance is seen").instances().isEmpty()) {
            // It was not registered yet.
        }
        CompletionStage<Void> waiting =
                coordination.barrier(RecipeUser.BARRIER, RecipeUser.PARTIES).arrive(PATIENCE);

        user.kill();

        while (!next(views, "the instance vanishes").instances().isEmpty()) {
            // Nothing has changed that matters here.
        }
        assertThatThrownBy(() -> get(waiting))
                .hasMessageContaining("is broken: the session of " + RecipeUser.NAME + " has ended");
        Delivery again = coordination.queue(RecipeUser.QUEUE).poll(PATIENCE).orElseThrow();
        assertThat(again.content().utf8()).isEqualTo("task 1");
        assertThat(again.deliveries()).isEqualTo(2);
        get(again.acknowledge());
    }
}
