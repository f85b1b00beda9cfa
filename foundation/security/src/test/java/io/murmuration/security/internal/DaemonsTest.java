package io.murmuration.security.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DaemonsTest {

    @Test
    void aFactoryMakesDaemonsWithItsNameAndDoesNotStartThem() {
        Thread thread = Daemons.named("reader").newThread(() -> {});

        assertThat(thread.isDaemon()).isTrue();
        assertThat(thread.getName()).isEqualTo("reader");
        assertThat(thread.getState()).isEqualTo(Thread.State.NEW);
    }
}
