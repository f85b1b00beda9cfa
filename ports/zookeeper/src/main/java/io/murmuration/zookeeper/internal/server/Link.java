package io.murmuration.zookeeper.internal.server;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/** The socket of a connection. Its methods do not call the {@link Server}. */
public interface Link {

    InetSocketAddress client();

    /**
     * Takes as many bytes as the socket does. If some are left, {@link Server#writable} follows
     * when it takes more.
     */
    void write(ByteBuffer bytes);

    /** Sets whether {@link Server#received} is wanted. At first it is. */
    void setReading(boolean wanted);

    void close();
}
