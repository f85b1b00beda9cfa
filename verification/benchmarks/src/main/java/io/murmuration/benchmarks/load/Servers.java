package io.murmuration.benchmarks.load;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three servers, as a client sees them. Thread-safe. */
public interface Servers extends AutoCloseable {

    /** The number of servers. */
    int COUNT = 3;

    /** The role of a server at the moment, as seen from outside. */
    enum Role {
        LEADER,
        FOLLOWER,
        /** It does not respond, or is in no group that has a leader. */
        ABSENT
    }

    /**
     * Requests the role of one server. May block for a second or two. Throws no exception, whatever
     * the server does.
     *
     * @param server 0, 1 or 2, in the order of the addresses
     */
    Role role(int server);

    /** Requests the roles of all servers at once, and returns them on one line. */
    default String rolesLine() {
        return "roles "
                + IntStream.range(0, COUNT)
                        .parallel()
                        .mapToObj(this::role)
                        .map(Role::name)
                        .collect(Collectors.joining(" "));
    }

    @Override
    void close();
}
