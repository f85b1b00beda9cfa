package io.murmuration.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.config.rollout.Target;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigDocument;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.junit.MurmurationTest;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Documents as editors and shells save them. */
@Tag("cluster")
@MurmurationTest(nodes = 1)
@Tag("slow")
class SavedDocumentsTest {

    private static final String TEXT = "{\"max\": 3,\r\n\"colour\": \"gr\u00fcn\"}\r\n";

    record Limits(int max, String colour) {}

    private static final Limits GREEN = new Limits(3, "gr\u00fcn");

    private static ConfigService config(Cluster cluster) {
        return ConfigService.get(cluster.node(1).system());
    }

    private static ConfigEdit saved(String name, String text, Charset charset) {
        return new ConfigEdit.Set(name, ConfigEdit.ANY, Bytes.wrap(text.getBytes(charset)));
    }

    private static Bytes stored(Cluster cluster, String name) {
        return cluster.await(config(cluster).config().get(name))
                .map(ConfigDocument::content)
                .orElse(Bytes.EMPTY);
    }

    @Test
    void publishedTextIsUtf8WithItsOwnLineEnds(Cluster cluster) {
        cluster.await(config(cluster).publish(ConfigEdit.set("limits.schema.json", "{}")));
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            for (String name : List.of("limits.json", "limits.conf", "limits.hocon", "limits.properties", "limits")) {
                cluster.await(config(cluster).publish(saved(name, "\ufeff" + TEXT, charset)));
                assertThat(stored(cluster, name)).isEqualTo(Bytes.of(TEXT));

                cluster.await(config(cluster).publish(saved(name, TEXT, charset)));
                assertThat(stored(cluster, name)).isEqualTo(Bytes.of(TEXT));
            }
        }
    }

    @Test
    void otherEncodingsAreRefusedAndBinaryDataIsKept(Cluster cluster) {
        Charset windows = Charset.forName("windows-1252");
        ConfigService config = config(cluster);
        cluster.await(config.publish(ConfigEdit.set("limits.schema.json", "{}")));
        for (String name : List.of("limits.json", "limits", "limits.schema.json")) {
            assertThatThrownBy(() -> cluster.await(config.publish(saved(name, TEXT, windows))))
                    .hasMessage("document '" + name + "' is not published: line 2 is not UTF-8; the text looks like "
                            + "Windows-1252: save it as UTF-8");
        }
        Bytes image = Bytes.wrap(new byte[] {(byte) 0x89, 'P', 'N', 'G', '\r', '\n', 0x1a, '\n', 0, 0, 0, 13});

        cluster.await(config.publish(new ConfigEdit.Set("logo", ConfigEdit.ANY, image)));

        assertThat(stored(cluster, "logo")).isEqualTo(image);
        assertThatThrownBy(() -> cluster.await(config.publish(new ConfigEdit.Set("logo.json", ConfigEdit.ANY, image))))
                .hasMessageContaining("binary data");
    }

    @Test
    void aDocumentWhoseNameAndSchemaPromiseNoTextStaysAsItIs(Cluster cluster) {
        List<Bytes> contents = List.of(
                Bytes.wrap(new byte[] {0, 72, 0, 90, 0, 120, 0, 64, 0, 99}),
                Bytes.wrap(TEXT.getBytes(StandardCharsets.UTF_16)),
                Bytes.wrap(TEXT.getBytes(StandardCharsets.ISO_8859_1)),
                Bytes.of("\ufeff" + TEXT));
        for (String name : List.of("limits", "samples.bin", "map.xml", "table.csv", "shop.yml")) {
            for (Bytes content : contents) {
                cluster.await(config(cluster).publish(new ConfigEdit.Set(name, ConfigEdit.ANY, content)));

                assertThat(stored(cluster, name)).as(name).isEqualTo(content);
            }
        }
    }

    @Test
    void aRolloutHasTheSameText(Cluster cluster) {
        Settings<Limits> limits =
                config(cluster).settings("limits.json", ConfigFormat.json(Limits.class), new Limits(0, ""));
        List<ConfigEdit> edits = List.of(saved("limits.json", "\ufeff" + TEXT, StandardCharsets.UTF_16LE));

        var rollout = cluster.await(config(cluster).rollouts().start(Target.percent(100), "", edits));

        assertThat(rollout.documents().get(0).content()).isEqualTo(Bytes.of(TEXT));
        cluster.await("it is read", () -> limits.value().equals(GREEN));
    }

    /** {@code Config} does not check, nor did earlier releases of {@code ConfigService}. */
    @Test
    void whatWasStoredWithoutACheckIsRead(Cluster cluster) {
        Settings<Limits> limits =
                config(cluster).settings("limits", ConfigFormat.json(Limits.class), new Limits(0, ""));
        Settings<String> text = config(cluster).settings("limits", ConfigFormat.text(), "");
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            cluster.await(config(cluster).config().publish(saved("limits", "\ufeff" + TEXT, charset)));
            long version = cluster.await(config(cluster).config().get("limits"))
                    .orElseThrow()
                    .version();
            cluster.await(
                    "version " + version,
                    () -> text.document()
                            .filter(document -> document.version() == version)
                            .isPresent());

            assertThat(limits.value()).isEqualTo(GREEN);
            assertThat(text.value()).isEqualTo(TEXT);
        }
        cluster.await(
                config(cluster).publish(ConfigEdit.set("limits.schema.json", "{\"required\": [\"max\", \"colour\"]}")));
    }

    @Test
    void aStoredSchemaInAnotherEncodingIsNamedAsTheCause(Cluster cluster) {
        String schema = "{\"properties\": {\"colour\": {\"enum\": [\"gr\u00fcn\"]}}}";
        cluster.await(
                config(cluster).config().publish(saved("limits.schema.json", schema, StandardCharsets.ISO_8859_1)));

        assertThatThrownBy(() -> cluster.await(config(cluster).publish(ConfigEdit.set("limits", TEXT))))
                .hasMessageContaining("/colour")
                .hasMessageContaining("Its schema may be the cause, publish that again: line 1 is not UTF-8");
    }
}
