package io.murmuration.consensus.transport;

import akka.annotation.InternalApi;
import io.murmuration.security.key.Subject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** The bytes of a connection, as they are or by TLS. For the loop's thread. */
@InternalApi
public interface ByteStream {

    /** The connection that uses the stream. */
    interface Owner {

        /**
         * The first frames may be sent.
         *
         * @param peer whom the certificate of the other side names; null without TLS
         */
        void secured(@Nullable Subject peer);

        /** The certificate of the other side is not accepted. The reason may still be sent. */
        void refused(String why);

        /** The handshake is not finished, and the other side says that it is a node. */
        default void announced() {}

        /** There may be something to read, although the socket is not ready. */
        void resumed();

        void failed(String why);
    }

    /** Begins. The owner is told when frames may be sent. */
    void start(Owner owner);

    /** Reads what has arrived; returns how many bytes, or -1 at the end. */
    int read(ByteBuffer into) throws IOException;

    /** Takes as much as the socket does; returns how many bytes. */
    int write(ByteBuffer from) throws IOException;

    /** Writes what the stream has taken already; returns whether nothing is left of it. */
    boolean flush() throws IOException;

    /** Returns whether {@link #read} has data without the socket being ready. */
    boolean hasMore();

    /** Returns whether a handshake is being calculated: until then nothing can be read. */
    boolean isBusy();

    /** Tells the peer that nothing follows, if the socket takes that at once. */
    void end();

    /** Returns the stream of a socket without TLS. */
    static ByteStream plain(SocketChannel channel) {
        return new ByteStream() {
            @Override
            public void start(Owner owner) {
                owner.secured(null);
            }

            @Override
            public int read(ByteBuffer into) throws IOException {
                return channel.read(into);
            }

            @Override
            public int write(ByteBuffer from) throws IOException {
                return channel.write(from);
            }

            @Override
            public boolean flush() {
                return true;
            }

            @Override
            public boolean hasMore() {
                return false;
            }

            @Override
            public boolean isBusy() {
                return false;
            }

            @Override
            public void end() {}
        };
    }
}
