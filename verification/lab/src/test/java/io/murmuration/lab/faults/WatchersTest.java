package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.testkit.history.RevisionOrder;
import io.murmuration.testkit.history.Verdict;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class WatchersTest {

    private static final long SESSION = 7;
    private static final Bytes HOLDER = Bytes.of("/_claims/worker/clerk#7");

    @Test
    void theModelRepeatsAWorkersDescriptionAndTheEndOfItsSession() {
        KeyValue description = new KeyValue(Bytes.of("/_claims/worker/clerk"), Bytes.of("singleton"), 1, 1, 1, 0);
        KeyValue holder = new KeyValue(HOLDER, Bytes.EMPTY, 1, 1, 1, SESSION);
        List<Changed> heard = List.of(
                new Changed(1, List.of(new Change(description, null), new Change(holder, null))),
                new Changed(2, List.of(new Change(new KeyValue(HOLDER, Bytes.EMPTY, 0, 2, 0, 0), holder))));

        try (Watchers watchers = new Watchers(new EphemeralKeys())) {
            heard.forEach(watchers::note);
            Recorder.Story story = new Recorder().story(watchers.tags(), watchers.ended(), watchers.given());

            assertThat(RevisionOrder.check(story.history(), story.unheard())).isInstanceOf(Verdict.Linearizable.class);
            assertThat(RevisionOrder.changes(story.history(), story.unheard())).isEqualTo(heard);
        }
    }
}
