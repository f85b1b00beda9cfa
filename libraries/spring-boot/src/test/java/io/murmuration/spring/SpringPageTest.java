package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.integration.support.locks.LockRegistry;

/** Runs the examples of docs/guides/spring-boot.md. */
@Tag("real-time")
class SpringPageTest {

    private static final List<String> SAID = new CopyOnWriteArrayList<>();

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({
        SpringSnippets.Import.class,
        SpringSnippets.Scheduling.class,
        SpringSnippets.Billing.class,
        SpringSnippets.Report.class
    })
    static class Page {

        @Bean
        SpringSnippets.Out out() {
            return SAID::add;
        }
    }

    @Test
    void theExamplesDoWhatThePageSays(@TempDir Path folder) throws Exception {
        try (ConfigurableApplicationContext context = Applications.start(Page.class)) {
            context.getBean(SpringSnippets.Import.class).load(folder.resolve("file"));
            assertThat(folder.resolve("file")).exists().hasContent("one at a time");

            assertThat(SpringSnippets.once(context.getBean(LockRegistry.class), () -> SAID.add("transfers")))
                    .isTrue();
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(SAID)
                            .contains("transfers", "writes the report")
                            .anyMatch(said -> said.startsWith("bills under epoch")));
        }
    }
}
