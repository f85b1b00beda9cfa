package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of the files of {@link TransientBackups}.
 *
 * <pre>
 *   murmuration-NAME.TIME.rREVISION.iINDEX.backup   a backup that a node wrote
 *   murmuration-NAME.TIME.rREVISION.iINDEX.final    its mark, which is empty
 *   murmuration-NAME.ANYTHING.backup                a backup that an operator put there
 *   murmuration-NAME.TIME.nNODE.cCLUSTER.offers     see {@link OfferFiles}
 *   murmuration-NAME.clusters                       the latest clusters, for nodes of milestone 4
 *   murmuration-NAME.record                         the record, which says which cluster is current
 *   murmuration-NAME.test                           a record that only tests the arbiter
 *   murmuration-NAME_testNUMBER.file                a file that does so, and is deleted at once
 * </pre>
 *
 * <p>NAME has small letters, digits and hyphens as they are, and every other byte of the cluster
 * name as an underscore and two hexadecimal digits. So it has no dot, and names stay apart where
 * the file system ignores case. A long one is cut, and ends with two underscores and a hash.
 */
final class BackupNames {

    /** A backup, with the revision and the index of its store. */
    record Entry(String name, long revision, long index, Instant taken) {

        /** @param millis 0 for no time */
        boolean isTakenAt(long millis) {
            return millis != 0 && taken.toEpochMilli() == millis;
        }

        static Entry of(String name, Backup.Summary summary) throws IOException {
            Backup.Group store = BackupReader.storeOf(summary);
            return new Entry(
                    name, store.version(), store.index(), summary.head().taken());
        }
    }

    private static final String BACKUP = ".backup";
    private static final String MARK = ".final";
    private static final int NAME_LETTERS = 100;
    private static final int FILE_LETTERS = 240;
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9._-]{1," + FILE_LETTERS + "}");
    private static final Pattern WRITTEN = Pattern.compile("([0-9TZ]{19})\\.r([0-9]{1,18})\\.i([0-9]{1,18})\\.backup");

    private final String begin;

    BackupNames(String cluster) {
        byte[] bytes = cluster.getBytes(StandardCharsets.UTF_8);
        StringBuilder name = new StringBuilder();
        for (byte each : bytes) {
            boolean plain = (each >= 'a' && each <= 'z') || (each >= '0' && each <= '9') || each == '-';
            name.append(
                    plain ? String.valueOf((char) each) : "_" + HexFormat.of().toHexDigits(each));
        }
        if (name.length() > NAME_LETTERS) {
            name.setLength(NAME_LETTERS);
            name.append("__")
                    .append(HexFormat.of().formatHex(BackupWriter.sha256().digest(bytes), 0, 16));
        }
        begin = "murmuration-" + name + ".";
    }

    String of(Backup backup) {
        Backup.Group store = backup.store();
        return begin + BackupFolder.TIME.format(backup.head().taken()) + ".r" + store.version() + ".i" + store.index()
                + BACKUP;
    }

    String prefix() {
        return begin;
    }

    String clusters() {
        return begin + "clusters";
    }

    /** They differ before the first dot, so that their writers delete no unfinished backup. */
    String testPrefix() {
        return begin.replace(".", "_test");
    }

    static String mark(String backup) {
        return backup.substring(0, backup.length() - BACKUP.length()) + MARK;
    }

    boolean isOurs(String name) {
        return name.startsWith(begin);
    }

    /** Returns whether this names a backup of the cluster, and nothing outside the folder. */
    boolean isBackup(String name) {
        return isOurs(name) && name.endsWith(BACKUP) && PLAIN.matcher(name).matches();
    }

    boolean isImported(String name) {
        return isOurs(name) && name.endsWith(BACKUP) && parse(name).isEmpty();
    }

    /** Reads the name of a backup that a node wrote; empty for any other. */
    Optional<Entry> parse(String name) {
        Matcher parts = WRITTEN.matcher(isOurs(name) ? name.substring(begin.length()) : "");
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            Instant taken = BackupFolder.TIME.parse(parts.group(1), Instant::from);
            return Optional.of(new Entry(name, Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3)), taken));
        } catch (DateTimeParseException other) {
            return Optional.empty();
        }
    }

    /** Returns a name that may be any text, for a message. */
    static String printable(String name) {
        return name.substring(0, Math.min(name.length(), FILE_LETTERS)).replaceAll("[^ -~]", "?");
    }
}
