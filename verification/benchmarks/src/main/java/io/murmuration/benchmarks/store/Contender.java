package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A store that can be measured: how its processes are started, and what it guarantees. */
public interface Contender {

    /** Its name on the command line, one word. */
    String name();

    /** The versions of its parts. */
    String version();

    /** What makes an acknowledged write durable. */
    String durability();

    /** How it executes a linearizable read. */
    String reads();

    /** What is missing to run it, with the command that installs it. */
    Optional<String> missing();

    /** How many processes answer at the three addresses. */
    default int processes() {
        return Site.SERVERS;
    }

    /** How many ports each server needs. Clients connect to the first. */
    int portsPerServer();

    /** The command line of a server, 0 to 2. Prepares its folder if that is new. */
    List<String> server(Site site, int server) throws IOException;

    /**
     * The command line of the client. The caller adds addresses, number of keys and size of a
     * value.
     */
    List<String> client(Site site);

    /** Which kind of lock is used, and through which library. */
    default String locks() {
        throw new UnsupportedOperationException(name() + " is not measured by its locks");
    }

    /** Returns this store with the client of a recipe: {@code Queue} or {@code Counter}. */
    default Contender with(String recipe) {
        throw new UnsupportedOperationException(name() + " is not measured by its recipes");
    }

    /** The command line of a client with waiters for locks. The caller adds addresses. */
    default List<String> lockClient(Site site) {
        throw new UnsupportedOperationException(name() + " is not measured by its locks");
    }
}
