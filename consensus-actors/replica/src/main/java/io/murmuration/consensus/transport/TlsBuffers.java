package io.murmuration.consensus.transport;

import akka.annotation.InternalApi;
import io.murmuration.security.Tls;
import io.murmuration.security.internal.Daemons;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * What the TLS streams of one event loop share: buffers, which are empty between two calls, and a
 * thread for the calculations of a handshake. These take milliseconds, in which a heartbeat would
 * wait.
 */
@InternalApi
public final class TlsBuffers {

    /** More than the largest record. */
    static final int RECORD_BYTES = 17 << 10;

    private static final int RECORDS = 4;
    private static final int IDLE_SECONDS = 10;

    /** Received records. */
    final ByteBuffer received = ByteBuffer.allocate(RECORDS * RECORD_BYTES);

    /** Records to be sent. */
    final ByteBuffer sealed = ByteBuffer.allocate(RECORDS * RECORD_BYTES);

    /** The content of a record for which the reader has not enough room. */
    final ByteBuffer content = ByteBuffer.allocate(RECORD_BYTES);

    private final ThreadPoolExecutor helper = new ThreadPoolExecutor(
            1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Daemons.named("murmuration-tls"));

    public TlsBuffers() {
        Tls.prepare();
        helper.allowCoreThreadTimeOut(true);
    }

    /** Returns the thread for the calculations of a handshake. */
    Executor helper() {
        return helper;
    }
}
