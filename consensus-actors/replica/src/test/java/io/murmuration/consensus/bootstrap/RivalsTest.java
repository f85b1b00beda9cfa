package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.bootstrap.NodeAdvertisement.State;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RivalsTest {

    private static final int PLACE = 99;
    private static final long STORE = 5;
    private static final long FORMER = 0xc0;
    private static final long OWN = 0xc1;
    private static final long UNKNOWN = 0xc2;
    private static final Address THERE = new Address("127.0.0.2", 7100);

    private final ArbitrationEffects nothing = (ArbitrationEffects) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ArbitrationEffects.class}, (_, _, _) -> null);
    private final RecordCalls calls = new RecordCalls(nothing, new SplittableRandom(1), 0);
    private final Rivals rivals = new Rivals(PLACE, calls);
    private final ClusterRecord record = ClusterRecord.after(ClusterRecord.after(null, FORMER, STORE), OWN, 0);

    private long mark = ArbiterMark.of(PLACE, STORE);
    private MemberState state = MemberState.ALIVE;
    private List<Address> seeds = List.of(THERE);
    private long now;

    @BeforeEach
    void renew() {
        now += SECOND;
        calls.swap(record.copy(), now);
        calls.swapped("v" + now, now);
    }

    private Fleet.Instance member(long cluster, boolean disputes) {
        Attributes attributes = new Attributes(1, THERE, new TreeMap<>(), Tags.none(), 1, 1);
        NodeAdvertisement said = new NodeAdvertisement("b:1", cluster, 2, true, 1, State.INITIALISED, 1)
                .as(NodeAdvertisement.Kind.TRANSIENT)
                .withArbiterMark(mark)
                .disputing(disputes);
        return new Fleet.Instance(new Member(new NodeId("b", 1), 0, state, attributes), said);
    }

    /** Shows a member of that cluster, and returns why the own one pauses. */
    private String see(long cluster, boolean disputes) {
        Fleet fleet = new Fleet("a", List.of(member(cluster, disputes)));
        Situation seen = new Situation(OWN, List.of(), fleet, new Survey(List.of()));
        GenerationNote note = GenerationNote.of(GenerationNote.Kind.RECORDED, PLACE, record);
        now += SECOND;
        rivals.look(seen, note, now);
        if (rivals.needsSeeds()) {
            rivals.listed(fleet, seeds);
        }
        return rivals.look(seen, note, now);
    }

    @Test
    void aSwapThatWasSentBeforeTheSuccessorShowedDisputesNothing() {
        calls.swap(record.copy(), now);
        see(UNKNOWN, false);
        calls.swapped("late", now);
        see(UNKNOWN, false);

        assertThat(rivals.disputed()).isZero();
        renew();
        see(UNKNOWN, false);
        assertThat(rivals.disputed()).isEqualTo(UNKNOWN);
    }

    @Test
    void aFollowerDisputesTheRivalOfItsRecord() {
        record.rival = UNKNOWN;
        calls.read(now);
        calls.found("the leader's", record, now);

        see(UNKNOWN, false);

        assertThat(rivals.disputed()).isEqualTo(UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"SUSPECT", "DEAD", "LEFT"})
    void aNewcomerWaitsAWhileForARivalThatMayReturn(MemberState later) {
        record.rival = UNKNOWN;
        renew();
        rivals.whyNotFound(new Fleet("a", List.of(member(UNKNOWN, false))), seeds, now);
        state = later;
        Fleet fleet = new Fleet("a", List.of(member(UNKNOWN, false)));

        assertThat(rivals.whyNotFound(fleet, seeds, now + 29 * SECOND)).contains("b runs cluster c2");
        assertThat(rivals.whyNotFound(fleet, seeds, now + 30 * SECOND)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, other, true", "false, other, false", "false, same, true", "false, none, true"})
    void aNewcomerWhoseArbiterIsAwayShunsOnlyAnUnlistedClusterWithAnother(
            boolean isListed, String place, boolean joins) {
        RecordCalls failing = new RecordCalls(nothing, new SplittableRandom(1), 0);
        failing.read(0);
        failing.failed("it is away", 0);
        mark = place.equals("none") ? 0 : ArbiterMark.of(place.equals("same") ? PLACE : PLACE + 1);
        seeds = isListed ? seeds : List.of(new Address("127.0.0.1", 7100));
        Fleet fleet = new Fleet("a", List.of(member(UNKNOWN, false)));

        assertThat(new Rivals(PLACE, failing).mayJoin(UNKNOWN, fleet, seeds)).isEqualTo(joins);
    }

    @Test
    void theLastMarkOfAReplacedNodeThatHangsStopsNothing() {
        see(FORMER, false);
        renew();

        assertThat(see(FORMER, false)).isEmpty();
        assertThat(rivals.disputed()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "1, 0, true", "0, 1, true", "1, 1, false"})
    void aDisputeCountsFromTheSameStoreOrPlace(int otherPlace, int otherStore, boolean counts) {
        mark = ArbiterMark.of(PLACE + otherPlace, STORE + otherStore);

        assertThat(see(FORMER, true).contains("b runs cluster c0")).isEqualTo(counts);
        renew();
        see(FORMER, true);
        assertThat(rivals.disputed()).isEqualTo(counts ? FORMER : 0);
    }

    @Test
    void aTrialThatTheSeedsNoLongerListIsOnlyDisputed() {
        rivals.listed(new Fleet("a", List.of(member(UNKNOWN, true))), seeds);
        seeds = List.of();

        assertThat(see(UNKNOWN, true)).isEmpty();
        renew();
        see(UNKNOWN, true);
        assertThat(rivals.disputed()).isEqualTo(UNKNOWN);
        assertThat(rivals.needsSeeds()).isTrue();
    }

    @Test
    void thePauseOutlastsTheListingAndEndsWithTheRival() {
        see(UNKNOWN, true);
        seeds = List.of();

        assertThat(see(UNKNOWN, true)).isNotEmpty();
        state = MemberState.SUSPECT;
        assertThat(see(UNKNOWN, true)).isEmpty();
    }

    @Test
    void aDisputeOutlastsAnOutageOfEitherArbiter() {
        see(UNKNOWN, true);
        renew();

        mark = 0;
        calls.read(now);
        calls.found(null, null, now);

        assertThat(see(UNKNOWN, true)).isNotEmpty();
        assertThat(rivals.disputed()).isEqualTo(UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, false, this node joins",
        "true, true, true, this node waits",
        "false, true, false, this node waits",
        "false, true, true, ''",
        "false, false, false, this node waits"
    })
    void aNewcomerJoinsAnotherClusterOnlyIfThatIsListedAndNoRival(
            boolean isListed, boolean isRelated, boolean isRival, String does) {
        record.state = ClusterRecord.State.CLOSED;
        record.rival = isRival ? UNKNOWN : 0;
        renew();
        mark = isRelated ? mark : ArbiterMark.of(PLACE + 1, STORE + 1);
        seeds = isListed ? seeds : List.of(new Address("127.0.0.1", 7100));
        Fleet fleet = new Fleet("a", List.of(member(UNKNOWN, false)));

        assertThat(rivals.mayJoin(UNKNOWN, fleet, seeds)).isEqualTo(does.endsWith("joins"));
        assertThat(rivals.whyNotFound(fleet, seeds, now).split(",| a cluster", 2)[0])
                .isEqualTo(does);
    }

    @Test
    void aNewcomerThatSeesTwoClustersJoinsThatOfItsRecord() {
        Fleet fleet = new Fleet("a", List.of(member(UNKNOWN, false), member(OWN, false)));

        assertThat(rivals.mayJoin(OWN, fleet, seeds)).isTrue();
        assertThat(rivals.mayJoin(UNKNOWN, fleet, seeds)).isFalse();
        assertThat(new Rivals(PLACE, new RecordCalls(nothing, new SplittableRandom(1), 0)).mayJoin(OWN, fleet, seeds))
                .as("before the first read")
                .isFalse();
    }
}
