package io.murmuration.etcd.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.internal.caller.Callers;
import io.murmuration.consensus.rights.EtcdCallers;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a sender cannot use up: guesses of a password, and the node's room for senders. */
@Tag("real-time")
class LimitsTest {

    private final Cluster cluster = Cluster.start(ClusterSettings.of(1));
    private final MemoryPort port = new MemoryPort(cluster, cluster.node(1));
    private long nowNanos;

    @AfterEach
    void close() {
        cluster.close();
    }

    private EtcdCall call() {
        return port.open("etcdserverpb.KV/Range", Map.of()).call;
    }

    private String login(PasswordChecks checks, String user, String password, String kept) {
        return checks.fits(call(), user, password, kept)
                .handle((fits, failure) -> failure == null
                        ? fits.toString()
                        : EtcdException.of(failure).getMessage())
                .toCompletableFuture()
                .join();
    }

    @Test
    void afterFiveWrongPasswordsTheirUserWaitsTwiceAsLongEachTime() {
        PasswordChecks checks = new PasswordChecks(Runnable::run, () -> nowNanos, true);
        String kept = checks.hash(call(), "right").toCompletableFuture().join();
        for (int i = 0; i < 5; i++) {
            assertThat(login(checks, "ann", "wrong", kept)).isEqualTo("false");
        }

        assertThat(login(checks, "ann", "right", kept)).endsWith("too many requests");
        assertThat(login(checks, "bob", "right", kept)).isEqualTo("true");
        nowNanos += Duration.ofMillis(500).toNanos();
        assertThat(login(checks, "ann", "wrong", kept)).isEqualTo("false");
        nowNanos += Duration.ofMillis(999).toNanos();
        assertThat(login(checks, "ann", "right", kept)).endsWith("too many requests");
        nowNanos += Duration.ofMillis(1).toNanos();
        assertThat(login(checks, "ann", "right", kept)).isEqualTo("true");
    }

    @Test
    void aSenderBeyondAThousandIsRefusedUntilAnotherHasNoCall() {
        Senders senders = new Senders(cluster.node(1).system(), name -> false);
        List<EtcdCall> calls = IntStream.range(0, 1_000).mapToObj(i -> call()).toList();
        for (int i = 0; i < calls.size(); i++) {
            senders.enter(calls.get(i), EtcdCallers.certified("user" + i, "10.0.0.1"), "user" + i);
        }
        Caller late = EtcdCallers.certified("late", "10.0.0.1");

        assertThatThrownBy(() -> senders.enter(call(), late, "late")).hasMessageContaining("too many requests");
        calls.get(500).cancelled();
        assertThat(senders.enter(call(), late, "late")).isNotNull();
    }

    @Test
    void anIdleCallerKeepsItsSessionWhileAnotherPortUsesIt() {
        Coordination node = cluster.node(1).coordination();
        AtomicBoolean isInUse = new AtomicBoolean(true);
        Callers<Coordination> idle = new Callers<>(node, () -> nowNanos, Callers.MOST, user -> false);
        Callers<Coordination> busy = new Callers<>(node, () -> nowNanos, Callers.MOST, user -> isInUse.get());
        Caller both = Caller.node("beta", "10.0.0.1");
        assertThat(idle.of(both, user -> user)).isPresent();
        Coordination beta = busy.of(both, user -> user).orElseThrow();
        Session session = cluster.await(beta.openSession(Duration.ofMinutes(1)));
        Runnable tenMinutesPass = () -> {
            nowNanos += Duration.ofMinutes(10).toNanos();
            List.of(idle, busy).forEach(Callers::forgetIdle);
            cluster.time().advance(Duration.ofSeconds(1));
        };

        tenMinutesPass.run();
        assertThat(idle.all()).isEmpty();
        assertThat(session.isValid()).isTrue();

        isInUse.set(false);
        tenMinutesPass.run();
        assertThat(session.isValid()).isFalse();
    }

    @Test
    void aPortThatAllowsMoreCallersInUseForgetsNoneOfThem() {
        AtomicBoolean isInUse = new AtomicBoolean(true);
        Callers<Integer> callers =
                new Callers<>(cluster.node(1).coordination(), () -> nowNanos, 2_000, number -> isInUse.get());
        IntStream.range(0, 1_500).forEach(i -> callers.of(Caller.user("user" + i, "10.0.0.1"), user -> i));
        assertThat(callers.all()).hasSize(1_500);

        isInUse.set(false);
        assertThat(callers.of(Caller.user("late", "10.0.0.1"), user -> -1)).contains(-1);
        assertThat(callers.all()).hasSize(Callers.MOST).startsWith(501);
    }
}
