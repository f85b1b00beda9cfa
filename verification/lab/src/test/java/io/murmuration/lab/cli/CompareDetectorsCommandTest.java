package io.murmuration.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.cli.ExitCode;
import io.murmuration.lab.LabMain;
import io.murmuration.lab.detectors.Scenario;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("lab")
@Tag("planted-bugs")
class CompareDetectorsCommandTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String options, String... further) {
        CommandLine line = LabMain.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        String words = ("simulate compare detectors " + options).replace(' ', '\n') + "\n" + String.join("\n", further);
        return line.execute(words.lines().toArray(String[]::new));
    }

    @Test
    void eachModelIsShownTunedAndWithItsDefaultAndIsDrawn(@TempDir Path plots) throws IOException {
        assertThat(run("--nodes 50 --minutes 3 --scenarios loss-1,idle --plots", plots.toString()))
                .isEqualTo(ExitCode.OK);

        for (String file : List.of("false-deaths-50.png", "detection-50.png", "idle.png")) {
            assertThat(ImageIO.read(plots.resolve(file).toFile()).getWidth()).isEqualTo(1_300);
        }
        assertThat(out.toString().lines())
                .contains("50 nodes, 3 minutes of each scenario, seed 1")
                .anyMatch(line -> line.matches("loss-1 +Murmuration +\\d+ .*"))
                .anyMatch(line -> line.matches(" +memberlist, tuned +\\d\\.\\d .*"))
                .anyMatch(line -> line.matches(" +memberlist +6\\.8 .*"))
                .anyMatch(line -> line.matches(" +Akka +3\\.0 .*"));
    }

    @Test
    void jsonHasTheIdleTrafficOfEachDetector() throws IOException {
        assertThat(run("--nodes 50 --scenarios idle --json")).isEqualTo(ExitCode.OK);

        JsonNode idle = new ObjectMapper().readTree(out.toString()).get("idle");
        assertThat(idle.findValuesAsText("detector")).containsExactly("Murmuration", "memberlist", "Akka");
        assertThat(idle.get(0).get("packets_per_node_s").asDouble()).isBetween(2.0, 2.5);
    }

    @Test
    void theHelpNamesEveryScenario() {
        assertThat(run("--help")).isEqualTo(ExitCode.OK);

        for (Scenario scenario : Scenario.values()) {
            assertThat(out.toString().replaceAll("\\s", "")).contains(scenario.title() + ",");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--nodes 100,2001 | --nodes must be from 50 to 2000: 2001",
                "--minutes 2 | --minutes must be from 3 to 1440: 2",
                "--scenarios split,fire | no scenario 'fire': there are loss-1"
            })
    void anInvalidOptionIsRefusedBeforeAnythingRuns(String options, String message) {
        assertThat(run(options)).isEqualTo(ExitCode.USAGE);

        assertThat(err.toString()).contains(message);
        assertThat(out.toString()).isEmpty();
    }
}
