package io.murmuration.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class LockClientTest {

    private final MutexTarget target = new MutexTarget();

    private List<String> answers(String... commands) throws IOException, InterruptedException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8)) {
            new LockClient(target).serve(new BufferedReader(new StringReader(String.join("\n", commands))), out);
        }
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void everyHandOverWithinTheTimeCounts() throws IOException, InterruptedException {
        List<String> answers = answers("roles", "contend 5 0 50");

        assertThat(answers.get(0)).isEqualTo("roles FOLLOWER FOLLOWER LEADER");
        Contended contended = Contended.ofLine(answers.get(1));
        assertThat(contended.window().completed()).isPositive();
        assertThat(contended.window().failed()).isZero();
        assertThat(contended.tokens()).isEqualTo(2 * contended.window().completed());
    }

    @Test
    void twoThatHaveItAtOnceAreAnError() throws IOException, InterruptedException {
        target.givesTwice = true;

        assertThat(answers("contend 2 0 20").get(0)).startsWith("error").contains("no lock", "was not given back");
    }

    @Test
    void aTokenThatDoesNotGrowIsAnError() throws IOException, InterruptedException {
        target.step = 0;

        assertThat(answers("contend 2 0 20").get(0)).startsWith("error").contains("no lock", "after token 0");
    }

    @Test
    void unknownRequestsAreAnsweredToo() throws IOException, InterruptedException {
        assertThat(answers("dance", "contend", "contend many 0 20"))
                .hasSize(3)
                .allMatch(answer -> answer.startsWith("error "));
    }

    @Test
    void contendedFiguresAreReadBackFromTheirLine() {
        Contended contended = new Contended(new Window(3_000, 2, 2_000_000_000L, 600_000, 1_200_000), 6_000);

        assertThat(Contended.ofLine(contended.toLine())).isEqualTo(contended);
        assertThatThrownBy(() -> Contended.ofLine("contended window 1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("contended window 1");
    }
}
