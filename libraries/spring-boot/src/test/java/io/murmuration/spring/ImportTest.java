package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import io.murmuration.config.ConfigService;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.membership.Membership;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.env.Environment;

/** {@code spring.config.import=murmuration:} at the start of an application. */
@Tag("real-time")
@Tag("slow")
class ImportTest {

    private static final String NO_MAJORITY = "murmuration.consensus.expect=3";
    private static final String IMPATIENT = "murmuration.spring.await-import=20ms";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(MurmurationAutoConfiguration.class)
    static class Shop {}

    @Configuration(proxyBeanMethods = false)
    static class Slice {}

    @Configuration(proxyBeanMethods = false)
    static class WithOwnNode {

        @Bean
        Murmuration mine() {
            throw new AssertionError("a second node starts");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(MurmurationAutoConfiguration.class)
    static class Child {

        final AtomicInteger runs = new AtomicInteger();

        @LeaderOnly("reports")
        public void report() {
            runs.incrementAndGet();
        }

        public int runs() {
            return runs.get();
        }
    }

    /** The build runs its {@code main} until Spring has the definitions of the beans. */
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(MurmurationAutoConfiguration.class)
    public static class Built {

        public static void main(String[] arguments) {
            Applications.builder(Built.class).run(arguments);
        }
    }

    @Test
    void yamlWithoutKeysCannotBeRead() throws Exception {
        DocumentProperties format = new DocumentProperties("shop.yml", List.of());

        for (String text : List.of("greeting:hello", "- a", "a: 1\n---\nb:2")) {
            assertThatThrownBy(() -> format.read(text)).hasMessageContaining("instead of keys");
        }
        assertThat(format.read("# nothing\n---\n")).isEmpty();
        assertThat(format.read("document: a\n---\n")).containsOnlyKeys("document");
    }

    @Test
    void documentsOverrideEachOtherAndServeFromDiskWithoutAMajority() throws IOException {
        Files.writeString(folder.resolve("application.properties"), """
                spring.application.name=shop
                spring.config.import=murmuration:
                murmuration.membership.name=alpha
                murmuration.membership.tags.from=file
                a=file
                b=file
                """);
        Files.writeString(folder.resolve("application-dev.properties"), """
                murmuration.membership.tags.from=profile
                d=profile
                e=profile
                """);
        String[] files = {
            "spring.config.location=file:" + folder + "/",
            "spring.profiles.active=dev",
            "murmuration.config.cache-dir=" + folder
        };
        try (ConfigurableApplicationContext first = Applications.start(Shop.class, files)) {
            assertThat(values(first)).containsExactly("file", "file", null, "profile", "profile", null);
            assertThat(first.getBean(Membership.class).settings().tags().values())
                    .containsEntry("from", "profile");
            assertThat((Object) first.getBean(ActorSystem.class))
                    .isSameAs(first.getBean(Murmuration.class).system());
            first.getBean(ConfigService.class)
                    .publish(
                            ConfigEdit.set("application.yml", "{b: shared, c: shared, logging.level.imported: trace}"),
                            ConfigEdit.set("shop.properties", "c=größe\nd=shop"),
                            ConfigEdit.set("application-dev.yaml", "{e: shared-dev, f: shared-dev}"),
                            ConfigEdit.set("shop-dev.yml", "f: shop-dev"),
                            ConfigEdit.set("shop-prod.yml", "a: shop-prod"))
                    .toCompletableFuture()
                    .join();
            Path copy = folder.resolve("last-good.config");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> Files.exists(copy)
                            && Files.readString(copy, StandardCharsets.ISO_8859_1)
                                    .contains("shop-dev"));
        }
        try (ConfigurableApplicationContext second =
                Applications.start(Shop.class, with(files, NO_MAJORITY, IMPATIENT))) {
            assertThat(values(second)).containsExactly("file", "shared", "größe", "profile", "shared-dev", "shop-dev");
            assertThat(LoggerFactory.getLogger("imported").isTraceEnabled()).isTrue();
        }
    }

    @Test
    void theStoreDecidesWhetherADocumentIsThereAndReadable() {
        String[] disk = {
            "murmuration.membership.name=alpha",
            "murmuration.consensus.storage=disk",
            "murmuration.consensus.data-dir=" + folder
        };
        try (ConfigurableApplicationContext first = Applications.start(Shop.class, disk)) {
            first.getBean(ConfigService.class)
                    .publish(ConfigEdit.set("limits.yml", "a: 1"), ConfigEdit.set("broken.yml", "a: [secret"))
                    .toCompletableFuture()
                    .join();
        }
        // Each start needs the directory that the failed one before it had.
        assertThatThrownBy(() -> Applications.start(Shop.class, with(disk, imports("optional:murmuration:broken"))))
                .hasMessageContaining("document 'broken.yml' of 'optional:murmuration:broken' cannot be read")
                .hasMessageContaining("line 1")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> Applications.start(Shop.class, with(disk, imports("murmuration:missing.yml"))))
                .hasMessageContaining("publish one of the documents [missing.yml]");
        try (ConfigurableApplicationContext last =
                Applications.start(Shop.class, with(disk, imports("murmuration:limits,optional:murmuration:none")))) {
            assertThat(last.getEnvironment().getProperty("a")).isEqualTo("1");
        }
    }

    @Test
    void onlyAnOptionalImportStartsFromNothingAndNoNodeOutlivesItsApplication() throws IOException {
        int port;
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        String[] alone = {NO_MAJORITY, IMPATIENT, "murmuration.membership.bind.port=" + port};
        String[] optional = with(alone, imports("optional:murmuration:"));

        // Each start needs the port that the one before it had.
        assertThatThrownBy(() -> Applications.start(Shop.class, with(alone, imports("murmuration:"))))
                .hasMessageContainingAll("has no copy on disk", "no cluster after", "write 'optional:murmuration:'");
        assertThatThrownBy(() -> Applications.start(WithOwnNode.class, optional))
                .hasMessageContaining("bean 'mine' would be a second one");
        ActorSystem<?> system;
        try (ConfigurableApplicationContext slice = Applications.start(Slice.class, optional)) {
            system = slice.getBean(Murmuration.class).system();
        }
        assertThat(system.getWhenTerminated()).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void withoutANodeNothingIsImported() {
        try (ConfigurableApplicationContext context =
                Applications.start(Shop.class, imports("murmuration:limits"), "murmuration.spring.enabled=false")) {
            assertThat(context.getBeansOfType(Murmuration.class)).isEmpty();
        }
    }

    @Test
    void partsOfADocumentApplyByProfileAndReplaceWholeLists() throws Exception {
        DocumentProperties format = new DocumentProperties("shop.yml", List.of("dev"));

        Map<String, Object> read = format.read("""
                hosts: [a, b]
                paths: {"[/x]": 1}
                ---
                spring.config.activate.on-profile: [test, "dev & !eu"]
                hosts: [c]
                paths: {"[/y]": 2}
                ---
                spring.config.activate.on-profile: prod
                hosts: [d]
                """);

        assertThat(read).hasToString("{paths[/x]=1, hosts[0]=c, paths[/y]=2}");
        assertThatThrownBy(() -> format.read("spring.profiles.active: prod"))
                .hasMessageContaining("spring.profiles.active has no effect in an imported document");
    }

    @Test
    void propertiesHavePartsAndListsAsInAFile() throws Exception {
        String text = """
                tier=common
                hosts[]=a,b
                #---
                spring.config.activate.on-profile=test
                tier=test
                !---
                spring.config.activate.on-profile=live
                hosts[0]=c
                price=5 \u20ac, \\\u20ac, \\\\\u20ac
                """;

        for (String saved : List.of(text, text.replace("\n", "\r\n"))) {
            assertThat(properties(saved, "other")).hasToString("{hosts[0]=a, hosts[1]=b, tier=common}");
            assertThat(properties(saved, "test")).hasToString("{hosts[0]=a, hosts[1]=b, tier=test}");
            assertThat(properties(saved, "live"))
                    .hasToString("{hosts[0]=c, price=5 \u20ac, \u20ac, \\\u20ac, tier=common}");
        }
    }

    private static Map<String, Object> properties(String text, String profile) throws Exception {
        return new TreeMap<>(new DocumentProperties("shop.properties", List.of(profile)).read(text));
    }

    @Test
    void aChildImportsThroughTheNodeOfItsParentAndEndsOnlyItsOwnElections() {
        String[] arguments = Applications.arguments(imports("murmuration:"));
        SpringApplicationBuilder builder = Applications.builder(Shop.class);
        try (ConfigurableApplicationContext parent = builder.run(arguments)) {
            Coordination node = parent.getBean(Coordination.class);
            node.config()
                    .publish("application.yml", "a: stored")
                    .toCompletableFuture()
                    .join();
            await().atMost(PATIENCE)
                    .until(() -> !parent.getBean(ConfigService.class)
                            .snapshot()
                            .documents()
                            .isEmpty());

            try (ConfigurableApplicationContext child =
                    builder.child(Child.class).web(WebApplicationType.NONE).run(arguments)) {
                assertThat(child.getEnvironment().getProperty("a")).isEqualTo("stored");
                assertThat(child.getBean(Coordination.class)).isSameAs(node);
                Child reports = child.getBean(Child.class);
                await().atMost(PATIENCE).until(() -> {
                    reports.report();
                    return reports.runs() > 0;
                });
            }

            CompletableFuture<Void> led = new CompletableFuture<>();
            node.lead("reports", leadership -> led.complete(null));
            assertThat(led).succeedsWithin(PATIENCE);
            assertThat(node.isStopping()).isFalse();
        }
    }

    @Test
    void processingAheadOfTimeStartsNoNode() {
        Path data = folder.resolve("data");
        AbstractAotProcessor.Settings output = AbstractAotProcessor.Settings.builder()
                .sourceOutput(folder.resolve("sources"))
                .resourceOutput(folder.resolve("resources"))
                .classOutput(folder.resolve("classes"))
                .groupId("example")
                .artifactId("shop")
                .build();
        String[] arguments = Applications.arguments(
                imports("murmuration:"),
                "murmuration.membership.name=alpha",
                "murmuration.consensus.storage=disk",
                "murmuration.consensus.data-dir=" + data);

        new SpringApplicationAotProcessor(Built.class, output, arguments).process();

        assertThat(folder.resolve("sources")).isNotEmptyDirectory();
        assertThat(data).doesNotExist();
    }

    private static String imports(String locations) {
        return "spring.config.import=" + locations;
    }

    private static String[] with(String[] settings, String... more) {
        return Stream.concat(Stream.of(settings), Stream.of(more)).toArray(String[]::new);
    }

    private static List<String> values(ConfigurableApplicationContext context) {
        Environment environment = context.getEnvironment();
        return Stream.of("a", "b", "c", "d", "e", "f")
                .map(environment::getProperty)
                .toList();
    }
}
