package io.murmuration.membership.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.member.Address;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class HostNamesTest {

    @Test
    void ipAddressesAreReturnedUnchangedAndAtOnce() {
        List<Address> contacts = List.of(new Address("10.0.0.1", 1), new Address("fd00::2", 2));

        CompletableFuture<List<Address>> resolved =
                HostNames.resolve(contacts, false).toCompletableFuture();

        assertThat(resolved).isCompletedWithValue(contacts);
    }

    @Test
    void anUnknownNameIsKeptAndTheOthersAreReplaced() throws Exception {
        // No label may have 64 characters, so no name service is called.
        Address unknown = new Address("x".repeat(64) + ".invalid", 1);

        List<Address> resolved = HostNames.resolve(List.of(unknown, new Address("localhost", 2)), false)
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);

        assertThat(resolved).containsExactly(unknown, new Address("127.0.0.1", 2));
    }

    @Test
    void lookUpsRunOnTheirOwnThreads() throws Exception {
        Thread where = LookupThreads.supply(Thread::currentThread)
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);

        assertThat(where.getName()).startsWith("murmuration-lookup-");
        assertThat(where.isDaemon()).isTrue();
    }
}
