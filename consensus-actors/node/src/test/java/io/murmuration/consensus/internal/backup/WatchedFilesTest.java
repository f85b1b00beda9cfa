package io.murmuration.consensus.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WatchedFilesTest {

    @Test
    void aReadThatHangsFailsAndItsFileIsClosedWhenItReturns() throws IOException {
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        WatchedFiles files = new WatchedFiles(2);
        try (InputStream hanging = files.open(() -> new ByteArrayInputStream(new byte[1]) {
            @Override
            public synchronized int read(byte[] bytes, int from, int length) {
                return answer.join();
            }

            @Override
            public synchronized void close() {
                closed.complete(true);
            }
        })) {
            assertThatThrownBy(hanging::readAllBytes).hasMessage("no answer for 2 s");
        }
        assertThatThrownBy(() -> files.open(InputStream::nullInputStream)).hasMessage("an earlier call has not ended");

        answer.complete(-1);
        closed.join();

        try (InputStream sound = files.open(() -> new ByteArrayInputStream(new byte[3]))) {
            assertThat(sound.readAllBytes()).hasSize(3);
        }
    }
}
