package io.murmuration.consensus.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import akka.remote.RemoteActorRef;
import akka.remote.artery.Association;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("real-time")
class PlacesTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void framesTakeTheControlStreamOnlyWhereAkkasClusterCannotNeedIt(boolean untrusted) {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("""
                akka.actor.provider = remote
                akka.remote.artery { canonical { hostname = "127.0.0.1", port = 0 }, untrusted-mode = %s }
                """.formatted(untrusted)));
        try {
            String place = kit.system().address().protocol() + "://other@127.0.0.1:1/temp/murmuration-entities-x1";

            RemoteActorRef ref = (RemoteActorRef) Adapter.toClassic(Places.resolve(kit.system(), place));

            assertThat(ref.cachedSendQueueIndex() == Association.ControlQueueIndex())
                    .isEqualTo(untrusted);
        } finally {
            kit.shutdownTestKit();
        }
    }
}
