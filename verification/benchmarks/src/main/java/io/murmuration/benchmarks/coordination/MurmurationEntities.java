package io.murmuration.benchmarks.coordination;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.murmuration.benchmarks.entities.Echo;
import io.murmuration.benchmarks.entities.EntityHost;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.membership.Membership;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A node with entities and a singleton, with the default settings and {@code
 * murmuration-artery.conf}. System properties have its addresses; the only argument is its number.
 */
final class MurmurationEntities {

    private static final Duration STOP = Duration.ofSeconds(3);

    private MurmurationEntities() {}

    public static void main(String[] arguments) {
        EntityHost.run(
                Integer.parseInt(arguments[0]),
                ConfigFactory.parseResources("murmuration-artery.conf"),
                MurmurationEntities::start);
    }

    private static EntityHost.Node start(ActorSystem<Void> system, Echo echo) throws Exception {
        Membership.get(system).join().toCompletableFuture().get(1, TimeUnit.MINUTES);
        Coordination coordination = Coordination.get(system);
        coordination.start().toCompletableFuture().get(1, TimeUnit.MINUTES);
        Entities<Echo.Command> entities = coordination.entities(type(echo).withListener(MurmurationEntities::report));
        return new EntityHost.Node(
                (id, timeout) -> entities.entity(id).ask(EntityHost::ping, timeout),
                coordination.singleton(SingletonWorker.of("singleton", Echo.Command.class, token -> echo.behavior())
                        .withStopMessage(new Echo.Stop(), STOP)
                        .withListener(MurmurationEntities::report)));
    }

    private static EntityType<Echo.Command> type(Echo echo) {
        if (System.getProperty(EntityHost.SAVES) == null) {
            return EntityType.of("entities", Echo.Command.class, EntityHost.SLOTS, entity -> echo.behavior());
        }
        return EntityType.durable(
                "entities",
                Echo.Command.class,
                EntityHost.SLOTS,
                Echo.Saved.class,
                () -> new Echo.Saved("", 0),
                (entity, saved, command) -> {
                    Echo.Ping ping = (Echo.Ping) command;
                    return Effect.save(new Echo.Saved(ping.text(), saved.count() + 1))
                            .thenReply(ping.replyTo(), echo.answer(ping));
                });
    }

    private static void report(WorkerEvent event) {
        if (event instanceof WorkerEvent.Dropped || event instanceof WorkerEvent.Unknown) {
            System.err.println(event);
        }
    }
}
