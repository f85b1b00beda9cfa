package io.murmuration.spring.cloud;

import static io.murmuration.spring.cloud.CloudApplications.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.config.ConfigService;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.spring.ImportChangedEvent;
import io.murmuration.spring.MurmurationAutoConfiguration;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.restart.RestartEndpoint;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;

@Tag("real-time")
@Tag("slow")
class RefreshTest {

    private static final String IMPORT = "spring.config.import=murmuration:";

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        MurmurationAutoConfiguration.class,
        MurmurationRefreshAutoConfiguration.class,
        RefreshAutoConfiguration.class
    })
    static class Shop {

        final AtomicInteger changes = new AtomicInteger();

        @Bean
        @RefreshScope
        Colour colour(@Value("${colour:none}") String colour) {
            return () -> colour;
        }

        @EventListener(ImportChangedEvent.class)
        void hear() {
            changes.incrementAndGet();
        }
    }

    interface Colour extends Supplier<String> {}

    /** Publishes while the application starts, and waits until the node has that. */
    @Configuration(proxyBeanMethods = false)
    static class Early extends Shop {

        Early(ConfigService config) {
            config.publish(ConfigEdit.set("application.yml", "colour: red"));
            eventually(() -> assertThat(config.snapshot().documents()).isNotEmpty());
        }
    }

    @Test
    void beansFollowDocumentsThatComeChangeBreakAndGo() {
        try (ConfigurableApplicationContext context = CloudApplications.start(Early.class, IMPORT)) {
            Colour colour = context.getBean(Colour.class);
            eventually(() -> assertThat(colour.get()).isEqualTo("red"));

            publish(context, ConfigEdit.set("application-default.properties", "colour=blue"));
            eventually(() -> assertThat(colour.get()).isEqualTo("blue"));

            publish(context, ConfigEdit.set("application.yml", "colour: [green"));
            publish(context, ConfigEdit.remove("application-default.properties"));
            eventually(() -> assertThat(colour.get()).isEqualTo("red"));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Restartable extends Shop {

        @Bean
        RestartEndpoint restart() {
            return new RestartEndpoint();
        }
    }

    @Test
    void aRestartedContextFollowsTheDocumentsThroughItsNewNode(@TempDir Path folder) {
        try (ConfigurableApplicationContext first = CloudApplications.start(
                Restartable.class,
                IMPORT,
                "murmuration.consensus.storage=disk",
                "murmuration.consensus.data-dir=" + folder)) {
            publish(first, ConfigEdit.set("application.yml", "colour: red"));
            eventually(() -> assertThat(first.getBean(Colour.class).get()).isEqualTo("red"));

            try (ConfigurableApplicationContext second =
                    first.getBean(RestartEndpoint.class).doRestart()) {
                assertThat(second.getBean(Colour.class).get()).isEqualTo("red");
                publish(second, ConfigEdit.set("application.yml", "colour: blue"));
                eventually(() -> assertThat(second.getBean(Colour.class).get()).isEqualTo("blue"));
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        MurmurationAutoConfiguration.class,
        MurmurationRefreshAutoConfiguration.class,
        RefreshAutoConfiguration.class
    })
    static class Part {}

    @Test
    void aChildContextFollowsTheDocumentsAsItsParentDoes() {
        SpringApplicationBuilder builder = CloudApplications.builder(Shop.class).properties(IMPORT);
        try (ConfigurableApplicationContext parent = builder.run();
                ConfigurableApplicationContext child = builder.child(Part.class).run()) {
            publish(child, ConfigEdit.set("application.yml", "colour: red"));

            eventually(() ->
                    assertThat(child.getEnvironment().getProperty("colour")).isEqualTo("red"));
            eventually(() -> assertThat(parent.getBean(Colour.class).get()).isEqualTo("red"));
        }
    }

    @Test
    void aRefreshKeepsTheValuesAfterTheNodeHasStopped() {
        try (ConfigurableApplicationContext context = CloudApplications.start(Early.class, IMPORT)) {
            eventually(() -> assertThat(context.getBean(Colour.class).get()).isEqualTo("red"));
            context.getBean(Murmuration.class).close();

            context.getBean(ContextRefresher.class).refresh();

            assertThat(context.getBean(Colour.class).get()).isEqualTo("red");
        }
    }

    @Test
    void withoutTheWatchARefreshByHandNamesTheChangedKeys() {
        try (ConfigurableApplicationContext context =
                CloudApplications.start(Shop.class, IMPORT, "spring.cloud.murmuration.config.watch.enabled=false")) {
            publish(context, ConfigEdit.set("application.yml", "colour: red"));
            eventually(() -> assertThat(context.getBean(Shop.class).changes).hasPositiveValue());
            assertThat(context.getBean(Colour.class).get()).isEqualTo("none");

            assertThat(context.getBean(ContextRefresher.class).refresh()).contains("colour");

            assertThat(context.getBean(Colour.class).get()).isEqualTo("red");
        }
    }

    @Test
    void encryptedValuesAreDecryptedAtTheStartAlsoWithABootstrapContext(@TempDir Path folder) {
        for (boolean bootstrap : new boolean[] {true, false}) {
            try (ConfigurableApplicationContext context = CloudApplications.start(
                    Shop.class,
                    IMPORT,
                    "spring.cloud.bootstrap.enabled=" + bootstrap,
                    "encrypt.key=key",
                    "encrypt.salt=00ff",
                    "murmuration.consensus.storage=disk",
                    "murmuration.consensus.data-dir=" + folder)) {
                assertThat(context.getBeansOfType(Murmuration.class)).hasSize(1);
                assertThat(context.getBean(Colour.class).get()).isEqualTo(bootstrap ? "none" : "red");
                String red = new EncryptorFactory("00ff").create("key").encrypt("red");
                publish(context, ConfigEdit.set("application.properties", "colour={cipher}" + red));
            }
        }
    }

    private static void publish(ConfigurableApplicationContext context, ConfigEdit edit) {
        context.getBean(ConfigService.class).publish(edit).toCompletableFuture().join();
    }
}
