package com.example;

import java.util.Set;
import java.util.TreeSet;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * Instances of the service {@code greeter} call each other by that name, and greet as their
 * imported configuration says. Only the settings name Murmuration.
 */
@SpringBootApplication
@EnableScheduling
public class Application {

    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }

    @Bean
    @LoadBalanced
    RestClient.Builder balanced() {
        return RestClient.builder();
    }

    @RestController
    @RefreshScope
    static class Greeter {

        private final String greeting;

        Greeter(@Value("${greeting:hello} from ${NODE:alone}") String greeting) {
            this.greeting = greeting;
        }

        @GetMapping("/greeting")
        String greeting() {
            return greeting;
        }
    }

    @Component
    static class Caller {

        private final RestClient client;
        private final String node;

        Caller(RestClient.Builder balanced, @Value("${NODE:alone}") String node) {
            client = balanced.build();
            this.node = node;
        }

        /** Prints the different answers to four calls. */
        @Scheduled(fixedDelay = 300)
        void call() {
            Set<String> answers = new TreeSet<>();
            for (int i = 0; i < 4; i++) {
                try {
                    answers.add(client.get().uri("http://greeter/greeting").retrieve().body(String.class));
                } catch (RuntimeException e) {
                    answers.add("no answer: " + e.getMessage());
                }
            }
            System.out.println(node + " hears " + answers);
        }
    }
}
