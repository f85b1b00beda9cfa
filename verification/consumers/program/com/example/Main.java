package com.example;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializers;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.membership.WireMessage;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Starts a node of a cluster of one, uses it, and stops it. */
public final class Main {

    record Order(String id, Instant placed, Optional<String> note, List<Integer> amounts) implements WireMessage {}

    private Main() {}

    public static void main(String[] args) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "consumer");
        try {
            use(system);
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
        System.out.println("ok");
    }

    /** Writes and reads a key, and makes bytes of a message and a message of the bytes, as Artery does. */
    static void use(ActorSystem<?> system) {
        Kv kv = Coordination.get(system).kv();
        kv.put("greeting", "hello").toCompletableFuture().join();
        require("hello", kv.get("greeting").toCompletableFuture().join().orElseThrow().value().utf8());

        Order order = new Order("a-1", Instant.parse("2026-01-02T03:04:05.678Z"), Optional.of("gift"), List.of(1, 2));
        Serialization serialization = SerializationExtension.get(Adapter.toClassic(system));
        byte[] bytes = serialization.serialize(order).get();
        int serializer = serialization.findSerializerFor(order).identifier();
        String manifest = Serializers.manifestFor(serialization.findSerializerFor(order), order);
        require(order, serialization.deserialize(bytes, serializer, manifest).get());
    }

    private static void require(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException("expected " + expected + " but got " + actual);
        }
    }
}
