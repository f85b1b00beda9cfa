package com.example;

import io.murmuration.spring.CurrentLeadership;
import io.murmuration.spring.LeaderOnly;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** One of several instances writes a report. If it ends, another one goes on. */
@SpringBootApplication
@EnableScheduling
public class Application {

    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }

    @Component
    static class Report {

        private final String node;

        Report(@Value("${murmuration.membership.name}") String node) {
            this.node = node;
        }

        @Scheduled(fixedDelay = 200)
        @LeaderOnly("report")
        void write() {
            System.out.println(node + " reports under epoch " + CurrentLeadership.get().epoch());
        }
    }
}
