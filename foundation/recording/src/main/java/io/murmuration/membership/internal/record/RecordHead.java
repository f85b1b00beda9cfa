package io.murmuration.membership.internal.record;

/**
 * What a part of a record says of itself.
 *
 * @param wallMillis wall clock time at its beginning, for people and for putting several nodes in
 *     order; {@link CoreRecord#CLOCK} changes it
 * @param nanos the node's monotonic time then
 * @param release the release that wrote it; empty if it does not know
 */
public record RecordHead(Core core, long wallMillis, long nanos, String release) {

    /**
     * The core that is recorded.
     *
     * @param kind what it decides
     * @param name of the record; a part of the names of its files
     * @param node name of its node
     */
    public record Core(Kind kind, String name, String node) {

        // The generated methods take milliseconds to link, and every node uses these as it starts.
        @Override
        public boolean equals(Object other) {
            return other instanceof Core core && kind == core.kind && name.equals(core.name) && node.equals(core.node);
        }

        @Override
        public int hashCode() {
            return 31 * name.hashCode() + node.hashCode();
        }
    }

    /** The kinds of cores. The numbers are part of the format. */
    public enum Kind {
        /** The membership protocol. */
        MEMBERSHIP(0),
        /** A replica of a group: elections, and the ends of sessions. */
        GROUP(1);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        private static Kind of(int number) {
            for (Kind each : values()) {
                if (each.number == number) {
                    return each;
                }
            }
            throw new BadRecordException(
                    "it is of a core that this release does not know: " + StateReader.otherRelease());
        }
    }

    void write(RecordOutput out) {
        out.octet(core.kind().number);
        out.text(core.name());
        out.text(core.node());
        out.fixed(wallMillis);
        out.fixed(nanos);
        out.text(release);
    }

    static RecordHead read(RecordInput in) {
        Core core = new Core(Kind.of(in.octet()), in.text(), in.text());
        return new RecordHead(core, in.fixed(), in.fixed(), in.text());
    }

    /** Returns the wall clock time in nanoseconds at the monotonic time 0. */
    public long offsetNanos() {
        return wallMillis * 1_000_000 - nanos;
    }

    /** Returns the name of this release; empty if it runs from classes. */
    public static String ownRelease() {
        String built = RecordHead.class.getPackage().getImplementationVersion();
        return built == null ? "" : built;
    }
}
