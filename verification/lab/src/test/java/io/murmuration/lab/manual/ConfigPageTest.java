package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import io.murmuration.config.ConfigFormat;
import io.murmuration.config.ConfigService;
import io.murmuration.config.Rollouts;
import io.murmuration.config.Settings;
import io.murmuration.config.rollout.Target;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.Published;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.junit.MurmurationTest;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples of docs/guides/documents.md. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
class ConfigPageTest {

    // tag::settings
    record Limits(int max, String colour) {}

    static Settings<Limits> limits(ActorSystem<?> system) {
        ConfigFormat<Limits> json = ConfigFormat.json(Limits.class);
        return ConfigService.get(system)
                .settings("limits", json, new Limits(3, "red"))
                .follow(limits -> System.out.println("at most " + limits.max()));
    }
    // end::settings

    // tag::validator
    static void keepReadable(ActorSystem<?> system) {
        ConfigService.get(system).addValidator("limits", content -> {
            if (content.utf8().contains("grey")) {
                throw new IllegalArgumentException("nobody can read grey");
            }
        });
    }
    // end::validator

    // tag::rollout
    static CompletionStage<Published> stage(ActorSystem<?> system) {
        Rollouts rollouts = ConfigService.get(system).rollouts();
        List<ConfigEdit> next = List.of(ConfigEdit.set("limits", "{\"max\": 9, \"colour\": \"blue\"}"));
        return rollouts.start(Target.nodes("node-2"), "ann", next)
                .thenCompose(started -> rollouts.retarget("limits", Target.percent(100)))
                .thenCompose(wider -> rollouts.promote("limits", "ann"));
    }
    // end::rollout

    @Test
    void settingsFollowARolloutAndItsPromotion(Cluster cluster) {
        List<Settings<Limits>> all =
                cluster.nodes().stream().map(node -> limits(node.system())).toList();
        assertThat(all).allMatch(limits -> limits.value().max() == 3);

        assertThat(cluster.await(stage(cluster.node(1).system())).version()).isEqualTo(1);

        cluster.await("9", () -> all.stream().allMatch(limits -> limits.value().equals(new Limits(9, "blue"))));
    }

    @Test
    void aValidatorRefusesAPublication(Cluster cluster) {
        ActorSystem<?> system = cluster.node(1).system();
        keepReadable(system);

        CompletionStage<Published> grey = ConfigService.get(system).publish(ConfigEdit.set("limits", "grey"));

        assertThatThrownBy(() -> cluster.await(grey)).hasMessageContaining("nobody can read grey");
    }
}
