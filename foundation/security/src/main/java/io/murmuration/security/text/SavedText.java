package io.murmuration.security.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads all files and input that people write. It decodes text in UTF-8 or UTF-16, with or without
 * a byte-order mark, in every locale. Text in any other encoding is refused, as a wrong guess would
 * change names and values.
 */
public final class SavedText {

    private static final String ADVICE = ": save it as UTF-8";

    /** Text in UTF-8 has hardly any zero bytes; text in UTF-16 has one in each ASCII character. */
    private static final int BYTES_PER_ZERO = 8;

    private static final char MARK = '\ufeff';

    private SavedText() {}

    /**
     * Returns the text of a file as {@link #of(byte[])} does.
     *
     * @throws IOException also if it has more than {@code most} bytes, or another encoding
     */
    public static String read(Path file, int most) throws IOException {
        try {
            return of(bytes(file, most));
        } catch (IllegalArgumentException otherEncoding) {
            throw new IOException(otherEncoding.getMessage(), otherEncoding);
        }
    }

    /**
     * Returns the bytes of a file, which may be endless.
     *
     * @throws IOException also if it has more than {@code most} bytes
     */
    public static byte[] bytes(Path file, int most) throws IOException {
        byte[] bytes = firstBytes(file, most + 1);
        if (bytes.length > most) {
            throw new FileSystemException(file.toString(), null, "it has more than " + most + " bytes, the limit");
        }
        return bytes;
    }

    /** Returns up to {@code most} bytes of a file. */
    public static byte[] firstBytes(Path file, int most) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(most);
        }
    }

    /** Returns up to {@code most} bytes of the standard input. */
    public static byte[] input(int most) throws IOException {
        return System.in.readNBytes(most);
    }

    /**
     * Returns the text without a byte-order mark, with {@code \n} for every line end, also for
     * {@code \r\n} and {@code \r}.
     *
     * @throws IllegalArgumentException with the probable encoding, for any other encoding
     */
    public static String of(byte[] bytes) {
        return of(decode(bytes));
    }

    /** Returns a text that is decoded already as {@link #of(byte[])} does. */
    public static String of(String text) {
        return unmarked(text).replace("\r\n", "\n").replace('\r', '\n');
    }

    /**
     * Returns the text of a file with keys or certificates as {@link #of(byte[])} does, and any
     * other encoding as Latin 1. That has a character for each byte, so damage is found by the
     * reader of the blocks.
     */
    public static String orLatin1(byte[] bytes) {
        try {
            return of(bytes);
        } catch (IllegalArgumentException otherEncoding) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    private static String unmarked(String text) {
        return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
    }

    /**
     * Returns the text in bytes that may also be binary data, with the line ends that it has; empty
     * for binary data.
     *
     * @throws IllegalArgumentException as {@link #of(byte[])} does, if the bytes look like text
     */
    public static Optional<String> ifText(byte[] bytes) {
        if (begins(bytes, 0xff, 0xfe) || begins(bytes, 0xfe, 0xff) || isUnmarkedUtf16(bytes)) {
            try {
                return Optional.of(decode(bytes)).filter(text -> text.chars().noneMatch(SavedText::isBinary));
            } catch (IllegalArgumentException binary) {
                return Optional.empty();
            }
        }
        Decoded utf8 = Decoded.of(bytes, 0, StandardCharsets.UTF_8);
        if (utf8.whole()) {
            return Optional.of(unmarked(utf8.text()));
        }
        for (byte each : bytes) {
            if (isBinary(each & 0xff)) {
                return Optional.empty();
            }
        }
        return EncodingGuess.looksLikeText(bytes) ? Optional.of(decode(bytes)) : Optional.empty();
    }

    /**
     * Returns the text of bytes that were stored without a check: as {@link #ifText}, but what it
     * refuses or calls binary data is decoded as UTF-8, and loses characters.
     */
    public static String stored(byte[] bytes) {
        Optional<String> text;
        try {
            text = ifText(bytes);
        } catch (IllegalArgumentException otherEncoding) {
            text = Optional.empty();
        }
        return text.orElseGet(() -> unmarked(new String(bytes, StandardCharsets.UTF_8)));
    }

    /** Says whether text has no such character; escape sequences of terminals occur in text. */
    private static boolean isBinary(int letter) {
        return letter < ' ' && "\t\n\r\f\u001b".indexOf(letter) < 0;
    }

    /** Says whether every other byte is often zero, and hardly any of the rest. */
    private static boolean isUnmarkedUtf16(byte[] bytes) {
        int[] zeros = new int[2];
        for (int i = 0; i < bytes.length; i++) {
            zeros[i % 2] += bytes[i] == 0 ? 1 : 0;
        }
        int many = Math.max(zeros[0], zeros[1]);
        return bytes.length >= 8 && many * 4 >= bytes.length && Math.min(zeros[0], zeros[1]) * 8 <= many;
    }

    /**
     * Returns the text without a byte-order mark, with the line ends that it has.
     *
     * @throws IllegalArgumentException as {@link #of(byte[])} does
     */
    public static String decode(byte[] bytes) {
        if (begins(bytes, 0xff, 0xfe, 0, 0) || begins(bytes, 0, 0, 0xfe, 0xff)) {
            throw utf32();
        } else if (begins(bytes, 0xff, 0xfe)) {
            return utf16(bytes, 2, StandardCharsets.UTF_16LE);
        } else if (begins(bytes, 0xfe, 0xff)) {
            return utf16(bytes, 2, StandardCharsets.UTF_16BE);
        }
        Decoded utf8 = Decoded.of(bytes, begins(bytes, 0xef, 0xbb, 0xbf) ? 3 : 0, StandardCharsets.UTF_8);
        int zeros = zeros(bytes);
        if (utf8.whole() && zeros * BYTES_PER_ZERO <= bytes.length) {
            return utf8.text();
        } else if (zeros > 0) {
            return utf16(bytes, 0, zerosComeFirst(bytes) ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE);
        }
        String guess = EncodingGuess.of(bytes);
        throw new IllegalArgumentException(
                "line " + lineOf(bytes, utf8.end()) + " is not UTF-8; the text looks like " + guess + ADVICE);
    }

    private static String utf16(byte[] bytes, int from, Charset order) {
        Decoded decoded = Decoded.of(bytes, from, order);
        if (decoded.text().indexOf('\0') >= 0) {
            throw utf32();
        } else if (!decoded.whole()) {
            throw new IllegalArgumentException(
                    "the text looks like UTF-16, but is damaged at byte " + decoded.end() + ADVICE);
        }
        return decoded.text();
    }

    private static IllegalArgumentException utf32() {
        return new IllegalArgumentException("the text looks like UTF-32, or is binary data" + ADVICE);
    }

    /** The text up to the first error, and the index of the byte where decoding ended. */
    private record Decoded(String text, int end, boolean whole) {

        static Decoded of(byte[] bytes, int from, Charset charset) {
            ByteBuffer in = ByteBuffer.wrap(bytes, from, bytes.length - from);
            CharBuffer out = CharBuffer.allocate(bytes.length - from);
            CoderResult result = charset.newDecoder().decode(in, out, true);
            return new Decoded(out.flip().toString(), in.position(), !result.isError());
        }
    }

    private static boolean begins(byte[] bytes, int... with) {
        for (int i = 0; i < with.length; i++) {
            if (i >= bytes.length || (bytes[i] & 0xff) != with[i]) {
                return false;
            }
        }
        return true;
    }

    private static int zeros(byte[] bytes) {
        int zeros = 0;
        for (byte each : bytes) {
            zeros += each == 0 ? 1 : 0;
        }
        return zeros;
    }

    /** Returns whether the zero byte of ASCII characters comes first, as in UTF-16BE. */
    private static boolean zerosComeFirst(byte[] bytes) {
        int first = 0;
        for (int i = 0; i + 1 < bytes.length; i += 2) {
            first += bytes[i] == 0 && bytes[i + 1] > 0 ? 1 : 0;
            first -= bytes[i + 1] == 0 && bytes[i] > 0 ? 1 : 0;
        }
        return first > 0;
    }

    private static int lineOf(byte[] bytes, int end) {
        return (int) new String(bytes, 0, end, StandardCharsets.ISO_8859_1)
                        .replaceAll("\r\n?", "\n")
                        .chars()
                        .filter(each -> each == '\n')
                        .count()
                + 1;
    }
}
