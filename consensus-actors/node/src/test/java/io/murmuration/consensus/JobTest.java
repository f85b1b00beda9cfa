package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.pattern.StatusReply;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.murmuration.consensus.Coordination.Leading;
import io.murmuration.consensus.CoordinationCommand.ScheduleJob;
import io.murmuration.consensus.api.MissedTicks;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.internal.job.JobRunner;
import io.murmuration.consensus.job.JobHistory;
import io.murmuration.consensus.job.JobState;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Scheduled jobs on two nodes. */
@Tag("real-time")
class JobTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static TestNode a;
    private static TestNode b;

    private final BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();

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

    private JobRun next() throws InterruptedException {
        JobRun run = runs.poll(60, TimeUnit.SECONDS);
        assertThat(run).isNotNull();
        return run;
    }

    private static JobStatus status(String job) {
        return get(a.coordination.jobs()).stream()
                .filter(status -> status.name().equals(job))
                .findFirst()
                .orElseThrow(() -> new AssertionError("job " + job + " is not listed"));
    }

    @Test
    void eachTickRunsOnceInTheWholeCluster() throws Exception {
        Job often = Job.every("often", Duration.ofMillis(100)).withMissed(MissedTicks.ALL);
        Leading first = a.coordination.schedule(often, runs::add);
        Instant last = next().tick();
        Leading second = b.coordination.schedule(often, runs::add);
        for (int i = 0; i < 30; i++) {
            if (i == 10) {
                first.close();
            }
            JobRun run = next();
            assertThat(run.tick()).isEqualTo(last.plusMillis(100));
            last = run.tick();
        }
        second.close();

        assertThat(get(a.coordination.jobs())).anySatisfy(job -> {
            assertThat(job.name()).isEqualTo("often");
            assertThat(job.finished()).isPresent();
            assertThat(job.running()).isEmpty();
        });
    }

    @Test
    void aJobHasAThreadOnlyWhileItRuns() throws Exception {
        BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();
        Leading job =
                a.coordination.every("threads", Duration.ofSeconds(1), run -> threads.add(Thread.currentThread()));

        Thread first = threads.poll(60, TimeUnit.SECONDS);
        assertThat(first).isNotNull();
        first.join(PATIENCE.toMillis());
        assertThat(first.isAlive()).isFalse();
        assertThat(threads.poll(60, TimeUnit.SECONDS)).isNotNull().isNotSameAs(first);
        job.close();
    }

    @Test
    void aTickThatWasCutOffIsRepeatedElsewhereAndMarked() throws Exception {
        Leading first = a.coordination.every("cut", Duration.ofMillis(100), run -> {
            runs.add(run);
            new CountDownLatch(1).await();
        });
        JobRun cut = next();
        assertThat(status("cut"))
                .returns(Optional.of(cut.tick()), JobStatus::running)
                .returns(false, JobStatus::isCutOff);
        first.close();
        assertThat(status("cut"))
                .returns(Optional.of(cut.tick()), JobStatus::running)
                .returns(true, JobStatus::isCutOff);
        Leading second = b.coordination.every("cut", Duration.ofMillis(100), runs::add);

        JobRun again = next();
        assertThat(again.tick()).isEqualTo(cut.tick());
        assertThat(again.isRepeated()).isTrue();
        assertThat(again.token()).isGreaterThan(cut.token());
        assertThat(next().isRepeated()).isFalse();
        second.close();
    }

    @Test
    void anActorRunsAJobUntilItStopsAndFinishesEachRun() {
        Job job = Job.every("actor", Duration.ofMillis(100)).withMissed(MissedTicks.ALL);
        TestProbe<JobEvent> worker = a.kit.createTestProbe();
        TestProbe<StatusReply<Candidacy>> handle = a.kit.createTestProbe();
        a.coordination.manager().tell(new ScheduleJob(job, worker.ref(), handle.ref()));
        assertThat(handle.receiveMessage(PATIENCE).isSuccess()).isTrue();

        JobEvent.Started first = worker.expectMessageClass(JobEvent.Started.class, PATIENCE);
        first.finish();
        JobEvent.Started failed = worker.expectMessageClass(JobEvent.Started.class, PATIENCE);
        assertThat(failed.run().tick()).isEqualTo(first.run().tick().plusMillis(100));
        failed.fail(new IllegalStateException("the first time fails"));
        JobEvent.Started again = worker.expectMessageClass(JobEvent.Started.class, PATIENCE);
        assertThat(again.run().tick()).isEqualTo(failed.run().tick());
        assertThat(again.run().isRepeated()).isTrue();
        worker.stop();

        TestProbe<JobEvent> other = b.kit.createTestProbe();
        b.coordination.manager().tell(new ScheduleJob(job, other.ref(), handle.ref()));
        JobEvent.Started elsewhere = other.expectMessageClass(JobEvent.Started.class, PATIENCE);
        assertThat(elsewhere.run().tick()).isEqualTo(failed.run().tick());
        handle.receiveMessage(PATIENCE).getValue().close();
        assertThat(other.expectMessageClass(JobEvent.Stopped.class, PATIENCE).run())
                .isEqualTo(elsewhere.run());
    }

    @Test
    void aJobWithANewScheduleWaitsForItsFirstTick() throws Exception {
        Leading before = a.coordination.every("moved", Duration.ofMillis(100), runs::add);
        next();
        before.close();
        runs.clear();
        Instant now = Instant.now();
        ZonedDateTime past = now.minusSeconds(60).atZone(ZoneOffset.UTC);
        String daily = past.getMinute() + " " + past.getHour() + " * * *";

        Leading after = b.coordination.schedule(
                Job.cron("moved", daily, ZoneOffset.UTC).withMissed(MissedTicks.ALL), runs::add);
        a.kit.createTestProbe()
                .awaitAssert(
                        PATIENCE,
                        () -> assertThat(history("moved")).hasValueSatisfying(history -> {
                            assertThat(history.schedule()).isEqualTo(daily + " Z");
                            assertThat(history.since()).isBetween(now.truncatedTo(ChronoUnit.MILLIS), Instant.now());
                        }));
        after.close();

        // The first close may have cut a run off, which is then repeated.
        assertThat(runs).hasSizeLessThan(2).allMatch(JobRun::isRepeated);
    }

    private static Optional<JobHistory> history(String job) {
        return get(a.coordination.kv().get(JobHistory.key(job).utf8())).map(entry -> JobHistory.of(entry.value()));
    }

    @Test
    void aJobThatFailsSaysHowOftenAndWhy() throws Exception {
        AtomicBoolean full = new AtomicBoolean(true);
        Leading job = a.coordination.every("failing", Duration.ofMillis(100), run -> {
            if (full.get()) {
                throw new IllegalStateException("disk full");
            }
        });
        JobStatus failing = b.kit.createTestProbe().awaitAssert(PATIENCE, () -> {
            JobStatus status = status("failing");
            assertThat(status.failures()).isGreaterThan(1);
            return status;
        });
        assertThat(failing.error()).isEqualTo("disk full");
        assertThat(failing.succeeded()).isEmpty();
        assertThat(failing.running()).isPresent();

        full.set(false);
        b.kit.createTestProbe()
                .awaitAssert(
                        PATIENCE,
                        () -> assertThat(status("failing"))
                                .returns(0, JobStatus::failures)
                                .returns("", JobStatus::error)
                                .satisfies(
                                        status -> assertThat(status.succeeded()).isPresent()));
        job.close();
    }

    @Test
    void aTickThatAnEarlierReleaseHasFinishedIsASuccess() throws Exception {
        Instant tick = Instant.parse("2024-05-01T12:00:00Z");
        JobState cutOff = JobState.NEW.start(tick, "a");
        JobHistory failed = new JobHistory("PT1H", tick, JobState.NEVER, 2, "disk full");
        get(a.coordination
                .kv()
                .commitJob(Txn.of(
                        Op.put(JobState.key("taken over"), cutOff.encode()),
                        Op.put(JobHistory.key("taken over"), failed.encode()))));
        assertThat(status("taken over")).returns(2, JobStatus::failures).returns("disk full", JobStatus::error);

        get(a.coordination
                .kv()
                .commitRecipe(Txn.of(
                        Op.put(JobState.key("taken over"), cutOff.finish(tick).encode()))));

        assertThat(status("taken over"))
                .returns(Optional.of(tick), JobStatus::succeeded)
                .returns(0, JobStatus::failures)
                .returns("", JobStatus::error);
    }

    @Test
    void aJobThatWaitsBecauseAClockWasAheadSaysSo() throws Exception {
        Instant last = Instant.now().plus(Duration.ofDays(30)).truncatedTo(ChronoUnit.HOURS);
        JobState ahead = JobState.NEW.start(last, "a").finish(last);
        get(a.coordination.kv().commitRecipe(Txn.of(Op.put(JobState.key("ahead"), ahead.encode()))));
        BlockingQueue<String> logged = new LinkedBlockingQueue<>();
        AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                logged.add(event.getFormattedMessage());
            }
        };
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(JobRunner.class);
        logger.addAppender(log);
        Leading waiting = a.coordination.every("ahead", Duration.ofHours(1), runs::add);
        try {
            assertThat(logged.poll(60, TimeUnit.SECONDS))
                    .endsWith("job=ahead last=" + last + " next=" + last.plus(Duration.ofHours(1)));
            assertThat(status("ahead").next()).contains(last.plus(Duration.ofHours(1)));
        } finally {
            waiting.close();
            logger.detachAppender(log);
        }
        assertThat(runs).isEmpty();
    }

    @Test
    void aJobThatIsResetRunsAgain() throws Exception {
        Instant last = Instant.now().plus(Duration.ofDays(30)).truncatedTo(ChronoUnit.HOURS);
        JobState ahead = JobState.NEW.start(last, "a").finish(last);
        get(a.coordination.kv().commitRecipe(Txn.of(Op.put(JobState.key("again"), ahead.encode()))));

        assertThat(get(a.coordination.resetJob("again"))).isTrue();
        assertThat(get(a.coordination.resetJob("again"))).isFalse();

        Leading job = a.coordination.every("again", Duration.ofMillis(100), runs::add);
        assertThat(next().tick()).isBefore(last);
        job.close();
    }

    @Test
    void aJobThatHasNeverRunAndIsGoneCanBeReset() throws Exception {
        Leading job = a.coordination.every("yearly", Duration.ofDays(366), runs::add);
        a.kit.createTestProbe()
                .awaitAssert(PATIENCE, () -> history("yearly").orElseThrow(() -> new AssertionError("not led yet")));

        job.close();

        assertThat(get(a.coordination.resetJob("yearly"))).isFalse();
        assertThat(history("yearly")).isEmpty();
    }

    @Test
    void aScheduledJobIsListedWithItsNextTick() throws Exception {
        Leading job = a.coordination.every("hourly", Duration.ofHours(1), runs::add);
        Instant before = Instant.now();
        JobStatus listed = b.kit.createTestProbe().awaitAssert(PATIENCE, () -> status("hourly"));

        assertThat(listed.next())
                .hasValueSatisfying(
                        next -> assertThat(next).isAfter(before).isEqualTo(next.truncatedTo(ChronoUnit.HOURS)));
        assertThat(listed.node()).isEqualTo("a");
        assertThat(listed.finished()).isEmpty();
        job.close();
        assertThat(get(b.coordination.jobs())).noneMatch(status -> status.name().equals("hourly"));
    }

    @Test
    void anElectionThatLooksLikeAJobIsNoJob() throws Exception {
        CountDownLatch leads = new CountDownLatch(1);
        Leading mine = a.coordination.lead("jobs/mine", leadership -> {
            leads.countDown();
            new CountDownLatch(1).await();
        });
        assertThat(leads.await(60, TimeUnit.SECONDS)).isTrue();

        assertThat(get(a.coordination.jobs())).noneMatch(status -> status.name().equals("mine"));

        mine.close();
    }

    @Test
    void badSchedulesAreRefused() {
        assertThatThrownBy(() -> Job.every("", Duration.ofHours(1))).hasMessage("the name of a job is empty");
        assertThatThrownBy(() -> Job.every("fast", Duration.ZERO)).hasMessageContaining("choose 100 ms to 366 days");
        assertThatThrownBy(() -> Job.every("a#b", Duration.ofHours(1))).isInstanceOf(IllegalArgumentException.class);
    }
}
