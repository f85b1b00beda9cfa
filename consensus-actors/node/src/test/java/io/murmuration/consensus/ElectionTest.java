package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.FishingOutcome;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;
import io.murmuration.consensus.CoordinationCommand.Campaign;
import io.murmuration.consensus.CoordinationCommand.Observe;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.lock.LockEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Elections, on a cluster of one node. */
@Tag("real-time")
@Timeout(60)
class ElectionTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.joined("only", """
                murmuration.consensus { expect = 1, client.candidate-ttl = 5 s }
                """, List.of());
        get(node.coordination.start());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** Records the events of a candidate. */
    private static final class Heard implements ElectionListener {

        private final BlockingQueue<Leadership> started = new LinkedBlockingQueue<>();
        private final BlockingQueue<String> stopped = new LinkedBlockingQueue<>();
        private final BlockingQueue<Leader> leaders = new LinkedBlockingQueue<>();

        @Override
        public void started(Leadership leadership) {
            started.add(leadership);
        }

        @Override
        public void stopped(String why) {
            stopped.add(why);
        }

        @Override
        public void newLeader(Leader leader) {
            leaders.add(leader);
        }
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T found = queue.poll(30, TimeUnit.SECONDS);
        assertThat(found).isNotNull();
        return found;
    }

    private static void awaitCandidates(Election election, int count) {
        while (get(election.candidates()).size() < count) {
            Thread.onSpinWait();
        }
    }

    @Test
    void theNextLeadsWithALargerEpochWhenTheFirstResigns() throws InterruptedException {
        Election election = node.coordination.election("resign");
        Heard first = new Heard();
        Heard second = new Heard();
        try (Candidacy a = election.campaign("a", first)) {
            Leadership leading = next(first.started);
            assertThat(leading.isValid()).isTrue();
            try (Candidacy b = election.campaign("b", second)) {
                awaitCandidates(election, 2);
                assertThat(second.started).isEmpty();

                a.resign();

                assertThat(next(first.stopped)).isEqualTo("resigned");
                Leadership after = next(second.started);
                assertThat(leading.isValid()).isFalse();
                assertThat(after.epoch()).isGreaterThan(leading.epoch());
                // The first joins the queue again shortly after the second leads.
                awaitCandidates(election, 2);
                b.resign();
                assertThat(next(first.started).epoch()).isGreaterThan(after.epoch());
            }
        }
    }

    @Test
    void theHighestPriorityOfThoseWhoWaitIsNext() throws InterruptedException {
        Election election = node.coordination.election("priority");
        Heard first = new Heard();
        Heard low = new Heard();
        Heard high = new Heard();
        Candidacy a = election.campaign(Bytes.of("a"), 5, first);
        next(first.started);
        Candidacy b = election.campaign(Bytes.of("b"), 1, low);
        awaitCandidates(election, 2);
        Candidacy c = election.campaign(Bytes.of("c"), Election.TOP_PRIORITY, high);
        awaitCandidates(election, 3);

        assertThat(get(election.candidates()))
                .extracting(LockEntry::value)
                .containsExactly(Bytes.of("a"), Bytes.of("c"), Bytes.of("b"));
        get(a.withdraw());

        next(high.started);
        assertThat(low.started).isEmpty();
        assertThat(next(first.stopped)).isEqualTo("withdrawn");
        get(b.withdraw());
        get(c.withdraw());
    }

    @Test
    void everyObserverReceivesTheLeadersValue() throws InterruptedException {
        Election election = node.coordination.election("proclaim");
        BlockingQueue<Leader> observed = new LinkedBlockingQueue<>();
        Heard heard = new Heard();
        Election.Observation observation = election.observe(observed::add);
        try (Candidacy candidacy = election.campaign("one", heard)) {
            Leadership leading = next(heard.started);
            assertThat(next(observed).value().utf8()).isEqualTo("one");

            get(candidacy.proclaim("two"));

            Leader leader = next(observed);
            assertThat(leader.value().utf8()).isEqualTo("two");
            assertThat(leader.epoch()).isEqualTo(leading.epoch());
            assertThat(leader.node()).isEqualTo("only");
            assertThat(next(heard.leaders).value().utf8()).isEqualTo("one");
            assertThat(next(heard.leaders).value().utf8()).isEqualTo("two");
        }
        observation.close();
    }

    @Test
    void aWatcherIsToldWhenNobodyLeads() throws InterruptedException {
        Election election = node.coordination.election("vacant");
        BlockingQueue<Optional<Leader>> told = new LinkedBlockingQueue<>();
        Election.Observation observation = election.watchLeader(told::add);
        assertThat(next(told)).isEmpty();
        Candidacy candidacy = election.campaign("one", new Heard());
        assertThat(next(told)).map(Leader::value).contains(Bytes.of("one"));

        get(candidacy.withdraw());

        assertThat(next(told)).isEmpty();
        observation.close();
    }

    @Test
    void aTransactionOfAFormerLeaderChangesNothing() throws InterruptedException {
        Election election = node.coordination.election("guard");
        Heard heard = new Heard();
        Candidacy candidacy = election.campaign("a", heard);
        Leadership leading = next(heard.started);
        Txn write = new Txn(
                List.of(leading.guard()), List.of(new Op.Put(Bytes.of("guarded"), Bytes.of("1"), 0, false)), List.of());
        assertThat(get(node.coordination.kv().commit(write)).succeeded()).isTrue();

        get(candidacy.withdraw());

        assertThat(get(node.coordination.kv().commit(write)).succeeded()).isFalse();
    }

    @Test
    @Tag("slow")
    void aLeaderLeadsForLongerThanItsSessionWouldLiveUnconfirmed() throws InterruptedException {
        Election election = node.coordination.election("long");
        Heard heard = new Heard();
        try (Candidacy candidacy = election.campaign("a", heard)) {
            Leadership leading = next(heard.started);

            assertThat(heard.stopped.poll(6, TimeUnit.SECONDS)).isNull();

            assertThat(leading.isValid()).isTrue();
            candidacy.resign();
            next(heard.stopped);
        }
    }

    @Test
    void badNamesAndPrioritiesAreRefused() {
        assertThatThrownBy(() -> node.coordination.election("_mine")).hasMessageContaining("'_mine'");
        assertThatThrownBy(() -> node.coordination.election("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> node.coordination.election("p").campaign(Bytes.EMPTY, 256, new Heard()))
                .hasMessageContaining("256");
    }

    @Test
    void anActorIsACandidateUntilItStopsAndAnotherObserves() {
        ActorRef<CoordinationCommand> manager = node.coordination.manager();
        TestProbe<ElectionEvent> candidate = node.kit.createTestProbe();
        TestProbe<StatusReply<Candidacy>> handle = node.kit.createTestProbe();
        TestProbe<Leader> observer = node.kit.createTestProbe();
        manager.tell(new Observe("actors", observer.ref()));

        manager.tell(new Campaign("actors", Bytes.of("one"), 0, candidate.ref(), handle.ref()));

        ElectionEvent.Started started = candidate.fishForMessage(PATIENCE, ElectionTest::isStart).stream()
                .map(ElectionEvent.Started.class::cast)
                .findFirst()
                .orElseThrow();
        assertThat(started.leadership().isValid()).isTrue();
        assertThat(observer.receiveMessage(PATIENCE).epoch())
                .isEqualTo(started.leadership().epoch());
        get(handle.receiveMessage(PATIENCE).getValue().proclaim("two"));
        assertThat(observer.receiveMessage(PATIENCE).value().utf8()).isEqualTo("two");
        candidate.stop();
        while (!get(node.coordination.election("actors").candidates()).isEmpty()) {
            Thread.onSpinWait();
        }
        assertThat(started.leadership().isValid()).isFalse();
    }

    private static FishingOutcome isStart(ElectionEvent event) {
        return event instanceof ElectionEvent.Started
                ? FishingOutcomes.complete()
                : FishingOutcomes.continueAndIgnore();
    }

    @Test
    void invalidCandidatesAreRejectedAndChangeNothing() throws InterruptedException {
        TestProbe<StatusReply<Candidacy>> handle = node.kit.createTestProbe();
        TestProbe<ElectionEvent> candidate = node.kit.createTestProbe();

        node.coordination.manager().tell(new Campaign("a#b", Bytes.EMPTY, 0, candidate.ref(), handle.ref()));

        assertThat(handle.receiveMessage(PATIENCE).getError())
                .hasMessage("the name of an election must not contain # or control characters");
        Bytes large = Bytes.wrap(new byte[(64 << 10) + 1]);
        Election election = node.coordination.election("large");
        assertThatThrownBy(() -> election.campaign(large, 0, new Heard())).hasMessageContaining("the limit is 65536");
        Heard heard = new Heard();
        Candidacy candidacy = election.campaign("small", heard);
        next(heard.started);
        assertThatThrownBy(() -> get(candidacy.proclaim(large))).hasMessageContaining("the limit is 65536");
        assertThat(get(election.candidates())).extracting(LockEntry::value).containsExactly(Bytes.of("small"));
        get(candidacy.withdraw());
    }

    @Test
    void aNodeLetsItsLeaderResignOnRequest() throws InterruptedException {
        Election election = node.coordination.election("request");
        assertThat(get(election.resign())).isFalse();
        Heard first = new Heard();
        Heard second = new Heard();
        Candidacy a = election.campaign("a", first);
        next(first.started);
        Candidacy b = election.campaign("b", second);
        awaitCandidates(election, 2);

        assertThat(get(election.resign())).isTrue();

        assertThat(next(first.stopped)).isEqualTo("resigned on request");
        next(second.started);
        get(a.withdraw());
        get(b.withdraw());
    }
}
