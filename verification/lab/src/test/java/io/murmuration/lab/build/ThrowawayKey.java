package io.murmuration.lab.build;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bouncycastle.bcpg.ArmoredOutputStream;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPSecretKeyRing;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureList;
import org.bouncycastle.openpgp.PGPUtil;
import org.bouncycastle.openpgp.api.SignatureParameters;
import org.bouncycastle.openpgp.api.bc.BcOpenPGPApi;
import org.bouncycastle.openpgp.bc.BcPGPObjectFactory;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentVerifierBuilderProvider;

/** A key of OpenPGP that belongs to nobody and has no passphrase. */
final class ThrowawayKey {

    private final PGPSecretKeyRing ring;

    ThrowawayKey() throws PGPException {
        ring = new BcOpenPGPApi()
                .generateKey(PublicKeyPacket.VERSION_4)
                .withPrimaryKey(
                        generator -> generator.generateRsaKeyPair(2048),
                        SignatureParameters.Callback.Util.modifyHashedSubpackets(packets -> {
                            packets.removePacketsOfType(SignatureSubpacketTags.KEY_FLAGS);
                            packets.setKeyFlags(KeyFlags.CERTIFY_OTHER | KeyFlags.SIGN_DATA);
                            return packets;
                        }))
                .addUserId("Throwaway key of a test")
                .build()
                .getPGPSecretKeyRing();
    }

    /** Writes the secret key as {@code gpg --armor --export-secret-keys} does. */
    Path export(Path file) throws IOException {
        try (OutputStream plain = Files.newOutputStream(file);
                OutputStream armored = new ArmoredOutputStream(plain)) {
            ring.encode(armored);
        }
        return file;
    }

    boolean signed(byte[] content, Path signatureFile) throws IOException, PGPException {
        try (InputStream armored = Files.newInputStream(signatureFile)) {
            Object signatures = new BcPGPObjectFactory(PGPUtil.getDecoderStream(armored)).nextObject();
            PGPSignature signature = ((PGPSignatureList) signatures).get(0);
            signature.init(new BcPGPContentVerifierBuilderProvider(), ring.getPublicKey());
            signature.update(content);
            return signature.verify();
        }
    }
}
