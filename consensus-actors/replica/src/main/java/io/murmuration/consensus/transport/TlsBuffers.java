package io.murmuration.consensus.transport;

import akka.annotation.InternalApi;
import io.murmuration.security.Tls;
import java.nio.ByteBuffer;

/**
 * What the TLS streams of one event loop share: buffers, which are empty between two calls, and a
 * thread for the calculations of a handshake.
 */
@InternalApi
public final class TlsBuffers {

    /** More than the largest record. */
    static final int RECORD_BYTES = 17 << 10;

    private static final int RECORDS = 4;

    /** Received records. */
    final ByteBuffer received = ByteBuffer.allocate(RECORDS * RECORD_BYTES);

    /** Records to be sent. */
    final ByteBuffer sealed = ByteBuffer.allocate(RECORDS * RECORD_BYTES);

    /** The content of a record for which the reader has not enough room. */
    final ByteBuffer content = ByteBuffer.allocate(RECORD_BYTES);

    final Calculations calculations = new Calculations();

    public TlsBuffers() {
        Tls.prepare();
    }
}
