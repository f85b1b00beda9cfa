package io.murmuration.lab.arbiter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What every arbiter does. Each test has an empty one, and each racer a client of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ArbiterContract {

    static final String PASSWORD = "Xq7hidden9Zr";
    static final int RACERS = 4;

    /** More than a part of any arbiter. */
    static final int LARGE = 6 << 20;

    private final List<Arbiter> opened = new ArrayList<>();
    private int places;

    ActorSystem<Void> system;
    Arbiter arbiter;

    /** Prepares an empty place of this name, which later clients use. */
    abstract void prepare(String place) throws Exception;

    abstract Arbiter connect();

    abstract void goAway() throws Exception;

    abstract void comeBack() throws Exception;

    /** Counts the files that were begun, and are neither whole nor deleted. */
    abstract long unfinished() throws IOException;

    int rounds() {
        return 30;
    }

    @BeforeAll
    void startSystem() {
        system = ActorSystem.create(
                Behaviors.empty(), "arbiter", ConfigFactory.parseString("akka.actor.provider = local"));
    }

    @AfterAll
    void stopSystem() {
        system.terminate();
    }

    @BeforeEach
    void openAnEmptyArbiter() throws Exception {
        prepare("place" + ++places);
        arbiter = closedLater(connect());
    }

    @AfterEach
    void closeAll() {
        opened.forEach(Arbiter::close);
        opened.clear();
    }

    Arbiter closedLater(Arbiter client) {
        opened.add(client);
        return client;
    }

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    String textOf(String record) throws IOException {
        return new String(arbiter.read(record).orElseThrow().bytes(), UTF_8);
    }

    String create(String record, String text) throws IOException {
        return arbiter.swap(record, null, bytes(text)).orElseThrow();
    }

    byte[] contentOf(String file) throws IOException {
        try (InputStream in = arbiter.get(file)) {
            return in.readAllBytes();
        }
    }

    static String traceOf(Throwable error) {
        StringWriter trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        return trace.toString();
    }

    /** A failure names the arbiter, shows no password, and is not taken for a missing file. */
    static void assertFails(Arbiter client, ThrowingCallable call) {
        assertThatIOException()
                .isThrownBy(call)
                .isNotInstanceOfAny(NoSuchFileException.class, Arbiters.IgnoresConditions.class)
                .withMessageContaining(client.toString())
                .satisfies(error -> assertThat(traceOf(error)).doesNotContain(PASSWORD));
    }

    interface Racer<T> {
        T run(Arbiter client, int number) throws Exception;
    }

    List<Arbiter> racers() {
        return IntStream.range(0, RACERS)
                .mapToObj(each -> closedLater(connect()))
                .toList();
    }

    static <T> List<T> race(List<Arbiter> clients, Racer<T> racer) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            CyclicBarrier start = new CyclicBarrier(clients.size());
            List<Future<T>> running = IntStream.range(0, clients.size())
                    .mapToObj(number -> threads.submit(() -> {
                        start.await();
                        return racer.run(clients.get(number), number);
                    }))
                    .toList();
            List<T> results = new ArrayList<>();
            for (Future<T> each : running) {
                results.add(each.get());
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, Arbiters.RECORD_BYTES})
    void aRecordIsReadAsItWasSwapped(int length) throws IOException {
        assertThat(arbiter.read("r")).isEmpty();
        String version = arbiter.swap("r", create("r", "first"), random(length)).orElseThrow();

        Arbiter.Stored stored = closedLater(connect()).read("r").orElseThrow();
        assertThat(stored.version()).isEqualTo(version);
        assertThat(stored.bytes()).isEqualTo(random(length));
    }

    @Test
    void eachRaceToCreateOrToReplaceHasOneWinner() throws Exception {
        List<Arbiter> clients = racers();
        for (int round = 0; round < rounds(); round++) {
            String record = "r" + round;
            String created = winnerOf(record, race(clients, (each, n) -> each.swap(record, null, bytes("" + n))));
            winnerOf(record, race(clients, (each, n) -> each.swap(record, created, bytes("" + n))));
        }
    }

    private String winnerOf(String record, List<Optional<String>> results) throws IOException {
        assertThat(results).filteredOn(Optional::isPresent).hasSize(1);
        String version = results.get(Integer.parseInt(textOf(record))).orElseThrow();
        assertThat(arbiter.read(record).orElseThrow().version()).isEqualTo(version);
        return version;
    }

    @Test
    void aCounterThatManyReadAndSwapLosesNoStepAndIsNeverMissing() throws Exception {
        create("r", "0");
        race(racers(), (client, number) -> {
            for (int done = 0; done < rounds(); ) {
                Arbiter.Stored seen = client.read("r").orElseThrow();
                int next = Integer.parseInt(new String(seen.bytes(), UTF_8)) + 1;
                done += client.swap("r", seen.version(), bytes("" + next)).isPresent() ? 1 : 0;
            }
            return number;
        });

        assertThat(textOf("r")).isEqualTo("" + RACERS * rounds());
    }

    @Test
    void lateAndRepeatedSwapsAreRefusedEvenIfTheBytesHaveReturned() throws IOException {
        String first = create("r", "a");
        String second = arbiter.swap("r", first, bytes("b")).orElseThrow();
        assertThat(arbiter.swap("r", first, bytes("b"))).isEmpty();
        assertThat(arbiter.swap("r", second, bytes("a"))).isPresent();

        for (String late : new String[] {null, first, second, "", "*"}) {
            assertThat(arbiter.swap("r", late, bytes("late")))
                    .as("after %s", late)
                    .isEmpty();
        }
        assertThat(textOf("r")).isEqualTo("a");
    }

    @Test
    void aSwapOfAMissingRecordIsRefused() throws IOException {
        assertThat(arbiter.swap("missing", create("r", "a"), bytes("b"))).isEmpty();
        assertThat(arbiter.read("missing")).isEmpty();
    }

    @Test
    void manyNodesTestItAtOnceAndLeaveNoFile() throws Exception {
        List<Arbiter> clients = racers();
        for (int round = 0; round < 2; round++) {
            race(clients, (client, number) -> {
                Arbiters.test(client, "shop.probe");
                return number;
            });
        }

        assertThat(arbiter.list("")).isEmpty();
        assertThat(unfinished()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5 << 20, (10 << 20) + 1})
    void aFileIsReadAsItWasPut(int length) throws IOException {
        byte[] content = random(length);
        arbiter.put("f", out -> {
            try (out) {
                out.write(content, 0, length / 2);
                for (int i = length / 2; i < length; i++) {
                    out.write(content[i]);
                }
            }
        });

        assertThat(contentOf("f")).isEqualTo(content);
    }

    @Test
    void filesAreListedAndDeletedApartFromRecords() throws IOException {
        String longest = "a_" + "n".repeat(238);
        for (String name : List.of("a_1", "a_1", "ab1", longest)) {
            arbiter.put(name, out -> out.write(bytes(name)));
        }
        create(longest, "record");
        create("a_2", "record");

        assertThat(arbiter.list("a_")).containsExactly("a_1", longest);
        arbiter.delete(longest);
        arbiter.delete("a_1");
        arbiter.delete("a_1");
        assertThat(arbiter.list("")).containsExactly("ab1");
        assertThatThrownBy(() -> arbiter.get("a_1")).isInstanceOf(NoSuchFileException.class);
        assertThat(textOf(longest)).isEqualTo("record");
    }

    @Test
    void nobodySeesAFileThatIsBeingWrittenAndRecordsGoOn() throws IOException {
        arbiter.put("f", out -> {
            out.write(random(LARGE));
            assertThat(arbiter.list("")).isEmpty();
            assertThatThrownBy(() -> arbiter.get("f")).isInstanceOf(NoSuchFileException.class);
            assertThat(arbiter.swap("r", null, bytes("a"))).isPresent();
        });

        assertThat(arbiter.list("")).containsExactly("f");
    }

    @Test
    void aFileWhoseContentFailsLeavesNothing() throws Exception {
        assertThatIOException()
                .isThrownBy(() -> arbiter.put("f", out -> {
                    out.write(random(LARGE));
                    throw new IOException("planted");
                }))
                .withMessageContaining("planted");

        assertThat(arbiter.list("")).isEmpty();
        assertThat(unfinished()).isZero();
    }

    /** Each writer stalls in the middle of its file, while the next one begins. */
    private void stall(int writers, OutputStream before) throws IOException {
        before.write(random(LARGE));
        if (writers > 0) {
            arbiter.put("shop." + writers, out -> stall(writers - 1, out));
            return;
        }
        throw new IOException("unfinished=" + unfinished());
    }

    @Test
    void whatStalledWritersLeaveIsBounded() {
        assertThatIOException()
                .isThrownBy(() -> stall(7, OutputStream.nullOutputStream()))
                .withMessageContaining("unfinished=5");
    }

    @Test
    void invalidNamesAndLargeRecordsAreRefused() {
        for (String name : List.of("", "..", "a/b", "a@record", "n".repeat(241))) {
            assertThatIllegalArgumentException().isThrownBy(() -> arbiter.read(name));
            assertThatIllegalArgumentException().isThrownBy(() -> create(name, "a"));
            assertThatIllegalArgumentException().isThrownBy(() -> arbiter.put(name, out -> out.write(1)));
            assertThatIllegalArgumentException().isThrownBy(() -> arbiter.get(name));
            assertThatIllegalArgumentException().isThrownBy(() -> arbiter.delete(name));
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> arbiter.swap("r", null, new byte[Arbiters.RECORD_BYTES + 1]));
    }

    @Test
    void callsFailWhileItIsAwayAndWorkWhenItIsBack() throws Exception {
        String version = create("r", "a");
        arbiter.put("f", out -> out.write(7));

        goAway();
        Arbiter late = closedLater(connect());
        for (Arbiter client : List.of(arbiter, late)) {
            assertFails(client, () -> client.read("r"));
            assertFails(client, () -> client.swap("r", version, bytes("b")));
            assertFails(client, () -> client.put("g", out -> out.write(1)));
            assertFails(client, () -> client.get("f"));
            assertFails(client, () -> client.list(""));
            assertFails(client, () -> Arbiters.test(client, "probe"));
        }
        comeBack();

        assertThat(late.swap("r", version, bytes("c"))).isPresent();
        assertThat(textOf("r")).isEqualTo("c");
        assertThat(contentOf("f")).containsExactly(7);
        assertThat(arbiter + arbiter.locate("f")).doesNotContain(PASSWORD);
    }
}
