package io.murmuration.security.internal;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Divides the files that a process may open. The clients of all its ports share three quarters.
 * Other uses that grow with what others do have a fixed part, and the rest is left for replicas,
 * the log and the program. Thread-safe.
 */
public final class OpenFiles {

    /** Why a port refuses a client after {@link #take} has failed. */
    public static final String USED_UP =
            "the clients of all ports have the open files that they may have: raise ulimit -n";

    private static final String LINE = "Max open files";

    /** Jars, and the files that a node has without any client. */
    private static final int PROGRAM_FILES = 128;

    private static final OpenFiles OF_PROCESS = new OpenFiles(limitOfProcess());

    private final int limit;
    private final AtomicInteger free;

    /** @param limit of open files */
    public OpenFiles(int limit) {
        this.limit = limit;
        free = new AtomicInteger(Math.max(1, limit / 4 * 3 - PROGRAM_FILES));
    }

    /** Returns the files of this process. */
    public static OpenFiles ofProcess() {
        return OF_PROCESS;
    }

    /** Takes a file for the connection of a client; false if none is left. */
    public boolean take() {
        return free.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    }

    /** Gives a file back that was taken. */
    public void give() {
        free.incrementAndGet();
    }

    /** Returns how many more files clients can take. */
    public int free() {
        return free.get();
    }

    /** Returns the part for a use that has a fixed one: a 32nd of the limit, up to {@code most}. */
    public int part(int most) {
        return Math.max(1, Math.min(most, limit / 32));
    }

    /** Linux is asked directly, since the JDK's way takes a tenth of a second. */
    private static int limitOfProcess() {
        try (InputStream in = new FileInputStream("/proc/self/limits")) {
            String limits = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
            String rest = limits.substring(limits.indexOf(LINE) + LINE.length()).strip();
            return (int) Math.min(Integer.MAX_VALUE, Long.parseLong(rest.substring(0, rest.indexOf(' '))));
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException otherSystem) {
            return limitOfJdk();
        }
    }

    private static int limitOfJdk() {
        try {
            Object limit = ManagementFactory.getPlatformMBeanServer()
                    .getAttribute(
                            new ObjectName(ManagementFactory.OPERATING_SYSTEM_MXBEAN_NAME), "MaxFileDescriptorCount");
            return limit instanceof Long known && known > 0
                    ? (int) Math.min(Integer.MAX_VALUE, known)
                    : Integer.MAX_VALUE;
        } catch (JMException noLimit) {
            return Integer.MAX_VALUE;
        }
    }
}
