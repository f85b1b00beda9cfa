package io.murmuration.security;

import io.murmuration.security.internal.Daemons;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the JVM compile its AES code early. It uses the processor's instructions for AES only in
 * code that its second compiler has compiled, and is a hundred times as slow before. A busy node
 * would reach that after half a minute or more, since its own code waits for that compiler, too.
 */
final class AesWarmUp {

    private static final Logger LOG = LoggerFactory.getLogger(AesWarmUp.class);
    private static final AtomicBoolean BEGUN = new AtomicBoolean();

    /** More than the second compiler waits for. */
    private static final int RECORDS = 20_000;

    private static final int BYTES = 80;
    private static final int TAG_BITS = 128;

    private AesWarmUp() {}

    /** Begins on a thread of its own, once in a process. Takes some tenths of a second. */
    static void begin() {
        if (BEGUN.compareAndSet(false, true)) {
            Daemons.start("murmuration-aes", AesWarmUp::encryptAndDecrypt);
        }
    }

    private static void encryptAndDecrypt() {
        try {
            SecretKeySpec key = new SecretKeySpec(new byte[16], "AES");
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            ByteBuffer open = ByteBuffer.allocate(BYTES);
            ByteBuffer sealed = ByteBuffer.allocate(BYTES + TAG_BITS / Byte.SIZE);
            byte[] head = new byte[5];
            for (int i = 0; i < RECORDS; i++) {
                GCMParameterSpec nonce = new GCMParameterSpec(
                        TAG_BITS, ByteBuffer.allocate(12).putInt(i).array());
                cipher.init(Cipher.ENCRYPT_MODE, key, nonce);
                cipher.updateAAD(head);
                cipher.doFinal(open.clear(), sealed.clear());
                cipher.init(Cipher.DECRYPT_MODE, key, nonce);
                cipher.updateAAD(head);
                cipher.doFinal(sealed.flip(), open.clear());
            }
        } catch (GeneralSecurityException e) {
            LOG.debug("AES was not compiled early", e);
        }
    }
}
