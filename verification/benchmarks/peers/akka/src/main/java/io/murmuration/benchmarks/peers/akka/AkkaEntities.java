package io.murmuration.benchmarks.peers.akka;

import akka.actor.typed.ActorSystem;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.SingletonActor;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.benchmarks.entities.Echo;
import io.murmuration.benchmarks.entities.EntityHost;
import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * A member of Akka Cluster with sharding and a singleton. It has the default settings, which stop
 * idle entities, and the split brain resolver. System properties have its addresses; the only
 * argument is its number.
 */
final class AkkaEntities {

    /**
     * The least number of members lets all regions register before the first shard is placed. The
     * modules are Akka's without that for Scala, which this build does not have.
     */
    private static final String SETTINGS = """
            akka.actor.provider = cluster
            akka.remote.artery.bind.bind-timeout = 30 s
            akka.cluster.downing-provider-class = akka.cluster.sbr.SplitBrainResolverProvider
            akka.cluster.min-nr-of-members = %s
            akka.cluster.sharding.number-of-shards = %s
            akka.serialization.jackson.jackson-modules = [
              akka.serialization.jackson.AkkaJacksonModule
              akka.serialization.jackson.AkkaTypedJacksonModule
              akka.serialization.jackson.AkkaStreamJacksonModule
              com.fasterxml.jackson.module.paramnames.ParameterNamesModule
              com.fasterxml.jackson.datatype.jdk8.Jdk8Module
              com.fasterxml.jackson.datatype.jsr310.JavaTimeModule
            ]
            """.formatted(EntityHost.NODES, EntityHost.SLOTS);

    private static final @Nullable String DATABASE = System.getProperty(EntityHost.SAVES);

    private AkkaEntities() {}

    public static void main(String[] arguments) throws IOException, SQLException {
        int number = Integer.parseInt(arguments[0]);
        Config settings = ConfigFactory.parseString(SETTINGS);
        if (DATABASE != null) {
            settings = settings.withFallback(PersistentEcho.settings(DATABASE));
            if (number == 0) {
                PersistentEcho.prepare(DATABASE);
            }
        }
        EntityHost.run(number, settings, AkkaEntities::start);
    }

    private static EntityHost.Node start(ActorSystem<Void> system, Echo echo) {
        EntityTypeKey<Echo.Command> type = EntityTypeKey.create(Echo.Command.class, "entities");
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(
                type, entity -> DATABASE == null ? echo.behavior() : new PersistentEcho(entity.getEntityId(), echo)));
        return new EntityHost.Node(
                (id, timeout) -> sharding.entityRefFor(type, id).ask(EntityHost::ping, timeout),
                ClusterSingleton.get(system)
                        .init(SingletonActor.of(echo.behavior(), "singleton").withStopMessage(new Echo.Stop())));
    }
}
