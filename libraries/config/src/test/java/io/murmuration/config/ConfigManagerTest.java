package io.murmuration.config;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import io.murmuration.config.rollout.Rollout;
import io.murmuration.config.rollout.Target;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.Published;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
// The messages of the library must pass Akka's check, too.
@MurmurationTest(nodes = 1, config = "akka.actor.serialize-messages = on")
class ConfigManagerTest {

    private static <T> T ask(Cluster cluster, Function<ActorRef<StatusReply<T>>, ConfigCommand> question) {
        Node node = cluster.node(1);
        return cluster.await(AskPattern.askWithStatus(
                ConfigService.get(node.system()).manager(),
                question::apply,
                Duration.ofSeconds(30),
                node.system().scheduler()));
    }

    private static ConfigCommand publish(String content, ActorRef<StatusReply<Published>> replyTo) {
        return new ConfigCommand.Publish(Publication.by("ann", ConfigEdit.set("limits", content)), replyTo);
    }

    @Test
    void actorsPublishFollowAndStage(Cluster cluster) {
        List<String> seen = Collections.synchronizedList(new ArrayList<>());
        ActorRef<FollowedDocument> follower = cluster.node(1)
                .spawn(
                        Behaviors.receiveMessage(followed -> {
                            seen.add(
                                    followed.document().map(each -> each.text()).orElse("none"));
                            return Behaviors.same();
                        }),
                        "follower");
        ActorRef<ConfigCommand> manager =
                ConfigService.get(cluster.node(1).system()).manager();
        manager.tell(new ConfigCommand.Follow("limits", follower));
        cluster.await("it does not exist yet", () -> seen.equals(List.of("none")));

        assertThat(ask(cluster, (ActorRef<StatusReply<Published>> to) -> publish("3", to))
                        .version())
                .isEqualTo(1);
        cluster.await("3", () -> seen.contains("3"));
        ask(cluster, (ActorRef<StatusReply<Published>> to) -> publish("4", to));
        cluster.await("4", () -> seen.contains("4"));
        assertThat(ask(cluster, (ActorRef<StatusReply<ConfigDiff>> to) -> new ConfigCommand.Compare("limits", 0, 0, to))
                        .lines())
                .endsWith("-3", "+4");
        List<ConfigEdit> edits = List.of(ConfigEdit.set("limits", "5"));
        ask(
                cluster,
                (ActorRef<StatusReply<Rollout>> to) ->
                        new ConfigCommand.StartRollout(Target.percent(100), "ann", edits, to));
        cluster.await("5", () -> seen.contains("5"));
        ask(cluster, (ActorRef<StatusReply<Rollout>> to) -> new ConfigCommand.Abort("limits", to));
        cluster.await("all", () -> seen.equals(List.of("none", "3", "4", "5", "4")));

        manager.tell(new ConfigCommand.Unfollow(follower));
        ask(cluster, (ActorRef<StatusReply<Published>> to) -> publish("6", to));
        cluster.time().advance(Duration.ofSeconds(1));
        assertThat(seen).doesNotContain("6");
    }
}
