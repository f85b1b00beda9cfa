package io.murmuration.http.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.security.internal.OpenFiles;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class PortSocketTest {

    /** Clients may have one of these. */
    private final OpenFiles files = new OpenFiles(8);

    private EmbeddedChannel connect(PortSocket port) {
        EmbeddedChannel channel = new EmbeddedChannel();
        port.accept(channel);
        return channel;
    }

    @Test
    void portsShareTheFilesOfClients() {
        PortSocket one = new PortSocket("One", 10, null, connection -> {}, files);
        PortSocket other = new PortSocket("Other", 10, null, connection -> {}, files);
        EmbeddedChannel silent = connect(one);
        EmbeddedChannel newer = connect(one);

        assertThat(silent.isOpen()).isFalse();
        assertThat(connect(other).isOpen()).isFalse();

        newer.finish();
        assertThat(connect(other).isOpen()).isTrue();
        assertThat(files.free()).isZero();
    }
}
