package com.example;

import akka.actor.typed.ActorSystem;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.stereotype.Component;

/** With {@code --check}, the application tries what the other consumers do, and ends. */
@Component
@ConditionalOnProperty("check")
class Check implements CommandLineRunner {

    private final ActorSystem<?> system;
    private final PrometheusMeterRegistry registry;
    private final ConfigurableApplicationContext context;

    Check(ActorSystem<?> system, PrometheusMeterRegistry registry, ConfigurableApplicationContext context) {
        this.system = system;
        this.registry = registry;
        this.context = context;
    }

    @Override
    public void run(String... arguments) throws InterruptedException {
        Main.use(system);
        awaitMetrics();
        context.close();
        System.out.println("ok");
    }

    /** Waits until Spring's own registry has a histogram of the node, which needs the right version of Micrometer. */
    private void awaitMetrics() throws InterruptedException {
        long start = System.nanoTime();
        while (!registry.scrape().contains("murmuration_log_sync_seconds_bucket")) {
            if (System.nanoTime() - start > 30_000_000_000L) {
                throw new IllegalStateException("no metrics of the node:\n" + registry.scrape());
            }
            Thread.sleep(100);
        }
    }
}
