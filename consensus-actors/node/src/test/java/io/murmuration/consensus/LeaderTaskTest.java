package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Coordination.Leading;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Code that runs while a node leads or holds a lock. */
@Tag("real-time")
class LeaderTaskTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static TestNode a;
    private static TestNode b;

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

    @BeforeAll
    static void start() {
        a = TestNode.joined("a", "murmuration.consensus.expect = 1", List.of());
        get(a.coordination.start());
        b = TestNode.joined("b", "murmuration.consensus.role = client", List.of(a));
        get(b.coordination.start());
    }

    @AfterAll
    static void stop() {
        b.close();
        a.close();
    }

    private String next() throws InterruptedException {
        return String.valueOf(seen.poll(60, TimeUnit.SECONDS));
    }

    /** Works until it is interrupted. */
    private LeaderTask untilInterrupted(String node) {
        return leadership -> {
            seen.add(node + " leads");
            try {
                new CountDownLatch(1).await();
            } finally {
                seen.add(node + " stops, valid: " + leadership.isValid());
            }
        };
    }

    @Test
    void codeThatFailsAgainAndAgainLetsAnotherNodeTry() throws Exception {
        Leading broken = a.coordination.lead("broken", leadership -> {
            seen.add("a fails");
            throw new IllegalStateException("no database here");
        });
        assertThat(next()).isEqualTo("a fails");
        Leading healthy = b.coordination.lead("broken", untilInterrupted("b"));

        String news = next();
        while (news.equals("a fails")) {
            news = next();
        }
        assertThat(news).isEqualTo("b leads");
        healthy.close();
        broken.close();
    }

    @Test
    void theNextNodeLeadsWhenTheCodeOfTheFirstHasReturned() throws Exception {
        Leading first = a.coordination.lead("billing", untilInterrupted("a"));
        assertThat(next()).isEqualTo("a leads");
        Leading second = b.coordination.lead("billing", untilInterrupted("b"));

        first.close();

        assertThat(next()).isEqualTo("a stops, valid: true");
        assertThat(next()).isEqualTo("b leads");
        second.close();
        assertThat(seen).containsExactly("b stops, valid: true");
    }

    @Test
    void codeThatReturnsTakesItsTurnAgain() throws Exception {
        AtomicInteger turns = new AtomicInteger();
        LeaderTask once = leadership -> seen.add("turn " + turns.incrementAndGet() + " on "
                + Thread.currentThread().getName());

        try (Leading leading = a.coordination.lead("in-turn", once)) {
            assertThat(next()).isEqualTo("turn 1 on murmuration-leader-in-turn");
            assertThat(next()).isEqualTo("turn 2 on murmuration-leader-in-turn");
            assertThat(leading).isNotNull();
        }
    }

    @Test
    void codeMayEndItsOwnLeadership() throws Exception {
        CompletableFuture<Leading> own = new CompletableFuture<>();
        own.complete(a.coordination.lead("own", leadership -> {
            own.get().close();
            seen.add("closed");
        }));

        assertThat(seen.poll(10, TimeUnit.SECONDS)).isEqualTo("closed");
        own.get().close();
    }

    @Test
    void codeThatFailsIsStartedAgainUnderTheSameEpoch() throws Exception {
        LeaderTask failing = leadership -> {
            seen.add("epoch " + leadership.epoch());
            throw new IOException("wanted by the test");
        };

        try (Leading leading = a.coordination.lead("failing", failing)) {
            assertThat(next()).startsWith("epoch ").isEqualTo(next());
            assertThat(leading).isNotNull();
        }
    }

    @Test
    void oneNodeAtATimeRunsCodeUnderALock() throws Exception {
        a.coordination.locked("import", PATIENCE, held -> {
            assertThat(held.isValid()).isTrue();
            assertThatThrownBy(() -> b.coordination.locked("import", Duration.ofMillis(50), other -> seen.add("b")))
                    .isInstanceOfSatisfying(
                            CoordinationException.class,
                            late -> assertThat(late.reason()).isEqualTo(Reason.DEADLINE));
        });

        b.coordination.locked("import", PATIENCE, held -> seen.add("b after a"));
        assertThat(seen).containsExactly("b after a");
    }

    @Test
    void whatTheCodeUnderALockThrowsReachesItsCaller() throws Exception {
        IOException broken = new IOException("no such file");

        assertThatThrownBy(() -> a.coordination.locked("broken", PATIENCE, held -> {
                    throw broken;
                }))
                .isSameAs(broken);

        a.coordination.locked("broken", PATIENCE, held -> seen.add("free again"));
        assertThat(seen).containsExactly("free again");
    }

    @Test
    void anInterruptedCallerWaitsForItsCode() throws Exception {
        Thread caller = Thread.currentThread();

        assertThatThrownBy(() -> a.coordination.locked("interrupted", PATIENCE, held -> {
                    caller.interrupt();
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        seen.add("stopped, valid: " + held.isValid());
                    }
                }))
                .isInstanceOf(InterruptedException.class);

        assertThat(seen).containsExactly("stopped, valid: true");
    }
}
