package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.consensus.Coordination;
import io.murmuration.membership.Membership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@Tag("real-time")
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class LeaderOnlyTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration ENDLESS = Duration.ofDays(1);

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @Import({Runs.class, Bill.class})
    static class Billing {

        @Bean
        @LeaderOnly("billing")
        Poller poller() {
            return new Poller();
        }
    }

    /** What the scheduled methods have done; their own bean is a proxy. */
    static class Runs {

        final AtomicInteger everywhere = new AtomicInteger();
        final List<Long> epochs = new CopyOnWriteArrayList<>();
    }

    static class Bill {

        private final Runs runs;

        Bill(Runs runs) {
            this.runs = runs;
        }

        @Scheduled(fixedDelay = 20)
        @LeaderOnly("${billing.election:billing}")
        void bill() {
            runs.epochs.add(CurrentLeadership.get().epoch());
        }

        @Scheduled(fixedDelay = 20)
        void everywhere() {
            runs.everywhere.incrementAndGet();
        }
    }

    static class Poller implements SmartLifecycle {

        volatile boolean running;
        private volatile long startedUnder;

        long startedUnder() {
            return startedUnder;
        }

        @Override
        public void start() {
            startedUnder = CurrentLeadership.get().epoch();
            running = true;
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    @Test
    void scheduledMethodsAndBeansRunOnTheLeaderAndMoveWithIt() {
        ConfigurableApplicationContext first = Applications.start(Billing.class, "murmuration.membership.name=a");
        String seed = String.valueOf(
                first.getBean(Membership.class).view().member("a").orElseThrow().address());
        Runs one = first.getBean(Runs.class);
        await().atMost(PATIENCE)
                .until(() ->
                        !one.epochs.isEmpty() && first.getBean(Poller.class).isRunning());

        try (ConfigurableApplicationContext second = Applications.start(
                Billing.class,
                "murmuration.membership.name=b",
                "murmuration.membership.seeds=" + seed,
                "murmuration.consensus.expect=0",
                "murmuration.consensus.autopilot.voters=1",
                "murmuration.consensus.role=client")) {
            Runs other = second.getBean(Runs.class);
            await().atMost(PATIENCE).until(() -> other.everywhere.get() > 5);
            assertThat(other.epochs).isEmpty();
            assertThat(second.getBean(Poller.class).isRunning()).isFalse();
            assertThat(first.getBean(Poller.class).startedUnder()).isEqualTo(one.epochs.get(0));

            first.getBean(Coordination.class).election("billing").resign();

            await().atMost(PATIENCE)
                    .until(() -> !other.epochs.isEmpty()
                            && second.getBean(Poller.class).isRunning());
            assertThat(other.epochs.get(0)).isGreaterThan(one.epochs.get(one.epochs.size() - 1));
            assertThat(first.getBean(Poller.class).isRunning()).isFalse();
        } finally {
            first.close();
        }
    }

    /** What the slow method does; its own bean is a proxy. */
    static class Progress {

        final CountDownLatch begun = new CountDownLatch(1);
        final CountDownLatch interrupted = new CountDownLatch(1);
        final CountDownLatch finished = new CountDownLatch(1);

        /** Works for so long, or until it is interrupted. */
        void work(Duration time) {
            begun.countDown();
            try {
                if (!new CountDownLatch(1).await(time.toMillis(), TimeUnit.MILLISECONDS)) {
                    finished.countDown();
                }
            } catch (InterruptedException e) {
                interrupted.countDown();
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Progress.class, SlowWork.class})
    static class Slow {}

    static class SlowWork {

        private final Progress progress;

        SlowWork(Progress progress) {
            this.progress = progress;
        }

        @LeaderOnly("slow")
        void work() {
            progress.work(ENDLESS);
            if (progress.interrupted.getCount() == 0) {
                throw new IllegalStateException(new InterruptedException("as code without a handler of its own"));
            }
        }
    }

    @Test
    void aMethodIsInterruptedWhenItsNodeNoLongerLeadsAndItsThreadGoesOn() throws InterruptedException {
        try (ConfigurableApplicationContext context = Applications.start(Slow.class)) {
            Progress progress = context.getBean(Progress.class);
            SlowWork bean = context.getBean(SlowWork.class);
            boolean[] interruptedAfterwards = {true};
            Thread caller = new Thread(() -> {
                while (progress.begun.getCount() > 0) {
                    bean.work();
                }
                interruptedAfterwards[0] = Thread.currentThread().isInterrupted();
            });
            caller.start();
            progress.begun.await();

            context.getBean(Coordination.class).election("slow").resign();

            caller.join(PATIENCE.toMillis());
            assertThat(caller.isAlive()).isFalse();
            assertThat(progress.interrupted.getCount()).isZero();
            assertThat(interruptedAfterwards[0]).isFalse();
            assertThatThrownBy(CurrentLeadership::get).isInstanceOf(IllegalStateException.class);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @Import({Progress.class, Endless.class})
    static class Schedule {}

    static class Endless {

        private final Progress progress;

        Endless(Progress progress) {
            this.progress = progress;
        }

        @Scheduled(fixedDelay = 20)
        @LeaderOnly("endless")
        void work() {
            progress.work(ENDLESS);
        }
    }

    /** Spring Framework 32109: a method that does not end must not outlive the node. */
    @Test
    void aScheduledMethodWithoutAnEndIsInterruptedWhenTheApplicationStops() throws InterruptedException {
        ConfigurableApplicationContext context =
                Applications.start(Schedule.class, "spring.lifecycle.timeout-per-shutdown-phase=1s");
        Progress progress = context.getBean(Progress.class);
        progress.begun.await();

        context.close();

        assertThat(progress.interrupted.getCount()).isZero();
    }

    @Test
    void aMethodMayFinishWhenTheApplicationStops() throws InterruptedException {
        ConfigurableApplicationContext context = Applications.start(Finite.class);
        Progress progress = context.getBean(Progress.class);
        progress.begun.await();

        context.close();

        assertThat(progress.finished.getCount()).isZero();
        assertThat(progress.interrupted.getCount()).isEqualTo(1);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @Import({Progress.class, Half.class})
    static class Finite {}

    /** Takes half a second. */
    static class Half {

        private final Progress progress;

        Half(Progress progress) {
            this.progress = progress;
        }

        @Scheduled(fixedDelay = 20)
        @LeaderOnly("half")
        void work() {
            progress.work(Duration.ofMillis(500));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @Import({Progress.class, Loop.class})
    static class Looping {}

    /** Runs until the node stops. */
    static class Loop {

        private final Progress progress;
        private final Coordination coordination;

        Loop(Progress progress, Coordination coordination) {
            this.progress = progress;
            this.coordination = coordination;
        }

        @Scheduled(fixedDelay = 20)
        @LeaderOnly("loop")
        void work() throws InterruptedException {
            progress.begun.countDown();
            coordination.awaitStopping();
            progress.finished.countDown();
        }
    }

    @Test
    void aMethodThatRunsUntilItsNodeStopsIsNotInterrupted() throws InterruptedException {
        ConfigurableApplicationContext context = Applications.start(Looping.class);
        Progress progress = context.getBean(Progress.class);
        progress.begun.await();

        context.close();

        assertThat(progress.finished.getCount()).isZero();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Unnamed.class)
    static class WithoutName {}

    static class Unnamed {
        @LeaderOnly("")
        void work() {}
    }

    @Test
    void theMethodWithAWrongElectionIsNamed() {
        assertThatThrownBy(() -> Applications.start(WithoutName.class))
                .rootCause()
                .hasMessageContaining("name");
        assertThatThrownBy(() -> Applications.start(WithoutName.class))
                .hasStackTraceContaining("@LeaderOnly(\"\") at " + Unnamed.class.getName() + ".work: ");
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Progress.class, Half.class})
    static class Brief {}

    @Test
    void withoutANodeNothingRuns() {
        try (ConfigurableApplicationContext context =
                Applications.start(Brief.class, "murmuration.spring.enabled=false")) {
            context.getBean(Half.class).work();

            assertThat(context.getBean(Progress.class).begun.getCount()).isEqualTo(1);
        }
    }

    @SuppressWarnings("UnusedMethod") // the annotation is looked at
    static class Private {
        @LeaderOnly("x")
        private void work() {}
    }

    static class WithResult {
        @LeaderOnly("x")
        int work() {
            return 1;
        }
    }

    static final class FinalType {
        @LeaderOnly("x")
        void work() {}
    }

    static class Asynchronous {
        @Async
        @LeaderOnly("x")
        void work() {}
    }

    @Test
    void whatCannotBeGuardedIsRefused() {
        assertRefused(new Private(), "must not be private, static or final");
        assertRefused(new WithResult(), "must return void");
        assertRefused(new FinalType(), "not final (in Kotlin: open)");
        assertRefused(new Asynchronous(), "must not be @Async");
    }

    private static void assertRefused(Object bean, String why) {
        assertThatThrownBy(() -> {
                    LeaderOnlyPostProcessor processor = new LeaderOnlyPostProcessor();
                    processor.setBeanFactory(new DefaultListableBeanFactory());
                    processor.postProcessAfterInitialization(bean, "bean");
                })
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("@LeaderOnly: " + bean.getClass().getName())
                .hasMessageContaining(why);
    }
}
