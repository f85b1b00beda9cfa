package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The notice of a watch, while the last message of the actor is held up in its lane of Artery. */
@Tag("real-time")
@Tag("slow")
class NoticeOrderTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String PATIENT = "murmuration.membership.silence { floor = 60 s, ceiling = 90 s }\n";
    private static final Semaphore MAY_BE_READ = new Semaphore(0);

    record Job(ActorRef<Object> replyTo, ActorRef<Object> large) implements WireMessage {}

    /** Creating one takes a permit, also when it is read. */
    record Result(int round) implements WireMessage {
        Result {
            MAY_BE_READ.acquireUninterruptibly();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "advanced.inbound-lanes = 4",
                "advanced { inbound-lanes = 3, outbound-lanes = 2 }, large-message-destinations = [\"/user/large\"]"
            })
    void theNoticeComesAfterTheLastMessage(String artery) {
        String settings = PATIENT + "akka.remote.artery { " + artery + " }";
        try (TestNode a = TestNode.start("a", settings + "\nmurmuration.membership.join.grace = 100 ms");
                TestNode b = TestNode.start("b", settings)) {
            b.joined(a.joined());
            a.awaitLive("a", "b");
            b.awaitLive("a", "b");
            ActorRef<Object> large = a.kit.spawn(Behaviors.ignore(), "large");
            // Artery chooses a lane by the recipient's random id, so each round has a new watcher.
            for (int round = 0; round < 5; round++) {
                play(a, b, large, round);
            }
        }
    }

    private static void play(TestNode a, TestNode b, ActorRef<Object> large, int round) {
        MAY_BE_READ.release();
        Result result = new Result(round);
        ActorRef<Job> worker = b.kit.spawn(Behaviors.receiveMessage(job -> {
            job.large().tell("opens the stream for large messages, if there is one");
            job.replyTo().tell(result);
            return Behaviors.stopped();
        }));
        ActorRef<Job> remote = ActorRefResolver.get(a.kit.system())
                .resolveActorRef(ActorRefResolver.get(b.kit.system()).toSerializationFormat(worker));
        TestProbe<Object> watcher = a.kit.createTestProbe();

        a.membership.watch(remote, watcher.getRef(), "ended");
        remote.tell(new Job(watcher.getRef(), large));
        try {
            b.kit.createTestProbe().expectTerminated(worker, SOON);
            // The first round outlasts a flush, which is then sent again.
            watcher.expectNoMessage(Duration.ofMillis(round == 0 ? 1_500 : 200));
        } finally {
            MAY_BE_READ.release();
        }

        assertThat(watcher.receiveSeveralMessages(2, SOON)).containsExactly(result, "ended");
    }
}
