package io.murmuration.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.cli.ExitCode;
import io.murmuration.lab.LabMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("lab")
class CompareAlgorithmsCommandTest {

    private static final Path PAGE = Path.of("../../docs/internals/algorithms.md");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String words) {
        CommandLine line = LabMain.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(("simulate " + words).replace(' ', '\n').lines().toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"consensus", "election", "lock", "commit"})
    @Tag("planted-bugs")
    void theManualHasTheTableThatIsPrinted(String problem) throws IOException {
        assertThat(run("compare " + problem)).isEqualTo(ExitCode.OK);

        List<String> rows = out.toString()
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .map(line -> ("| " + line.replaceAll(" {2,}", " | ") + " |").replace("|  |", "| |"))
                .toList();
        assertThat(rows).hasSizeGreaterThan(12);
        assertThat(Files.readAllLines(PAGE)).contains(rows.get(0)).containsSequence(rows.subList(1, rows.size()));
    }

    @Test
    void theManualHasTheTraceThatIsPrinted() throws IOException {
        assertThat(run("compare consensus --algorithms multi-paxos --tolerate 1 --trace mermaid"))
                .isEqualTo(ExitCode.OK);

        List<String> diagram = out.toString().strip().lines().skip(2).toList();
        assertThat(diagram).startsWith("```mermaid", "sequenceDiagram").endsWith("```");
        assertThat(Files.readAllLines(PAGE)).containsSequence(diagram);
    }

    @Test
    void aTraceHasMessagesEventsAndWhatWasLost() {
        assertThat(run("compare commit --algorithms two-phase-commit --scenarios dead-leader --trace"))
                .isEqualTo(ExitCode.OK);

        assertThat(out.toString().lines())
                .startsWith("two-phase-commit, dead-leader, seed 11: all block", "    0 ms  n0 is the leader")
                .containsSubsequence(
                        "    5 ms  n0 > n1  Prepare",
                        "    5 ms  n1 votes yes",
                        "    5 ms  n0 dies",
                        "   10 ms  n1 > n0  Vote[yes=true]  (lost)");
    }

    @Test
    void aLongTraceIsCutToWhatMermaidDrawsAndKeepsItsVerdict() {
        assertThat(run("compare consensus --algorithms pbft --scenarios more-liars --tolerate 5 --trace mermaid"))
                .isEqualTo(ExitCode.OK);

        assertThat(out.toString())
                .hasSizeLessThan(50_000)
                .doesNotContain(";")
                .contains("later messages and events are left out", "VIOLATED: AGREEMENT");
    }

    @Test
    void jsonHasACellForEachAlgorithmAndNoTimeForThoseThatBlock() throws IOException {
        assertThat(run("compare commit --scenarios dead-leader --json")).isEqualTo(ExitCode.OK);

        JsonNode cells = new ObjectMapper().readTree(out.toString()).get("cells");
        assertThat(cells.findValuesAsText("algorithm")).containsExactly("raft-commit", "two-phase-commit");
        assertThat(cells.get(0).get("median_millis").asLong()).isBetween(100L, 400L);
        assertThat(cells.get(1).has("median_millis")).isFalse();
    }

    @Test
    void seedsRunForTheChosenAlgorithms() throws IOException {
        assertThat(run("algorithms --algorithms bully,pbft --seeds 1..5 --json"))
                .isEqualTo(ExitCode.OK);

        JsonNode report = new ObjectMapper().readTree(out.toString());
        assertThat(report.get("pbft_decisions").asLong()).isEqualTo(5 * 18);
        assertThat(report.has("bully_decisions")).isTrue();
        assertThat(report.has("paxos_decisions")).isFalse();
    }

    @Test
    void aTraceIsNoJson() {
        assertThat(run("compare lock --trace --json")).isEqualTo(ExitCode.USAGE);

        assertThat(out.toString()).contains("--trace and --json exclude each other");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "compare lock --algorithms paxos | no algorithm 'paxos': there are raft-lock, redlock, redlock-fenced",
                "compare commit --scenarios duel | no scenario 'duel': there are calm, dead-leader,",
                "compare election --tolerate 0 | --tolerate must be from 1 to 5: 0",
                "compare election --tolerate 6 | --tolerate must be from 1 to 5: 6",
                "compare lock --trace svg | --trace must be text or mermaid: 'svg'",
                "--seed 5 compare lock | --seed stands before 'lock': options come last",
                "--seed 5 algorithms | --seed stands before 'algorithms': options come last",
                "algorithms --algorithms zab | no algorithm 'zab': there are raft, paxos,"
            })
    void invalidOptionsAreRefusedWithWhatIsValid(String words, String advice) {
        assertThat(run(words)).isEqualTo(ExitCode.USAGE);

        assertThat(err.toString()).contains(advice);
        assertThat(out.toString()).isEmpty();
    }
}
