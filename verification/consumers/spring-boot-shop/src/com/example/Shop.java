package com.example;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.QueueConsumer;
import io.murmuration.consensus.SingletonWorker;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Takes orders into queues. Every instance delivers them, and one books what was delivered. */
@SpringBootApplication
@RestController
public class Shop {

    private final Coordination coordination;
    private final JdbcTemplate database;

    Shop(Coordination coordination, JdbcTemplate database) {
        this.coordination = coordination;
        this.database = database;
    }

    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }

    /** Answers when the order is stored. */
    @PostMapping("/{queue}/{amount}")
    void order(@PathVariable("queue") String queue, @PathVariable("amount") String amount) {
        coordination.queue(queue).put(amount).toCompletableFuture().join();
    }

    @Bean(destroyMethod = "")
    QueueConsumer orders() {
        return deliver(coordination.queue("orders"));
    }

    @Bean(destroyMethod = "")
    @ConditionalOnProperty("shop.preorders")
    QueueConsumer preorders() {
        return deliver(coordination.queue("preorders"));
    }

    /** An item may come twice. */
    private QueueConsumer deliver(Queue queue) {
        return queue.work(
                2,
                item -> database.update(
                        "INSERT INTO delivery (amount) VALUES (?) ON CONFLICT DO NOTHING",
                        Long.parseLong(item.text())));
    }

    @Bean
    ActorRef<String> bookkeeper(DataSource pool, @Value("${murmuration.host}") String host) {
        return coordination.singleton(
                SingletonWorker.of("bookkeeper", String.class, token -> new Bookkeeper(pool, host, token).behavior()));
    }
}
