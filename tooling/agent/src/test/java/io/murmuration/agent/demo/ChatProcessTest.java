package io.murmuration.agent.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class ChatProcessTest {

    /** A demo that gives up on a busy machine names this file. */
    @Test
    void theLogSaysWhatWasStartedBeforeTheNodeSaysAnything(@TempDir Path folder) throws Exception {
        ChatProcess process =
                ChatProcess.start("alice", 1, List.of("--name", "alice"), folder, new Timeline(moment -> {}));
        process.kill();

        assertThat(process.awaitEnd(TimeUnit.MINUTES.toMillis(1))).isTrue();
        assertThat(folder.resolve("alice.log")).content().contains(" starting: ", " chat --name alice\n");
    }
}
