package io.murmuration.membership;

import static org.awaitility.Awaitility.await;

import akka.actor.ExtendedActorSystem;
import akka.actor.PoisonPill;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import akka.remote.artery.Association;
import akka.remote.artery.GracefulShutdownQuarantinedEvent;
import akka.remote.artery.QuarantinedEvent;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import akka.remote.artery.compress.CompressionTable;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** References that were in use before Artery quarantined a peer work again afterwards. */
@Tag("real-time")
@Tag("slow")
class QuarantinesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String ADVANCED = "akka.remote.artery.advanced";
    private static final String IDLES = ADVANCED + ".stop-idle-outbound-after = 1 s\n";
    private static final String FREES = ADVANCED + ".remove-quarantined-association-after = 2 s\n";

    /** Java cannot name a class in a nested object of Scala. */
    private static final String RECEIVED_TABLE = CompressionTable.class.getPackageName()
            + ".CompressionProtocol$Events$ReceivedClassManifestCompressionTable";

    record Note(int number) implements WireMessage {}

    /** A reference of one node to an actor of another. */
    private record Way(ActorRef<Note> remote, AtomicInteger heard) {

        static Way of(TestNode from, TestNode to) {
            AtomicInteger heard = new AtomicInteger();
            return new Way(resolve(from, listen(to, heard)), heard);
        }

        void works() {
            Note note = new Note(heard.get() + 1);
            await().atMost(PATIENCE).until(() -> {
                remote.tell(note);
                return heard.get() == note.number();
            });
        }
    }

    private static String listen(TestNode node, AtomicInteger heard) {
        node.kit.spawn(
                Behaviors.<Note>receiveMessage(note -> {
                    heard.accumulateAndGet(note.number(), Math::max);
                    return Behaviors.same();
                }),
                "notes");
        return node.kit.system().address() + "/user/notes";
    }

    private static ActorRef<Note> resolve(TestNode node, String path) {
        return ActorRefResolver.get(node.kit.system()).resolveActorRef(path);
    }

    private static ArteryTransport artery(TestNode node) {
        var provider = (RemoteActorRefProvider)
                ((ExtendedActorSystem) node.kit.system().classicSystem()).provider();
        return (ArteryTransport) provider.transport();
    }

    private static Association association(TestNode from, TestNode to) {
        return artery(from).association(to.kit.system().address());
    }

    private static <E> TestProbe<E> events(TestNode node, Class<E> type) {
        TestProbe<E> probe = node.kit.createTestProbe(type);
        node.kit.system().classicSystem().eventStream().subscribe(Adapter.toClassic(probe.getRef()), type);
        return probe;
    }

    @Test
    void nodesReachEachOtherAfterAWeekOfSilence() {
        try (TestNode a = TestNode.start("a", IDLES);
                TestNode b = TestNode.start("b", IDLES)) {
            Way there = Way.of(a, b);
            Way back = Way.of(b, a);
            there.works();
            back.works();
            var quarantines = events(a, QuarantinedEvent.class);

            association(a, b).associationState().lastUsedTimestamp().addAndGet(-TimeUnit.DAYS.toNanos(8));
            quarantines.receiveMessage(PATIENCE);

            there.works();
            back.works();
        }
    }

    @Test
    void aPeerThatAbbreviatesItsMessagesIsUnderstoodAfterAnyOtherQuarantine() throws ClassNotFoundException {
        String onlyOnce = ADVANCED + ".compression.manifests.advertisement-interval = 1 h";
        try (TestNode a = TestNode.start("a", onlyOnce);
                TestNode b = TestNode.start("b", "")) {
            Way there = Way.of(a, b);
            Way back = Way.of(b, a);
            there.works();
            back.works();
            var tables = events(b, Class.forName(RECEIVED_TABLE));
            artery(a).inboundCompressionAccess().runNextClassManifestAdvertisement();
            tables.receiveMessage(PATIENCE);
            back.works();
            var quarantines = events(b, ThisActorSystemQuarantinedEvent.class);

            association(a, b).quarantine("as after an overflow of system messages");
            quarantines.receiveMessage(PATIENCE);

            back.works();
            there.works();
        }
    }

    @Test
    void aMemberOfAkkaClusterLiftsTheQuarantineOfANodeOutsideIt() {
        try (TestNode a = TestNode.start("a", "akka.remote.artery.untrusted-mode = off");
                TestNode b = TestNode.start("b", "")) {
            Cluster cluster = Cluster.get(a.kit.system());
            cluster.join(cluster.selfAddress());
            await().atMost(PATIENCE).until(() -> cluster.state().members().nonEmpty());
            Way there = Way.of(a, b);
            Way back = Way.of(b, a);
            there.works();
            back.works();
            var quarantines = events(a, QuarantinedEvent.class);

            association(a, b).quarantine("as after six hours of silence");
            quarantines.receiveMessage(PATIENCE);

            there.works();
            back.works();
        }
    }

    @Test
    void aMemberThatIsDeadIsForgottenAndReachedAgainIfItsProcessLives() {
        try (TestNode a = TestNode.start("a", IDLES).joined();
                TestNode b = TestNode.start("b", "").joined(a)) {
            a.awaitLive("a", "b");
            Way there = Way.of(a, b);
            Way back = Way.of(b, a);
            there.works();
            back.works();
            var freed = events(a, GracefulShutdownQuarantinedEvent.class);

            b.kit.system()
                    .classicSystem()
                    .actorSelection("/system/murmuration-membership")
                    .tell(PoisonPill.getInstance(), null);
            freed.receiveMessage(PATIENCE);

            there.works();
            back.works();
        }
    }

    @Test
    void aPeerThatStaysAwayIsFreedAndTheNextOneAtItsAddressIsReached() {
        try (TestNode a = TestNode.start("a", FREES)) {
            Way there;
            Association association;
            int port;
            try (TestNode b = TestNode.start("b", "")) {
                there = Way.of(a, b);
                there.works();
                association = association(a, b);
                port = b.kit.system().address().getPort().orElseThrow();
            }
            await().atMost(PATIENCE).until(association::isRemovedAfterQuarantined);

            try (TestNode next = TestNode.start("c", "akka.remote.artery.canonical.port = " + port)) {
                listen(next, there.heard());
                there.works();
            }
        }
    }
}
