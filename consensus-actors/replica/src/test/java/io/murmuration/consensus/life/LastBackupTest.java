package io.murmuration.consensus.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LastBackupTest {

    private final StoredBackup stored = proxy(StoredBackup.class, (self, method, arguments) -> false);
    private final List<Runnable> timers = new ArrayList<>();
    private final List<Consumer<StoredBackup>> tries = new ArrayList<>();
    private final List<Boolean> outcomes = new ArrayList<>();
    private long nowNanos;
    private long moved;

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @BeforeEach
    void begin() {
        NodeProcess process = proxy(
                NodeProcess.class,
                (self, method, arguments) ->
                        method.getName().equals("after") ? timers.add((Runnable) arguments[1]) : (Object) nowNanos);
        LocalReplicas.Frozen frozen = new LocalReplicas.Frozen() {
            @Override
            public void save(boolean isFinal, LongConsumer progress, Consumer<StoredBackup> then) {
                tries.add(then);
            }

            @Override
            public long moved() {
                return moved;
            }
        };
        new LastBackup(process, frozen, true, Duration.ofSeconds(24).toNanos(), bytes -> {})
                .store(backup -> outcomes.add(backup != null));
    }

    private void pass(int seconds) {
        for (long end = nowNanos + Duration.ofSeconds(seconds).toNanos(); nowNanos < end; ) {
            nowNanos += LastBackup.PAUSE.toNanos();
            List<Runnable> due = List.copyOf(timers);
            timers.clear();
            due.forEach(Runnable::run);
        }
    }

    @Test
    void aSilentTryGetsAnotherBesideItAndTheFirstSuccessCounts() {
        pass(10);
        assertThat(tries).hasSize(2);

        tries.get(1).accept(stored);
        tries.get(0).accept(stored);
        pass(10);

        assertThat(outcomes).containsExactly(true);
        assertThat(tries).hasSize(2);
    }

    @Test
    void oneThatMakesProgressStaysAlone() {
        for (int step = 0; step < 8; step++) {
            pass(5);
            moved++;
        }

        assertThat(tries).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeBackupThatFailsOrFallsSilentLateIsTriedAgain(boolean fails) {
        for (int second = 0; second < 60; second++) {
            moved += 1 << 20;
            pass(1);
        }
        if (fails) {
            tries.get(0).accept(null);
        }
        pass(fails ? 1 : 15);

        assertThat(tries).hasSize(2);
    }

    @Test
    void triesThatAlwaysFailAtTheSamePlaceEnd() {
        for (int number = 0; outcomes.isEmpty() && number < 20; number++) {
            moved += 1 << 20;
            pass(1);
            tries.get(number).accept(null);
            pass(1);
        }

        assertThat(outcomes).containsExactly(false);
    }

    @Test
    void aSlowTryStillCountsWhenTheLaterOnesHaveFailed() {
        pass(30);
        tries.subList(1, tries.size()).forEach(each -> each.accept(null));
        assertThat(outcomes).isEmpty();

        tries.get(0).accept(stored);

        assertThat(outcomes).containsExactly(true);
    }

    @Test
    void failuresAreRepeatedUntilTheTimeIsUp() {
        for (int second = 0; second <= 24; second++) {
            assertThat(outcomes).isEmpty();
            tries.get(second).accept(null);
            pass(1);
        }

        assertThat(outcomes).containsExactly(false);
    }
}
