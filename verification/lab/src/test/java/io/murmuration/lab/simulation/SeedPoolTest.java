package io.murmuration.lab.simulation;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class SeedPoolTest {

    @Test
    void anErrorThatEndsAThreadFailsTheRun() {
        SeedPool pool = new SeedPool(1, 10, SeedPool.Limits.none(), seed -> {
            throw new LinkageError("seed " + seed);
        });

        assertThatIllegalStateException().isThrownBy(pool::run).withCauseInstanceOf(LinkageError.class);
    }
}
