package io.murmuration.services.internal.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.Address;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

@Tag("real-time")
class DnsServerTest {

    private final Map<String, List<ServiceInstance>> services = new TreeMap<>();
    private final Map<String, CompletableFuture<List<InetAddress>>> hosts = new TreeMap<>();
    private boolean complete = true;
    private DnsServer server;

    private final DnsAnswers.Source source = new DnsAnswers.Source() {
        @Override
        public boolean knows(String service) {
            return complete;
        }

        @Override
        public boolean has(String service) {
            return services.containsKey(service);
        }

        @Override
        public List<ServiceInstance> inRotation(String service) {
            return services.getOrDefault(service, List.of());
        }

        @Override
        public CompletionStage<List<InetAddress>> addresses(String host) {
            return hosts.getOrDefault(host, CompletableFuture.completedFuture(List.of()));
        }
    };

    @BeforeEach
    void start() throws IOException {
        server = DnsServer.start(source, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1, 128);
        add("billing", "10.0.0.1", 8080);
        add("billing", "10.0.0.1", 8081);
        add("billing", "10.0.0.2", 8080);
        add("billing", "::1", 8080);
        add("mail", "mail.example.com", 25);
        services.put("broken", List.of());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void add(String service, String address, int port) {
        services.computeIfAbsent(service, none -> new ArrayList<>())
                .add(new ServiceInstance(
                        service, address + port, address, port, Collections.emptyMap(), "", 0, Health.PASSING, ""));
    }

    private Message ask(String name, int type, boolean tcp) throws IOException {
        SimpleResolver resolver = new SimpleResolver(server.address());
        resolver.setTimeout(Duration.ofSeconds(30));
        resolver.setTCP(tcp);
        resolver.setIgnoreTruncation(true);
        return resolver.send(Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN)));
    }

    private List<String> answers(String name, int type) throws IOException {
        Message response = ask(name, type, false);
        assertThat(response.getRcode()).isEqualTo(Rcode.NOERROR);
        return response.getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .sorted()
                .toList();
    }

    @Test
    void theErrorOfATakenPortNamesTheSetting() {
        assertThatThrownBy(() -> DnsServer.start(source, server.address(), 1, 128))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(String.valueOf(server.address().getPort()))
                .hasMessageContaining("set murmuration.services.dns.bind.port to a free port");
    }

    @Test
    void anAddressThatIsNoNameOfDnsIsLeftOut() throws IOException {
        List.of("a..b", "x".repeat(70), "%2Frun%2Fweb.sock").forEach(address -> add("odd", address, 80));
        assertThat(answers("odd.service.murmuration.", Type.A)).isEmpty();

        add("odd", "web_1", 80);
        assertThat(answers("odd.service.murmuration.", Type.A)).containsExactly("web_1.");
        assertThat(answers("odd.service.murmuration.", Type.SRV)).containsExactly("1 1 80 web_1.");
    }

    @Test
    void aServiceHasAddresses() throws IOException {
        assertThat(answers("billing.service.murmuration.", Type.A)).containsExactly("10.0.0.1", "10.0.0.2");
        assertThat(answers("BILLING.Service.Murmuration.", Type.AAAA)).containsExactly("0:0:0:0:0:0:0:1");
        assertThat(answers("mail.service.murmuration.", Type.A)).containsExactly("mail.example.com.");
    }

    @Test
    void aServiceWithoutAddressesOfATypeExists() throws IOException {
        add("old", "10.0.0.9", 80);
        assertThat(answers("old.service.murmuration.", Type.AAAA)).isEmpty();
    }

    @Test
    void aNameWithAddressesIsNoAlias() throws IOException {
        add("mixed", "10.0.0.9", 80);
        add("mixed", "mixed.example.com", 80);
        assertThat(answers("mixed.service.murmuration.", Type.A)).containsExactly("10.0.0.9");
        // A resolver that has an alias uses it for all types.
        assertThat(answers("mixed.service.murmuration.", Type.AAAA)).isEmpty();
        assertThat(answers("mixed.service.murmuration.", Type.CNAME)).isEmpty();
    }

    @Test
    void manyInstancesOfAnotherKindDoNotHideAnAddress() throws IOException {
        for (int i = 0; i < 3_000; i++) {
            add("many", "::" + Integer.toHexString(i + 2), 8080);
        }
        add("many", "10.0.0.9", 8080);
        assertThat(answers("many.service.murmuration.", Type.A)).containsExactly("10.0.0.9");
        assertThat(ask("many.service.murmuration.", Type.AAAA, true).getSection(Section.ANSWER))
                .hasSize(500);
    }

    @Test
    void anSrvRecordHasThePortAndANameThatIsResolvedHere() throws IOException {
        Message response = ask("_billing._tcp.service.murmuration.", Type.SRV, false);
        assertThat(response.getSection(Section.ANSWER)).hasSize(4);
        assertThat(response.getSection(Section.ADDITIONAL)).hasSize(3 + 1);
        for (Record record : response.getSection(Section.ANSWER)) {
            SRVRecord srv = (SRVRecord) record;
            assertThat(srv.getTTL()).isEqualTo(1);
            boolean six = srv.getTarget().getLabelString(0).length() == 32;
            assertThat(answers(srv.getTarget().toString(), six ? Type.AAAA : Type.A))
                    .hasSize(1);
        }
        assertThat(answers("0a000002.addr.murmuration.", Type.A)).containsExactly("10.0.0.2");
    }

    @Test
    void anUnknownNameIsToldFromOneWithoutAnswers() throws IOException {
        assertThat(ask("other.service.murmuration.", Type.A, false).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(ask("zz.addr.murmuration.", Type.A, false).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        for (String name : List.of("broken.service.murmuration.", "service.murmuration.", "murmuration.")) {
            Message none = ask(name, Type.A, false);
            assertThat(none.getRcode()).as(name).isEqualTo(Rcode.NOERROR);
            assertThat(none.getSection(Section.ANSWER)).isEmpty();
            assertThat(none.getSection(Section.AUTHORITY)).hasSize(1);
        }
        assertThat(answers("mail.service.murmuration.", Type.TXT)).isEmpty();
    }

    @Test
    void namesOfOthersAreRefusedAndNobodyIsAsked() throws IOException {
        assertThat(ask("example.com.", Type.A, false).getRcode()).isEqualTo(Rcode.REFUSED);
    }

    @Test
    void nobodyGetsAnAnswerBeforeTheCatalogueWasRead() throws Exception {
        complete = false;
        DnsAnswers answers = new DnsAnswers(source, InetAddress.getLoopbackAddress(), 1);
        for (String name : List.of("billing.service.murmuration.", "other.service.murmuration.", "murmuration.")) {
            byte[] query = query(name, Type.A);
            assertThat(answers.answer(query, true).toCompletableFuture().get()).isEmpty();
            complete = true;
            assertThat(answers.answer(query, true).toCompletableFuture().get()).isPresent();
            complete = false;
        }
    }

    private static byte[] query(String name, int type) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN))
                .toWire();
    }

    @Test
    void anInstanceWithAHostNameHasTheAddressesOfTheHost() throws IOException {
        host("db1.example.internal", "10.5.5.5", "10.5.5.6");
        add("db", "db1.example.internal", 5432);
        add("db", "10.5.5.9", 5432);
        assertThat(answers("db.service.murmuration.", Type.A)).containsExactly("10.5.5.5", "10.5.5.6", "10.5.5.9");
        assertThat(answers("db.service.murmuration.", Type.AAAA)).isEmpty();
        assertThat(answers("db.service.murmuration.", Type.CNAME)).isEmpty();
        Message ports = ask("_db._tcp.service.murmuration.", Type.SRV, false);
        assertThat(ports.getSection(Section.ANSWER))
                .extracting(record -> ((SRVRecord) record).getTarget().toString())
                .containsExactlyInAnyOrder("db1.example.internal.", "0a050509.addr.murmuration.");
        assertThat(ports.getSection(Section.ADDITIONAL))
                .filteredOn(record -> record.getName().toString().equals("db1.example.internal."))
                .extracting(Record::rdataToString)
                .containsExactlyInAnyOrder("10.5.5.5", "10.5.5.6");
    }

    private void host(String name, String... addresses) throws IOException {
        List<InetAddress> found = new ArrayList<>();
        for (String address : addresses) {
            found.add(InetAddress.getByName(address));
        }
        hosts.put(name, CompletableFuture.completedFuture(found));
    }

    @Test
    void aSlowLookupDelaysOnlyWhoAsksForThatService() throws Exception {
        hosts.put("slow.example.internal", new CompletableFuture<>());
        add("slow", "slow.example.internal", 5432);
        SimpleResolver resolver = new SimpleResolver(server.address());
        resolver.setTimeout(Duration.ofSeconds(30));
        CompletionStage<Message> waiting = resolver.sendAsync(
                Message.newQuery(Record.newRecord(Name.fromString("slow.service.murmuration."), Type.A, DClass.IN)));
        assertThat(answers("billing.service.murmuration.", Type.A)).hasSize(2);
        assertThat(waiting.toCompletableFuture()).isNotDone();
        hosts.get("slow.example.internal").complete(List.of(InetAddress.getByName("10.5.5.5")));
        assertThat(waiting.toCompletableFuture().get().getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .containsExactly("10.5.5.5");
    }

    @Test
    void namesAboveOthersExist() throws IOException {
        for (String name : List.of(
                "murmuration.",
                "service.murmuration.",
                "_tcp.service.murmuration.",
                "_TCP.Service.murmuration.",
                "addr.murmuration.",
                "ns.murmuration.")) {
            assertThat(ask(name, Type.TXT, false).getRcode()).as(name).isEqualTo(Rcode.NOERROR);
        }
        for (String name : List.of(
                "other.murmuration.",
                "_udp.service.murmuration.",
                "x._tcp.service.murmuration.",
                "_billing._udp.service.murmuration.",
                "x.billing.service.murmuration.",
                "x.0a000001.addr.murmuration.")) {
            assertThat(ask(name, Type.A, false).getRcode()).as(name).isEqualTo(Rcode.NXDOMAIN);
        }
    }

    @Test
    void theZoneHasItsRecordsInTheAnswer() throws IOException {
        assertThat(answers("murmuration.", Type.SOA)).singleElement().asString().startsWith("ns.murmuration. ");
        assertThat(ask("murmuration.", Type.SOA, false).getSection(Section.AUTHORITY))
                .isEmpty();
        assertThat(answers("murmuration.", Type.NS)).containsExactly("ns.murmuration.");
        assertThat(answers("ns.murmuration.", Type.A)).containsExactly("127.0.0.1");
        assertThat(ask("other.service.murmuration.", Type.A, false).getSection(Section.AUTHORITY))
                .singleElement()
                .isInstanceOf(SOARecord.class);
    }

    @Test
    void whoReadsTruncatedPortsGetsTheSameOnesWhileNothingChanges() throws IOException {
        for (int i = 0; i < 2_000; i++) {
            add("large", "10.0." + i / 250 + "." + i % 250, 8080);
        }
        for (boolean tcp : List.of(false, true)) {
            List<String> first = ports(tcp);
            assertThat(first).hasSizeBetween(5, 500);
            List<List<Record>> orders = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                assertThat(ports(tcp)).isEqualTo(first);
                orders.add(
                        ask("_large._tcp.service.murmuration.", Type.SRV, tcp).getSection(Section.ANSWER));
            }
            assertThat(orders).as("the order is another one each time").doesNotHaveDuplicates();
            // One that leaves is replaced, and the others stay.
            services.get("large").removeIf(instance -> first.get(0).contains(hex(instance)));
            assertThat(ports(tcp)).hasSameSizeAs(first).containsAll(first.subList(1, first.size()));
        }
    }

    private static String hex(ServiceInstance instance) {
        return HexFormat.of().formatHex(Address.toByteArray(instance.address(), Address.IPv4));
    }

    private List<String> ports(boolean tcp) throws IOException {
        return ask("_large._tcp.service.murmuration.", Type.SRV, tcp).getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .sorted()
                .toList();
    }

    @Test
    void aLargeAnswerIsTruncatedOverUdpAndWholeOverTcp() throws IOException {
        for (int i = 0; i < 200; i++) {
            add("large", "10.0.1." + i, 8080);
        }
        Message udp = ask("_large._tcp.service.murmuration.", Type.SRV, false);
        assertThat(udp.getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(udp.getSection(Section.ANSWER)).hasSizeBetween(5, 199);
        Message tcp = ask("_large._tcp.service.murmuration.", Type.SRV, true);
        assertThat(tcp.getHeader().getFlag(Flags.TC)).isFalse();
        assertThat(tcp.getSection(Section.ANSWER)).hasSize(200);
    }

    @Test
    @Timeout(120)
    @Tag("slow")
    void clientsThatDoNotReadTheirAnswersMakeRoomForOthers() throws IOException {
        for (int i = 0; i < 500; i++) {
            add("large", "10.1." + i / 250 + "." + i % 250, 80);
        }
        server.close();
        server = DnsServer.start(source, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1, 2);
        Name large = Name.fromString("_large._tcp.service.murmuration.");
        byte[] query =
                Message.newQuery(Record.newRecord(large, Type.SRV, DClass.IN)).toWire();
        ByteBuffer framed = ByteBuffer.allocate(query.length + 2);
        framed.putShort((short) query.length).put(query).flip();
        try (SocketChannel one = SocketChannel.open();
                SocketChannel other = SocketChannel.open()) {
            Map<SocketChannel, ByteBuffer> clients = Map.of(one, framed, other, framed.duplicate());
            for (SocketChannel client : clients.keySet()) {
                client.setOption(StandardSocketOptions.SO_RCVBUF, 4_096);
                client.connect(server.address());
                client.configureBlocking(false);
            }
            Optional<Message> answer = Optional.empty();
            while (answer.isEmpty()) {
                assertThat(Thread.currentThread().isInterrupted()).isFalse();
                clients.forEach(DnsServerTest::sendAgainAndAgain);
                try {
                    answer = Optional.of(ask("billing.service.murmuration.", Type.A, true));
                } catch (IOException refused) {
                    // not yet
                }
            }
            assertThat(answer.get().getSection(Section.ANSWER)).hasSize(2);
        }
    }

    private static void sendAgainAndAgain(SocketChannel client, ByteBuffer query) {
        try {
            while (client.write(query) > 0) {
                if (!query.hasRemaining()) {
                    query.rewind();
                }
            }
        } catch (IOException closed) {
            // the server needs the connection for others
        }
    }

    @Test
    void damagedQueriesGetAnErrorOrNothing() throws IOException {
        Random random = new Random(1);
        DnsAnswers answers = new DnsAnswers(source, InetAddress.getLoopbackAddress(), 1);
        byte[] good = Message.newQuery(
                        Record.newRecord(Name.fromString("billing.service.murmuration."), Type.ANY, DClass.IN))
                .toWire();
        for (int i = 0; i < 20_000; i++) {
            byte[] packet = new byte[random.nextInt(good.length + 20)];
            System.arraycopy(good, 0, packet, 0, Math.min(good.length, packet.length));
            for (int damage = random.nextInt(4); damage > 0 && packet.length > 0; damage--) {
                packet[random.nextInt(packet.length)] = (byte) random.nextInt();
            }
            answers.answer(packet, true)
                    .toCompletableFuture()
                    .join()
                    .ifPresent(response -> assertThat(response.length).isBetween(12, 1_232));
        }
    }
}
