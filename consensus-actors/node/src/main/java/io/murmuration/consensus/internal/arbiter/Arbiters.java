package io.murmuration.consensus.internal.arbiter;

import akka.actor.typed.ActorSystem;
import io.murmuration.membership.internal.variant.Variant;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Opens an {@link Arbiter} by its URL, and tests it. */
public final class Arbiters {

    /** The arbiter has done a swap that it had to refuse, so it cannot decide anything. */
    public static final class IgnoresConditions extends IOException {

        IgnoresConditions(Arbiter arbiter, String what) {
            super("the arbiter " + arbiter + " ignores the condition of a write, since " + what
                    + ": use a newer server, or another arbiter");
        }
    }

    /** The URL that stands for the application's {@code DataSource}. */
    public static final String DATA_SOURCE = "datasource";

    /** The most bytes of a record. */
    public static final int RECORD_BYTES = 64 << 10;

    private static final Pattern NAME = Pattern.compile("(?!\\.\\.?$)[A-Za-z0-9._-]{1,240}");
    private static final Pattern SCHEME =
            Pattern.compile("(?i)jdbc:(?:[a-z0-9+.-]+:)+//|(?:jdbc:)?[a-z][a-z0-9+.-]+:(?://)?");

    /** Other text may be meant for a database. It would make a folder on each machine. */
    private static final Pattern PATH = Pattern.compile("(\\.{0,2}|[A-Za-z]:)[/\\\\]");

    private static final Pattern PLACE = Pattern.compile("[A-Za-z0-9._:/,\\[\\]-]*");
    private static final Pattern PARAMETER = Pattern.compile("[?;=(&#]");
    private static final int WRITE_ATTEMPTS = 3;
    private static final int TEST_FILES = 64;

    private Arbiters() {}

    /**
     * Creates the arbiter that a path or a URL names, and contacts nothing.
     *
     * @throws IllegalArgumentException if the URL is invalid, or its module is missing
     */
    public static Arbiter open(String url, ActorSystem<?> system) {
        return open(url, "", system);
    }

    /** Does the same with the schema of a data source, which is empty for that of its pool. */
    public static Arbiter open(String url, String schema, ActorSystem<?> system) {
        if (isPath(url)) {
            return new FolderArbiter(Path.of(url));
        }
        for (ArbiterProvider provider :
                ServiceLoader.load(ArbiterProvider.class, system.dynamicAccess().classLoader())) {
            if (provider.accepts(url)) {
                return provider.open(url, schema, system);
            }
        }
        boolean sql = url.startsWith("jdbc:") || url.equals(DATA_SOURCE);
        if (sql || url.startsWith("s3://")) {
            throw new IllegalArgumentException("the arbiter " + shown(url) + " needs a module that is missing:"
                    + " add the dependency io.murmuration:"
                    + (sql ? "murmuration-arbiter-jdbc" : "murmuration-arbiter-s3")
                    + (Variant.NAME.equals("pekko") ? "-pekko" : ""));
        }
        throw new IllegalArgumentException(
                "'" + shown(url) + "' names no arbiter: give the path of a folder that begins with / or ./,"
                        + " a URL that begins with jdbc: or s3://, or the word " + DATA_SOURCE);
    }

    private static boolean isPath(String url) {
        return PATH.matcher(url).lookingAt() && !url.contains("://");
    }

    /**
     * Returns a path as it is, and of a URL only the scheme, the hosts and the path. Drivers have
     * many ways to write a password, so this keeps what is known to be harmless.
     */
    public static String shown(String url) {
        if (isPath(url) || url.equals(DATA_SOURCE)) {
            return url;
        }
        Matcher scheme = SCHEME.matcher(url);
        if (!scheme.find() || !url.substring(0, scheme.start()).matches("[\\s\"']*")) {
            return "...";
        }
        String rest = url.substring(scheme.end());
        int at = rest.lastIndexOf('@');
        // Either side of such an @ may be a password.
        if (PARAMETER.matcher(rest).region(0, at + 1).find()) {
            return scheme.group() + "...";
        }
        Matcher place = PLACE.matcher(rest.substring(at + 1));
        return scheme.group() + (place.lookingAt() ? place.group() : "");
    }

    /**
     * Proves that the arbiter takes a write now, and that it refuses the swaps that it must. Any
     * number of nodes may do so at once. They leave this one record behind.
     *
     * @param probeRecord a name of at most 232 letters that is used for nothing else
     * @throws IgnoresConditions if the arbiter does a swap that it must refuse
     */
    public static void test(Arbiter arbiter, String probeRecord) throws IOException {
        try {
            testOnce(arbiter, probeRecord);
        } catch (IgnoresConditions perhaps) {
            // A folder that is mounted between two swaps looks the same, but only once.
            testOnce(arbiter, probeRecord);
        }
    }

    /** Proves only that the arbiter takes a write now, of this node or of one that was faster. */
    public static void write(Arbiter arbiter, String probeRecord) throws IOException {
        outdate(arbiter, probeRecord);
    }

    /**
     * Proves that this node can store a file, find it, read it and delete it. It takes one of 64
     * names that begin with this, so tests seldom meet, and those that are cut off leave little.
     */
    public static void testFile(Arbiter arbiter, String begin) throws IOException {
        for (int left = WRITE_ATTEMPTS; left > 0; left--) {
            try {
                testWith(arbiter, begin + Math.floorMod(UUID.randomUUID().hashCode(), TEST_FILES) + ".file");
                return;
            } catch (IOException perhapsByAnotherTest) {
                if (left == 1) {
                    throw perhapsByAnotherTest;
                }
            }
        }
    }

    private static void testWith(Arbiter arbiter, String file) throws IOException {
        if (!arbiter.list(file).isEmpty()) {
            arbiter.delete(file);
        }
        arbiter.put(file, out -> out.write('\n'));
        try (InputStream in = arbiter.get(file)) {
            in.readAllBytes();
        }
        arbiter.delete(file);
    }

    private static void testOnce(Arbiter arbiter, String probeRecord) throws IOException {
        String outdated = outdate(arbiter, probeRecord);
        if (arbiter.swap(probeRecord, outdated, nonce()).isPresent()) {
            throw new IgnoresConditions(arbiter, "it has replaced a record of another version");
        }
        if (arbiter.swap(probeRecord, null, nonce()).isPresent()) {
            throw new IgnoresConditions(arbiter, "it has created a record that existed");
        }
        // Such an arbiter creates the record in the first test, and rightly refuses in later ones.
        String missing = probeRecord + ".missing";
        if (arbiter.swap(missing, outdated, nonce()).isPresent()
                || arbiter.read(missing).isPresent()) {
            throw new IgnoresConditions(
                    arbiter, "it has replaced the record " + missing + ", which did not exist and is to be deleted");
        }
    }

    /** Returns a version that was replaced during this call, by it or by one that was faster. */
    private static String outdate(Arbiter arbiter, String record) throws IOException {
        Optional<String> version = versionOf(arbiter, record);
        for (int attempt = 0; attempt < WRITE_ATTEMPTS; attempt++) {
            Optional<String> next = arbiter.swap(record, version.orElse(null), nonce());
            if (next.isEmpty()) {
                next = versionOf(arbiter, record);
            }
            if (version.isPresent() && next.isPresent() && !next.equals(version)) {
                return version.get();
            }
            version = next;
        }
        throw new IOException("the arbiter " + arbiter + " does not change the record " + record
                + ", although its version is right: use a newer server, or another arbiter");
    }

    private static Optional<String> versionOf(Arbiter arbiter, String record) throws IOException {
        return arbiter.read(record).map(Arbiter.Stored::version);
    }

    /** A bucket keeps the version if the bytes are the same. */
    private static byte[] nonce() {
        return UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the name of a record or a file, or throws an {@link IllegalArgumentException}. */
    public static String checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a name in an arbiter has 1 to 240 letters, digits, dots, hyphens and underscores");
        }
        return name;
    }

    /** Throws an {@link IllegalArgumentException} if this is no valid record. */
    public static void checkRecord(String name, byte[] bytes) {
        checkName(name);
        if (bytes.length > RECORD_BYTES) {
            throw new IllegalArgumentException(
                    "the record " + name + " has " + bytes.length + " bytes, and may have " + RECORD_BYTES);
        }
    }
}
