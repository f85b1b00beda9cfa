package io.murmuration.lab.rights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.security.Passwords;
import io.murmuration.security.Token;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Users, roles and tokens over time: through restarts, elections and many of them. */
@Tag("cluster")
@MurmurationTest(nodes = 3, config = "murmuration.consensus.raft { snapshot-entries = 50, kept-entries = 10 }")
@Tag("slow")
class ManagedUsersTest {

    private static void setUp(Cluster cluster) {
        Coordination node = cluster.leader().coordination();
        cluster.await(node.users().allow("shop", List.of(shop())));
        cluster.await(node.users().grant("ann", "shop"));
        cluster.await(node.kv().put("/shop/x", "1"));
        cluster.await(node.kv().put("/bank/x", "1"));
    }

    private static Permission shop() {
        return new Permission(KeyRange.prefix(Bytes.of("/shop/")), true, true);
    }

    private static Coordination ann(Node node) {
        return node.coordination().as(Caller.user("ann", "10.0.0.9"));
    }

    private static void fill(Cluster cluster, int count) {
        Coordination node = cluster.leader().coordination();
        for (int i = 0; i < count; i++) {
            cluster.await(node.kv().put("/fill", "" + i));
        }
    }

    private static Throwable failure(Cluster cluster, CompletionStage<?> stage) {
        return catchThrowable(() -> cluster.await(stage));
    }

    @Test
    void usersAfterARestartOfAllNodes(Cluster cluster) {
        setUp(cluster);
        Coordination node = cluster.leader().coordination();
        cluster.await(node.users().setPassword("ann", "long enough".toCharArray()));
        Token token = cluster.await(node.users().newToken("ann", 0));
        fill(cluster, 120);
        cluster.nodes().forEach(cluster.faults()::crash);
        cluster.faults().restart(cluster.node(1), cluster.node(2), cluster.node(3));

        Node after = cluster.follower();
        assertThat(cluster.await(ann(after).kv().get("/shop/x"))).isPresent();
        assertThat(failure(cluster, ann(after).kv().get("/bank/x"))).hasMessageContaining("may not read");
        assertThat(cluster.await(after.coordination().users().userOf(token))).contains("ann");
        assertThat(Passwords.fits(
                        "long enough".toCharArray(),
                        cluster.await(after.coordination().users().passwordHash("ann"))))
                .isTrue();
    }

    @Test
    void rightThatEndedWhileAReplicaWasCutOff(Cluster cluster) {
        setUp(cluster);
        Node cut = cluster.follower();
        Coordination ann = ann(cut);
        ReadMode stale = new ReadMode.Stale(Duration.ofHours(1));
        Op.Range x = Op.Range.of(Bytes.of("/shop/x"));
        cluster.time().advance(Duration.ofSeconds(2));
        assertThat(cluster.await(ann.kv().find(x, stale)).entries()).hasSize(1);
        List<WatchEvent> seen = new ArrayList<>();
        ann.kv().watch(WatchSpec.of(KeyRange.prefix(Bytes.of("/shop/"))), seen::add);
        cluster.await("the watch is open", () -> !seen.isEmpty());

        cluster.faults().isolate(cut);
        cluster.time().advance(Duration.ofSeconds(1));
        cluster.await(cluster.leader().coordination().users().revoke("ann", "shop"));
        fill(cluster, 200);
        cluster.faults().heal();
        cluster.time().advance(Duration.ofSeconds(20));
        cluster.await(cluster.leader().coordination().kv().put("/shop/x", "after"));
        cluster.time().advance(Duration.ofSeconds(2));

        assertThat(failure(cluster, ann.kv().find(x, stale))).hasMessageContaining("may not read");
        assertThat(seen).noneMatch(WatchEvent.Changed.class::isInstance);
        assertThat(seen.get(seen.size() - 1)).isInstanceOf(WatchEvent.Ended.class);
    }

    @Test
    void leaseOfAUserWhoIsDeletedStillExpires(Cluster cluster) {
        setUp(cluster);
        Coordination node = cluster.leader().coordination();
        Token token = cluster.await(node.users().newToken("ann", 0));
        Coordination program = cluster.follower().coordination().as(new Caller("ann", token.id(), ""));
        long lease = cluster.await(program.leases().grant(Duration.ofSeconds(20)));
        cluster.await(program.kv().commit(Txn.of(new Op.Put(Bytes.of("/shop/live"), Bytes.of("1"), lease, false))));
        cluster.await(node.users().deleteUser("ann"));
        assertThat(cluster.await(node.kv().get("/shop/live"))).isPresent();
        cluster.time().advance(Duration.ofSeconds(40));
        assertThat(cluster.await(node.kv().get("/shop/live"))).isEmpty();
        assertThat(cluster.await(node.leases().list())).noneMatch(each -> each.session() == lease);
    }

    @Test
    void roleThatIsMadeAgainHasNoFormerUsers(Cluster cluster) {
        setUp(cluster);
        Coordination node = cluster.leader().coordination();
        cluster.await(node.users().deleteRole("shop"));
        cluster.await(node.users().allow("shop", List.of(shop())));
        assertThat(failure(cluster, ann(cluster.follower()).kv().get("/shop/x")))
                .as("ann was never granted the new role")
                .isNotNull();
    }

    @Test
    void roleThatIsDeletedDuringGrantsStaysWithNobody(Cluster cluster) {
        setUp(cluster);
        Coordination leader = cluster.leader().coordination();
        Coordination follower = cluster.follower().coordination();
        for (int round = 0; round < 20; round++) {
            String role = "role" + round;
            cluster.await(leader.users().allow(role, List.of(shop())));
            List<CompletableFuture<?>> all = new ArrayList<>();
            for (int user = 0; user < 6; user++) {
                if (user == round % 6) {
                    all.add(follower.users().deleteRole(role).toCompletableFuture());
                }
                Coordination asked = user % 2 == 0 ? leader : follower;
                all.add(asked.users()
                        .grant("user" + user, role)
                        .exceptionally(refused -> null)
                        .toCompletableFuture());
            }
            all.forEach(cluster::await);

            assertThat(cluster.await(leader.users().users()))
                    .as("round %d", round)
                    .noneMatch(user -> user.roles().contains(role));
        }
    }

    @Test
    void rolesAreTakenThoughThereAreManyTokens(Cluster cluster) {
        setUp(cluster);
        Coordination node = cluster.leader().coordination();
        for (int made = 0; made < 10_000; made += 500) {
            List<CompletableFuture<?>> batch = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                batch.add(node.users().newToken("bot", 0).toCompletableFuture());
            }
            cluster.await(CompletableFuture.allOf(batch.toArray(CompletableFuture<?>[]::new)));
        }
        assertManaged(cluster);
    }

    private static void assertManaged(Cluster cluster) {
        Coordination node = cluster.leader().coordination();
        assertThat(cluster.await(node.users().users()))
                .anyMatch(each -> each.roles().contains("shop"));
        cluster.await(node.users().revoke("ann", "shop"));
        assertThat(failure(cluster, ann(cluster.follower()).kv().get("/shop/x")))
                .hasMessageContaining("user ann may not read key /shop/x");
        assertThat(cluster.await(node.users().deleteUser("ann"))).isTrue();
    }

    @Test
    void loginEndsInTimeThoughLeadersChange(Cluster cluster) {
        setUp(cluster);
        Coordination node = cluster.leader().coordination();
        long lease = cluster.await(node.leases().grant(Duration.ofMinutes(10)));
        Token login = cluster.await(node.users().newToken("ann", lease));
        for (int i = 0; i < 4; i++) {
            cluster.time().advance(Duration.ofMinutes(6));
            Node leader = cluster.leader();
            cluster.faults().crash(leader);
            cluster.leader();
            cluster.faults().restart(leader);
        }
        assertThat(cluster.await(cluster.leader().coordination().users().userOf(login)))
                .as("a login of 10 min after 24 min")
                .isEmpty();
    }

    @Test
    void theLeaseOfALoginEndsWithIt(Cluster cluster) {
        setUp(cluster);
        Coordination node = cluster.leader().coordination();
        long lease = cluster.await(node.leases().grant(Duration.ofHours(12)));
        Token login = cluster.await(node.users().newToken("ann", lease));
        assertThat(cluster.await(node.leases().list())).anyMatch(each -> each.session() == lease);

        assertThat(cluster.await(node.users().revokeToken(login.id()))).isTrue();

        assertThat(cluster.await(node.leases().list())).noneMatch(each -> each.session() == lease);
        assertThat(cluster.await(node.users().revokeToken(login.id()))).isFalse();
    }

    @Test
    void newPasswordEndsLogins(Cluster cluster) {
        setUp(cluster);
        Coordination node = cluster.leader().coordination();
        cluster.await(node.users().setPassword("ann", "long enough".toCharArray()));
        long lease = cluster.await(node.leases().grant(Duration.ofHours(12)));
        Token login = cluster.await(node.users().newToken("ann", lease));
        cluster.await(node.users().setPassword("ann", "another one".toCharArray()));
        assertThat(cluster.await(node.users().userOf(login))).isEmpty();
    }

    @Test
    void theAuditLogSaysWhatARefusedUserTried(Cluster cluster) {
        setUp(cluster);
        Coordination ann = ann(cluster.follower());
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger audit = (Logger) LoggerFactory.getLogger("murmuration.audit");
        audit.setLevel(Level.INFO);
        audit.addAppender(log);
        try {
            long replica = cluster.await(ann.admin().status()).leader();
            cluster.await(ann.admin().autopilot());
            assertThat(failure(cluster, ann.users().grant("ann", "root"))).hasMessageContaining("may not");
            assertThat(failure(cluster, ann.admin().remove(replica))).hasMessageContaining("may not write");
        } finally {
            audit.detachAppender(log);
            audit.setLevel(null);
        }

        List<String> refused = List.copyOf(log.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains("\"user\":\"ann\"") && line.contains("\"result\":\"refused\""))
                .toList();
        assertThat(refused).anySatisfy(line -> assertThat(line).contains("user ann has roles: root"));
        assertThat(refused)
                .anySatisfy(line -> assertThat(line)
                        .contains("\"action\":\"remove replica\",\"what\":\""
                                + cluster.leader().name() + "\""));
        assertThat(refused).as("everybody may see the autopilot").noneMatch(line -> line.contains("autopilot"));
    }

    @Test
    void onlyARoleThatAUserHasCanBeTakenAway(Cluster cluster) {
        setUp(cluster);
        assertThat(failure(cluster, cluster.leader().coordination().users().revoke("ann", "shopp")))
                .hasMessageContaining("user ann does not have role shopp: it has shop");
        assertThat(cluster.await(ann(cluster.follower()).kv().get("/shop/x"))).isPresent();
    }
}
