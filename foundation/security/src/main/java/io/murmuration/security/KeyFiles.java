package io.murmuration.security;

import io.murmuration.security.key.KeyText;
import io.murmuration.security.key.Keys;
import io.murmuration.security.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys: one file, as {@code murmuration keys} writes it, or a folder with {@code tls.crt},
 * {@code tls.key}, {@code ca.crt} and {@code gossip.key}, as cert-manager and Kubernetes write it,
 * and names in {@code revoked.txt}.
 */
final class KeyFiles {

    private static final long MAX_BYTES = 1 << 20;
    private static final String CERTIFICATE = "tls.crt";
    private static final String GOSSIP = "gossip.key";
    private static final String REVOKED = "revoked.txt";

    private static final Set<PosixFilePermission> OF_OTHERS = Set.of(
            PosixFilePermission.GROUP_READ,
            PosixFilePermission.GROUP_WRITE,
            PosixFilePermission.OTHERS_READ,
            PosixFilePermission.OTHERS_WRITE);

    private KeyFiles() {}

    /**
     * Reads the keys.
     *
     * @throws IllegalArgumentException if they cannot be read or used; the message names the file
     *     and says what to do
     */
    static Keys read(Path where) {
        try {
            return Files.isDirectory(where) ? readFolder(where) : readFile(where);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("keys in " + where + ": there is no " + e.getFile(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("keys in " + where + " cannot be read: " + e, e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("keys in " + where + ": " + e.getMessage(), e);
        }
    }

    private static Keys readFile(Path file) throws IOException {
        String text = text(file);
        refuseIfOpenToOthers(file);
        return Keys.parse(text);
    }

    /** Returns the text of a file without a private key, as that of a token; else null. */
    static @Nullable KeyText withoutKey(Path file) {
        KeyText text;
        try {
            text = Files.isDirectory(file) ? null : new KeyText(text(file));
        } catch (IOException | IllegalArgumentException e) {
            return null; // the reader of keys says what is wrong
        }
        if (text == null || text.key() != null) {
            return null;
        }
        if (!text.value("token").isEmpty()) {
            try {
                refuseIfOpenToOthers(file);
            } catch (IOException e) {
                throw new IllegalArgumentException("keys in " + file + " cannot be read: " + e, e);
            }
        }
        return text;
    }

    /** All files come from one folder, since a mounted secret changes by exchanging that folder. */
    private static Keys readFolder(Path folder) throws IOException {
        Path one = folder.resolve(CERTIFICATE).toRealPath().getParent();
        Path real = one == null ? folder : one;
        Path gossip = Files.exists(real.resolve(GOSSIP)) ? real.resolve(GOSSIP) : folder.resolve(GOSSIP);
        return Keys.of(
                text(real.resolve("tls.key")),
                text(real.resolve(CERTIFICATE)),
                text(real.resolve("ca.crt")),
                Files.exists(gossip) ? text(gossip) : "",
                Files.exists(folder.resolve(REVOKED)) ? SavedText.of(bytes(folder.resolve(REVOKED))) : "");
    }

    private static byte[] bytes(Path file) throws IOException {
        if (Files.size(file) > MAX_BYTES) {
            throw new IllegalArgumentException(file + " has more than " + MAX_BYTES + " bytes");
        }
        return SavedText.bytes(file, (int) MAX_BYTES);
    }

    private static String text(Path file) throws IOException {
        return SavedText.orLatin1(bytes(file));
    }

    /**
     * The group may read a file that belongs to root: so Kubernetes mounts secrets for a process of
     * another user.
     */
    private static void refuseIfOpenToOthers(Path file) throws IOException {
        if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        Set<PosixFilePermission> open = new HashSet<>(Files.getPosixFilePermissions(file));
        open.retainAll(OF_OTHERS);
        if (Files.getOwner(file).getName().equals("root")) {
            open.remove(PosixFilePermission.GROUP_READ);
        }
        if (!open.isEmpty()) {
            throw new IllegalArgumentException(
                    "other users of this machine can read the secret in it: type chmod 600 " + file);
        }
    }
}
