package io.murmuration.benchmarks.load;

import java.util.Locale;
import java.util.Scanner;

/**
 * The result of a load over some time.
 *
 * @param completed operations that succeeded within it
 * @param failed operations that failed or never ended
 * @param nanos its length
 * @param p50Nanos median duration of the completed operations
 * @param p99Nanos 99th percentile of these durations
 */
public record Window(long completed, long failed, long nanos, long p50Nanos, long p99Nanos) {

    /** The significant digits of durations: a percentile is at most 1 % too high. */
    static final int DIGITS = 2;

    private static final String WORD = "window";

    /** Returns the operations completed per second. */
    public double perSecond() {
        return completed * 1e9 / nanos;
    }

    /** Formats it as one line. */
    public String toLine() {
        return String.format(Locale.ROOT, "%s %d %d %d %d %d", WORD, completed, failed, nanos, p50Nanos, p99Nanos);
    }

    /**
     * Reads a line of {@link #toLine}.
     *
     * @throws IllegalArgumentException if it is no such line
     */
    public static Window ofLine(String line) {
        try (Scanner words = new Scanner(line)) {
            if (words.hasNext() && words.next().equals(WORD)) {
                long[] numbers = new long[5];
                int count = 0;
                while (count < numbers.length && words.hasNextLong()) {
                    numbers[count++] = words.nextLong();
                }
                if (count == numbers.length && !words.hasNext()) {
                    return new Window(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4]);
                }
            }
        }
        throw new IllegalArgumentException("expected \"" + WORD + "\" and five whole numbers, got: " + line);
    }
}
