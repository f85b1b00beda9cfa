package io.murmuration.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Histories of other projects, with their verdicts. */
class HistoriesConformanceTest {

    @TestFactory
    Stream<DynamicTest> historiesOfARegisterGetTheRightVerdict() throws IOException {
        Path verdicts = ConformanceCases.files("jepsen", ".*\\.log").get(0).resolveSibling("verdicts.txt");
        assumeTrue(Files.exists(verdicts), "write " + verdicts + " as verification/README.md says");
        List<String> lines = Files.readAllLines(verdicts).stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        assertThat(lines).as("the lines of " + verdicts).isNotEmpty();
        return lines.stream().map(line -> {
            String name = line.substring(0, line.indexOf(' '));
            Path file = verdicts.resolveSibling(name);
            return DynamicTest.dynamicTest(name, () -> ofRegister(file, line.endsWith(" true")));
        });
    }

    @TestFactory
    Stream<DynamicTest> historiesOfAStoreGetTheRightVerdict() throws IOException {
        return ConformanceCases.files("kv", ".*-(ok|bad)\\.txt").stream().map(file -> {
            String name = file.getFileName().toString();
            return DynamicTest.dynamicTest(name, () -> ofStore(file, name.endsWith("-ok.txt")));
        });
    }

    private static void ofRegister(Path file, boolean linearizable) throws IOException {
        assertThat(file).as("the other histories are there").exists();
        var history = JepsenLog.read(Files.readAllLines(file));
        assertVerdict(
                LinearizabilityChecker.of(new RegisterModel<>(JepsenLog.NIL)).check(history), linearizable);
    }

    private static void ofStore(Path file, boolean linearizable) throws IOException {
        assertVerdict(
                LinearizabilityChecker.of(new KvModel()).check(KvLog.read(Files.readAllLines(file))), linearizable);
    }

    private static void assertVerdict(Verdict verdict, boolean linearizable) {
        assertThat(verdict).isInstanceOf(linearizable ? Verdict.Linearizable.class : Verdict.Violated.class);
    }
}
