package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorPath;
import akka.actor.ActorRefProvider;
import akka.actor.Dropped;
import akka.actor.ExtendedActorSystem;
import akka.actor.LocalRef;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import io.murmuration.membership.internal.actor.DirectRef;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

    /** Its mailbox is slow: each message is delivered when the test gives a permit. */
    @SuppressWarnings("serial") // Akka serializes a reference as its path
    private static final class SlowWatcher extends DirectRef implements LocalRef {

        final Semaphore permits = new Semaphore(0);
        private final ActorPath path;
        private final ActorRef<Object> probe;

        SlowWatcher(ActorRefProvider provider, ActorRef<Object> probe, int uid) {
            super(provider);
            this.probe = probe;
            path = provider.tempPath().withUid(uid);
            provider.registerTempActor(this, path);
        }

        @Override
        public ActorPath path() {
            return path;
        }

        @Override
        public boolean isLocal() {
            return true;
        }

        @Override
        public void $bang(Object message, akka.actor.@Nullable ActorRef sender) {
            if (message instanceof Integer) {
                permits.acquireUninterruptibly();
            }
            probe.tell(message);
        }
    }

    @Test
    void theNoticeWaitsForAMessageThatItsLaneHasReadAndNotDelivered() {
        // A lane reads ahead when it reaches this limit of steps, usually after dozens of messages.
        String often = "akka.remote.artery.advanced.materializer.sync-processing-limit = 2\n";
        try (TestNode a = TestNode.start("a", PATIENT + often + "murmuration.membership.join.grace = 100 ms");
                TestNode b = TestNode.start("b", PATIENT)) {
            b.joined(a.joined());
            a.awaitLive("a", "b");
            b.awaitLive("a", "b");
            // Some of these watchers have another lane than the notice.
            for (int uid = 1; uid <= 4; uid++) {
                deliverSlowly(a, b, uid);
            }
        }
    }

    private static void deliverSlowly(TestNode a, TestNode b, int uid) {
        TestProbe<Object> seen = a.kit.createTestProbe();
        SlowWatcher slow = new SlowWatcher(provider(a), seen.getRef(), uid);
        ActorRef<Object> watcher = Adapter.toTyped(slow);
        // Akka finds a temporary actor only by a path without its id.
        ActorRef<Object> fromB = ActorRefResolver.get(b.kit.system())
                .resolveActorRef(
                        watcher.path().toStringWithAddress(a.kit.system().address()));
        List<Integer> results = IntStream.range(0, 50).boxed().toList();
        ActorRef<Job> worker = b.kit.spawn(Behaviors.receiveMessage(job -> {
            results.forEach(fromB::tell);
            return Behaviors.stopped();
        }));
        ActorRef<Job> remote = at(a, b, worker);

        a.membership.watch(remote, watcher, "ended");
        remote.tell(new Job(watcher, watcher));
        try {
            b.kit.createTestProbe().expectTerminated(worker, SOON);
            for (int result : results) {
                // The flush joins the lane during the first wait.
                if (result == 0 || result >= results.size() - 2) {
                    seen.expectNoMessage(Duration.ofMillis(200));
                }
                slow.permits.release();
                seen.expectMessage(SOON, result);
            }
        } finally {
            slow.permits.release(results.size());
        }

        seen.expectMessage(SOON, "ended");
    }

    /** The worst case: the lane is so slow that all flushes wait in it together. */
    @ParameterizedTest
    @ValueSource(ints = {2, 6})
    void aLaneDeliversItsMessagesBeforeItHasAcknowledgedAllFlushes(int steps) {
        String lanes = "akka.remote.artery.advanced { inbound-lanes = 2, materializer.sync-processing-limit = " + steps
                + " }\n";
        try (TestNode a = TestNode.start("a", PATIENT + lanes + "murmuration.membership.join.grace = 100 ms");
                TestNode b = TestNode.start("b", PATIENT)) {
            b.joined(a.joined());
            b.awaitLive("a", "b");
            for (int messages = 2; messages <= 12; messages++) {
                flushBehind(a, b, messages);
            }
        }
    }

    private static void flushBehind(TestNode a, TestNode b, int messages) {
        TestProbe<Object> seen = a.kit.createTestProbe();
        TestProbe<Object> acknowledgements = b.kit.createTestProbe();
        SlowWatcher slow = new SlowWatcher(provider(a), seen.getRef(), messages);
        ActorRef<Object> fromB = ActorRefResolver.get(b.kit.system())
                .resolveActorRef(slow.path().toStringWithAddress(a.kit.system().address()));
        ArteryTransport artery = (ArteryTransport) ((RemoteActorRefProvider) provider(b)).transport();
        try {
            IntStream.range(0, messages).forEach(fromB::tell);
            for (int i = 0; i < FlushActor.FLUSHES; i++) {
                artery.association(a.kit.system().address())
                        .sendFlush(Adapter.toClassic(acknowledgements.getRef()), true);
            }
            acknowledgements.receiveSeveralMessages(FlushActor.FLUSHES, SOON); // of the other lane

            slow.permits.release(messages - 1);
            seen.receiveSeveralMessages(messages - 1, SOON);

            assertThatThrownBy(
                            () -> acknowledgements.receiveSeveralMessages(FlushActor.FLUSHES, Duration.ofMillis(150)),
                            "all flushes are acknowledged before the last of %d messages",
                            messages)
                    .isInstanceOf(AssertionError.class);
        } finally {
            slow.permits.release(messages);
        }
        seen.expectMessage(SOON, messages - 1);
    }

    @Test
    void thousandsOfWatchesThatBeginAndEndAtOnceDoNotOverflowTheQueue() {
        try (TestNode a = TestNode.start("a", PATIENT + "murmuration.membership.join.grace = 100 ms");
                TestNode b = TestNode.start("b", PATIENT)) {
            b.joined(a.joined());
            a.awaitLive("a", "b");
            b.awaitLive("a", "b");
            TestProbe<Dropped> dropped = a.kit.createTestProbe();
            for (TestNode node : List.of(a, b)) {
                node.kit
                        .system()
                        .classicSystem()
                        .eventStream()
                        .subscribe(Adapter.toClassic(dropped.getRef()), Dropped.class);
            }
            List<ActorRef<Job>> workers = IntStream.range(0, 10_000)
                    .mapToObj(i -> b.kit.spawn(Behaviors.<Job>receiveMessage(job -> Behaviors.stopped())))
                    .toList();
            List<ActorRef<Job>> remote =
                    workers.stream().map(worker -> at(a, b, worker)).toList();
            TestProbe<Object> leaving = a.kit.createTestProbe();
            TestProbe<Object> watcher = a.kit.createTestProbe();
            Job job = new Job(watcher.getRef(), watcher.getRef());

            remote.forEach(worker -> a.membership.watch(worker, leaving.getRef(), "ended"));
            remote.forEach(worker -> a.membership.watch(worker, watcher.getRef(), worker));
            workers.get(workers.size() - 1).tell(job);
            watcher.expectMessage(SOON, remote.get(workers.size() - 1));
            leaving.stop();
            workers.forEach(worker -> worker.tell(job));

            assertThat(Set.copyOf(watcher.receiveSeveralMessages(workers.size() - 1, SOON)))
                    .isEqualTo(Set.copyOf(remote.subList(0, workers.size() - 1)));
            dropped.expectNoMessage(Duration.ZERO);
        }
    }

    @Test
    void allNoticesComeSoonIfTheOtherNodeHasGivenTheWatchesUp() {
        try (TestNode a = TestNode.start("a", PATIENT + "murmuration.membership.join.grace = 100 ms");
                TestNode b = TestNode.start("b", PATIENT)) {
            b.joined(a.joined());
            a.awaitLive("a", "b");
            b.awaitLive("a", "b");
            TestProbe<Object> watcher = a.kit.createTestProbe();
            ActorRef<Job> worker = b.kit.spawn(Behaviors.ignore());
            ActorRef<Job> ended = b.kit.spawn(Behaviors.ignore());
            b.kit.stop(ended);
            // Renewals alone would take a minute for so many.
            int watches = 12 * WatchActor.RENEWED;
            for (int each = 0; each < watches; each++) {
                ActorRef<Object> passesOn = a.kit.spawn(Behaviors.receiveMessage(notice -> {
                    watcher.getRef().tell(notice);
                    return Behaviors.same();
                }));
                a.membership.watch(at(a, b, worker), passesOn, "worker");
            }
            // This notice shows that the watches before it are accepted.
            a.membership.watch(at(a, b, ended), watcher.getRef(), "ended");
            watcher.expectMessage(SOON, "ended");

            // Node b forgets the watches, as it does when it removes node a.
            ActorRef<Object> server =
                    ActorRefResolver.get(b.kit.system()).resolveActorRef("/system/" + MembershipNode.WATCH_NAME);
            for (int number = 1; number <= watches; number++) {
                server.tell(new WatchActor.Withdrawn(a.membership.self(), number));
            }
            b.kit.stop(worker);

            assertThat(watcher.receiveSeveralMessages(watches, SOON)).containsOnly("worker");
        }
    }

    private static ActorRefProvider provider(TestNode node) {
        return ((ExtendedActorSystem) node.kit.system().classicSystem()).provider();
    }

    private static ActorRef<Job> at(TestNode a, TestNode b, ActorRef<Job> ofB) {
        return ActorRefResolver.get(a.kit.system())
                .resolveActorRef(ActorRefResolver.get(b.kit.system()).toSerializationFormat(ofB));
    }

    private static void play(TestNode a, TestNode b, ActorRef<Object> large, int round) {
        MAY_BE_READ.release();
        Result result = new Result(round);
        ActorRef<Job> worker = b.kit.spawn(Behaviors.receiveMessage(job -> {
            job.large().tell("opens the stream for large messages, if there is one");
            job.replyTo().tell(result);
            return Behaviors.stopped();
        }));
        ActorRef<Job> remote = at(a, b, worker);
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
