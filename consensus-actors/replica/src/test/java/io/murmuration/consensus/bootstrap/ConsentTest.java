package io.murmuration.consensus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ConsentTest {

    private final Consent consent = new Consent(1);
    private final ClusterRecord record = ClusterRecord.after(null, 5, 1);
    private GenerationNote note = GenerationNote.restoredAt(1_000, 0);

    private boolean endsAt(String version) {
        note = consent.after(GenerationNote.decode(ByteBuffer.wrap(note.encode())), 7, record, version);
        return Consent.hasEnded(note);
    }

    @Test
    void itDoesNotCoverAClusterThatBeganAfterTheRestoreEvenIfThatIsClosed() {
        record.beganMicros = 1_001;
        record.state = ClusterRecord.State.CLOSED;

        assertThat(endsAt("a")).isTrue();
    }

    @Test
    void itOutlastsOneLateSwapButNotTwo() {
        record.beganMicros = 999;

        assertThat(endsAt("a")).isFalse();
        assertThat(endsAt("b")).isFalse();
        assertThat(endsAt("b")).isFalse();
        assertThat(endsAt("c")).isTrue();
    }
}
