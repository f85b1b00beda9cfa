package io.murmuration.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs each example with its command. It must end by itself, and log no error. */
@Tag("process")
@Tag("release")
class ExamplesTest {

    @TempDir
    Path folder;

    private List<String> run(String example) throws IOException, InterruptedException {
        return run(List.of("bash", "run", example));
    }

    private List<String> run(List<String> words) throws IOException, InterruptedException {
        Path out = folder.resolve("out");
        Path errors = folder.resolve("errors");
        ProcessBuilder command =
                new ProcessBuilder(words).redirectOutput(out.toFile()).redirectError(errors.toFile());
        command.environment().put("EXAMPLES_CLASSPATH", System.getProperty("java.class.path"));
        Process process = command.start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).as("it has ended").isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(errors)).doesNotContain("ERROR", "Exception");
        assertThat(process.exitValue()).isZero();
        return Files.readAllLines(out);
    }

    private static long token(String line) {
        return Long.parseLong(line.replaceAll("\\D", ""));
    }

    @Test
    void aLateNodeReadsWhatAFounderHasWritten() throws Exception {
        assertThat(run("cluster")).endsWith("alpha has stopped", "delta has joined, and reads: hello");
    }

    @Test
    void anActorIsToldWhoComesAndGoes() throws Exception {
        assertThat(run("members")).containsExactly("alpha is here", "beta has joined", "beta has left");
    }

    @Test
    void theSingletonGoesOnElsewhereWithAHigherToken() throws Exception {
        List<String> bills = run("singleton").stream()
                .filter(line -> line.contains("billed"))
                .toList();

        assertThat(bills)
                .hasSize(2)
                .extracting(line -> line.replaceAll(".* on | under .*", ""))
                .doesNotHaveDuplicates();
        assertThat(token(bills.get(1))).isGreaterThan(token(bills.get(0)));
    }

    @Test
    void theDatabaseRefusesTheFormerHolder() throws Exception {
        assertThat(run("fencing"))
                .extracting(line -> line.replaceAll("\\d+", "N"))
                .containsExactly(
                        "Ann is booked under token N",
                        "Bob is booked under token N",
                        "Eve is refused: token N is stale");
    }

    @Test
    void anAccountKeepsItsBalanceWhenItMoves() throws Exception {
        assertAccounts(run("accounts"));
    }

    @Test
    void theAccountsRunOnPostgresql() throws Exception {
        // Debian's script runs a command beside a server of its own.
        Path withServer = Path.of("/usr/bin/pg_virtualenv");
        assumeTrue(Files.isExecutable(withServer), "PostgreSQL is not installed");
        String url = "jdbc:postgresql://localhost:$PGPORT/postgres?user=$PGUSER&password=$PGPASSWORD";

        assertAccounts(run(List.of(withServer.toString(), "-t", "bash", "-c", "bash run accounts \"" + url + "\"")));
    }

    private static void assertAccounts(List<String> lines) {
        assertThat(lines)
                .extracting(line -> line.replaceAll("alpha|beta|gamma", "NODE").replaceAll("(token.)\\d+", "$1N"))
                .containsSequence(
                        "bob books 20: Booked[balance=20, node=NODE, token=N]",
                        "bob books -50: Declined[why=the balance is 20]",
                        "ann books 100: Booked[balance=100, node=NODE, token=N]",
                        "NODE has stopped",
                        "ann books -30: Booked[balance=70, node=NODE, token=N]",
                        "token N is refused");
    }

    @Test
    void anUnpaidOrderExpiresAfterAllInstancesHaveStopped() throws Exception {
        assertThat(run("shop"))
                .containsExactly(
                        "ann's order is RESERVED",
                        "ann's order is PAID",
                        "bob's order is RESERVED",
                        "free books: 3",
                        "all instances have stopped",
                        "ann's order is PAID",
                        "bob's order is CANCELLED",
                        "free books: 4");
    }

    @Test
    void theSpringApplicationLeadsAndLocks() throws Exception {
        assertThat(run("spring"))
                .contains("one book is sold under a lock")
                .anyMatch(line -> line.startsWith("the report is written"));
    }

    @Test
    void oneTripIsBookedAndTheOtherTakenBack() throws Exception {
        assertThat(run("saga")).containsExactly("the trip to Rome is done", "the trip to Oslo is undone");
    }
}
