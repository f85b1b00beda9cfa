package io.murmuration.benchmarks.load;

/**
 * The result of waiters that compete for one lock for some time.
 *
 * @param window how often it changed hands; its times are those during which nobody held the lock
 * @param tokens by how much the token grew meanwhile
 */
public record Contended(Window window, long tokens) {

    private static final String WORD = "contended";

    /** Formats it as one line. */
    public String toLine() {
        return WORD + " " + tokens + " " + window.toLine();
    }

    /**
     * Reads a line of {@link #toLine}.
     *
     * @throws IllegalArgumentException if it is no such line
     */
    public static Contended ofLine(String line) {
        String[] words = line.split(" ", 3);
        if (words.length == 3 && words[0].equals(WORD) && words[1].matches("-?\\d{1,18}")) {
            return new Contended(Window.ofLine(words[2]), Long.parseLong(words[1]));
        }
        throw new IllegalArgumentException("expected \"" + WORD + "\", a whole number and a window, got: " + line);
    }
}
