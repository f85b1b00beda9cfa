package io.murmuration.consensus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.bootstrap.GenerationNote.Kind;
import java.lang.reflect.Proxy;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class OwnershipTest {

    private static final int PLACE = 99;

    private final ArbitrationEffects nothing = (ArbitrationEffects) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ArbitrationEffects.class}, (_, _, _) -> null);
    private final Ownership ownership = new Ownership(PLACE, new RecordCalls(nothing, new SplittableRandom(1), 0));

    private void hear(long mark) {
        ownership.recall(new GenerationNote(Kind.HEARD, PLACE, mark, 0, 1, ""));
    }

    @Test
    void aNodeThatHasOnlyHeardAShortMarkSaysThatItsArbiterMayBeAnother() {
        hear(ArbiterMark.of(PLACE) & ArbiterMark.SHORT);

        assertThat(ownership.whyNoRecord(null)).contains("its record is missing", "choose another path");
        assertThat(ownership.whyNoRecord(new GenerationNote(Kind.RECORDED, PLACE, 5, 1, 1, "")))
                .contains("its record is missing")
                .doesNotContain("choose another path");
    }

    @Test
    void aWholeMarkLeavesNoSuchDoubt() {
        hear(ArbiterMark.of(PLACE));

        assertThat(ownership.whyNoRecord(null))
                .contains("its record is missing")
                .doesNotContain("choose another path");
    }
}
