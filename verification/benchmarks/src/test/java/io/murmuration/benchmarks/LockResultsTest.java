package io.murmuration.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.benchmarks.load.Contended;
import io.murmuration.benchmarks.load.Window;
import io.murmuration.benchmarks.store.LockPlan;
import io.murmuration.benchmarks.store.LocksMeasured;
import io.murmuration.benchmarks.store.LocksMeasured.Cell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
class LockResultsTest {

    private static final LockPlan PLAN =
            new LockPlan(3, Duration.ofSeconds(4), Duration.ofSeconds(10), List.of(1000, 10));

    private static Cell cell(int waiters, double perSecond) {
        long count = Math.round(perSecond * 4);
        return new Cell(waiters, new Contended(new Window(count, 1, 4_000_000_000L, 500_000, 900_000), 2 * count));
    }

    private static LocksMeasured measured(String name, int round, double few, double many) {
        return new LocksMeasured(name, round, List.of(cell(10, few), cell(1000, many)));
    }

    private static List<LocksMeasured> all() {
        return List.of(
                measured("ours", 1, 3000, 3000),
                measured("peer", 1, 1000, 500),
                measured("peer", 2, 2000, 500),
                measured("ours", 2, 3000, 1500),
                measured("ours", 3, 4000, 4400),
                measured("peer", 3, 2000, 1000));
    }

    private static LockResults results(List<LocksMeasured> measured) {
        return new LockResults(PLAN, "ours", List.of("ours", "peer"), measured);
    }

    private static Figure figure(LockResults results, String subject, String measure) {
        return results.figures().stream()
                .filter(figure ->
                        figure.subject().equals(subject) && figure.measure().equals(measure))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aRatioIsThatOfOneRound() {
        Figure figure = figure(results(all()), "ours to peer", "hand-overs/s, 10 waiters");

        assertThat(figure.spread().least()).isEqualTo(1.5, within(1e-9));
        assertThat(figure.spread().median()).isEqualTo(2.0, within(1e-9));
        assertThat(figure.spread().most()).isEqualTo(3.0, within(1e-9));
        assertThat(figure.holds()).isTrue();
    }

    @Test
    void aThousandWaitersAreComparedWithTenOfTheSameContenderAndRound() {
        Figure ours = figure(results(all()), "ours", "hand-overs/s, 1,000 waiters to 10");
        Figure peer = figure(results(all()), "peer", "hand-overs/s, 1,000 waiters to 10");

        assertThat(ours.spread().least()).isEqualTo(0.5, within(1e-9));
        assertThat(ours.spread().median()).isEqualTo(1.0, within(1e-9));
        assertThat(ours.holds()).isTrue();
        assertThat(peer.spread().median()).isEqualTo(0.5, within(1e-9));
        assertThat(peer.bound()).isNull();
    }

    @Test
    void aHandOverTakesTwoRevisions() {
        assertThat(figure(results(all()), "ours", "revisions a hand-over, 10 waiters")
                        .spread()
                        .most())
                .isEqualTo(2.0, within(1e-9));
    }

    @Test
    void aRoundThatLacksOneSaysNothingAboutTheRatio() {
        List<LocksMeasured> gap = new ArrayList<>(all());
        gap.removeIf(one -> one.contender().equals("peer") && one.round() == 2);

        assertThat(figure(results(gap), "ours to peer", "hand-overs/s, 10 waiters")
                        .spread()
                        .count())
                .isEqualTo(2);
    }

    @Test
    void theTableHasARowForEachContenderAndNumberOfWaiters() {
        List<String> lines = RateTable.lines(results(all()).rows());

        assertThat(lines).hasSize(1 + 2 * 2);
        assertThat(lines.get(2))
                .startsWith("hand-overs/s, 10 waiters")
                .contains(" peer ", "2,000", "0.50", "0.90")
                .endsWith("3");
    }

    @Test
    void jsonHasEverySingleValue() throws IOException {
        JsonNode json = new ObjectMapper()
                .readTree(new SideBySide(3, 1, 0)
                        .json(
                                new SideBySide.Field(List.of(), List.of("c")),
                                LocksCommand.comparison(results(all()), List.of("d"))));

        assertThat(json.get("benchmark").asText()).isEqualTo("locks");
        assertThat(json.get("holds").asBoolean()).isFalse();
        assertThat(json.get("missing").get(0).asText()).isEqualTo("c");
        JsonNode cell = json.get("cells").get(0);
        assertThat(cell.get("contender").asText()).isEqualTo("ours");
        assertThat(cell.get("waiters").asInt()).isEqualTo(10);
        assertThat(cell.get("per_second").get("values")).hasSize(3);
    }

    @Test
    void thePictureIsOne(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("locks.png");

        LockPlot.write(results(all()), file);

        assertThat(ImageIO.read(file.toFile()).getWidth()).isEqualTo(1600);
    }
}
