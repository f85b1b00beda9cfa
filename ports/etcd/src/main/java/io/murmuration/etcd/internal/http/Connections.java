package io.murmuration.etcd.internal.http;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the connections of the port. One that has not sent a complete request gives way to a new
 * one. For the port's thread.
 */
final class Connections {

    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    private final int most;

    /** The oldest first. */
    private final Set<Connection> silent = new LinkedHashSet<>();

    private final Set<Connection> served = new HashSet<>();
    private long closed;

    Connections(int most) {
        this.most = most;
    }

    /** Notes a complete request. */
    void served(Connection connection) {
        if (!connection.isServed && silent.remove(connection)) {
            connection.isServed = true;
            served.add(connection);
        }
    }

    /** Says whether there is room for a new connection. */
    boolean admit(Connection connection) {
        if (silent.size() + served.size() >= most) {
            if (Long.bitCount(++closed) == 1) {
                LOG.warn("etcd connection closed, there are too many: most={} closed={}", most, closed);
            }
            if (silent.isEmpty()) {
                return false;
            }
            Connection oldest = silent.iterator().next();
            silent.remove(oldest);
            oldest.abort();
        }
        silent.add(connection);
        var unused = connection.channel.closeFuture().addListener(done -> {
            silent.remove(connection);
            served.remove(connection);
        });
        return true;
    }

    List<Connection> all() {
        List<Connection> all = new ArrayList<>(silent);
        all.addAll(served);
        return all;
    }
}
