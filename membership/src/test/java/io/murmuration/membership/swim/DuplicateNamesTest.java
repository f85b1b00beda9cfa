package io.murmuration.membership.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.swim.Cores.Puppet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two processes with one name: after a restart at another address, a corrected clock, or an
 * accidental merge of two clusters.
 */
class DuplicateNamesTest {

    private static final Address ELSEWHERE = Cores.address("elsewhere");

    private final Cores cores = new Cores();

    /** Two clusters with a node "app" each. A stray node has the seeds of both and merges them. */
    private List<Core> merged(long uidHere, long uidThere, String... seedsOfStray) {
        Core here = cores.start("app", uidHere);
        Core other = cores.start("b", 1, "app");
        Core there = cores.start(new NodeId("app", uidThere), ELSEWHERE, SwimSettings.lan());
        cores.run(10_000);
        Core stray = cores.start("stray", 1, seedsOfStray);
        cores.run(60_000);
        return List.of(here, other, there, stray);
    }

    @ParameterizedTest
    @CsvSource({"1, elsewhere, app", "3, elsewhere, app", "1, app, elsewhere", "3, app, elsewhere"})
    void noNodeStopsBecauseAnotherClusterHasOneOfItsName(long uid, String firstSeed, String secondSeed) {
        List<Core> all = merged(uid, 2, firstSeed, secondSeed);
        Core other = all.get(1);

        assertThat(all).allSatisfy(core -> {
            assertThat(core.endings).isEmpty();
            assertThat(core.events(MembershipEvent.MemberFailed.class)).isEmpty();
        });
        assertThat(other.member("app").address()).isEqualTo(Cores.address("app"));
        assertThat(other.member("stray").state()).isEqualTo(MemberState.ALIVE);
    }

    /** For longer than ten minutes, after which nodes check a name conflict again. */
    @ParameterizedTest
    @CsvSource({"1, elsewhere, app", "3, elsewhere, app", "1, app, elsewhere", "3, app, elsewhere"})
    void everyNodeOfBothClustersReportsTheNameConflictOnce(long uid, String firstSeed, String secondSeed) {
        List<Core> all = merged(uid, 2, firstSeed, secondSeed);
        cores.run(1_300_000);

        assertThat(all)
                .allSatisfy(core -> assertThat(core.notes)
                        .filteredOn(Effects.Note.NameShared.class::isInstance)
                        .singleElement()
                        .isInstanceOfSatisfying(Effects.Note.NameShared.class, shared -> {
                            assertThat(shared.name()).isEqualTo("app");
                            assertThat(List.of(shared.held(), shared.other()))
                                    .containsExactlyInAnyOrder(Cores.address("app"), ELSEWHERE);
                        }));
    }

    @ParameterizedTest
    @CsvSource({"elsewhere, app", "app, elsewhere"})
    void viewsAreNotComparedForeverBecauseOfANameConflict(String firstSeed, String secondSeed) {
        List<Core> all = merged(3, 2, firstSeed, secondSeed);
        long syncs = all.stream().mapToLong(core -> core.swim.stats().syncs()).sum();

        cores.run(300_000);

        assertThat(all.stream().mapToLong(core -> core.swim.stats().syncs()).sum())
                .isLessThanOrEqualTo(syncs + 4);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void aMemberWithANamesakeIsDeclaredDeadAndTheOtherOneGetsTheName(long uid) {
        List<Core> all = merged(uid, 2, "elsewhere", "app");

        cores.crash("app");
        cores.run(60_000);

        assertThat(all.get(1).events(MembershipEvent.MemberFailed.class)).hasSize(1);
        assertThat(all.subList(1, 4)).allSatisfy(core -> {
            assertThat(core.member("app").id()).isEqualTo(all.get(2).swim.self());
            assertThat(core.state("app")).isEqualTo(MemberState.ALIVE);
        });
    }

    /** The old process has a member on its side, which hears from it all the time. */
    @ParameterizedTest
    @CsvSource({"1, 0", "1, 20000", "3, 20000"})
    void aNodeThatWasReplacedBehindAPartitionStops(int starts, long afterMillis) {
        Core a = cores.start("a", 1);
        Core old = cores.start("b", 1, "a");
        Core beside = cores.start("c", 1, "a");
        List.of("d", "e").forEach(name -> cores.start(name, 1, "a"));
        cores.run(10_000);
        List<Address> side = List.of(old.address, beside.address);
        cores.lose(flight -> side.contains(flight.from()) != side.contains(flight.to()));
        cores.run(afterMillis);
        for (int i = 1; i <= starts; i++) {
            cores.start(new NodeId("b", 1 + i), ELSEWHERE, SwimSettings.lan(), "a");
            cores.run(30_000);
        }
        NodeId successor = a.member("b").id();

        cores.lose(flight -> false);
        cores.run(120_000);

        assertThat(old.endings).containsExactly("superseded " + successor);
        assertThat(cores.byAddress.get(ELSEWHERE).endings).isEmpty();
        assertThat(beside.member("b").id()).isEqualTo(successor);
        assertThat(beside.swim.digest()).isEqualTo(a.swim.digest());
    }

    @Test
    void aNodeWhoseNameWasTakenDuringItsPauseStops() {
        Core a = cores.start("a", 1);
        Core b = cores.start("b", 1, "a");
        cores.start("c", 1, "a");
        cores.run(10_000);
        cores.pause("b");
        cores.run(15_000);
        Core successor = cores.start(new NodeId("b", 2), ELSEWHERE, SwimSettings.lan(), "a");
        cores.run(10_000);
        assertThat(successor.up).isTrue();

        cores.resume("b");
        cores.run(30_000);

        assertThat(b.endings).containsExactly("superseded b#2");
        assertThat(successor.endings).isEmpty();
        assertThat(a.member("b").address()).isEqualTo(ELSEWHERE);
    }

    /**
     * It was up alone, because the others could not be reached, and learns later of its old
     * process.
     */
    @Test
    void aNodeWhoseClockWasSetBackTakesTheNextUid() {
        Core a = cores.start("a", 1);
        cores.start("b", 1, "a");
        Core before = cores.start("c", 900, "a");
        cores.run(10_000);
        cores.crash("c");
        cores.lose(
                flight -> flight.from().host().equals("c") || flight.to().host().equals("c"));
        Core c = cores.start("c", 5, "a", "b");
        cores.run(3_000);
        assertThat(c.up).isTrue();

        cores.lose(flight -> false);
        cores.run(30_000);

        assertThat(before.endings).isEmpty();
        assertThat(c.endings).containsExactly("renewed c#901");
        assertThat(a.member("c").id()).isEqualTo(new NodeId("c", 901));
        assertThat(a.state("c")).isEqualTo(MemberState.ALIVE);
        assertThat(a.swim.digest()).isEqualTo(c.swim.digest());
    }

    @Test
    void groupEntriesFollowTheNewUid() {
        Core a = cores.start("a", 1);
        Core c = cores.start("c", 5);
        cores.call(c, swim -> swim.joinGroup("k", "r", cores.clock(), c));
        Puppet former = cores.new Puppet("c", 900, Cores.address("c"));
        former.join(a);

        cores.call(c, swim -> swim.seeds(List.of(a.address)));
        cores.run(40_000);

        assertThat(a.swim.groups())
                .singleElement()
                .satisfies(entry -> assertThat(entry.owner()).isEqualTo(new NodeId("c", 901)));
        long number = c.swim.groups().get(0).number();
        cores.call(c, swim -> swim.leaveGroup(number, cores.clock(), c));
        cores.run(5_000);
        assertThat(a.swim.groups()).isEmpty();
    }

    /**
     * IPv6 addresses are short in settings and long in the JDK. A seed may also answer from another
     * address.
     */
    @ParameterizedTest
    @ValueSource(strings = {"::1", "fd00::2", "any.example"})
    void anAnswerFromAnotherAddressIsAccepted(String asked) {
        Address answers = new Address(asked.equals("::1") ? "0:0:0:0:0:0:0:1" : "fd00:0:0:0:0:0:0:2", Cores.PORT);
        Core seed = cores.start(new NodeId("seed", 1), answers, SwimSettings.lan());
        cores.alias(Cores.address(asked), answers);

        Core a = cores.start("a", 1, asked);
        cores.run(900);

        assertThat(a.up).isTrue();
        assertThat(seed.member("a").state()).isEqualTo(MemberState.ALIVE);
        a.clear();
        cores.run(60_000);
        assertThat(a.sent(asked, SwimMessage.Join.class)).isEmpty();
    }

    @Test
    void anAnswerToNoRequestIsIgnored() {
        Core a = cores.start("a", 1, "b");
        Puppet unknown = cores.puppet("x", 1);

        unknown.say(a, new SwimMessage.Cookie(7, 12_345));
        unknown.say(a, new SwimMessage.Cookie(7));

        assertThat(a.sent("x", SwimMessage.class)).isEmpty();
    }
}
