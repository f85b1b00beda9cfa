package io.murmuration.services.internal.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.membership.Surroundings;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteScope;
import io.murmuration.services.catalog.SiteState;
import io.murmuration.services.internal.OwnLinks;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.junit.MurmurationTest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

@Tag("cluster")
@MurmurationTest(nodes = 1, config = "murmuration.services { dns.bind.port = 0, failover.Web_App = [north, west] }")
class SiteNamesTest {

    private static void copy(Cluster cluster, String site, String address, Duration maxAge) {
        long now = Surroundings.of(cluster.node(1).system()).wallMicros().getAsLong() / 1_000;
        ServiceInstance instance =
                new ServiceInstance("Web_App", "a", address, 0, Map.of(), "node-1", 1, Health.PASSING, "");
        cluster.await(cluster.node(1)
                .coordination()
                .kv()
                .commitSite(Txn.of(
                        Op.put(
                                SiteKeys.state(site),
                                new SiteState(site, "", true, now, maxAge, 1, 1, 1, 0, "", null, SiteScope.NOTHING)
                                        .encode()),
                        Op.put(
                                SiteKeys.copies(site).concat(InstanceCodec.key("Web_App", "a")),
                                InstanceCodec.encode(instance)))));
    }

    private static String ask(Cluster cluster, String name, int type) throws IOException {
        InetSocketAddress server =
                cluster.await(Services.get(cluster.node(1).system()).startDns());
        cluster.time().advance(Duration.ofMillis(100));
        Message answer = new SimpleResolver(server)
                .send(Message.newQuery(Record.newRecord(Name.fromString(name + ".murmuration."), type, DClass.IN)));
        if (answer.getRcode() == Rcode.SERVFAIL) {
            return "failure";
        }
        return answer.getRcode() == Rcode.NXDOMAIN
                ? "no such name"
                : answer.getSection(Section.ANSWER).stream()
                        .map(Record::rdataToString)
                        .sorted()
                        .collect(Collectors.joining(", "));
    }

    @Test
    void aNameInAnyCaseFailsOverFromSiteToSiteAndBack(Cluster cluster) throws IOException {
        Services services = Services.get(cluster.node(1).system());
        copy(cluster, "north", "10.0.1.1", Duration.ofSeconds(5));
        copy(cluster, "west", "10.0.2.1", Duration.ofHours(1));
        assertThat(ask(cluster, "web_app.service", Type.A)).isEqualTo("10.0.1.1");

        cluster.time().advance(Duration.ofSeconds(5));
        assertThat(ask(cluster, "WEB_app.service", Type.A)).isEqualTo("10.0.2.1");
        assertThat(ask(cluster, "web_app.service.North", Type.A)).isEqualTo("10.0.1.1");
        assertThat(ask(cluster, "_web_app._tcp.service.west", Type.SRV)).isEqualTo("1 1 0 0a000201.addr.murmuration.");
        for (String above : List.of("west", "service.west", "_tcp.service.west")) {
            assertThat(ask(cluster, above, Type.A)).isEmpty();
        }
        for (String none :
                List.of("south", "web_app.service.south", "other.service.west", "ns.west", "web_app/a.service")) {
            assertThat(ask(cluster, none, Type.A)).isEqualTo("no such name");
        }

        String id = cluster.await(services.registerExternal(
                        ServiceDefinition.of("Web_App", 80).at("10.0.0.1"), Health.PASSING, 0))
                .id();
        cluster.await(
                services.registerExternal(ServiceDefinition.of("web_app", 80).at("10.0.0.2"), Health.PASSING, 0));
        assertThat(ask(cluster, "web_app.service", Type.A)).isEqualTo("10.0.0.1, 10.0.0.2");
        cluster.await(services.deregister("Web_App", id));
        assertThat(ask(cluster, "Web_App.service", Type.A)).isEqualTo("10.0.0.2");

        cluster.await(cluster.node(1)
                .coordination()
                .kv()
                .commitSite(Txn.of(new Op.Delete(KeyRange.single(SiteKeys.state("west")), false))));
        assertThat(ask(cluster, "web_app.service.west", Type.A)).isEqualTo("no such name");
    }

    @Test
    void aSiteThatIsNotCopiedYetIsAFailureAndNoMissingName(Cluster cluster) throws IOException {
        SiteState begun =
                new SiteState("west", "", false, 0, Duration.ofHours(1), 0, 0, 0, 0, "", null, SiteScope.NOTHING);
        cluster.await(
                cluster.node(1).coordination().kv().commitSite(Txn.of(Op.put(SiteKeys.state("west"), begun.encode()))));
        assertThat(ask(cluster, "web_app.service.west", Type.A)).isEqualTo("failure");
        assertThat(ask(cluster, "service.west", Type.A)).isEmpty();

        copy(cluster, "west", "10.0.2.1", Duration.ofHours(1));
        assertThat(ask(cluster, "web_app.service.west", Type.A)).isEqualTo("10.0.2.1");
    }

    @Test
    void aServiceThatWasAddedToALinkIsAFailureUntilItIsCopied(Cluster cluster) throws IOException {
        OwnLinks.of(cluster.node(1).system()).add("west", new SiteScope(Set.of("web_app", "old"), Set.of()));
        assertThat(ask(cluster, "old.service.west", Type.A)).isEqualTo("failure");

        SiteScope copied = new SiteScope(Set.of("old"), Set.of());
        SiteState state = new SiteState("west", "", true, 0, Duration.ZERO, 0, 0, 0, 0, "", copied, SiteScope.NOTHING);
        cluster.await(
                cluster.node(1).coordination().kv().commitSite(Txn.of(Op.put(SiteKeys.state("west"), state.encode()))));

        assertThat(ask(cluster, "old.service.west", Type.A)).isEqualTo("no such name");
        assertThat(ask(cluster, "web_app.service.west", Type.A)).isEqualTo("failure");
        assertThat(ask(cluster, "web_app.service", Type.A)).isEqualTo("failure");
    }
}
