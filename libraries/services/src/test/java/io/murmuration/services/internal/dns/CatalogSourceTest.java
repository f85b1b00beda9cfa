package io.murmuration.services.internal.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.services.Services;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceView;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.internal.FailoverCopy;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

@Tag("cluster")
class CatalogSourceTest {

    private final Cluster cluster = Cluster.start(ClusterSettings.of(3));
    private final Node node = cluster.follower();
    private final Services services = Services.get(node.system());
    private final FailoverCopy copy = services.copyWithFailover(() -> {});
    private final DnsAnswers answers = new DnsAnswers(
            new CatalogSource(
                    copy, Set.of(), ServingNode.get(node.system()), services.members(), cluster.time()::nowNanos),
            InetAddress.getLoopbackAddress(),
            1);

    @AfterEach
    void close() {
        cluster.close();
    }

    private void pass(long seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    private String register(Node at) {
        return cluster.await(Services.get(at.system())
                        .register(ServiceDefinition.of("web", 80).at("10.0.0.1"))
                        .registered())
                .id();
    }

    private String ask(String service) throws IOException {
        Name name = Name.fromString(service + ".service.murmuration.");
        byte[] query =
                Message.newQuery(Record.newRecord(name, Type.A, DClass.IN)).toWire();
        byte[] response = cluster.await(answers.answer(query, true)).orElse(null);
        return response == null ? "silence" : Rcode.string(new Message(response).getRcode());
    }

    @Test
    void aNodeThatFallsBehindFailsQueriesAndItsJavaCallsUseOtherReplicas() throws IOException {
        copy.start();
        List<ServiceView> seen = new CopyOnWriteArrayList<>();
        services.watch("web", seen::add);
        pass(1);
        cluster.faults().starve(node);
        Bytes key = InstanceCodec.key("web", register(cluster.leader()));
        pass(12);

        assertThat(ask("web")).isEqualTo("SERVFAIL");
        assertThat(seen).map(view -> view.instances().size()).containsExactly(0, 1);
        assertThat(cluster.await(node.coordination().kv().find(Op.Range.of(key), new ReadMode.AtLeast(0)))
                        .entries())
                .hasSize(1);
        cluster.faults().heal();
        pass(2);
        assertThat(ask("web")).isEqualTo("NOERROR");
    }

    @Test
    void aServiceOfANodeThatHasJustComeBackIsNotSaidToBeUnknown() throws IOException {
        copy.start();
        services.members().add(copy.here()::noteMissed);
        Node owner = cluster.leader();
        register(owner);
        pass(1);
        cluster.faults().crash(owner);
        pass(2);
        cluster.faults().restart(owner);
        pass(2);

        assertThat(ask("web")).isEqualTo("silence");
        assertThat(ask("other")).isEqualTo("NXDOMAIN");
        pass(10);
        assertThat(ask("web")).isEqualTo("NXDOMAIN");
    }
}
