package com.example

import akka.actor.typed.ActorSystem
import akka.actor.typed.javadsl.Behaviors
import io.murmuration.consensus.Coordination
import java.time.Duration

/** Starts a node of a cluster of one, writes a key under a lock, and stops the node. */
fun main() {
    val system = ActorSystem.create(Behaviors.empty<Void>(), "consumer")
    try {
        val coordination = Coordination.get(system)
        val kv = coordination.kv()
        coordination.locks().lock("greeter").acquire(Duration.ofSeconds(60)).use {
            kv.put("greeting", "hello").toCompletableFuture().join()
        }
        val greeting: String = kv.get("greeting").toCompletableFuture().join().orElseThrow().value().utf8()
        check(greeting == "hello") { "expected hello but got $greeting" }
    } finally {
        system.terminate()
        system.whenTerminated.toCompletableFuture().join()
    }
    println("ok")
}
