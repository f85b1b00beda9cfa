package io.murmuration.consensus.store;

import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.command.RequiredRights;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.command.StoreFormat;
import io.murmuration.consensus.command.StoreQuery;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.machine.QuietTimes.Kind;
import java.util.Arrays;
import java.util.stream.Collectors;

/** The query for the quiet times of a store, the command that ends them, and their words. */
public final class QuietMessages {

    static final int END = 34;
    static final int QUERY = 30;

    private QuietMessages() {}

    /** Returns the query for what is left of the times. {@link #decode} reads its response. */
    public static byte[] encodeQuery() {
        return StoreFormat.encode(QUERY, out -> {});
    }

    /** Returns the command that ends all times. Its response has what was left of them. */
    public static byte[] encodeEnd() {
        return StoreFormat.encode(END, out -> {});
    }

    public static QuietTimes decode(byte[] answer) {
        return StoreFormat.decode(answer, in -> {
            in.i8();
            return new QuietTimes(in.i8(), in.i8(), in.i8(), in.i8(), in.i8());
        });
    }

    /** Returns a sentence for people: what waits, why, and how to end it. Empty if nothing does. */
    public static String describe(QuietTimes left) {
        if (left.equals(QuietTimes.NONE)) {
            return "";
        }
        return Arrays.stream(Kind.values())
                .filter(kind -> left.millis(kind) > 0)
                .map(kind -> word(kind) + " for " + (left.millis(kind) + 999) / 1_000 + " s")
                .collect(Collectors.joining(
                        ", ",
                        "the cluster was restored or recovered, and waits for former holders: ",
                        ". If none of them runs any more, end the wait with `murmuration raft end-quiet`"));
    }

    private static String word(Kind kind) {
        return switch (kind) {
            case LOCKS -> "no lock";
            case ELECTIONS -> "no leader or worker";
            case ETCD -> "no key with a lease";
            case ZOOKEEPER -> "no session of ZooKeeper";
            case CONSUL -> "no lock at Consul's port";
        };
    }

    static StoreQuery readQuery(Input in, Quiet quiet) {
        in.end();
        return new StoreQuery(() -> new RequiredRights("get quiet times"), out -> write(quiet.left(), out));
    }

    private static void write(QuietTimes times, Output out) {
        out.i8(times.locks())
                .i8(times.elections())
                .i8(times.etcd())
                .i8(times.zookeeper())
                .i8(times.consul());
    }

    /** Ends all quiet times. */
    record End(Quiet quiet) implements StoreCommand {

        End(Input in, Quiet quiet) {
            this(quiet);
            in.end();
        }

        @Override
        public int level() {
            return FeatureLevel.ARBITER;
        }

        @Override
        public RequiredRights needs() {
            return new RequiredRights("end the quiet times").write(AccessControl.REPLICAS);
        }

        @Override
        public Growth growth(boolean overfull) {
            return Growth.NONE;
        }

        @Override
        public void apply(Applied at, Output answer) {
            write(quiet.end(at), answer);
        }
    }
}
