package io.murmuration.spring;

import akka.actor.typed.ActorSystem;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/** Applications of one process, each with a node of its own. */
final class Applications {

    private static final List<String> SETTINGS = List.of(
            "murmuration.membership.bind.port=0",
            "murmuration.membership.profile=fast",
            "murmuration.consensus.expect=1",
            "murmuration.consensus.storage=memory",
            "murmuration.consensus.raft.segment-size=1 MiB",
            "spring.main.banner-mode=off",
            "spring.jmx.enabled=false");

    private Applications() {}

    /** Starts an application with a cluster of one, unless {@code settings} say otherwise. */
    static ConfigurableApplicationContext start(Class<?> type, String... settings) {
        return start(WebApplicationType.NONE, type, settings);
    }

    static ConfigurableApplicationContext start(WebApplicationType web, Class<?> type, String... settings) {
        return builder(type).web(web).run(arguments(settings));
    }

    static SpringApplicationBuilder builder(Class<?> type) {
        SpringApplicationBuilder builder = new SpringApplicationBuilder(type)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(Map.of("spring.main.log-startup-info", "false"));
        SpringApplication application = builder.application();
        application.setListeners(application.getListeners().stream()
                .<ApplicationListener<?>>map(
                        each -> each instanceof LoggingApplicationListener ? new LogInTurn() : each)
                .toList());
        return builder;
    }

    /**
     * Each application that starts resets the one Logback context of this process, whose list of
     * listeners is not thread-safe. Tests start applications at once, so these take turns.
     */
    private static final class LogInTurn extends LoggingApplicationListener {

        @Override
        public void onApplicationEvent(ApplicationEvent event) {
            synchronized (LogInTurn.class) {
                super.onApplicationEvent(event);
            }
        }
    }

    static String[] arguments(String... settings) {
        Map<String, String> all = new TreeMap<>();
        Stream.concat(SETTINGS.stream(), Stream.of(settings))
                .map(setting -> setting.split("=", 2))
                .forEach(setting -> all.put(setting[0], setting[1]));
        return all.entrySet().stream().map(setting -> "--" + setting).toArray(String[]::new);
    }

    /** Akka derives the future of the typed system from this one, and may complete it later. */
    static boolean hasEnded(ActorSystem<?> system) {
        return system.classicSystem().whenTerminated().isCompleted();
    }
}
