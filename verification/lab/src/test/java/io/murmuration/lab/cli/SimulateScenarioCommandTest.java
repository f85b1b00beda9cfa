package io.murmuration.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.cli.ExitCode;
import io.murmuration.lab.LabMain;
import io.murmuration.lab.scenario.Scenario;
import io.murmuration.lab.scenario.ScenarioResult;
import io.murmuration.lab.scenario.Scenarios;
import io.murmuration.lab.simulation.Moment;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("lab")
class SimulateScenarioCommandTest {

    private static final String QUICK = "a-write-costs-two-round-trips";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        CommandLine line = LabMain.commandLine(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }

    @Test
    void scenariosAreListedWithoutAName() {
        assertThat(run("simulate", "scenario")).isEqualTo(ExitCode.OK);

        assertThat(out.toString())
                .contains(Scenarios.all().stream().map(Scenario::name).toList());
    }

    @Test
    void anUnknownNameIsAUsageErrorThatSaysWhereToLook() {
        assertThat(run("simulate", "scenario", "two-leaders")).isEqualTo(ExitCode.USAGE);

        assertThat(err.toString()).contains("'two-leaders'", "murmuration simulate scenario");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void aRunPrintsItsTimelineFiguresAndResult() {
        assertThat(run("simulate", "scenario", QUICK)).isEqualTo(ExitCode.OK);

        assertThat(out.toString().lines())
                .contains(QUICK)
                .anyMatch(line -> line.matches("0:00\\.543\\d\\d  client  gets the response"))
                .anyMatch(line -> line.matches("3 voters round trips +2\\.0"))
                .anyMatch(line -> line.startsWith("held (seed 1, "));
    }

    @Test
    void jsonHasTheSameFields() throws IOException {
        assertThat(run("simulate", "scenario", QUICK, "--seed", "4", "--json")).isEqualTo(ExitCode.OK);

        JsonNode result = new ObjectMapper().readTree(out.toString());
        assertThat(result.get("scenario").asText()).isEqualTo(QUICK);
        assertThat(result.get("held").asBoolean()).isTrue();
        assertThat(result.get("seed").asLong()).isEqualTo(4);
        assertThat(result.at("/figures/3_voters_round_trips").asDouble()).isEqualTo(2);
        assertThat(result.at("/timeline/0/who").asText()).isEqualTo("n1");
    }

    @Test
    void aLongTimelineIsShortenedInTheMiddle() {
        List<Moment> moments = Collections.nCopies(40, new Moment(Duration.ofSeconds(61), "n1", "leads"));
        ScenarioResult result = new ScenarioResult("a", "b?", true, new TreeMap<>(), moments, List.of());

        assertThat(ScenarioText.of(result, 1, 0))
                .contains("1:01.00000  n1   leads")
                .anyMatch(line -> line.endsWith("... 16 more ..."))
                .hasSizeLessThan(40);
    }

    @Test
    void aViolationIsPrinted() {
        TreeMap<String, Object> figures = new TreeMap<>();
        figures.put(ScenarioResult.BROKEN, "two led");
        ScenarioResult result = new ScenarioResult("a", "b?", false, figures, List.of(), List.of());

        assertThat(ScenarioText.of(result, 1, 0)).contains("VIOLATED: two led");
    }
}
