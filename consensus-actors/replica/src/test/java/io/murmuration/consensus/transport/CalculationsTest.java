package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.transport.Calculations.Rank;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.Channel;
import java.nio.channels.Channels;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("real-time")
@Timeout(60)
class CalculationsTest {

    @Test
    void nodesGoFirstThenBegunHandshakesThenTheNewestThatIsOpen() throws IOException, InterruptedException {
        Calculations calculations = new Calculations();
        BlockingQueue<String> done = new LinkedBlockingQueue<>();
        CompletableFuture<Boolean> added = new CompletableFuture<>();
        Channel open = Channels.newChannel(new ByteArrayInputStream(new byte[0]));
        Channel closed = Channels.newChannel(new ByteArrayInputStream(new byte[0]));
        closed.close();

        calculations.add(Rank.NODE, open, added::join);
        calculations.add(Rank.NEW, open, () -> done.add("old"));
        calculations.add(Rank.BEGUN, open, () -> done.add("begun"));
        calculations.add(Rank.NEW, open, () -> done.add("new"));
        calculations.add(Rank.NEW, closed, () -> done.add("closed"));
        calculations.add(Rank.NODE, open, () -> done.add("node"));
        added.complete(true);

        assertThat(List.of(done.take(), done.take(), done.take(), done.take()))
                .containsExactly("node", "begun", "new", "old");
    }
}
