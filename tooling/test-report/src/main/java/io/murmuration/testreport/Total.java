package io.murmuration.testreport;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Prints how many tests have passed, as the last line of the build. It runs in Maven's JVM before
 * all tests. The JVMs of the tests append a character for each result to one file.
 */
public final class Total {

    static final char PASSED = '.';
    static final char FAILED = 'F';
    static final char SKIPPED = 's';

    private Total() {}

    /** Empties the file that the argument names, and reads it when the JVM ends. */
    public static void main(String[] args) throws IOException {
        Path file = Path.of(args[0]);
        Files.createDirectories(file.resolveSibling("."));
        Files.writeString(file, "");
        PrintStream out = System.out;
        // Maven's plugin destroys the group of this thread.
        ThreadGroup lasting = Thread.currentThread().getThreadGroup().getParent();
        Runtime.getRuntime().addShutdownHook(new Thread(lasting, () -> print(file, out)));
    }

    private static void print(Path file, PrintStream out) {
        try {
            String results = Files.readString(file);
            if (!results.isEmpty()) {
                out.println(of(results));
            }
        } catch (IOException e) {
            out.println("The tests are not counted: " + e);
        }
    }

    /** Returns the line for the content of the file. */
    public static String of(String results) {
        long failed = count(results, FAILED);
        long skipped = count(results, SKIPPED);
        return String.format(Locale.ROOT, "%,d tests passed", count(results, PASSED))
                + (failed == 0 ? "" : ", " + failed + " FAILED")
                + (skipped == 0 ? "" : ", " + skipped + " skipped")
                + ".";
    }

    private static long count(String results, char kind) {
        return results.chars().filter(each -> each == kind).count();
    }
}
