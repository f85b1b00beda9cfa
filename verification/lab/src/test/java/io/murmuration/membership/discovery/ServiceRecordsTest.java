package io.murmuration.membership.discovery;

import static io.murmuration.lab.kubernetes.NameServer.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.kubernetes.NameServer;
import io.murmuration.membership.member.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.Record;

@Tag("real-time")
@Timeout(60)
class ServiceRecordsTest {

    private static final String NAME = "_gossip._udp.murmuration.default.svc.cluster.local";
    private static final Address GIVEN = new Address("10.0.0.9", 7100);

    private NameServer dns;
    private long nowNanos;

    @BeforeEach
    void start() throws IOException {
        dns = new NameServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void stop() {
        dns.close();
    }

    private ServiceRecords records(List<Address> given) {
        String server = "dns://" + InetAddress.getLoopbackAddress().getHostAddress() + ":" + dns.port();
        return new ServiceRecords(given, List.of(NAME), Duration.ofSeconds(3), server, () -> nowNanos);
    }

    private static CompletableFuture<List<Address>> ask(ContactPoints points) {
        return points.contactPoints().toCompletableFuture();
    }

    private static List<Address> get(ContactPoints points) throws Exception {
        return ask(points).get(60, TimeUnit.SECONDS);
    }

    @Test
    void hostsAndPortsComeFromTheRecordsEachTime() throws Exception {
        dns.set(NAME, List.of(service(NAME, 2, 7101, "m-1.murmuration"), service(NAME, 1, 7100, "m-0.murmuration")));
        ServiceRecords records = records(List.of(GIVEN));

        assertThat(get(records))
                .containsExactly(GIVEN, new Address("m-0.murmuration", 7100), new Address("m-1.murmuration", 7101));

        dns.set(NAME, List.of(service(NAME, 1, 7102, "m-2.murmuration")));
        assertThat(get(records)).containsExactly(GIVEN, new Address("m-2.murmuration", 7102));
    }

    @Test
    void aNameThatDoesNotExistYetIsAskedAgainAndNamed() throws Exception {
        ServiceRecords records = records(List.of());

        assertThat(ask(records))
                .failsWithin(60, TimeUnit.SECONDS)
                .withThrowableThat()
                .withMessageContaining(NAME + "=the name does not exist");

        nowNanos += Duration.ofSeconds(3).toNanos();
        assertThat(get(records)).isEmpty();

        dns.set(NAME, List.of(service(NAME, 1, 7100, "m-0.murmuration")));
        assertThat(get(records)).hasSize(1);
    }

    @Test
    void theLastAnswerCountsWhileTheNameServerIsSilent() throws Exception {
        dns.set(NAME, List.of(service(NAME, 1, 7100, "m-0.murmuration")));
        ServiceRecords records = records(List.of());
        List<Address> before = get(records);

        dns.silent(true);

        assertThat(get(records)).isEqualTo(before).hasSize(1);
    }

    @Test
    void tooManyRecordsAreCutAndOthersWithoutAHostLeftOut() throws Exception {
        List<Record> many = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            many.add(service(NAME, i, 7100, i == 0 ? "" : "m-" + i));
        }
        dns.set(NAME, many);

        assertThat(get(records(List.of()))).hasSize(39).contains(new Address("m-1", 7100));
    }

    @Test
    void onlyNamesWithUnderscoresAreServiceRecords() {
        assertThat(ServiceRecords.isName(NAME)).isTrue();
        assertThat(ServiceRecords.isName("_gossip._udp.example.com.")).isTrue();
        assertThat(ServiceRecords.isName("_gossip._udp")).isFalse();
        assertThat(ServiceRecords.isName(NAME + ":7100")).isFalse();
        assertThat(ServiceRecords.isName("murmuration:7100")).isFalse();
        assertThat(ServiceRecords.isName("_a._udp." + "x.".repeat(130) + "y")).isFalse();
    }
}
