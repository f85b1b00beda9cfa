package io.murmuration.benchmarks.membership;

/** What is measured. Less is better. */
public enum Measure {
    JOIN("join: ms until all see it"),
    CRASH("kill -9: ms until all know"),
    SUSPICION("silent cut: ms until one suspects"),
    CUT("silent cut: ms until all know"),
    LEAVE("leave: ms until all know"),
    BYTES("idle: bytes per node and second"),
    PACKETS("idle: packets per node and second");

    private final String words;

    Measure(String words) {
        this.words = words;
    }

    /** Returns the quantity with its unit. */
    public String words() {
        return words;
    }
}
