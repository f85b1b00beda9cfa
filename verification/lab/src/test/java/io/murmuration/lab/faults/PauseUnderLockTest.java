package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.FencingGate;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code simulate scenario pause-under-lock} with a real process that is paused. */
@Tag("real-time")
@Tag("outages")
class PauseUnderLockTest {

    private static final long PATIENCE_SECONDS = 150;

    private final FaultTimeline timeline = new FaultTimeline(moment -> {});

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path folder;

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private static List<String> said(JavaProcess process) {
        return Sleeper.said(log(process).lines().toList());
    }

    private static String log(JavaProcess process) {
        try {
            return Files.readString(process.log());
        } catch (IOException e) {
            return "";
        }
    }

    private void awaitLine(JavaProcess process, String beginning) throws InterruptedException {
        boolean came = timeline.await(
                TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS),
                () -> said(process).stream().anyMatch(line -> line.startsWith(beginning)));
        assertThat(came)
                .as(() -> "the process prints '" + beginning + "'; its log:\n" + log(process))
                .isTrue();
    }

    @Test
    void aClientThatIsPausedBeyondItsLockNoticesTheLossAndWritesNothing() throws Exception {
        try (Voters voters = new Voters(1, folder, new Links(), new SplittableRandom(System.nanoTime()))) {
            voters.start(0);
            Path own = Files.createDirectories(folder.resolve("a"));
            String port = voters.gossipPorts().get(0).toString();
            JavaProcess sleeper = new JavaProcess("a", own, List.of(Sleeper.class.getName(), own.toString(), port));
            sleeper.start();
            try (ClientNode node = ClientNode.start("b", folder, voters.gossipPorts(), 30)) {
                awaitLine(sleeper, "holds");
                sleepThrough(sleeper, node.coordination());
            } finally {
                sleeper.kill();
            }
        }
    }

    private void sleepThrough(JavaProcess sleeper, Coordination coordination) throws Exception {
        sleeper.pause();
        List<String> before = said(sleeper);
        long old = before.stream()
                .filter(line -> line.startsWith("holds "))
                .mapToLong(line -> Long.parseLong(line.substring("holds ".length())))
                .findFirst()
                .orElseThrow();
        FencingGate gate = new FencingGate();
        assertThat(gate.admit(old)).isTrue();

        Held held = coordination.locks().lock(Sleeper.LOCK).acquire(Duration.ofSeconds(PATIENCE_SECONDS));
        Op put = new Op.Put(Sleeper.BALANCE, Bytes.of("900"), 0, false);
        TxnResult written = get(coordination.kv().commit(new Txn(List.of(held.guard()), List.of(put), List.of())));
        assertThat(held.token()).isGreaterThan(old);
        assertThat(written.succeeded()).isTrue();
        assertThat(gate.admit(held.token())).isTrue();
        sleeper.resume();

        awaitLine(sleeper, "written");
        List<String> after = said(sleeper).subList(before.size(), said(sleeper).size());
        assertThat(after.get(0)).isEqualTo("session LOST");
        assertThat(after).contains("lost, valid false", "written false");
        assertThat(gate.admit(old)).isFalse();
        Reading balance = get(coordination.kv().find(Op.Range.of(Sleeper.BALANCE), ReadMode.LINEARIZABLE));
        assertThat(balance.entries().get(0).value().utf8()).isEqualTo("900");
    }
}
