package io.murmuration.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.murmuration.config.rollout.ActiveDocument;
import io.murmuration.config.rollout.Target;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Published;
import io.murmuration.consensus.api.Reason;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest(nodes = 3)
@Tag("slow")
class ConfigServiceTest {

    private static final String SCHEMA = """
            {"type": "object", "properties": {"max": {"type": "integer", "maximum": 10}}, "required": ["max"]}""";

    record Limits(int max) {}

    private static ConfigService config(Node node) {
        return ConfigService.get(node.system());
    }

    private static Settings<Limits> limits(Node node) {
        return config(node).settings("limits", ConfigFormat.json(Limits.class), new Limits(-1));
    }

    private static CoordinationException refused(Cluster cluster, CompletionStage<?> request) {
        return catchThrowableOfType(CoordinationException.class, () -> cluster.await(request));
    }

    @Test
    void aFlagChangesFromFalseToTrueOnEveryNode(Cluster cluster) {
        List<Settings<Boolean>> flags = cluster.nodes().stream()
                .map(node -> config(node).settings("checkout", ConfigFormat.json(Boolean.class), false))
                .toList();
        cluster.await(config(cluster.node(1)).publish(ConfigEdit.set("checkout", "false")));
        cluster.await(
                "false everywhere",
                () -> flags.stream().allMatch(flag -> flag.document().isPresent() && !flag.value()));

        cluster.await(config(cluster.node(2)).publish(ConfigEdit.set("checkout", "true")));

        cluster.await("true everywhere", () -> flags.stream().allMatch(Settings::value));
    }

    @Test
    void aDocumentThatFailsItsSchemaIsRefusedWithThePathAndNothingChanges(Cluster cluster) {
        ConfigService config = config(cluster.node(1));
        cluster.await(
                config.publish(ConfigEdit.set("limits.schema.json", SCHEMA), ConfigEdit.set("limits", "{\"max\": 3}")));

        CoordinationException refused = refused(
                cluster, config.publish(ConfigEdit.set("colour", "red"), ConfigEdit.set("limits", "{\"max\": 11}")));

        assertThat(refused.reason()).isEqualTo(Reason.MALFORMED);
        assertThat(refused).hasMessage("document 'limits' is not published: /max: must have a maximum value of 10");
        assertThat(cluster.await(config.config().get("colour"))).isEmpty();
        assertThat(cluster.await(config.config().get("limits")).orElseThrow().version())
                .isEqualTo(1);
    }

    @Test
    void aPublicationFailsIfTheSchemaChangedSinceItWasChecked(Cluster cluster) {
        ConfigService config = config(cluster.node(1));
        cluster.await(config.publish(ConfigEdit.set("limits", "{\"max\": 3}")));
        var checked = cluster.await(config.check(new io.murmuration.consensus.api.Publication(
                List.of(ConfigEdit.set("limits", "{\"max\": 99}")), "", 10)));

        cluster.await(config(cluster.node(2)).publish(ConfigEdit.set("limits.schema.json", SCHEMA)));

        assertThat(refused(cluster, config.config().publish(checked)).reason()).isEqualTo(Reason.STALE_VERSION);
        assertThat(refused(cluster, config.publish(ConfigEdit.set("limits", "{\"max\": 99}")))
                        .getMessage())
                .contains("/max");
    }

    @Test
    void aNewDocumentAndItsFirstSchemaThatDoNotFitAreNotBothPublished(Cluster cluster) {
        ConfigEdit document = ConfigEdit.set("one", "{\"max\": 99}");
        assertThat(refusedAfter(cluster, document, ConfigEdit.set("one.schema.json", SCHEMA)))
                .hasMessageContaining("/max");

        ConfigEdit schema = ConfigEdit.set("two.schema.json", SCHEMA);
        assertThat(refusedAfter(cluster, schema, ConfigEdit.set("two", "{\"max\": 99}")))
                .hasMessageContaining("/max");
    }

    /** Publishes {@code other} between the check of an edit and its publication. */
    private static CoordinationException refusedAfter(Cluster cluster, ConfigEdit edit, ConfigEdit other) {
        CompletableFuture<Void> checked = new CompletableFuture<>();
        CompletableFuture<Void> overtaken = new CompletableFuture<>();
        config(cluster.node(1)).addValidator(edit.name(), content -> {
            checked.complete(null);
            overtaken.join();
        });
        CompletionStage<Published> late = config(cluster.node(1)).publish(edit);
        try {
            cluster.await(checked);
            cluster.await(config(cluster.node(2)).publish(other));
        } finally {
            overtaken.complete(null);
        }
        return refused(cluster, late);
    }

    @Test
    void aSchemaThatTheDocumentDoesNotFitIsRefused(Cluster cluster) {
        ConfigService config = config(cluster.node(1));
        cluster.await(config.publish(ConfigEdit.set("limits", "{\"max\": 30}")));

        assertThat(refused(cluster, config.publish(ConfigEdit.set("limits.schema.json", SCHEMA))))
                .hasMessageContaining("document 'limits' does not fit: /max");
        cluster.await(
                config.publish(ConfigEdit.set("limits.schema.json", SCHEMA), ConfigEdit.set("limits", "{\"max\": 3}")));
    }

    @Test
    void aVersionThatNoLongerFitsIsNotRestored(Cluster cluster) {
        ConfigService config = config(cluster.node(1));
        cluster.await(config.publish(ConfigEdit.set("limits", "{\"max\": 30}")));
        cluster.await(config.publish(ConfigEdit.set("limits", "{\"max\": 3}")));
        cluster.await(config.publish(ConfigEdit.set("limits.schema.json", SCHEMA)));

        assertThat(refused(cluster, config.publish(ConfigEdit.restore("limits", 1))))
                .hasMessageContaining("/max");
    }

    @Test
    void aValidatorOfTheApplicationRefusesADocument(Cluster cluster) {
        ConfigService config = config(cluster.node(1));
        config.addValidator("limits", content -> {
            if (content.utf8().contains("0")) {
                throw new IllegalArgumentException("zero is not a limit");
            }
        });

        assertThat(refused(cluster, config.publish(ConfigEdit.set("limits", "0"))))
                .hasMessage("document 'limits' is not published: zero is not a limit");
        assertThat(cluster.await(config.publish(ConfigEdit.set("limits", "1"))).version())
                .isEqualTo(1);
    }

    @Test
    void anExpectedVersionThatDiffersIsReportedAsItIs(Cluster cluster) {
        ConfigService config = config(cluster.node(1));
        cluster.await(config.publish(ConfigEdit.set("limits", "1")));

        assertThat(refused(cluster, config.publish(ConfigEdit.set("limits", "2").expecting(7)))
                        .reason())
                .isEqualTo(Reason.STALE_VERSION);
    }

    @Test
    void aDocumentThatCannotBeReadKeepsTheLastGoodValues(Cluster cluster) {
        Settings<Limits> limits = limits(cluster.node(1));
        Settings<String> colour = config(cluster.node(1)).settings("colour", ConfigFormat.text(), "none");
        ConfigService other = config(cluster.node(2));
        cluster.await(other.publish(ConfigEdit.set("limits", "{\"max\": 3}"), ConfigEdit.set("colour", "red")));
        cluster.await("first", () -> limits.value().max() == 3 && colour.value().equals("red"));

        cluster.await(other.publish(ConfigEdit.set("limits", "{\"max\": "), ConfigEdit.set("colour", "blue")));
        cluster.await("the problem is known", () -> limits.problem().isPresent());

        assertThat(limits.value().max()).isEqualTo(3);
        assertThat(colour.value()).as("published together with it").isEqualTo("red");
        assertThat(colour.problem()).isPresent();

        cluster.await(other.publish(ConfigEdit.set("limits", "{\"max\": 4}")));
        cluster.await(
                "both are new",
                () -> limits.value().max() == 4 && colour.value().equals("blue"));
        assertThat(limits.problem()).isEmpty();
    }

    @Test
    void documentsPublishedTogetherAreNeverMixed(Cluster cluster) {
        ConfigService reader = config(cluster.node(3));
        Settings<String> one = reader.settings("one", ConfigFormat.text(), "");
        Settings<String> two = reader.settings("two", ConfigFormat.text(), "");
        List<String> seen = Collections.synchronizedList(new ArrayList<>());
        one.follow(
                value -> seen.add(reader.snapshot().get(one) + reader.snapshot().get(two)));

        for (int i = 0; i < 20; i++) {
            String text = String.valueOf(i % 10);
            cluster.await(config(cluster.node(1)).publish(ConfigEdit.set("one", text), ConfigEdit.set("two", text)));
        }
        cluster.await("the last one", () -> one.value().equals("9") && seen.contains("99"));

        assertThat(seen).allMatch(both -> both.isEmpty() || both.charAt(0) == both.charAt(1));
    }

    @Test
    void aPreparedChangeBecomesActiveEverywhereAtOneRevision(Cluster cluster) {
        List<Settings<String>> colours = new ArrayList<>();
        List<List<String>> seen = new ArrayList<>();
        cluster.await(config(cluster.node(1)).publish(ConfigEdit.set("colour", "red"), ConfigEdit.set("size", "1")));
        for (Node node : cluster.nodes()) {
            ConfigService config = config(node);
            Settings<String> colour = config.settings("colour", ConfigFormat.text(), "");
            List<String> own = Collections.synchronizedList(new ArrayList<>());
            colour.follow(value -> own.add(value + "@"
                    + colour.document().map(ActiveDocument::revision).orElse(0L)));
            colours.add(colour);
            seen.add(own);
        }
        cluster.await(
                "red", () -> colours.stream().allMatch(colour -> colour.value().equals("red")));
        Rollouts rollouts = config(cluster.node(1)).rollouts();

        cluster.await(rollouts.start(
                Target.nodes("node-2"), "ann", List.of(ConfigEdit.set("colour", "blue"), ConfigEdit.set("size", "2"))));
        cluster.await("node 2 goes first", () -> colours.get(1).value().equals("blue"));
        assertThat(colours.get(0).value()).isEqualTo("red");
        assertThat(colours.get(2).value()).isEqualTo("red");
        Published promoted = cluster.await(rollouts.promote("colour", "ann"));

        cluster.await(
                "blue", () -> colours.stream().allMatch(colour -> colour.value().equals("blue")));
        assertThat(seen.get(0)).endsWith("blue@" + promoted.revision());
        assertThat(seen.get(2)).endsWith("blue@" + promoted.revision());
        assertThat(cluster.await(rollouts.list())).isEmpty();
    }

    @Test
    void anAbortedRolloutLeavesNothing(Cluster cluster) {
        Settings<String> colour = config(cluster.node(2)).settings("colour", ConfigFormat.text(), "none");
        Rollouts rollouts = config(cluster.node(1)).rollouts();
        cluster.await(rollouts.start(Target.percent(100), "", List.of(ConfigEdit.set("colour", "blue"))));
        cluster.await("blue", () -> colour.value().equals("blue"));

        cluster.await(rollouts.abort("colour"));

        cluster.await("none", () -> colour.value().equals("none"));
        assertThat(refused(cluster, rollouts.abort("colour"))).hasMessage("there is no rollout 'colour'");
    }

    @Test
    void aRolloutToNobodyIsRefused(Cluster cluster) {
        Rollouts rollouts = config(cluster.node(1)).rollouts();
        List<ConfigEdit> edits = List.of(ConfigEdit.set("colour", "blue"));

        assertThat(refused(cluster, rollouts.start(Target.nodes("nobody"), "", edits)))
                .hasMessage("a rollout to node nobody reaches nobody: live members are node-1, node-2, node-3");
        assertThat(refused(cluster, rollouts.start(Target.tag("role", "canary"), "", edits)))
                .hasMessageContaining("reaches nobody");
        assertThat(refused(cluster, rollouts.start(Target.percent(1), "", edits)))
                .hasMessageContaining("the smallest percentage that reaches one is");
        assertThat(cluster.await(rollouts.list())).isEmpty();
    }

    @Test
    void aDocumentInARolloutIsNotPublishedBesideIt(Cluster cluster) {
        ConfigService config = config(cluster.node(1));
        Settings<String> colour = config.settings("colour", ConfigFormat.text(), "none");
        List<ConfigEdit> edits = List.of(ConfigEdit.set("colour", "blue"), ConfigEdit.set("size", "1"));
        cluster.await(config.rollouts().start(Target.percent(100), "", edits));

        assertThat(refused(cluster, config.publish(ConfigEdit.set("size", "2"))))
                .hasMessage("document 'size' is in the rollout 'colour': promote or abort that first");
        assertThat(refused(cluster, config.rollouts().start(Target.percent(100), "", edits.subList(1, 2))))
                .hasMessageContaining("is in the rollout");

        cluster.await("blue", () -> colour.value().equals("blue"));
        cluster.await(config.config().publish("size", "3"));
        cluster.await("it has ended", () -> colour.value().equals("none"));
        assertThat(cluster.await(config.rollouts().list())).isEmpty();
        cluster.await(config.rollouts().start(Target.percent(100), "", edits));
    }

    @Test
    void aHigherPercentageKeepsEachNodeOnItsSide(Cluster cluster) {
        Rollouts rollouts = config(cluster.node(1)).rollouts();
        List<ConfigEdit> edits = List.of(ConfigEdit.set("colour", "blue"));
        int least = cluster.nodes().stream()
                        .mapToInt(node -> Target.position("colour", node.name()))
                        .min()
                        .orElseThrow()
                + 1;
        List<String> few = rollouts.reached(cluster.await(rollouts.start(Target.percent(least), "", edits)));

        List<String> all = rollouts.reached(cluster.await(rollouts.retarget("colour", Target.percent(100))));

        assertThat(few).hasSize(1);
        assertThat(all).containsAll(few).hasSize(3);
    }

    /** Others can only go back one version, or not at all. */
    @Test
    void anyKeptVersionIsRestored(Cluster cluster) {
        ConfigService config = config(cluster.node(1));
        for (int i = 1; i <= 5; i++) {
            cluster.await(config.publish(ConfigEdit.set("limits", "" + i)));
        }

        assertThat(cluster.await(config.publish(ConfigEdit.restore("limits", 2)))
                        .version())
                .isEqualTo(6);

        assertThat(cluster.await(config.config().get("limits")).orElseThrow().text())
                .isEqualTo("2");
    }

    /** Elsewhere listeners are silent after the servers were restarted. */
    @Test
    void settingsFollowAfterAllNodesCrashedButOne(Cluster cluster) {
        Settings<String> colour = config(cluster.node(1)).settings("colour", ConfigFormat.text(), "none");
        cluster.await(config(cluster.node(2)).publish(ConfigEdit.set("colour", "red")));
        cluster.await("red", () -> colour.value().equals("red"));

        cluster.faults().crash(cluster.node(2));
        cluster.faults().crash(cluster.node(3));
        cluster.time().advance(Duration.ofMinutes(10));
        assertThat(colour.value()).isEqualTo("red");
        cluster.faults().restart(cluster.node(2), cluster.node(3));
        cluster.await(config(cluster.node(3)).publish(ConfigEdit.set("colour", "blue")));

        cluster.await("blue", () -> colour.value().equals("blue"));
    }

    @Test
    void settingsFollowAlthoughTheChangesWereCompacted(Cluster cluster) {
        Node far = cluster.follower();
        Settings<String> colour = config(far).settings("colour", ConfigFormat.text(), "none");
        cluster.await(colour.ready());
        cluster.faults().isolate(far);
        Node near = cluster.leader();
        for (int i = 0; i < 20; i++) {
            cluster.await(config(near).publish(ConfigEdit.set("colour", "" + i)));
        }
        long newest = cluster.await(near.coordination().kv().put("any", "")).longValue();
        cluster.await(near.coordination().kv().compact(newest));

        cluster.faults().heal();

        cluster.await("the newest", () -> colour.value().equals("19"));
    }

    /** Elsewhere the address of a new process must be known before it can get new contents. */
    @Test
    void aNodeThatGetsTheTagLaterUsesTheRollout(Cluster cluster) {
        Settings<String> colour = config(cluster.node(2)).settings("colour", ConfigFormat.text(), "none");
        cluster.await(cluster.node(1).membership().updateTags(Tags.none().with("release", "2")));
        List<ConfigEdit> edits = List.of(ConfigEdit.set("colour", "blue"));
        cluster.await(config(cluster.node(1)).rollouts().start(Target.tag("release", "2"), "", edits));
        cluster.await(colour.ready());
        assertThat(colour.value()).isEqualTo("none");

        cluster.await(cluster.node(2).membership().updateTags(Tags.none().with("release", "2")));

        cluster.await("blue", () -> colour.value().equals("blue"));
    }

    @Test
    void aRemovedDocumentGivesTheDefault(Cluster cluster) {
        Settings<String> colour = config(cluster.node(2)).settings("colour", ConfigFormat.text(), "none");
        cluster.await(config(cluster.node(1)).publish(ConfigEdit.set("colour", "red")));
        cluster.await("red", () -> colour.value().equals("red"));

        cluster.await(config(cluster.node(1)).publish(ConfigEdit.remove("colour")));

        cluster.await("none", () -> colour.value().equals("none"));
        assertThat(colour.document()).isEmpty();
    }

    @Test
    void aReaderGetsTheCurrentValueAndThenEachNewOne(Cluster cluster) {
        ConfigService config = config(cluster.node(1));
        cluster.await(config.publish(ConfigEdit.set("colour", "red")));
        Settings<String> colour = config.settings("colour", ConfigFormat.text(), "none");
        cluster.await(colour.ready());
        List<String> seen = Collections.synchronizedList(new ArrayList<>());

        colour.follow(value -> {
            seen.add(value);
            throw new IllegalStateException("a reader that fails");
        });
        cluster.await("red", () -> seen.equals(List.of("red")));
        cluster.await(config.publish(ConfigEdit.set("colour", "blue")));

        cluster.await("blue", () -> seen.equals(List.of("red", "blue")));
    }
}
