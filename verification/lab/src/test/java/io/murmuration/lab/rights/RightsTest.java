package io.murmuration.lab.rights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.UserAccount;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.rights.Area;
import io.murmuration.security.Token;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What users may do, in a cluster of three nodes. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
@Tag("slow")
class RightsTest {

    private Coordination node;
    private Coordination ann;
    private Coordination bob;

    @BeforeEach
    void usersWithRoles(Cluster cluster) {
        node = cluster.leader().coordination();
        ann = cluster.follower().coordination().as(Caller.user("ann", "10.0.0.9"));
        bob = cluster.follower().coordination().as(Caller.user("bob", "10.0.0.9"));
        allow(cluster, "shop", Area.KEY, "/shop/");
        allow(cluster, "shop", Area.LOCK, "shop/");
        allow(cluster, "keys", Area.KEY, "");
        cluster.await(node.users().grant("ann", "shop"));
        cluster.await(node.users().grant("bob", "keys"));
        cluster.await(node.kv().put("/bank/x", "secret"));
        cluster.await(node.kv().put("/shop/x", "1"));
    }

    private void allow(Cluster cluster, String role, Area area, String name) {
        List<Permission> both = area.ranges(name).stream()
                .map(range -> new Permission(range, true, true))
                .toList();
        cluster.await(node.users().allow(role, both));
    }

    private static void assertRefused(Cluster cluster, CompletionStage<?> request, String who) {
        CoordinationException refused = refusalOf(cluster, request);
        assertThat(refused.reason()).isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(refused).hasMessageContaining(who);
    }

    private static CoordinationException refusalOf(Cluster cluster, CompletionStage<?> request) {
        cluster.await("an answer", () -> request.toCompletableFuture().isDone());
        CompletionException failure = catchThrowableOfType(
                CompletionException.class, () -> request.toCompletableFuture().join());
        assertThat(failure).as("the request was not refused").isNotNull();
        return (CoordinationException) failure.getCause();
    }

    private static Bytes key(String text) {
        return Bytes.of(text);
    }

    @Test
    void userReadsAndWritesWhatItsRoleAllows(Cluster cluster) {
        assertThat(cluster.await(ann.kv().get("/shop/x")).orElseThrow().value()).isEqualTo(key("1"));
        cluster.await(ann.kv().put("/shop/y", "2"));
        assertThat(cluster.await(ann.kv().delete("/shop/y"))).isTrue();
        assertRefused(cluster, ann.kv().get("/bank/x"), "user ann may not read key /bank/x");
        assertRefused(cluster, ann.kv().put("/bank/x", "0"), "user ann may not write key /bank/x");
    }

    @Test
    void nothingOfATransactionIsDoneIfAPartIsNotAllowed(Cluster cluster) {
        Op allowed = new Op.Put(key("/shop/x"), key("9"), 0, false);
        List<Txn> holes = List.of(
                Txn.of(allowed, new Op.Put(key("/bank/x"), key("0"), 0, false)),
                Txn.of(allowed, Op.Range.of(key("/bank/x"))),
                Txn.of(allowed, new Op.Delete(KeyRange.prefix(key("/bank")), false)),
                Txn.of(allowed, new Op.PutSequential(key("/bank/"), key("0"), 0)),
                new Txn(List.of(Compare.valueIs(key("/bank/x"), key("secret"))), List.of(allowed), List.of()),
                new Txn(List.of(), List.of(allowed), List.of(Op.Range.of(key("/bank/x")))));

        for (Txn hole : holes) {
            assertRefused(cluster, ann.kv().commit(hole), "user ann may not ");
        }

        assertThat(cluster.await(node.kv().get("/shop/x")).orElseThrow().value())
                .isEqualTo(key("1"));
    }

    @Test
    void rightToWriteIsNoneToSeeThePreviousValue(Cluster cluster) {
        cluster.await(node.users()
                .allow("blind", List.of(new Permission(KeyRange.single(key("/bank/x")), false, true))));
        cluster.await(node.users().grant("ann", "blind"));

        cluster.await(ann.kv().put("/bank/x", "changed"));
        assertRefused(
                cluster,
                ann.kv().commit(Txn.of(new Op.Put(key("/bank/x"), key("0"), 0, true))),
                "user ann may not read");
    }

    @Test
    void leaseOfAnotherUserIsOutOfReach(Cluster cluster) {
        long lease = cluster.await(ann.leases().grant(77, Duration.ofMinutes(1)));
        cluster.await(ann.kv().commit(Txn.of(new Op.Put(key("/shop/bound"), key("1"), lease, false))));

        assertRefused(
                cluster,
                bob.kv().commit(Txn.of(new Op.Put(key("/z"), key("1"), lease, false))),
                "user bob may not use session 4d");
        assertRefused(cluster, bob.leases().revoke(lease), "user bob may not use session 4d");
        assertRefused(cluster, bob.leases().keepAlive(lease), "user bob may not use session 4d");
        assertRefused(cluster, bob.kv().keysOf(lease), "user bob may not use session 4d");
        assertRefused(cluster, bob.leases().list(), "user bob may not read");
        assertThat(cluster.await(ann.kv().keysOf(lease))).containsExactly(key("/shop/bound"));
        cluster.await(ann.leases().revoke(lease));
    }

    @Test
    void allKeysMakeNoAdministrator(Cluster cluster) {
        Held lock = cluster.await(ann.locks().lock("shop/a").tryAcquire()).orElseThrow();

        cluster.await(bob.kv().put("/anything", "1"));
        assertRefused(cluster, bob.locks().lock("shop/a").tryAcquire(), "user bob may not write");
        assertRefused(cluster, bob.users().grant("bob", "root"), "user bob may not write users and roles");
        assertRefused(cluster, bob.users().revokeToken("x"), "user bob may not write");
        assertRefused(cluster, bob.users().users(), "user bob may not read");
        assertRefused(cluster, bob.admin().transfer(1), "user bob may not write admin raft");
        assertRefused(cluster, bob.admin().pauseAutopilot("why"), "user bob may not write");
        assertRefused(cluster, bob.kv().compact(2), "user bob may not write admin store");
        assertThat(lock.isValid()).isTrue();
    }

    @Test
    void nobodyReadsUsersAndTokensAsKeys(Cluster cluster) {
        cluster.await(node.users().newToken("ann", 0));

        var all = cluster.await(node.kv().find(Op.Range.of(KeyRange.ALL), ReadMode.LINEARIZABLE));
        assertThat(all.entries()).extracting(each -> each.key().utf8()).containsExactly("/bank/x", "/shop/x");
        assertThat(all.count()).isEqualTo(2);
        assertThat(cluster.await(node.kv().get("/_auth/user/ann"))).isEmpty();
        assertThat(cluster.await(node.kv().children("/_auth/user")).entries()).isEmpty();
        Compare guess = Compare.present(key("/_auth/user/ann"));
        assertThat(cluster.await(node.kv().commit(new Txn(List.of(guess), List.of(), List.of())))
                        .succeeded())
                .isFalse();
        assertThat(cluster.await(bob.kv().find(Op.Range.of(KeyRange.ALL), ReadMode.LINEARIZABLE))
                        .count())
                .isEqualTo(2);
    }

    @Test
    void watchEndsWithTheRightToItAndALockWithItsLease(Cluster cluster) {
        List<WatchEvent> seen = new ArrayList<>();
        List<WatchEvent> ofOther = new ArrayList<>();
        ann.kv().watch(WatchSpec.of(KeyRange.prefix(key("/shop/"))), seen::add);
        bob.kv().watch(WatchSpec.of(KeyRange.prefix(key("/shop/"))), ofOther::add);
        Held lock = cluster.await(ann.locks().lock("shop/a").tryAcquire()).orElseThrow();
        cluster.await("the watches are open", () -> !seen.isEmpty() && !ofOther.isEmpty());

        cluster.await(node.users().revoke("ann", "shop"));
        cluster.await(node.kv().put("/shop/x", "after"));
        cluster.await("the watch has ended", () -> seen.get(seen.size() - 1) instanceof WatchEvent.Ended);

        assertThat(seen).noneMatch(WatchEvent.Changed.class::isInstance);
        assertThat(((WatchEvent.Ended) seen.get(seen.size() - 1)).why())
                .isEqualTo("user ann may not read keys that start with /shop/");
        cluster.await("others go on", () -> ofOther.stream().anyMatch(WatchEvent.Changed.class::isInstance));
        assertRefused(cluster, ann.locks().lock("shop/b").tryAcquire(), "user ann may not write");
        assertThat(lock.isValid()).isTrue();
        cluster.await(lock.release());
    }

    @Test
    void tokenCountsAsLongAsItIsThere(Cluster cluster) {
        long lease = cluster.await(node.leases().grant(Duration.ofSeconds(30)));
        Token lasting = cluster.await(node.users().newToken("ann", 0));
        Token login = cluster.await(node.users().newToken("ann", lease));
        assertThat(cluster.await(node.users().userOf(lasting))).contains("ann");
        assertThat(cluster.await(node.users().userOf(new Token(lasting.id(), login.secret()))))
                .isEmpty();
        Coordination program = cluster.follower().coordination().as(new Caller("ann", lasting.id(), ""));
        Coordination person = cluster.follower().coordination().as(new Caller("ann", login.id(), ""));
        cluster.await(program.kv().put("/shop/x", "2"));
        cluster.await(person.kv().put("/shop/x", "3"));

        cluster.time().advance(Duration.ofMinutes(1));
        assertRefused(cluster, person.kv().put("/shop/x", "4"), "the token of user ann is not valid");
        cluster.await(program.kv().put("/shop/x", "5"));
        cluster.await(node.users().revokeToken(lasting.id()));
        assertRefused(cluster, program.kv().put("/shop/x", "6"), "the token of user ann is not valid");
        cluster.await(ann.kv().put("/shop/x", "7"));
    }

    @Test
    void deletedUserAndRoleLeaveNothing(Cluster cluster) {
        cluster.await(node.users().newToken("ann", 0));
        cluster.await(node.users().setPassword("ann", "long enough".toCharArray()));
        assertThat(cluster.await(node.users().users()))
                .extracting(UserAccount::name)
                .containsExactly("ann", "bob");

        assertThat(cluster.await(node.users().deleteUser("ann"))).isTrue();
        assertThat(cluster.await(node.users().deleteUser("ann"))).isFalse();
        assertThat(cluster.await(node.users().deleteRole("keys"))).isTrue();

        assertThat(cluster.await(node.users().users()))
                .extracting(UserAccount::name)
                .containsExactly("bob");
        assertRefused(cluster, ann.kv().get("/shop/x"), "user ann may not read");
        assertRefused(cluster, bob.kv().get("/shop/x"), "user bob may not read");
    }

    @Test
    void roleMustExistAndNamesAreChecked(Cluster cluster) {
        assertThat(refusalOf(cluster, node.users().grant("ann", "nobody"))).hasMessage("there is no role 'nobody'");
        assertThat(refusalOf(cluster, node.users().grant("a/b", "shop")).reason())
                .isEqualTo(Reason.MALFORMED);
        cluster.await(node.users().grant("ann", "root"));
        cluster.await(ann.users().grant("bob", "root"));
        cluster.await(bob.kv().get("/bank/x"));
    }

    @Test
    void forgottenUserBeginsAnew(Cluster cluster) {
        cluster.await(ann.kv().put("/shop/x", "2"));
        ann.forget();
        cluster.time().advance(Duration.ofSeconds(5));
        cluster.await(ann.kv().put("/shop/x", "3"));
        assertThat(cluster.await(node.kv().get("/shop/x")).orElseThrow().value())
                .isEqualTo(key("3"));
    }
}
