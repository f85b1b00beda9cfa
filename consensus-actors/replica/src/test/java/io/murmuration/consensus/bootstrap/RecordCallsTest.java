package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.membership.member.Address;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The stored form of the record, and what the answers of the arbiter prove. */
class RecordCallsTest {

    private static final long CLUSTER = 0xc1;
    private static final String STORED = """
            murmuration-record 1
            store ffffffffffffffff
            nonce 0
            generation 2
            cluster c1
            state forming
            began 8
            term 0
            leader 0
            index 9
            lease 20000 30000
            quiet 1 2 3 4 5
            backup a.backup c0 5 6
            whole false
            loss the backup a.backup
            former c0 0
            voter [::1]:7100
            survivor store b 7
            end
            """;

    private final List<String> done = new ArrayList<>();
    private final ArbitrationEffects effects = (ArbitrationEffects) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ArbitrationEffects.class},
            (proxy, method, all) -> done.add(method.getName()) && isWritable());
    private final RecordCalls calls = new RecordCalls(effects, new SplittableRandom(1), 0);

    private boolean isWritable() {
        return !done.contains("disk fails");
    }

    private static ClusterRecord record() {
        return ClusterRecord.decode(STORED.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aCallHangsOnceAClaimMayHavePassedIt() {
        calls.read(0);
        calls.found("1", record(), 0);
        calls.read(0);

        for (int second = 1; second <= 30; second++) {
            assertThat(calls.hangs()).isFalse();
            calls.look(second * SECOND);
        }

        assertThat(calls.hangs()).isTrue();
        calls.found("1", record(), 30 * SECOND);
        assertThat(calls.hangs()).isFalse();
    }

    @Test
    void theStoredFormStays() {
        ClusterRecord next = ClusterRecord.after(ClusterRecord.after(null, 0xc0, -1), CLUSTER, 5);
        next.state = ClusterRecord.State.FORMING;
        next.beganMicros = 8;
        next.index = 9;
        next.leaseMillis = 20_000;
        next.waitMillis = 30_000;
        next.quiet = new QuietTimes(1, 2, 3, 4, 5);
        next.backup = new ClusterRecord.Saved("a.backup", 0xc0, 5, 6);
        next.loss = "the backup\na.backup";
        next.voters.add(Address.parse("[::1]:7100"));
        next.survivors.put("store", new ClusterRecord.Survivor(0xb, 7));

        assertThat(next.encode()).asString(StandardCharsets.UTF_8).isEqualTo(STORED);
        assertThat(record().encode()).isEqualTo(next.encode());
    }

    @Test
    void theCountOfRenewalsDoesNotGoBackWithTheRecord() {
        ClusterRecord first = ClusterRecord.after(null, 0xc0, 1);
        ClusterRecord own = ClusterRecord.after(first, CLUSTER, 1);
        own.renewals = 22;
        calls.read(0);
        calls.found("v2", own, 0);
        calls.read(0);
        calls.found("v1", first, 0);

        ClusterRecord adopted = ClusterRecord.after(first, CLUSTER, 1);
        calls.swap(adopted, 0);
        calls.swapped("v3", 0);
        ClusterRecord renewed = adopted.copy();
        calls.swap(renewed, 0);

        assertThat(adopted.renewals).isEqualTo(22);
        assertThat(renewed.renewals).isEqualTo(23);
    }

    @Test
    void aSecondRollbackIsALoopForTenMinutesAfterTheNextStart() {
        long minute = 60_000_000;
        ClusterRecord first = record();
        first.rollbacks = Rollbacks.NONE.and(1, minute);
        first.aliveMicros = 60 * minute;
        ClusterRecord soon = ClusterRecord.after(first.copy(), 2, 0);
        soon.rollbacks = soon.rollbacks.and(soon.aliveMicros, 500 * minute);

        assertThat(first.rollbacks().areLoop(minute)).isFalse();
        assertThat(soon.copy().rollbacks()).isEqualTo(new Rollbacks(minute, 60 * minute, 500 * minute));
        assertThat(soon.rollbacks().areLoop(509 * minute)).isTrue();
        assertThat(soon.rollbacks().areLoop(510 * minute)).isFalse();
        assertThat(first.rollbacks().and(9_000 * minute, 9_001 * minute).areLoop(9_001 * minute))
                .isTrue();
    }

    @Test
    void aTickMayBeTheCauseIfTheSecondCrashWithinItsPeriodFollowsItClosely() {
        long minute = 60_000;
        long day = 1_440 * minute;
        long alive = 2 * day - 4_000;
        long now = 2 * day + 300 * minute;
        Rollbacks daily = new Rollbacks((day + 300 * minute) * 1_000, alive * 1_000, now * 1_000);

        assertThat(daily.mayComeFrom(2 * day, day, now)).isTrue();
        assertThat(daily.mayComeFrom(day, day, now)).as("from an older backup").isTrue();
        assertThat(daily.mayComeFrom(2 * day + minute, day, now))
                .as("while none ran")
                .isFalse();
        assertThat(daily.mayComeFrom(alive - 60 * minute, day, now))
                .as("long before")
                .isFalse();
        assertThat(daily.mayComeFrom(2 * day, day / 2, now))
                .as("one has passed")
                .isFalse();
        assertThat(daily.mayComeFrom(2 * day, day, now + 10 * minute))
                .as("too late")
                .isFalse();
        assertThat(Rollbacks.NONE.and(alive * 1_000, now * 1_000).mayComeFrom(2 * day, 3 * day, now))
                .isFalse();
    }

    @Test
    void aRecordThatIsCutShortIsRefused() {
        byte[] whole = STORED.getBytes(StandardCharsets.UTF_8);
        for (int length = 0; length < whole.length - 1; length++) {
            byte[] part = Arrays.copyOf(whole, length);
            assertThatIllegalArgumentException().isThrownBy(() -> ClusterRecord.decode(part));
        }
    }

    private void read(long sentSecond, @Nullable String version, long answeredSecond) {
        calls.read(sentSecond * SECOND);
        calls.found(version, version == null ? null : record(), answeredSecond * SECOND);
    }

    @Test
    void aSwapPermitsFromItsSendingHoweverLateItsAnswerIs() {
        calls.swap(record(), 0);
        calls.swapped("v1", 10 * SECOND);

        assertThat(calls.permits(CLUSTER, 19 * SECOND - 1)).isTrue();
        assertThat(calls.permits(CLUSTER, 19 * SECOND)).isFalse();
        assertThat(calls.permits(CLUSTER + 1, 11 * SECOND)).isFalse();
    }

    @Test
    void aReadPermitsNothingAndShowsARenewalFromAnEarlierReadOfAnotherVersion() {
        read(0, null, 0);
        read(1, "v1", 1);
        read(2, "v1", 3);
        assertThat(calls.seemsRenewed(CLUSTER, 3 * SECOND)).isFalse();

        read(7, "v2", 8);

        assertThat(calls.permits(CLUSTER, 8 * SECOND)).isFalse();
        assertThat(calls.seemsRenewed(CLUSTER, 21 * SECOND - 1)).isTrue();
        assertThat(calls.seemsRenewed(CLUSTER, 21 * SECOND)).isFalse();
    }

    @Test
    void aClusterFormsUntilARecordShowsThatItsOpeningWasConfirmed() {
        read(0, "v1", 0);
        read(1, null, 1);
        assertThat(calls.isForming(CLUSTER)).isTrue();
        ClusterRecord open = record();
        open.state = ClusterRecord.State.OPEN;
        open.isOpening = true;

        calls.read(SECOND);
        calls.found("v2", open.copy(), SECOND);
        assertThat(calls.isForming(CLUSTER)).isTrue();

        open.isOpening = false;
        calls.read(SECOND);
        calls.found("v3", open.copy(), SECOND);
        assertThat(calls.isForming(CLUSTER)).isFalse();
    }

    @Test
    void aVersionThatIsShownAfterItsSwapWasRefusedIsAProblem() {
        read(0, "v1", 0);
        calls.swap(record(), 0);
        calls.swapped(null, 0);

        read(0, "v1", 0);

        assertThat(calls.problem()).contains("refuses to replace");
        assertThat(calls.mayCall(0)).isFalse();
        read(1, "v2", 1);
        assertThat(calls.problem()).isEmpty();
    }

    @Test
    void aSwapThatFailsAndIsThenReadStaysAProblem() {
        ClusterRecord sent = record();
        calls.swap(sent, 0);
        calls.failed("not confirmed", 0);

        calls.read(SECOND);
        calls.found("v1", sent.copy(), SECOND);

        assertThat(calls.problem()).isEqualTo("not confirmed");
        assertThat(calls.isConfirmed()).isFalse();
    }

    @Test
    void aSurvivorThatOnlyReadsItsVoteSwapsAgainBeforeItTakesOver() {
        Survival survival = new Survival(calls, effects);
        List<ReplicaFacts> sealed = List.of(new ReplicaFacts(
                "store",
                0xb,
                7,
                6,
                9,
                9,
                0,
                Collections.emptyNavigableMap(),
                false,
                false,
                true,
                true,
                List.of(),
                16,
                QuietTimes.NONE));
        survival.look(record(), sealed, null, 0);
        read(2, "v1", 2);

        survival.look(record(), sealed, null, 2 * SECOND);
        calls.swapped("v2", 2 * SECOND);
        survival.look(record(), sealed, null, 2 * SECOND);

        assertThat(done).containsExactly("read", "swap", "takeOver");
    }

    @Test
    void theLeaderOfAnotherGroupGetsItsPermitByASwapOfItsOwn() {
        LeadPassing lead = new LeadPassing(calls, effects, new SplittableRandom(1), 0);
        List<ReplicaFacts> leading = List.of(new ReplicaFacts(
                "own",
                0xb,
                7,
                7,
                9,
                9,
                0,
                Collections.emptyNavigableMap(),
                true,
                true,
                false,
                false,
                List.of(),
                16,
                QuietTimes.NONE));
        read(0, "v1", 0);

        lead.renew(record(), leading, 0);
        calls.swapped("v2", 0);
        lead.renew(record(), leading, SECOND);

        assertThat(done).containsExactly("read", "swap");
        assertThat(calls.permits(CLUSTER, SECOND)).isTrue();
    }

    @Test
    void aClaimThatIsOnlyReadIsSwappedAgainAndNotedBeforeItsClusterStarts() {
        GenerationNote note = new GenerationNote(GenerationNote.Kind.UNCLAIMED, 1, -1, 2, CLUSTER, "v0");
        Arbitration node = new Arbitration(
                new Arbitration.Settings(1, 20_000, 1, 1, 0, 0),
                CLUSTER,
                note,
                new SplittableRandom(1),
                new Arbitration.Start(effects, 0));
        node.listed(List.of(), 0);

        node.found("v1", record(), 0);
        assertThat(done).containsExactly("read", "swap");
        done.add("disk fails");
        node.swapped("v2", 0);
        assertThat(done).doesNotContain("start");
        assertThat(node.waiting()).contains("check the disk");
        done.clear();
        node.listed(List.of(), 0);

        assertThat(done).endsWith("note", "start", "testFile");
    }

    @Test
    void aFormerLeaderForgetsItsBackupWhenTheRecordNamesALaterOne() {
        Arbitration node = new Arbitration(
                new Arbitration.Settings(1, 20_000, 1, 1, 0, 0),
                CLUSTER,
                new GenerationNote(GenerationNote.Kind.RECORDED, 1, -1, 2, CLUSTER, ""),
                new SplittableRandom(1),
                new Arbitration.Start(effects, 0));
        node.listed(List.of(), 0);
        node.found("v1", record(), 0);
        node.saved(new ClusterRecord.Saved("b.backup", CLUSTER, 1, 7), 0);
        node.listed(List.of(), 10 * SECOND);
        node.failed("it is away", 10 * SECOND);
        assertThat(node.whyNoBackup()).contains("has not taken the last one");

        ClusterRecord later = record();
        later.backup = new ClusterRecord.Saved("c.backup", CLUSTER, 2, 8);
        node.listed(List.of(), 20 * SECOND);
        node.found("v2", later, 20 * SECOND);
        node.listed(List.of(), 30 * SECOND);
        node.failed("it is away", 30 * SECOND);

        assertThat(node.problem()).isNotEmpty();
        assertThat(node.whyNoBackup()).isEmpty();
    }

    @Test
    void aClaimantCountsOnlyUnbrokenTimeInWhichWritesWork() {
        read(0, "v1", 0);
        read(9, "v1", 9);
        assertThat(calls.unchangedNanos()).isEqualTo(9 * SECOND);

        calls.test(10 * SECOND);
        calls.failed("read-only", 10 * SECOND);
        read(20, "v1", 20);
        assertThat(calls.unchangedNanos()).isNegative();

        calls.test(21 * SECOND);
        calls.tested(21 * SECOND);
        read(25, "v1", 25);
        assertThat(calls.unchangedNanos()).isBetween(4 * SECOND, 5 * SECOND);
    }
}
