package io.murmuration.benchmarks;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The core alone: three replicas, no disk, no network, one thread. One invocation takes {@link
 * #batch} commands from the proposal until all three replicas have applied them.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 6, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class RaftCoreBench {

    /** A tick is 15 ms, in which about as many entries are committed as are measured. */
    private static final int ENTRIES_PER_TICK = 1 << 14;

    /** Commands proposed in one turn. */
    @Param({"1", "16", "64", "256"})
    public int batch;

    /** Size of each command. All use the same array, so that creating it costs nothing here. */
    @Param({"16", "256"})
    public int payload;

    private final ThreeCores cores = new ThreeCores();
    private List<byte[]> commands = List.of();
    private int sinceTick;

    /** Creates the commands. */
    @Setup
    public void setUp() {
        commands = commands(batch, payload);
    }

    /** Returns {@code count} equal commands of that size. */
    static List<byte[]> commands(int count, int bytes) {
        byte[] command = new byte[bytes];
        List<byte[]> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(command);
        }
        return all;
    }

    /** Proposes the whole batch in one call. */
    @Benchmark
    public long together(Spent spent) {
        cores.commit(commands);
        return passed(spent);
    }

    /** Proposes each command in its own call. */
    @Benchmark
    public long oneByOne(Spent spent) {
        cores.commitOneByOne(commands);
        return passed(spent);
    }

    /**
     * Counts the processor time of the benchmark's thread, which does not depend on other
     * processes.
     */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Spent {

        private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

        /** Processor time of this thread, without garbage collection and compilation. */
        public long cpuNanos;

        /** Entries committed. */
        public long entries;

        private long cpuBefore;

        /** Called before an iteration. */
        @Setup(Level.Iteration)
        public void begin() {
            entries = 0;
            cpuBefore = THREADS.getCurrentThreadCpuTime();
        }

        /** Called after an iteration. */
        @TearDown(Level.Iteration)
        public void end() {
            cpuNanos = THREADS.getCurrentThreadCpuTime() - cpuBefore;
        }
    }

    private long passed(Spent spent) {
        spent.entries += batch;
        sinceTick += batch;
        if (sinceTick >= ENTRIES_PER_TICK) {
            sinceTick = 0;
            cores.tick();
        }
        return cores.applied();
    }
}
