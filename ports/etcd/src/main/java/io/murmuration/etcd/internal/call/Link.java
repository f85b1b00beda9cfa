package io.murmuration.etcd.internal.call;

import com.google.protobuf.Message;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The way to the client of one call: a stream of gRPC, or a request of the gateway. */
public interface Link {

    /** A client that has read nothing for so long gives way to reads that wait. */
    Duration STALL = Duration.ofSeconds(5);

    /** Returns the value of the call's metadata with this name in lower case. */
    @Nullable
    String metadata(String name);

    /** Returns the chain of certificates that the client has shown; empty without one. */
    List<X509Certificate> certificates();

    /** Returns the client's IP address. */
    String host();

    /** Returns the address of this machine to which the client has come. */
    InetAddress localAddress();

    /** Returns the port's thread. All other methods are called on it, and it must never block. */
    Executor executor();

    /** Returns how much longer the client waits, if it has named a deadline. */
    default Optional<Duration> remaining() {
        return Optional.empty();
    }

    void send(Message response);

    /**
     * Sends the one response of a call in pieces, whose fields add up. The first has the header,
     * the last what is neither that nor repeated, and each between them some elements of one field.
     *
     * @param wholeBytes the sum of their sizes
     */
    void sendPiece(Message piece, long wholeBytes, boolean last);

    /** Returns how many bytes of responses the client has read. */
    long readBytes();

    /** Says whether the client reads more slowly than responses are sent. */
    boolean isFull();

    /** Says whether all clients together have left so much unread that calls are dropped soon. */
    default boolean isCrowded() {
        return false;
    }

    /**
     * Says whether it is crowded even without the clients that stall. This writes to their sockets,
     * which may end any call.
     */
    default boolean isCrowdedByReaders() {
        return isCrowded();
    }

    /** Stops or resumes reading requests. */
    void reading(boolean on);

    /** Ends the call, with an error or without. */
    void end(@Nullable EtcdException failure);
}
